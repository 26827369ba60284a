//! WriteTxnMarkers: appends commit and abort markers, and responds once they are replicated
//! (`KafkaApis.handleWriteTxnMarkersRequest`).

use std::collections::VecDeque;

use crate::basics::ordered::BTreeMap;
use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::kafka::broker::replica::{PartitionKey, ReplicaManager, TxnMarker, Wait};
use crate::kafka::network::Context;
use crate::kafka::network::connections::{Connections, RequestId};
use crate::protocol::config::broker_key;
use crate::protocol::node::{Duration, EventId};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::write_txn_markers::{
    WritableTxnMarker, WritableTxnMarkerPartitionResult, WritableTxnMarkerResult, WritableTxnMarkerTopicResult,
    WriteTxnMarkersRequest, WriteTxnMarkersResponse,
};

use super::delayed::Delayed;

/// Where the response goes.
#[derive(Debug, Clone, Copy)]
pub(crate) enum MarkerSource {
    Remote(RequestId),
    /// The transaction coordinator of this broker.
    Local,
}

/// A WriteTxnMarkers that waits for the ISR.
#[derive(Debug, Clone)]
pub(crate) struct DelayedMarkers {
    source: MarkerSource,
    /// The result of each marker, by producer id, topic and partition.
    results: BTreeMap<i64, BTreeMap<String, BTreeMap<i32, MarkerResult>>>,
    causes: Vec<EventId>,
}

#[derive(Debug, Clone, Copy)]
enum MarkerResult {
    Replicating { key: PartitionKey, end_offset: i64 },
    Complete(ErrorCode),
}

/// The parts of the broker that WriteTxnMarkers needs.
pub(crate) struct MarkerHandler<'a> {
    pub metadata: &'a MetadataCache,
    pub replicas: &'a mut ReplicaManager,
    pub connections: &'a mut Connections,
    pub local_responses: &'a mut VecDeque<WriteTxnMarkersResponse>,
}

impl MarkerHandler<'_> {
    pub(crate) fn handle(&mut self, cx: &mut Context<'_>, source: MarkerSource, body: &WriteTxnMarkersRequest) {
        let mut markers = DelayedMarkers { source, results: BTreeMap::new(), causes: vec![cx.event()] };
        let mut partitions = Vec::new();
        for marker in &body.markers {
            for topic in &marker.topics {
                for index in &topic.partition_indexes {
                    let result = self
                        .append(cx, marker, &topic.name, *index)
                        .unwrap_or_else(MarkerResult::Complete);
                    if let MarkerResult::Replicating { key, .. } = result {
                        partitions.push(key);
                    }
                    let topics = markers.results.entry(marker.producer_id).or_default();
                    topics.entry(topic.name.clone()).or_default().insert(*index, result);
                }
            }
        }

        if let Some(markers) = self.try_complete(cx, markers) {
            let timeout = self
                .metadata
                .config
                .get(broker_key!("request.timeout.ms" as Duration));
            let deadline = cx.now() + timeout;
            let conn = match source {
                MarkerSource::Remote(request) => Some(request.conn),
                MarkerSource::Local => None,
            };
            self.replicas
                .purgatory
                .add(Wait { partitions, deadline, conn }, Delayed::Markers(markers));
        }
    }

    fn append(
        &mut self,
        cx: &mut Context<'_>,
        marker: &WritableTxnMarker,
        topic: &str,
        index: i32,
    ) -> Result<MarkerResult, ErrorCode> {
        let key = self.metadata.partition_key(topic, index)?;
        if self.replicas.partition(key).is_err() {
            return Err(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION);
        }

        let marker = TxnMarker {
            producer_id: marker.producer_id,
            producer_epoch: marker.producer_epoch,
            coordinator_epoch: marker.coordinator_epoch,
            commit: marker.transaction_result,
            transaction_version: marker.transaction_version,
        };
        let appended = self.replicas.append_marker(cx, &self.metadata.image, key, marker)?;
        Ok(MarkerResult::Replicating { key, end_offset: appended.last_offset + 1 })
    }

    /// Responds if all markers are done. Returns the operation if it must keep waiting.
    pub(crate) fn try_complete(&mut self, cx: &mut Context<'_>, mut markers: DelayedMarkers) -> Option<DelayedMarkers> {
        let mut is_waiting = false;
        for result in markers
            .results
            .values_mut()
            .flat_map(BTreeMap::values_mut)
            .flat_map(BTreeMap::values_mut)
        {
            let MarkerResult::Replicating { key, end_offset } = *result else { continue };
            match self.replicas.replication_result(key, end_offset, &mut markers.causes) {
                Some(error) => *result = MarkerResult::Complete(error),
                None => is_waiting = true,
            }
        }

        if is_waiting {
            return Some(markers);
        }
        self.complete(cx, markers);
        None
    }

    /// Responds. Markers that are not replicated yet get REQUEST_TIMED_OUT.
    pub(crate) fn complete(&mut self, cx: &mut Context<'_>, markers: DelayedMarkers) {
        let results = markers
            .results
            .into_iter()
            .map(|(producer_id, topics)| WritableTxnMarkerResult {
                producer_id,
                topics: topics.into_iter().map(topic_result).collect(),
                ..Default::default()
            });
        let response = WriteTxnMarkersResponse { markers: results.collect(), ..Default::default() };

        match markers.source {
            MarkerSource::Remote(request) => {
                self.connections
                    .respond(&mut cx.because(markers.causes), request, &response)
            }
            MarkerSource::Local => self.local_responses.push_back(response),
        }
    }
}

fn topic_result((name, results): (String, BTreeMap<i32, MarkerResult>)) -> WritableTxnMarkerTopicResult {
    let partitions = results.into_iter().map(|(partition_index, result)| {
        let error = match result {
            MarkerResult::Complete(error) => error,
            MarkerResult::Replicating { .. } => ErrorCode::REQUEST_TIMED_OUT,
        };
        WritableTxnMarkerPartitionResult { partition_index, error_code: error.0, ..Default::default() }
    });
    WritableTxnMarkerTopicResult { name, partitions: partitions.collect(), ..Default::default() }
}
