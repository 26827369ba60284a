//! The parts of the consumer that the group code borrows for one step: configs, network, assignment and outbox.

use super::GroupRequest;
use crate::kafka::client::config::{ConsumerConfig, GroupConfig};
use crate::kafka::client::consumer::subscription::Subscription;
use crate::kafka::client::coordinator::Coordinator;
use crate::kafka::client::exceptions::{exception, exception_with};
use crate::kafka::client::network::{Network, Request, SendOptions};
use crate::kafka::client::outbox::Outbox;
use crate::protocol::node::{EventId, Exception};
use crate::protocol::wire::{ErrorCode, Message};

pub(in crate::kafka::client::consumer) struct Context<'a, 'o> {
    pub config: &'a GroupConfig,
    pub consumer: &'a ConsumerConfig,
    pub coordinator: &'a mut Coordinator,
    pub network: &'a mut Network,
    pub subscription: &'a mut Subscription,
    pub outbox: &'a mut Outbox<'o>,
    /// The event that led to the current rebalance step: a `subscribe()`, or a response of the coordinator.
    pub cause: EventId,
}

impl Context<'_, '_> {
    /// The time `interval_ms` from now. It is in the future even for an interval of zero.
    pub(crate) fn after(&self, interval_ms: impl Into<i64>) -> i64 {
        self.outbox.now_ms().saturating_add(interval_ms.into().max(1))
    }

    pub(crate) fn retry_at_ms(&self) -> i64 {
        self.network.retry_at_ms(self.outbox)
    }

    /// See [`Network::reached`].
    pub(crate) fn reached(&mut self, at_ms: i64) -> bool {
        self.network.reached(at_ms, self.outbox)
    }

    /// The coordinator's node id, if a request can be sent to it now. Otherwise starts to find it or to connect.
    pub(crate) fn ready_coordinator(&mut self) -> Option<i32> {
        self.coordinator.ready(self.network, self.outbox)
    }

    /// Like `ready_coordinator`, for a request that must not be sent before `at_ms`.
    pub(crate) fn ready_coordinator_not_before(&mut self, at_ms: i64) -> Option<i32> {
        if self.reached(at_ms) { self.ready_coordinator() } else { None }
    }

    pub(crate) fn send(&mut self, options: SendOptions<'_>, request: GroupRequest, body: impl Message) {
        self.network
            .submit(options, Request::Group(request), body, self.outbox);
    }

    /// What a call throws for an error of the coordinator that is not retried. Kafka reports any but the `expected`
    /// ones as a KafkaException, whose message has `source`.
    pub(crate) fn fatal_exception(&self, error: ErrorCode, expected: &[ErrorCode], source: &str) -> Exception {
        if error == ErrorCode::GROUP_AUTHORIZATION_FAILED {
            return exception_with(error, Some(&format!("Not authorized to access group: {}", self.config.group_id)));
        }
        if expected.contains(&error) {
            return exception(error);
        }
        Exception::new("KafkaException", format!("Unexpected error {source}: {}", error.message()))
    }

    pub(crate) fn rack(&self) -> Option<String> {
        Some(self.consumer.client_rack.clone()).filter(|rack| !rack.is_empty())
    }
}
