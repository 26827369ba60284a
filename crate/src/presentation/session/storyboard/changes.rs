//! Finds the events of a narration step that change the picture of the cluster, and rates how much each matters.
//!
//! The changes come from messages that arrive, from the controller's decisions on leaders, and from the marks of the
//! sequence diagram, such as "appended" or "killed" (see `history::diagram`).

use super::StepContext;
use super::messages::{Arrival, ShotMessage};
use crate::basics::ordered::BTreeMap;
use crate::presentation::history::diagram::MarkRow;
use crate::protocol::node::Note;
use crate::simulator::experiment::Detail;
use crate::simulator::script::MarkKind;

/// How much a change matters to the reader, from least to most.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Importance {
    /// A minor change, such as a group's new state.
    Minor,
    /// A record or a group makes progress.
    Progress,
    /// A client receives a result, so a round trip is complete.
    Completion,
    /// Something fails, or a partition's leader or ISR changes.
    Disruption,
}

/// What kind of change it is. A change that has the same kind as an earlier one counts as a repeat.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ChangeKind {
    Mark(MarkKind),
    /// A message arrives or is lost.
    Message {
        api: &'static str,
        is_response: bool,
    },
    Leadership,
    /// Retention or compaction.
    Cleanup,
    /// A controller starts, wins or learns of an election.
    Election,
}

/// The departure of records counts as the same kind of change as the `send()` call before it. Consecutive changes of
/// one kind tend to share a picture, so the reader sees just one, with the records in flight.
const RECORDS_LEAVE_PRODUCER: ChangeKind = ChangeKind::Mark(MarkKind::SendCalled);

#[derive(Debug, Clone, Copy)]
pub(super) struct Change {
    pub event: u64,
    pub us: i64,
    pub kind: ChangeKind,
    pub importance: Importance,
}

/// The changes of a step, in the order of their events. Of several changes in one event, the most important is kept.
pub(super) fn find(step: &StepContext<'_>, arrivals: &[Arrival]) -> Vec<Change> {
    let mut changes = BTreeMap::<u64, Change>::new();
    let mut add = |event: u64, kind, importance| {
        if changes.get(&event).is_none_or(|known| known.importance < importance) {
            changes.insert(event, Change { event, us: step.run.event_time_us(event), kind, importance });
        }
    };

    for mark in step.marks(step.ordinals.clone()) {
        if let Some(importance) = importance(mark) {
            add(mark.event, ChangeKind::Mark(mark.what.kind()), importance);
        }
    }

    for Arrival { event, message, importance, sent_in, .. } in arrivals {
        if is_produce_with_records(message) && step.ordinals.contains(sent_in) {
            add(*sent_in, RECORDS_LEAVE_PRODUCER, Importance::Progress);
        }
        add(*event, ChangeKind::Message { api: message.api, is_response: message.is_response }, *importance);
    }

    // `decisions` are the controller's changes of a partition's leader or ISR.
    for decision in &step.diagram.decisions {
        if step.ordinals.contains(&decision.event)
            && let Some(partition) = step.diagram.partitions.get(decision.partition_index)
            && step.draws(&partition.topic)
        {
            add(decision.event, ChangeKind::Leadership, Importance::Disruption);
        }
    }

    let cleans = |note: &Note| match note {
        Note::SegmentsDeleted { partition, .. } | Note::LogCleaned { partition, .. } => step.draws(&partition.topic),
        _ => false,
    };
    let elects = |note: &Note| matches!(note, Note::QuorumLeader { .. });
    for ordinal in step.ordinals.clone() {
        let Some(event) = step.run.event(ordinal) else { continue };
        if event.notes().any(cleans) {
            add(event.id.ordinal, ChangeKind::Cleanup, Importance::Completion);
        }
        if step.presentation.shows(Detail::Quorum) && event.notes().any(elects) {
            add(event.id.ordinal, ChangeKind::Election, Importance::Completion);
        }
    }

    changes.into_values().collect()
}

/// Whether the message is a Produce request with records. The only other request that lists records is a share
/// consumer's acknowledgement.
fn is_produce_with_records(message: &ShotMessage) -> bool {
    !message.is_response && !message.records.is_empty() && message.acknowledgement.is_none()
}

/// The importance of a mark, or `None` if the picture does not show it.
fn importance(mark: &MarkRow) -> Option<Importance> {
    use MarkKind as Kind;
    Some(match mark.what.kind() {
        Kind::SendCalled => Importance::Progress,
        // A leader's high watermark moves when a message arrives, which is a change already. A follower's high
        // watermark only copies the leader's.
        Kind::HighWatermark => return None,
        // A background mark is routine, and hidden by default.
        _ if mark.background => return None,
        Kind::Ok | Kind::Polled | Kind::Processed | Kind::OffsetCommitted | Kind::MemberAssigned => {
            Importance::Completion
        }
        Kind::Accepted => Importance::Completion,
        Kind::Acquired
        | Kind::LockRenewed
        | Kind::StartOffset
        | Kind::Appended
        | Kind::CommitMarker
        | Kind::AbortMarker
        | Kind::OffsetPending
        | Kind::OffsetDeleted
        | Kind::MemberJoined
        | Kind::MemberLeft
        | Kind::Started
        | Kind::Serving
        | Kind::Closed
        | Kind::Called => Importance::Progress,
        Kind::GroupState | Kind::TransactionState | Kind::LogLoaded | Kind::BecameLeader => Importance::Minor,
        Kind::Failed
        | Kind::CallFailed
        | Kind::BatchExpired
        | Kind::BatchRetried
        | Kind::DuplicateBatch
        | Kind::Truncated
        | Kind::SessionTimedOut
        | Kind::RebalanceTimedOut
        | Kind::MemberReplaced
        | Kind::TransactionTimedOut
        | Kind::Released
        | Kind::Rejected
        | Kind::LockExpired
        | Kind::ShareSessionClosed
        | Kind::Archived
        | Kind::Resumed
        | Kind::LinkHealed
        | Kind::Held => Importance::Disruption,
        kind if is_fault(kind) => Importance::Disruption,
        _ => return None,
    })
}

/// Whether the mark says that a process stops serving, or cannot be reached. `Unresponsive` includes a pause.
pub(super) fn is_fault(kind: MarkKind) -> bool {
    use MarkKind::{DiskLost, Killed, LinkCut, LogDirFailed, PowerCut, ShuttingDown, Unresponsive};
    matches!(kind, Unresponsive | Killed | ShuttingDown | PowerCut | DiskLost | LinkCut | LogDirFailed)
}
