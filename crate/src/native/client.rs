//! Runs one of our clients over TCP on its own thread, for Rust programs.

use std::collections::BTreeMap;
use std::io;
use std::sync::mpsc::{Receiver, channel};
use std::time::{Duration, Instant};

use super::shell::{self, Clock, Handle, Parts, Report, Routes};
use crate::kafka::client::{AdminConfig, Client};
use crate::protocol::node::{CallId, Command, Reply};

/// A running client. Dropping it stops it at once. Submit [`Command::Close`] first to send buffered records.
#[derive(Debug)]
pub struct NativeClient {
    handle: Handle,
    replies: Receiver<(CallId, Reply)>,
    next_call: u64,
}

impl NativeClient {
    /// Starts a client's thread. Fails if the system is out of threads or file descriptors.
    pub fn start(client: Client) -> io::Result<NativeClient> {
        NativeClient::with_routes(client, Routes::default())
    }

    /// Starts an admin client for the command line's own requests.
    pub(super) fn admin(bootstrap: String, routes: Routes) -> Result<NativeClient, String> {
        let keys = BTreeMap::from([("bootstrap.servers".to_owned(), bootstrap)]);
        let config = AdminConfig::parse(&keys).map_err(|error| error.to_string())?;
        let admin = Client::admin("steplog", config, super::random_seed());
        NativeClient::with_routes(admin, routes).map_err(|error| error.to_string())
    }

    pub(super) fn with_routes(client: Client, routes: Routes) -> io::Result<NativeClient> {
        let (sender, replies) = channel();
        let handle = spawn("client", client, Clock::starting_now(), routes, move |call, reply| {
            // It fails only after the client was dropped.
            let _ = sender.send((call, reply));
        })?;
        Ok(NativeClient { handle, replies, next_call: 0 })
    }

    /// Submits a command. Its replies arrive through [`NativeClient::next_reply`].
    pub fn submit(&mut self, command: Command) -> CallId {
        let call = CallId(self.next_call);
        self.next_call += 1;
        self.handle.command(call, command);
        call
    }

    /// The next reply of any call; `None` if none comes within `timeout`.
    pub fn next_reply(&self, timeout: Duration) -> Option<(CallId, Reply)> {
        self.replies.recv_timeout(timeout).ok()
    }

    /// Submits a command and waits for its reply, or for a send's callback. Replies to other calls are dropped.
    pub fn call(&mut self, command: Command, timeout: Duration) -> Option<Reply> {
        let submitted = self.submit(command);
        let deadline = Instant::now() + timeout;
        loop {
            match self.next_reply(deadline.saturating_duration_since(Instant::now()))? {
                // `Returned` only says that the call has returned. The result of a send follows in a later reply.
                (call, reply) if call == submitted && reply != Reply::Returned => return Some(reply),
                _ => {}
            }
        }
    }
}

/// Starts a client's thread, on which `on_reply` receives its replies.
pub(super) fn spawn(
    name: &str,
    node: Client,
    clock: Clock,
    routes: Routes,
    on_reply: impl Fn(CallId, Reply) + Send + 'static,
) -> io::Result<Handle> {
    let report = Box::new(move |report: Report| {
        if let Report::Reply(call, reply) = report {
            on_reply(call, reply);
        }
    });
    shell::spawn(name, move || Parts { node, flusher: shell::no_flusher(), clock, routes, report })
}

/// Runs `calls` with a new admin client, on a thread that may block.
pub(super) async fn with_admin<T: Send + 'static>(
    bootstrap: String,
    routes: Routes,
    calls: impl FnOnce(NativeClient) -> Result<T, String> + Send + 'static,
) -> Result<T, String> {
    let run = move || NativeClient::admin(bootstrap, routes).and_then(calls);
    tokio::task::spawn_blocking(run)
        .await
        .map_err(|error| error.to_string())?
}
