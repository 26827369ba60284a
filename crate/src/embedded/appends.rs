//! Where records were appended, and which brokers had no memory for them.

use crate::node::{EffectKind, Note, TopicPartition};
use crate::ordered::BTreeSet;
use crate::sim::{Event, EventKind, ProcessId};
use crate::wire::ErrorCode;

#[derive(Default)]
pub(super) struct Appends {
    pub accepted: BTreeSet<(ProcessId, TopicPartition)>,
    pub rejected_by: BTreeSet<ProcessId>,
}

impl Appends {
    pub fn observe(&mut self, event: Event) {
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
