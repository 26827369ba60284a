//! The consumer (KafkaConsumer).
//!
//! It owns the fetch positions and the records that have been fetched but not yet polled. It handles the calls in
//! `commands`, sends its requests to the leaders, and sends coordinator requests through `group`. As in Kafka,
//! fetches are sent during `poll()`, and the next ones are sent before it returns.

mod assignor;
mod commands;
mod completed_fetch;
mod fetch_errors;
mod fetcher;
mod group;
mod interruptions;
mod offsets;
mod positions;
mod session;
mod share;
mod state;
mod subscription;
mod topic_metadata;
mod validation;

use std::collections::VecDeque;
use std::sync::Arc;

use self::completed_fetch::CompletedFetch;
use self::fetcher::Collected;
pub(super) use self::group::GroupRequest;
pub(crate) use self::group::decode_assignment;
use self::group::{Context, Group};
pub(super) use self::offsets::Lookup;
use self::offsets::OffsetsCall;
use self::positions::PositionCall;
use self::session::FetchSession;
pub(super) use self::share::ShareConsumer;
pub(crate) use self::state::ConsumerState;
pub(crate) use self::subscription::StartCause;
use self::subscription::Subscription;
use self::topic_metadata::MetadataCall;
pub(super) use self::validation::Validation;
use super::config::{ConsumerConfig, GroupConfig, GroupProtocol};
use super::coordinator::{Coordinator, CoordinatorKey};
use super::drive::Driven;
use super::exceptions::timeout;
use super::metadata::{Metadata, TopicPolicy};
use super::network::{Completion, Network, Request};
use super::outbox::Outbox;
use super::plugins::ConsumerPlugins;
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::protocol::node::{CallId, Command, EventId, Exception, Input, InvalidOffset, Reply, Rng};

/// The limit of Kafka's consumer. It is generous because each kind of request waits for its previous response.
const MAX_IN_FLIGHT: i32 = 100;

/// A `poll()` that has not returned.
#[derive(Debug, Clone)]
struct Poll {
    call: CallId,
    deadline_ms: i64,
    called_by: EventId,
}

/// A `partitionsFor()` that has not returned.
#[derive(Debug, Clone)]
struct PartitionsFor {
    call: CallId,
    topic: String,
    deadline_ms: i64,
    called_by: EventId,
}

/// What a `group.id` adds to a consumer.
#[derive(Debug, Clone)]
struct GroupParts {
    config: Arc<GroupConfig>,
    coordinator: Coordinator,
    group: Group,
}

#[derive(Debug, Clone)]
pub(super) struct Consumer {
    config: Arc<ConsumerConfig>,
    /// Whether it behaves as Kafka's classic consumer, which has no thread of its own for the network.
    is_single_threaded: bool,
    group: Option<GroupParts>,
    plugins: ConsumerPlugins,
    network: Network,
    subscription: Subscription,
    /// The fetch session with each node.
    sessions: BTreeMap<i32, FetchSession>,
    /// Nodes with a fetch in flight.
    fetching: BTreeSet<i32>,
    /// The fetched data that `poll()` has not returned yet, in the order of arrival.
    buffer: VecDeque<CompletedFetch>,
    poll: Option<Poll>,
    has_polled: bool,
    /// The `WatchSkips` call.
    skip_watcher: Option<CallId>,
    offsets_calls: Vec<OffsetsCall>,
    position_calls: Vec<PositionCall>,
    partitions_for: Vec<PartitionsFor>,
    metadata_calls: Vec<MetadataCall>,
    /// What the next `poll()` throws.
    failure: Option<Exception>,
    /// What the last NoOffsetForPartitionException, OffsetOutOfRangeException or LogTruncationException was about.
    invalid_offsets: Vec<InvalidOffset>,
    /// Whether the consumer uses the network only inside a call, as Kafka's classic consumer does before its first
    /// `poll()`. `SuspendNetwork` sets this, and the first `poll()` clears it.
    defers_network: bool,
    closed: bool,
}

impl Driven for Consumer {
    fn network(&mut self) -> &mut Network {
        &mut self.network
    }

    fn is_closed(&self) -> bool {
        self.closed
    }

    fn start(&mut self, outbox: &mut Outbox<'_>) {
        self.plugins.configure(outbox);
        self.with_group(outbox, |group, cx| group.start(cx));
    }

    fn command(&mut self, call: CallId, command: Command, outbox: &mut Outbox<'_>) {
        if let Some(result) = self.start_call(call, command, outbox).transpose() {
            outbox.reply(&[], call, result.unwrap_or_else(Reply::Failed));
        }

        if self.poll.is_some() {
            self.defers_network = false;
        }
        self.suspend_between_calls();
    }

    fn complete(&mut self, done: Completion, outbox: &mut Outbox<'_>) {
        match done.request.clone() {
            Request::Fetch => self.on_fetch_response(done, outbox),
            Request::ListOffsets { lookup, partitions } => {
                self.on_list_offsets_response(lookup, partitions, done, outbox)
            }
            Request::Validate(validations) => self.on_validation_response(validations, &done, outbox),
            Request::TopicMetadata(call) => self.on_metadata_response(call, &done, outbox),
            _ => {
                self.with_group(outbox, |group, cx| group.on_response(&done, cx));
            }
        }
    }

    fn advance(&mut self, outbox: &mut Outbox<'_>) -> bool {
        self.fail_disconnected_calls(outbox);

        if self.advance_group(outbox) {
            return true;
        }

        let mut made_progress = self.advance_poll(outbox);
        self.finish_position_calls(outbox);
        made_progress |= self.send_offsets_calls(outbox);
        made_progress |= self.finish_offsets_calls(outbox.event(), outbox);
        made_progress |= self.finish_partitions_for(outbox);
        made_progress |= self.advance_metadata_calls(outbox);
        made_progress
    }

    fn end_round(&mut self, _: &mut Outbox<'_>) {
        self.suspend_between_calls();
    }
}

impl Consumer {
    pub(crate) fn new(
        name: &str,
        client_id: String,
        config: ConsumerConfig,
        plugins: ConsumerPlugins,
        rng: &Rng,
    ) -> Consumer {
        let is_single_threaded = config.protocol == GroupProtocol::Classic;
        let group = config.group.clone().map(|config| GroupParts {
            coordinator: Coordinator::with_own_connection(CoordinatorKey::Group(config.group_id.clone())),
            group: Group::new(&config, rng.fork("member").fork(name)),
            config: Arc::new(config),
        });

        let policy = TopicPolicy { max_idle_ms: None, allow_auto_creation: config.allow_auto_create_topics };
        let metadata = Metadata::new(&config.connection, policy, rng.fork("metadata"));
        let network = Network::new(client_id, &config.connection, MAX_IN_FLIGHT, metadata, rng.fork("network"));
        Consumer {
            config: Arc::new(config),
            is_single_threaded,
            group,
            plugins,
            network,
            subscription: Subscription::default(),
            sessions: BTreeMap::new(),
            fetching: BTreeSet::new(),
            buffer: VecDeque::new(),
            poll: None,
            has_polled: false,
            skip_watcher: None,
            offsets_calls: Vec::new(),
            position_calls: Vec::new(),
            partitions_for: Vec::new(),
            metadata_calls: Vec::new(),
            failure: None,
            invalid_offsets: Vec::new(),
            defers_network: false,
            closed: false,
        }
    }

    /// Applies new settings. The group id, instance id and protocol stay as they are.
    pub(crate) fn configure(&mut self, config: ConsumerConfig) {
        self.network.configure(&config.connection, MAX_IN_FLIGHT);
        self.config = Arc::new(config);

        if let (Some(parts), Some(new)) = (&mut self.group, self.config.group.clone()) {
            let GroupConfig { group_id, instance_id, protocol, .. } = (*parts.config).clone();
            parts.config = Arc::new(GroupConfig { group_id, instance_id, protocol, ..new });
        }
    }

    pub(crate) fn next_timeout_ms(&self) -> Option<i64> {
        if self.closed {
            return None;
        }

        // The other calls register their deadlines with the network.
        let offsets_deadlines = self
            .offsets_calls
            .iter()
            .map(|query| query.since_ms.saturating_add(query.timeout_ms));
        let partitions_for_deadlines = self.partitions_for.iter().map(|call| call.deadline_ms);
        offsets_deadlines
            .chain(partitions_for_deadlines)
            .chain(self.network.next_timeout_ms())
            .min()
    }

    /// The topics that are subscribed or assigned.
    fn topics(&self) -> BTreeSet<String> {
        let mut topics = self.subscription.topics();
        topics.extend(self.group().into_iter().flat_map(Group::topics).cloned());
        topics
    }

    /// Whether Kafka's consumer would handle the input in the application's thread. Only its classic implementation
    /// does any work there, and only during a call.
    pub(crate) fn handles_in_call(&self, input: &Input) -> bool {
        self.is_single_threaded && (matches!(input, Input::Command(..)) || self.is_in_call())
    }

    fn is_in_call(&self) -> bool {
        let has_lookup =
            !self.offsets_calls.is_empty() || !self.position_calls.is_empty() || !self.metadata_calls.is_empty();
        self.poll.is_some() || has_lookup || self.group().is_some_and(Group::is_in_call)
    }

    fn suspend_between_calls(&mut self) {
        self.network.is_suspended = self.defers_network && !self.is_in_call();
    }

    fn group(&self) -> Option<&Group> {
        self.group.as_ref().map(|parts| &parts.group)
    }

    /// Runs `action` on the group, with the parts of the consumer that it needs. Returns `None` without a `group.id`.
    fn with_group<T>(
        &mut self,
        outbox: &mut Outbox<'_>,
        action: impl FnOnce(&mut Group, &mut Context<'_, '_>) -> T,
    ) -> Option<T> {
        let GroupParts { config, coordinator, group } = self.group.as_mut()?;
        let consumer = &*self.config;
        let network = &mut self.network;
        let subscription = &mut self.subscription;
        let cause = group.changed_by;
        Some(action(group, &mut Context { config, consumer, coordinator, network, subscription, outbox, cause }))
    }

    /// Advances the group. Returns whether an `unsubscribe()` or `close()` has returned.
    fn advance_group(&mut self, outbox: &mut Outbox<'_>) -> bool {
        let poll = self.poll.as_ref().map(|poll| poll.call);
        let Some(left) = self.with_group(outbox, |group, cx| group.advance(poll, cx)).flatten() else { return false };
        self.finish_leave(left.call, left.kind, outbox);
        outbox.reply(&[left.called_by], left.call, Reply::Done);
        true
    }

    /// Returns an error of the group or of a topic's metadata, for the current call to throw.
    fn check_failures(&mut self) -> Result<(), Exception> {
        if let Some(failure) = self.failure.take() {
            return Err(failure);
        }
        if let Some(parts) = &mut self.group
            && let Some(failure) = parts.group.failure.take()
        {
            return Err(failure);
        }

        for topic in &self.topics() {
            if let Some(exception) = self.network.metadata.exception(topic) {
                return Err(exception);
            }
        }
        Ok(())
    }

    /// Continues the running `poll()`, if any. Returns whether something changed.
    fn advance_poll(&mut self, outbox: &mut Outbox<'_>) -> bool {
        if self.group().is_some_and(Group::in_listener) {
            return false;
        }
        let Some(poll) = self.poll.clone() else { return false };

        self.try_advance_poll(&poll, outbox).unwrap_or_else(|exception| {
            self.fail_poll(&poll, exception, outbox);
            true
        })
    }

    /// Ends the `poll()` if there are records or its timeout has expired, and sends the requests that it needs. Returns
    /// whether something changed, or the exception that the `poll()` throws.
    fn try_advance_poll(&mut self, poll: &Poll, outbox: &mut Outbox<'_>) -> Result<bool, Exception> {
        let mut made_progress = self.update_positions(outbox)?;

        let holds_records = self.group().is_some_and(Group::holds_records);
        let collected = if holds_records { Collected::default() } else { self.collect(outbox)? };
        // If there are records, this prefetches while the application processes them.
        made_progress |= self.send_fetches(outbox);

        if !collected.is_empty() {
            self.end_poll_with(poll, collected, outbox);
            return Ok(true);
        }
        if self.network.reached(poll.deadline_ms, outbox) {
            self.end_poll_empty(outbox);
            return Ok(true);
        }
        Ok(made_progress)
    }

    fn end_poll_with(&mut self, poll: &Poll, collected: Collected, outbox: &mut Outbox<'_>) {
        self.poll = None;
        self.report_skips(&collected, outbox);

        let mut causes = collected.causes;
        causes.push(poll.called_by);
        let records = self.plugins.on_consume(collected.records, poll.call, outbox);
        outbox.reply(&causes, poll.call, Reply::Polled { records, batches: collected.batches });
    }

    fn end_poll_empty(&mut self, outbox: &mut Outbox<'_>) {
        if let Some(poll) = self.poll.take() {
            outbox.reply(&[poll.called_by], poll.call, Reply::Polled { records: Vec::new(), batches: Vec::new() });
        }
    }

    fn fail_poll(&mut self, poll: &Poll, exception: Exception, outbox: &mut Outbox<'_>) {
        self.poll = None;
        outbox.reply(&[poll.called_by, self.network.metadata.changed_by], poll.call, Reply::Failed(exception));
    }

    /// Completes the `partitionsFor()` calls that have a result or have timed out. Returns whether there were any.
    fn finish_partitions_for(&mut self, outbox: &mut Outbox<'_>) -> bool {
        let now_ms = outbox.now_ms();
        let before = self.partitions_for.len();
        let metadata = &mut self.network.metadata;

        self.partitions_for.retain(|waiting| {
            let causes = [waiting.called_by, metadata.changed_by];
            let reply = match (metadata.partition_count(&waiting.topic), metadata.exception(&waiting.topic)) {
                (Some(count), _) => Reply::Partitions(count),
                (None, Some(exception)) => Reply::Failed(exception),
                (None, None) if now_ms >= waiting.deadline_ms => {
                    Reply::Failed(timeout("Timeout expired while fetching topic metadata".to_owned()))
                }
                (None, None) => {
                    metadata.add(&waiting.topic, now_ms);
                    metadata.request_update();
                    return true;
                }
            };
            outbox.reply(&causes, waiting.call, reply);
            false
        });
        self.partitions_for.len() < before
    }
}
