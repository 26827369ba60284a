//! Checks a metadata directory at startup, before anything is written to it. Apache Kafka may have set the cluster up
//! with ACLs, with a feature level that Kafka 4.3.0 does not have, or with a dynamic quorum whose voters differ from
//! the configured ones. steplog supports none of these, and refuses to start.

use bytes::Bytes;

use crate::basics::ordered::BTreeMap;
use crate::kafka::log::{LOG_SUFFIX, offset_of, segment_file};
use crate::kafka::metadata::{
    AclIds, METADATA_VERSION, MetadataRecord, MetadataVersion, SUPPORTED_FEATURES, check_dependencies,
};
use crate::protocol::config::ServerConfig;
use crate::protocol::disk::{Disk, FileId, read_file};
use crate::protocol::record::{Batch, Batches};

use super::QuorumError;
use super::log::{BATCH_BYTES_MAX, DIRECTORY, READ_BYTES, decode_batch};
use super::snapshots::{Snapshot, decode_snapshot, read_bootstrap_records};
use super::voter_records::VoterRecords;

/// The reason why the node must not start on this directory, if any.
pub(crate) fn startup_error(disk: &mut dyn Disk, config: &ServerConfig) -> Result<Option<String>, QuorumError> {
    let mut metadata = Metadata::read(disk)?;
    if metadata.features.is_empty() {
        for record in read_bootstrap_records(disk)?.unwrap_or_default() {
            metadata.replay_record(&record);
        }
    }

    let Metadata { acls, voters, features } = metadata;
    let feature_refusal =
        if features.is_empty() { invalid_format(&config.features) } else { unsupported_level(&features) };
    if let Some(refusal) = acls.refusal().or(feature_refusal) {
        return Ok(Some(refusal));
    }

    let Some(voter_ids) = voters.voter_ids() else { return Ok(None) };
    if voter_ids.iter().eq(config.voters.keys()) {
        return Ok(None);
    }

    let ids: Vec<String> = voter_ids.iter().map(i32::to_string).collect();
    Ok(Some(format!(
        "the metadata log belongs to a dynamic quorum whose voters are {}. steplog supports only static quorums: \
         list exactly these nodes in controller.quorum.voters",
        ids.join(", ")
    )))
}

/// The reason why a new cluster cannot have the configured feature levels, if any.
fn invalid_format(features: &BTreeMap<String, i16>) -> Option<String> {
    let version = MetadataVersion(*features.get(METADATA_VERSION)?);
    features
        .iter()
        .find_map(|(name, level)| check_dependencies(name, *level, version).err())
}

/// The reason why steplog cannot write to a cluster with these feature levels, if any.
fn unsupported_level(features: &BTreeMap<String, i16>) -> Option<String> {
    features.iter().find_map(|(name, level)| {
        let supported = SUPPORTED_FEATURES.iter().find(|feature| feature.name == name);
        let (min, max) = supported.map_or((0, 0), |feature| (feature.min, feature.max));
        if (min..=max).contains(level) {
            return None;
        }
        Some(format!(
            "this cluster has {name} {level}. steplog supports only the levels of Kafka 4.3.0, which are {min} to {max}"
        ))
    })
}

struct Metadata {
    features: BTreeMap<String, i16>,
    acls: AclIds,
    voters: VoterRecords,
}

impl Metadata {
    /// Replays the latest snapshot and the segments after it.
    fn read(disk: &mut dyn Disk) -> Result<Metadata, QuorumError> {
        let mut metadata =
            Metadata { features: BTreeMap::new(), acls: AclIds::default(), voters: VoterRecords::at_format(disk)? };
        let names = disk.list(DIRECTORY)?;
        let mut from = 0;
        if let Some(snapshot) = names.iter().rev().find_map(|name| Snapshot::from_file_name(name)) {
            from = snapshot.end_offset;
            let file = read_file(disk, &snapshot.path())?;
            for record in decode_snapshot(file.clone(), from)? {
                metadata.replay_record(&record);
            }
            metadata.voters.replay_snapshot(file);
        }

        let base_offsets: Vec<i64> = names.iter().filter_map(|name| offset_of(name, LOG_SUFFIX)).collect();
        // Start with the last segment that begins at or before `from`.
        let first = base_offsets
            .partition_point(|base_offset| *base_offset <= from)
            .saturating_sub(1);
        for base_offset in base_offsets.into_iter().skip(first) {
            let file = disk.open_existing(&segment_file(DIRECTORY, base_offset, LOG_SUFFIX))?;
            let replayed = metadata.replay_segment(disk, file, from);
            disk.close(file);
            replayed?;
        }
        Ok(metadata)
    }

    /// Replays a segment's batches from offset `from`. Stops at the first corrupt batch, where recovery will truncate
    /// the segment.
    fn replay_segment(&mut self, disk: &dyn Disk, file: FileId, from: i64) -> Result<(), QuorumError> {
        let mut position = 0;
        let mut window = READ_BYTES;
        loop {
            let start = position;
            for batch in Batches::new(disk.read(file, position, window)?).map_while(Result::ok) {
                position += batch.size_in_bytes();
                if batch.base_offset() >= from {
                    if !batch.is_crc_valid() {
                        return Ok(());
                    }
                    self.replay(&batch)?;
                }
            }

            // No whole batch was read. Either the segment has ended, or its next batch is larger than the window.
            if position == start {
                if window == BATCH_BYTES_MAX {
                    return Ok(());
                }
                window = BATCH_BYTES_MAX;
            }
        }
    }

    fn replay(&mut self, batch: &Batch<Bytes>) -> Result<(), QuorumError> {
        let mut records = Vec::new();
        decode_batch(batch, &mut records)?;
        for (_, record) in &records {
            self.replay_record(record);
        }
        self.voters.replay(batch);
        Ok(())
    }

    fn replay_record(&mut self, record: &MetadataRecord) {
        self.acls.replay(record);
        if let MetadataRecord::FeatureLevel(feature) = record {
            self.features.insert(feature.name.clone(), feature.feature_level);
        }
    }
}
