//! Hosts the group, transaction and share coordinators: gives them their partitions, and carries their requests between
//! brokers.

mod broker_queues;
mod call;
mod internal_topic;
mod lag_channel;
mod marker_channel;
mod persister;
mod service;
mod state_requests;
mod verification_channel;

use std::collections::VecDeque;

pub(crate) use self::call::{Call, Part, error_code};
pub(crate) use self::internal_topic::InternalTopic;
pub(crate) use self::persister::Persister;
pub(crate) use self::service::{Caller, Host};

use self::broker_queues::BrokerQueues;
use self::lag_channel::LagQuery;
use self::service::Service;
use self::verification_channel::Verification;
use super::Broker;
use super::controller_client::ControllerCall;
use super::metadata_cache::MetadataCache;
use crate::kafka::coordinator::Runtime;
use crate::kafka::coordinator::group::{self, GroupShard};
use crate::kafka::coordinator::share::ShareShard;
use crate::kafka::coordinator::transaction::{Marker, Shared, TransactionShard};
use crate::kafka::network::Context;
use crate::kafka::network::peers::{Channel, PeerResponse, Peers};
use crate::protocol::config::{ServerConfig, broker_key};
use crate::protocol::node::{Duration, EffectKind, Instant, Rng, SliceToken, earliest};
use crate::protocol::wire::messages::broker_lifecycle::{AllocateProducerIdsRequest, AllocateProducerIdsResponse};
use crate::protocol::wire::{Message, decode_response};

#[derive(Clone)]
pub(crate) struct Coordinators {
    pub groups: Service<GroupShard>,
    pub transactions: Service<TransactionShard>,
    pub shares: Service<ShareShard>,
    /// Sends share state operations to the share coordinator, on this or another broker.
    pub persister: Persister,
    /// Responses from other brokers. They wait here until the replica events are handled.
    pub peer_responses: VecDeque<PeerResponse>,
    /// Topics or configs have changed since the coordinators were last notified.
    pub(super) is_metadata_changed: bool,
    /// The transaction markers to send, by partition leader.
    markers: BrokerQueues<Marker>,
    /// The AddPartitionsToTxn operations to send, by transaction coordinator.
    verifications: BrokerQueues<Verification>,
    /// The requests for the latest offset of a share partition, by partition leader.
    lag_queries: BrokerQueues<LagQuery>,
    /// Whether a slice that continues loading the shards has been requested and has not run yet.
    is_load_scheduled: bool,
}

impl Coordinators {
    pub(super) fn new(config: &ServerConfig, rng: &Rng) -> Self {
        let commit_timeout = config.get(broker_key!("offsets.commit.timeout.ms" as Duration));
        let groups = Runtime::new(group::Shared::new(config), commit_timeout, rng.fork("groups"));
        let transactions = Runtime::new(Shared::default(), request_timeout(config), rng.fork("transactions"));
        let write_timeout = config.get(broker_key!("share.coordinator.write.timeout.ms" as Duration));

        Coordinators {
            groups: Service::new(InternalTopic::ConsumerOffsets, groups),
            transactions: Service::new(InternalTopic::TransactionState, transactions),
            shares: Service::new(InternalTopic::ShareGroupState, Runtime::new((), write_timeout, rng.fork("shares"))),
            persister: Persister::new(),
            peer_responses: VecDeque::new(),
            is_metadata_changed: false,
            markers: BrokerQueues::new(),
            verifications: BrokerQueues::new(),
            lag_queries: BrokerQueues::new(),
            is_load_scheduled: false,
        }
    }

    pub(super) fn next_timeout(&self) -> Option<Instant> {
        earliest(&[
            self.groups.runtime.next_timeout(),
            self.transactions.runtime.next_timeout(),
            self.shares.runtime.next_timeout(),
            self.persister.next_timeout(),
        ])
    }

    pub(super) fn tick(&mut self, cx: &mut Context<'_>, host: &mut Host<'_>) {
        self.groups.drive(cx, host, Runtime::tick);
        self.transactions.drive(cx, host, Runtime::tick);
        self.shares.drive(cx, host, Runtime::tick);
        self.persister.tick(cx.now());
    }

    /// Applies leadership, high-watermark and metadata changes. Called before each request, so that no shard acts on
    /// stale leadership.
    pub(crate) fn handle_events(&mut self, cx: &mut Context<'_>, host: &mut Host<'_>) {
        loop {
            if let Some(event) = host.replicas.next_event() {
                self.groups.on_replica_event(cx, host, &event);
                self.transactions.on_replica_event(cx, host, &event);
                self.shares.on_replica_event(cx, host, &event);
            } else if std::mem::take(&mut self.is_metadata_changed) {
                self.groups.drive(cx, host, Runtime::on_metadata_update);
                self.shares.drive(cx, host, Runtime::on_metadata_update);
            } else {
                break;
            }
        }

        let is_loading = self.groups.runtime.next_load().is_some()
            || self.transactions.runtime.next_load().is_some()
            || self.shares.runtime.next_load().is_some();
        if is_loading && !self.is_load_scheduled {
            self.is_load_scheduled = true;
            cx.out.emit(EffectKind::Slice(SliceToken::LOAD_COORDINATOR));
        }
    }

    pub(crate) fn continue_loading(&mut self, cx: &mut Context<'_>, host: &mut Host<'_>) {
        self.is_load_scheduled = false;
        self.groups.continue_loading(cx, host);
        self.transactions.continue_loading(cx, host);
        self.shares.continue_loading(cx, host);
    }

    pub(super) fn on_producer_ids(&mut self, response: Option<AllocateProducerIdsResponse>) {
        let block = response.filter(|response| response.error_code == 0).map(|response| {
            let start = response.producer_id_start;
            start..start.saturating_add(i64::from(response.producer_id_len))
        });
        self.transactions.runtime.shared.producer_ids.on_allocated(block);
    }
}

impl Broker {
    /// The coordinators, and the parts of the broker that they use.
    pub(crate) fn coordinators_with_host(&mut self) -> (&mut Coordinators, Host<'_>) {
        let Broker { coordinators, metadata, replicas, connections, .. } = self;
        (coordinators, Host { metadata, replicas, connections })
    }

    /// Sends or receives one message between a coordinator and another component. Returns false if there was none.
    pub(super) fn advance_coordinators(&mut self, cx: &mut Context<'_>, peers: &mut Peers) -> bool {
        if let Some(PeerResponse { channel, response, cause, .. }) = self.coordinators.peer_responses.pop_front() {
            let cx = &mut cx.because([cause]);
            match channel {
                Channel::Markers(broker) => self.on_marker_response(cx, broker, decode(response)),
                Channel::Verification(broker) => self.on_verification_response(cx, broker, decode(response)),
                Channel::ShareState(broker) => self.on_state_response(cx, broker, response),
                Channel::LatestOffsets(broker) => self.on_latest_offsets(cx, broker, decode(response)),
                Channel::Quorum(_) | Channel::Controller(..) | Channel::Replicas(_) => {}
            }
            return true;
        }

        let producer_ids = &mut self.coordinators.transactions.runtime.shared.producer_ids;
        if producer_ids.begin_allocation() {
            let body = AllocateProducerIdsRequest {
                broker_id: self.metadata.config.node_id,
                broker_epoch: self.replicas.broker_epoch,
                ..Default::default()
            };
            self.controller.call(&body, ControllerCall::ProducerIds, cx.event());
            return true;
        }

        self.advance_markers(cx, peers)
            || self.advance_verifications(cx, peers)
            || self.advance_persister(cx, peers)
            || self.advance_lag_queries(cx, peers)
    }
}

fn request_timeout(config: &ServerConfig) -> Duration {
    config.get(broker_key!("request.timeout.ms" as Duration))
}

/// Sends a request to another broker. Returns false if that broker has no address.
fn send<M: Message>(
    cx: &mut Context<'_>,
    peers: &mut Peers,
    metadata: &MetadataCache,
    channel: fn(i32) -> Channel,
    broker: i32,
    body: &M,
) -> bool {
    let Some(address) = metadata.inter_broker_address(broker) else { return false };
    peers.send(&mut cx.out, channel(broker), &address, M::SCHEMA.last_version, body, request_timeout(&metadata.config));
    true
}

/// The response to a request made by [`send`].
fn decode<M: Message>(frame: Option<bytes::Bytes>) -> Option<M> {
    decode_response(&frame?, M::SCHEMA.last_version)
        .ok()
        .map(|(_, body)| body)
}
