//! Delivers the transaction coordinator's markers to partition leaders (`TransactionMarkerChannelManager`). Every
//! result goes back to the coordinator, which decides what to retry.

use super::send;
use crate::basics::ordered::BTreeMap;
use crate::kafka::broker::Broker;
use crate::kafka::broker::api::write_txn_markers::MarkerSource;
use crate::kafka::coordinator::transaction::{Marker, by_topic};
use crate::kafka::network::Context;
use crate::kafka::network::peers::{Channel, Peers};
use crate::protocol::node::TopicPartition;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::write_txn_markers::{
    WritableTxnMarker, WritableTxnMarkerTopic, WriteTxnMarkersRequest, WriteTxnMarkersResponse,
};

impl Broker {
    /// Does one step: handles a local response, routes a new marker, or sends a batch. Returns false if there is none.
    pub(super) fn advance_markers(&mut self, cx: &mut Context<'_>, peers: &mut Peers) -> bool {
        let local = self.metadata.config.node_id;
        if let Some(response) = self.marker_responses.pop_front() {
            self.on_marker_response(cx, local, Some(response));
        } else if let Some(marker) = self.coordinators.transactions.runtime.shared.markers.pop_front() {
            self.route_marker(cx, marker);
        } else if let Some((broker, markers)) = self.coordinators.markers.next_batch(|marker| marker.producer.id) {
            let cx = &mut cx.because(markers.iter().map(|marker| marker.cause));
            let body = WriteTxnMarkersRequest { markers: markers.iter().map(writable).collect(), ..Default::default() };
            if broker == local {
                self.marker_handler().handle(cx, MarkerSource::Local, &body);
            } else if !send(cx, peers, &self.metadata, Channel::Markers, broker, &body) {
                self.on_marker_response(cx, broker, None);
            }
        } else {
            return false;
        }
        true
    }

    /// Splits a marker by the leaders of its partitions, and queues each part.
    fn route_marker(&mut self, cx: &mut Context<'_>, mut marker: Marker) {
        let mut by_leader = BTreeMap::<_, Vec<_>>::new();
        for partition in std::mem::take(&mut marker.partitions) {
            by_leader
                .entry(self.metadata.leader(&partition.topic, partition.partition))
                .or_default()
                .push(partition);
        }

        for (leader, partitions) in by_leader {
            let mut marker = marker.clone();
            marker.partitions = partitions;
            match leader {
                Ok(broker) => self.coordinators.markers.push(broker, marker),
                // A deleted partition needs no marker.
                Err(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION) => self.report_marker(cx, marker, |_| ErrorCode::NONE),
                Err(error) => self.report_marker(cx, marker, |_| error),
            }
        }
    }

    pub(super) fn on_marker_response(
        &mut self,
        cx: &mut Context<'_>,
        broker: i32,
        response: Option<WriteTxnMarkersResponse>,
    ) {
        let mut errors = BTreeMap::new();
        for marker in response.iter().flat_map(|response| &response.markers) {
            for topic in &marker.topics {
                for partition in &topic.partitions {
                    errors.insert(
                        (marker.producer_id, &topic.name, partition.partition_index),
                        ErrorCode(partition.error_code),
                    );
                }
            }
        }

        for marker in self.coordinators.markers.finish(broker, response.is_some()) {
            let id = marker.producer.id;
            self.report_marker(cx, marker, |partition| {
                errors
                    .get(&(id, &partition.topic, partition.partition))
                    .copied()
                    .unwrap_or(ErrorCode::NETWORK_EXCEPTION)
            });
        }
    }

    fn report_marker(&mut self, cx: &mut Context<'_>, marker: Marker, error_of: impl Fn(&TopicPartition) -> ErrorCode) {
        let (coordinators, mut host) = self.coordinators_with_host();
        let shard = marker.shard;
        let cause = marker.cause;
        let task = marker.into_result(error_of);
        coordinators
            .transactions
            .drive(cx, &mut host, |runtime, env| runtime.run(env, shard, cause, task));
    }
}

fn writable(marker: &Marker) -> WritableTxnMarker {
    WritableTxnMarker {
        producer_id: marker.producer.id,
        producer_epoch: marker.producer.epoch,
        transaction_result: marker.commit,
        coordinator_epoch: marker.coordinator_epoch,
        transaction_version: i8::try_from(marker.transaction_version).unwrap_or(i8::MAX),
        topics: by_topic(&marker.partitions, |name, partition_indexes| WritableTxnMarkerTopic {
            name,
            partition_indexes,
            ..Default::default()
        }),
        ..Default::default()
    }
}
