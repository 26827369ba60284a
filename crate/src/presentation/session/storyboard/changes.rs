//! Finds the events of a narration step that change the scene, and rates how much each matters to the reader.
//!
//! The changes come from messages that arrive, from the controller's decisions on leaders, and from the marks of the
//! sequence diagram, such as "appended" or "killed" (see `history::diagram`).

use super::StepEvents;
use super::messages::Arrival;
use crate::basics::ordered::BTreeMap;
use crate::presentation::history::diagram::MarkRow;
use crate::protocol::node::Note;
use crate::simulator::experiment::Detail;
use crate::simulator::script::MarkKind;

/// How much a change matters to the reader, from least to most.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Importance {
    /// A minor change, such as a group's new state.
    Detail,
    /// A record or a group makes progress.
    Progress,
    /// A client receives a result, so a round trip is complete.
    Result,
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

#[derive(Debug, Clone, Copy)]
pub(super) struct Change {
    pub event: u64,
    pub us: i64,
    pub kind: ChangeKind,
    pub importance: Importance,
}

/// The changes of a step, in the order of their events. Of several changes in one event, the most important is kept.
pub(super) fn of(events: &StepEvents<'_>, arrivals: &[Arrival]) -> Vec<Change> {
    let mut changes = BTreeMap::<u64, Change>::new();
    let mut add = |event: u64, kind, importance| {
        if changes.get(&event).is_none_or(|known| known.importance < importance) {
            changes.insert(event, Change { event, us: events.run.event_time_us(event), kind, importance });
        }
    };

    for mark in events.marks(events.ordinals.clone()) {
        if let Some(importance) = importance(mark) {
            add(mark.event, ChangeKind::Mark(mark.what.kind()), importance);
        }
    }

    for Arrival { event, message, importance, sent, .. } in arrivals {
        // Records that leave the producer are a change too. That change gets the kind of the `send()` call, so that it
        // forms one series with the call (see `selection`). The one scene for both then shows the records in flight.
        let sends_records = !message.is_response && !message.records.is_empty() && message.acknowledgement.is_none();
        if sends_records && events.ordinals.contains(sent) {
            add(*sent, ChangeKind::Mark(MarkKind::SendCalled), Importance::Progress);
        }
        add(*event, ChangeKind::Message { api: message.api, is_response: message.is_response }, *importance);
    }

    // `decisions` are the controller's changes of a partition's leader or ISR.
    for decision in &events.diagram.decisions {
        if events.ordinals.contains(&decision.event)
            && let Some(partition) = events.diagram.partitions.get(decision.partition_index)
            && events.draws(&partition.topic)
        {
            add(decision.event, ChangeKind::Leadership, Importance::Disruption);
        }
    }

    let cleans = |note: &Note| match note {
        Note::SegmentsDeleted { partition, .. } | Note::LogCleaned { partition, .. } => events.draws(&partition.topic),
        _ => false,
    };
    let elects = |note: &Note| matches!(note, Note::QuorumLeader { .. });
    for ordinal in events.ordinals.clone() {
        let Some(event) = events.run.event(ordinal) else { continue };
        if event.notes().any(cleans) {
            add(event.id.ordinal, ChangeKind::Cleanup, Importance::Result);
        }
        if events.presentation.shows(Detail::Quorum) && event.notes().any(elects) {
            add(event.id.ordinal, ChangeKind::Election, Importance::Result);
        }
    }

    changes.into_values().collect()
}

/// The importance of a mark, or `None` if the scene does not show it.
fn importance(mark: &MarkRow) -> Option<Importance> {
    use MarkKind as Kind;
    Some(match mark.what.kind() {
        Kind::SendCalled => Importance::Progress,
        // A leader's high watermark moves when a message arrives, which is a change already. A follower's high
        // watermark only copies the leader's.
        Kind::HighWatermark => return None,
        // A background mark is routine, and hidden by default.
        _ if mark.background => return None,
        Kind::Ok | Kind::Polled | Kind::Processed | Kind::OffsetCommitted | Kind::MemberAssigned => Importance::Result,
        Kind::Accepted => Importance::Result,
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
        Kind::GroupState | Kind::TransactionState | Kind::LogLoaded | Kind::BecameLeader => Importance::Detail,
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
