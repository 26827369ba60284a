//! One node's process, from its start to its end, as often as it is started.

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

/// A change in the state of a process.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Life {
    /// It serves, first of all at this HOST:PORT.
    Serves(String),
    Ended {
        how: String,
        /// It was killed or asked to end through its [`NodeProcess`].
        by_order: bool,
    },
}

#[derive(Debug)]
pub struct NodeProcess {
    steplog: PathBuf,
    /// Those of `steplog broker`.
    arguments: Vec<OsString>,
    log: logging::Options,
    running: Rc<Running>,
}

/// A process that was started and not yet waited for.
#[derive(Debug, Default)]
struct Running {
    pid: Cell<Option<u32>>,
    signaller: RefCell<Option<Signaller>>,
    ends_by_order: Cell<bool>,
}

impl NodeProcess {
    pub fn new(steplog: PathBuf, arguments: Vec<OsString>) -> NodeProcess {
        NodeProcess { steplog, arguments, log: logging::Options::ERRORS_ONLY, running: Rc::default() }
    }

    /// By default a node logs only errors.
    pub(in crate::native) fn with_log(self, log: logging::Options) -> NodeProcess {
        NodeProcess { log, ..self }
    }

    /// Starts the process, on a tokio `LocalSet`; `tell` hears what becomes of it.
    pub fn start(&mut self, mut tell: impl FnMut(Life) + 'static) -> io::Result<()> {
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
            Rc::new(Running { pid: child.id().into(), signaller: Some(signaller).into(), ends_by_order: false.into() });
        self.running = Rc::clone(&running);
        tokio::task::spawn_local(async move {
            if let Some(address) = until_ready(&mut child).await {
                tell(Life::Serves(address));
            }
            let status = child.wait().await;
            running.pid.set(None);
            running.signaller.take();
            let how = status.map_or_else(|error| error.to_string(), |status| status.to_string());
            tell(Life::Ended { how, by_order: running.ends_by_order.get() });
        });
        Ok(())
    }

    /// Of the process, until its end was told.
    pub fn pid(&self) -> Option<u32> {
        self.running.pid.get()
    }

    /// Signals the process, if there is one.
    pub fn signal(&self, signal: Signal) {
        if let Some(signaller) = &*self.running.signaller.borrow() {
            let ends = matches!(signal, Signal::Kill | Signal::Terminate);
            self.running.ends_by_order.set(self.running.ends_by_order.get() || ends);
            let _ = signaller.send(signal);
        }
    }
}

/// Waits for the line that a node prints when it serves; `None` if it ends before.
async fn until_ready(child: &mut Child) -> Option<String> {
    let mut lines = BufReader::new(child.stdout.take()?).lines();
    while let Ok(Some(line)) = lines.next_line().await {
        if let Some(address) = line.strip_prefix("ready ") {
            return Some(address.to_owned());
        }
    }
    None
}
