//! `partitionsFor()` and `listTopics()` (Kafka's TopicMetadataFetcher). Their requests bypass the metadata cache.

use super::Consumer;
use crate::kafka::client::exceptions::{exception, timeout, topic_authorization};
use crate::kafka::client::metadata::describe_response;
use crate::kafka::client::network::{Completion, Request, SendOptions};
use crate::kafka::client::outbox::Outbox;
use crate::protocol::node::{CallId, EventId, Exception, Reply};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::metadata::{MetadataRequest, MetadataRequestTopic, MetadataResponse};

#[derive(Debug, Clone)]
pub(super) struct MetadataCall {
    pub call: CallId,
    /// The topic to describe, or `None` for all topics.
    topic: Option<String>,
    in_flight: bool,
    not_before_ms: i64,
    deadline_ms: i64,
    called_by: EventId,
}

impl Consumer {
    /// Starts the call, or returns its reply at once if the topic is in the cache.
    pub(super) fn start_metadata_call(
        &mut self,
        call: CallId,
        topic: Option<String>,
        timeout_ms: i64,
        outbox: &Outbox<'_>,
    ) -> Option<Reply> {
        if let Some(topic) = &topic
            && self.network.metadata.partition_count(topic).is_some()
        {
            return Some(Reply::Metadata(self.network.metadata.describe()));
        }

        let deadline_ms = outbox.now_ms().saturating_add(timeout_ms);
        let called_by = outbox.event();
        let waiting = MetadataCall { call, topic, in_flight: false, not_before_ms: i64::MIN, deadline_ms, called_by };
        self.metadata_calls.push(waiting);
        None
    }

    /// Fails the calls that have timed out, and sends the requests that are due. Returns whether one was sent.
    pub(super) fn advance_metadata_calls(&mut self, outbox: &mut Outbox<'_>) -> bool {
        let network = &mut self.network;
        let mut made_progress = false;
        self.metadata_calls.retain_mut(|waiting| {
            if network.reached(waiting.deadline_ms, outbox) {
                let failure = timeout("Timeout expired while fetching topic metadata".to_owned());
                outbox.reply(&[waiting.called_by], waiting.call, Reply::Failed(failure));
                return false;
            }

            if waiting.in_flight || !network.reached(waiting.not_before_ms, outbox) {
                return true;
            }
            match network.least_loaded_node(outbox.now_ms()) {
                Some(node) if network.ready_or_wake(node, outbox) => {
                    let named = |name| vec![MetadataRequestTopic { name: Some(name), ..Default::default() }];
                    let request = MetadataRequest {
                        topics: waiting.topic.clone().map(named),
                        allow_auto_topic_creation: self.config.allow_auto_create_topics,
                        ..Default::default()
                    };
                    let options = SendOptions { earlier: &[waiting.called_by], ..SendOptions::to(node) };
                    network.submit(options, Request::TopicMetadata(waiting.call), request, outbox);
                    waiting.in_flight = true;
                    made_progress = true;
                }
                Some(_) => {}
                None => network.wake_at(Some(network.retry_at_ms(outbox))),
            }
            true
        });
        made_progress
    }

    pub(super) fn on_metadata_response(&mut self, call: CallId, done: &Completion, outbox: &mut Outbox<'_>) {
        let Some(index) = self.metadata_calls.iter().position(|waiting| waiting.call == call) else { return };
        let waiting = self.metadata_calls.remove(index);

        match reply_for(done) {
            Some(reply) => outbox.reply(&[waiting.called_by, done.sent_by], call, reply),
            None => {
                let not_before_ms = self.network.retry_at_ms(outbox);
                self.metadata_calls
                    .push(MetadataCall { in_flight: false, not_before_ms, ..waiting });
            }
        }
    }
}

/// The call's reply, or `None` if the request must be retried. An unknown topic is omitted.
fn reply_for(done: &Completion) -> Option<Reply> {
    let response: MetadataResponse = done.response().ok()?;
    for topic in &response.topics {
        let name = topic.name.as_deref().unwrap_or_default();
        let failure = match ErrorCode(topic.error_code) {
            ErrorCode::NONE | ErrorCode::UNKNOWN_TOPIC_OR_PARTITION => continue,
            ErrorCode::TOPIC_AUTHORIZATION_FAILED => topic_authorization(name),
            ErrorCode::INVALID_TOPIC_EXCEPTION => {
                Exception::new("InvalidTopicException", format!("Topic '{name}' is invalid"))
            }
            error if error.is_retriable() => return None,
            error => Exception::new("KafkaException", format!("Unexpected error fetching metadata for topic {name}"))
                .caused_by(exception(error)),
        };
        return Some(Reply::Failed(failure));
    }
    Some(Reply::Metadata(describe_response(&response)))
}
