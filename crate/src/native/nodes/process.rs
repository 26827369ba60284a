//! A node's child process, which can be started, signalled and restarted.

use std::cell::{Cell, RefCell};
use std::ffi::OsString;
use std::io;
use std::path::PathBuf;
use std::process::Stdio;
use std::rc::Rc;

use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::process::{Child, Command};

use crate::native::logging;
use crate::native::os::{self, Signal, Signaller};
use crate::simulator::sim::Verb;

/// A change in the state of a process.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum ProcessEvent {
    /// The node is ready. Holds the HOST:PORT of its first listener.
    Ready(String),
    Exited {
        /// The exit status, as text.
        how: String,
        /// Whether it was killed or terminated through its [`NodeProcess`].
        is_requested: bool,
    },
}

#[derive(Debug)]
pub(crate) struct NodeProcess {
    steplog: PathBuf,
    /// The arguments of `steplog broker`.
    arguments: Vec<OsString>,
    log: logging::Options,
    running: Rc<Running>,
}

/// A process that was started and not yet waited for.
#[derive(Debug, Default)]
struct Running {
    pid: Cell<Option<u32>>,
    signaller: RefCell<Option<Signaller>>,
    is_stopping: Cell<bool>,
}

impl NodeProcess {
    pub(crate) fn new(steplog: PathBuf, arguments: Vec<OsString>) -> NodeProcess {
        NodeProcess { steplog, arguments, log: logging::Options::ERRORS_ONLY, running: Rc::default() }
    }

    /// Sets what the node logs. By default it logs only errors.
    pub(in crate::native) fn with_log(self, log: logging::Options) -> NodeProcess {
        NodeProcess { log, ..self }
    }

    /// Starts the process, and calls `on_change` when it is ready or has exited. Needs a tokio `LocalSet`.
    pub(crate) fn start(&mut self, mut on_change: impl FnMut(ProcessEvent) + 'static) -> io::Result<()> {
        let mut command = Command::new(&self.steplog);
        command
            .arg("broker")
            .args(["--parent", &std::process::id().to_string()])
            .args(self.log.arguments())
            .args(&self.arguments)
            .stdout(Stdio::piped())
            .kill_on_drop(true);
        // The parent decides what Ctrl-C means for a node.
        os::ignore_console_interrupts(&mut command);

        let (mut child, signaller) = os::spawn(&mut command)?;
        let running =
            Rc::new(Running { pid: child.id().into(), signaller: Some(signaller).into(), is_stopping: false.into() });
        self.running = Rc::clone(&running);

        tokio::task::spawn_local(async move {
            if let Some(address) = wait_until_ready(&mut child).await {
                on_change(ProcessEvent::Ready(address));
            }

            let status = child.wait().await;
            running.pid.set(None);
            running.signaller.take();
            let how = status.map_or_else(|error| error.to_string(), |status| status.to_string());
            on_change(ProcessEvent::Exited { how, is_requested: running.is_stopping.get() });
        });
        Ok(())
    }

    /// The process id. There is none if the process was never started, or its exit has been reported.
    pub(crate) fn pid(&self) -> Option<u32> {
        self.running.pid.get()
    }

    /// Sends the signal of a fault. A power cut and a lost disk only kill the process here; the caller then damages the
    /// files.
    pub(crate) fn inject(&self, verb: Verb) {
        self.signal(match verb {
            Verb::Kill | Verb::PowerCut | Verb::DiskLost => Signal::Kill,
            Verb::Shutdown => Signal::Terminate,
            Verb::Pause => Signal::Stop,
            Verb::Resume => Signal::Continue,
            _ => return,
        });
    }

    /// Signals the process, if there is one.
    pub(crate) fn signal(&self, signal: Signal) {
        if let Some(signaller) = &*self.running.signaller.borrow() {
            if matches!(signal, Signal::Kill | Signal::Terminate) {
                self.running.is_stopping.set(true);
            }
            let _ = signaller.send(signal);
        }
    }
}

/// Waits for the node's `ready` line and returns its address. `None` if the node exits first.
async fn wait_until_ready(child: &mut Child) -> Option<String> {
    let mut lines = BufReader::new(child.stdout.take()?).lines();
    while let Ok(Some(line)) = lines.next_line().await {
        if let Some(address) = line.strip_prefix("ready ") {
            return Some(address.to_owned());
        }
    }
    None
}
