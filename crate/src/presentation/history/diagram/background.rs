//! Decides which frames are background traffic, which the sequence diagram hides by default.
//!
//! An experiment's `focus` lists the APIs that it is about. Exchanges of other APIs are background, and so are fetches
//! and heartbeats that change nothing. An *exchange* is a request with its response. A *live* run is one without an
//! end, as in the playground.

use super::frames::payload;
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

impl DiagramBuilder {
    /// Whether an exchange is background traffic. `response` is `None` until the response has been sent.
    ///
    /// Every API counts as in focus for a console tool or a real client. Of the APIs in focus, these exchanges are
    /// background: fetches and heartbeats that change nothing, and fetches that only replicate internal topics.
    pub(super) fn is_background(&self, request: &Frame, response: Option<&Frame>, events: &dyn Events) -> bool {
        let Some(header) = request.header else { return false };
        let is_from_tool = self.is_terminal(request.from);
        let in_focus = |key: ApiKey| is_from_tool || self.is_in_focus(key);
        // The first three arms are for APIs that also count as in focus when a related API is.
        match ApiKey(header.api_key) {
            // A heartbeat error makes the member rejoin, so it is shown.
            ApiKey::HEARTBEAT if in_focus(ApiKey::HEARTBEAT) || in_focus(ApiKey::JOIN_GROUP) => {
                decode::<HeartbeatResponse>(response, events).is_some_and(|response| response.error_code == 0)
            }
            // A reader can add a share consumer to any experiment, so a focus on fetches includes its requests.
            key @ (ApiKey::SHARE_FETCH | ApiKey::SHARE_ACKNOWLEDGE) if in_focus(key) || in_focus(ApiKey::FETCH) => {
                let is_acknowledging = payload(request, events)
                    .and_then(ShareRecords::acknowledged)
                    .is_some();
                !is_acknowledging && !acquires_or_fails(key, response, events)
            }
            key @ ApiKey::SHARE_GROUP_HEARTBEAT if in_focus(key) || in_focus(ApiKey::CONSUMER_GROUP_HEARTBEAT) => {
                is_idle_share_heartbeat(request, response, events).unwrap_or(false)
            }
            key if !in_focus(key) => true,
            // A fetch whose response makes a follower append is judged by the topics. Any other is judged by its
            // response.
            ApiKey::FETCH => match appended_topics(response, events) {
                AppendedTopics::None => self.is_idle_fetch(request, response, events),
                AppendedTopics::OnlyInternal => true,
                AppendedTopics::AnyUserTopic => false,
            },
            ApiKey::CONSUMER_GROUP_HEARTBEAT => is_idle_heartbeat(request, response, events).unwrap_or(false),
            _ => false,
        }
    }

    pub(super) fn is_in_focus(&self, key: ApiKey) -> bool {
        self.experiment.focus.apis.iter().any(|api| api == key.name())
    }

    /// Whether a fetch is routine. In general, that is one that has returned neither records nor an error.
    fn is_idle_fetch(&self, request: &Frame, response: Option<&Frame>, events: &dyn Events) -> bool {
        // An experiment that configures long polling needs its empty responses shown.
        if self.has_setting(request.from, "fetch.max.wait.ms") || self.has_setting(request.from, "fetch.min.bytes") {
            return false;
        }

        // A fetch without a response yet is hidden in a live run, where every follower and consumer always has one
        // waiting.
        let Some(response) = decode::<FetchResponse>(response, events) else { return self.is_live };

        // An idle quorum replicates a no-op record twice a second. A live run ignores those records, unless the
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

/// The topics to which a follower appends when a Fetch response arrives.
enum AppendedTopics {
    None,
    OnlyInternal,
    AnyUserTopic,
}

fn appended_topics(response: Option<&Frame>, events: &dyn Events) -> AppendedTopics {
    let Some(&Frame { outcome: FrameDelivery::Delivered { event, .. }, .. }) = response else {
        return AppendedTopics::None;
    };
    let Some(arrival) = events.get(event) else { return AppendedTopics::None };

    let mut appended = AppendedTopics::None;
    for note in arrival.notes() {
        let Note::Appended { partition, .. } = note else { continue };
        if !partition.topic.starts_with("__") {
            return AppendedTopics::AnyUserTopic;
        }
        appended = AppendedTopics::OnlyInternal;
    }
    appended
}

/// Whether this is the response to a ShareFetch, and has acquired records or an error.
fn acquires_or_fails(api: ApiKey, response: Option<&Frame>, events: &dyn Events) -> bool {
    api == ApiKey::SHARE_FETCH && decode(response, events).is_some_and(|response| !is_empty_share_fetch(&response))
}

/// Whether a KIP-848 heartbeat neither joins nor leaves, and carries no subscription, assignment or error. Returns
/// `None` if it has no response yet, or cannot be decoded.
fn is_idle_heartbeat(request: &Frame, response: Option<&Frame>, events: &dyn Events) -> Option<bool> {
    let response: ConsumerGroupHeartbeatResponse = decode(response, events)?;
    let request: ConsumerGroupHeartbeatRequest = RequestFrame::new(payload(request, events)?).ok()?.read()?;
    let subscribes = request.subscribed_topic_names.is_some() || request.subscribed_topic_regex.is_some();
    let assigns = request.topic_partitions.is_some() || response.assignment.is_some();
    Some(request.member_epoch > 0 && response.error_code == 0 && !subscribes && !assigns)
}

/// Like [`is_idle_heartbeat`], but a share group's heartbeat counts as idle while it has no response.
fn is_idle_share_heartbeat(request: &Frame, response: Option<&Frame>, events: &dyn Events) -> Option<bool> {
    let request: ShareGroupHeartbeatRequest = RequestFrame::new(payload(request, events)?).ok()?.read()?;
    let response: Option<ShareGroupHeartbeatResponse> = decode(response, events);
    let is_unchanged = response.is_none_or(|response| response.error_code == 0 && response.assignment.is_none());
    Some(request.member_epoch > 0 && request.subscribed_topic_names.is_none() && is_unchanged)
}

fn is_empty_share_fetch(response: &ShareFetchResponse) -> bool {
    let mut partitions = response.responses.iter().flat_map(|topic| &topic.partitions);
    response.error_code == 0
        && partitions.all(|partition| partition.error_code == 0 && partition.acquired_records.is_empty())
}

fn decode<M: Message>(response: Option<&Frame>, events: &dyn Events) -> Option<M> {
    let response = response?;
    let (_, message) = wire::decode_response(&payload(response, events)?, response.header?.api_version).ok()?;
    Some(message)
}
