//! The signals that stop this process.

use std::io::{self, IsTerminal};

use tokio::signal::unix::{Signal, SignalKind, signal};

use super::processes::launcher;
use crate::native::os::StopSignal;

const SIGINT: StopSignal = StopSignal { name: "SIGINT", number: SignalKind::interrupt().as_raw_value() };
const SIGTERM: StopSignal = StopSignal { name: "SIGTERM", number: SignalKind::terminate().as_raw_value() };
const SIGHUP: StopSignal = StopSignal { name: "SIGHUP", number: SignalKind::hangup().as_raw_value() };
/// POSIX leaves the number open, but it is the same on Linux and the BSDs.
const SIGXFSZ: i32 = 25;

pub(crate) struct StopSignals {
    interrupt: Signal,
    terminate: Signal,
    hangup: Option<Signal>,
    /// The npm command forwards SIGINT as SIGUSR1, and SIGTERM as SIGUSR2.
    forwarded_interrupt: Option<Signal>,
    forwarded_terminate: Option<Signal>,
    /// How many signals have arrived directly. A signal to the process group arrives twice, directly and forwarded, in
    /// either order. So the number of signals that were sent is the higher of this count and `forwarded_count`.
    direct_count: u64,
    /// How many signals the npm command has forwarded.
    forwarded_count: u64,
}

impl StopSignals {
    /// Replaces the default action, which ends the process at once.
    pub(crate) fn install() -> io::Result<StopSignals> {
        let forwarded = |kind| if launcher().is_some() { signal(kind).map(Some) } else { Ok(None) };
        Ok(StopSignals {
            forwarded_interrupt: forwarded(SignalKind::user_defined1())?,
            forwarded_terminate: forwarded(SignalKind::user_defined2())?,
            interrupt: signal(SignalKind::interrupt())?,
            terminate: signal(SignalKind::terminate())?,
            hangup: if is_under_nohup() { None } else { Some(signal(SignalKind::hangup())?) },
            direct_count: 0,
            forwarded_count: 0,
        })
    }

    /// Waits for a signal. SIGHUP counts only as the first one: a closing terminal may send it twice.
    pub(crate) async fn next(&mut self) -> StopSignal {
        let signal = loop {
            let signals_seen = self.direct_count.max(self.forwarded_count);
            let (signal, count) = tokio::select! {
                _ = self.interrupt.recv() => (SIGINT, &mut self.direct_count),
                _ = self.terminate.recv() => (SIGTERM, &mut self.direct_count),
                Some(()) = receive(&mut self.forwarded_interrupt) => (SIGINT, &mut self.forwarded_count),
                Some(()) = receive(&mut self.forwarded_terminate) => (SIGTERM, &mut self.forwarded_count),
                Some(()) = receive(&mut self.hangup) => break SIGHUP,
            };
            *count += 1;
            // If the higher count has not grown, this is the second copy of a signal that was already returned.
            if *count > signals_seen {
                break signal;
            }
        };
        self.hangup = None;
        signal
    }
}

async fn receive(signal: &mut Option<Signal>) -> Option<()> {
    signal.as_mut()?.recv().await
}

/// Handles SIGXFSZ, so that a write past the file-size limit fails like one to a full disk.
pub(crate) fn survive_file_size_limit() -> io::Result<()> {
    signal(SignalKind::from_raw(SIGXFSZ)).map(drop)
}

/// Whether the process was started with SIGHUP ignored, as `nohup` does. A handler for SIGHUP would undo that. On a
/// system without `/proc`, this guesses from a redirected stdout, since `nohup` always redirects it.
fn is_under_nohup() -> bool {
    const SIGHUP_BIT: u64 = 1;
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let ignored = status
        .lines()
        .find_map(|line| u64::from_str_radix(line.strip_prefix("SigIgn:")?.trim(), 16).ok());
    match ignored {
        Some(mask) => mask & SIGHUP_BIT != 0,
        None => !io::stdout().is_terminal(),
    }
}
