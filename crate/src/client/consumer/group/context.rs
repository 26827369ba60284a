//! What the parts of a group borrow from the consumer.

use super::GroupRequest;
use crate::client::config::{ConsumerConfig, GroupConfig};
use crate::client::consumer::subscription::Subscription;
use crate::client::coordinator::Coordinator;
use crate::client::network::{Network, Request, Sent};
use crate::client::outbox::Outbox;
use crate::node::EventId;
use crate::wire::Message;

pub(in crate::client::consumer) struct Context<'a, 'o> {
    pub config: &'a GroupConfig,
    pub consumer: &'a ConsumerConfig,
    pub coordinator: &'a mut Coordinator,
    pub network: &'a mut Network,
    pub subscription: &'a mut Subscription,
    pub outbox: &'a mut Outbox<'o>,
    /// The subscription or membership response that led to the current rebalance step.
    pub cause: EventId,
}

impl Context<'_, '_> {
    /// The time `interval_ms` from now. It is in the future even for an interval of zero.
    pub fn after(&self, interval_ms: impl Into<i64>) -> i64 {
        self.outbox.now_ms().saturating_add(interval_ms.into().max(1))
    }

    pub fn retry_at_ms(&self) -> i64 {
        self.network.retry_at_ms(self.outbox)
    }

    /// See [`Network::reached`].
    pub fn reached(&mut self, at_ms: i64) -> bool {
        self.network.reached(at_ms, self.outbox)
    }

    /// The coordinator, if `at_ms` has been reached and a request can be sent.
    pub fn coordinator_from(&mut self, at_ms: i64) -> Option<i32> {
        if self.reached(at_ms) { self.coordinator.ready(self.network, self.outbox) } else { None }
    }

    pub fn send(&mut self, sent: Sent<'_>, request: GroupRequest, body: impl Message) {
        self.network.submit(sent, Request::Group(request), body, self.outbox);
    }

    pub fn rack(&self) -> Option<String> {
        Some(self.consumer.client_rack.clone()).filter(|rack| !rack.is_empty())
    }
}
