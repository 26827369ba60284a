//! The share consumer (KafkaShareConsumer, KIP-932).
//!
//! Acquired records pass through these queues:
//!
//! 1. `buffer` holds them from the ShareFetch response until `poll()` returns them.
//! 2. `polled` holds them while the application processes and acknowledges them.
//! 3. `pending` holds them from the next poll, commit or close until the leader confirms the acknowledgement.
//! 4. `renewed` holds those whose lock the leader has renewed, until `poll()` returns them again.
//!
//! A record's lock starts when it is fetched, so nothing is fetched ahead: only a `poll()` that finds no records starts
//! fetching.

mod acknowledgements;
mod acquisition;
mod calls;
mod fetcher;
mod session;

use std::collections::VecDeque;

use self::acknowledgements::{Pending, Watcher};
use self::acquisition::Acquisition;
use self::calls::BlockingCall;
use self::session::{Session, session_with};
use super::Consumer;
use super::group::Group;
use crate::kafka::client::config::ShareConsumerConfig;
use crate::kafka::client::drive::Driven;
use crate::kafka::client::network::{Completion, Network, Request};
use crate::kafka::client::outbox::Outbox;
use crate::kafka::client::plugins::ConsumerPlugins;
use crate::protocol::node::{CallId, Command, Exception, Reply, Rng};

#[derive(Debug, Clone)]
pub(in crate::kafka::client) struct ShareConsumer {
    /// Provides the network, the group membership and the assignment. It never fetches.
    consumer: Consumer,
    /// Whether share.acknowledgement.mode is `explicit`.
    is_explicit: bool,
    /// Whether share.acquire.mode is `record_limit`.
    is_record_limit: bool,
    sessions: Vec<Session>,
    /// Whether fetches are to be sent. It stays set until a fetch acquires records, even if the `poll()` times out.
    needs_records: bool,
    /// The only node whose fetch may acquire records. It is set only with `record_limit`.
    acquiring_node: Option<i32>,
    /// What the next `poll()` without records throws.
    fetch_failure: Option<Exception>,
    buffer: VecDeque<Acquisition>,
    polled: Vec<Acquisition>,
    pending: Vec<Pending>,
    renewed: VecDeque<Acquisition>,
    /// A `commitSync()` that has not returned.
    commit: Option<BlockingCall>,
    watcher: Option<Watcher>,
    /// A `close()` that is still ending the sessions.
    close: Option<BlockingCall>,
}

impl Driven for ShareConsumer {
    fn network(&mut self) -> &mut Network {
        &mut self.consumer.network
    }

    fn is_closed(&self) -> bool {
        self.consumer.closed
    }

    fn command(&mut self, call: CallId, command: Command, outbox: &mut Outbox<'_>) {
        let failed = if matches!(command, Command::CommitAsync { .. }) { Reply::Threw } else { Reply::Failed };
        if let Some(result) = self.start_call(call, command, outbox).transpose() {
            outbox.reply(&[], call, result.unwrap_or_else(failed));
        }
    }

    fn complete(&mut self, done: Completion, outbox: &mut Outbox<'_>) {
        match done.request {
            Request::Fetch => self.on_fetch_response(&done, outbox),
            Request::ShareAcknowledge => self.on_acknowledge_response(&done, outbox),
            _ => self.consumer.complete(done, outbox),
        }
    }

    fn advance(&mut self, outbox: &mut Outbox<'_>) -> bool {
        // The group's lookups may reconnect to a node, which would hide that its connection has just failed.
        self.fail_unsendable(outbox);
        self.report_acknowledgements(outbox);
        if self.consumer.advance_group(outbox) {
            return true;
        }

        // A poll may queue further acknowledgements.
        self.advance_poll(outbox);
        let has_failed = self.fail_unsendable(outbox);
        self.send_acknowledgements(outbox);
        self.send_fetches(outbox);
        self.advance_commit(outbox);
        self.advance_close(outbox) || has_failed
    }
}

impl ShareConsumer {
    pub(crate) fn new(name: &str, client_id: String, config: ShareConsumerConfig, rng: &Rng) -> ShareConsumer {
        ShareConsumer {
            is_explicit: config.is_explicit,
            is_record_limit: config.is_record_limit,
            consumer: Consumer::new(name, client_id, config.consumer, ConsumerPlugins::default(), rng),
            sessions: Vec::new(),
            needs_records: false,
            acquiring_node: None,
            fetch_failure: None,
            buffer: VecDeque::new(),
            polled: Vec::new(),
            pending: Vec::new(),
            renewed: VecDeque::new(),
            commit: None,
            watcher: None,
            close: None,
        }
    }

    pub(crate) fn state(&self) -> super::ConsumerState {
        super::ConsumerState { is_share: true, ..self.consumer.state() }
    }

    /// Applies new settings. The group id and the acknowledgement mode stay as they are.
    pub(crate) fn configure(&mut self, config: ShareConsumerConfig) {
        self.is_record_limit = config.is_record_limit;
        self.consumer.configure(config.consumer);
    }

    pub(crate) fn next_timeout_ms(&self) -> Option<i64> {
        self.consumer.next_timeout_ms()
    }

    /// The group id and the member id.
    fn identity(&self) -> (Option<String>, Option<String>) {
        self.consumer
            .group()
            .map(Group::metadata)
            .map(|group| (group.group_id, group.member_id))
            .unzip()
    }

    /// Whether the session with a node can send a request now. Connects if necessary.
    fn is_ready(&mut self, node: i32, outbox: &mut Outbox<'_>) -> bool {
        let session = session_with(&mut self.sessions, node);
        let network = &mut self.consumer.network;
        !session.in_flight
            && network.metadata.nodes().contains_key(&node)
            && network.reached(session.not_before_ms, outbox)
            && network.ready_or_wake(node, outbox)
    }

    fn back_off(&mut self, node: i32, outbox: &Outbox<'_>) {
        session_with(&mut self.sessions, node).not_before_ms = self.consumer.network.retry_at_ms(outbox);
    }
}
