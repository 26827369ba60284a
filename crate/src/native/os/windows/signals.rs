//! The console events and parent requests that stop this process.

use std::io::{self, Read};

use tokio::signal::windows::{CtrlBreak, CtrlC, CtrlClose, ctrl_break, ctrl_c, ctrl_close};
use tokio::sync::mpsc;

use super::processes::STOP_ON_STDIN;
use crate::native::os::StopSignal;

pub struct StopSignals {
    ctrl_c: CtrlC,
    ctrl_break: CtrlBreak,
    /// Windows ends the process about five seconds after this event.
    close: CtrlClose,
    /// The parent's shutdown requests, if a steplog process has started this one. Console events are then left to the
    /// parent, which stops its children in order.
    parent: Option<mpsc::UnboundedReceiver<()>>,
}

impl StopSignals {
    /// Replaces the default action, which ends the process at once.
    pub fn install() -> io::Result<StopSignals> {
        let parent = std::env::var_os(STOP_ON_STDIN)
            .map(|_| requests_on_stdin())
            .transpose()?;
        Ok(StopSignals { ctrl_c: ctrl_c()?, ctrl_break: ctrl_break()?, close: ctrl_close()?, parent })
    }

    pub async fn next(&mut self) -> StopSignal {
        if let Some(parent) = &mut self.parent
            && parent.recv().await.is_some()
        {
            return StopSignal { name: "parent", number: 15 };
        }

        tokio::select! {
            _ = self.ctrl_c.recv() => StopSignal { name: "Ctrl-C", number: 2 },
            _ = self.ctrl_break.recv() => StopSignal { name: "Ctrl-Break", number: 21 },
            _ = self.close.recv() => StopSignal { name: "console closed", number: 15 },
        }
    }
}

/// Reads the parent's shutdown requests from standard input. Each byte is one request. So is the end of the input,
/// which means that the parent has exited.
fn requests_on_stdin() -> io::Result<mpsc::UnboundedReceiver<()>> {
    let (sender, receiver) = mpsc::unbounded_channel();
    std::thread::Builder::new().name("stdin".to_owned()).spawn(move || {
        loop {
            let read = io::stdin().read_exact(&mut [0]);
            if sender.send(()).is_err() || read.is_err() {
                break;
            }
        }
    })?;
    Ok(receiver)
}

/// Does nothing, because Windows has no file-size limit for a process.
pub fn survive_file_size_limit() -> io::Result<()> {
    Ok(())
}
