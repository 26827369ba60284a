//! Resolves the partitions of a Produce request and runs the checks that need no log.

use bytes::Bytes;

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::broker::replica::{AppendFailure, VerificationGuard};
use crate::kafka::metadata::MetadataImage;
use crate::kafka::network::connections::RequestId;
use crate::protocol::node::Duration;
use crate::protocol::record::{Batch, BatchError, Batches, Codec, CompressionType};
use crate::protocol::wire::messages::produce::{BatchIndexAndErrorMessage, ProduceRequest, TopicProduceData};
use crate::protocol::wire::{ErrorCode, Records, Uuid};

/// The first version that identifies topics by id (KIP-516).
const FIRST_BY_ID: i16 = 13;

/// The first version in which zstd may be used.
const FIRST_WITH_ZSTD: i16 = 7;

/// Kafka's own tools write to internal topics under this client id.
const ADMIN_CLIENT_ID: &str = "__admin_client";

/// A Produce request whose batches have not been appended yet.
#[derive(Debug, Clone)]
pub(super) struct PendingProduce {
    pub request: RequestId,
    pub acks: i16,
    pub timeout: Duration,
    pub allows_internal_topics: bool,
    /// The topics, in the order in which the request first names them.
    pub topics: Vec<TopicBatches>,
}

#[derive(Debug, Clone)]
pub(super) struct TopicBatches {
    pub name: String,
    pub topic_id: Uuid,
    pub partitions: Vec<PartitionBatch>,
}

impl TopicBatches {
    /// If a partition is listed twice, the last entry counts, as in Kafka, which keeps them in a map.
    fn remove_duplicates(&mut self) {
        // Strictly ascending indexes, the usual case, cannot have duplicates. Otherwise the list is filtered in
        // reverse, so that the last entry of each partition is the one seen first.
        if !self.partitions.is_sorted_by(|a, b| a.index < b.index) {
            let mut seen = BTreeSet::new();
            self.partitions.reverse();
            self.partitions.retain(|partition| seen.insert(partition.index));
            self.partitions.reverse();
        }
    }
}

#[derive(Debug, Clone)]
pub(super) struct PartitionBatch {
    pub index: i32,
    pub batch: Result<Batch<Bytes>, Rejection>,
    /// Set while the transaction coordinator verifies this partition. The append then checks that it is still valid.
    pub guard: Option<VerificationGuard>,
}

impl PartitionBatch {
    pub(crate) fn transactional_batch(&self) -> Option<&Batch<Bytes>> {
        self.batch
            .as_ref()
            .ok()
            .filter(|batch| batch.is_transactional() && batch.has_producer_id())
    }
}

impl PendingProduce {
    pub(crate) fn new(
        image: &MetadataImage,
        request: RequestId,
        client_id: &str,
        body: &ProduceRequest,
    ) -> PendingProduce {
        let mut produce = PendingProduce {
            request,
            acks: body.acks,
            timeout: Duration::from_ms(u64::try_from(body.timeout_ms).unwrap_or(0)),
            allows_internal_topics: client_id == ADMIN_CLIENT_ID,
            topics: Vec::new(),
        };

        let mut positions = BTreeMap::new();
        for data in &body.topic_data {
            produce.add_topic(image, data, &mut positions);
        }
        produce.topics.iter_mut().for_each(TopicBatches::remove_duplicates);

        let first_producer = produce.transactional_producers().next();
        if body.transactional_id.is_none() && has_transactional_records(body) {
            produce.reject_all(&Rejection::of(ErrorCode::TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
        } else if produce
            .transactional_producers()
            .any(|other| Some(other) != first_producer)
        {
            let message = "Transactional records contained more than one producer ID";
            produce.reject_all(&Rejection::with_message(ErrorCode::INVALID_PRODUCER_ID_MAPPING, message));
        }

        produce
    }

    /// The producer id and epoch of each transactional batch.
    pub(crate) fn transactional_producers(&self) -> impl Iterator<Item = (i64, i16)> {
        let batches = self
            .topics
            .iter()
            .flat_map(|topic| &topic.partitions)
            .filter_map(PartitionBatch::transactional_batch);
        batches.map(|batch| (batch.producer_id(), batch.producer_epoch()))
    }

    /// Adds the partitions of `data`. A topic that the request lists twice gets one entry.
    ///
    /// `positions` maps a topic's id and name to its index in `self.topics`. The first topic is compared directly and
    /// is not in the map, so that the usual request for a single topic does not allocate one.
    fn add_topic<'a>(
        &mut self,
        image: &'a MetadataImage,
        data: &'a TopicProduceData,
        positions: &mut BTreeMap<(Uuid, &'a str), usize>,
    ) {
        let version = self.request.api_version;
        let known = if version >= FIRST_BY_ID { image.topic_by_id(data.topic_id) } else { image.topic(&data.name) };
        let (name, topic_id) = known.map_or((&data.name, data.topic_id), |topic| (&topic.name, topic.id));

        let is_first_topic = match self.topics.first() {
            Some(first) => first.topic_id == topic_id && first.name == *name,
            None => true,
        };
        let end = self.topics.len();
        let position = if is_first_topic { 0 } else { *positions.entry((topic_id, name.as_str())).or_insert(end) };

        // A topic that the request has not named before has the position after the last entry.
        if position == end {
            self.topics
                .push(TopicBatches { name: name.clone(), topic_id, partitions: Vec::new() });
        }

        let partitions = &mut self.topics[position].partitions;
        for partition in &data.partition_data {
            let batch = match known {
                Some(topic) if topic.partitions.contains_key(&partition.index) => {
                    single_batch(&partition.records, version)
                }
                None if version >= FIRST_BY_ID => Err(Rejection::of(ErrorCode::UNKNOWN_TOPIC_ID)),
                _ => Err(Rejection::of(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)),
            };
            partitions.push(PartitionBatch { index: partition.index, batch, guard: None });
        }
    }

    fn reject_all(&mut self, rejection: &Rejection) {
        for partition in self.topics.iter_mut().flat_map(|topic| &mut topic.partitions) {
            partition.batch = Err(rejection.clone());
        }
    }
}

fn has_transactional_records(body: &ProduceRequest) -> bool {
    let partitions = body.topic_data.iter().flat_map(|topic| &topic.partition_data);
    let first_batch = |records: &Records| Batches::new(records.to_bytes().ok()?).next()?.ok();
    partitions
        .filter_map(|data| data.records.as_ref().and_then(first_batch))
        .any(|batch| batch.is_transactional())
}

/// The error response for one partition.
#[derive(Debug, Clone)]
pub(super) struct Rejection {
    pub error: ErrorCode,
    pub message: Option<String>,
    pub record_errors: Vec<BatchIndexAndErrorMessage>,
    pub log_start_offset: i64,
}

impl Rejection {
    pub(crate) fn of(error: ErrorCode) -> Rejection {
        Rejection { error, message: None, record_errors: Vec::new(), log_start_offset: -1 }
    }

    pub(crate) fn with_message(error: ErrorCode, message: impl Into<String>) -> Rejection {
        Rejection { message: Some(message.into()), ..Rejection::of(error) }
    }

    pub(crate) fn of_append(error: &AppendFailure, log_start_offset: i64) -> Rejection {
        match error {
            AppendFailure::Unavailable(_) => Rejection::of(error.error_code()),
            AppendFailure::NoRoom(reason) => Rejection::with_message(error.error_code(), reason),
            AppendFailure::NotEnoughReplicas | AppendFailure::Transaction(_) => {
                Rejection { log_start_offset, ..Rejection::of(error.error_code()) }
            }
            AppendFailure::Log(error) => Rejection {
                error: ErrorCode(error.error_code()),
                message: error.error_message(),
                record_errors: error
                    .record_errors()
                    .iter()
                    .map(|record| BatchIndexAndErrorMessage {
                        batch_index: record.batch_index,
                        batch_index_error_message: Some(record.message.clone()),
                        ..Default::default()
                    })
                    .collect(),
                log_start_offset: if error.tells_log_start_offset() { log_start_offset } else { -1 },
            },
        }
    }
}

/// Requires exactly one batch, of magic 2 (`ProduceRequest.validateRecords`). Null records get INVALID_RECORD, whereas
/// Kafka sends no response.
fn single_batch(records: &Option<Records>, version: i16) -> Result<Batch<Bytes>, Rejection> {
    let invalid = || Rejection::of(ErrorCode::INVALID_RECORD);
    let unreadable = |error: BatchError| match error {
        BatchError::Magic { magic: 0 | 1 } => invalid(),
        BatchError::SizeBelowMinimum { .. } | BatchError::Magic { .. } => {
            Rejection { message: Some(error.to_string()), ..Rejection::of(ErrorCode::CORRUPT_MESSAGE) }
        }
        BatchError::TooShort { .. } | BatchError::Length { .. } => Rejection::of(ErrorCode::CORRUPT_MESSAGE),
    };

    let bytes = records
        .as_ref()
        .ok_or_else(invalid)?
        .to_bytes()
        .map_err(|_| invalid())?;

    let mut batches = Batches::new(bytes);
    let batch = batches.next().ok_or_else(invalid)?.map_err(unreadable)?;
    if version < FIRST_WITH_ZSTD && batch.compression_type() == CompressionType::Packed(Codec::Zstd) {
        return Err(Rejection::of(ErrorCode::UNSUPPORTED_COMPRESSION_TYPE));
    }

    match batches.next() {
        None => Ok(batch),
        Some(Ok(_)) => Err(invalid()),
        Some(Err(error)) => Err(unreadable(error)),
    }
}
