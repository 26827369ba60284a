//! Collects from a run's events which partitions got records, and which brokers rejected records for lack of memory.
//! The cluster turns these into warnings for its host.

use crate::basics::ordered::BTreeSet;
use crate::protocol::node::{EffectKind, Note, TopicPartition};
use crate::protocol::wire::ErrorCode;
use crate::simulator::sim::{Event, EventKind, ProcessId};

#[derive(Default)]
pub(super) struct Appends {
    /// Each broker and partition with an append.
    pub accepted: BTreeSet<(ProcessId, TopicPartition)>,
    /// The brokers that have rejected a batch.
    pub rejected_by: BTreeSet<ProcessId>,
}

impl Appends {
    pub(crate) fn observe(&mut self, event: Event) {
        let EventKind::Handled { process, effects, .. } = event.what else { return };
        for effect in effects {
            match effect.kind {
                EffectKind::Note(Note::Appended { partition, .. }) => {
                    self.accepted.insert((process, partition));
                }
                // Only the memory limit rejects a batch with this error.
                EffectKind::Note(Note::Refused { error_code, .. }) if error_code == ErrorCode::POLICY_VIOLATION.0 => {
                    self.rejected_by.insert(process);
                }
                _ => {}
            }
        }
    }
}
