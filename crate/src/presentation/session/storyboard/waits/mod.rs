//! Finds the waits of a narration step: the spans in which a timeout runs, such as `linger.ms` or a session timeout.
//! The animation shows a wait with its setting, so that the reader sees why time passes.
//!
//! The history does not record when a timer starts. So each wait is recognized by the event that ends it, and its start
//! is computed from the setting or from an earlier event. The submodules do that. This file collects their results,
//! and chooses the waits to show.

mod clients;
mod removals;
mod replication;
mod timeouts;

use serde::Serialize;

pub(super) use self::removals::leadership_at_position;
use self::timeouts::Timeout;
use super::StepContext;
use super::changes::{Change, is_fault};
use crate::basics::sorting::SharedSort;
use crate::presentation::history::diagram::{MarkEvent, MarkRow};
use crate::protocol::node::{DeletionReason, Note};

/// The shortest wait that is shown.
const WAIT_US_MIN: i64 = 20_000;

/// The shortest idle time that is shown. No timeout explains it, as with a program's `wait`.
const IDLE_US_MIN: i64 = 1_000_000;

/// The most waits of one step. The longest are kept.
const WAITS_MAX: usize = 2;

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
    /// `send()` blocks until it has the topic's metadata.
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
    /// A consumer waits for its next automatic commit.
    AutoCommit,
    /// The coordinator waits for a transaction to end.
    Transaction,
    /// A segment ages until retention deletes it.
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
    /// The key that bounds the wait, and its value in ms. Only idle time has none.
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

/// The waits to show, at most [`WAITS_MAX`]. Longer timeouts are preferred to shorter ones, and any timeout to idle
/// time. `changes` are the step's events that alter the picture of the cluster.
pub(super) fn select(step: &StepContext<'_>, changes: &[Change]) -> Vec<Wait> {
    // Only the part of a wait that lies within the step counts.
    let shown_us = |wait: &Wait| wait.until_us - wait.from_us.max(step.start_us);
    let mut candidates = timeout_waits(step);
    candidates.retain(|wait| shown_us(wait) >= WAIT_US_MIN);
    candidates.shared_sort_by_key(|wait| std::cmp::Reverse(shown_us(wait)));

    let longest_idle = idle_waits(step, changes).into_iter().max_by_key(shown_us);
    candidates.extend(longest_idle.filter(|wait| shown_us(wait) >= IDLE_US_MIN));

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
fn timeout_waits(step: &StepContext<'_>) -> Vec<Wait> {
    let ordinals = &step.ordinals;
    let mut waits = step.removal_waits();
    for mark in step.marks(ordinals.clone()) {
        waits.extend(step.wait_ending_with_mark(mark));
    }
    for frame in step.diagram.frames.iter() {
        if frame.ended_in.is_some_and(|event| ordinals.contains(&event)) {
            waits.extend(step.wait_ending_with_frame(frame));
        }
    }
    for ordinal in ordinals.clone() {
        waits.extend(step.isr_shrink_wait(ordinal));
    }
    for ordinal in ordinals.clone() {
        waits.extend(step.retention_wait(ordinal));
    }
    waits
}

/// The idle time before each change of the step, and after the last one.
fn idle_waits(step: &StepContext<'_>, changes: &[Change]) -> Vec<Wait> {
    let end_us = step.run.event_time_us(step.last_event());
    let mut waits = Vec::new();
    let mut from_us = step.start_us;
    for until_us in changes.iter().map(|change| change.us).chain([end_us]) {
        waits.push(Wait { kind: WaitKind::Idle, subject: String::new(), setting: None, from_us, until_us });
        from_us = until_us;
    }
    waits
}

impl StepContext<'_> {
    /// The wait that ends when this event deletes segments by time, if their topic sets `retention.ms` itself.
    fn retention_wait(&self, ordinal: u64) -> Option<Wait> {
        let name = self.run.event(ordinal)?.notes().find_map(|note| match note {
            Note::SegmentsDeleted { partition, reason: DeletionReason::RetentionTime, .. } => Some(&partition.topic),
            _ => None,
        })?;

        let topics = &self.run.latest_lab().experiment().topics;
        let topic = topics.iter().find(|topic| topic.name == *name && self.draws(name))?;
        let timeout = Timeout { key: "retention.ms", ms: topic.config.get("retention.ms")?.parse().ok()? };
        Some(timeout.full_wait_until(WaitKind::Retention, name, self.run.event_time_us(ordinal)))
    }

    /// The *lane* of the process with this name: the index of its column in the run's sequence diagram.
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
