//! Child and parent processes on Windows.
//!
//! Windows has no signals, and console events need a shared console. A parent therefore requests a shutdown by writing
//! a byte to the child's standard input.

use std::io::{self, ErrorKind, PipeWriter, Write};
use std::path::Path;

use tokio::process::{Child, Command};
use winsafe::HPROCESS;
use winsafe::co::{ERROR, PROCESS};

use super::os_error;
use crate::native::os::Signal;

/// Set in the environment of a child whose standard input carries shutdown requests.
pub(super) const STOP_ON_STDIN: &str = "STEPLOG_STOP_ON_STDIN";

const CREATE_NEW_PROCESS_GROUP: u32 = 0x0000_0200;
/// The exit code that a Unix shell reports after SIGKILL.
const KILLED: u32 = 137;

/// Sends signals to a child. Drop it once the child was waited for, because the id may then be reused.
#[derive(Debug)]
pub struct Signaller {
    pid: Option<u32>,
    stdin: PipeWriter,
}

impl Signaller {
    pub fn send(&self, signal: Signal) -> io::Result<()> {
        match signal {
            Signal::Interrupt | Signal::Terminate => (&self.stdin).write_all(b"\n"),
            Signal::Kill => HPROCESS::OpenProcess(PROCESS::TERMINATE, false, self.pid.ok_or(ErrorKind::NotFound)?)
                .and_then(|process| process.TerminateProcess(KILLED))
                .map_err(os_error),
            Signal::Stop | Signal::Continue => Err(ErrorKind::Unsupported.into()),
        }
    }
}

/// Starts another steplog process. Its standard input is reserved for the [`Signaller`].
pub fn spawn(command: &mut Command) -> io::Result<(Child, Signaller)> {
    let (reader, stdin) = io::pipe()?;
    let child = command.env(STOP_ON_STDIN, "1").stdin(reader).spawn()?;
    let pid = child.id();
    Ok((child, Signaller { pid, stdin }))
}

/// Keeps the console's Ctrl-C from reaching the child.
pub fn ignore_console_interrupts(command: &mut Command) {
    command.creation_flags(CREATE_NEW_PROCESS_GROUP);
}

/// Runs a command line in the system's shell.
pub fn shell_command(line: &str) -> Command {
    let mut command = Command::new(std::env::var_os("ComSpec").unwrap_or_else(|| "cmd.exe".into()));
    // With /s, cmd removes the outer quotes and leaves the rest as it is.
    command.args(["/d", "/s", "/c"]).raw_arg(format!("\"{line}\""));
    command
}

/// Makes this process exit when `parent` does. False if there is no such process.
pub fn exit_with_parent(parent: u32) -> io::Result<bool> {
    let process = match HPROCESS::OpenProcess(PROCESS::SYNCHRONIZE, false, parent) {
        Err(ERROR::INVALID_PARAMETER) => return Ok(false),
        opened => opened.map_err(os_error)?,
    };

    std::thread::Builder::new().name("parent".to_owned()).spawn(move || {
        if process.WaitForSingleObject(None).is_ok() {
            std::process::exit(1);
        }
    })?;
    Ok(true)
}

/// Always fails, because Windows has no signal that requests a shutdown from an unrelated process.
pub fn terminate_lock_holder(_: &Path) -> io::Result<bool> {
    Err(io::Error::new(ErrorKind::Unsupported, "this needs Linux. Press Ctrl-C in the node's console."))
}

/// The npm command needs no watching here: Node puts its children in a job, which ends with it.
pub fn launcher() -> Option<u32> {
    None
}
