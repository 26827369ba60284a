//! Describes, alters and deletes the offsets of a share group, and deletes the group. The offsets are stored in the
//! share coordinator, so each request takes two steps. First a handler prepares the response and starts a
//! [`StateCall`]. When the call has all its results, [`GroupShard::complete_response`] fills them into the response.
//!
//! A call has one [`Part`] for each partition, and its waiter is the request with the prepared response. A [`Draft`] is a
//! copy of the group that takes effect only when it is committed. The group records which partitions are `initializing`
//! or `initialized` in the share coordinator, and which topics it is `deleting` there.
//!
//! Results are matched to the response by position: the parts are in the order of the response's partitions that need a
//! call. Unknown topics, and partitions that already have an error, get no part.

use super::calls::{Part, StateCall};
use crate::basics::ordered::BTreeSet;
use crate::kafka::coordinator::RequestToken;
use crate::kafka::coordinator::group::consumer::{Draft, by_topic};
use crate::kafka::coordinator::group::{ApiError, Context, GroupResponse, GroupShard};
use crate::kafka::coordinator::share::{NO_START_OFFSET, StateOperation};
use crate::kafka::metadata::MetadataImage;
use crate::protocol::node::{Note, TopicPartition};
use crate::protocol::wire::messages::share::offsets::{
    AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsRequestTopic,
    AlterShareGroupOffsetsResponsePartition as AlteredPartition, AlterShareGroupOffsetsResponseTopic as AlteredTopic,
    DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponseTopic as DeletedTopic,
    DescribeShareGroupOffsetsRequestGroup, DescribeShareGroupOffsetsResponsePartition as DescribedPartition,
    DescribeShareGroupOffsetsResponseTopic as DescribedTopic,
};
use crate::protocol::wire::{ErrorCode, Uuid};

const UNKNOWN: ErrorCode = ErrorCode::UNKNOWN_TOPIC_OR_PARTITION;

impl GroupShard {
    /// Starts to read a group's start offsets. An unknown group, topic or partition is no error: it has no start
    /// offset.
    pub(crate) fn describe_share_offsets(
        &mut self,
        cx: &mut Context<'_>,
        token: RequestToken,
        request: DescribeShareGroupOffsetsRequestGroup,
    ) -> Result<(), ErrorCode> {
        let requested = match request.topics {
            Some(topics) => topics
                .into_iter()
                .map(|topic| (topic.topic_name, topic.partitions))
                .collect(),
            None => self.initialized_topics(cx.image, &request.group_id),
        };

        let mut topics = Vec::new();
        let mut unknown = Vec::new();
        let mut parts = Vec::new();
        for (topic_name, indexes) in requested {
            let unset = |&partition_index| DescribedPartition {
                partition_index,
                start_offset: NO_START_OFFSET,
                ..Default::default()
            };
            let described =
                DescribedTopic { topic_name, partitions: indexes.iter().map(unset).collect(), ..Default::default() };
            let Some(topic) = cx.image.topic(&described.topic_name) else {
                unknown.push(described);
                continue;
            };
            // Kafka's persister rejects an empty group id, an empty list of partitions and a negative index.
            if request.group_id.is_empty() || indexes.is_empty() || indexes.iter().any(|index| *index < 0) {
                return Err(ErrorCode::UNKNOWN_SERVER_ERROR);
            }

            for &index in &indexes {
                parts.push(Part::new((topic.id, index), StateOperation::ReadSummary));
            }
            topics.push(DescribedTopic { topic_id: topic.id, ..described });
        }

        // The unknown topics have no parts. They come last, so that the parts line up with the first partitions.
        topics.append(&mut unknown);
        let waiter = Some((token, GroupResponse::DescribeShareOffsets(topics)));
        self.start_state_call(cx, StateCall::new(request.group_id, parts, waiter));
        Ok(())
    }

    fn initialized_topics(&self, image: &MetadataImage, group_id: &str) -> Vec<(String, Vec<i32>)> {
        let Ok(group) = self.share_group(group_id) else { return Vec::new() };
        let topics = by_topic(group.partitions.initialized.iter());
        topics
            .filter_map(|(id, indexes)| Some((image.topic_by_id(id)?.name.clone(), indexes)))
            .collect()
    }

    /// Starts to set a group's start offsets. Creates the group if it does not exist.
    pub(crate) fn alter_share_offsets(
        &mut self,
        cx: &mut Context<'_>,
        token: RequestToken,
        request: AlterShareGroupOffsetsRequest,
    ) -> Result<(), ApiError> {
        let mut group = self.share_group_or_new(&request.group_id).and_then(require_empty)?;
        let mut requested = request.topics.iter().flat_map(|topic| &topic.partitions);
        if requested.any(|partition| partition.start_offset == NO_START_OFFSET) {
            // A reset to "no start offset" needs a new epoch, or the share coordinator would ignore it as a duplicate.
            group.edit().bump_epoch(cx.image);
        }

        let mut unknown_topics = Vec::new();
        let mut known_topics = Vec::new();
        let mut parts = Vec::new();
        for topic in request.topics {
            let altered = prepare_alteration(cx.image, topic, group.epoch, &mut parts);
            if altered.topic_id == Uuid::ZERO {
                unknown_topics.push(altered);
            } else {
                known_topics.push(altered);
            }
        }

        if !known_topics.is_empty() {
            // Kafka writes the record even if no partition is valid. `edit_partitions` marks the record as changed.
            group.edit_partitions(cx);
            group.mark_initializing(cx, &parts);
            group.commit(self, cx).map_err(|error| (error, None))?;
        }

        let mut topics = unknown_topics;
        topics.append(&mut known_topics);
        let waiter = Some((token, GroupResponse::AlterShareOffsets(topics)));
        self.start_state_call(cx, StateCall::new(request.group_id, parts, waiter));
        Ok(())
    }

    /// Starts to delete a group's start offsets for the requested topics.
    pub(crate) fn delete_share_offsets(
        &mut self,
        cx: &mut Context<'_>,
        token: RequestToken,
        request: DeleteShareGroupOffsetsRequest,
    ) -> Result<(), ApiError> {
        let mut group = self.share_group(&request.group_id).and_then(require_empty)?;
        if group.partitions.updated_at_ms.is_none() {
            // Kafka lists no topics for a group that has never had state.
            cx.respond(token, GroupResponse::DeleteShareOffsets(Vec::new()));
            return Ok(());
        }

        let mut seen = BTreeSet::new();
        let state_partitions = group.edit_partitions(cx);
        let mut topics = Vec::new();
        let mut rejected = Vec::new();
        let mut parts = Vec::new();
        for requested in request.topics {
            let is_repeated = !seen.insert(requested.topic_name.clone());
            if is_repeated {
                continue;
            }

            let deleted = DeletedTopic { topic_name: requested.topic_name, ..Default::default() };
            match cx.image.topic(&deleted.topic_name) {
                Some(topic) if state_partitions.has_offsets_of(topic) => {
                    parts.append(&mut state_partitions.mark_deleting(topic));
                    topics.push(DeletedTopic { topic_id: topic.id, ..deleted });
                }
                Some(_) => rejected.push(reject_deletion(deleted, "There is no offset information to delete.")),
                None => rejected.push(reject_deletion(deleted, UNKNOWN.message())),
            }
        }

        group.commit(self, cx).map_err(|error| (error, None))?;
        topics.append(&mut rejected);
        let waiter = Some((token, GroupResponse::DeleteShareOffsets(topics)));
        self.start_state_call(cx, StateCall::new(request.group_id, parts, waiter));
        Ok(())
    }

    /// Starts to delete all state of a group. The group itself is deleted when that has succeeded.
    pub(crate) fn delete_share_group(
        &mut self,
        cx: &mut Context<'_>,
        token: RequestToken,
        group: Draft,
    ) -> Result<(), ErrorCode> {
        let mut group = require_empty(group).map_err(|(error, _)| error)?;
        let mut parts = Vec::new();
        for topic_id in group.partitions.topic_ids() {
            if let Some(topic) = cx.image.topic_by_id(topic_id) {
                parts.append(&mut group.edit_partitions(cx).mark_deleting(topic));
            }
        }

        group.commit(self, cx)?;
        self.start_state_call(cx, StateCall::new(group.id.clone(), parts, Some((token, GroupResponse::Delete))));
        Ok(())
    }

    /// Fills the results of a call into its response, and updates the group. `parts` are in the same order as the
    /// response's partitions or topics that needed a call.
    pub(super) fn complete_response(
        &mut self,
        cx: &mut Context<'_>,
        group_id: &str,
        parts: &[Part],
        response: &mut GroupResponse,
    ) -> Result<(), ErrorCode> {
        for part in parts.iter().filter(|part| part.result.is_ok()) {
            note_change(cx, group_id, part);
        }

        match response {
            GroupResponse::DescribeShareOffsets(topics) => {
                let partitions = topics.iter_mut().flat_map(|topic| &mut topic.partitions);
                for (described, part) in partitions.zip(parts) {
                    describe_partition(described, part);
                }
                Ok(())
            }
            GroupResponse::AlterShareOffsets(topics) => {
                copy_errors(topics, parts);
                self.finish_initialization(cx, group_id, parts)
            }
            GroupResponse::DeleteShareOffsets(topics) => self.finish_offset_deletion(cx, group_id, parts, topics),
            // The only other request that waits for a call is DeleteGroups.
            _ => self.finish_group_deletion(cx, group_id, parts),
        }
    }

    /// Reports the topics whose deletion has failed, and removes the others from the group's `deleting` topics.
    fn finish_offset_deletion(
        &mut self,
        cx: &mut Context<'_>,
        group_id: &str,
        parts: &[Part],
        topics: &mut [DeletedTopic],
    ) -> Result<(), ErrorCode> {
        let mut group = self.share_group(group_id).map_err(|(error, _)| error)?;
        // Each accepted topic has at least one part, and the rejected topics come last.
        let parts_by_topic = parts.chunk_by(|part, next| topic_id_of(part) == topic_id_of(next));
        for (topic, topic_parts) in topics.iter_mut().zip(parts_by_topic) {
            if let Some(error) = topic_parts.iter().find_map(Part::error) {
                (topic.error_code, topic.error_message) = code_and_message(error);
            } else {
                group.edit_partitions(cx).deleting.remove(&topic.topic_id);
            }
        }
        group.commit(self, cx)
    }

    fn finish_group_deletion(&mut self, cx: &mut Context<'_>, group_id: &str, parts: &[Part]) -> Result<(), ErrorCode> {
        if let Some(error) = parts.iter().find_map(Part::error) {
            return Err(error);
        }
        let group = self.share_group(group_id).map_err(|(error, _)| error)?;

        // State that was created meanwhile would outlive the group, and its epoch would fence a new group of this name.
        let mut created = group
            .partitions
            .initializing
            .iter()
            .chain(&group.partitions.initialized);
        if created.any(|(topic_id, _)| cx.image.topic_by_id(*topic_id).is_some()) {
            return Err(ErrorCode::NON_EMPTY_GROUP);
        }
        self.delete_group(cx, group_id)
    }
}

/// Prepares one topic of an AlterShareGroupOffsets response, and adds to `parts` an initialization for each partition
/// that exists. An unknown topic gets the zero id.
fn prepare_alteration(
    image: &MetadataImage,
    topic: AlterShareGroupOffsetsRequestTopic,
    state_epoch: i32,
    parts: &mut Vec<Part>,
) -> AlteredTopic {
    let topic_id = image.topic(&topic.topic_name).map_or(Uuid::ZERO, |topic| topic.id);
    let mut partitions = Vec::with_capacity(topic.partitions.len());
    for requested in &topic.partitions {
        let partition_index = requested.partition_index;
        let mut altered = AlteredPartition { partition_index, ..Default::default() };
        if image.partition(topic_id, partition_index).is_some() {
            let operation = StateOperation::Initialize { state_epoch, start_offset: requested.start_offset };
            parts.push(Part::new((topic_id, partition_index), operation));
        } else {
            (altered.error_code, altered.error_message) = code_and_message(UNKNOWN);
        }
        partitions.push(altered);
    }
    AlteredTopic { partitions, topic_name: topic.topic_name, topic_id, ..Default::default() }
}

fn reject_deletion(topic: DeletedTopic, message: &str) -> DeletedTopic {
    DeletedTopic { error_code: UNKNOWN.0, error_message: Some(message.to_owned()), ..topic }
}

fn topic_id_of(part: &Part) -> Uuid {
    let (topic_id, _) = part.id;
    topic_id
}

fn require_empty(group: Draft) -> Result<Draft, ApiError> {
    if group.members.is_empty() { Ok(group) } else { Err((ErrorCode::NON_EMPTY_GROUP, None)) }
}

fn code_and_message(error: ErrorCode) -> (i16, Option<String>) {
    (error.0, Some(error.message().to_owned()))
}

/// Copies the parts' errors into an AlterShareGroupOffsets response. A partition that has an error already has no part.
fn copy_errors(topics: &mut [AlteredTopic], parts: &[Part]) {
    let sent = topics
        .iter_mut()
        .flat_map(|topic| &mut topic.partitions)
        .filter(|partition| partition.error_code == ErrorCode::NONE.0);
    for (altered, part) in sent.zip(parts) {
        if let Err((error, message)) = &part.result {
            altered.error_code = error.0;
            altered.error_message = message.clone();
        }
    }
}

/// Copies a part's result into the response. As in Kafka, a failure of the share coordinator is reported as a missing
/// start offset.
fn describe_partition(described: &mut DescribedPartition, part: &Part) {
    if let Some(Err(lag_error)) = part.lag {
        (described.error_code, described.error_message) = code_and_message(lag_error);
    } else if let Ok(state) = &part.result {
        described.start_offset = state.start_offset;
        described.leader_epoch = state.leader_epoch;
        if let Some(Ok(lag)) = part.lag {
            described.lag = lag;
        }
    }
}

/// Emits the note for a part that has set or deleted a start offset.
fn note_change(cx: &mut Context<'_>, group_id: &str, part: &Part) {
    let (topic_id, index) = part.id;
    let Some(topic) = cx.image.topic_by_id(topic_id) else { return };
    let group = group_id.to_owned();
    let partition = TopicPartition { topic: topic.name.clone(), partition: index };
    match part.operation {
        StateOperation::Initialize { start_offset: NO_START_OFFSET, .. } | StateOperation::Delete => {
            cx.note(Note::OffsetDeleted { group, partition });
        }
        StateOperation::Initialize { start_offset, .. } => {
            cx.note(Note::SharePartitionLoaded { group, partition, leader_epoch: -1, start_offset });
        }
        _ => {}
    }
}
