//! The fetching part of a ShareFetch, which also carries acknowledgements. Waits until records can be acquired, and
//! divides the request's limits among its partitions (`DelayedShareFetch`).
//!
//! 1. `begin_fetch` chooses the partitions from the request's session, and starts to load their share partitions.
//! 2. Unless they have enough to deliver, `delay` puts the request into the purgatory. `try_complete` checks it again
//!    after each change of a partition, and `complete` ends the wait.
//! 3. `finish_fetch` acquires the records, and adds them to the request's results.

use std::sync::Arc;

use super::ShareHandler;
use super::acquire::AcquireLimits;
use super::request::ShareRequest;
use super::sessions::{FINAL_EPOCH, INITIAL_EPOCH};
use crate::kafka::broker::api::delayed::Delayed;
use crate::kafka::broker::replica::{Isolation, Partition, PartitionKey, ReadParams, Wait};
use crate::kafka::log::LogError;
use crate::kafka::network::Context;
use crate::protocol::node::Duration;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::share::fetch::{PartitionData, ShareFetchRequest};

/// The values of `share_acquire_mode` (KIP-1206).
const BATCH_OPTIMIZED: i8 = 0;
const RECORD_LIMIT: i8 = 1;

/// The state of a request's fetch. `limits.max_records` counts down as its partitions acquire records.
#[derive(Clone)]
pub(super) struct Fetch {
    /// The partitions to read, in that order.
    pub partitions: Vec<PartitionKey>,
    /// The records or the error of each partition so far.
    results: Vec<(PartitionKey, PartitionData)>,
    limits: AcquireLimits,
    min_bytes: u64,
    max_bytes: u64,
    max_wait: Duration,
}

impl Fetch {
    /// Records a partition's error. As in Kafka, an error does not end the wait.
    pub(crate) fn fail(&mut self, key: PartitionKey, error: ErrorCode) {
        self.results
            .push((key, PartitionData { error_code: error.0, ..Default::default() }));
    }
}

impl ShareHandler<'_> {
    pub(super) fn new_fetch(&self, body: &ShareFetchRequest) -> Fetch {
        let unsigned = |value: i32| u64::try_from(value).unwrap_or(0);
        let max_bytes = unsigned(body.max_bytes.min(self.metadata.config.fetch_max_bytes));
        Fetch {
            partitions: Vec::new(),
            results: Vec::new(),
            limits: AcquireLimits {
                max_records: body.max_records.into(),
                batch_size: body.batch_size.into(),
                is_record_limit: body.share_acquire_mode == RECORD_LIMIT,
            },
            min_bytes: unsigned(body.min_bytes).min(max_bytes),
            max_bytes,
            max_wait: Duration::from_ms(unsigned(body.max_wait_ms)),
        }
    }

    pub(super) fn begin_fetch(&mut self, cx: &mut Context<'_>, request: &mut ShareRequest, body: &ShareFetchRequest) {
        let mut fetch = self.new_fetch(body);
        let existing = self.existing_partitions(request, &mut fetch);
        if !existing.is_empty() && !matches!(body.share_acquire_mode, BATCH_OPTIMIZED | RECORD_LIMIT) {
            request.error = Some(ErrorCode::UNKNOWN_SERVER_ERROR);
            return;
        }

        // A request with a limit of zero only acknowledges. A negative byte limit fails for each partition.
        if body.max_records != 0 && body.max_bytes != 0 {
            for key in existing {
                match self.load(request.token, &(key, Arc::clone(&request.session.group)), request.id.cause) {
                    Ok(()) if body.max_bytes > 0 => fetch.partitions.push(key),
                    Ok(()) => fetch.fail(key, ErrorCode::UNKNOWN_SERVER_ERROR),
                    Err(error) => fetch.fail(key, error),
                }
            }
        }

        if fetch.partitions.is_empty() || body.max_wait_ms <= 0 || self.has_enough(cx, request, &fetch) {
            self.finish_fetch(cx, request, fetch);
        } else {
            self.delay(cx, request, fetch);
        }
    }

    /// The session's partitions that exist, rotated by the session epoch so that each comes first in turn. For each
    /// partition that does not exist, an error is recorded in `fetch`.
    fn existing_partitions(&self, request: &ShareRequest, fetch: &mut Fetch) -> Vec<PartitionKey> {
        let Some(session) = self.shares.sessions.open.get(&request.session) else { return Vec::new() };
        let mut existing = Vec::new();
        for &key in &session.partitions {
            let (topic_id, partition_index) = key;
            match self.metadata.image.topic_by_id(topic_id) {
                Some(topic) if topic.partitions.contains_key(&partition_index) => existing.push(key),
                Some(_) => fetch.fail(key, ErrorCode::UNKNOWN_TOPIC_OR_PARTITION),
                None => fetch.fail(key, ErrorCode::UNKNOWN_TOPIC_ID),
            }
        }

        let rotation = usize::try_from(request.epoch).unwrap_or(0) % existing.len().max(1);
        let (head, tail) = existing.split_at(rotation);
        [tail, head].concat()
    }

    pub(super) fn delay(&mut self, cx: &Context<'_>, request: &mut ShareRequest, fetch: Fetch) {
        let deadline = cx.now() + fetch.max_wait;
        let wait = Wait { partitions: fetch.partitions.clone(), deadline, conn: Some(request.id.conn) };
        self.replicas.purgatory.add(wait, Delayed::ShareFetch(request.token));
        request.fetch = Some(fetch);
    }

    /// Completes a delayed fetch if it can, after one of its partitions changed. Otherwise returns its token.
    pub(crate) fn try_complete(&mut self, cx: &mut Context<'_>, token: u64) -> Option<u64> {
        let request = self.shares.requests.get(&token)?;
        if !self.has_enough(cx, request, request.fetch.as_ref()?) {
            return Some(token);
        }
        self.complete(cx, token);
        None
    }

    /// Ends a delayed fetch with whatever it can acquire.
    pub(crate) fn complete(&mut self, cx: &mut Context<'_>, token: u64) {
        let Some(mut request) = self.shares.requests.remove(&token) else { return };
        let cx = &mut cx.because([request.id.cause]);
        if let Some(fetch) = request.fetch.take()
            && request.error.is_none()
        {
            self.finish_fetch(cx, &mut request, fetch);
        }
        self.respond_or_wait(cx, request);
    }

    /// A read for each partition that can deliver records. `max_bytes` is divided equally among them.
    fn reads(&self, request: &ShareRequest, fetch: &Fetch) -> Vec<(PartitionKey, ReadParams)> {
        let isolation = Isolation::of_consumer(request.config.is_read_committed.into());
        let mut reads = Vec::new();
        for &key in &fetch.partitions {
            let partition = self.shares.partitions.get(&(key, Arc::clone(&request.session.group)));
            if let Some(offset) = partition.and_then(|partition| partition.fetch_offset(&request.config)) {
                reads.push((key, ReadParams { offset, max_bytes: 0, isolation, min_one_batch: true }));
            }
        }

        let bytes_each = fetch.max_bytes.div_ceil(reads.len().max(1) as u64);
        for (_, read) in &mut reads {
            read.max_bytes = bytes_each;
        }
        reads
    }

    /// Whether the partitions together have `min_bytes` to deliver, or one of them ends the wait for another reason.
    fn has_enough(&self, cx: &Context<'_>, request: &ShareRequest, fetch: &Fetch) -> bool {
        let mut available_bytes = 0;
        for (key, read) in self.reads(request, fetch) {
            // A partition that this broker no longer leads, or whose bytes are not counted, ends the wait by itself.
            let Ok(replica) = self.replicas.led_partition(key) else { return true };
            let Some(bytes) = readable_bytes(cx, replica, &read, fetch.min_bytes) else { return true };
            available_bytes += bytes;
            if available_bytes >= fetch.min_bytes {
                return true;
            }
        }
        false
    }

    /// Acquires records, and copies to `request` those results that the session must report.
    fn finish_fetch(&mut self, cx: &mut Context<'_>, request: &mut ShareRequest, mut fetch: Fetch) {
        // If the session's epoch has changed, a later request on another connection has overtaken `request`. Nothing is
        // acquired then, because the client would not read the records, and they would stay locked.
        let session = self.shares.sessions.open.get(&request.session);
        match session.map(|session| session.epoch) {
            Some(epoch) if epoch == request.epoch => self.acquire_all(cx, request, &mut fetch),
            // The session was opened again or closed.
            Some(INITIAL_EPOCH | FINAL_EPOCH) | None => return,
            // The session has advanced. That is an error, except for the request that opened the session.
            Some(_) => {
                let has_opened_session = request.epoch == INITIAL_EPOCH;
                request.error = if has_opened_session { None } else { Some(ErrorCode::INVALID_SHARE_SESSION_EPOCH) };
                return;
            }
        }

        let Some(session) = self.shares.sessions.open.get_mut(&request.session) else { return };
        for (key, fetched) in fetch.results {
            let is_in_response = session.report(key, &fetched);
            if is_in_response {
                let data = request.results.entry(key).or_default();
                data.error_code = fetched.error_code;
                data.records = fetched.records;
                data.acquired_records = fetched.acquired_records;
            }
        }
    }

    /// Acquires records from all partitions, in two passes as in Kafka: first from the partitions whose fetch offset is
    /// the same as at their last read, then from those where it has moved. Records the new offsets for next time.
    fn acquire_all(&mut self, cx: &mut Context<'_>, request: &ShareRequest, fetch: &mut Fetch) {
        let mut unmoved = Vec::new();
        let mut moved = Vec::new();
        for (key, read) in self.reads(request, fetch) {
            let share_key = (key, Arc::clone(&request.session.group));
            let mut previous_offset = None;
            if let Some(partition) = self.shares.partitions.get_mut(&share_key) {
                previous_offset = partition.last_read_offset;
                partition.last_read_offset = Some(read.offset);
            }

            if previous_offset == Some(read.offset) {
                unmoved.push((key, read));
            } else {
                moved.push((key, read));
            }
        }

        self.acquire_each(cx, request, fetch, &unmoved);
        self.acquire_each(cx, request, fetch, &moved);
    }

    /// One pass of [`Self::acquire_all`].
    fn acquire_each(
        &mut self,
        cx: &mut Context<'_>,
        request: &ShareRequest,
        fetch: &mut Fetch,
        reads: &[(PartitionKey, ReadParams)],
    ) {
        // Until a partition of this pass has returned records, a batch may exceed the byte limit.
        let mut min_one_batch = true;
        for &(key, read) in reads {
            match self.acquire(cx, request, key, ReadParams { min_one_batch, ..read }, fetch.limits) {
                Ok(data) => {
                    for acquired in &data.acquired_records {
                        fetch.limits.max_records -= acquired.last_offset - acquired.first_offset + 1;
                        min_one_batch = false;
                    }
                    fetch.results.push((key, data));
                }
                Err(error) => fetch.fail(key, self.replicas.read_failed(error.into())),
            }
        }
    }

    /// Reads one partition's log, and locks the records that its share partition can deliver. The result is empty if
    /// the share partition is not loaded, or if this broker no longer leads the partition.
    fn acquire(
        &mut self,
        cx: &mut Context<'_>,
        request: &ShareRequest,
        key: PartitionKey,
        read: ReadParams,
        limits: AcquireLimits,
    ) -> Result<PartitionData, LogError> {
        let mut data = PartitionData::default();
        let share_key = (key, Arc::clone(&request.session.group));
        let Some(partition) = self.shares.partitions.get_mut(&share_key) else { return Ok(data) };
        let Ok(replica) = self.replicas.led_partition(key) else { return Ok(data) };

        let lock = request.new_lock(cx.now());
        let end = replica.read_limit(read.isolation);
        let out = &mut cx.out;
        if read.offset < replica.log.log_start_offset() {
            // The records at the fetch offset have been deleted, so the group skips them.
            partition.skip_to(out, replica.log.log_start_offset());
        } else if read.offset < end && limits.max_records > 0 {
            match replica
                .log
                .batch_reader(&*cx.disk, read.offset, read.max_bytes, end)?
            {
                // Compaction has removed all records from the fetch offset to `end`.
                None => partition.skip_compacted(out, read.offset, end),
                // The first batch exceeds the byte limit, and is left for a later fetch.
                Some(reader) if reader.is_oversized() && !read.min_one_batch => {}
                Some(mut reader) => {
                    (data.records, data.acquired_records) =
                        partition.acquire(out, &request.config, limits, &lock, read.offset, &mut reader)?;
                }
            }
        }

        // The start offset normally advances after an acknowledgement, but aborted and compacted records never get one.
        // If they fill the window of records in flight, it must advance here.
        if partition.ranges.in_flight() >= request.config.max_record_locks {
            partition.advance_start_offset(out);
        }
        if !data.acquired_records.is_empty() {
            self.shares.check_expiry_by(Some(lock.expiry));
        }
        Ok(data)
    }
}

/// The number of bytes that a read would return. Returns `None` if the fetch should complete without counting: any
/// record is enough, or the offset is before the log start, in an older segment, or cannot be looked up.
fn readable_bytes(cx: &Context<'_>, replica: &Partition, read: &ReadParams, min_bytes: u64) -> Option<u64> {
    let log = &replica.log;
    let end_offset = replica.read_limit(read.isolation);
    if read.offset >= end_offset {
        return Some(0);
    }
    if min_bytes <= 1 || read.offset < log.log_start_offset() {
        return None;
    }

    let start = log.offset_metadata(&*cx.disk, read.offset).ok()?;
    let end = log.offset_metadata(&*cx.disk, end_offset).ok()?;
    let bytes = end.position.saturating_sub(start.position).min(read.max_bytes);
    (start.segment_base_offset == end.segment_base_offset).then_some(bytes)
}
