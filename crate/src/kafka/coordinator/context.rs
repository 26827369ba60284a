//! The [`Context`] that the runtime passes to a shard on each call. Through it the shard reads the time and the
//! metadata, appends records, sets timers and responds to requests.

use super::runtime::{Output, Progress, Queues, WaitingTask};
use super::{CoordinatorRecord, Producer, RecordPosition, RequestToken, Shard};
use crate::kafka::metadata::MetadataImage;
use crate::protocol::config::ServerConfig;
use crate::protocol::node::{At, Duration, EventId, Note, Now, Rng};
use crate::protocol::record::{BatchBuilder, ProducerIdentity};
use crate::protocol::wire::ErrorCode;

/// Given a partition's index, returns the size of the largest batch that the partition accepts, or the error that any
/// append to it would get now.
pub(crate) type AppendLimits<'a> = &'a dyn Fn(i32) -> Result<usize, ErrorCode>;

/// The broker's state that the runtime needs during one call.
#[derive(Clone, Copy)]
pub(crate) struct Environment<'a> {
    pub at: At,
    pub config: &'a ServerConfig,
    pub image: &'a MetadataImage,
    pub append_limits: AppendLimits<'a>,
}

/// A shard's access to the clock, the cluster's metadata, its log, its timers and its clients.
pub(crate) struct Context<'a, S: Shard> {
    pub now: Now,
    pub config: &'a ServerConfig,
    pub image: &'a MetadataImage,
    pub rng: &'a mut Rng,
    pub shared: &'a mut S::Shared,
    /// The index of the shard's partition.
    pub partition: i32,
    /// The current event.
    pub(super) event: EventId,
    /// The event that scheduled the running task, or else the current event.
    pub(super) cause: EventId,
    pub(super) append_limits: AppendLimits<'a>,
    pub(super) progress: &'a mut Progress,
    pub(super) queues: &'a mut Queues<S>,
}

impl<S: Shard> Context<'_, S> {
    /// The leader epoch of the shard's partition.
    pub(crate) fn coordinator_epoch(&self) -> i32 {
        self.progress.leader_epoch
    }

    /// Appends the records as one atomic batch and replays them into `shard`. On an error, which is the code to send to
    /// the client, nothing is appended or replayed.
    pub(crate) fn append(&mut self, shard: &mut S, records: Vec<S::Record>) -> Result<(), ErrorCode> {
        self.append_as(shard, None, records)
    }

    /// Like [`Self::append`], as part of the producer's transaction if there is one.
    pub(crate) fn append_as(
        &mut self,
        shard: &mut S,
        producer: Option<Producer>,
        records: Vec<S::Record>,
    ) -> Result<(), ErrorCode> {
        let base_offset = self.progress.written;
        self.write(producer, &records)?;
        for (offset, record) in (base_offset..).zip(records) {
            shard.replay(RecordPosition { offset, transaction: producer.map(|producer| producer.id) }, record);
        }
        Ok(())
    }

    /// Appends records that describe state the shard already has, such as a classic group's generation.
    pub(crate) fn append_without_replay(&mut self, records: &[S::Record]) -> Result<(), ErrorCode> {
        self.write(None, records)
    }

    fn write(&mut self, producer: Option<Producer>, records: &[S::Record]) -> Result<(), ErrorCode> {
        if records.is_empty() {
            return Ok(());
        }

        let batch_bytes_max = (self.append_limits)(self.partition).map_err(client_error)?;
        let mut builder = BatchBuilder::new().transactional(producer.is_some());
        for record in records {
            let (key, value) = record.encode().map_err(|_| ErrorCode::UNKNOWN_SERVER_ERROR)?;
            builder.append(self.now.wall_ms, Some(&key), value.as_deref(), std::iter::empty());
            if builder.size_in_bytes() > batch_bytes_max {
                return Err(client_error(ErrorCode::MESSAGE_TOO_LARGE));
            }
        }

        let base_offset = self.progress.written;
        self.progress.written += i64::from(builder.record_count());
        let mut identity = ProducerIdentity { base_sequence: S::BASE_SEQUENCE, ..ProducerIdentity::NONE };
        if let Some(producer) = producer {
            identity.producer_id = producer.id;
            identity.producer_epoch = producer.epoch;
        }

        let batch = builder.build(identity);
        self.queues
            .outputs
            .push_back((self.cause, Output::Append { partition: self.partition, base_offset, batch }));
        Ok(())
    }

    /// Responds once everything appended so far is committed, so that no client sees state that a failover could undo.
    pub(crate) fn respond(&mut self, token: RequestToken, response: S::Response) {
        self.respond_result(token, Ok(response));
    }

    /// Like [`Self::respond`], but the result may be an error that fails the whole request.
    pub(crate) fn respond_result(&mut self, token: RequestToken, result: Result<S::Response, ErrorCode>) {
        if self.progress.is_committed() {
            self.queues.complete(self.partition, token, self.cause, result);
        } else {
            // A held response is sent in a later event, so it names the current event as its cause.
            self.queues
                .hold(self.partition, self.progress.written, self.now.mono, self.event, token, result);
        }
    }

    /// Responds without waiting for replication: for responses that do not depend on the log.
    pub(crate) fn respond_now(&mut self, token: RequestToken, response: S::Response) {
        self.queues.complete(self.partition, token, self.cause, Ok(response));
    }

    /// Fails a whole request at once. The request handler builds the error response of its API.
    pub(crate) fn fail(&mut self, token: RequestToken, error: ErrorCode) {
        self.queues.complete(self.partition, token, self.cause, Err(error));
    }

    /// Runs the task after `delay`, replacing the timer of an equal task.
    pub(crate) fn schedule(&mut self, task: S::Task, delay: Duration) {
        self.queues
            .timers
            .set((self.partition, task), self.now.mono + delay, self.event);
    }

    /// Stops the task's timer, if it has one.
    pub(crate) fn cancel(&mut self, task: S::Task) {
        self.queues.timers.cancel((self.partition, task));
    }

    /// Runs the task once everything appended so far is committed, however long that takes.
    pub(crate) fn after_commit(&mut self, task: S::Task) {
        let waiting = self.queues.after_commit.entry(self.partition).or_default();
        waiting.push_back(WaitingTask { until_offset: self.progress.written, cause: self.event, task });
    }

    /// Deletes committed records that a load no longer needs.
    pub(crate) fn delete_records_before(&mut self, before_offset: i64) {
        self.queues
            .outputs
            .push_back((self.cause, Output::DeleteRecords { partition: self.partition, before_offset }));
    }

    pub(crate) fn note(&mut self, note: Note) {
        self.queues.outputs.push_back((self.cause, Output::Note(note)));
    }
}

/// Translates the error of an append into one that a coordinator's clients handle
/// (`CoordinatorOperationExceptionHelper`).
pub(crate) fn client_error(error: ErrorCode) -> ErrorCode {
    match error {
        // The client retries this without looking for another coordinator.
        ErrorCode::NETWORK_EXCEPTION => ErrorCode::COORDINATOR_LOAD_IN_PROGRESS,
        ErrorCode::UNKNOWN_TOPIC_OR_PARTITION | ErrorCode::NOT_ENOUGH_REPLICAS | ErrorCode::REQUEST_TIMED_OUT => {
            ErrorCode::COORDINATOR_NOT_AVAILABLE
        }
        ErrorCode::NOT_LEADER_OR_FOLLOWER | ErrorCode::KAFKA_STORAGE_ERROR => ErrorCode::NOT_COORDINATOR,
        ErrorCode::MESSAGE_TOO_LARGE | ErrorCode::RECORD_LIST_TOO_LARGE => ErrorCode::UNKNOWN_SERVER_ERROR,
        other => other,
    }
}
