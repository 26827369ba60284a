//! The levels of `metadata.version`, and what the metadata log can represent at each of them
//! (`org.apache.kafka.server.common.MetadataVersion`).
//!
//! Kafka does not start on a log that has more than its level allows, so every writer of metadata records asks here.

/// A level of `metadata.version`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct MetadataVersion(pub i16);

impl MetadataVersion {
    /// 3.3-IV3, the oldest level that Kafka 4.3.0 accepts.
    pub const MINIMUM: MetadataVersion = MetadataVersion(7);
    /// 3.4-IV0: a broker's registration says whether it is migrating from ZooKeeper.
    const ZOOKEEPER_MIGRATION: MetadataVersion = MetadataVersion(8);
    /// 3.5-IV2: SCRAM credentials.
    pub(crate) const SCRAM: MetadataVersion = MetadataVersion(11);
    /// 3.6-IV0: the leader epoch no longer increases when the ISR shrinks.
    pub(crate) const ISR_SHRINK_KEEPS_EPOCH: MetadataVersion = MetadataVersion(12);
    /// 3.6-IV1: metadata transactions (KIP-868).
    pub(crate) const TRANSACTIONS: MetadataVersion = MetadataVersion(13);
    /// 3.6-IV2: delegation tokens.
    const DELEGATION_TOKENS: MetadataVersion = MetadataVersion(14);
    /// 3.7-IV0: controllers register (KIP-919).
    pub(crate) const CONTROLLER_REGISTRATION: MetadataVersion = MetadataVersion(15);
    /// 3.7-IV2: the log directories of brokers and of replicas (KIP-858).
    pub(crate) const DIRECTORY_ASSIGNMENT: MetadataVersion = MetadataVersion(17);
    /// 4.0-IV1: eligible leader replicas (KIP-966).
    pub(crate) const ELR: MetadataVersion = MetadataVersion(23);
    /// 4.3-IV0: cordoned log directories (KIP-1066).
    pub(crate) const CORDONED_LOG_DIRS: MetadataVersion = MetadataVersion(30);
    /// 4.3-IV0, the level of a cluster that Kafka 4.3.0 has formatted.
    pub const LATEST: MetadataVersion = MetadataVersion(30);

    /// Whether a downgrade to `target` undoes a level that changed the record format (`checkIfMetadataChanged`).
    pub(crate) fn downgrade_loses_metadata(self, target: MetadataVersion) -> bool {
        let format_changes = [
            Self::ZOOKEEPER_MIGRATION,
            Self::SCRAM,
            Self::TRANSACTIONS,
            Self::DELEGATION_TOKENS,
            Self::CONTROLLER_REGISTRATION,
            Self::DIRECTORY_ASSIGNMENT,
            Self::ELR,
            Self::CORDONED_LOG_DIRS,
        ];
        format_changes
            .iter()
            .any(|change| target < *change && *change <= self)
    }

    /// The version of RegisterBrokerRecord.
    pub(super) fn register_broker_record(self) -> i16 {
        if self >= Self::CORDONED_LOG_DIRS {
            4
        } else if self >= Self::DIRECTORY_ASSIGNMENT {
            3
        } else if self >= Self::ZOOKEEPER_MIGRATION {
            2
        } else {
            1
        }
    }

    /// The version of PartitionRecord and PartitionChangeRecord.
    pub(super) fn partition_record(self) -> i16 {
        if self >= Self::ELR {
            2
        } else if self >= Self::DIRECTORY_ASSIGNMENT {
            1
        } else {
            0
        }
    }
}
