//! Everything that differs between Unix and Windows. Both implementations export the same names.

#[cfg(unix)]
#[path = "unix/mod.rs"]
mod platform;
#[cfg(windows)]
#[path = "windows/mod.rs"]
mod platform;

pub(crate) use platform::files::{
    FileExt, copy_owner, file_identity, is_out_of_descriptors, open_file_limit, preallocate, raise_open_file_limit,
    rename, space, sync_directory, sync_file_systems, try_lock, write_vectored_at,
};
pub(crate) use platform::processes::{
    Signaller, exit_with_parent, ignore_console_interrupts, launcher, shell_command, spawn, terminate_lock_holder,
};
pub(crate) use platform::signals::{StopSignals, survive_file_size_limit};

/// Whether [`Signal::Stop`] and [`Signal::Continue`] have an effect.
pub(crate) const CAN_PAUSE_PROCESSES: bool = cfg!(unix);

/// The descriptors kept for standard streams, listeners, locks, the runtime, and files that are open for a moment.
const RESERVED_DESCRIPTORS: u64 = 32;

/// How many files this process may keep open. It may keep as many sockets open, because files and sockets each get half
/// of the unreserved descriptors.
pub(crate) fn descriptor_share() -> usize {
    let half = open_file_limit().map(|limit| limit.saturating_sub(RESERVED_DESCRIPTORS) / 2);
    half.and_then(|half| half.try_into().ok()).unwrap_or(usize::MAX)
}

/// What a parent can request of a child steplog process.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Signal {
    /// Has the effect of `Terminate`. Unix merges two pending signals of one kind, so a second request uses this one.
    Interrupt,
    Terminate,
    Kill,
    Stop,
    Continue,
}

/// A request to stop this process.
#[derive(Debug, Clone, Copy)]
pub(crate) struct StopSignal {
    pub name: &'static str,
    /// The signal's number. On Windows, it is the number that a JVM gives the same event.
    pub number: i32,
}

/// Lets a restarted server bind its port while old connections are in TIME_WAIT. Windows allows that by default, and
/// there SO_REUSEADDR would let two servers listen on one port.
pub(crate) fn allow_rebinding(socket: &tokio::net::TcpSocket) -> std::io::Result<()> {
    socket.set_reuseaddr(cfg!(unix))
}
