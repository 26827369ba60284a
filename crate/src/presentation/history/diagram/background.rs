//! Decides which requests and responses are background traffic, which the sequence diagram hides by default.
//!
//! An experiment's `focus` lists the APIs that it is about, and all other APIs are background. So is routine traffic of
//! the listed APIs, such as a fetch that returns nothing or a heartbeat that changes nothing.

use super::frame_row::sim_frame_payload;
use super::{DiagramBuilder, ShareRecords};
use crate::protocol::node::Note;
use crate::protocol::wire::messages::consumer_group_heartbeat::{
    ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse,
};
use crate::protocol::wire::messages::fetch::FetchResponse;
use crate::protocol::wire::messages::heartbeat::HeartbeatResponse;
use crate::protocol::wire::messages::share::fetch::ShareFetchResponse;
use crate::protocol::wire::messages::share::heartbeat::{ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse};
use crate::protocol::wire::{self, ApiKey, Message, RequestFrame};
use crate::simulator::sim::{Events, Frame, FrameDelivery};

/// A request with its response.
#[derive(Clone, Copy)]
pub(super) struct Exchange<'a> {
    pub request: &'a Frame,
    /// `None` until the response has been sent.
    pub response: Option<&'a Frame>,
    /// The run's events, which hold the bytes of both frames.
    pub events: &'a dyn Events,
}

impl Exchange<'_> {
    fn decode_request<M: Message>(self) -> Option<M> {
        RequestFrame::new(sim_frame_payload(self.request, self.events)?)
            .ok()?
            .read()
    }

    fn decode_response<M: Message>(self) -> Option<M> {
        let response = self.response?;
        let payload = sim_frame_payload(response, self.events)?;
        let (_, message) = wire::decode_response(&payload, response.header?.api_version).ok()?;
        Some(message)
    }
}

impl DiagramBuilder {
    pub(super) fn is_background(&self, exchange: Exchange<'_>) -> bool {
        let Some(header) = exchange.request.header else { return false };
        let api = ApiKey(header.api_key);

        // The focus does not apply to clients from outside the experiment, such as console tools.
        let is_of_interest = self.is_external(exchange.request.from)
            || self.is_in_focus(api)
            || related_api(api).is_some_and(|related| self.is_in_focus(related));
        !is_of_interest || self.is_routine(api, exchange)
    }

    pub(super) fn is_in_focus(&self, key: ApiKey) -> bool {
        self.experiment.focus.apis.iter().any(|api| api == key.name())
    }

    fn is_routine(&self, api: ApiKey, exchange: Exchange<'_>) -> bool {
        match api {
            // The replication of user topics is shown, and the replication of internal topics is not.
            ApiKey::FETCH => match replicated_topics(exchange) {
                ReplicatedTopics::AnyUserTopic => false,
                ReplicatedTopics::OnlyInternal => true,
                ReplicatedTopics::None => self.is_idle_fetch(exchange),
            },
            ApiKey::HEARTBEAT => is_idle_classic_heartbeat(exchange),
            ApiKey::CONSUMER_GROUP_HEARTBEAT => is_idle_consumer_group_heartbeat(exchange),
            ApiKey::SHARE_GROUP_HEARTBEAT => is_idle_share_group_heartbeat(exchange),
            ApiKey::SHARE_FETCH => !acknowledges_records(exchange) && is_empty_share_fetch(exchange),
            ApiKey::SHARE_ACKNOWLEDGE => !acknowledges_records(exchange),
            _ => false,
        }
    }

    /// Whether a fetch has returned neither records nor an error.
    fn is_idle_fetch(&self, exchange: Exchange<'_>) -> bool {
        // An experiment that configures long polling needs its empty responses shown.
        let fetcher = exchange.request.from;
        if self.has_setting(fetcher, "fetch.max.wait.ms") || self.has_setting(fetcher, "fetch.min.bytes") {
            return false;
        }

        // A live run (one without an end) hides a waiting fetch, because every follower and consumer always has one.
        let Some(response) = exchange.decode_response::<FetchResponse>() else { return self.is_live };

        // An idle KRaft quorum replicates a no-op record twice a second. A live run ignores those records, unless the
        // experiment is about the quorum.
        let shows_quorum = !self.is_live || self.is_in_focus(ApiKey::VOTE);
        let topics = response.responses.iter();
        let shown = topics.filter(|topic| shows_quorum || topic.topic_id != wire::Uuid::METADATA_TOPIC);
        shown.flat_map(|topic| &topic.partitions).all(|partition| {
            let is_empty = partition
                .records
                .as_ref()
                .is_none_or(|records| records.size_in_bytes() == 0);
            partition.error_code == 0 && is_empty
        })
    }
}

/// The API that also brings `api` into focus. For example, a reader can add a share consumer to any experiment, so an
/// experiment about Fetch shows ShareFetch too.
fn related_api(api: ApiKey) -> Option<ApiKey> {
    match api {
        ApiKey::HEARTBEAT => Some(ApiKey::JOIN_GROUP),
        ApiKey::SHARE_FETCH | ApiKey::SHARE_ACKNOWLEDGE => Some(ApiKey::FETCH),
        ApiKey::SHARE_GROUP_HEARTBEAT => Some(ApiKey::CONSUMER_GROUP_HEARTBEAT),
        _ => None,
    }
}

/// The topics to which a follower appends when a Fetch response arrives.
enum ReplicatedTopics {
    None,
    OnlyInternal,
    AnyUserTopic,
}

fn replicated_topics(fetch: Exchange<'_>) -> ReplicatedTopics {
    let Some(&Frame { outcome: FrameDelivery::Delivered { event, .. }, .. }) = fetch.response else {
        return ReplicatedTopics::None;
    };
    let Some(arrival) = fetch.events.get(event) else { return ReplicatedTopics::None };

    let mut appended = ReplicatedTopics::None;
    for note in arrival.notes() {
        let Note::Appended { partition, .. } = note else { continue };
        if !partition.topic.starts_with("__") {
            return ReplicatedTopics::AnyUserTopic;
        }
        appended = ReplicatedTopics::OnlyInternal;
    }
    appended
}

/// Whether a heartbeat has been answered without an error. An error makes the member rejoin, so it is shown.
fn is_idle_classic_heartbeat(exchange: Exchange<'_>) -> bool {
    exchange
        .decode_response::<HeartbeatResponse>()
        .is_some_and(|response| response.error_code == 0)
}

/// Whether a KIP-848 heartbeat has been answered, neither joins nor leaves, and carries no subscription, assignment or
/// error.
fn is_idle_consumer_group_heartbeat(exchange: Exchange<'_>) -> bool {
    let Some(response) = exchange.decode_response::<ConsumerGroupHeartbeatResponse>() else { return false };
    let Some(request) = exchange.decode_request::<ConsumerGroupHeartbeatRequest>() else { return false };
    let subscribes = request.subscribed_topic_names.is_some() || request.subscribed_topic_regex.is_some();
    let assigns = request.topic_partitions.is_some() || response.assignment.is_some();
    request.member_epoch > 0 && response.error_code == 0 && !subscribes && !assigns
}

/// Like [`is_idle_consumer_group_heartbeat`], but a share group's heartbeat can be idle before it has a response.
fn is_idle_share_group_heartbeat(exchange: Exchange<'_>) -> bool {
    let Some(request) = exchange.decode_request::<ShareGroupHeartbeatRequest>() else { return false };
    let response = exchange.decode_response::<ShareGroupHeartbeatResponse>();
    let is_unchanged = response.is_none_or(|response| response.error_code == 0 && response.assignment.is_none());
    request.member_epoch > 0 && request.subscribed_topic_names.is_none() && is_unchanged
}

fn acknowledges_records(exchange: Exchange<'_>) -> bool {
    sim_frame_payload(exchange.request, exchange.events)
        .and_then(ShareRecords::acknowledged)
        .is_some()
}

/// Whether a ShareFetch has returned neither records nor an error so far.
fn is_empty_share_fetch(exchange: Exchange<'_>) -> bool {
    let Some(response) = exchange.decode_response::<ShareFetchResponse>() else { return true };
    let mut partitions = response.responses.iter().flat_map(|topic| &topic.partitions);
    response.error_code == 0
        && partitions.all(|partition| partition.error_code == 0 && partition.acquired_records.is_empty())
}
