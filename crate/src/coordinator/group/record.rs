//! The records of `__consumer_offsets`, in Kafka's formats. A value of `None` is a tombstone.

use bytes::Bytes;

use crate::coordinator::CoordinatorRecord;
use crate::wire::messages::group_records::{
    ConsumerGroupCurrentMemberAssignmentKey, ConsumerGroupCurrentMemberAssignmentValue, ConsumerGroupMemberMetadataKey,
    ConsumerGroupMemberMetadataValue, ConsumerGroupMetadataKey, ConsumerGroupMetadataValue,
    ConsumerGroupRegularExpressionKey, ConsumerGroupRegularExpressionValue, ConsumerGroupTargetAssignmentMemberKey,
    ConsumerGroupTargetAssignmentMemberValue, ConsumerGroupTargetAssignmentMetadataKey,
    ConsumerGroupTargetAssignmentMetadataValue, GroupMetadataKey, GroupMetadataValue, OffsetCommitKey,
    OffsetCommitValue,
};
use crate::wire::prefixed::{decode_key, decode_versioned, encode_key, encode_versioned, read_prefix};
use crate::wire::{Message, WireError};

const LEGACY_OFFSET_COMMIT: i16 = 0;
const OFFSET_COMMIT: i16 = 1;
const CLASSIC_GROUP: i16 = 2;
const GROUP_EPOCH: i16 = 3;
const PARTITION_METADATA: i16 = 4;
const MEMBER: i16 = 5;
const TARGET_EPOCH: i16 = 6;
const TARGET_ASSIGNMENT: i16 = 7;
const CURRENT_ASSIGNMENT: i16 = 8;
const REGEX: i16 = 16;

const CLASSIC_GROUP_VERSION: i16 = 3;
const OFFSET_COMMIT_VERSION: i16 = 4;
/// The only version that stores a retention time chosen by the client.
const EXPIRING_OFFSET_COMMIT_VERSION: i16 = 1;

/// A timestamp or retention time that is not set.
pub const NO_TIME: i64 = -1;

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum GroupRecord {
    Offset(OffsetCommitKey, Option<OffsetCommitValue>),
    /// With the group id.
    Classic(String, Option<GroupMetadataValue>),
    /// With the group id.
    Consumer(String, ConsumerRecord),
}

/// A part of a consumer group. The string is a member id, or the regular expression.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum ConsumerRecord {
    GroupEpoch(Option<ConsumerGroupMetadataValue>),
    /// Kafka 4.0 wrote values for this key, which must not outlive their group.
    PartitionMetadataTombstone,
    Member(String, Option<Box<ConsumerGroupMemberMetadataValue>>),
    TargetEpoch(Option<ConsumerGroupTargetAssignmentMetadataValue>),
    Target(String, Option<ConsumerGroupTargetAssignmentMemberValue>),
    Current(String, Option<ConsumerGroupCurrentMemberAssignmentValue>),
    Regex(String, Option<ConsumerGroupRegularExpressionValue>),
}

type Encoded = Result<(Bytes, Option<Bytes>), WireError>;

fn encode(record_type: i16, key: &impl Message, value: Option<&impl Message>, version: i16) -> Encoded {
    Ok((encode_key(key, record_type)?, value.map(|value| encode_versioned(value, version)).transpose()?))
}

fn decode_value<M: Message>(value: Option<&Bytes>) -> Result<Option<M>, WireError> {
    value.map(decode_versioned).transpose()
}

impl CoordinatorRecord for GroupRecord {
    fn encode(&self) -> Encoded {
        match self {
            GroupRecord::Offset(key, value) => {
                let expires = value.as_ref().is_some_and(|value| value.expire_timestamp != NO_TIME);
                let version = if expires { EXPIRING_OFFSET_COMMIT_VERSION } else { OFFSET_COMMIT_VERSION };
                encode(OFFSET_COMMIT, key, value.as_ref(), version)
            }
            GroupRecord::Classic(group_id, value) => {
                let key = GroupMetadataKey { group: group_id.clone(), ..Default::default() };
                encode(CLASSIC_GROUP, &key, value.as_ref(), CLASSIC_GROUP_VERSION)
            }
            GroupRecord::Consumer(group_id, record) => record.encode(group_id.clone()),
        }
    }

    /// Records of share groups, streams groups and later versions of Kafka are skipped.
    fn decode(key: &Bytes, value: Option<&Bytes>) -> Result<Option<Self>, WireError> {
        use GroupRecord::{Classic, Consumer, Offset};
        Ok(Some(match read_prefix(key)? {
            LEGACY_OFFSET_COMMIT | OFFSET_COMMIT => Offset(decode_key(key)?, decode_value(value)?),
            CLASSIC_GROUP => Classic(decode_key::<GroupMetadataKey>(key)?.group, decode_value(value)?),
            GROUP_EPOCH => {
                let key: ConsumerGroupMetadataKey = decode_key(key)?;
                Consumer(key.group_id, ConsumerRecord::GroupEpoch(decode_value(value)?))
            }
            MEMBER => {
                let key: ConsumerGroupMemberMetadataKey = decode_key(key)?;
                Consumer(key.group_id, ConsumerRecord::Member(key.member_id, decode_value(value)?.map(Box::new)))
            }
            TARGET_EPOCH => {
                let key: ConsumerGroupTargetAssignmentMetadataKey = decode_key(key)?;
                Consumer(key.group_id, ConsumerRecord::TargetEpoch(decode_value(value)?))
            }
            TARGET_ASSIGNMENT => {
                let key: ConsumerGroupTargetAssignmentMemberKey = decode_key(key)?;
                Consumer(key.group_id, ConsumerRecord::Target(key.member_id, decode_value(value)?))
            }
            CURRENT_ASSIGNMENT => {
                let key: ConsumerGroupCurrentMemberAssignmentKey = decode_key(key)?;
                Consumer(key.group_id, ConsumerRecord::Current(key.member_id, decode_value(value)?))
            }
            REGEX => {
                let key: ConsumerGroupRegularExpressionKey = decode_key(key)?;
                Consumer(key.group_id, ConsumerRecord::Regex(key.regular_expression, decode_value(value)?))
            }
            _ => return Ok(None),
        }))
    }
}

impl ConsumerRecord {
    pub fn is_tombstone(&self) -> bool {
        use ConsumerRecord::*;
        matches!(self, GroupEpoch(None) | TargetEpoch(None) | PartitionMetadataTombstone)
            || matches!(self, Member(_, None) | Target(_, None) | Current(_, None) | Regex(_, None))
    }

    fn encode(&self, group_id: String) -> Encoded {
        let unknown_tags = Default::default();
        match self {
            ConsumerRecord::GroupEpoch(value) => {
                encode(GROUP_EPOCH, &ConsumerGroupMetadataKey { group_id, unknown_tags }, value.as_ref(), 0)
            }
            ConsumerRecord::PartitionMetadataTombstone => {
                Ok((encode_key(&ConsumerGroupMetadataKey { group_id, unknown_tags }, PARTITION_METADATA)?, None))
            }
            ConsumerRecord::Member(id, value) => {
                let key = ConsumerGroupMemberMetadataKey { group_id, member_id: id.clone(), unknown_tags };
                encode(MEMBER, &key, value.as_deref(), 0)
            }
            ConsumerRecord::TargetEpoch(value) => {
                let key = ConsumerGroupTargetAssignmentMetadataKey { group_id, unknown_tags };
                encode(TARGET_EPOCH, &key, value.as_ref(), 0)
            }
            ConsumerRecord::Target(id, value) => {
                let key = ConsumerGroupTargetAssignmentMemberKey { group_id, member_id: id.clone(), unknown_tags };
                encode(TARGET_ASSIGNMENT, &key, value.as_ref(), 0)
            }
            ConsumerRecord::Current(id, value) => {
                let key = ConsumerGroupCurrentMemberAssignmentKey { group_id, member_id: id.clone(), unknown_tags };
                encode(CURRENT_ASSIGNMENT, &key, value.as_ref(), 0)
            }
            ConsumerRecord::Regex(regex, value) => {
                let regular_expression = regex.clone();
                let key = ConsumerGroupRegularExpressionKey { group_id, regular_expression, unknown_tags };
                encode(REGEX, &key, value.as_ref(), 0)
            }
        }
    }
}
