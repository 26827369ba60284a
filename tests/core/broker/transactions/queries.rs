//! Script steps that only read.

use steplog::record::{Batches, EndTransactionMarker};
use steplog::wire::messages::administration::describe_producers::*;
use steplog::wire::messages::describe_transactions::*;
use steplog::wire::messages::fetch::*;
use steplog::wire::messages::list_offsets::*;
use steplog::wire::messages::offset_fetch::*;

use super::script::{Broker, Session, Step, error_name};

impl<B: Broker> Session<B> {
    /// `None` if the step is not a query.
    pub fn query(&mut self, step: &Step<'_>) -> Option<String> {
        Some(match step.word(0) {
            "ends" => self.list_offsets(step, -1),
            "max-timestamp" => self.list_offsets(step, -3),
            "offset-for" => self.list_offsets(step, self.started_ms + step.get("time", 0)),
            "log" => self.log(step),
            "read-committed" => self.read_committed(step),
            "producers" => self.producers(step),
            "state" => self.state(step),
            "committed" => self.committed(),
            _ => return None,
        })
    }

    /// `read_uncommitted/read_committed`
    fn list_offsets(&mut self, step: &Step<'_>, timestamp: i64) -> String {
        let offsets = [0, 1].map(|isolation_level| {
            let partitions = vec![ListOffsetsPartition {
                partition_index: step.get("partition", 0),
                timestamp,
                ..Default::default()
            }];
            let topics = vec![ListOffsetsTopic { name: self.topic.clone(), partitions, ..Default::default() }];
            let response: ListOffsetsResponse =
                self.call(9, &ListOffsetsRequest { replica_id: -1, isolation_level, topics, ..Default::default() });
            let result = &response.topics[0].partitions[0];
            if result.error_code == 0 { result.offset.to_string() } else { error_name(result.error_code) }
        });
        offsets.join("/")
    }

    fn fetch(&mut self, step: &Step<'_>, isolation_level: i8) -> PartitionData {
        let partition = FetchPartition {
            partition: step.get("partition", 0),
            fetch_offset: step.get("offset", 0),
            partition_max_bytes: step.get("bytes", 1 << 20),
            ..Default::default()
        };
        let topics = vec![FetchTopic { topic: self.topic.clone(), partitions: vec![partition], ..Default::default() }];
        let mut response: FetchResponse =
            self.call(12, &FetchRequest { isolation_level, topics, ..Default::default() });
        response.responses.remove(0).partitions.remove(0)
    }

    /// Each batch as `offset:kind@producer epoch`.
    fn log(&mut self, step: &Step<'_>) -> String {
        let records = self.fetch(step, 0).records.unwrap().to_bytes().unwrap();
        let batches = Batches::new(records).map(Result::unwrap).map(|batch| {
            let kind = match EndTransactionMarker::of(&batch) {
                Some(marker) if marker.committed => "commit",
                Some(_) => "abort",
                None if batch.is_transactional() => "txn",
                None => return format!("{}:plain", batch.base_offset()),
            };
            format!("{}:{kind}@{}", batch.base_offset(), batch.producer_epoch())
        });
        format!("[{}]", batches.collect::<Vec<_>>().join(" "))
    }

    fn read_committed(&mut self, step: &Step<'_>) -> String {
        let data = self.fetch(step, 1);
        if data.error_code != 0 {
            return error_name(data.error_code);
        }
        let offsets: Vec<i64> = Batches::new(data.records.unwrap().to_bytes().unwrap())
            .map(|batch| batch.unwrap().base_offset())
            .collect();
        let aborted: Vec<String> = data
            .aborted_transactions
            .unwrap()
            .iter()
            .map(|txn| format!("{}:{}", self.producer_name(txn.producer_id), txn.first_offset))
            .collect();
        format!("{offsets:?} stable {} aborted [{}]", data.last_stable_offset, aborted.join(" "))
    }

    fn producers(&mut self, step: &Step<'_>) -> String {
        let topics = vec![TopicRequest {
            name: self.topic.clone(),
            partition_indexes: vec![step.get("partition", 0)],
            ..Default::default()
        }];
        let response: DescribeProducersResponse =
            self.call(0, &DescribeProducersRequest { topics, ..Default::default() });
        let producers = response.topics[0].partitions[0].active_producers.iter().map(|state| {
            format!(
                "{} epoch {} sequence {} coordinator {} open {}",
                self.producer_name(state.producer_id),
                state.producer_epoch,
                state.last_sequence,
                state.coordinator_epoch,
                state.current_txn_start_offset
            )
        });
        let mut producers: Vec<String> = producers.collect();
        producers.sort();
        format!("[{}]", producers.join(", "))
    }

    fn state(&mut self, step: &Step<'_>) -> String {
        let request =
            DescribeTransactionsRequest { transactional_ids: vec![self.transactional_id(step)], ..Default::default() };
        let state = self
            .call::<DescribeTransactionsResponse>(0, &request)
            .transaction_states
            .remove(0);
        if state.error_code == 0 {
            format!("{} epoch {}", state.transaction_state, state.producer_epoch)
        } else {
            error_name(state.error_code)
        }
    }

    /// The group's offset for partition 0, with `requireStable`.
    fn committed(&mut self) -> String {
        let topics = Some(vec![OffsetFetchRequestTopic {
            name: self.topic.clone(),
            partition_indexes: vec![0],
            ..Default::default()
        }]);
        let response: OffsetFetchResponse = self.call(
            7,
            &OffsetFetchRequest { group_id: self.topic.clone(), topics, require_stable: true, ..Default::default() },
        );
        match response.topics.first().map(|topic| &topic.partitions[0]) {
            None => error_name(response.error_code),
            Some(result) if result.error_code != 0 => error_name(result.error_code),
            Some(result) => result.committed_offset.to_string(),
        }
    }
}
