//! OffsetFetch: reads a group's committed offsets, for the requested partitions or for all.

use super::PartitionOffsets;
use crate::basics::ordered::BTreeMap;
use crate::kafka::coordinator::group::GroupShard;
use crate::kafka::coordinator::group::shard::Group;
use crate::protocol::node::TopicPartition;
use crate::protocol::wire::messages::offset_fetch::{
    OffsetFetchRequestGroup, OffsetFetchRequestTopics, OffsetFetchResponseGroup, OffsetFetchResponsePartitions,
    OffsetFetchResponseTopics,
};
use crate::protocol::wire::{ErrorCode, Uuid};

const NO_OFFSET: i64 = -1;

impl GroupShard {
    /// Returns a group's committed offsets. With `require_stable`, a partition with an open transaction gets
    /// UNSTABLE_OFFSET_COMMIT (KIP-447).
    pub(crate) fn fetch_offsets(
        &self,
        request: OffsetFetchRequestGroup,
        require_stable: bool,
    ) -> Result<OffsetFetchResponseGroup, ErrorCode> {
        self.check_fetcher(&request)?;
        let group_id = request.group_id;
        let requested = request.topics.unwrap_or_else(|| self.committed_topics(&group_id));

        let mut topics = Vec::with_capacity(requested.len());
        for OffsetFetchRequestTopics { name, topic_id, partition_indexes, .. } in requested {
            let mut key = TopicPartition { topic: name, partition: 0 };
            let mut partitions = Vec::with_capacity(partition_indexes.len());
            for index in partition_indexes {
                key.partition = index;
                partitions.push(partition_response(topic_id, index, self.offsets.get(&group_id, &key), require_stable));
            }
            topics.push(OffsetFetchResponseTopics { name: key.topic, topic_id, partitions, ..Default::default() });
        }
        Ok(OffsetFetchResponseGroup { topics, group_id, ..Default::default() })
    }

    /// Checks the member id and epoch of a fetch. Members identify themselves only in consumer groups.
    fn check_fetcher(&self, request: &OffsetFetchRequestGroup) -> Result<(), ErrorCode> {
        let Some(Group::Consumer(group)) = self.groups.get(&request.group_id) else { return Ok(()) };
        // A request without a member comes from an administrator, or from a client with an older version of the API.
        if request.member_id.is_none() && request.member_epoch < 0 {
            return Ok(());
        }

        match request.member_id.as_ref().and_then(|id| group.members.get(id)) {
            None => Err(ErrorCode::UNKNOWN_MEMBER_ID),
            Some(member) if member.current.epoch == request.member_epoch => Ok(()),
            Some(member) if member.classic().is_some() => Err(ErrorCode::ILLEGAL_GENERATION),
            Some(_) => Err(ErrorCode::STALE_MEMBER_EPOCH),
        }
    }

    fn committed_topics(&self, group_id: &str) -> Vec<OffsetFetchRequestTopics> {
        let mut topics: BTreeMap<&String, Vec<i32>> = BTreeMap::new();
        for (key, offsets) in self.offsets.of_group(group_id) {
            if offsets.committed.is_some() {
                topics.entry(&key.topic).or_default().push(key.partition);
            }
        }

        let topics = topics
            .into_iter()
            .map(|(name, partition_indexes)| OffsetFetchRequestTopics {
                name: name.clone(),
                partition_indexes,
                ..Default::default()
            });
        topics.collect()
    }
}

fn partition_response(
    topic_id: Uuid,
    partition_index: i32,
    offsets: Option<&PartitionOffsets>,
    require_stable: bool,
) -> OffsetFetchResponsePartitions {
    let mut response =
        OffsetFetchResponsePartitions { partition_index, committed_offset: NO_OFFSET, ..Default::default() };
    match offsets {
        Some(offsets) if require_stable && !offsets.pending.is_empty() => {
            response.error_code = ErrorCode::UNSTABLE_OFFSET_COMMIT.0;
        }
        Some(PartitionOffsets { committed: Some(stored), .. }) if stored.is_for(topic_id) => {
            response.committed_offset = stored.value.offset;
            response.committed_leader_epoch = stored.value.leader_epoch;
            response.metadata = Some(stored.value.metadata.clone());
        }
        _ => {}
    }
    response
}
