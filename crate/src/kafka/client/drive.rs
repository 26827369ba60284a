//! The event loop that the producer, the consumer and the admin client share. It replaces Kafka's polling thread.
//!
//! Each input, a command or a connection event, is handled first. The loop then delivers completed requests, advances
//! the client and polls the network until an iteration makes no progress.

use super::network::{Completion, Network, Outcome};
use super::outbox::Outbox;
use crate::protocol::node::{CallId, Command, Input};

/// A client built on a [`Network`].
pub(super) trait Driven {
    fn network(&mut self) -> &mut Network;

    fn is_closed(&self) -> bool;

    /// Configures the plugins when the client starts.
    fn start(&mut self, _outbox: &mut Outbox<'_>) {}

    /// Handles a call from the application.
    fn command(&mut self, call: CallId, command: Command, outbox: &mut Outbox<'_>);

    /// Handles a completed request.
    fn complete(&mut self, done: Completion, outbox: &mut Outbox<'_>);

    /// Does any work that is ready, before the network is polled. Returns true if it made progress.
    fn advance(&mut self, outbox: &mut Outbox<'_>) -> bool;

    /// Called after the network is polled.
    fn end_round(&mut self, _outbox: &mut Outbox<'_>) {}
}

/// Passes an input to a client. A closed client handles only commands.
pub(super) fn drive(client: &mut dyn Driven, input: Input, outbox: &mut Outbox<'_>) {
    let mut done = Vec::new();
    match input {
        Input::Command(call, command) => client.command(call, command, outbox),
        Input::Started => client.start(outbox),
        input if !client.is_closed() => client.network().handle(input, &mut done, outbox),
        _ => return,
    }

    let mut is_first_poll = true;
    // Terminates because each iteration that makes progress consumes pending work.
    while !client.is_closed() {
        client.network().handle_unread(&mut done, outbox);
        let mut made_progress = !done.is_empty();
        for completion in std::mem::take(&mut done) {
            client.complete(completion, outbox);
        }

        client.network().clear_wakeup();
        made_progress |= client.advance(outbox);
        if client.is_closed() {
            return;
        }

        made_progress |= client.network().poll(is_first_poll, &mut done, outbox);
        is_first_poll = false;
        client.end_round(outbox);
        if !made_progress {
            return;
        }
    }
}

/// Closes the connection to a node after a malformed response, and fails its in-flight requests.
pub(super) fn close_connection(client: &mut dyn Driven, node: i32, outbox: &mut Outbox<'_>) {
    let mut done = Vec::new();
    client
        .network()
        .close_connection(node, Outcome::Disconnected, &mut done, outbox);
    for completion in done {
        client.complete(completion, outbox);
    }
}
