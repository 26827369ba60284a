//! The spans of a step in which a timeout runs. Each is recognized by the event that ends it.

use std::ops::Range;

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

/// A shorter wait is not shown.
const WAIT_US_MIN: i64 = 20_000;

/// Likewise for idle time that no timeout explains, such as a program's `wait`.
const IDLE_US_MIN: i64 = 1_000_000;

/// Per step. The longest are kept.
const WAITS_MAX: usize = 2;

/// A decision that brokers apply this soon after a step's start was committed in the step before.
const PROPAGATION_US_MAX: i64 = 200_000;

/// How long before a decision the leader may have requested it.
const ALTER_PARTITION_US_MAX: i64 = 1_000_000;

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
    /// The client, broker id, transactional id or topic that it is about. Empty if there is none.
    pub subject: String,
    /// The key that bounds it, and its value in ms.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub setting: Option<(&'static str, i64)>,
    pub from_us: i64,
    pub until_us: i64,
}

/// A key and its value in ms.
#[derive(Clone, Copy)]
struct Limit(&'static str, i64);

impl Limit {
    fn us(self) -> i64 {
        self.1.saturating_mul(1_000)
    }

    fn wait(self, kind: WaitKind, subject: &str, from_us: i64, until_us: i64) -> Wait {
        Wait { kind, subject: subject.to_owned(), setting: Some((self.0, self.1)), from_us, until_us }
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
        let leader = leader.unwrap_or(-1);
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

/// The waits that end in the step, which begins at `first_us`. The longest with a setting is first.
pub(super) fn of(events: &StepEvents<'_>, changes: &[Change], last_decisions: &[Decision], first_us: i64) -> Vec<Wait> {
    let ordinals = &events.ordinals;
    let decisions = events
        .story
        .decisions
        .iter()
        .filter(|decision| ordinals.contains(&decision.event));
    let decisions = decisions
        .chain(last_decisions)
        .filter(|decision| decision.at - first_us > PROPAGATION_US_MAX);
    let frames = events
        .story
        .frames
        .iter()
        .filter(|frame| frame.ended.is_some_and(|event| ordinals.contains(&event)));
    let found = (decisions.filter_map(|decision| events.wait_for_decision(decision)))
        .chain(
            events
                .marks(ordinals.clone())
                .filter_map(|mark| events.wait_for_mark(mark)),
        )
        .chain(frames.filter_map(|frame| events.wait_for_frame(frame)))
        .chain(
            ordinals
                .clone()
                .filter_map(|ordinal| events.wait_for_proposal(ordinal, last_decisions)),
        )
        .chain(
            ordinals
                .clone()
                .filter_map(|ordinal| events.wait_for_retention(ordinal)),
        );
    let shown_us = |wait: &Wait| wait.until_us - wait.from_us.max(first_us);
    let mut found: Vec<Wait> = found.filter(|wait| shown_us(wait) >= WAIT_US_MIN).collect();
    found.shared_sort_by_key(|wait| std::cmp::Reverse(shown_us(wait)));

    let last_us = events.run.at_event(ordinals.end.saturating_sub(1));
    let instants = || changes.iter().map(|change| change.us);
    let gaps = [first_us]
        .into_iter()
        .chain(instants())
        .zip(instants().chain([last_us]));
    let idle = gaps.map(|(from_us, until_us)| Wait {
        kind: WaitKind::Idle,
        subject: String::new(),
        setting: None,
        from_us,
        until_us,
    });
    let idle = idle.max_by_key(shown_us).filter(|wait| shown_us(wait) >= IDLE_US_MIN);

    let mut waits: Vec<Wait> = Vec::new();
    for wait in found.into_iter().chain(idle) {
        let is_covered = |other: &Wait| {
            other.kind == wait.kind || 2 * overlap_us(other, &(wait.from_us..wait.until_us)) > shown_us(&wait)
        };
        if waits.len() < WAITS_MAX && !waits.iter().any(is_covered) {
            waits.push(wait);
        }
    }
    waits
}

fn overlap_us(wait: &Wait, span: &Range<i64>) -> i64 {
    wait.until_us.min(span.end) - wait.from_us.max(span.start)
}

impl StepEvents<'_> {
    /// A broker loses its leadership or is removed from the ISR.
    fn wait_for_decision(&self, decision: &Decision) -> Option<Wait> {
        let mut earlier = self
            .story
            .decisions
            .iter()
            .rev()
            .filter(|other| other.event < decision.event);
        let before = earlier.find(|other| other.partition == decision.partition)?;
        let mut members = [before.leader]
            .into_iter()
            .chain(before.in_sync_replicas.iter().copied());
        let removed = members.find(|node| {
            *node >= 0 && (!decision.in_sync_replicas.contains(node) || *node == before.leader && decision.leader < 0)
        })?;
        let name = removed.to_string();
        let fault = self
            .lane_named(&name)
            .and_then(|lane| self.last_fault(lane, decision.event));
        let recent = (0..decision.event).rev().map_while(|ordinal| {
            self.run
                .event(ordinal)
                .filter(|_| decision.at - self.run.at_event(ordinal) <= ALTER_PARTITION_US_MAX)
        });
        let requests_removal = |note: &Note| match note {
            Note::IsrChangeAsked { in_sync_replicas, .. } => !in_sync_replicas.contains(&removed),
            _ => false,
        };
        if recent.flat_map(|event| event.notes()).any(requests_removal) {
            let limit = self.node_limit(Role::Broker, "replica.lag.time.max.ms")?;
            let wait = limit.expired(WaitKind::Follower, &name, decision.at);
            return Some(Wait { from_us: wait.from_us.max(fault.map_or(0, |fault| fault.at)), ..wait });
        }
        let fault =
            fault.filter(|fault| !matches!(fault.what.kind(), MarkKind::ShuttingDown | MarkKind::LogDirFailed))?;
        let limit = self.node_limit(Role::Controller, "broker.session.timeout.ms")?;
        let from_us = fault.at.max(decision.at.saturating_sub(limit.us()));
        Some(limit.wait(WaitKind::BrokerHeartbeat, &name, from_us, decision.at))
    }

    /// A leader requests a smaller ISR, and the step ends before the controller has decided.
    fn wait_for_proposal(&self, ordinal: u64, last_decisions: &[Decision]) -> Option<Wait> {
        let removed = self.run.event(ordinal)?.notes().find_map(|note| {
            let Note::IsrChangeAsked { partition, in_sync_replicas } = note else { return None };
            let is_same = |of: &ShownPartition| (&of.topic, of.partition) == (&partition.topic, partition.partition);
            let index = self.story.partitions.iter().position(is_same)?;
            let before = self
                .story
                .decisions
                .iter()
                .rfind(|of| of.partition == index && of.event < ordinal)?;
            let is_undecided = self
                .story
                .decisions
                .iter()
                .all(|of| !(ordinal..self.ordinals.end).contains(&of.event))
                && last_decisions
                    .iter()
                    .any(|of| of.partition == index && of.in_sync_replicas == before.in_sync_replicas);
            before
                .in_sync_replicas
                .iter()
                .find(|node| is_undecided && !in_sync_replicas.contains(node))
        })?;
        let limit = self.node_limit(Role::Broker, "replica.lag.time.max.ms")?;
        Some(limit.expired(WaitKind::Follower, &removed.to_string(), self.run.at_event(ordinal)))
    }

    fn wait_for_mark(&self, mark: &MarkRow) -> Option<Wait> {
        let own = self.card(mark.lane)?;
        let expired = |kind, key| Some(self.client_limit(mark.lane, key)?.expired(kind, own, mark.at));
        let earlier = || self.marks(0..mark.event).rev();
        match &mark.what {
            MarkEvent::BatchExpired { .. } => expired(WaitKind::Delivery, "delivery.timeout.ms"),
            MarkEvent::BatchRetried { error, .. } if ErrorCode(error.0) == ErrorCode::REQUEST_TIMED_OUT => {
                expired(WaitKind::Response, "request.timeout.ms")
            }
            MarkEvent::Failed { record_id, .. } => {
                let waiting = MarkEvent::WaitingForMetadata { record_id: Some(*record_id) };
                let blocked = earlier().find(|other| other.what == waiting)?;
                let limit = self.client_limit(mark.lane, "max.block.ms")?;
                ((mark.at - blocked.at).abs_diff(limit.us()) <= WAIT_US_MIN.unsigned_abs())
                    .then(|| limit.expired(WaitKind::Metadata, own, mark.at))
            }
            MarkEvent::Fault { kind: MarkKind::Continued, .. } if !self.is_client(mark.lane) => {
                self.wait_for_resumed_follower(mark)
            }
            MarkEvent::SessionTimedOut { member: name } => {
                let member = self.lane_named(name)?;
                let limit = match self.client_value(member, "group.protocol").as_deref() {
                    _ if self.client(member)?.kind == ClientKind::ShareConsumer => {
                        self.node_limit(Role::Broker, "group.share.session.timeout.ms")?
                    }
                    Some("consumer") => self.node_limit(Role::Broker, "group.consumer.session.timeout.ms")?,
                    _ => self.client_limit(member, "session.timeout.ms")?,
                };
                let wait = limit.expired(WaitKind::MemberHeartbeat, name, mark.at);
                Some(Wait {
                    from_us: wait
                        .from_us
                        .max(self.last_fault(member, mark.event).map_or(0, |fault| fault.at)),
                    ..wait
                })
            }
            MarkEvent::MemberLeft { member: name } | MarkEvent::RebalanceTimedOut { member: name } => {
                let member = self.lane_named(name)?;
                let calls = self.story.calls.get(&self.story.lanes.get(member)?.client?)?;
                let (called, _) = calls.iter().rfind(|(called, _)| *called < mark.event)?;
                let wait = self
                    .client_limit(member, "max.poll.interval.ms")?
                    .expired(WaitKind::Poll, name, mark.at);
                (self.run.at_event(*called) <= wait.from_us + WAIT_US_MIN).then_some(wait)
            }
            MarkEvent::GroupState { state: GroupState::CompletingRebalance, generation: 1, .. } => {
                let began = earlier().find(|other| matches!(other.what, MarkEvent::GroupState { .. }))?;
                let limit = self.node_limit(Role::Broker, "group.initial.rebalance.delay.ms")?;
                (limit.1 > 0 && mark.at - began.at >= limit.us())
                    .then(|| limit.wait(WaitKind::MoreMembers, "", began.at, mark.at))
            }
            MarkEvent::LockExpired(delivery) => self.wait_for_lock(mark, &delivery.member),
            MarkEvent::TransactionTimedOut { transactional_id, ms } => {
                Some(Limit("transaction.timeout.ms", *ms).expired(WaitKind::Transaction, transactional_id, mark.at))
            }
            _ => None,
        }
    }

    /// From the acquisition of the records, or the last renewal of their lock.
    fn wait_for_lock(&self, mark: &MarkRow, holder: &str) -> Option<Wait> {
        let transitions = |mark: &MarkRow| self.run.event(mark.event).into_iter().flat_map(transitions);
        let expired = transitions(mark).find(|transition| transition.cause == TransitionCause::LockExpired)?;
        let (from_us, lock) = self.marks(0..mark.event).rev().find_map(|earlier| {
            let mut same =
                transitions(earlier).filter(|of| covers(of, &expired.group, &expired.partition, expired.first_offset));
            Some((earlier.at, same.find_map(|transition| transition.lock)?))
        })?;
        Some(Limit("share.record.lock.duration.ms", lock.as_ms() as i64).wait(
            WaitKind::AcquisitionLock,
            holder,
            from_us,
            mark.at,
        ))
    }

    /// A follower resumes while it is still in the ISR, and a record that the leader has appended is not acknowledged.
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
        let mut waiting = self.story.records.iter().filter(|record| {
            let completed = record
                .ok
                .map(|(event, _)| event)
                .or(record.failed.map(|(event, _)| event));
            record.partition == Some(decision.partition) && completed.is_none_or(|event| event > mark.event)
        });
        let appended = waiting.find_map(|record| record.landing(mark.event))?;
        let limit = self.node_limit(Role::Broker, "replica.lag.time.max.ms")?;
        Some(limit.wait(WaitKind::Follower, &node.to_string(), self.run.at_event(appended.event), mark.at))
    }

    fn wait_for_frame(&self, frame: &FrameRow) -> Option<Wait> {
        let is_request = frame.kind == FrameKind::Request;
        let client = if is_request { frame.from } else { frame.to };
        if !self.is_client(client) {
            return self.wait_for_follower_fetch(frame);
        }
        let name = self.card(client).filter(|_| frame.outcome == DELIVERED)?;
        match (ApiKey(frame.api_key), is_request) {
            (ApiKey::PRODUCE, true) => {
                let first = self.story.record(usize::try_from(frame.records.0).ok()?)?;
                let limit = self.client_limit(client, "linger.ms")?;
                let from_us = self.run.at_event(first.sent);
                let has_lingered = limit.us() >= WAIT_US_MIN && (frame.sent - from_us - limit.us()).abs() < WAIT_US_MIN;
                has_lingered.then(|| limit.wait(WaitKind::Linger, name, from_us, frame.sent))
            }
            (ApiKey::FETCH, false) if self.configures(client, &["fetch.max.wait.ms", "fetch.min.bytes"]) => {
                let request = self.story.request_of(frame)?;
                Some(self.client_limit(client, "fetch.max.wait.ms")?.wait(
                    WaitKind::LongPoll,
                    name,
                    request.end,
                    frame.sent,
                ))
            }
            (ApiKey::HEARTBEAT, false) if !frame.background => {
                let began = self
                    .marks(0..frame.event)
                    .rfind(|mark| mark.what.kind() == MarkKind::GroupState)?;
                let limit = self.client_limit(client, "heartbeat.interval.ms")?;
                (frame.sent - began.at <= limit.us() + WAIT_US_MIN)
                    .then(|| limit.wait(WaitKind::NextHeartbeat, name, began.at, frame.sent))
            }
            (ApiKey::OFFSET_COMMIT, true) if self.client_value(client, "enable.auto.commit")? == "true" => {
                let EventKind::Handled { input, .. } = &self.run.event(frame.event)?.what else { return None };
                let is_automatic = matches!(input, Input::Tick | Input::Command(_, Command::Poll { .. }));
                let arrival = frame.ended?;
                let is_new = self.marks(arrival..arrival + 1).any(|mark| !mark.background);
                let limit = self
                    .client_limit(client, "auto.commit.interval.ms")
                    .filter(|_| is_automatic && is_new)?;
                Some(limit.expired(WaitKind::AutoCommit, name, frame.sent))
            }
            _ => None,
        }
    }

    /// A response that the leader has held, and that moves the follower's high watermark.
    fn wait_for_follower_fetch(&self, frame: &FrameRow) -> Option<Wait> {
        let is_shown = self.presentation.shows(Detail::FetchWait) && frame.kind == FrameKind::Response;
        let arrival = frame
            .delivered_in()
            .filter(|_| is_shown && ApiKey(frame.api_key) == ApiKey::FETCH)?;
        self.run
            .event(arrival)?
            .notes()
            .find(|note| matches!(note, Note::HighWatermark { partition, .. } if self.draws(&partition.topic)))?;
        let limit = self.node_limit(Role::Broker, "replica.fetch.wait.max.ms")?;
        Some(limit.wait(WaitKind::LongPoll, self.card(frame.to)?, self.story.request_of(frame)?.end, frame.sent))
    }

    fn wait_for_retention(&self, ordinal: u64) -> Option<Wait> {
        let name = self.run.event(ordinal)?.notes().find_map(|note| match note {
            Note::SegmentsDeleted { partition, reason: DeletionReason::RetentionTime, .. } => Some(&partition.topic),
            _ => None,
        })?;
        let topics = &self.run.frontier().experiment().topics;
        let topic = topics.iter().find(|topic| topic.name == *name && self.draws(name))?;
        let limit = Limit("retention.ms", topic.config.get("retention.ms")?.parse().ok()?);
        Some(limit.expired(WaitKind::Retention, name, self.run.at_event(ordinal)))
    }

    fn lane_named(&self, name: &str) -> Option<usize> {
        self.story.lanes.iter().position(|lane| lane.name == name)
    }

    /// The lane's latest fault before an event.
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

    fn configures(&self, lane: usize, keys: &[&str]) -> bool {
        self.client(lane)
            .is_some_and(|client| keys.iter().any(|key| client.config.contains_key(*key)))
    }

    /// As at the start of the step.
    fn client_value(&self, lane: usize, key: &str) -> Option<String> {
        let lab = self.run.lab();
        let client = lab.experiment().clients.get(self.story.lanes.get(lane)?.client?)?;
        let kind = match client.kind {
            ClientKind::Consumer => SettingKind::Consumer,
            ClientKind::ShareConsumer => SettingKind::ShareConsumer,
            _ => SettingKind::Producer,
        };
        lab.config_of(client).remove(key).or_else(|| default(kind, key))
    }

    fn client_limit(&self, lane: usize, key: &'static str) -> Option<Limit> {
        Some(Limit(key, self.client_value(lane, key)?.trim().parse().ok()?))
    }

    /// Of the first node with this role.
    fn node_limit(&self, role: Role, key: &'static str) -> Option<Limit> {
        let node = self
            .run
            .frontier()
            .experiment()
            .cluster
            .nodes
            .iter()
            .find(|node| node.roles.contains(&role))?;
        let value = node
            .config
            .get(key)
            .cloned()
            .or_else(|| default(SettingKind::Broker, key))?;
        Some(Limit(key, value.trim().parse().ok()?))
    }
}

fn default(kind: SettingKind, key: &str) -> Option<String> {
    setting_keys(kind).into_iter().find(|known| known.key == key)?.default
}
