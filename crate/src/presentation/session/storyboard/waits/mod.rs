//! Finds the waits of a narration step: the spans in which a timeout runs, such as `linger.ms` or a session timeout.
//! The storyboard shows a wait with its setting, so that the reader sees why time passes.
//!
//! The history does not record the start of a timer. So each `wait_for_…` function recognizes the event that ends one
//! kind of wait, and computes the start from the setting or from an earlier event. Most of those functions are in
//! `replication` and `clients`. This file collects their results, and chooses the waits to show.
//!
//! A *decision* is a change of a partition's leader or ISR. `history::diagram` defines a *lane* (the column of a
//! process) and a *mark* (an event on a lane).

mod clients;
mod limits;
mod replication;

use serde::Serialize;

use self::limits::Limit;
pub(super) use self::replication::committed_decisions;
use super::StepEvents;
use super::changes::{Change, is_fault};
use crate::basics::sorting::SharedSort;
use crate::presentation::history::diagram::{ControllerDecision, MarkEvent, MarkRow};
use crate::protocol::node::{DeletionReason, Note};

/// The shortest wait that is shown. It is also the tolerance when a duration is compared with a setting.
const WAIT_US_MIN: i64 = 20_000;

/// The shortest idle time that is shown. No timeout explains it, as with a program's `wait`.
const IDLE_US_MIN: i64 = 1_000_000;

/// The most waits of one step. The longest are kept.
const WAITS_MAX: usize = 2;

/// The time that a decision may need to reach the brokers. If they apply it this soon after a step's start, it was
/// committed in the step before, and its wait belongs to that step.
const PROPAGATION_US_MAX: i64 = 200_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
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

    /// The wait, but beginning no earlier than the `fault` that has caused it, such as a kill.
    fn since_fault(self, fault: Option<&MarkRow>) -> Wait {
        Wait { from_us: self.from_us.max(fault.map_or(0, |fault| fault.at)), ..self }
    }
}

/// The waits to show in the step, which begins at `first_us`. The candidates are the timeouts that end in it, longest
/// first, and then its longest idle time. `changes` are the step's events that alter the scene, and `last_decisions`
/// are the leaders and ISRs at its end.
pub(super) fn of(
    events: &StepEvents<'_>,
    changes: &[Change],
    last_decisions: &[ControllerDecision],
    first_us: i64,
) -> Vec<Wait> {
    // Only the part of a wait that lies within the step counts.
    let shown_us = |wait: &Wait| wait.until_us - wait.from_us.max(first_us);
    let mut candidates = timeouts(events, last_decisions, first_us);
    candidates.retain(|wait| shown_us(wait) >= WAIT_US_MIN);
    candidates.shared_sort_by_key(|wait| std::cmp::Reverse(shown_us(wait)));

    // Idle time comes last, so a timeout that covers most of it makes it redundant.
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
fn timeouts(events: &StepEvents<'_>, last_decisions: &[ControllerDecision], first_us: i64) -> Vec<Wait> {
    let ordinals = &events.ordinals;
    let mut waits = Vec::new();

    // A broker's removal ends a wait, and there are two sources of removals. `diagram.decisions` has a decision only
    // once a broker has applied it, and the step may end before that. So `last_decisions` is examined too. It has each
    // partition's state at the end of the step, which gives a wait only if it lacks a broker that the partition's
    // previous decision had.
    let decisions = events
        .diagram
        .decisions
        .iter()
        .filter(|decision| ordinals.contains(&decision.event));
    for decision in decisions.chain(last_decisions) {
        // A decision at the very start of the step had its wait in the step before.
        if decision.at_us - first_us > PROPAGATION_US_MAX {
            waits.extend(events.wait_for_decision(decision));
        }
    }
    // The other waits end with a mark, with a frame, with a leader's request for a smaller ISR, or with a deletion.
    for mark in events.marks(ordinals.clone()) {
        waits.extend(events.wait_for_mark(mark));
    }
    for frame in events.diagram.frames.iter() {
        if frame.ended_in.is_some_and(|event| ordinals.contains(&event)) {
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
    let last_us = events.run.event_time_us(events.ordinals.end.saturating_sub(1));
    let mut gaps = Vec::new();
    let mut from_us = first_us;
    for until_us in changes.iter().map(|change| change.us).chain([last_us]) {
        gaps.push(Wait { kind: WaitKind::Idle, subject: String::new(), setting: None, from_us, until_us });
        from_us = until_us;
    }
    gaps
}

impl StepEvents<'_> {
    /// The wait that ends when this event deletes segments by time, if their topic sets `retention.ms` itself.
    fn wait_for_retention(&self, ordinal: u64) -> Option<Wait> {
        let name = self.run.event(ordinal)?.notes().find_map(|note| match note {
            Note::SegmentsDeleted { partition, reason: DeletionReason::RetentionTime, .. } => Some(&partition.topic),
            _ => None,
        })?;

        let topics = &self.run.latest_lab().experiment().topics;
        let topic = topics.iter().find(|topic| topic.name == *name && self.draws(name))?;
        let limit = Limit { key: "retention.ms", ms: topic.config.get("retention.ms")?.parse().ok()? };
        Some(limit.expired(WaitKind::Retention, name, self.run.event_time_us(ordinal)))
    }

    fn lane_named(&self, name: &str) -> Option<usize> {
        self.diagram.lanes.iter().position(|lane| lane.name == name)
    }

    /// The lane's latest fault before an event. A fault between two lanes, such as a cut link, counts for both.
    fn last_fault(&self, lane: usize, before: u64) -> Option<&MarkRow> {
        let mut faults = self
            .diagram
            .marks
            .iter()
            .filter(|mark| mark.event < before && is_fault(mark.what.kind()));
        let is_peer =
            |what: &MarkEvent| matches!(what, MarkEvent::Fault { fault, .. } if fault.peer_lane == Some(lane));
        faults.rfind(|mark| mark.lane == lane || is_peer(&mark.what))
    }
}
