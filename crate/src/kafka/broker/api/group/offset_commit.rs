//! OffsetCommit, TxnOffsetCommit and OffsetDelete. Partitions that do not exist are rejected here and come first in the
//! response; the shard handles the others.

use super::{GroupApi, GroupCall};
use crate::basics::ordered::BTreeMap;
use crate::kafka::broker::coordinators::{Call, Part, error_code};
use crate::kafka::coordinator::group::{GroupResponse, GroupShard, Operation};
use crate::kafka::metadata::TopicImage;
use crate::protocol::wire::messages::offset_commit::{
    OffsetCommitRequest, OffsetCommitResponse, OffsetCommitResponsePartition, OffsetCommitResponseTopic,
};
use crate::protocol::wire::messages::offset_delete::{
    OffsetDeleteRequest, OffsetDeleteResponse, OffsetDeleteResponsePartition, OffsetDeleteResponseTopic,
};
use crate::protocol::wire::messages::txn_offset_commit::{
    TxnOffsetCommitRequest, TxnOffsetCommitResponse, TxnOffsetCommitResponsePartition, TxnOffsetCommitResponseTopic,
};
use crate::protocol::wire::{ErrorCode, Uuid};

const FIRST_COMMIT_WITH_TOPIC_IDS: i16 = 10;
/// Older clients treat COORDINATOR_LOAD_IN_PROGRESS as fatal (KAFKA-7296).
const FIRST_TXN_COMMIT_THAT_RETRIES_LOADING: i16 = 2;

/// The name and id of a topic, as far as the API has them.
type Topic = (String, Uuid);
/// A topic, and the index and error code of some of its partitions.
type TopicErrors = (Topic, Vec<(i32, i16)>);

/// A request's partitions, split by whether they exist.
#[derive(Default)]
struct Partitions {
    /// Whether the request identifies topics by id.
    by_id: bool,
    unknown: Vec<TopicErrors>,
    known: Vec<(Topic, Vec<i32>)>,
}

impl Partitions {
    /// Removes the partitions that do not exist, and returns whether any remain.
    fn retain_known<P>(
        &mut self,
        topic: Topic,
        image: Option<&TopicImage>,
        partitions: &mut Vec<P>,
        index: fn(&P) -> i32,
    ) -> bool {
        let is_unknown_id = image.is_none() && self.by_id;
        let error = if is_unknown_id { ErrorCode::UNKNOWN_TOPIC_ID } else { ErrorCode::UNKNOWN_TOPIC_OR_PARTITION };

        let exists = |partition: &P| image.is_some_and(|image| image.partitions.contains_key(&index(partition)));
        let unknown = partitions.extract_if(.., |partition| !exists(partition));
        let unknown: Vec<_> = unknown.map(|partition| (index(&partition), error.0)).collect();

        if !unknown.is_empty() {
            self.unknown.push((topic.clone(), unknown));
        }
        if !partitions.is_empty() {
            self.known.push((topic, partitions.iter().map(index).collect()));
        }

        !partitions.is_empty()
    }

    /// Addresses the operation to `shard`, or rejects it if none of the request's partitions exists.
    fn part(&self, api: &GroupApi<'_>, shard: i32, operation: Operation) -> Part<GroupShard> {
        if self.known.is_empty() { Err(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION) } else { api.part(shard, operation) }
    }

    /// The unknown partitions together with the shard's results, each topic once.
    fn merged(&self, results: impl Iterator<Item = TopicErrors>) -> Vec<TopicErrors> {
        let mut merged = self.unknown.clone();
        let positions: BTreeMap<&Topic, usize> = self.unknown.iter().map(|(topic, _)| topic).zip(0..).collect();
        for (topic, errors) in results {
            match positions.get(&topic).and_then(|position| merged.get_mut(*position)) {
                Some((_, earlier)) => earlier.extend(errors),
                None => merged.push((topic, errors)),
            }
        }
        merged
    }

    /// The response when the whole operation fails.
    fn failed(&self, error: i16) -> Vec<TopicErrors> {
        let with_error = |indexes: &[i32]| indexes.iter().map(|index| (*index, error)).collect();
        self.merged(
            self.known
                .iter()
                .map(|(topic, indexes)| (topic.clone(), with_error(indexes))),
        )
    }
}

pub(crate) fn offset_commit(api: &GroupApi<'_>, mut body: OffsetCommitRequest) -> GroupCall {
    let by_id = api.version >= FIRST_COMMIT_WITH_TOPIC_IDS;
    let mut partitions = Partitions { by_id, ..Default::default() };
    body.topics.retain_mut(|topic| {
        let image = if by_id { api.image.topic_by_id(topic.topic_id) } else { api.image.topic(&topic.name) };
        if let Some(image) = image {
            topic.name = image.name.clone();
            topic.topic_id = image.id;
        }
        let key = (topic.name.clone(), topic.topic_id);
        partitions.retain_known(key, image, &mut topic.partitions, |partition| partition.partition_index)
    });

    let part = partitions.part(api, api.shard_of(&body.group_id), Operation::CommitOffsets(body));
    Call::one(part, move |result| {
        let topics = match result {
            Ok(GroupResponse::CommitOffsets(response)) => partitions.merged(response.topics.into_iter().map(|topic| {
                let errors = topic
                    .partitions
                    .iter()
                    .map(|result| (result.partition_index, result.error_code));
                ((topic.name, topic.topic_id), errors.collect())
            })),
            other => partitions.failed(error_code(&other)),
        };

        let partition = |(partition_index, error_code)| OffsetCommitResponsePartition {
            partition_index,
            error_code,
            ..Default::default()
        };
        let topics = topics
            .into_iter()
            .map(|((name, topic_id), errors)| OffsetCommitResponseTopic {
                name,
                topic_id,
                partitions: errors.into_iter().map(partition).collect(),
                ..Default::default()
            });
        OffsetCommitResponse { topics: topics.collect(), ..Default::default() }
    })
}

pub(crate) fn txn_offset_commit(api: &GroupApi<'_>, mut body: TxnOffsetCommitRequest) -> GroupCall {
    let mut partitions = Partitions::default();
    body.topics.retain_mut(|topic| {
        let image = api.image.topic(&topic.name);
        let key = (topic.name.clone(), Uuid::ZERO);
        partitions.retain_known(key, image, &mut topic.partitions, |partition| partition.partition_index)
    });

    let retries_loading = api.version >= FIRST_TXN_COMMIT_THAT_RETRIES_LOADING;
    let part = partitions.part(api, api.shard_of(&body.group_id), Operation::CommitTransactionalOffsets(body));
    Call::one(part, move |result| {
        let topics = match result {
            Ok(GroupResponse::CommitTransactionalOffsets(response)) => {
                partitions.merged(response.topics.into_iter().map(|topic| {
                    let errors = topic
                        .partitions
                        .iter()
                        .map(|result| (result.partition_index, result.error_code));
                    ((topic.name, Uuid::ZERO), errors.collect())
                }))
            }
            Err(ErrorCode::COORDINATOR_LOAD_IN_PROGRESS) if !retries_loading => {
                partitions.failed(ErrorCode::COORDINATOR_NOT_AVAILABLE.0)
            }
            other => partitions.failed(error_code(&other)),
        };

        let partition = |(partition_index, error_code)| TxnOffsetCommitResponsePartition {
            partition_index,
            error_code,
            ..Default::default()
        };
        let topics = topics
            .into_iter()
            .map(|((name, _), errors)| TxnOffsetCommitResponseTopic {
                name,
                partitions: errors.into_iter().map(partition).collect(),
                ..Default::default()
            });
        TxnOffsetCommitResponse { topics: topics.collect(), ..Default::default() }
    })
}

pub(crate) fn offset_delete(api: &GroupApi<'_>, mut body: OffsetDeleteRequest) -> GroupCall {
    let mut partitions = Partitions::default();
    body.topics.retain_mut(|topic| {
        let image = api.image.topic(&topic.name);
        let key = (topic.name.clone(), Uuid::ZERO);
        partitions.retain_known(key, image, &mut topic.partitions, |partition| partition.partition_index)
    });

    // Unlike a commit, the operation goes to the shard even if no partition exists, because the response also has an
    // error code for the group itself.
    Call::one(api.part(api.shard_of(&body.group_id), Operation::DeleteOffsets(body)), move |result| {
        let topics = match result {
            Ok(GroupResponse::DeleteOffsets(response)) if response.error_code != 0 => return response,
            Ok(GroupResponse::DeleteOffsets(response)) => partitions.merged(response.topics.into_iter().map(|topic| {
                let errors = topic
                    .partitions
                    .iter()
                    .map(|result| (result.partition_index, result.error_code));
                ((topic.name, Uuid::ZERO), errors.collect())
            })),
            other => return OffsetDeleteResponse { error_code: error_code(&other), ..Default::default() },
        };

        let partition = |(partition_index, error_code)| OffsetDeleteResponsePartition {
            partition_index,
            error_code,
            ..Default::default()
        };
        let topics = topics
            .into_iter()
            .map(|((name, _), errors)| OffsetDeleteResponseTopic {
                name,
                partitions: errors.into_iter().map(partition).collect(),
                ..Default::default()
            });
        OffsetDeleteResponse { topics: topics.collect(), ..Default::default() }
    })
}
