//! Checks a position against the log of a new leader (KIP-320; Kafka's PositionsValidator and OffsetFetcher).
//!
//! A position has the leader epoch of the record before it. OffsetForLeaderEpoch tells where that epoch ends in the
//! leader's log. If it ends before the position, the log was truncated, and the consumer has read records that no
//! longer exist. It then goes back to that offset, or throws if it has no reset policy.

use super::subscription::{FetchState, LATEST_TIMESTAMP, Position, StartCause};
use super::{Consumer, Request};
use crate::basics::ordered::BTreeMap;
use crate::kafka::client::exceptions::topic_authorization;
use crate::kafka::client::group_offsets;
use crate::kafka::client::logger::Logger;
use crate::kafka::client::network::{Completion, SendOptions};
use crate::kafka::client::outbox::Outbox;
use crate::kafka::client::topics;
use crate::protocol::node::{EventId, Exception, InvalidOffset, Note, TopicPartition};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::offset_for_leader_epoch::{
    EpochEndOffset, OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse, OffsetForLeaderPartition,
    OffsetForLeaderTopic,
};

const CONSUMER_REPLICA_ID: i32 = -1;

/// A position, and the epoch of the leader that is asked about it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(in crate::kafka::client) struct Validation {
    pub(super) partition: TopicPartition,
    pub(super) position: Position,
    pub(super) leader_epoch: Option<i32>,
}

impl Consumer {
    /// Sends OffsetForLeaderEpoch for the positions that are new, or whose leader is. Returns whether it has sent any.
    pub(super) fn validate_positions(&mut self, outbox: &mut Outbox<'_>) -> bool {
        let now_ms = outbox.now_ms();
        self.subscription.observe_leaders(&self.network.metadata);

        let mut by_node: BTreeMap<i32, Vec<Validation>> = BTreeMap::new();
        for validation in self.subscription.validations_due(now_ms) {
            match self.network.metadata.leader(&validation.partition) {
                Some(node) => by_node.entry(node).or_default().push(validation),
                None => self.network.metadata.request_update(),
            }
        }

        let mut made_progress = false;
        for (node, validations) in by_node {
            if self.network.ready_or_wake(node, outbox) {
                self.send_validations(node, validations, outbox);
                made_progress = true;
            }
        }
        made_progress
    }

    fn send_validations(&mut self, node: i32, validations: Vec<Validation>, outbox: &mut Outbox<'_>) {
        let mut causes = vec![self.network.metadata.changed_by];
        for Validation { partition, position, .. } in &validations {
            let set_by = self.subscription.get(partition).map(|assigned| assigned.set_by);
            let state = FetchState::AwaitValidation { position: *position, not_before_ms: i64::MIN, in_flight: true };
            self.subscription.set(partition, state, set_by.unwrap_or_default());
            causes.extend(set_by);
        }

        let entries = validations.iter().map(|validation| {
            let entry = OffsetForLeaderPartition {
                partition: validation.partition.partition,
                current_leader_epoch: validation.leader_epoch.unwrap_or(-1),
                leader_epoch: validation.position.offset_epoch.unwrap_or(-1),
                ..Default::default()
            };
            (&validation.partition, entry)
        });
        let topic = |topic, partitions| OffsetForLeaderTopic { topic, partitions, ..Default::default() };
        let body = OffsetForLeaderEpochRequest {
            replica_id: CONSUMER_REPLICA_ID,
            topics: topics::by_topic(entries, topic),
            ..Default::default()
        };

        let options = SendOptions { earlier: &causes, ..SendOptions::to(node) };
        self.network
            .submit(options, Request::Validate(validations), body, outbox);
    }

    pub(super) fn on_validation_response(
        &mut self,
        validations: Vec<Validation>,
        done: &Completion,
        outbox: &mut Outbox<'_>,
    ) {
        let response = done.response::<OffsetForLeaderEpochResponse>();
        let mut truncations = Vec::new();
        for validation in validations {
            // A seek or another new leader has made the response obsolete.
            if !self.subscription.awaits(&validation) {
                continue;
            }

            let Validation { partition, position, .. } = validation;
            match end_of_epoch(&response, &partition) {
                Ok(end) if end.leader_epoch < 0 || end.end_offset < position.offset => {
                    truncations.extend(self.on_truncation(partition, position, end, done.sent_by, outbox));
                }
                // Kafka skips the check on a broker that is too old for it.
                Ok(_) | Err(ErrorCode::UNSUPPORTED_VERSION) => {
                    self.subscription
                        .set(&partition, FetchState::Fetching(position), outbox.event());
                }
                Err(error) => self.retry_validation(&partition, position, error, outbox),
            }
        }

        if !truncations.is_empty() {
            self.failure = Some(truncation_exception(&truncations));
            self.invalid_offsets = truncations;
        }
    }

    fn retry_validation(
        &mut self,
        partition: &TopicPartition,
        position: Position,
        error: ErrorCode,
        outbox: &Outbox<'_>,
    ) {
        if error == ErrorCode::TOPIC_AUTHORIZATION_FAILED {
            self.failure = Some(topic_authorization(&partition.topic));
        }

        let not_before_ms = self.network.retry_at_ms(outbox);
        let state = FetchState::AwaitValidation { position, not_before_ms, in_flight: false };
        self.subscription.set(partition, state, outbox.event());
        self.network.metadata.request_update();
    }

    /// Moves the position into the leader's log. Without a reset policy, returns what the application must be told.
    fn on_truncation(
        &mut self,
        partition: TopicPartition,
        position: Position,
        end: &EpochEndOffset,
        sent_by: EventId,
        outbox: &mut Outbox<'_>,
    ) -> Option<InvalidOffset> {
        let is_epoch_known = end.leader_epoch >= 0 && end.end_offset >= 0;
        let divergent =
            is_epoch_known.then_some(Position { offset: end.end_offset, offset_epoch: Some(end.leader_epoch) });

        let Some(timestamp) = self.reset_timestamp(outbox) else {
            // The partition stays as it is until the application seeks, or until the request's timeout has passed.
            let not_before_ms = outbox
                .now_ms()
                .saturating_add(self.config.connection.request_timeout_ms);
            let state = FetchState::AwaitValidation { position, not_before_ms, in_flight: false };
            self.subscription.set(&partition, state, outbox.event());
            return Some(InvalidOffset {
                partition,
                position: Some(position.offset),
                divergent: divergent.map(Into::into),
            });
        };

        let metadata = &self.network.metadata;
        let name = topics::display(&partition);
        let old = position.describe(&partition, metadata);
        let detected = format!("Truncation detected for partition {name} at offset {old}, resetting offset");

        if let Some(divergent) = divergent {
            let new = divergent.describe(&partition, metadata);
            Logger::SUBSCRIPTION.info(outbox, format_args!("{detected} to the first offset known to diverge {new}"));
            let state = FetchState::Fetching(divergent);
            self.subscription
                .start(&partition, state, StartCause::Truncation, outbox.event());
            outbox.note(&[sent_by], Note::PositionSet { partition, offset: divergent.offset });
        } else {
            Logger::SUBSCRIPTION.info(outbox, format_args!("{detected}"));
            let cause = StartCause::OutOfRange { is_latest: timestamp == LATEST_TIMESTAMP };
            self.subscription
                .start(&partition, FetchState::reset_to(timestamp), cause, outbox.event());
        }
        None
    }
}

fn end_of_epoch<'a>(
    response: &'a Result<OffsetForLeaderEpochResponse, ErrorCode>,
    partition: &TopicPartition,
) -> Result<&'a EpochEndOffset, ErrorCode> {
    let topics = &response.as_ref().map_err(|error| *error)?.topics;
    let end = topics
        .iter()
        .filter(|topic| topic.topic == partition.topic)
        .flat_map(|topic| &topic.partitions)
        .find(|end| end.partition == partition.partition)
        .ok_or(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)?;
    if end.error_code == 0 { Ok(end) } else { Err(ErrorCode(end.error_code)) }
}

fn truncation_exception(truncations: &[InvalidOffset]) -> Exception {
    let divergent = truncations
        .iter()
        .filter_map(|truncation| Some((truncation.partition.clone(), truncation.divergent.clone()?)));
    let offsets = group_offsets::display(&divergent.collect());
    Exception::new("LogTruncationException", format!("Truncated partitions detected with divergent offsets {offsets}"))
}
