//! Runs a shell on its own thread.
//!
//! The owner sends the shell [`Order`]s. An order either carries a [`Command`] for the node, or stops the shell.

use std::io;
use std::thread::JoinHandle;

use tokio::sync::mpsc;

use super::{End, Limits, Order, Parts, drive_with_limits};
use crate::protocol::node::{CallId, Command, Node};

/// Controls a running shell. Dropping it stops the shell and waits for its thread.
#[derive(Debug)]
pub(crate) struct Handle {
    orders: mpsc::UnboundedSender<Order>,
    thread: Option<JoinHandle<io::Result<End>>>,
}

/// Starts a thread that builds a shell and drives it until it ends or the handle is dropped.
///
/// `build` runs on the new thread, since a node need not be `Send`.
pub(crate) fn spawn<N, F>(name: &str, build: F) -> io::Result<Handle>
where
    N: Node + 'static,
    F: FnOnce() -> Parts<N> + Send + 'static,
{
    spawn_with_limits(name, move || {
        let limits = None;
        (limits, build())
    })
}

/// Starts a shell like [`spawn`], for a server that has limits.
pub(in crate::native) fn spawn_with_limits<N, F>(name: &str, build: F) -> io::Result<Handle>
where
    N: Node + 'static,
    F: FnOnce() -> (Option<Limits<N>>, Parts<N>) + Send + 'static,
{
    let (orders, receiver) = mpsc::unbounded_channel();
    let thread = std::thread::Builder::new().name(name.to_owned()).spawn(move || {
        let runtime = crate::native::runtime()?;
        let (limits, parts) = build();
        let write_buffer = None;
        Ok(runtime.block_on(drive_with_limits(limits, write_buffer, parts, receiver)))
    })?;
    Ok(Handle { orders, thread: Some(thread) })
}

impl Handle {
    /// Sends the node a command. It is dropped if the shell has ended; [`Handle::join`] returns the reason.
    pub(crate) fn command(&self, call: CallId, command: Command) {
        let _ = self.orders.send(Order::Command(call, command));
    }

    /// Waits until the shell ends by itself.
    pub(crate) fn join(mut self) -> io::Result<End> {
        self.take_end()
    }

    fn take_end(&mut self) -> io::Result<End> {
        match self.thread.take().map(JoinHandle::join) {
            Some(Ok(end)) => end,
            Some(Err(_)) => Err(io::Error::other("the shell's thread panicked")),
            None => Ok(End::Stopped),
        }
    }
}

impl Drop for Handle {
    fn drop(&mut self) {
        let _ = self.orders.send(Order::Stop);
        let _ = self.take_end();
    }
}
