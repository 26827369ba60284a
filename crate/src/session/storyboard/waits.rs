//! Finds the waits of a narration step: the spans in which a timeout runs, such as `linger.ms` or a session timeout.
//! The storyboard shows a wait with its setting, so that the reader sees why time passes.
//!
//! The history does not record the start of a timer. So each `wait_for_…` function recognizes the event that ends one
//! kind of wait, and computes the start from the setting or from an earlier event.
//!
//! A *decision* is a change of a partition's leader or ISR. A *mark* is something that the history notes about one
//! process, and a *lane* is the history's index of that process.

use serde::Serialize;

use super::StepEvents;
use super::changes::{Change, is_fault};
use crate::experiment::{Client, ClientKind, Detail, Role};
use crate::history::accumulated::Leadership;
use crate::history::kinds::MarkKind;
use crate::history::observer::logs::Metadata;
use crate::history::run::Run;
use crate::history::state::node_of;
use crate::history::story::{DELIVERED, Decision, FrameKind, FrameRow, MarkEvent, MarkRow, ShownPartition};
use crate::history::why::{covers, transitions};
use crate::node::{Command, DeletionReason, GroupState, Input, Note, TopicPartition, TransitionCause};
use crate::session::{SettingKind, setting_keys};
use crate::sim::EventKind;
use crate::sorting::SharedSort;
use crate::wire::{ApiKey, ErrorCode};

/// The shortest wait that is shown. It is also the tolerance when a duration is compared with a setting.
const WAIT_US_MIN: i64 = 20_000;

/// The shortest idle time that is shown. No timeout explains it, as with a program's `wait`.
const IDLE_US_MIN: i64 = 1_000_000;

/// The most waits of one step. The longest are kept.
const WAITS_MAX: usize = 2;

/// The time that a decision may need to reach the brokers. If they apply it this soon after a step's start, it was
/// committed in the step before, and its wait belongs to that step.
const PROPAGATION_US_MAX: i64 = 200_000;

/// How long before a decision the leader may have requested it.
const ALTER_PARTITION_US_MAX: i64 = 1_000_000;

/// The leader of a partition that has none.
const NO_LEADER: i32 = -1;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum WaitKind {
    /// The controller waits for a broker's heartbeat.
    BrokerHeartbeat,
    /// The leader waits for a follower.
    Follower,
    /// A producer waits for more records.
    Linger,
    /// A producer waits for a response.
    Response,
    /// A producer waits for a batch to be acknowledged, over all attempts.
    Delivery,
    /// `send()` blocks.
    Metadata,
    /// The broker holds a fetch.
    LongPoll,
    /// The coordinator waits for a member's heartbeat.
    MemberHeartbeat,
    /// A member learns of a rebalance with its next heartbeat.
    NextHeartbeat,
    /// A member does not call `poll()`.
    Poll,
    /// The coordinator of a new group waits for more members.
    MoreMembers,
    AutoCommit,
    /// The coordinator waits for a transaction to end.
    Transaction,
    Retention,
    /// Nothing that is drawn happens.
    Idle,
    /// The leader waits for a share consumer to acknowledge records.
    AcquisitionLock,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Wait {
    pub kind: WaitKind,
    /// The client, broker id, transactional id or topic that the wait is about. It is empty if there is none.
    pub subject: String,
    /// The key that bounds the wait, and its value in ms.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub setting: Option<(&'static str, i64)>,
    pub from_us: i64,
    pub until_us: i64,
}

impl Wait {
    /// How long both waits run at the same time. It is negative if they do not overlap.
    fn overlap_us(&self, other: &Wait) -> i64 {
        self.until_us.min(other.until_us) - self.from_us.max(other.from_us)
    }

    /// The wait, but beginning no earlier than `fault`.
    fn since_fault(self, fault: Option<&MarkRow>) -> Wait {
        Wait { from_us: self.from_us.max(fault.map_or(0, |fault| fault.at)), ..self }
    }
}

/// The setting that bounds a wait.
#[derive(Clone, Copy)]
struct Limit {
    key: &'static str,
    ms: i64,
}

impl Limit {
    fn us(self) -> i64 {
        self.ms.saturating_mul(1_000)
    }

    fn wait(self, kind: WaitKind, subject: &str, from_us: i64, until_us: i64) -> Wait {
        Wait { kind, subject: subject.to_owned(), setting: Some((self.key, self.ms)), from_us, until_us }
    }

    /// A wait that has lasted until the limit.
    fn expired(self, kind: WaitKind, subject: &str, until_us: i64) -> Wait {
        self.wait(kind, subject, until_us.saturating_sub(self.us()).max(0), until_us)
    }
}

/// Each partition's leader and ISR at the run's position. A step may end before any broker has applied them.
pub(super) fn committed_decisions(run: &Run) -> Vec<Decision> {
    let snapshot = run.snapshot();
    let decision = |(partition, shown): (usize, &ShownPartition)| {
        let name = TopicPartition { topic: shown.topic.clone(), partition: shown.partition };
        let Leadership { leader, leader_epoch, isr, .. } =
            Metadata::read(snapshot.lab, snapshot.history, &name)?.leadership;
        let event = snapshot.ordinal.saturating_sub(1);
        let leader = leader.unwrap_or(NO_LEADER);
        Some(Decision { event, at: run.at(), partition, leader, leader_epoch, in_sync_replicas: isr })
    };

    snapshot
        .story
        .partitions
        .iter()
        .enumerate()
        .filter_map(decision)
        .collect()
}

/// The waits to show in the step, which begins at `first_us`. They are the longest that end in it, longest first, and
/// then its idle time. `last_decisions` are the leaders and ISRs at the end of the step.
pub(super) fn of(events: &StepEvents<'_>, changes: &[Change], last_decisions: &[Decision], first_us: i64) -> Vec<Wait> {
    // Only the part of a wait that lies within the step counts.
    let shown_us = |wait: &Wait| wait.until_us - wait.from_us.max(first_us);
    let mut candidates = timeouts(events, last_decisions, first_us);
    candidates.retain(|wait| shown_us(wait) >= WAIT_US_MIN);
    candidates.shared_sort_by_key(|wait| std::cmp::Reverse(shown_us(wait)));

    // Idle time comes last, so it is shown only if no timeout explains it.
    let longest_gap = gaps(events, changes, first_us).into_iter().max_by_key(shown_us);
    candidates.extend(longest_gap.filter(|wait| shown_us(wait) >= IDLE_US_MIN));

    let mut waits: Vec<Wait> = Vec::new();
    for wait in candidates {
        // A wait is redundant if a chosen one has the same kind, or overlaps more than half of it.
        let makes_redundant =
            |chosen: &Wait| chosen.kind == wait.kind || 2 * chosen.overlap_us(&wait) > shown_us(&wait);
        if waits.len() < WAITS_MAX && !waits.iter().any(makes_redundant) {
            waits.push(wait);
        }
    }
    waits
}

/// Every wait with a setting that ends in the step.
fn timeouts(events: &StepEvents<'_>, last_decisions: &[Decision], first_us: i64) -> Vec<Wait> {
    let ordinals = &events.ordinals;
    let mut waits = Vec::new();

    let decisions = events
        .story
        .decisions
        .iter()
        .filter(|decision| ordinals.contains(&decision.event));
    for decision in decisions.chain(last_decisions) {
        if decision.at - first_us > PROPAGATION_US_MAX {
            waits.extend(events.wait_for_decision(decision));
        }
    }
    for mark in events.marks(ordinals.clone()) {
        waits.extend(events.wait_for_mark(mark));
    }
    for frame in events.story.frames.iter() {
        if frame.ended.is_some_and(|event| ordinals.contains(&event)) {
            waits.extend(events.wait_for_frame(frame));
        }
    }
    for ordinal in ordinals.clone() {
        waits.extend(events.wait_for_proposal(ordinal, last_decisions));
    }
    for ordinal in ordinals.clone() {
        waits.extend(events.wait_for_retention(ordinal));
    }
    waits
}

/// The idle time before each change of the step, and after the last one.
fn gaps(events: &StepEvents<'_>, changes: &[Change], first_us: i64) -> Vec<Wait> {
    let last_us = events.run.at_event(events.ordinals.end.saturating_sub(1));
    let mut gaps = Vec::new();
    let mut from_us = first_us;
    for until_us in changes.iter().map(|change| change.us).chain([last_us]) {
        gaps.push(Wait { kind: WaitKind::Idle, subject: String::new(), setting: None, from_us, until_us });
        from_us = until_us;
    }
    gaps
}

/// The broker that `after` deposes as leader without a successor, or removes from the ISR. The leader comes first.
fn removed_broker(before: &Decision, after: &Decision) -> Option<i32> {
    let had_leader = before.leader > NO_LEADER;
    let has_leader = after.leader > NO_LEADER;
    let is_outside_isr = |node: &i32| !after.in_sync_replicas.contains(node);
    if had_leader && (!has_leader || is_outside_isr(&before.leader)) {
        return Some(before.leader);
    }

    before.in_sync_replicas.iter().copied().find(is_outside_isr)
}

impl StepEvents<'_> {
    /// A partition's last decision before an event.
    fn decision_before(&self, partition: usize, event: u64) -> Option<&Decision> {
        self.story
            .decisions
            .iter()
            .rfind(|decision| decision.partition == partition && decision.event < event)
    }

    /// The wait that ends when a broker loses its leadership or is removed from the ISR.
    fn wait_for_decision(&self, decision: &Decision) -> Option<Wait> {
        let before = self.decision_before(decision.partition, decision.event)?;
        let removed = removed_broker(before, decision)?;
        let name = removed.to_string();
        let fault = self
            .lane_named(&name)
            .and_then(|lane| self.last_fault(lane, decision.event));

        // If the leader has asked for the removal, the broker was a follower that lagged for too long.
        if self.has_leader_requested_removal(removed, decision) {
            let limit = self.node_limit(Role::Broker, "replica.lag.time.max.ms")?;
            return Some(
                limit
                    .expired(WaitKind::Follower, &name, decision.at)
                    .since_fault(fault),
            );
        }

        // Otherwise the controller has removed the broker because its session expired. There is no such wait after a
        // controlled shutdown or a failed log directory, because the broker reports those itself.
        let fault = fault?;
        if matches!(fault.what.kind(), MarkKind::ShuttingDown | MarkKind::LogDirFailed) {
            return None;
        }
        let limit = self.node_limit(Role::Controller, "broker.session.timeout.ms")?;
        let from_us = fault.at.max(decision.at.saturating_sub(limit.us()));
        Some(limit.wait(WaitKind::BrokerHeartbeat, &name, from_us, decision.at))
    }

    /// Whether a leader has requested an ISR without this broker shortly before the decision.
    fn has_leader_requested_removal(&self, broker: i32, decision: &Decision) -> bool {
        let requests_removal = |note: &Note| match note {
            Note::IsrChangeAsked { in_sync_replicas, .. } => !in_sync_replicas.contains(&broker),
            _ => false,
        };

        for ordinal in (0..decision.event).rev() {
            let Some(event) = self.run.event(ordinal) else { break };
            if decision.at - self.run.at_event(ordinal) > ALTER_PARTITION_US_MAX {
                break;
            }
            if event.notes().any(requests_removal) {
                return true;
            }
        }
        false
    }

    /// The wait that ends when a leader requests a smaller ISR, if the step ends before the controller has decided.
    fn wait_for_proposal(&self, ordinal: u64, last_decisions: &[Decision]) -> Option<Wait> {
        let mut notes = self.run.event(ordinal)?.notes();
        let removed = notes.find_map(|note| self.undecided_removal(note, ordinal, last_decisions))?;
        let limit = self.node_limit(Role::Broker, "replica.lag.time.max.ms")?;
        Some(limit.expired(WaitKind::Follower, &removed.to_string(), self.run.at_event(ordinal)))
    }

    /// The follower that a note of this event proposes to remove, if the ISR stays the same until the step ends.
    fn undecided_removal(&self, note: &Note, ordinal: u64, last_decisions: &[Decision]) -> Option<i32> {
        let Note::IsrChangeAsked { partition, in_sync_replicas: proposed } = note else { return None };
        let is_same = |shown: &ShownPartition| shown.topic == partition.topic && shown.partition == partition.partition;
        let index = self.story.partitions.iter().position(is_same)?;
        let isr = &self.decision_before(index, ordinal)?.in_sync_replicas;

        let rest_of_step = ordinal..self.ordinals.end;
        let is_decided = self
            .story
            .decisions
            .iter()
            .any(|decision| rest_of_step.contains(&decision.event));
        let ends_unchanged = last_decisions
            .iter()
            .any(|last| last.partition == index && last.in_sync_replicas == *isr);
        if is_decided || !ends_unchanged {
            return None;
        }

        isr.iter().copied().find(|node| !proposed.contains(node))
    }

    /// The wait that ends with this mark, if the mark is the result of a timeout.
    fn wait_for_mark(&self, mark: &MarkRow) -> Option<Wait> {
        let card = self.card(mark.lane)?;
        let expired = |kind, key| Some(self.client_limit(mark.lane, key)?.expired(kind, card, mark.at));

        match &mark.what {
            MarkEvent::BatchExpired { .. } => expired(WaitKind::Delivery, "delivery.timeout.ms"),
            MarkEvent::BatchRetried { error, .. } if ErrorCode(error.0) == ErrorCode::REQUEST_TIMED_OUT => {
                expired(WaitKind::Response, "request.timeout.ms")
            }
            MarkEvent::Failed { record_id, .. } => {
                // A send has failed. It waited for metadata if it had been blocked for about `max.block.ms`.
                let waiting = MarkEvent::WaitingForMetadata { record_id: Some(*record_id) };
                let blocked = self.marks(0..mark.event).rfind(|earlier| earlier.what == waiting)?;
                let limit = self.client_limit(mark.lane, "max.block.ms")?;
                let has_timed_out = (mark.at - blocked.at).abs_diff(limit.us()) <= WAIT_US_MIN.unsigned_abs();
                has_timed_out.then(|| limit.expired(WaitKind::Metadata, card, mark.at))
            }
            MarkEvent::Fault { kind: MarkKind::Continued, .. } if !self.is_client(mark.lane) => {
                self.wait_for_resumed_follower(mark)
            }
            MarkEvent::SessionTimedOut { member } => self.wait_for_session(mark, member),
            MarkEvent::MemberLeft { member } | MarkEvent::RebalanceTimedOut { member } => {
                self.wait_for_poll(mark, member)
            }
            MarkEvent::GroupState { state: GroupState::CompletingRebalance, generation: 1, .. } => {
                self.wait_for_members(mark)
            }
            MarkEvent::LockExpired(delivery) => self.wait_for_lock(mark, &delivery.member),
            MarkEvent::TransactionTimedOut { transactional_id, ms } => {
                let limit = Limit { key: "transaction.timeout.ms", ms: *ms };
                Some(limit.expired(WaitKind::Transaction, transactional_id, mark.at))
            }
            _ => None,
        }
    }

    /// The wait that ends when a member's session times out.
    fn wait_for_session(&self, mark: &MarkRow, name: &str) -> Option<Wait> {
        let member = self.lane_named(name)?;
        let limit = if self.client(member)?.kind == ClientKind::ShareConsumer {
            self.node_limit(Role::Broker, "group.share.session.timeout.ms")?
        } else if self.client_value(member, "group.protocol").as_deref() == Some("consumer") {
            self.node_limit(Role::Broker, "group.consumer.session.timeout.ms")?
        } else {
            self.client_limit(member, "session.timeout.ms")?
        };

        let wait = limit.expired(WaitKind::MemberHeartbeat, name, mark.at);
        Some(wait.since_fault(self.last_fault(member, mark.event)))
    }

    /// The wait that ends when a member is removed, if it has made no call for `max.poll.interval.ms`.
    fn wait_for_poll(&self, mark: &MarkRow, name: &str) -> Option<Wait> {
        let member = self.lane_named(name)?;
        let calls = self.story.calls.get(&self.story.lanes.get(member)?.client?)?;
        let (last_call, _) = calls.iter().rfind(|(called, _)| *called < mark.event)?;

        let wait = self
            .client_limit(member, "max.poll.interval.ms")?
            .expired(WaitKind::Poll, name, mark.at);
        let has_timed_out = self.run.at_event(*last_call) <= wait.from_us + WAIT_US_MIN;
        has_timed_out.then_some(wait)
    }

    /// The wait that ends with a group's first generation, if the coordinator has delayed that.
    fn wait_for_members(&self, mark: &MarkRow) -> Option<Wait> {
        let began = self
            .marks(0..mark.event)
            .rfind(|earlier| matches!(earlier.what, MarkEvent::GroupState { .. }))?;
        let limit = self.node_limit(Role::Broker, "group.initial.rebalance.delay.ms")?;
        let was_delayed = limit.ms > 0 && mark.at - began.at >= limit.us();
        was_delayed.then(|| limit.wait(WaitKind::MoreMembers, "", began.at, mark.at))
    }

    /// The wait that ends when a lock expires. It begins with the acquisition of the records, or the last renewal.
    fn wait_for_lock(&self, mark: &MarkRow, holder: &str) -> Option<Wait> {
        // A transition is a change of the delivery state of some records of a share partition.
        let transitions_at = |mark: &MarkRow| self.run.event(mark.event).into_iter().flat_map(transitions);
        let expired = transitions_at(mark).find(|transition| transition.cause == TransitionCause::LockExpired)?;

        // Search backwards for the last transition that locked the first of the expired records.
        for earlier in self.marks(0..mark.event).rev() {
            for transition in transitions_at(earlier) {
                if covers(transition, &expired.group, &expired.partition, expired.first_offset)
                    && let Some(lock) = transition.lock
                {
                    let limit = Limit { key: "share.record.lock.duration.ms", ms: lock.as_ms() as i64 };
                    return Some(limit.wait(WaitKind::AcquisitionLock, holder, earlier.at, mark.at));
                }
            }
        }
        None
    }

    /// The wait that ends when a follower resumes while it is still in the ISR, if a record that the leader has
    /// appended is not acknowledged yet.
    fn wait_for_resumed_follower(&self, mark: &MarkRow) -> Option<Wait> {
        let node = node_of(self.run.frontier(), self.story.lanes.get(mark.lane)?.process)?;
        let decision = self
            .story
            .decisions
            .iter()
            .rfind(|decision| decision.event < mark.event)?;
        if decision.leader == node || !decision.in_sync_replicas.contains(&node) {
            return None;
        }

        // Find the append of a record that was neither acknowledged nor failed when the follower resumed.
        let mut waiting = self.story.records.iter().filter(|record| {
            let acknowledged_in = record.ok.map(|(event, _offset)| event);
            let failed_in = record.failed.map(|(event, _exception)| event);
            let is_pending = acknowledged_in.or(failed_in).is_none_or(|event| event > mark.event);
            record.partition == Some(decision.partition) && is_pending
        });
        let appended = waiting.find_map(|record| record.landing(mark.event))?;

        let limit = self.node_limit(Role::Broker, "replica.lag.time.max.ms")?;
        Some(limit.wait(WaitKind::Follower, &node.to_string(), self.run.at_event(appended.event), mark.at))
    }

    /// The wait that ends with this frame, such as the `linger.ms` before a Produce request.
    fn wait_for_frame(&self, frame: &FrameRow) -> Option<Wait> {
        let is_request = frame.kind == FrameKind::Request;
        let client = if is_request { frame.from } else { frame.to };
        if !self.is_client(client) {
            return self.wait_for_follower_fetch(frame);
        }
        if frame.outcome != DELIVERED {
            return None;
        }

        let name = self.card(client)?;
        match ApiKey(frame.api_key) {
            ApiKey::PRODUCE if is_request => self.wait_for_linger(frame, name),
            ApiKey::OFFSET_COMMIT if is_request => self.wait_for_auto_commit(frame, name),
            ApiKey::FETCH if !is_request => self.wait_for_long_poll(frame, name),
            ApiKey::HEARTBEAT if !is_request && !frame.background => self.wait_for_next_heartbeat(frame, name),
            _ => None,
        }
    }

    /// The wait before a Produce request, if it was sent `linger.ms` after its first record.
    fn wait_for_linger(&self, request: &FrameRow, name: &str) -> Option<Wait> {
        let (first_record_id, ..) = request.records;
        let first = self.story.record(usize::try_from(first_record_id).ok()?)?;
        let limit = self.client_limit(request.from, "linger.ms")?;
        let from_us = self.run.at_event(first.sent);
        let lingered_us = request.sent - from_us;
        let has_lingered = limit.us() >= WAIT_US_MIN && (lingered_us - limit.us()).abs() < WAIT_US_MIN;
        has_lingered.then(|| limit.wait(WaitKind::Linger, name, from_us, request.sent))
    }

    /// The wait before an automatic commit that changes an offset.
    fn wait_for_auto_commit(&self, request: &FrameRow, name: &str) -> Option<Wait> {
        if self.client_value(request.from, "enable.auto.commit")? != "true" {
            return None;
        }

        // The commit is automatic if the client sent it on a timer or in a poll, and not in a call to commit.
        let EventKind::Handled { input, .. } = &self.run.event(request.event)?.what else { return None };
        let is_automatic = matches!(input, Input::Tick | Input::Command(_, Command::Poll { .. }));
        let arrival = request.ended?;
        let changes_offset = self.marks(arrival..arrival + 1).any(|mark| !mark.background);
        if !is_automatic || !changes_offset {
            return None;
        }

        let limit = self.client_limit(request.from, "auto.commit.interval.ms")?;
        Some(limit.expired(WaitKind::AutoCommit, name, request.sent))
    }

    /// The time for which the broker has held a consumer's fetch. It is shown only if the experiment configures it.
    fn wait_for_long_poll(&self, response: &FrameRow, name: &str) -> Option<Wait> {
        if !self.configures(response.to, &["fetch.max.wait.ms", "fetch.min.bytes"]) {
            return None;
        }

        let request = self.story.request_of(response)?;
        let limit = self.client_limit(response.to, "fetch.max.wait.ms")?;
        Some(limit.wait(WaitKind::LongPoll, name, request.end, response.sent))
    }

    /// The wait from a change of the group's state to the heartbeat response that tells a member of it.
    fn wait_for_next_heartbeat(&self, response: &FrameRow, name: &str) -> Option<Wait> {
        let began = self
            .marks(0..response.event)
            .rfind(|mark| mark.what.kind() == MarkKind::GroupState)?;
        let limit = self.client_limit(response.to, "heartbeat.interval.ms")?;
        let is_next_heartbeat = response.sent - began.at <= limit.us() + WAIT_US_MIN;
        is_next_heartbeat.then(|| limit.wait(WaitKind::NextHeartbeat, name, began.at, response.sent))
    }

    /// The time for which the leader has held a response that moves the follower's high watermark.
    fn wait_for_follower_fetch(&self, frame: &FrameRow) -> Option<Wait> {
        let is_fetch_response = frame.kind == FrameKind::Response && ApiKey(frame.api_key) == ApiKey::FETCH;
        if !is_fetch_response || !self.presentation.shows(Detail::FetchWait) {
            return None;
        }

        let moves_watermark =
            |note: &Note| matches!(note, Note::HighWatermark { partition, .. } if self.draws(&partition.topic));
        if !self.run.event(frame.delivered_in()?)?.notes().any(moves_watermark) {
            return None;
        }

        let limit = self.node_limit(Role::Broker, "replica.fetch.wait.max.ms")?;
        let request = self.story.request_of(frame)?;
        Some(limit.wait(WaitKind::LongPoll, self.card(frame.to)?, request.end, frame.sent))
    }

    fn wait_for_retention(&self, ordinal: u64) -> Option<Wait> {
        let name = self.run.event(ordinal)?.notes().find_map(|note| match note {
            Note::SegmentsDeleted { partition, reason: DeletionReason::RetentionTime, .. } => Some(&partition.topic),
            _ => None,
        })?;

        let topics = &self.run.frontier().experiment().topics;
        let topic = topics.iter().find(|topic| topic.name == *name && self.draws(name))?;
        let limit = Limit { key: "retention.ms", ms: topic.config.get("retention.ms")?.parse().ok()? };
        Some(limit.expired(WaitKind::Retention, name, self.run.at_event(ordinal)))
    }

    fn lane_named(&self, name: &str) -> Option<usize> {
        self.story.lanes.iter().position(|lane| lane.name == name)
    }

    /// The lane's latest fault before an event. A fault between two lanes, such as a cut link, counts for both.
    fn last_fault(&self, lane: usize, before: u64) -> Option<&MarkRow> {
        let mut faults = self
            .story
            .mark_rows
            .iter()
            .filter(|mark| mark.event < before && is_fault(mark.what.kind()));
        let is_peer =
            |what: &MarkEvent| matches!(what, MarkEvent::Fault { fault, .. } if fault.peer_lane == Some(lane));
        faults.rfind(|mark| mark.lane == lane || is_peer(&mark.what))
    }

    fn client(&self, lane: usize) -> Option<&Client> {
        self.run
            .frontier()
            .experiment()
            .clients
            .get(self.story.lanes.get(lane)?.client?)
    }

    /// Whether the experiment sets one of these keys for the lane's client.
    fn configures(&self, lane: usize, keys: &[&str]) -> bool {
        self.client(lane)
            .is_some_and(|client| keys.iter().any(|key| client.config.contains_key(*key)))
    }

    /// The value that a client's key has at the start of the step.
    fn client_value(&self, lane: usize, key: &str) -> Option<String> {
        let lab = self.run.lab();
        let client = lab.experiment().clients.get(self.story.lanes.get(lane)?.client?)?;
        let kind = match client.kind {
            ClientKind::Consumer => SettingKind::Consumer,
            ClientKind::ShareConsumer => SettingKind::ShareConsumer,
            _ => SettingKind::Producer,
        };
        lab.config_of(client).remove(key).or_else(|| default_value(kind, key))
    }

    fn client_limit(&self, lane: usize, key: &'static str) -> Option<Limit> {
        Some(Limit { key, ms: self.client_value(lane, key)?.trim().parse().ok()? })
    }

    /// A setting of the first node with this role.
    fn node_limit(&self, role: Role, key: &'static str) -> Option<Limit> {
        let nodes = &self.run.frontier().experiment().cluster.nodes;
        let node = nodes.iter().find(|node| node.roles.contains(&role))?;
        let value = node
            .config
            .get(key)
            .cloned()
            .or_else(|| default_value(SettingKind::Broker, key))?;
        Some(Limit { key, ms: value.trim().parse().ok()? })
    }
}

fn default_value(kind: SettingKind, key: &str) -> Option<String> {
    setting_keys(kind).into_iter().find(|known| known.key == key)?.default
}
