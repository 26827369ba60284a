//! Which frames are background traffic, folded unless the reader asks for them.

use super::Telling;
use crate::node::Note;
use crate::sim::{Frame, Outcome};
use crate::wire::messages::consumer_group_heartbeat::{ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse};
use crate::wire::messages::fetch::FetchResponse;
use crate::wire::messages::heartbeat::HeartbeatResponse;
use crate::wire::{self, ApiKey, Message, RequestFrame};

impl Telling<'_> {
    /// APIs outside the experiment's focus, and fetches and heartbeats that change nothing. A request and its response
    /// are folded together.
    pub(super) fn is_background(&self, request: &Frame, response: Option<&Frame>) -> bool {
        let Some(header) = request.header else { return false };
        let in_focus = |key: ApiKey| self.experiment.focus.apis.iter().any(|api| api == key.name());
        match ApiKey(header.api_key) {
            // A failed heartbeat is how a member learns that it must rejoin.
            ApiKey::HEARTBEAT if in_focus(ApiKey::HEARTBEAT) || in_focus(ApiKey::JOIN_GROUP) => {
                self.decode::<HeartbeatResponse>(response).is_some_and(|response| response.error_code == 0)
            }
            key if !in_focus(key) => true,
            ApiKey::FETCH => self.is_idle_fetch(request, response) || self.replicates_internal_topics(response),
            ApiKey::CONSUMER_GROUP_HEARTBEAT => self.is_idle_heartbeat(request, response).unwrap_or(false),
            _ => false,
        }
    }

    fn is_idle_fetch(&self, request: &Frame, response: Option<&Frame>) -> bool {
        // For a consumer that tunes its long poll, empty responses are the point.
        if ["fetch.max.wait.ms", "fetch.min.bytes"].iter().any(|key| self.sets(request.from, key)) {
            return false;
        }
        let Some(response) = self.decode::<FetchResponse>(response) else { return false };
        response.responses.iter().flat_map(|topic| &topic.partitions).all(|partition| {
            partition.error_code == 0 && partition.records.as_ref().is_none_or(|records| records.size_in_bytes() == 0)
        })
    }

    /// Whether a follower appends to internal topics, and to no other, when this Fetch response arrives.
    fn replicates_internal_topics(&self, response: Option<&Frame>) -> bool {
        let Some(Outcome::Delivered { event, .. }) = response.map(|response| response.outcome) else { return false };
        let notes = self.event(event.ordinal).into_iter().flat_map(|event| event.notes());
        let internal = notes.filter_map(|note| match note {
            Note::Appended { partition, .. } => Some(partition.topic.starts_with("__")),
            _ => None,
        });
        internal.reduce(|all, this| all && this).unwrap_or(false)
    }

    /// Whether a KIP-848 heartbeat neither joins nor leaves, and carries no subscription, assignment or error.
    fn is_idle_heartbeat(&self, request: &Frame, response: Option<&Frame>) -> Option<bool> {
        let request: ConsumerGroupHeartbeatRequest = RequestFrame::new(self.payload(request)?).ok()?.read()?;
        let response: ConsumerGroupHeartbeatResponse = self.decode(response)?;
        let subscribes = request.subscribed_topic_names.is_some() || request.subscribed_topic_regex.is_some();
        let assigns = request.topic_partitions.is_some() || response.assignment.is_some();
        Some(request.member_epoch > 0 && response.error_code == 0 && !subscribes && !assigns)
    }

    fn decode<M: Message>(&self, response: Option<&Frame>) -> Option<M> {
        let response = response?;
        Some(wire::decode_response(&self.payload(response)?, response.header?.api_version).ok()?.1)
    }

    /// A frame without its size prefix.
    fn payload(&self, frame: &Frame) -> Option<bytes::Bytes> {
        let bytes = super::sent_bytes(self.event(frame.write.event.ordinal)?, frame.write)?;
        Some(bytes.slice(4.min(bytes.len())..))
    }
}
