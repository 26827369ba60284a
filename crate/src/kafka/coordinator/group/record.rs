//! The records of `__consumer_offsets`, in Kafka's formats. A value of `None` is a tombstone.
//!
//! A key begins with its record type, and a value with its version. A classic group is one record. A consumer or share
//! group, which Kafka calls a modern group, is many records, one for each [`ModernRecord`].

use bytes::Bytes;

use super::consumer::{Member, Protocol};
use crate::kafka::coordinator::CoordinatorRecord;
use crate::protocol::wire::messages::group_records::{
    ConsumerGroupCurrentMemberAssignmentValue, ConsumerGroupMemberMetadataKey, ConsumerGroupMemberMetadataValue,
    ConsumerGroupMetadataKey, ConsumerGroupMetadataValue, ConsumerGroupRegularExpressionValue,
    ConsumerGroupTargetAssignmentMemberValue, ConsumerGroupTargetAssignmentMetadataValue, GroupMetadataKey,
    GroupMetadataValue, OffsetCommitKey, OffsetCommitValue, TopicPartition, TopicPartitions,
};
use crate::protocol::wire::messages::share::records::{
    ShareGroupCurrentMemberAssignmentValue, ShareGroupMemberMetadataValue, ShareGroupMetadataValue,
    ShareGroupStatePartitionMetadataValue,
};
use crate::protocol::wire::prefixed::{decode_key, decode_versioned, encode_key, encode_versioned, read_prefix};
use crate::protocol::wire::{Message, WireError};

// The record types, which prefix the keys.
const LEGACY_OFFSET_COMMIT: i16 = 0;
const OFFSET_COMMIT: i16 = 1;
const CLASSIC_GROUP: i16 = 2;
const GROUP_EPOCH: i16 = 3;
const PARTITION_METADATA: i16 = 4;
const MEMBER: i16 = 5;
const TARGET_EPOCH: i16 = 6;
const TARGET_ASSIGNMENT: i16 = 7;
const CURRENT_ASSIGNMENT: i16 = 8;
const SHARE_MEMBER: i16 = 10;
const SHARE_GROUP_EPOCH: i16 = 11;
const SHARE_TARGET_EPOCH: i16 = 12;
const SHARE_TARGET_ASSIGNMENT: i16 = 13;
const SHARE_CURRENT_ASSIGNMENT: i16 = 14;
const SHARE_PARTITION_METADATA: i16 = 15;
const REGEX: i16 = 16;

/// The only version of the records of consumer and share groups.
const MODERN_VERSION: i16 = 0;
const CLASSIC_GROUP_VERSION: i16 = 3;
const OFFSET_COMMIT_VERSION: i16 = 4;
/// The only version that stores a retention time chosen by the client.
const EXPIRING_OFFSET_COMMIT_VERSION: i16 = 1;

/// A timestamp or retention time that is not set.
pub(crate) const NO_TIME: i64 = -1;

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum GroupRecord {
    Offset(OffsetCommitKey, Option<OffsetCommitValue>),
    /// The id and the state of a classic group.
    Classic(String, Option<GroupMetadataValue>),
    /// The protocol, the id and one part of a consumer or share group.
    Modern(Protocol, String, ModernRecord),
}

/// A part of a consumer or share group. The string is a member id, or the regular expression.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum ModernRecord {
    GroupEpoch(Option<ConsumerGroupMetadataValue>),
    StatePartitions(ShareGroupStatePartitionMetadataValue),
    /// Deletes the `StatePartitions` of a share group, or the obsolete record that Kafka 4.0 wrote for a consumer
    /// group.
    PartitionMetadataTombstone,
    Member(String, Option<Box<ConsumerGroupMemberMetadataValue>>),
    TargetEpoch(Option<ConsumerGroupTargetAssignmentMetadataValue>),
    Target(String, Option<ConsumerGroupTargetAssignmentMemberValue>),
    Current(String, Option<ConsumerGroupCurrentMemberAssignmentValue>),
    Regex(String, Option<ConsumerGroupRegularExpressionValue>),
}

/// A record's key and value.
type Encoded = Result<(Bytes, Option<Bytes>), WireError>;

fn encode(record_type: i16, key: &impl Message, value: Option<&impl Message>, version: i16) -> Encoded {
    Ok((encode_key(key, record_type)?, value.map(|value| encode_versioned(value, version)).transpose()?))
}

fn encode_modern(record_type: i16, key: &impl Message, value: Option<&impl Message>) -> Encoded {
    encode(record_type, key, value, MODERN_VERSION)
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
            GroupRecord::Modern(protocol, group_id, record) => record.encode(*protocol, group_id.clone()),
        }
    }

    /// Records of streams groups and later versions of Kafka are skipped.
    fn decode(key: &Bytes, value: Option<&Bytes>) -> Result<Option<Self>, WireError> {
        use GroupRecord::{Classic, Offset};
        match read_prefix(key)? {
            LEGACY_OFFSET_COMMIT | OFFSET_COMMIT => Ok(Some(Offset(decode_key(key)?, decode_value(value)?))),
            CLASSIC_GROUP => Ok(Some(Classic(decode_key::<GroupMetadataKey>(key)?.group, decode_value(value)?))),
            record_type => decode_modern(record_type, key, value),
        }
    }
}

/// Decodes a record of a consumer or share group. The key has one of two layouts: the group id alone,
/// or with a second string.
fn decode_modern(record_type: i16, key: &Bytes, value: Option<&Bytes>) -> Result<Option<GroupRecord>, WireError> {
    use ModernRecord::*;
    // `id` is the second string: a member id or a regular expression.
    let (group_id, id) = match record_type {
        GROUP_EPOCH | TARGET_EPOCH | SHARE_GROUP_EPOCH | SHARE_TARGET_EPOCH | SHARE_PARTITION_METADATA => {
            (decode_key::<ConsumerGroupMetadataKey>(key)?.group_id, String::new())
        }
        MEMBER
        | TARGET_ASSIGNMENT
        | CURRENT_ASSIGNMENT
        | REGEX
        | SHARE_MEMBER
        | SHARE_TARGET_ASSIGNMENT
        | SHARE_CURRENT_ASSIGNMENT => {
            decode_key(key).map(|key: ConsumerGroupMemberMetadataKey| (key.group_id, key.member_id))?
        }
        _ => return Ok(None),
    };

    let record = match record_type {
        GROUP_EPOCH => GroupEpoch(decode_value(value)?),
        MEMBER => Member(id, decode_value(value)?.map(Box::new)),
        TARGET_EPOCH | SHARE_TARGET_EPOCH => TargetEpoch(decode_value(value)?),
        TARGET_ASSIGNMENT | SHARE_TARGET_ASSIGNMENT => Target(id, decode_value(value)?),
        CURRENT_ASSIGNMENT => Current(id, decode_value(value)?),
        SHARE_GROUP_EPOCH => GroupEpoch(decode_value(value)?.map(from_share_epoch)),
        SHARE_MEMBER => Member(id, decode_value(value)?.map(from_share_member).map(Box::new)),
        SHARE_CURRENT_ASSIGNMENT => Current(id, decode_value(value)?.map(from_share_current)),
        SHARE_PARTITION_METADATA => decode_value(value)?.map_or(PartitionMetadataTombstone, StatePartitions),
        // Only `REGEX` is left.
        _ => Regex(id, decode_value(value)?),
    };

    let is_share = (SHARE_MEMBER..=SHARE_PARTITION_METADATA).contains(&record_type);
    Ok(Some(GroupRecord::Modern(if is_share { Protocol::Share } else { Protocol::Consumer }, group_id, record)))
}

impl ModernRecord {
    pub(crate) fn is_tombstone(&self) -> bool {
        use ModernRecord::*;
        matches!(self, GroupEpoch(None) | TargetEpoch(None) | PartitionMetadataTombstone)
            || matches!(self, Member(_, None) | Target(_, None) | Current(_, None) | Regex(_, None))
    }

    fn encode(&self, protocol: Protocol, group_id: String) -> Encoded {
        use ModernRecord::*;
        use Protocol::{Consumer, Share};
        let group_key = &ConsumerGroupMetadataKey { group_id, ..Default::default() };
        let key_with = |id: &String| ConsumerGroupMemberMetadataKey {
            group_id: group_key.group_id.clone(),
            member_id: id.clone(),
            ..Default::default()
        };

        match (protocol, self) {
            (Consumer, GroupEpoch(value)) => encode_modern(GROUP_EPOCH, group_key, value.as_ref()),
            (Consumer, PartitionMetadataTombstone) => Ok((encode_key(group_key, PARTITION_METADATA)?, None)),
            (Consumer, Member(id, value)) => encode_modern(MEMBER, &key_with(id), value.as_deref()),
            (Consumer, TargetEpoch(value)) => encode_modern(TARGET_EPOCH, group_key, value.as_ref()),
            (Consumer, Target(id, value)) => encode_modern(TARGET_ASSIGNMENT, &key_with(id), value.as_ref()),
            (Consumer, Current(id, value)) => encode_modern(CURRENT_ASSIGNMENT, &key_with(id), value.as_ref()),
            (_, Regex(regex, value)) => encode_modern(REGEX, &key_with(regex), value.as_ref()),
            (Share, GroupEpoch(value)) => {
                encode_modern(SHARE_GROUP_EPOCH, group_key, value.as_ref().map(to_share_epoch).as_ref())
            }
            (Share, PartitionMetadataTombstone) => Ok((encode_key(group_key, SHARE_PARTITION_METADATA)?, None)),
            (Share, Member(id, value)) => {
                encode_modern(SHARE_MEMBER, &key_with(id), value.as_deref().map(to_share_member).as_ref())
            }
            (Share, TargetEpoch(value)) => encode_modern(SHARE_TARGET_EPOCH, group_key, value.as_ref()),
            (Share, Target(id, value)) => encode_modern(SHARE_TARGET_ASSIGNMENT, &key_with(id), value.as_ref()),
            (Share, Current(id, value)) => {
                encode_modern(SHARE_CURRENT_ASSIGNMENT, &key_with(id), value.as_ref().map(to_share_current).as_ref())
            }
            (_, StatePartitions(value)) => encode_modern(SHARE_PARTITION_METADATA, group_key, Some(value)),
        }
    }
}

// In memory, a share group uses the values of a consumer group. Its records have a subset of their fields, and the
// functions below convert between the two.

fn to_share_epoch(value: &ConsumerGroupMetadataValue) -> ShareGroupMetadataValue {
    ShareGroupMetadataValue { epoch: value.epoch, metadata_hash: value.metadata_hash, ..Default::default() }
}

fn from_share_epoch(value: ShareGroupMetadataValue) -> ConsumerGroupMetadataValue {
    ConsumerGroupMetadataValue { epoch: value.epoch, metadata_hash: value.metadata_hash, ..Default::default() }
}

fn to_share_member(value: &ConsumerGroupMemberMetadataValue) -> ShareGroupMemberMetadataValue {
    let ConsumerGroupMemberMetadataValue { rack_id, client_id, client_host, subscribed_topic_names, .. } =
        value.clone();
    ShareGroupMemberMetadataValue { rack_id, client_id, client_host, subscribed_topic_names, ..Default::default() }
}

fn from_share_member(value: ShareGroupMemberMetadataValue) -> ConsumerGroupMemberMetadataValue {
    let ShareGroupMemberMetadataValue { rack_id, client_id, client_host, subscribed_topic_names, .. } = value;
    let unset = Member::default().metadata;
    ConsumerGroupMemberMetadataValue { rack_id, client_id, client_host, subscribed_topic_names, ..unset }
}

fn to_share_current(value: &ConsumerGroupCurrentMemberAssignmentValue) -> ShareGroupCurrentMemberAssignmentValue {
    let topic = |topic: &TopicPartitions| TopicPartition {
        topic_id: topic.topic_id,
        partitions: topic.partitions.clone(),
        ..Default::default()
    };
    ShareGroupCurrentMemberAssignmentValue {
        member_epoch: value.member_epoch,
        previous_member_epoch: value.previous_member_epoch,
        assigned_partitions: value.assigned_partitions.iter().map(topic).collect(),
        ..Default::default()
    }
}

fn from_share_current(value: ShareGroupCurrentMemberAssignmentValue) -> ConsumerGroupCurrentMemberAssignmentValue {
    let topic =
        |TopicPartition { topic_id, partitions, .. }| TopicPartitions { topic_id, partitions, ..Default::default() };
    ConsumerGroupCurrentMemberAssignmentValue {
        member_epoch: value.member_epoch,
        previous_member_epoch: value.previous_member_epoch,
        assigned_partitions: value.assigned_partitions.into_iter().map(topic).collect(),
        ..Default::default()
    }
}
