//! Notes in the trace of each produced record at which offsets leaders appended it, and when an election dropped such
//! an append from the log.
//!
//! A broker reports only the offsets that it has appended. The records are found through the Produce request that
//! caused the append. Partitions that the sequence diagram does not show are ignored.

use super::DiagramBuilder;
use super::frames::SimFrameIndex;
use super::record_trace::AppendRow;
use crate::lab::simulation::Lab;
use crate::presentation::history::state::{MarkerView, marker_at};
use crate::protocol::node::{Effect, EffectKind, EventId, Note, TopicPartition};
use crate::protocol::record::MARKER_BYTES;
use crate::simulator::sim::{Events, ProcessId};

impl DiagramBuilder {
    /// Adds the append that `effect` reports to the records of the appended batch.
    pub(super) fn add_appends(&mut self, event: EventId, effect: &Effect, events: &dyn Events) {
        let EffectKind::Note(Note::Appended { partition, base_offset, leader_epoch, .. }) = &effect.kind else {
            return;
        };
        let Some(partition_index) = self.shown_partition_index(partition) else { return };

        let frames = self.causing_frames(event, effect, events);
        let mut batches = frames.iter().flat_map(|frame| self.batch_tracker.batches_in(*frame));
        let Some(batch) = batches.find(|batch| batch.partition == Some(partition_index)) else { return };
        for (offset, record_id) in (*base_offset..).zip(&batch.record_ids) {
            let append = AppendRow { event: event.ordinal, offset, leader_epoch: *leader_epoch, dropped_in: None };
            if let Some(record) = self.diagram.record_mut(*record_id) {
                record.appends.push(append);
            }
        }
    }

    /// The frames whose arrival caused an effect. They arrived in the effect's own event, or in earlier ones.
    fn causing_frames(&self, event: EventId, effect: &Effect, events: &dyn Events) -> Vec<SimFrameIndex> {
        let arriving_frame = |cause: EventId| {
            let frame = self.sim_frames.of_event(events.get(cause)?)?;
            self.sim_frames.index_of(frame.write)
        };
        let causes = std::iter::once(event).chain(effect.because.earlier.iter().copied());
        causes.filter_map(arriving_frame).collect()
    }

    /// Sets `dropped_in` on the appends that are missing from the log of a newly elected leader.
    pub(super) fn observe_election(&mut self, ordinal: u64, leader: ProcessId, partition: &TopicPartition) {
        let Some(partition_index) = self.shown_partition_index(partition) else { return };
        // The invariant checker keeps a model of every replica's log, so the leader's disk need not be read.
        let replica_logs = &self.invariants;
        let records = self
            .diagram
            .records
            .iter_mut()
            .filter(|record| record.partition == Some(partition_index));
        for append in records.flat_map(|record| &mut record.appends) {
            if !replica_logs.has(leader, partition, append.offset, append.leader_epoch) {
                append.dropped_in.get_or_insert(ordinal);
            }
        }
    }

    /// The transaction marker (a commit or abort record) whose append a broker's note reports, if any.
    pub(super) fn transaction_marker(&self, note: &Note, lab: &Lab) -> Option<MarkerView> {
        let Note::Appended { partition, base_offset, leader_epoch, size, .. } = note else { return None };
        // The note does not identify a control batch, so the log is read.
        let may_be_marker =
            self.has_transactions && *size == MARKER_BYTES && self.shown_partition_index(partition).is_some();
        if !may_be_marker {
            return None;
        }
        marker_at(lab, partition, *base_offset, *leader_epoch)
    }
}
