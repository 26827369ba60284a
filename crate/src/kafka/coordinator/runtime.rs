//! Runs the shards of one internal topic on one broker (Kafka's `CoordinatorRuntime`). A shard is the state machine for
//! one partition of that topic. A task is work that a shard has scheduled for a later time, or for after a commit.
//!
//! The broker passes in elections, the log's batches, high watermarks, requests and ticks. After every call it drains
//! the [`Output`]s, such as batches to append and responses to send.
//!
//! A shard's state reflects its whole log, committed or not. An append that is known to fail, for example because the
//! ISR is too small, is rejected before the state changes. If an append fails unexpectedly, the state is already ahead
//! of the log, so the shard is rolled back by loading it again.

use std::collections::VecDeque;

use bytes::Bytes;

use super::context::client_error;
use super::timers::Timers;
use super::{Context, CoordinatorRecord, Environment, RecordPosition, RequestToken, Shard};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::protocol::node::{Duration, EventId, Instant, Note, Rng};
use crate::protocol::record::{Batch, Batches, EndTransactionMarker};
use crate::protocol::wire::ErrorCode;

/// A compressed batch of an internal topic that expands beyond this size is treated as corrupt.
const DECOMPRESSED_BYTES_MAX: usize = 128 << 20;

/// Something that the runtime needs the broker to do.
#[derive(Debug, Clone)]
pub(crate) enum Output<R> {
    /// Append the batch at this offset, or call [`Runtime::roll_back`] if that fails.
    Append {
        partition: i32,
        base_offset: i64,
        batch: Bytes,
    },
    /// Advance the log start offset.
    DeleteRecords {
        partition: i32,
        before_offset: i64,
    },
    Response {
        token: RequestToken,
        result: Result<R, ErrorCode>,
    },
    Note(Note),
}

/// How far a partition's log is applied and replicated.
#[derive(Debug, Clone, Copy)]
pub(super) struct Progress {
    pub leader_epoch: i32,
    /// The offset after the last record that the shard reflects.
    pub written: i64,
    pub high_watermark: i64,
}

impl Progress {
    pub(crate) fn is_committed(&self) -> bool {
        self.written <= self.high_watermark
    }
}

/// A response that is sent when the high watermark reaches `until_offset`, or fails at `deadline`.
#[derive(Clone)]
struct HeldResponse<R> {
    until_offset: i64,
    deadline: Instant,
    cause: EventId,
    token: RequestToken,
    result: Result<R, ErrorCode>,
}

/// A task that runs when the high watermark reaches `until_offset`.
#[derive(Clone)]
pub(super) struct WaitingTask<T> {
    pub until_offset: i64,
    pub cause: EventId,
    pub task: T,
}

/// The unfinished work of all shards, by partition.
#[derive(Clone)]
pub(super) struct Queues<S: Shard> {
    pub timers: Timers<(i32, S::Task)>,
    /// The tasks that wait for a commit.
    pub after_commit: BTreeMap<i32, VecDeque<WaitingTask<S::Task>>>,
    /// Each output, with the event that caused it.
    pub outputs: VecDeque<(EventId, Output<S::Response>)>,
    /// The responses that wait for a commit. No queue in the map is empty.
    held: BTreeMap<i32, VecDeque<HeldResponse<S::Response>>>,
    /// The requests that have no response yet, with their partitions.
    open_requests: BTreeSet<(i32, RequestToken)>,
    commit_timeout: Duration,
}

impl<S: Shard> Queues<S> {
    pub(crate) fn hold(
        &mut self,
        partition: i32,
        until_offset: i64,
        now: Instant,
        cause: EventId,
        token: RequestToken,
        result: Result<S::Response, ErrorCode>,
    ) {
        let held = HeldResponse { until_offset, deadline: now + self.commit_timeout, cause, token, result };
        let queue = self.held.entry(partition).or_default();
        debug_assert!(queue.back().is_none_or(|last| last.deadline <= held.deadline), "responses time out in order");
        queue.push_back(held);
    }

    /// Outputs the response to a request, unless the request has already been completed.
    pub(crate) fn complete(
        &mut self,
        partition: i32,
        token: RequestToken,
        cause: EventId,
        result: Result<S::Response, ErrorCode>,
    ) {
        let was_open = self.open_requests.remove(&(partition, token));
        if was_open {
            self.outputs.push_back((cause, Output::Response { token, result }));
        }
    }

    fn pop_held_if(
        &mut self,
        partition: i32,
        is_ready: impl FnOnce(&mut HeldResponse<S::Response>) -> bool,
    ) -> Option<HeldResponse<S::Response>> {
        let queue = self.held.get_mut(&partition)?;
        let held = queue.pop_front_if(is_ready);
        if queue.is_empty() {
            self.held.remove(&partition);
        }
        held
    }

    fn open_requests_of(&self, partition: i32) -> impl Iterator<Item = RequestToken> {
        let open = self
            .open_requests
            .range((partition, RequestToken(0))..=(partition, RequestToken(u64::MAX)));
        open.map(|(_, token)| *token)
    }

    fn has_work(&self, partition: i32) -> bool {
        self.held.contains_key(&partition)
            || self.after_commit.contains_key(&partition)
            || self.open_requests_of(partition).next().is_some()
    }

    /// Drops a partition's timers, waiting tasks and queued appends, and fails its open requests.
    fn abandon(&mut self, partition: i32, cause: EventId, error: ErrorCode) {
        self.timers.retain(|(owner, _)| *owner != partition);
        self.after_commit.remove(&partition);
        self.held.remove(&partition);
        self.outputs
            .retain(|(_, output)| !matches!(output, Output::Append { partition: to, .. } if *to == partition));
        for token in self.open_requests_of(partition).collect::<Vec<_>>() {
            self.complete(partition, token, cause, Err(error));
        }
    }
}

/// A shard, loaded or still loading, with the progress of its partition's log.
#[derive(Clone)]
struct HostedShard<S> {
    shard: S,
    progress: Progress,
}

/// The shards of the partitions that this broker leads.
#[derive(Clone)]
pub(crate) struct Runtime<S: Shard> {
    pub shared: S::Shared,
    shards: BTreeMap<i32, HostedShard<S>>,
    /// The partitions whose shard is still replaying its log. Each is also in `shards`.
    loading: BTreeSet<i32>,
    queues: Queues<S>,
    rng: Rng,
}

impl<S: Shard> Runtime<S> {
    /// Creates a runtime without shards. A response that is not committed within `commit_timeout` fails with
    /// COORDINATOR_NOT_AVAILABLE.
    pub(crate) fn new(shared: S::Shared, commit_timeout: Duration, rng: Rng) -> Self {
        let queues = Queues {
            timers: Timers::new(),
            after_commit: BTreeMap::new(),
            outputs: VecDeque::new(),
            held: BTreeMap::new(),
            open_requests: BTreeSet::new(),
            commit_timeout,
        };
        Runtime { shared, shards: BTreeMap::new(), loading: BTreeSet::new(), queues, rng }
    }

    /// Starts to load a partition that this broker now leads. An existing shard keeps its state if the leader epoch has
    /// grown by at most one, because then no other broker can have led the partition in between.
    pub(crate) fn on_election(&mut self, event: EventId, partition: i32, leader_epoch: i32, high_watermark: i64) {
        if let Some(HostedShard { progress, .. }) = self.shards.get_mut(&partition)
            && leader_epoch <= progress.leader_epoch.saturating_add(1)
        {
            progress.leader_epoch = leader_epoch;
            return;
        }

        self.unload(event, partition);
        let progress = Progress { leader_epoch, written: 0, high_watermark };
        self.shards
            .insert(partition, HostedShard { shard: S::default(), progress });
        self.loading.insert(partition);
    }

    /// Drops a shard after a resignation or a failed load.
    pub(crate) fn unload(&mut self, event: EventId, partition: i32) {
        if self.shards.remove(&partition).is_some() {
            self.loading.remove(&partition);
            self.queues.abandon(partition, event, ErrorCode::NOT_COORDINATOR);
        }
    }

    /// Discards the state that a failed append left behind, and loads the shard from its log again.
    pub(crate) fn roll_back(&mut self, event: EventId, partition: i32) {
        let Some(HostedShard { progress, .. }) = self.shards.remove(&partition) else { return };
        self.queues.abandon(partition, event, ErrorCode::NOT_COORDINATOR);
        self.on_election(event, partition, progress.leader_epoch, progress.high_watermark);
    }

    /// A partition that is loading, and the offset from which it needs batches.
    pub(crate) fn next_load(&self) -> Option<(i32, i64)> {
        let partition = *self.loading.first()?;
        let hosted = self.shards.get(&partition)?;
        Some((partition, hosted.progress.written))
    }

    /// Applies batches to a loading shard, and returns the offset after them. The last batch may be incomplete. The
    /// error says which batch cannot be read.
    pub(crate) fn replay(&mut self, partition: i32, batches: Bytes) -> Result<i64, String> {
        let HostedShard { shard, progress } = self
            .shards
            .get_mut(&partition)
            .ok_or("the partition is not loading")?;
        debug_assert!(self.loading.contains(&partition), "a loaded shard has applied its records already");

        let start = progress.written;
        for batch in Batches::new(batches).map_while(Result::ok) {
            replay_batch(shard, &batch).map_err(|error| format!("batch at offset {}: {error}", batch.base_offset()))?;
            progress.written = batch.next_offset();
        }

        if progress.written > start { Ok(progress.written) } else { Err(format!("no valid batch at offset {start}")) }
    }

    /// Activates a shard whose log is replayed up to its end.
    pub(crate) fn finish_load(&mut self, env: Environment<'_>, partition: i32, log_end_offset: i64) {
        let was_loading = self.loading.remove(&partition);
        if !was_loading {
            return;
        }
        debug_assert!(!self.queues.has_work(partition), "no request or task survives a reload");
        self.call(env, partition, env.at.event, |shard, cx| {
            cx.progress.written = log_end_offset;
            shard.on_loaded(cx);
        });
    }

    /// Applies a transaction marker that the broker has appended. A loading shard finds it in the log instead.
    pub(crate) fn on_marker(&mut self, partition: i32, producer_id: i64, committed: bool, end_offset: i64) {
        if self.loading.contains(&partition) {
            return;
        }
        if let Some(HostedShard { shard, progress }) = self.shards.get_mut(&partition) {
            shard.replay_marker(producer_id, committed);
            progress.written = end_offset;
        }
    }

    /// Sends the responses, and runs the tasks, that have waited for the records before `offset` to be committed.
    pub(crate) fn on_high_watermark(&mut self, env: Environment<'_>, partition: i32, offset: i64) {
        let Some(hosted) = self.shards.get_mut(&partition) else { return };
        hosted.progress.high_watermark = offset;

        while let Some(held) = self.queues.pop_held_if(partition, |held| held.until_offset <= offset) {
            self.queues.complete(partition, held.token, held.cause, held.result);
        }

        // An empty operation runs the tasks whose records are now committed.
        self.call(env, partition, env.at.event, |_, _| {});
    }

    pub(crate) fn on_metadata_update(&mut self, env: Environment<'_>) {
        for partition in self.partitions() {
            self.call(env, partition, env.at.event, S::on_metadata_update);
        }
    }

    /// Passes a request to a shard. Exactly one [`Output::Response`] follows for `token`.
    pub(crate) fn handle(&mut self, env: Environment<'_>, partition: i32, token: RequestToken, request: S::Request) {
        let is_new = self.queues.open_requests.insert((partition, token));
        debug_assert!(is_new, "each open request has its own token");
        match self.shard(partition) {
            Ok(_) => self.call(env, partition, env.at.event, |shard, cx| shard.handle(cx, token, request)),
            Err(error) => self.queues.complete(partition, token, env.at.event, Err(error)),
        }
    }

    /// Runs a task now, if its shard is loaded.
    pub(crate) fn run(&mut self, env: Environment<'_>, partition: i32, cause: EventId, task: S::Task) {
        self.call(env, partition, cause, |shard, cx| shard.run(cx, task));
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        let held = self
            .queues
            .held
            .values()
            .filter_map(|queue| Some(queue.front()?.deadline));
        held.chain(self.queues.timers.next_deadline()).min()
    }

    /// Fails the held responses whose commit has timed out, and runs the tasks whose timers are due.
    pub(crate) fn tick(&mut self, env: Environment<'_>) {
        let now = env.at.now.mono;
        for partition in self.queues.held.keys().copied().collect::<Vec<_>>() {
            while let Some(held) = self.queues.pop_held_if(partition, |held| held.deadline <= now) {
                let error = client_error(ErrorCode::REQUEST_TIMED_OUT);
                self.queues.complete(partition, held.token, held.cause, Err(error));
            }
        }

        while let Some(((partition, task), cause)) = self.queues.timers.pop_due(now) {
            self.run(env, partition, cause, task);
        }
    }

    /// The next output, with the earlier event that caused it.
    pub(crate) fn poll_output(&mut self) -> Option<(EventId, Output<S::Response>)> {
        self.queues.outputs.pop_front()
    }

    /// The partitions that have a shard, loaded or not.
    pub(crate) fn partitions(&self) -> Vec<i32> {
        self.shards.keys().copied().collect()
    }

    pub(crate) fn loaded_shards(&self) -> impl Iterator<Item = &S> {
        self.shards.keys().filter_map(|partition| self.shard(*partition).ok())
    }

    /// A loaded shard, or the error that its clients get.
    pub(crate) fn shard(&self, partition: i32) -> Result<&S, ErrorCode> {
        if self.loading.contains(&partition) {
            return Err(ErrorCode::COORDINATOR_LOAD_IN_PROGRESS);
        }
        self.shards
            .get(&partition)
            .map(|hosted| &hosted.shard)
            .ok_or(ErrorCode::NOT_COORDINATOR)
    }

    /// Runs an operation on a shard, then the tasks whose records are committed. Does nothing unless it is loaded.
    pub(crate) fn call(
        &mut self,
        env: Environment<'_>,
        partition: i32,
        cause: EventId,
        operation: impl FnOnce(&mut S, &mut Context<'_, S>),
    ) {
        if self.loading.contains(&partition) {
            return;
        }
        let Some(HostedShard { shard, progress }) = self.shards.get_mut(&partition) else { return };

        let high_watermark = progress.high_watermark;
        let mut cx = Context {
            now: env.at.now,
            config: env.config,
            image: env.image,
            rng: &mut self.rng,
            shared: &mut self.shared,
            partition,
            event: env.at.event,
            cause,
            append_limits: env.append_limits,
            progress,
            queues: &mut self.queues,
        };

        operation(shard, &mut cx);
        while let Some(queue) = cx.queues.after_commit.get_mut(&partition)
            && let Some(ready) = queue.pop_front_if(|waiting| waiting.until_offset <= high_watermark)
        {
            cx.cause = ready.cause;
            shard.run(&mut cx, ready.task);
        }
    }
}

fn replay_batch<S: Shard>(shard: &mut S, batch: &Batch<Bytes>) -> Result<(), String> {
    if batch.is_control_batch() {
        if let Some(marker) = EndTransactionMarker::of(batch) {
            shard.replay_marker(batch.producer_id(), marker.committed);
        }
        return Ok(());
    }

    let transaction = batch.is_transactional().then(|| batch.producer_id());
    let records = batch
        .decompressed_records(DECOMPRESSED_BYTES_MAX)
        .map_err(|error| error.to_string())?;
    for record in batch.records_in(&records) {
        let record = record.map_err(|error| error.to_string())?;
        // Copied, so that the shard's state does not keep a whole read buffer alive.
        let key = Bytes::copy_from_slice(record.key.unwrap_or_default());
        let value = record.value.map(Bytes::copy_from_slice);
        if let Some(decoded) = S::Record::decode(&key, value.as_ref()).map_err(|error| error.to_string())? {
            shard.replay(RecordPosition { offset: record.offset, transaction }, decoded);
        }
    }
    Ok(())
}
