//! [`MetadataRecord`], the enum of all record types in the metadata log, with their encoding and decoding
//! (`org.apache.kafka.common.metadata.MetadataRecordType`).

use bytes::Bytes;

use crate::protocol::wire::messages::metadata_records::*;
use crate::protocol::wire::{WireError, WireErrorKind, decode_record, encode_record, record_type};

use super::MetadataVersion;

/// Declares [`MetadataRecord`]. Each line has a variant with its record struct, and the record's type id in the log.
macro_rules! metadata_records {
    ($($(#[$attribute:meta])* $variant:ident($record:ident) = $key:literal;)*) => {
        #[derive(Debug, Clone, PartialEq)]
        pub enum MetadataRecord {
            $($(#[$attribute])* $variant($record),)*
        }

        impl MetadataRecord {
            /// The record's bytes as Kafka writes them at this `metadata.version`. It is an error if the record sets a
            /// field that is newer.
            pub fn encode(&self, metadata_version: MetadataVersion) -> Result<Bytes, WireError> {
                let version = self.record_version(metadata_version);
                match self {
                    $($(#[$attribute])* MetadataRecord::$variant(record) => encode_record(record, version),)*
                }
            }

            /// The name of the record's type, and its fields as Kafka's tools print them.
            pub(crate) fn name_and_json(&self, version: i16) -> (&'static str, String) {
                match self {
                    $($(#[$attribute])* MetadataRecord::$variant(record) => {
                        (stringify!($record), crate::protocol::wire::json::to_json(record, version))
                    })*
                }
            }

            pub fn decode(value: &Bytes) -> Result<MetadataRecord, WireError> {
                match record_type(value)?.0 {
                    $($(#[$attribute])* $key => Ok(MetadataRecord::$variant(decode_record(value)?)),)*
                    key => Err(WireError { at: 1, field: "", kind: WireErrorKind::UnknownMessage { key } }),
                }
            }
        }

        $($(#[$attribute])* impl From<$record> for MetadataRecord {
            fn from(record: $record) -> MetadataRecord {
                MetadataRecord::$variant(record)
            }
        })*
    };
}

metadata_records! {
    RegisterBroker(RegisterBrokerRecord) = 0;
    UnregisterBroker(UnregisterBrokerRecord) = 1;
    Topic(TopicRecord) = 2;
    Partition(PartitionRecord) = 3;
    Config(ConfigRecord) = 4;
    PartitionChange(PartitionChangeRecord) = 5;
    FenceBroker(FenceBrokerRecord) = 7;
    UnfenceBroker(UnfenceBrokerRecord) = 8;
    RemoveTopic(RemoveTopicRecord) = 9;
    UserScramCredential(UserScramCredentialRecord) = 11;
    FeatureLevel(FeatureLevelRecord) = 12;
    ClientQuota(ClientQuotaRecord) = 14;
    ProducerIds(ProducerIdsRecord) = 15;
    BrokerRegistrationChange(BrokerRegistrationChangeRecord) = 17;
    NoOp(NoOpRecord) = 20;
    RemoveUserScramCredential(RemoveUserScramCredentialRecord) = 22;
    BeginTransaction(BeginTransactionRecord) = 23;
    EndTransaction(EndTransactionRecord) = 24;
    AbortTransaction(AbortTransactionRecord) = 25;
    RegisterController(RegisterControllerRecord) = 27;
    ClearElr(ClearElrRecord) = 28;
    DelegationToken(DelegationTokenRecord) = 10;
    RemoveDelegationToken(RemoveDelegationTokenRecord) = 26;
    AccessControlEntry(AccessControlEntryRecord) = 18;
    RemoveAccessControlEntry(RemoveAccessControlEntryRecord) = 19;
    ZkMigrationState(ZkMigrationStateRecord) = 21;
}

impl MetadataRecord {
    /// The record without what this `metadata.version` cannot represent, or `None` if it has no records of this type.
    /// Every record passes through here before it is written to the log or to a snapshot.
    pub(crate) fn restricted_to(mut self, version: MetadataVersion) -> Option<MetadataRecord> {
        if version < self.first_metadata_version() {
            return None;
        }

        if version < MetadataVersion::DIRECTORY_ASSIGNMENT {
            match &mut self {
                MetadataRecord::RegisterBroker(record) => record.log_dirs.clear(),
                MetadataRecord::BrokerRegistrationChange(record) => record.log_dirs.clear(),
                MetadataRecord::Partition(record) => record.directories.clear(),
                MetadataRecord::PartitionChange(record) => record.directories = None,
                _ => {}
            }
        }
        if version < MetadataVersion::ELR {
            match &mut self {
                MetadataRecord::Partition(PartitionRecord { eligible_leader_replicas, last_known_elr, .. })
                | MetadataRecord::PartitionChange(PartitionChangeRecord {
                    eligible_leader_replicas,
                    last_known_elr,
                    ..
                }) => {
                    *eligible_leader_replicas = None;
                    *last_known_elr = None;
                }
                _ => {}
            }
        }
        if version < MetadataVersion::CORDONED_LOG_DIRS {
            match &mut self {
                MetadataRecord::RegisterBroker(record) => record.cordoned_log_dirs = None,
                MetadataRecord::BrokerRegistrationChange(record) => record.cordoned_log_dirs = None,
                _ => {}
            }
        }
        Some(self)
    }

    /// The level that introduced the record's type. Only the types that a controller writes unasked are listed. A
    /// user's SCRAM credentials are refused instead, and never dropped.
    fn first_metadata_version(&self) -> MetadataVersion {
        match self {
            MetadataRecord::BeginTransaction(_)
            | MetadataRecord::EndTransaction(_)
            | MetadataRecord::AbortTransaction(_) => MetadataVersion::TRANSACTIONS,
            MetadataRecord::RegisterController(_) => MetadataVersion::CONTROLLER_REGISTRATION,
            MetadataRecord::ClearElr(_) => MetadataVersion::ELR,
            _ => MetadataVersion::MINIMUM,
        }
    }

    fn record_version(&self, metadata_version: MetadataVersion) -> i16 {
        match self {
            MetadataRecord::RegisterBroker(_) => metadata_version.register_broker_record(),
            MetadataRecord::Partition(_) | MetadataRecord::PartitionChange(_) => metadata_version.partition_record(),
            // Kafka writes a registration change in the lowest version that can represent it.
            MetadataRecord::BrokerRegistrationChange(record) if record.cordoned_log_dirs.is_some() => 3,
            MetadataRecord::BrokerRegistrationChange(record) if !record.log_dirs.is_empty() => 2,
            MetadataRecord::BrokerRegistrationChange(record) if record.in_controlled_shutdown != 0 => 1,
            _ => 0,
        }
    }
}
