//! ISR changes on the leader: proposes to the controller to add followers that have caught up and to remove those that
//! lag (`Partition.maybeExpandIsr`, `maybeShrinkIsr`, `AlterPartitionManager`; KIP-497).
//!
//! 1. A follower's fetch (`maybe_expand_isr`) or the periodic lag check (`tick_isr`) finds that an ISR should change.
//! 2. The partition is marked with an [`IsrChange`], and a [`Proposal`] with the same number is queued.
//! 3. All queued proposals are sent in one AlterPartition request.
//! 4. The controller's result for each proposal is applied, dropped or retried.
//!
//! A metadata update can clear the partition's `IsrChange` at any step. The proposal is then *superseded*: it stays
//! queued until its result arrives, and that result is ignored.

use crate::basics::ordered::BTreeMap;
use crate::basics::sorting::SharedSort;
use crate::kafka::metadata::{MetadataImage, RecoveryState};
use crate::kafka::network::Context;
use crate::protocol::node::{Duration, EventId, Instant, Note, Rule, earliest};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::alter_partition::{
    AlterPartitionData, AlterPartitionRequest, AlterPartitionResponse, AlterPartitionTopic, AlteredPartition,
    BrokerState,
};

use super::followers::IsrContext;
use super::partition::{Partition, PartitionKey};
use super::{ReplicaManager, ReplicaRequest};

/// The backoff after a retriable error. Kafka retries a partition-level error immediately.
const RETRY_DELAY: Duration = Duration::from_ms(50);
/// The broker epoch of a proposed ISR member whose epoch the controller should not check.
const NO_BROKER_EPOCH: i64 = -1;

/// An ISR change that the controller has not confirmed yet. A partition has at most one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct IsrChange {
    /// The number of its [`Proposal`], so that a response to a superseded proposal can be recognized.
    number: u64,
    /// The replica that is being added, if any.
    ///
    /// While a change is pending, the high watermark waits for the maximal ISR (KIP-497): it already waits for a
    /// joining replica, and still waits for a leaving one. That is safe whether or not the controller commits the
    /// change.
    pub joining: Option<i32>,
}

/// The proposed ISR changes of all partitions.
#[derive(Debug, Clone, Default)]
pub(crate) struct IsrChanges {
    /// When the broker started. Lag checks are timed from this instant.
    started: Instant,
    next_number: u64,
    proposed: BTreeMap<PartitionKey, Proposal>,
    /// Whether an AlterPartition request is in flight. There is at most one.
    in_flight: bool,
    /// When to send the proposals again after an error.
    retry: Option<Instant>,
    /// When to check for lagging followers; `None` while this broker leads no partition with followers.
    next_check: Option<Instant>,
}

/// One partition's part of an AlterPartition request.
#[derive(Debug, Clone)]
struct Proposal {
    number: u64,
    data: AlterPartitionData,
    cause: EventId,
    /// Whether a request has carried this proposal. A result for a partition never applies to an unsent proposal.
    sent: bool,
}

impl IsrChanges {
    pub(crate) fn new(started: Instant) -> IsrChanges {
        IsrChanges { started, ..Default::default() }
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        earliest(&[self.retry, self.next_check])
    }

    /// Removes and returns a partition's proposal, if it has been sent.
    fn take_sent(&mut self, key: PartitionKey) -> Option<Proposal> {
        if self.proposed.get(&key)?.sent { self.proposed.remove(&key) } else { None }
    }

    /// Schedules the next lag check. Checks run every half of `replica.lag.time.max.ms`, counted from startup.
    fn schedule_lag_check(&mut self, now: Instant, lag_max: Duration) {
        // The interval is at least 1 ms, so that it cannot be zero.
        let interval_us = (lag_max.0 / 2).max(1000);
        let intervals_passed = now.since(self.started).0 / interval_us;
        self.next_check
            .get_or_insert(self.started + Duration((intervals_passed + 1) * interval_us));
    }
}

impl Partition {
    /// The ISR with `follower` added; `None` if it cannot join now.
    fn expanded_isr(&self, follower: i32, isr_context: &IsrContext<'_>) -> Option<Vec<i32>> {
        let state = self.followers.get(&follower)?;
        if !self.is_leader() || self.isr_change.is_some() || self.registration.isr.contains(&follower) {
            return None;
        }

        let end = state.log_end_offset;
        // A new leader's high watermark can be below the previous leader's. Only a follower that has reached the start
        // of the current epoch is certain to have every committed record (KAFKA-7128).
        let reached_epoch_start =
            end >= self.epoch_start_offset() || !isr_context.rules.holds(Rule::InSyncWithLeaderEpoch);
        let can_join = end >= self.high_watermark() && reached_epoch_start && state.is_eligible(follower, isr_context);
        can_join.then(|| sorted(self.registration.isr.iter().copied().chain([follower])))
    }

    /// The ISR without its lagging followers; `None` if there are none.
    fn shrunk_isr(&self, isr_context: &IsrContext<'_>) -> Option<Vec<i32>> {
        if !self.is_leader() || self.isr_change.is_some() {
            return None;
        }

        let end = self.log.log_end_offset();
        let isr = &self.registration.isr;
        let is_in_sync = |id: &i32| match self.followers.get(id) {
            Some(follower) => follower.is_caught_up(end, isr_context),
            // The leader is the only replica without a follower state, and always stays in the ISR.
            None => *id == self.node_id(),
        };
        let remaining = sorted(isr.iter().copied().filter(is_in_sync));
        (remaining.len() < isr.len()).then_some(remaining)
    }
}

fn sorted(ids: impl Iterator<Item = i32>) -> Vec<i32> {
    let mut ids: Vec<i32> = ids.collect();
    ids.shared_sort();
    ids
}

impl ReplicaManager {
    pub(crate) fn maybe_expand_isr(
        &mut self,
        cx: &mut Context<'_>,
        image: &MetadataImage,
        key: PartitionKey,
        follower: i32,
    ) {
        let isr_context = self.isr_context(image, cx.now());
        let expanded = self
            .partitions
            .get(&key)
            .and_then(|partition| partition.expanded_isr(follower, &isr_context));
        if let Some(isr) = expanded {
            self.propose_isr_change(cx, key, isr, Some(follower));
        }
    }

    /// Schedules the lag check. Called when this broker leads a partition with followers.
    pub(crate) fn watch_followers(&mut self, now: Instant) {
        let lag_max = self.settings.lag_max;
        self.isr_changes.schedule_lag_check(now, lag_max);
    }

    /// Proposes to remove lagging followers from the ISR, and retries failed AlterPartition requests.
    pub(crate) fn tick_isr(&mut self, cx: &mut Context<'_>, image: &MetadataImage) {
        let now = cx.now();
        if self.isr_changes.next_check.is_some_and(|due| due <= now) {
            self.isr_changes.next_check = None;
            self.shrink_lagging_isrs(cx, image);
        }

        if self.isr_changes.retry.is_some_and(|due| due <= now) {
            self.isr_changes.retry = None;
            self.send_isr_changes(cx);
        }
    }

    /// Proposes a smaller ISR for each partition with a lagging follower. Schedules the next check if any partition has
    /// followers.
    fn shrink_lagging_isrs(&mut self, cx: &mut Context<'_>, image: &MetadataImage) {
        let isr_context = self.isr_context(image, cx.now());
        let mut has_followers = false;
        let mut shrunk = Vec::new();
        for (key, partition) in &self.partitions {
            if partition.followers.is_empty() {
                continue;
            }
            has_followers = true;
            if let Some(isr) = partition.shrunk_isr(&isr_context) {
                shrunk.push((*key, isr));
            }
        }

        if has_followers {
            self.watch_followers(cx.now());
        }
        for (key, isr) in shrunk {
            self.propose_isr_change(cx, key, isr, None);
        }
    }

    /// Proposes `isr` as a partition's new ISR. `joining` is the follower that it adds, or `None` if it shrinks.
    fn propose_isr_change(&mut self, cx: &mut Context<'_>, key: PartitionKey, isr: Vec<i32>, joining: Option<i32>) {
        let changes = &mut self.isr_changes;
        let Some(partition) = self.partitions.get_mut(&key) else { return };
        // A metadata update has superseded an earlier proposal, but its response is still outstanding. This change is
        // dropped for now. A later fetch or lag check proposes it again.
        if changes.proposed.contains_key(&key) {
            return;
        }
        debug_assert!(
            partition.is_leader() && partition.isr_change.is_none(),
            "one ISR change at a time, by the leader"
        );

        let number = changes.next_number;
        changes.next_number += 1;
        // With these epochs the controller rejects a replica whose broker has restarted, and may have lost data, since
        // its last fetch (KIP-903).
        let fences_by_epoch = self.config.rules.holds(Rule::FencingByBrokerEpoch);
        let epoch_of = |id: i32| {
            if !fences_by_epoch {
                return NO_BROKER_EPOCH;
            }
            match partition.followers.get(&id) {
                Some(follower) => follower.broker_epoch.unwrap_or(NO_BROKER_EPOCH),
                // This member is the leader itself.
                None => self.broker_epoch,
            }
        };
        let members =
            isr.iter()
                .map(|id| BrokerState { broker_id: *id, broker_epoch: epoch_of(*id), ..Default::default() });
        let data = AlterPartitionData {
            partition_index: key.1,
            leader_epoch: partition.leader_epoch(),
            new_isr_with_epochs: members.collect(),
            partition_epoch: partition.registration.partition_epoch,
            ..Default::default()
        };

        partition.isr_change = Some(IsrChange { number, joining });
        changes
            .proposed
            .insert(key, Proposal { number, data, cause: cx.event(), sent: false });
        cx.out
            .note(Note::IsrChangeAsked { partition: partition.name(), in_sync_replicas: isr });
        self.send_isr_changes(cx);
    }

    /// Sends all pending proposals in one AlterPartition request, unless one is in flight.
    fn send_isr_changes(&mut self, cx: &mut Context<'_>) {
        let changes = &mut self.isr_changes;
        if changes.in_flight || changes.proposed.is_empty() {
            return;
        }

        changes.in_flight = true;
        let mut topics: Vec<AlterPartitionTopic> = Vec::new();
        // For the trace, the request is caused by the earliest event that led to one of its proposals.
        let mut cause = cx.event();
        for ((topic_id, _), proposal) in &mut changes.proposed {
            proposal.sent = true;
            cause = cause.min(proposal.cause);
            match topics.last_mut() {
                Some(last) if last.topic_id == *topic_id => last.partitions.push(proposal.data.clone()),
                _ => topics.push(AlterPartitionTopic {
                    topic_id: *topic_id,
                    partitions: vec![proposal.data.clone()],
                    ..Default::default()
                }),
            }
        }

        let body = AlterPartitionRequest {
            broker_id: self.config.node_id,
            broker_epoch: self.broker_epoch,
            topics,
            ..Default::default()
        };
        self.controller_requests
            .push_back((ReplicaRequest::AlterPartition(body), cause));
    }

    /// Applies the controller's results. `response` is `None` if it could not be decoded.
    pub(crate) fn handle_alter_partition_response(
        &mut self,
        cx: &mut Context<'_>,
        image: &MetadataImage,
        response: Option<AlterPartitionResponse>,
    ) {
        self.isr_changes.in_flight = false;
        let Some(response) = response.filter(|response| response.error_code == ErrorCode::NONE.0) else {
            self.isr_changes.retry = Some(cx.now() + RETRY_DELAY);
            return;
        };

        for topic in &response.topics {
            for result in &topic.partitions {
                let key = (topic.topic_id, result.partition_index);
                if let Some(proposal) = self.isr_changes.take_sent(key) {
                    self.apply_isr_change(cx, image, key, proposal, result);
                }
            }
        }

        if self.isr_changes.retry.is_none() {
            self.send_isr_changes(cx);
        }
    }

    fn apply_isr_change(
        &mut self,
        cx: &mut Context<'_>,
        image: &MetadataImage,
        key: PartitionKey,
        proposal: Proposal,
        result: &AlteredPartition,
    ) {
        let Some(partition) = self.partitions.get_mut(&key) else { return };
        let is_superseded = partition
            .isr_change
            .as_ref()
            .is_none_or(|change| change.number != proposal.number);
        if is_superseded {
            return;
        }

        match ErrorCode(result.error_code) {
            ErrorCode::NONE => {
                let registration = &mut partition.registration;
                let is_stale = result.leader_epoch != registration.leader_epoch
                    || result.partition_epoch < registration.partition_epoch;
                if is_stale {
                    return;
                }

                registration.isr.clone_from(&result.isr);
                registration.recovery = RecoveryState::of(result.leader_recovery_state);
                registration.partition_epoch = result.partition_epoch;
                partition.isr_change = None;
                self.update_high_watermark(cx, image, key);
                self.purgatory.touch(key);
            }
            // The controller did not apply the change and the local state is current, so the proposal can be dropped.
            ErrorCode::OPERATION_NOT_ATTEMPTED | ErrorCode::INELIGIBLE_REPLICA => partition.isr_change = None,
            // The local state is stale, and the change may have been committed. It stays pending, and so part of the
            // maximal ISR, until the metadata update arrives.
            ErrorCode::UNKNOWN_TOPIC_OR_PARTITION
            | ErrorCode::UNKNOWN_TOPIC_ID
            | ErrorCode::FENCED_LEADER_EPOCH
            | ErrorCode::INVALID_UPDATE_VERSION
            | ErrorCode::INVALID_REQUEST
            | ErrorCode::NEW_LEADER_ELECTED => {}
            // Any other error is retriable.
            _ => {
                let changes = &mut self.isr_changes;
                changes.proposed.insert(key, Proposal { sent: false, ..proposal });
                changes.retry = Some(cx.now() + RETRY_DELAY);
            }
        }
    }
}
