//! Connects one coordinator runtime to the partitions of its internal topic and to the clients that wait for it.
//!
//! The runtime has one shard for each partition that this broker leads. A shard's number is its partition's index.

use std::collections::VecDeque;

use bytes::Bytes;

use super::InternalTopic;
use super::call::{Call, PartResult, Responder};
use crate::basics::ordered::BTreeMap;
use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::kafka::broker::replica::{AppendOrigin, Isolation, ReadParams, ReplicaEvent, ReplicaManager};
use crate::kafka::coordinator::{Environment, Output, RequestToken, Runtime, Shard};
use crate::kafka::network::Context;
use crate::kafka::network::connections::{Connections, RequestId};
use crate::protocol::node::{Note, TopicPartition};
use crate::protocol::record::Batch;
use crate::protocol::wire::{ErrorCode, Uuid};

/// How much of a log is replayed before yielding to other inputs.
const LOAD_BYTES_PER_SLICE: u64 = 1 << 20;

/// The parts of the broker that a coordinator uses.
pub(crate) struct Host<'a> {
    pub metadata: &'a MetadataCache,
    pub replicas: &'a mut ReplicaManager,
    pub connections: &'a mut Connections,
}

/// Who receives a response.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Caller {
    Client(RequestId),
    /// This broker, through [`Service::local_responses`].
    Local {
        api_version: i16,
    },
}

/// A call whose parts have not all finished.
#[derive(Clone)]
struct OpenCall<S: Shard> {
    caller: Caller,
    responder: Responder<S>,
    results: Vec<PartResult<S>>,
    remaining: usize,
}

#[derive(Clone)]
pub(crate) struct Service<S: Shard> {
    pub runtime: Runtime<S>,
    pub(super) local_responses: VecDeque<Option<Bytes>>,
    /// The results of [`Self::submit_direct`], with their tokens.
    pub(super) direct_results: VecDeque<(u64, PartResult<S>)>,
    topic: InternalTopic,
    /// The id of the internal topic, which is known from the first election on.
    topic_id: Uuid,
    /// The open calls, by the token of their first part. The other parts have the tokens that follow it.
    calls: BTreeMap<u64, OpenCall<S>>,
    next_token: u64,
}

impl<S: Shard> Service<S> {
    pub(super) fn new(topic: InternalTopic, runtime: Runtime<S>) -> Self {
        Service {
            runtime,
            local_responses: VecDeque::new(),
            direct_results: VecDeque::new(),
            topic,
            topic_id: Uuid::ZERO,
            calls: BTreeMap::new(),
            next_token: 0,
        }
    }

    /// Runs a call's operations. The caller receives the response when all of them have finished.
    pub(crate) fn submit(&mut self, cx: &mut Context<'_>, host: &mut Host<'_>, caller: Caller, call: Call<S>) {
        let first = self.next_token;
        let count = call.parts.len();
        self.next_token += count as u64;
        let results = vec![Err(ErrorCode::UNKNOWN_SERVER_ERROR); count];
        let open = OpenCall { caller, responder: call.responder, results, remaining: count };
        if count == 0 {
            return self.respond(cx, host, open);
        }

        self.calls.insert(first, open);
        for (token, part) in (first..).map(RequestToken).zip(call.parts) {
            match part {
                Ok((shard, request)) => self.drive(cx, host, |runtime, env| runtime.handle(env, shard, token, request)),
                Err(error) => self.finish_part(cx, host, token, Err(error)),
            }
        }
    }

    /// Runs one operation of this broker, without a wire response. Returns the token of its result.
    pub(super) fn submit_direct(
        &mut self,
        cx: &mut Context<'_>,
        host: &mut Host<'_>,
        shard: i32,
        request: S::Request,
    ) -> u64 {
        let token = self.next_token;
        self.next_token += 1;
        self.drive(cx, host, |runtime, env| runtime.handle(env, shard, RequestToken(token), request));
        token
    }

    /// Calls the runtime, then carries out what it has produced.
    pub(super) fn drive(
        &mut self,
        cx: &mut Context<'_>,
        host: &mut Host<'_>,
        call: impl FnOnce(&mut Runtime<S>, Environment<'_>),
    ) {
        let append_limits = &|index| host.replicas.append_limit((self.topic_id, index));
        let MetadataCache { config, image, .. } = host.metadata;
        call(&mut self.runtime, Environment { at: cx.out.at(), config, image, append_limits });
        self.drain(cx, host);
    }

    fn drain(&mut self, cx: &mut Context<'_>, host: &mut Host<'_>) {
        while let Some((cause, output)) = self.runtime.poll_output() {
            let cx = &mut cx.because([cause]);
            match output {
                Output::Append { partition, base_offset, batch } => {
                    if !self.append(cx, host, partition, base_offset, batch) {
                        self.runtime.roll_back(cx.event(), partition);
                    }
                }
                Output::DeleteRecords { partition, before_offset } => {
                    // After a failure the records stay until the shard's next attempt.
                    let _ = host
                        .replicas
                        .delete_records(cx, (self.topic_id, partition), before_offset);
                }
                Output::Response { token, result } => self.finish_part(cx, host, token, result),
                Output::Note(note) => cx.out.note(note),
            }
        }
    }

    /// Appends a shard's batch. Returns false if that fails, or if the log has records that the shard has not seen.
    fn append(&self, cx: &mut Context<'_>, host: &mut Host<'_>, index: i32, base_offset: i64, batch: Bytes) -> bool {
        let key = (self.topic_id, index);
        let Ok(partition) = host.replicas.led_partition(key) else { return false };
        if partition.log.log_end_offset() != base_offset {
            return false;
        }

        let Ok(batch) = Batch::new(batch) else { return false };
        host.replicas
            .append(cx, &host.metadata.image, key, AppendOrigin::Coordinator, &batch)
            .is_ok()
    }

    fn finish_part(&mut self, cx: &mut Context<'_>, host: &mut Host<'_>, token: RequestToken, result: PartResult<S>) {
        // Only the last call that starts at or before the token can contain it. A token that belongs to no open call
        // comes from `submit_direct`.
        let nearest_call = self.calls.range_mut(..=token.0).next_back();
        let owning_call = nearest_call.filter(|(first, call)| token.0 - **first < call.results.len() as u64);
        let Some((&first, call)) = owning_call else {
            return self.direct_results.push_back((token.0, result));
        };

        let Some(slot) = call.results.get_mut((token.0 - first) as usize) else { return };
        *slot = result;
        call.remaining -= 1;

        if call.remaining == 0
            && let Some(call) = self.calls.remove(&first)
        {
            self.respond(cx, host, call);
        }
    }

    fn respond(&mut self, cx: &mut Context<'_>, host: &mut Host<'_>, call: OpenCall<S>) {
        let encode =
            |version, correlation_id| (call.responder)(call.results, &host.metadata.image, version, correlation_id);
        match call.caller {
            Caller::Client(request) => {
                host.connections
                    .respond_frame(cx, request, encode(request.api_version, request.correlation_id));
            }
            Caller::Local { api_version } => self.local_responses.push_back(encode(api_version, 0)),
        }
    }

    pub(super) fn on_replica_event(&mut self, cx: &mut Context<'_>, host: &mut Host<'_>, event: &ReplicaEvent) {
        match *event {
            ReplicaEvent::Elected { key: key @ (topic_id, shard), ref partition, leader_epoch }
                if partition.topic == self.topic.name() =>
            {
                self.topic_id = topic_id;
                let Ok(replica) = host.replicas.led_partition(key) else { return };
                let high_watermark = replica.high_watermark();
                let is_empty = replica.log.log_end_offset() == 0;
                self.drive(cx, host, |runtime, env| {
                    runtime.on_election(env.at.event, shard, leader_epoch, high_watermark);
                    // An empty log has nothing to replay, so its shard is ready at once.
                    if is_empty {
                        runtime.finish_load(env, shard, 0);
                    }
                });
            }
            ReplicaEvent::Resigned { key: (topic_id, shard) } | ReplicaEvent::Removed { key: (topic_id, shard) }
                if topic_id == self.topic_id =>
            {
                self.drive(cx, host, |runtime, env| runtime.unload(env.at.event, shard));
            }
            ReplicaEvent::HighWatermark { key: (topic_id, shard), offset } if topic_id == self.topic_id => {
                self.drive(cx, host, |runtime, env| runtime.on_high_watermark(env, shard, offset));
            }
            ReplicaEvent::MarkerAppended { key: (topic_id, shard), producer_id, commit, end_offset }
                if topic_id == self.topic_id =>
            {
                self.runtime.on_marker(shard, producer_id, commit, end_offset);
            }
            _ => {}
        }
    }

    /// Replays the next slice of one partition that is loading. A partition that cannot be read gets no coordinator:
    /// serving a part of its state would lose commits.
    pub(super) fn continue_loading(&mut self, cx: &mut Context<'_>, host: &mut Host<'_>) {
        let Some((index, offset)) = self.runtime.next_load() else { return };
        if let Err(error) = self.load_slice(cx, host, index, offset) {
            let partition = TopicPartition { topic: self.topic.name().to_owned(), partition: index };
            cx.out.note(Note::CoordinatorLoadFailed { partition, error });
            self.drive(cx, host, |runtime, env| runtime.unload(env.at.event, index));
        }
    }

    fn load_slice(&mut self, cx: &mut Context<'_>, host: &mut Host<'_>, index: i32, offset: i64) -> Result<(), String> {
        let key = (self.topic_id, index);
        let log = &host.replicas.led_partition(key).map_err(ErrorCode::name)?.log;
        let offset = offset.max(log.log_start_offset());
        let end = log.log_end_offset();

        let params =
            ReadParams { offset, max_bytes: LOAD_BYTES_PER_SLICE, isolation: Isolation::LogEnd, min_one_batch: true };
        let read = host.replicas.read(cx.disk, key, params).map_err(ErrorCode::name)?;
        let replayed = match read.records {
            Some(records) => self
                .runtime
                .replay(index, records.to_bytes().map_err(|error| error.to_string())?)?,
            None => end,
        };

        if replayed >= end {
            self.drive(cx, host, |runtime, env| runtime.finish_load(env, index, end));
        }
        Ok(())
    }
}
