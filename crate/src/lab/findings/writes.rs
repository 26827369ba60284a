//! Lost, duplicated and reordered records: follows each batch from its request to the log and through elections.
//!
//! The gateway numbers a producer's records, and a retry has the numbers of the first attempt. Each attempt is a
//! [`Batch`], whose [`State`] these methods change:
//!
//! | Event                                 | Method           | New state   | Possible finding     |
//! | ------------------------------------- | ---------------- | ----------- | -------------------- |
//! | A client sends a request              | `send`           | `Sent`      |                      |
//! | A broker reads the request            | `mark_read`      | `Read`      |                      |
//! | The leader appends the batch          | `append`         | `Appended`  |                      |
//! | A former leader appends the batch     | `append`         | `Truncated` | Lost                 |
//! | The high watermark passes the batch   | `commit`         | `Committed` | Duplicate, Reordered |
//! | A broker without the batch is elected | `elect`          | `Truncated` | Lost                 |
//!
//! A batch is lost if it is both truncated and acknowledged. Either can come first, so `acknowledge` checks for a loss
//! too. "Committed" always refers to the high watermark here, and never to a transaction or a group's offset.
//!
//! Only the newest batches are tracked, and older ones are *forgotten*. Where a forgotten batch could hide a finding,
//! the findings are reported as incomplete.
//!
//! Three numbers refer to a batch. Its *id* comes from the gateway, and is unique within a `client.id`. Its *position*
//! counts all batches ever sent, and never changes. Its *index* is its place in `Writes::batches`, which is its
//! position minus the number of forgotten batches. An event's *ordinal* is its number in the run.
//!
//! A method that returns `Option<()>` does so only to return early with `?`.

use std::collections::VecDeque;

use super::ranges::Ranges;
use super::reads::is_produce;
use super::{ClientKey, Context, Finding, FindingCause, FindingKind};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{Effect, EffectKind, Input, Note, Observation, TopicPartition};
use crate::simulator::sim::{EventKind, ProcessId};

/// Older batches are forgotten. This is about 10 MB, and outlasts a failover at 1,000 requests a second.
const BATCHES_MAX: usize = 32_768;

#[derive(Default)]
pub(super) struct Writes {
    /// The batches that are tracked, in the order in which they were sent.
    batches: VecDeque<Batch>,
    /// How many batches were forgotten. A batch's position is this plus its index.
    forgotten_count: usize,
    /// The ordinal of the event that sent the last forgotten batch.
    last_forgotten_send: u64,
    /// The highest record number in the forgotten batches of each `client.id`.
    highest_forgotten_record: BTreeMap<ProcessId, i64>,
    /// The position of each batch, by its `client.id` and its id.
    positions: BTreeMap<(ProcessId, u64), usize>,
    partitions: BTreeMap<TopicPartition, PartitionWrites>,
    /// How many records a high watermark has passed.
    pub written: i64,
}

/// One attempt to write some records.
struct Batch {
    client: ClientKey,
    id: u64,
    partition: TopicPartition,
    /// The ordinal of the event that sent the request.
    sent_in: u64,
    /// The numbers of its records.
    records: Ranges,
    acks: i16,
    is_idempotent: bool,
    /// Its producer id, if it is in a transaction.
    transaction: Option<i64>,
    /// Some of its records repeat earlier ones, but with other headers.
    has_other_headers: bool,
    /// Another batch has some of its records.
    is_repeated: bool,
    /// Whether its producer takes it as written, which with acks=0 is true of every batch.
    is_acknowledged: bool,
    state: State,
    /// The base offset and the leader epoch are valid once the batch is appended.
    base_offset: i64,
    leader_epoch: i32,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Sent,
    /// A broker read the request in the event with this ordinal.
    Read(u64),
    Appended,
    /// Below the high watermark.
    Committed,
    /// Appended, but not in the log of the newest leader.
    Truncated,
    TopicDeleted,
}

#[derive(Default)]
struct PartitionWrites {
    leader: Option<ProcessId>,
    leader_epoch: i32,
    /// The positions of all its batches, oldest first.
    all: VecDeque<usize>,
    /// The positions of the batches that are in flight or have failed.
    unappended: VecDeque<usize>,
    /// The positions of the batches above the high watermark, in the order of the log.
    uncommitted: VecDeque<usize>,
    /// The highest record number of each client below the high watermark.
    highest_committed_record: BTreeMap<ClientKey, i64>,
    /// The forgotten batch with the highest offset, of those that were in the log when they were forgotten.
    last_forgotten_in_log: Option<LogLocation>,
}

/// Identifies an appended batch in the logs of all replicas.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct LogLocation {
    base_offset: i64,
    leader_epoch: i32,
}

impl Batch {
    /// The process that stands for its producer's `client.id`.
    fn process(&self) -> ProcessId {
        let (process, _) = self.client;
        process
    }

    fn is_in_log(&self) -> bool {
        matches!(self.state, State::Appended | State::Committed)
    }

    fn location(&self) -> LogLocation {
        LogLocation { base_offset: self.base_offset, leader_epoch: self.leader_epoch }
    }

    fn shares_records_with(&self, other: &Batch) -> bool {
        self.process() == other.process() && self.records.overlaps(&other.records)
    }

    /// Why the producer's idempotence, if it has any, did not prevent a copy.
    fn cause_of_repeat(&self) -> Option<FindingCause> {
        if self.has_other_headers {
            Some(FindingCause::OtherHeaders)
        } else if self.is_idempotent {
            Some(FindingCause::NewSequence)
        } else {
            None
        }
    }

    /// Adds a finding about `count` of the batch's records.
    fn report(&self, cx: &mut Context<'_>, kind: FindingKind, count: i64, cause: Option<FindingCause>) {
        let partition = Some(self.partition.clone());
        let offset = Some(self.base_offset);
        cx.report(Finding { partition, offset, cause, ..cx.finding(kind, Some(self.client), count) });
    }
}

pub(super) struct BatchLocation<'a> {
    pub partition: &'a TopicPartition,
    /// `None` if the partition's log does not have the batch.
    pub base_offset: Option<i64>,
}

impl Writes {
    pub(crate) fn observe(&mut self, cx: &mut Context<'_>) {
        self.mark_read(cx);

        for effect in cx.event.effects() {
            let EffectKind::Note(note) = &effect.kind else { continue };
            match note {
                Note::Observed(observation) => self.send(cx, observation),
                Note::Appended { partition, base_offset, leader_epoch, .. } => {
                    self.append(cx, effect, partition, *base_offset, *leader_epoch);
                }
                Note::HighWatermark { partition, offset } => {
                    while let Some(index) = self.next_committed(cx.process, partition, *offset) {
                        self.commit(cx, index);
                    }
                }
                // With acks=0 the offset is −1, and the batch counts as acknowledged from the start.
                Note::BatchCompleted { batch, base_offset: offset @ 0.. } => {
                    self.acknowledge(cx, *batch, *offset);
                }
                Note::BecameLeader { partition, leader_epoch, .. } => {
                    self.elect(cx, partition, *leader_epoch);
                }
                _ => {}
            }
        }
    }

    /// Marks the batches of the request that a broker reads in this event. If that is a Produce request whose batches
    /// may be forgotten, the findings are incomplete.
    fn mark_read(&mut self, cx: &mut Context<'_>) {
        let EventKind::Handled { input: Input::Bytes { .. }, .. } = &cx.event.what else { return };
        let Some(cause) = cx.event.cause else { return };
        // The event that caused these bytes to arrive is the one that sent them.
        let sent_in = cause.event.ordinal;
        if sent_in <= self.last_forgotten_send && cx.event.notes().any(is_produce) {
            cx.report_incomplete();
        }

        let first = self.batches.partition_point(|batch| batch.sent_in < sent_in);
        for batch in self
            .batches
            .range_mut(first..)
            .take_while(|batch| batch.sent_in == sent_in)
        {
            if matches!(batch.state, State::Sent | State::Read(_)) {
                batch.state = State::Read(cx.event.id.ordinal);
            }
        }
    }

    /// The real client whose batch starts at this offset.
    pub(crate) fn writer_at(&self, partition: &TopicPartition, offset: i64) -> Option<ClientKey> {
        Some(self.batch_at(partition, offset)?.client)
    }

    /// The producer id of a real client's transactional batch that starts at this offset.
    pub(crate) fn transaction_at(&self, partition: &TopicPartition, offset: i64) -> Option<i64> {
        self.batch_at(partition, offset)?.transaction
    }

    /// The number of records in the real client's batch that starts at this offset.
    #[cfg(target_arch = "wasm32")]
    pub fn record_count_at(&self, partition: &TopicPartition, offset: i64) -> Option<i64> {
        Some(self.batch_at(partition, offset)?.records.count())
    }

    /// The offsets of the real clients' records below the high watermark.
    #[cfg(target_arch = "wasm32")]
    pub fn offsets_below_high_watermark(&self, partition: &TopicPartition) -> Ranges {
        let mut offsets = Ranges::default();
        for batch in self.indexes_in(partition).map(|index| &self.batches[index]) {
            if batch.state == State::Committed {
                offsets.insert(batch.base_offset..batch.base_offset + batch.records.count());
            }
        }
        offsets
    }

    /// Where a batch was sent. `None` if the batch is forgotten, or its topic deleted.
    pub(super) fn locate(&self, batch: (ProcessId, u64)) -> Option<BatchLocation<'_>> {
        let batch = &self.batches[self.positions.get(&batch)? - self.forgotten_count];
        if batch.state == State::TopicDeleted {
            return None;
        }
        Some(BatchLocation { partition: &batch.partition, base_offset: batch.is_in_log().then_some(batch.base_offset) })
    }

    fn batch_at(&self, partition: &TopicPartition, offset: i64) -> Option<&Batch> {
        let mut in_log = self
            .indexes_in(partition)
            .map(|index| &self.batches[index])
            .filter(|batch| batch.is_in_log());
        in_log
            .rfind(|batch| batch.base_offset <= offset)
            .filter(|batch| batch.base_offset == offset)
    }

    /// The indexes of the partition's batches, oldest first.
    fn indexes_in(&self, partition: &TopicPartition) -> impl DoubleEndedIterator<Item = usize> {
        self.partitions
            .get(partition)
            .into_iter()
            .flat_map(|writes| &writes.all)
            .map(|position| position - self.forgotten_count)
    }

    pub(crate) fn forget(&mut self, topic: &str) {
        self.partitions.retain(|partition, _| partition.topic != topic);
        for batch in self.batches.iter_mut().filter(|batch| batch.partition.topic == topic) {
            batch.state = State::TopicDeleted;
        }
    }

    /// Starts to track a batch that a client sends. Other observations are ignored.
    fn send(&mut self, cx: &mut Context<'_>, observation: &Observation) {
        let Observation::Batch { client, batch: id, partition, acks, producer_id, is_transactional, records } =
            observation
        else {
            return;
        };
        let mut batch = Batch {
            client: (cx.process, *client),
            id: *id,
            partition: partition.clone(),
            sent_in: cx.event.id.ordinal,
            records: Ranges::default(),
            acks: *acks,
            is_idempotent: *producer_id >= 0,
            transaction: is_transactional.then_some(*producer_id),
            has_other_headers: records.iter().any(|record| record.has_other_headers),
            is_repeated: records.iter().any(|record| record.is_retry),
            is_acknowledged: *acks == 0,
            state: State::Sent,
            base_offset: -1,
            leader_epoch: -1,
        };

        for record in records {
            batch.records.insert(record.id as i64..record.id as i64 + 1);
        }
        if batch.is_repeated {
            for earlier in &mut self.batches {
                earlier.is_repeated |= earlier.shares_records_with(&batch);
            }
        }

        if self.batches.len() == BATCHES_MAX {
            self.forget_oldest(cx);
        }
        self.track(batch);
    }

    /// Adds a batch that has just been sent to `batches`, and its position to the lists that refer to it.
    fn track(&mut self, batch: Batch) {
        let position = self.forgotten_count + self.batches.len();
        let partition = self.partitions.entry(batch.partition.clone()).or_default();
        discard_positions_before(&mut partition.unappended, self.forgotten_count);
        partition.unappended.push_back(position);
        partition.all.push_back(position);
        self.positions.insert((batch.process(), batch.id), position);
        self.batches.push_back(batch);
    }

    /// Drops the oldest batch, and keeps enough of it to tell later whether it could have hidden a finding.
    fn forget_oldest(&mut self, cx: &mut Context<'_>) -> Option<()> {
        let batch = self.batches.pop_front()?;
        self.forgotten_count += 1;
        self.last_forgotten_send = batch.sent_in;
        // The batch would have been checked for duplicates when the high watermark passed it.
        if batch.is_repeated && batch.state == State::Appended {
            cx.report_incomplete();
        }

        self.positions.remove(&(batch.process(), batch.id));
        if let Some(partition) = self.partitions.get_mut(&batch.partition) {
            partition
                .all
                .pop_front_if(|position| *position < self.forgotten_count);
            if batch.is_in_log() {
                partition.last_forgotten_in_log = partition.last_forgotten_in_log.max(Some(batch.location()));
            }
        }

        let highest = self.highest_forgotten_record.entry(batch.process()).or_default();
        *highest = batch.records.last()?.max(*highest);
        Some(())
    }

    /// Handles an append to a broker's log. A follower's append is ignored.
    fn append(
        &mut self,
        cx: &mut Context<'_>,
        effect: &Effect,
        name: &TopicPartition,
        base_offset: i64,
        leader_epoch: i32,
    ) -> Option<()> {
        let partition = self.partitions.get_mut(name)?;
        let is_on_leader = cx.led_by(cx.process, name).is_some();
        if !is_on_leader {
            return None;
        }

        // The note does not name the batch. It is the oldest one whose request was read in this event, or in one of the
        // earlier events that caused the append, if the append had to wait.
        let was_read_for_append = |position: &usize| {
            let Some(index) = position.checked_sub(self.forgotten_count) else { return false };
            let mut causes = effect.because.earlier.iter().chain([&cx.event.id]);
            causes.any(|event| self.batches[index].state == State::Read(event.ordinal))
        };
        let place_in_queue = partition.unappended.iter().position(was_read_for_append)?;
        let position = partition.unappended.remove(place_in_queue)?;
        let index = position - self.forgotten_count;

        let batch = &mut self.batches[index];
        batch.base_offset = base_offset;
        batch.leader_epoch = leader_epoch;
        // A former leader has appended the batch, so the batch is not in the newest leader's log.
        if leader_epoch < partition.leader_epoch {
            batch.state = State::Truncated;
            self.check_loss(cx, index);
            return None;
        }

        batch.state = State::Appended;
        partition.leader = Some(cx.process);
        partition.leader_epoch = leader_epoch;
        discard_positions_before(&mut partition.uncommitted, self.forgotten_count);
        partition.uncommitted.push_back(position);
        Some(())
    }

    /// The index of the next batch that the leader's high watermark has passed. On the way, it drops from the queue
    /// the batches that are forgotten, or are already committed or truncated.
    fn next_committed(&mut self, broker: ProcessId, name: &TopicPartition, high_watermark: i64) -> Option<usize> {
        let partition = self
            .partitions
            .get_mut(name)
            .filter(|partition| partition.leader == Some(broker))?;
        loop {
            let position = partition.uncommitted.front()?;
            if let Some(index) = position.checked_sub(self.forgotten_count)
                && self.batches[index].state == State::Appended
            {
                return (self.batches[index].base_offset < high_watermark).then_some(index);
            }
            partition.uncommitted.pop_front();
        }
    }

    /// Marks a batch as committed. Copies and order are judged only now, because an election may truncate what is above
    /// the high watermark.
    fn commit(&mut self, cx: &mut Context<'_>, index: usize) -> Option<()> {
        self.batches[index].state = State::Committed;
        let batch = &self.batches[index];
        self.written += batch.records.count();

        let partition = self.partitions.get_mut(&batch.partition)?;
        let highest = partition.highest_committed_record.entry(batch.client).or_default();
        let highest_before = *highest;
        *highest = batch.records.last()?.max(highest_before);

        // An application sends the records of an aborted transaction again on purpose.
        if batch.is_repeated && batch.transaction.is_none() {
            self.check_repeated(cx, &self.batches[index], highest_before);
        }
        Some(())
    }

    /// Reports the duplicated and reordered records of a newly committed batch that shares records with another.
    ///
    /// `highest_before` is the highest number of its client's records that were committed in its partition before it.
    fn check_repeated(&self, cx: &mut Context<'_>, batch: &Batch, highest_before: i64) {
        // An earlier copy may be in a forgotten batch, where it cannot be found.
        if batch.records.first() <= self.highest_forgotten_record.get(&batch.process()).copied() {
            cx.report_incomplete();
        }

        let first_copies = self.records_only_in(batch, |other| other.state == State::Committed);
        let duplicate_count = batch.records.count() - first_copies.count();
        // A record is out of order if the log already had a record with a higher number from the same client.
        let reordered_count = first_copies.count_in(0..highest_before);

        let cause = batch.cause_of_repeat();
        batch.report(cx, FindingKind::Duplicate, duplicate_count, cause);
        batch.report(cx, FindingKind::Reordered, reordered_count, cause);
    }

    /// Handles the response that tells a producer that its batch `id` was written at `base_offset`.
    fn acknowledge(&mut self, cx: &mut Context<'_>, id: u64, base_offset: i64) -> Option<()> {
        // Only the batches of real clients are tracked. A process that has any real client has one with the number 0.
        let is_real_client = cx.lab.real_client(cx.process, 0).is_some();
        if !is_real_client {
            return None;
        }

        let Some(position) = self.positions.get(&(cx.process, id)) else {
            cx.report_incomplete();
            return None;
        };
        let attempt = &self.batches[position - self.forgotten_count];

        // The response to an idempotent retry acknowledges the batch that an earlier attempt appended.
        let index = self.indexes_in(&attempt.partition).rfind(|index| {
            self.batches[*index].base_offset == base_offset && self.batches[*index].shares_records_with(attempt)
        })?;
        if !self.batches[index].is_acknowledged {
            self.batches[index].is_acknowledged = true;
            self.check_loss(cx, index);
        }

        Some(())
    }

    /// Handles a broker that becomes the leader: the batches that its log lacks are truncated, and perhaps lost.
    fn elect(&mut self, cx: &mut Context<'_>, name: &TopicPartition, leader_epoch: i32) -> Option<()> {
        let leader = cx.led_by(cx.process, name)?;
        let partition = self.partitions.entry(name.clone()).or_default();
        if leader_epoch < partition.leader_epoch {
            return None;
        }

        partition.leader = Some(cx.process);
        partition.leader_epoch = leader_epoch;

        // A batch that retention has deleted does not count as missing.
        let is_missing_from_leader = |LogLocation { base_offset, leader_epoch: batch_epoch }| {
            base_offset >= leader.log.log_start_offset()
                && leader.log.leader_epochs().epoch_for_offset(base_offset) != Some(batch_epoch)
        };
        if partition.last_forgotten_in_log.is_some_and(is_missing_from_leader) {
            cx.report_incomplete();
        }

        let was_truncated = |batch: &Batch| batch.is_in_log() && is_missing_from_leader(batch.location());
        let truncated: Vec<usize> = self
            .indexes_in(name)
            .filter(|index| was_truncated(&self.batches[*index]))
            .collect();
        // All are marked first, so that one truncated copy of a record does not hide the loss of another.
        for index in &truncated {
            self.batches[*index].state = State::Truncated;
        }
        for index in truncated {
            self.check_loss(cx, index);
        }
        Some(())
    }

    /// If the batch is both acknowledged and truncated, reports those of its records that have no other copy in a log.
    fn check_loss(&self, cx: &mut Context<'_>, index: usize) {
        let batch = &self.batches[index];
        if batch.is_acknowledged && batch.state == State::Truncated {
            let lost = self.records_only_in(batch, Batch::is_in_log);
            let cause = match batch.acks {
                0 => Some(FindingCause::AcksZero),
                1 => Some(FindingCause::AcksOne),
                _ => None,
            };
            batch.report(cx, FindingKind::Lost, lost.count(), cause);
        }
    }

    /// The records of `batch` that no other batch has. Only the batches for which `counts` is true are considered.
    fn records_only_in(&self, batch: &Batch, counts: fn(&Batch) -> bool) -> Ranges {
        let mut records = batch.records.clone();
        if batch.is_repeated {
            for other in &self.batches {
                let is_sibling = other.process() == batch.process() && other.id != batch.id;
                if is_sibling && other.is_repeated && counts(other) {
                    records.subtract(&other.records);
                }
            }
        }
        records
    }
}

/// Removes the positions below `first` from the front of a queue.
fn discard_positions_before(positions: &mut VecDeque<usize>, first: usize) {
    while positions.pop_front_if(|position| *position < first).is_some() {}
}
