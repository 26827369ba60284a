//! The records of `__share_group_state`, in Kafka's formats.

use bytes::Bytes;

use super::SharePartitionKey;
use crate::kafka::coordinator::CoordinatorRecord;
use crate::protocol::wire::WireError;
use crate::protocol::wire::messages::share::records::{ShareSnapshotKey, ShareSnapshotValue, ShareUpdateValue};
use crate::protocol::wire::prefixed::{decode_key, decode_versioned, encode_key, encode_versioned, read_prefix};

const SNAPSHOT: i16 = 0;
const UPDATE: i16 = 1;

pub(crate) struct ShareRecord {
    pub(super) key: SharePartitionKey,
    pub(super) value: ShareValue,
}

pub(super) enum ShareValue {
    Snapshot(ShareSnapshotValue),
    Update(ShareUpdateValue),
    Tombstone,
}

impl CoordinatorRecord for ShareRecord {
    fn encode(&self) -> Result<(Bytes, Option<Bytes>), WireError> {
        let (record_type, value) = match &self.value {
            ShareValue::Snapshot(value) => (SNAPSHOT, Some(encode_versioned(value, 0)?)),
            ShareValue::Update(value) => (UPDATE, Some(encode_versioned(value, 0)?)),
            ShareValue::Tombstone => (SNAPSHOT, None),
        };
        let SharePartitionKey { group: group_id, topic_id, partition } = self.key.clone();
        Ok((encode_key(&ShareSnapshotKey { group_id, topic_id, partition, ..Default::default() }, record_type)?, value))
    }

    fn decode(key: &Bytes, value: Option<&Bytes>) -> Result<Option<Self>, WireError> {
        let value = match (read_prefix(key)?, value) {
            (SNAPSHOT, Some(value)) => ShareValue::Snapshot(decode_versioned(value)?),
            (UPDATE, Some(value)) => ShareValue::Update(decode_versioned(value)?),
            (SNAPSHOT, None) => ShareValue::Tombstone,
            _ => return Ok(None),
        };
        let ShareSnapshotKey { group_id: group, topic_id, partition, .. } = decode_key(key)?;
        Ok(Some(ShareRecord { key: SharePartitionKey { group, topic_id, partition }, value }))
    }
}
