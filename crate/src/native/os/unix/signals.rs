//! The signals that stop this process.

use std::io::{self, IsTerminal};

use tokio::signal::unix::{Signal, SignalKind, signal};

use crate::native::os::StopSignal;

/// POSIX leaves the number open, but it is the same on Linux and the BSDs.
const SIGXFSZ: i32 = 25;

pub struct StopSignals {
    interrupt: Signal,
    terminate: Signal,
    hangup: Option<Signal>,
}

impl StopSignals {
    /// Replaces the default action, which ends the process at once.
    pub fn install() -> io::Result<StopSignals> {
        Ok(StopSignals {
            interrupt: signal(SignalKind::interrupt())?,
            terminate: signal(SignalKind::terminate())?,
            hangup: (!is_under_nohup()).then(|| signal(SignalKind::hangup())).transpose()?,
        })
    }

    /// SIGHUP counts only as the first signal: a closing terminal may send it twice.
    pub async fn next(&mut self) -> StopSignal {
        let (name, kind) = tokio::select! {
            _ = self.interrupt.recv() => ("SIGINT", SignalKind::interrupt()),
            _ = self.terminate.recv() => ("SIGTERM", SignalKind::terminate()),
            Some(()) = async { self.hangup.as_mut()?.recv().await } => ("SIGHUP", SignalKind::hangup()),
        };
        self.hangup = None;
        StopSignal { name, number: kind.as_raw_value() }
    }
}

/// Handles SIGXFSZ, so that a write past the file-size limit fails like one to a full disk.
pub fn survive_file_size_limit() -> io::Result<()> {
    signal(SignalKind::from_raw(SIGXFSZ)).map(drop)
}

/// Whether SIGHUP was ignored at start, so that a handler would undo `nohup`. Without `/proc`, a redirected stdout stands in
/// for that, since `nohup` always redirects it.
fn is_under_nohup() -> bool {
    const SIGHUP_BIT: u64 = 1;
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let ignored = status.lines().find_map(|line| u64::from_str_radix(line.strip_prefix("SigIgn:")?.trim(), 16).ok());
    ignored.map_or_else(|| !io::stdout().is_terminal(), |mask| mask & SIGHUP_BIT != 0)
}
