//! Child and parent processes on Unix.

use std::io;
use std::path::Path;
use std::process::Stdio;

use rustix::io::Errno;
use rustix::process::{Pid, Signal as UnixSignal, getppid, kill_process};
use tokio::process::{Child, Command};

use crate::native::os::Signal;

/// Sends signals to a child. Drop it once the child was waited for, because the id may then be reused.
#[derive(Debug)]
pub(crate) struct Signaller(Option<Pid>);

impl Signaller {
    pub(crate) fn send(&self, signal: Signal) -> io::Result<()> {
        let signal = match signal {
            Signal::Interrupt => UnixSignal::INT,
            Signal::Terminate => UnixSignal::TERM,
            Signal::Kill => UnixSignal::KILL,
            Signal::Stop => UnixSignal::STOP,
            Signal::Continue => UnixSignal::CONT,
        };
        Ok(kill_process(self.0.ok_or(Errno::SRCH)?, signal)?)
    }
}

/// Starts another steplog process, without standard input.
pub(crate) fn spawn(command: &mut Command) -> io::Result<(Child, Signaller)> {
    let child = command.stdin(Stdio::null()).spawn()?;
    let pid = child.id().and_then(|id| Pid::from_raw(id.try_into().ok()?));
    Ok((child, Signaller(pid)))
}

/// Keeps the terminal's Ctrl-C from reaching the child.
pub(crate) fn ignore_console_interrupts(command: &mut Command) {
    command.process_group(0);
}

/// Runs a command line in the system's shell.
pub(crate) fn shell_command(line: &str) -> Command {
    let mut command = Command::new("sh");
    command.args(["-c", line]);
    command
}

/// The process id of the npm package's command, if that has started this process to run its command line.
pub(crate) fn launcher() -> Option<u32> {
    // Descendants inherit the variable, so it counts only if it names the parent.
    let launcher: u32 = std::env::var("STEPLOG_LAUNCHER_PID").ok()?.parse().ok()?;
    (launcher == std::os::unix::process::parent_id()).then_some(launcher)
}

/// Makes this process exit when `parent` does. False if that has already exited, or is not the parent.
pub(crate) fn exit_with_parent(parent: u32) -> io::Result<bool> {
    let Some(parent) = parent.try_into().ok().and_then(Pid::from_raw) else { return Ok(false) };
    watch_parent(parent)?;
    Ok(getppid() == Some(parent))
}

#[cfg(target_os = "linux")]
fn watch_parent(_: Pid) -> io::Result<()> {
    // Only SIGKILL also ends a process that is paused.
    Ok(rustix::process::set_parent_process_death_signal(Some(UnixSignal::KILL))?)
}

#[cfg(not(target_os = "linux"))]
fn watch_parent(parent: Pid) -> io::Result<()> {
    const POLL_INTERVAL: std::time::Duration = std::time::Duration::from_millis(200);

    let watch = move || {
        loop {
            std::thread::sleep(POLL_INTERVAL);
            if getppid() != Some(parent) {
                std::process::exit(1);
            }
        }
    };
    std::thread::Builder::new()
        .name("parent".to_owned())
        .spawn(watch)
        .map(drop)
}

/// Sends SIGTERM to the process that has locked a file, if it runs this executable as this user. False if none has.
#[cfg(target_os = "linux")]
pub(crate) fn terminate_lock_holder(lock: &Path) -> io::Result<bool> {
    use std::os::unix::fs::MetadataExt;

    use rustix::process::{FlockType, PidfdFlags, fcntl_getlk, geteuid, pidfd_open, pidfd_send_signal};

    let file = std::fs::File::open(lock)?;
    // `None` if the file is not locked, and `Some(None)` if the holder's process id is not visible here.
    let holder = || fcntl_getlk(&file, &FlockType::WriteLock.into()).map(|lock| lock.map(|lock| lock.pid));
    let Some(pid) = holder()? else { return Ok(false) };
    let pid = pid.ok_or_else(|| io::Error::other("its process is in another container or on another machine"))?;

    // The descriptor names this process even if its id is reused after the checks below.
    let process = pidfd_open(pid, PidfdFlags::empty())?;

    let entry = format!("/proc/{pid}");
    let ours = std::env::current_exe()?;
    // The kernel marks an executable that was replaced, as by an upgrade.
    let is_ours = |theirs: &Path| theirs == ours || *theirs.as_os_str() == *format!("{} (deleted)", ours.display());
    let is_same_user = std::fs::metadata(&entry)?.uid() == geteuid().as_raw();
    if !is_same_user || !is_ours(&std::fs::read_link(entry + "/exe")?) {
        return Err(io::Error::other(format!("process {pid} is not {} run by this user", ours.display())));
    }

    // The holder may have exited, and its id been reused, before the descriptor was opened. So check it again.
    if holder()? != Some(Some(pid)) {
        return Ok(false);
    }
    pidfd_send_signal(process, UnixSignal::TERM)?;
    Ok(true)
}

/// Always fails, because only Linux lets us verify which program holds a lock.
#[cfg(not(target_os = "linux"))]
pub fn terminate_lock_holder(_: &Path) -> io::Result<bool> {
    Err(io::Error::new(io::ErrorKind::Unsupported, "this needs Linux. Send the node SIGTERM, or press Ctrl-C."))
}
