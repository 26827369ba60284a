//! Adds marks (symbols on a broker's lane of the sequence diagram) for the changes to a partition's log that the broker
//! reports: appends, truncations, a new high watermark and so on.

use super::marks::PendingMark;
use super::{DiagramBuilder, MarkEvent};
use crate::lab::simulation::Lab;
use crate::presentation::history::fault::NamedError;
use crate::presentation::history::state::MarkerView;
use crate::protocol::node::{Note, TopicPartition};

impl DiagramBuilder {
    /// Adds a mark if a broker's note is about the log of a partition that the diagram shows.
    pub(super) fn mark_log_note(&mut self, lane: usize, note: &Note, lab: &Lab) {
        let Some((partition, what)) = log_change(note, self.transaction_marker(note, lab)) else { return };
        let Some(partition_index) = self.shown_partition_index(partition) else { return };

        let state = &mut self.partitions[partition_index];
        if matches!(note, Note::BecameLeader { .. }) {
            state.leader_lane = Some(lane);
        }

        // Only the leader's append is drawn.
        let is_follower = state.leader_lane.is_some_and(|leader_lane| leader_lane != lane);
        if is_follower && matches!(note, Note::Appended { .. }) {
            return;
        }

        let is_routine = match note {
            Note::HighWatermark { .. } => true,
            // The only replica of a partition always becomes its leader.
            Note::BecameLeader { .. } => !state.is_replicated,
            _ => false,
        };
        self.add_mark(lane, PendingMark { what, partition: Some(partition_index), background: is_routine });
    }
}

/// The partition whose log a note is about, and what happened to that log. `marker` is the transaction marker (commit
/// or abort record) that was appended, if any.
fn log_change(note: &Note, marker: Option<MarkerView>) -> Option<(&TopicPartition, MarkEvent)> {
    Some(match *note {
        Note::Appended { ref partition, base_offset: offset, last_offset, .. } => match marker {
            Some(marker) if marker.committed => (partition, MarkEvent::CommitMarker { offset, last_offset }),
            Some(_) => (partition, MarkEvent::AbortMarker { offset, last_offset }),
            None => (partition, MarkEvent::Appended { offset, last_offset }),
        },
        Note::DuplicateBatch { ref partition, base_offset: offset } => {
            (partition, MarkEvent::DuplicateBatch { offset })
        }
        Note::Refused { ref partition, error_code } => {
            (partition, MarkEvent::Refused { error: NamedError(error_code) })
        }
        Note::HighWatermark { ref partition, offset } => (partition, MarkEvent::HighWatermark { offset }),
        Note::LogLoaded { ref partition, log_end, truncated, .. } => {
            (partition, MarkEvent::LogLoaded { log_end_offset: log_end, bytes: truncated })
        }
        Note::BecameLeader { ref partition, leader_epoch, .. } => (partition, MarkEvent::BecameLeader { leader_epoch }),
        Note::Truncated { ref partition, from, log_end } => {
            (partition, MarkEvent::Truncated { log_end_offset: log_end, previous_end_offset: from })
        }
        _ => return None,
    })
}
