//! The state of one transactional id and its transitions (Kafka's `TransactionMetadata`). A transition returns the next
//! state and changes nothing: the shard appends it to the log first.
//!
//! A transaction goes from `Ongoing` to `PrepareCommit` or `PrepareAbort`, and to `CompleteCommit` or `CompleteAbort`
//! once every partition has its marker. When a producer's epochs run out, it gets a new producer id with epoch 0, which
//! is called rotation here.
//!
//! A client retries a request whose response was lost, and the first attempt may have changed the producer's epoch or
//! id. For example, under transaction.version 2, an EndTxn in epoch 4 leads to epoch 5. Another EndTxn in epoch 4 is
//! then a retry, and one in epoch 3 is fenced.

use crate::basics::ordered::BTreeSet;
use crate::kafka::coordinator::Producer;
use crate::protocol::node::TopicPartition;
use crate::protocol::record::{NO_PRODUCER_EPOCH, NO_PRODUCER_ID, NO_TIMESTAMP};
use crate::protocol::wire::ErrorCode;

/// The first transaction.version in which every commit and abort increments the producer epoch (KIP-890).
pub(crate) const EPOCH_BUMP_VERSION: i16 = 2;

/// The last epoch that a client may use. The one after it is reserved for fencing.
const CLIENT_EPOCH_MAX: i16 = i16::MAX - 1;

/// The state of a transactional id. The discriminants are those of the transaction log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum State {
    Empty = 0,
    Ongoing = 1,
    PrepareCommit = 2,
    PrepareAbort = 3,
    CompleteCommit = 4,
    CompleteAbort = 5,
}

impl State {
    pub(crate) const ALL: [State; 6] = [
        State::Empty,
        State::Ongoing,
        State::PrepareCommit,
        State::PrepareAbort,
        State::CompleteCommit,
        State::CompleteAbort,
    ];

    pub(crate) fn name(self) -> &'static str {
        match self {
            State::Empty => "Empty",
            State::Ongoing => "Ongoing",
            State::PrepareCommit => "PrepareCommit",
            State::PrepareAbort => "PrepareAbort",
            State::CompleteCommit => "CompleteCommit",
            State::CompleteAbort => "CompleteAbort",
        }
    }

    /// Whether the outcome is decided and its markers are not all written.
    pub(crate) fn is_prepared(self) -> bool {
        matches!(self, State::PrepareCommit | State::PrepareAbort)
    }
}

/// Allocates a producer id.
pub(super) type NewProducerId<'a> = &'a mut dyn FnMut() -> Result<i64, ErrorCode>;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct TransactionMetadata {
    pub producer: Producer,
    /// The producer id before the last transition, which identifies a retry after the id has changed.
    pub previous_producer_id: i64,
    /// The id that replaces an exhausted one when the prepared transaction completes.
    pub next_producer_id: i64,
    /// The epoch before the last increment that the producer itself requested, which identifies a retry of that
    /// request. It is not stored in the log.
    pub last_producer_epoch: i16,
    pub timeout_ms: i32,
    pub state: State,
    /// The partitions of the transaction. Once it is prepared, only those that still need their marker.
    pub partitions: BTreeSet<TopicPartition>,
    pub start_ms: i64,
    pub last_update_ms: i64,
    /// The transaction.version of the client's requests.
    pub client_version: i16,
}

impl TransactionMetadata {
    /// The state after the first InitProducerId.
    pub(crate) fn new(producer_id: i64, timeout_ms: i32, now_ms: i64) -> Self {
        TransactionMetadata {
            producer: Producer { id: producer_id, epoch: 0 },
            previous_producer_id: producer_id,
            next_producer_id: NO_PRODUCER_ID,
            last_producer_epoch: NO_PRODUCER_EPOCH,
            timeout_ms,
            state: State::Empty,
            partitions: BTreeSet::new(),
            start_ms: NO_TIMESTAMP,
            last_update_ms: now_ms,
            client_version: 0,
        }
    }

    fn with_state(&self, state: State, now_ms: i64) -> Self {
        TransactionMetadata { state, previous_producer_id: self.producer.id, last_update_ms: now_ms, ..self.clone() }
    }

    /// Whether the transition from `previous` is valid (Kafka's `TransactionState.validPreviousStates`). The epoch
    /// never decreases, except that a new id starts at 0.
    pub(crate) fn may_follow(&self, previous: Option<&Self>) -> bool {
        let Some(previous) = previous else { return self.state == State::Empty };
        let is_valid = match self.state {
            State::Empty => previous.state != State::Ongoing && !previous.state.is_prepared(),
            State::Ongoing | State::PrepareAbort => !previous.state.is_prepared(),
            State::PrepareCommit => previous.state == State::Ongoing,
            State::CompleteCommit => previous.state == State::PrepareCommit && self.partitions.is_empty(),
            State::CompleteAbort => previous.state == State::PrepareAbort && self.partitions.is_empty(),
        };

        let old = previous.producer;
        let new = self.producer;
        is_valid && (new.epoch == 0 || (new.id == old.id && new.epoch >= old.epoch))
    }

    fn is_epoch_exhausted(&self) -> bool {
        self.producer.epoch >= CLIENT_EPOCH_MAX
    }

    /// Whether the producer still uses the id that was replaced when its epochs ran out.
    fn was_rotated_from(&self, producer: Producer) -> bool {
        producer.id == self.previous_producer_id && producer.epoch >= CLIENT_EPOCH_MAX
    }

    /// Checks the identity that a producer claims in InitProducerId (KIP-360). `expected` is its current id and epoch,
    /// or `None` for a new producer instance.
    pub(crate) fn check_init(&self, expected: Option<Producer>) -> Result<(), ErrorCode> {
        if expected.is_some_and(|expected| expected.id != self.producer.id && !self.was_rotated_from(expected)) {
            Err(ErrorCode::PRODUCER_FENCED)
        } else if self.state.is_prepared() {
            Err(ErrorCode::CONCURRENT_TRANSACTIONS)
        } else {
            Ok(())
        }
    }

    /// Starts the next epoch while no transaction is open. A retry gets the epoch of its first attempt.
    pub(crate) fn init(
        &self,
        expected_epoch: Option<i16>,
        timeout_ms: i32,
        now_ms: i64,
        new_id: NewProducerId<'_>,
    ) -> Result<Self, ErrorCode> {
        let mut next =
            TransactionMetadata { timeout_ms, start_ms: NO_TIMESTAMP, ..self.with_state(State::Empty, now_ms) };
        let starts_new_epoch = expected_epoch.is_none_or(|epoch| epoch == self.producer.epoch);
        if !starts_new_epoch {
            let is_retry = expected_epoch == Some(self.last_producer_epoch);
            return if is_retry { Ok(next) } else { Err(ErrorCode::PRODUCER_FENCED) };
        }

        next.last_producer_epoch = expected_epoch.unwrap_or(NO_PRODUCER_EPOCH);
        if self.is_epoch_exhausted() {
            next.producer = Producer { id: new_id()?, epoch: 0 };
        } else {
            next.producer.epoch += 1;
        }

        Ok(next)
    }

    /// Checks that the producer may write to the current transaction, or begin one.
    pub(crate) fn check_writer(&self, producer: Producer) -> Result<(), ErrorCode> {
        if self.state.is_prepared() && producer == self.next_producer() {
            // The producer starts its next transaction, and must wait until the previous one is complete.
            Err(ErrorCode::CONCURRENT_TRANSACTIONS)
        } else if producer.id != self.producer.id {
            Err(ErrorCode::INVALID_PRODUCER_ID_MAPPING)
        } else if producer.epoch != self.producer.epoch || self.state.is_prepared() {
            Err(ErrorCode::PRODUCER_FENCED)
        } else {
            Ok(())
        }
    }

    /// Handles AddPartitionsToTxn. Returns `None` if the open transaction already has all of the partitions.
    pub(crate) fn add_partitions(
        &self,
        partitions: &[TopicPartition],
        client_version: i16,
        now_ms: i64,
    ) -> Option<Self> {
        let is_open = self.state == State::Ongoing;
        if is_open && partitions.iter().all(|partition| self.partitions.contains(partition)) {
            return None;
        }

        let start_ms = if is_open { self.start_ms } else { now_ms };
        let mut next = TransactionMetadata { start_ms, client_version, ..self.with_state(State::Ongoing, now_ms) };
        next.partitions.extend(partitions.iter().cloned());
        Some(next)
    }

    /// Handles EndTxn, and returns the prepared state. Returns `None` for a retry of a request whose transaction is
    /// already complete.
    pub(crate) fn end(
        &self,
        producer: Producer,
        commit: bool,
        client_version: i16,
        now_ms: i64,
        new_id: NewProducerId<'_>,
    ) -> Result<Option<Self>, ErrorCode> {
        let bumps_epoch = client_version >= EPOCH_BUMP_VERSION;
        // The request has the producer's old id, which the end of the previous transaction has just replaced.
        let is_retry_after_rotation = bumps_epoch && self.was_rotated_from(producer) && self.producer.epoch == 0;
        if bumps_epoch && self.state.is_prepared() && producer == self.next_producer() {
            // This request is for the producer's next transaction, and must wait until the previous one is complete.
            return Err(ErrorCode::CONCURRENT_TRANSACTIONS);
        }
        if producer.id != self.producer.id && !is_retry_after_rotation {
            return Err(ErrorCode::INVALID_PRODUCER_ID_MAPPING);
        }

        let is_current = producer.epoch == self.producer.epoch;
        // A request may be a retry if its first attempt would have led to the stored epoch. Without epoch bumps, that
        // holds for every request in the current epoch.
        let epoch_after_end = if bumps_epoch { producer.epoch.checked_add(1) } else { Some(producer.epoch) };
        let may_be_retry = is_retry_after_rotation || epoch_after_end == Some(self.producer.epoch);
        let prepared = if commit { State::PrepareCommit } else { State::PrepareAbort };
        let completed = if commit { State::CompleteCommit } else { State::CompleteAbort };

        // A retry that asks for the same outcome waits while the markers are written, and then succeeds.
        if may_be_retry && self.state == prepared {
            return Err(ErrorCode::CONCURRENT_TRANSACTIONS);
        }
        if may_be_retry && self.state == completed {
            return Ok(None);
        }

        if !is_current {
            let has_outcome = !matches!(self.state, State::Empty | State::Ongoing);
            let wants_opposite_outcome = may_be_retry && has_outcome;
            return Err(if wants_opposite_outcome { ErrorCode::INVALID_TXN_STATE } else { ErrorCode::PRODUCER_FENCED });
        }

        let may_end = match self.state {
            State::Ongoing => true,
            // Under transaction.version 2, the client cannot know whether its partitions were added. So it may abort a
            // transaction that the coordinator has not seen.
            State::Empty | State::CompleteCommit | State::CompleteAbort => bumps_epoch && !commit,
            State::PrepareCommit | State::PrepareAbort => false,
        };
        if !may_end {
            return Err(ErrorCode::INVALID_TXN_STATE);
        }
        self.prepare(prepared, client_version, now_ms, new_id).map(Some)
    }

    /// Aborts the open transaction in a new epoch, after a timeout or for a new producer instance.
    pub(crate) fn fence(
        &self,
        cluster_version: i16,
        now_ms: i64,
        new_id: NewProducerId<'_>,
    ) -> Result<Self, ErrorCode> {
        if cluster_version >= EPOCH_BUMP_VERSION {
            return self.prepare(State::PrepareAbort, cluster_version, now_ms, new_id);
        }

        // In earlier versions `prepare` leaves the epoch unchanged, so it is incremented here.
        let version_without_bump = 0;
        let mut next = self.prepare(State::PrepareAbort, version_without_bump, now_ms, new_id)?;
        next.producer.epoch = self.producer.epoch.saturating_add(1);
        next.last_producer_epoch = NO_PRODUCER_EPOCH;
        Ok(next)
    }

    /// Begins to end the transaction. `state` is `PrepareCommit` or `PrepareAbort`.
    fn prepare(
        &self,
        state: State,
        client_version: i16,
        now_ms: i64,
        new_id: NewProducerId<'_>,
    ) -> Result<Self, ErrorCode> {
        let mut next = self.with_state(state, now_ms);
        next.client_version = client_version;
        if self.state != State::Ongoing {
            next.start_ms = now_ms;
        }

        if client_version >= EPOCH_BUMP_VERSION {
            next.producer.epoch = self.producer.epoch.saturating_add(1);
            next.last_producer_epoch = self.producer.epoch;
            if self.is_epoch_exhausted() {
                next.next_producer_id = new_id()?;
            }
        }
        Ok(next)
    }

    /// The id and epoch of the next transaction.
    pub(crate) fn next_producer(&self) -> Producer {
        match self.next_producer_id {
            NO_PRODUCER_ID => self.producer,
            id => Producer { id, epoch: 0 },
        }
    }

    /// The state once every marker is written.
    pub(crate) fn complete(&self, now_ms: i64) -> Self {
        let state = if self.state == State::PrepareCommit { State::CompleteCommit } else { State::CompleteAbort };
        TransactionMetadata {
            producer: self.next_producer(),
            next_producer_id: NO_PRODUCER_ID,
            ..self.with_state(state, now_ms)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PRODUCER_ID: i64 = 7;
    /// The id that the producer gets when its epochs run out.
    const ROTATED_ID: i64 = 8;
    const TIMEOUT_MS: i32 = 60_000;
    const NOW_MS: i64 = 1;
    const COMMIT: bool = true;
    const ABORT: bool = false;

    fn metadata(state: State, epoch: i16) -> TransactionMetadata {
        let producer = Producer { id: PRODUCER_ID, epoch };
        TransactionMetadata { state, producer, ..TransactionMetadata::new(PRODUCER_ID, TIMEOUT_MS, 0) }
    }

    /// The result of an EndTxn: the name of the next state or of the error, or `NONE` for a successful retry.
    fn end(from: &TransactionMetadata, epoch: i16, commit: bool, version: i16) -> &'static str {
        match from.end(Producer { id: PRODUCER_ID, epoch }, commit, version, NOW_MS, &mut || Ok(ROTATED_ID)) {
            Ok(next) => next.map_or("NONE", |next| next.state.name()),
            Err(error) => error.name(),
        }
    }

    /// The cases that Kafka's `TransactionCoordinator.endTransaction` documents.
    #[test]
    fn ending_without_an_open_transaction_follows_kafkas_table() {
        const CURRENT_EPOCH: i16 = 5;
        const PREVIOUS_EPOCH: i16 = 4;
        let fenced = "PRODUCER_FENCED";
        let invalid = "INVALID_TXN_STATE";
        for (version, state, commit, epoch, expected) in [
            (2, State::Empty, ABORT, PREVIOUS_EPOCH, fenced),
            (2, State::Empty, ABORT, CURRENT_EPOCH, "PrepareAbort"),
            (2, State::Empty, COMMIT, PREVIOUS_EPOCH, fenced),
            (2, State::Empty, COMMIT, CURRENT_EPOCH, invalid),
            (2, State::CompleteAbort, ABORT, PREVIOUS_EPOCH, "NONE"),
            (2, State::CompleteAbort, ABORT, CURRENT_EPOCH, "PrepareAbort"),
            (2, State::CompleteAbort, COMMIT, PREVIOUS_EPOCH, invalid),
            (2, State::CompleteAbort, COMMIT, CURRENT_EPOCH, invalid),
            (2, State::CompleteCommit, ABORT, PREVIOUS_EPOCH, invalid),
            (2, State::CompleteCommit, ABORT, CURRENT_EPOCH, "PrepareAbort"),
            (2, State::CompleteCommit, COMMIT, PREVIOUS_EPOCH, "NONE"),
            (2, State::CompleteCommit, COMMIT, CURRENT_EPOCH, invalid),
            (0, State::Empty, ABORT, PREVIOUS_EPOCH, fenced),
            (0, State::Empty, ABORT, CURRENT_EPOCH, invalid),
            (0, State::Empty, COMMIT, PREVIOUS_EPOCH, fenced),
            (0, State::Empty, COMMIT, CURRENT_EPOCH, invalid),
            (0, State::CompleteAbort, ABORT, PREVIOUS_EPOCH, fenced),
            (0, State::CompleteAbort, ABORT, CURRENT_EPOCH, "NONE"),
            (0, State::CompleteAbort, COMMIT, PREVIOUS_EPOCH, fenced),
            (0, State::CompleteAbort, COMMIT, CURRENT_EPOCH, invalid),
            (0, State::CompleteCommit, ABORT, PREVIOUS_EPOCH, fenced),
            (0, State::CompleteCommit, ABORT, CURRENT_EPOCH, invalid),
            (0, State::CompleteCommit, COMMIT, PREVIOUS_EPOCH, fenced),
            (0, State::CompleteCommit, COMMIT, CURRENT_EPOCH, "NONE"),
        ] {
            let result = end(&metadata(state, CURRENT_EPOCH), epoch, commit, version);
            assert_eq!(result, expected, "{state:?} in version {version}, with commit={commit} in epoch {epoch}");
        }
    }

    #[test]
    fn a_commit_in_the_last_epoch_changes_the_producer_id_and_can_be_retried() {
        let open = metadata(State::Ongoing, 32766);
        let ended = open.end(open.producer, COMMIT, EPOCH_BUMP_VERSION, NOW_MS, &mut || Ok(ROTATED_ID));
        let prepared = ended.unwrap().unwrap();
        assert_eq!(prepared.producer, Producer { id: PRODUCER_ID, epoch: 32767 });

        let rotated = Producer { id: ROTATED_ID, epoch: 0 };
        assert_eq!(prepared.check_writer(rotated), Err(ErrorCode::CONCURRENT_TRANSACTIONS));

        let complete = prepared.complete(NOW_MS + 1);
        assert_eq!(complete.producer, rotated);
        assert_eq!(end(&complete, 32766, COMMIT, EPOCH_BUMP_VERSION), "NONE");
    }

    #[test]
    fn a_retried_epoch_increment_gets_the_same_epoch_and_an_older_one_is_fenced() {
        let init =
            |from: &TransactionMetadata, epoch| from.init(Some(epoch), TIMEOUT_MS, NOW_MS, &mut || Ok(ROTATED_ID));
        let first = init(&metadata(State::CompleteAbort, 5), 5).unwrap();
        assert_eq!(first.producer.epoch, 6);

        let retried = init(&first, 5).unwrap();
        assert_eq!(retried.producer.epoch, 6);
        assert_eq!(init(&first, 4), Err(ErrorCode::PRODUCER_FENCED));
    }
}
