//! Script steps that change something.

use steplog::record::{BatchBuilder, ProducerIdentity};
use steplog::wire::Records;
use steplog::wire::messages::add_offsets_to_txn::*;
use steplog::wire::messages::add_partitions_to_txn::*;
use steplog::wire::messages::administration::update_features::*;
use steplog::wire::messages::configs::*;
use steplog::wire::messages::delete_records::*;
use steplog::wire::messages::end_txn::*;
use steplog::wire::messages::init_producer_id::*;
use steplog::wire::messages::produce::*;
use steplog::wire::messages::txn_offset_commit::*;
use steplog::wire::messages::write_txn_markers::*;

use super::script::{Broker, Session, Step, error_name};

/// How long a real broker may need to apply a metadata change.
const PROPAGATION_MS: u64 = 300;

impl<B: Broker> Session<B> {
    pub fn request(&mut self, step: &Step<'_>) -> String {
        match step.word(0) {
            "init" => self.init(step),
            "add" => self.add_partition(step),
            "produce" | "plain" => self.produce(step),
            "add-offsets" => self.add_offsets(step),
            "commit-offset" => self.commit_offset(step),
            "end" => self.end(step),
            "marker" => self.marker(step),
            "delete-records" => self.delete_records(step),
            "transaction.version" => self.set_version(step),
            "broker-config" => self.configure(step, 4, String::new()),
            "topic-config" => self.configure(step, 2, self.topic.clone()),
            "sleep" => {
                self.broker.sleep(step.get("ms", 0));
                "done".to_owned()
            }
            other => panic!("unknown step {other}"),
        }
    }

    fn producer(&self, step: &Step<'_>) -> (String, i64, i16) {
        (self.transactional_id(step), self.producer_ids[step.word(1)], step.get("epoch", 0))
    }

    fn init(&mut self, step: &Step<'_>) -> String {
        let producer_epoch = step.get("epoch", -1);
        let request = InitProducerIdRequest {
            transactional_id: Some(self.transactional_id(step)),
            transaction_timeout_ms: step.get("timeout", 60_000),
            producer_id: if producer_epoch < 0 { -1 } else { self.producer_ids[step.word(1)] },
            producer_epoch,
            ..Default::default()
        };
        let response: InitProducerIdResponse = self.call(step.get("v", 5), &request);
        if response.error_code != 0 {
            return error_name(response.error_code);
        }
        self.producer_ids
            .insert(step.word(1).to_owned(), response.producer_id);
        format!("epoch {}", response.producer_epoch)
    }

    fn add_partition(&mut self, step: &Step<'_>) -> String {
        let (transactional_id, producer_id, producer_epoch) = self.producer(step);
        let topic = AddPartitionsToTxnTopic {
            name: self.topic.clone(),
            partitions: vec![step.get("partition", 0)],
            ..Default::default()
        };
        let request = AddPartitionsToTxnRequest {
            v3_and_below_transactional_id: transactional_id,
            v3_and_below_producer_id: producer_id,
            v3_and_below_producer_epoch: producer_epoch,
            v3_and_below_topics: vec![topic],
            ..Default::default()
        };
        let response: AddPartitionsToTxnResponse = self.call(step.get("v", 3), &request);
        error_name(response.results_by_topic_v3_and_below[0].results_by_partition[0].partition_error_code)
    }

    fn produce(&mut self, step: &Step<'_>) -> String {
        let (transactional_id, producer) = if step.word(0) == "plain" {
            (None, ProducerIdentity::NONE)
        } else {
            let (id, producer_id, producer_epoch) = self.producer(step);
            (
                if step.has("idempotent") { None } else { Some(id) },
                ProducerIdentity { producer_id, producer_epoch, base_sequence: step.get("sequence", 0) },
            )
        };
        let mut batch = BatchBuilder::new().transactional(transactional_id.is_some());
        batch.append(self.started_ms + step.get("time", 0), Some(b"k"), Some(b"v"), std::iter::empty());
        let partition = PartitionProduceData {
            index: step.get("partition", 0),
            records: Some(Records::Bytes(batch.build(producer))),
            ..Default::default()
        };
        let topic = TopicProduceData {
            name: self.topic.clone(),
            topic_id: self.topic_id,
            partition_data: vec![partition],
            ..Default::default()
        };
        let request = ProduceRequest {
            transactional_id,
            acks: -1,
            timeout_ms: 30_000,
            topic_data: vec![topic],
            ..Default::default()
        };
        let response: ProduceResponse = self.call(step.get("v", 13), &request);
        let result = &response.responses[0].partition_responses[0];
        match (result.error_code, &result.error_message) {
            (0, _) => format!("offset {}", result.base_offset),
            (code, Some(message)) => format!("{} '{message}'", error_name(code)),
            (code, None) => error_name(code),
        }
    }

    fn add_offsets(&mut self, step: &Step<'_>) -> String {
        let (transactional_id, producer_id, producer_epoch) = self.producer(step);
        let request = AddOffsetsToTxnRequest {
            transactional_id,
            producer_id,
            producer_epoch,
            group_id: self.topic.clone(),
            ..Default::default()
        };
        error_name(
            self.call::<AddOffsetsToTxnResponse>(step.get("v", 4), &request)
                .error_code,
        )
    }

    fn commit_offset(&mut self, step: &Step<'_>) -> String {
        let (transactional_id, producer_id, producer_epoch) = self.producer(step);
        let partitions =
            vec![TxnOffsetCommitRequestPartition { committed_offset: step.get("offset", 0), ..Default::default() }];
        let topics = vec![TxnOffsetCommitRequestTopic { name: self.topic.clone(), partitions, ..Default::default() }];
        let request = TxnOffsetCommitRequest {
            transactional_id,
            producer_id,
            producer_epoch,
            group_id: self.topic.clone(),
            topics,
            ..Default::default()
        };
        error_name(
            self.call::<TxnOffsetCommitResponse>(step.get("v", 5), &request)
                .topics[0]
                .partitions[0]
                .error_code,
        )
    }

    fn end(&mut self, step: &Step<'_>) -> String {
        let (transactional_id, producer_id, producer_epoch) = self.producer(step);
        let request = EndTxnRequest {
            transactional_id,
            producer_id,
            producer_epoch,
            committed: step.has("commit"),
            ..Default::default()
        };
        let response: EndTxnResponse = self.call(step.get("v", 5), &request);
        if response.producer_epoch < 0 {
            error_name(response.error_code)
        } else {
            format!("epoch {}", response.producer_epoch)
        }
    }

    fn marker(&mut self, step: &Step<'_>) -> String {
        let (_, producer_id, producer_epoch) = self.producer(step);
        let topic = WritableTxnMarkerTopic {
            name: self.topic.clone(),
            partition_indexes: vec![step.get("partition", 0)],
            ..Default::default()
        };
        let marker = WritableTxnMarker {
            producer_id,
            producer_epoch,
            transaction_result: step.has("commit"),
            topics: vec![topic],
            coordinator_epoch: step.get("coordinator", 0),
            transaction_version: step.get("version", 2),
            ..Default::default()
        };
        let response: WriteTxnMarkersResponse =
            self.call(2, &WriteTxnMarkersRequest { markers: vec![marker], ..Default::default() });
        error_name(response.markers[0].topics[0].partitions[0].error_code)
    }

    fn delete_records(&mut self, step: &Step<'_>) -> String {
        let partitions = vec![DeleteRecordsPartition { offset: step.get("offset", 0), ..Default::default() }];
        let topics = vec![DeleteRecordsTopic { name: self.topic.clone(), partitions, ..Default::default() }];
        let response: DeleteRecordsResponse = self.call(2, &DeleteRecordsRequest { topics, ..Default::default() });
        error_name(response.topics[0].partitions[0].error_code)
    }

    fn set_version(&mut self, step: &Step<'_>) -> String {
        let update = FeatureUpdateKey {
            feature: step.word(0).to_owned(),
            max_version_level: step.word(1).parse().unwrap(),
            upgrade_type: 2,
            ..Default::default()
        };
        let response: UpdateFeaturesResponse =
            self.call(2, &UpdateFeaturesRequest { feature_updates: vec![update], ..Default::default() });
        self.broker.sleep(PROPAGATION_MS);
        error_name(response.error_code)
    }

    fn configure(&mut self, step: &Step<'_>, resource_type: i8, resource_name: String) -> String {
        let configs = vec![IncrementalAlterableConfig {
            name: step.word(1).to_owned(),
            value: Some(step.word(2).to_owned()),
            ..Default::default()
        }];
        let resources =
            vec![IncrementalAlterConfigsResource { resource_type, resource_name, configs, ..Default::default() }];
        let response: IncrementalAlterConfigsResponse =
            self.call(1, &IncrementalAlterConfigsRequest { resources, ..Default::default() });
        self.broker.sleep(PROPAGATION_MS);
        error_name(response.responses[0].error_code)
    }
}
