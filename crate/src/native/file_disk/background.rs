//! The thread that carries out deferred flushes and removals.

use std::io;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, Receiver, Sender};
use std::thread::JoinHandle;

use tracing::warn;

use super::directory::Directory;
use super::environment::Environment;
use crate::native::logging::STORAGE;

#[derive(Debug)]
pub(super) enum Job {
    /// Flush the deferred files of this directory.
    Finish(Arc<Directory>),
    /// Remove the file or the directory tree at this path.
    Remove(String),
}

/// The handle of the background thread. Dropping it abandons the queued jobs, as a crash would.
#[derive(Debug)]
pub(super) struct Background {
    /// The job queue and the thread. It is `None` only during `drop`.
    running: Option<(Sender<Job>, AssertUnwindSafe<JoinHandle<()>>)>,
    is_stopping: Arc<AtomicBool>,
}

impl Background {
    pub(crate) fn start(environment: Arc<Environment>) -> io::Result<Background> {
        let (sender, jobs) = mpsc::channel();
        let is_stopping = Arc::new(AtomicBool::new(false));
        let stop = Arc::clone(&is_stopping);
        let thread = std::thread::Builder::new()
            .name("disk".to_owned())
            .spawn(move || run(&environment, &jobs, &stop))?;
        Ok(Background { running: Some((sender, AssertUnwindSafe(thread))), is_stopping })
    }

    pub(crate) fn submit(&self, job: Job) {
        if let Some((sender, _)) = &self.running {
            // The thread ends only when the sender is dropped.
            let _ = sender.send(job);
        }
    }
}

impl Drop for Background {
    fn drop(&mut self) {
        self.is_stopping.store(true, Ordering::Relaxed);
        if let Some((sender, thread)) = self.running.take() {
            drop(sender);
            let _ = thread.0.join();
        }
    }
}

/// Carries out the jobs in rounds. A round takes all queued jobs, so that many directories can share one sync.
fn run(environment: &Environment, jobs: &Receiver<Job>, is_stopping: &AtomicBool) {
    let is_running = || !is_stopping.load(Ordering::Relaxed);
    while let Ok(first) = jobs.recv()
        && is_running()
    {
        let mut directories = Vec::new();
        let mut removals = Vec::new();
        for job in [first].into_iter().chain(jobs.try_iter()) {
            match job {
                Job::Finish(directory) => directories.push(directory),
                Job::Remove(path) => removals.push(path),
            }
        }

        directories.dedup_by(|a, b| Arc::ptr_eq(a, b));
        directories.retain(|directory| directory.has_deferred());
        Directory::finish_together(&directories);
        for directory in directories.iter().take_while(|_| is_running()) {
            // The directory keeps the error for its next write or flush.
            let _ = directory.finish_all();
        }

        for path in removals.iter().take_while(|_| is_running()) {
            if let Err(error) = environment.remove(path) {
                warn!(target: STORAGE, path, %error, "Cannot remove deleted files. The next start tries again");
            }
        }
    }
}
