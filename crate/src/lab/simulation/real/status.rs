//! Requests the topics and groups of a native broker, with Metadata and ListGroups. The lab needs this because it can
//! read only a simulated broker's state directly.

use bytes::Bytes;

use crate::lab::simulation::TopicSummary;
use crate::protocol::wire::frame::without_prefix;
use crate::protocol::wire::messages::list_groups::{ListGroupsRequest, ListGroupsResponse, ListedGroup};
use crate::protocol::wire::messages::metadata::{MetadataRequest, MetadataResponse};
use crate::protocol::wire::{Message, RequestHeader, decode_response, encode_request};

#[derive(Clone, Default)]
pub(in crate::lab::simulation) struct Status {
    pub topics: Vec<TopicSummary>,
    /// The groups that the broker coordinates and that have members.
    pub active_groups: Vec<ListedGroup>,
}

/// Encodes a request. Its API key serves as the correlation id, by which [`response`] recognizes the response.
fn request<M: Message>(body: &M) -> Vec<Bytes> {
    let key = M::SCHEMA.kind.key();
    let header = RequestHeader {
        request_api_key: key,
        request_api_version: M::SCHEMA.last_version,
        correlation_id: key.into(),
        ..Default::default()
    };
    encode_request(&header, body)
        .unwrap_or_default()
        .iter()
        .flat_map(|chunk| chunk.to_bytes())
        .collect()
}

fn response<M: Message>(frame: &Bytes) -> Option<M> {
    let (correlation_id, body) = decode_response(&without_prefix(frame), M::SCHEMA.last_version).ok()?;
    (correlation_id == i32::from(M::SCHEMA.kind.key())).then_some(body)
}

impl Status {
    pub(crate) fn requests() -> impl Iterator<Item = Bytes> {
        let all_topics = MetadataRequest { topics: None, ..Default::default() };
        request(&all_topics)
            .into_iter()
            .chain(request(&ListGroupsRequest::default()))
    }

    pub(crate) fn update(&mut self, frame: &Bytes) {
        if let Some(ListGroupsResponse { mut groups, .. }) = response(frame) {
            groups.retain(|group| !["Empty", "Dead"].contains(&group.group_state.as_str()));
            self.active_groups = groups;
        } else if let Some(MetadataResponse { topics, .. }) = response(frame) {
            let summaries = topics.iter().map(|topic| TopicSummary {
                name: topic.name.clone().unwrap_or_default(),
                partitions: topic.partitions.len() as i32,
                replication_factor: topic
                    .partitions
                    .first()
                    .map_or(0, |first| first.replica_nodes.len() as i16),
                config: Vec::new(),
                id: None,
            });
            self.topics = summaries.collect();
        }
    }
}
