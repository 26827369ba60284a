//! Reads the partitions of one Fetch request, within its byte limits (`ReplicaManager.readFromLog`).
//!
//! The *reader* is the consumer or follower that sent the request. For each partition it gets records, an error, or a
//! *redirect*: a result without records that tells it to use another replica, or to truncate its log first.

use crate::kafka::broker::api::fetch_sessions::RequestedPartition;
use crate::kafka::broker::replica::{FollowerFetch, Isolation, Partition, PartitionKey, ReadParams};
use crate::kafka::log::OffsetMetadata;
use crate::kafka::network::Context;
use crate::kafka::network::connections::RequestId;
use crate::protocol::node::Instant;
use crate::protocol::wire::messages::fetch::{
    AbortedTransaction, EpochEndOffset, FetchPartition, FetchRequest, PartitionData,
};
use crate::protocol::wire::{ErrorCode, Records, Uuid};

use super::{FIRST_BY_ID, FetchHandler};

/// The first version whose consumers send their rack and can fetch from followers (KIP-392).
const FIRST_FROM_FOLLOWERS: i16 = 11;
/// The value of `isolation_level` for `read_committed`.
const READ_COMMITTED: i8 = 1;

/// Which read of a request this is. Only a delayed fetch is read twice.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Pass {
    OnArrival,
    AfterDelay,
}

/// The request for which partitions are read.
#[derive(Clone, Copy)]
pub(super) struct Reader<'a> {
    pub request: RequestId,
    pub body: &'a FetchRequest,
    pub pass: Pass,
}

impl Reader<'_> {
    /// The id of the fetching replica, or −1 for a consumer.
    fn replica_id(&self) -> i32 {
        // Newer versions of Fetch have the id in `replica_state`, and older ones in `replica_id`.
        let body = self.body;
        if body.replica_state.replica_id >= 0 { body.replica_state.replica_id } else { body.replica_id }
    }

    pub(crate) fn is_follower(&self) -> bool {
        self.replica_id() >= 0
    }

    pub(crate) fn isolation(&self) -> Isolation {
        let is_consumer = !self.is_follower();
        if is_consumer { Isolation::of_consumer(self.body.isolation_level) } else { Isolation::LogEnd }
    }

    /// Whether only the leader may serve this fetch: it comes from a follower, or from a consumer older than KIP-392.
    fn needs_leader(&self) -> bool {
        self.is_follower() || self.request.api_version < FIRST_FROM_FOLLOWERS
    }
}

/// Where the read of one partition started.
#[derive(Debug, Clone)]
pub(super) struct ReadStart {
    pub key: PartitionKey,
    /// The partition's index among the requested partitions.
    pub request_index: usize,
    /// The fetch offset, with its segment and its byte position there.
    pub metadata: OffsetMetadata,
}

/// The result of reading all partitions of a request.
pub(super) struct ReadAll {
    /// Each partition's index in the request, and its data. Partitions that are not in the metadata come last.
    pub data: Vec<(usize, PartitionData)>,
    pub bytes: u64,
    /// A read error or a redirect forbids delaying the response.
    pub must_respond_now: bool,
    pub starts: Vec<ReadStart>,
}

impl ReadAll {
    pub(crate) fn has_only_errors(&self) -> bool {
        self.data.iter().all(|(_, data)| data.error_code != ErrorCode::NONE.0)
    }
}

/// The result of reading one partition.
struct ReadOne {
    data: PartitionData,
    bytes: u64,
    must_respond_now: bool,
    /// The log position at which the read started, or `None` if the log was not read.
    start: Option<OffsetMetadata>,
}

impl ReadOne {
    fn failed(index: i32, error: ErrorCode) -> ReadOne {
        ReadOne { data: failed_data(index, error), bytes: 0, must_respond_now: true, start: None }
    }
}

impl FetchHandler<'_> {
    /// The byte limit of the whole response.
    pub(super) fn fetch_budget(&self, body: &FetchRequest) -> u64 {
        u64::try_from(body.max_bytes.min(self.metadata.config.fetch_max_bytes)).unwrap_or(0)
    }

    pub(super) fn read_all(
        &mut self,
        cx: &mut Context<'_>,
        reader: Reader<'_>,
        requested: &[RequestedPartition],
    ) -> ReadAll {
        let mut bytes_left = self.fetch_budget(reader.body);
        let mut read = ReadAll {
            data: Vec::with_capacity(requested.len()),
            bytes: 0,
            must_respond_now: false,
            starts: Vec::new(),
        };
        let mut unknown = Vec::new();
        for (request_index, partition) in requested.iter().enumerate() {
            let RequestedPartition { topic_id, fetch, .. } = partition;
            let key = match self.find_partition(reader, partition) {
                Ok(key) => key,
                Err(error) => {
                    // An unknown partition gets an error, but does not complete the fetch early.
                    unknown.push((request_index, unknown_data(fetch.partition, error)));
                    continue;
                }
            };

            let min_one_batch = read.bytes == 0;
            let result = self
                .check_topic_id(reader, key, *topic_id)
                .and_then(|()| self.read_one(cx, reader, key, fetch, bytes_left, min_one_batch));
            let partition_read = result.unwrap_or_else(|error| ReadOne::failed(fetch.partition, error));

            bytes_left = bytes_left.saturating_sub(partition_read.bytes);
            read.bytes += partition_read.bytes;
            read.must_respond_now |= partition_read.must_respond_now;
            if let Some(metadata) = partition_read.start {
                read.starts.push(ReadStart { key, request_index, metadata });
            }
            read.data.push((request_index, partition_read.data));
        }

        read.data.append(&mut unknown);
        read
    }

    /// Finds a requested partition in the metadata.
    ///
    /// A fetch session remembers the name of each topic, and Kafka looks partitions up by that name. So if a topic was
    /// deleted and created again, its old id leads to the new topic. [`Self::check_topic_id`] detects that.
    fn find_partition(&self, reader: Reader<'_>, requested: &RequestedPartition) -> Result<PartitionKey, ErrorCode> {
        let image = &self.metadata.image;
        let topic_id = if reader.request.api_version < FIRST_BY_ID {
            image.topic_ids.get(&requested.topic)
        } else if image.topic_by_id(requested.topic_id).is_some() {
            Some(&requested.topic_id)
        } else {
            let name = requested
                .resolved_name
                .as_deref()
                .ok_or(ErrorCode::UNKNOWN_TOPIC_ID)?;
            image.topic_ids.get(name)
        };

        let partition_index = requested.fetch.partition;
        match topic_id {
            Some(&topic_id) if image.partition(topic_id, partition_index).is_some() => Ok((topic_id, partition_index)),
            _ => Err(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION),
        }
    }

    /// Fails if the request names a topic by an id that it had before it was deleted and created again. `key` is the
    /// partition that [`Self::find_partition`] has found.
    fn check_topic_id(&self, reader: Reader<'_>, key: PartitionKey, requested_id: Uuid) -> Result<(), ErrorCode> {
        let (current_id, _) = key;
        if reader.request.api_version < FIRST_BY_ID || current_id == requested_id {
            return Ok(());
        }

        // If this broker does not host the new topic's partition, that error takes precedence.
        self.replicas.partition(key)?;
        Err(ErrorCode::INCONSISTENT_TOPIC_ID)
    }

    /// Reads one partition, and records a follower's progress. `bytes_left` is what remains of the request's limit.
    /// With `min_one_batch`, the first batch is returned even if it exceeds the limit.
    fn read_one(
        &mut self,
        cx: &mut Context<'_>,
        reader: Reader<'_>,
        key: PartitionKey,
        requested: &FetchPartition,
        bytes_left: u64,
        min_one_batch: bool,
    ) -> Result<ReadOne, ErrorCode> {
        let partition = self.replicas.partition(key)?;
        check_readable(partition, reader, requested)?;
        if let Some(data) = self.redirect(cx.now(), reader, partition, requested)? {
            return Ok(ReadOne { data, bytes: 0, must_respond_now: true, start: None });
        }

        let mut data = offsets_of(partition, reader, requested.partition);
        let leader_end = partition.log.log_end_offset();
        let params = ReadParams {
            offset: requested.fetch_offset,
            max_bytes: u64::try_from(requested.partition_max_bytes)
                .unwrap_or(0)
                .min(bytes_left),
            isolation: reader.isolation(),
            min_one_batch,
        };
        let read = self.replicas.read(cx.disk, key, params)?;

        // Only the first partition with data may exceed the size limit (KIP-74). In a later partition, a first batch
        // that is over the limit is left for the next fetch, so that partition returns no records.
        let fits = min_one_batch || !read.first_entry_incomplete;
        if params.isolation == Isolation::TxnCommitted && fits && read.records.is_some() {
            let aborted = self
                .replicas
                .aborted_transactions(cx.disk, key, &read)?
                .into_iter()
                .map(|txn| AbortedTransaction {
                    producer_id: txn.producer_id,
                    first_offset: txn.first_offset,
                    ..Default::default()
                });
            data.aborted_transactions = Some(aborted.collect());
        }
        if fits && let Some(records) = read.records {
            data.records = Some(records);
        }

        // A fetch reports the follower's progress once, so the second read of a delayed fetch skips this. A diverging
        // follower was redirected above, so its fetch offset does not count towards the high watermark.
        if reader.is_follower() && reader.pass == Pass::OnArrival {
            let fetch = FollowerFetch {
                fetch_offset: requested.fetch_offset,
                log_start_offset: requested.log_start_offset,
                broker_epoch: reader.body.replica_state.replica_epoch,
                leader_end,
                event: reader.request.cause,
            };
            self.replicas
                .follower_fetched(cx, &self.metadata.image, key, reader.replica_id(), &fetch)?;
        }

        Ok(ReadOne {
            data,
            bytes: if fits { read.size } else { 0 },
            must_respond_now: false,
            start: Some(read.fetch_offset),
        })
    }

    /// The redirect for a reader that should use a closer replica (KIP-392), or must truncate first (KIP-595).
    /// Returns `None` if the log can be read, and an error for a follower that this broker does not know.
    fn redirect(
        &self,
        now: Instant,
        reader: Reader<'_>,
        partition: &Partition,
        requested: &FetchPartition,
    ) -> Result<Option<PartitionData>, ErrorCode> {
        let offsets = || offsets_of(partition, reader, requested.partition);
        let listener = reader.request.listener;
        let rack = &reader.body.rack_id;
        if !reader.needs_leader()
            && let Some(replica) = self.replicas.preferred_read_replica(
                self.metadata,
                now,
                listener,
                partition,
                requested.fetch_offset,
                rack,
            )
        {
            return Ok(Some(PartitionData {
                preferred_read_replica: replica,
                aborted_transactions: None,
                ..offsets()
            }));
        }

        if reader.is_follower() && !partition.followers.contains_key(&reader.replica_id()) {
            // The reader is not a known follower, so one of the two brokers has stale metadata. Without a leader
            // epoch in the request, it is unknown which one.
            let has_epoch = requested.current_leader_epoch >= 0;
            return Err(if has_epoch { ErrorCode::UNKNOWN_LEADER_EPOCH } else { ErrorCode::NOT_LEADER_OR_FOLLOWER });
        }

        let Some(diverging_epoch) = diverging_epoch(partition, requested)? else { return Ok(None) };
        Ok(Some(PartitionData { diverging_epoch, ..offsets() }))
    }
}

/// The response for a partition that is not in the metadata. As in Kafka, its aborted transactions are empty, while
/// those of a failed read are null.
fn unknown_data(index: i32, error: ErrorCode) -> PartitionData {
    PartitionData { aborted_transactions: Some(Vec::new()), ..failed_data(index, error) }
}

fn failed_data(index: i32, error: ErrorCode) -> PartitionData {
    PartitionData {
        partition_index: index,
        error_code: error.0,
        high_watermark: -1,
        aborted_transactions: None,
        records: Some(no_records()),
        ..Default::default()
    }
}

fn no_records() -> Records {
    Records::Bytes(bytes::Bytes::new())
}

/// Checks the leader epoch and, if this fetch must go to the leader, leadership.
pub(super) fn check_readable(
    partition: &Partition,
    reader: Reader<'_>,
    requested: &FetchPartition,
) -> Result<(), ErrorCode> {
    if reader.needs_leader() {
        partition.check_leadership(requested.current_leader_epoch)
    } else {
        partition.check_epoch(requested.current_leader_epoch)
    }
}

/// A partition's response with its offsets and no records.
fn offsets_of(partition: &Partition, reader: Reader<'_>, partition_index: i32) -> PartitionData {
    PartitionData {
        partition_index,
        high_watermark: partition.high_watermark(),
        last_stable_offset: partition.last_stable_offset(),
        log_start_offset: partition.log.log_start_offset(),
        aborted_transactions: (reader.body.isolation_level == READ_COMMITTED).then(Vec::new),
        records: Some(no_records()),
        ..Default::default()
    }
}

/// The epoch and end offset to which the reader must truncate, if its last fetched epoch shows that its log diverges
/// from this one (KIP-595).
pub(super) fn diverging_epoch(
    partition: &Partition,
    requested: &FetchPartition,
) -> Result<Option<EpochEndOffset>, ErrorCode> {
    if requested.last_fetched_epoch < 0 {
        return Ok(None);
    }

    let end = partition.log.log_end_offset();
    let Some(epoch_end) = partition
        .log
        .leader_epochs()
        .end_offset_for(requested.last_fetched_epoch, end)
    else {
        return Err(ErrorCode::OFFSET_OUT_OF_RANGE);
    };
    if requested.fetch_offset < partition.log.log_start_offset() {
        return Err(ErrorCode::OFFSET_OUT_OF_RANGE);
    }

    // The logs diverge if this one lacks the reader's last epoch, or ends that epoch before the fetch offset.
    let diverges = epoch_end.epoch < requested.last_fetched_epoch || epoch_end.end_offset < requested.fetch_offset;
    Ok(diverges.then(|| EpochEndOffset {
        epoch: epoch_end.epoch,
        end_offset: epoch_end.end_offset,
        ..Default::default()
    }))
}
