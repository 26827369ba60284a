//! Writes log lines to stderr on a thread of its own, so that a pipe that nobody reads cannot stall the server.

use std::io::{self, Write};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Condvar, Mutex, MutexGuard, Once, PoisonError};
use std::time::Duration;

use tracing::warn;

/// New lines are dropped while this many bytes wait to be written.
const BACKLOG_BYTES_MAX: usize = 4 << 20;

const FLUSH_TIMEOUT: Duration = Duration::from_secs(1);

struct Backlog {
    bytes: Vec<u8>,
    is_writing: bool,
}

static BACKLOG: Mutex<Backlog> = Mutex::new(Backlog { bytes: Vec::new(), is_writing: false });
static CHANGED: Condvar = Condvar::new();
static DROPPED_LINES: AtomicU64 = AtomicU64::new(0);

fn backlog() -> MutexGuard<'static, Backlog> {
    BACKLOG.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Adds lines to the backlog. Each call of `write` must pass one whole line.
pub(super) struct Writer;

/// Starts the thread, unless it is running.
pub(super) fn start() -> Writer {
    static THREAD: Once = Once::new();
    // Without a thread the backlog fills up, and the server runs without a log.
    THREAD.call_once(|| {
        let _ = std::thread::Builder::new()
            .name("log".to_owned())
            .spawn(write_backlog);
    });
    Writer
}

impl Write for Writer {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        let mut backlog = backlog();
        if backlog.bytes.len() < BACKLOG_BYTES_MAX {
            backlog.bytes.extend_from_slice(line);
            CHANGED.notify_all();
        } else {
            DROPPED_LINES.fetch_add(1, Ordering::Relaxed);
        }
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fn write_backlog() {
    loop {
        let mut waiting = CHANGED
            .wait_while(backlog(), |backlog| backlog.bytes.is_empty())
            .unwrap_or_else(PoisonError::into_inner);
        let bytes = std::mem::take(&mut waiting.bytes);
        waiting.is_writing = true;
        drop(waiting);

        let lines = DROPPED_LINES.swap(0, Ordering::Relaxed);
        if lines > 0 {
            warn!(target: super::SERVER, lines, "Dropped log lines because stderr was not read fast enough");
        }

        // The nodes of a cluster share stderr. One write per line keeps their lines from interleaving.
        for line in bytes.split_inclusive(|byte| *byte == b'\n') {
            let _ = io::stderr().write_all(line);
        }

        backlog().is_writing = false;
        CHANGED.notify_all();
    }
}

/// Waits until the lines logged so far are written, for a second at most.
pub(crate) fn flush() {
    drop(
        CHANGED.wait_timeout_while(backlog(), FLUSH_TIMEOUT, |backlog| backlog.is_writing || !backlog.bytes.is_empty()),
    );
}
