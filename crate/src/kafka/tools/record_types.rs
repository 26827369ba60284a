//! The record types of the coordinators' topics, as JSON for dump-log and the console consumers' formatters.

use bytes::Bytes;

use crate::protocol::wire::json::to_json;
use crate::protocol::wire::messages::group_records::*;
use crate::protocol::wire::messages::share::records::*;
use crate::protocol::wire::messages::transaction_records::{TransactionLogKey, TransactionLogValue};
use crate::protocol::wire::prefixed::{decode_key, read_prefix};
use crate::protocol::wire::{Message, WireError, decode};

/// The size of the version in front of a coordinator record's value and of the consumer protocol's messages.
pub(crate) const VERSION_BYTES: usize = 2;
/// The ID of the record type that holds a classic group.
pub(crate) const GROUP_METADATA: i16 = 2;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Coordinator {
    Group,
    Transaction,
    Share,
}

/// How to print the key and the value of one type of record.
pub(crate) struct RecordType {
    pub key: fn(&Bytes) -> Result<String, WireError>,
    pub value: fn(&Bytes) -> Result<String, WireError>,
}

impl Coordinator {
    /// The record type with this ID. Some share group records reuse the structs of consumer groups, which have the same
    /// fields.
    pub(crate) fn record_type(self, id: i16) -> Option<RecordType> {
        use Coordinator::{Group, Share, Transaction};
        Some(match (self, id) {
            (Transaction, 0) => of::<TransactionLogKey, TransactionLogValue>(),
            (Share, 0) => of::<ShareSnapshotKey, ShareSnapshotValue>(),
            (Share, 1) => of::<ShareSnapshotKey, ShareUpdateValue>(),
            (Group, 0 | 1) => of::<OffsetCommitKey, OffsetCommitValue>(),
            (Group, GROUP_METADATA) => of::<GroupMetadataKey, GroupMetadataValue>(),
            (Group, 3) => of::<ConsumerGroupMetadataKey, ConsumerGroupMetadataValue>(),
            (Group, 5) => of::<ConsumerGroupMemberMetadataKey, ConsumerGroupMemberMetadataValue>(),
            (Group, 6 | 12) => {
                of::<ConsumerGroupTargetAssignmentMetadataKey, ConsumerGroupTargetAssignmentMetadataValue>()
            }
            (Group, 7 | 13) => of::<ConsumerGroupTargetAssignmentMemberKey, ConsumerGroupTargetAssignmentMemberValue>(),
            (Group, 8) => of::<ConsumerGroupCurrentMemberAssignmentKey, ConsumerGroupCurrentMemberAssignmentValue>(),
            (Group, 10) => of::<ConsumerGroupMemberMetadataKey, ShareGroupMemberMetadataValue>(),
            (Group, 11) => of::<ConsumerGroupMetadataKey, ShareGroupMetadataValue>(),
            (Group, 14) => of::<ConsumerGroupMemberMetadataKey, ShareGroupCurrentMemberAssignmentValue>(),
            (Group, 15) => of::<ConsumerGroupMetadataKey, ShareGroupStatePartitionMetadataValue>(),
            (Group, 16) => of::<ConsumerGroupRegularExpressionKey, ConsumerGroupRegularExpressionValue>(),
            _ => return None,
        })
    }
}

fn of<K: Message, V: Message>() -> RecordType {
    RecordType {
        key: |key| Ok(to_json(&decode_key::<K>(key)?, 0)),
        value: |value| versioned::<V>(value, VERSION_BYTES),
    }
}

/// The JSON of a message that begins at `at`, in the version that the first two bytes give.
pub(crate) fn versioned<M: Message>(bytes: &Bytes, at: usize) -> Result<String, WireError> {
    let version = read_prefix(bytes)?;
    Ok(to_json(&decode::<M>(bytes, at, version)?, version))
}
