//! The signals that stop a broker or a cluster.

use std::io::{self, IsTerminal};

use tokio::signal::unix::{Signal, SignalKind, signal};

pub(super) struct StopSignals {
    interrupt: Signal,
    terminate: Signal,
    hangup: Option<Signal>,
}

impl StopSignals {
    /// Replaces the default action, which ends the process at once.
    pub fn install() -> Result<StopSignals, String> {
        let install = || {
            io::Result::Ok(StopSignals {
                interrupt: signal(SignalKind::interrupt())?,
                terminate: signal(SignalKind::terminate())?,
                hangup: (!is_under_nohup()).then(|| signal(SignalKind::hangup())).transpose()?,
            })
        };
        install().map_err(|error| format!("cannot install signal handlers: {error}"))
    }

    /// Waits for a signal and returns its name. SIGHUP counts only as the first one: a closing terminal may send it twice.
    pub async fn next(&mut self) -> &'static str {
        let name = tokio::select! {
            _ = self.interrupt.recv() => "SIGINT",
            _ = self.terminate.recv() => "SIGTERM",
            Some(()) = async { self.hangup.as_mut()?.recv().await } => "SIGHUP",
        };
        self.hangup = None;
        name
    }
}

/// Whether SIGHUP was ignored at start, so that a handler would undo `nohup`. Without `/proc`, a redirected stdout stands in
/// for that, since `nohup` always redirects it.
fn is_under_nohup() -> bool {
    const SIGHUP_BIT: u64 = 1;
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let ignored = status.lines().find_map(|line| u64::from_str_radix(line.strip_prefix("SigIgn:")?.trim(), 16).ok());
    ignored.map_or_else(|| !io::stdout().is_terminal(), |mask| mask & SIGHUP_BIT != 0)
}
