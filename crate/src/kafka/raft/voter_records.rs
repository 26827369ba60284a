//! The control records of a dynamic quorum (KIP-853), which `kafka-storage format --standalone` sets up.
//!
//! steplog takes its voters from the configuration. It keeps these records in its snapshots, because Kafka finds no
//! voters without them.

use bytes::Bytes;

use crate::basics::ordered::BTreeSet;
use crate::protocol::disk::{Disk, DiskError, read_file};
use crate::protocol::record::{Batch, Batches, ControlRecordType};
use crate::protocol::wire::decode;
use crate::protocol::wire::messages::control_records::VotersRecord;

use super::snapshots::Snapshot;

/// The values of the latest KRaftVersion and KRaftVoters records.
#[derive(Debug, Clone, Default)]
pub(super) struct VoterRecords {
    version: Option<Bytes>,
    voters: Option<Bytes>,
}

impl VoterRecords {
    /// Reads the records from the snapshot at offset 0 that formatting leaves, if there is one.
    pub(crate) fn at_format(disk: &mut dyn Disk) -> Result<VoterRecords, DiskError> {
        let mut records = VoterRecords::default();
        let path = Snapshot { end_offset: 0, epoch: 0 }.path();
        if disk.exists(&path) {
            records.replay_snapshot(read_file(disk, &path)?);
        }
        Ok(records)
    }

    pub(crate) fn replay_snapshot(&mut self, file: Bytes) {
        for batch in Batches::new(file).map_while(Result::ok) {
            self.replay(&batch);
        }
    }

    pub(crate) fn replay(&mut self, batch: &Batch<Bytes>) {
        if !batch.is_control_batch() {
            return;
        }
        let Ok(records) = batch.records() else { return };

        for record in records.map_while(Result::ok) {
            let value = record.value.map(Bytes::copy_from_slice);
            match ControlRecordType::of(&record) {
                Some(ControlRecordType::KraftVersion) => self.version = value,
                Some(ControlRecordType::KraftVoters) => self.voters = value,
                _ => {}
            }
        }
    }

    /// The ids of the voters, or `None` in a static quorum.
    pub(crate) fn voter_ids(&self) -> Option<BTreeSet<i32>> {
        let record: VotersRecord = decode(self.voters.as_ref()?, 0, 0).ok()?;
        Some(record.voters.iter().map(|voter| voter.voter_id).collect())
    }

    /// The records, in the order in which they follow a snapshot's header.
    pub(crate) fn into_records(self) -> impl Iterator<Item = (ControlRecordType, Bytes)> {
        let records = [(ControlRecordType::KraftVersion, self.version), (ControlRecordType::KraftVoters, self.voters)];
        records.into_iter().filter_map(|(kind, value)| Some((kind, value?)))
    }
}
