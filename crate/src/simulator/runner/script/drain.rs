//! `drain(topic)`: reads every partition from its beginning to the end offset it had at the start. In every run mode,
//! this is how a run measures which records are in the log.
//!
//! A drain makes one consumer call at a time, in the order of [`Phase`]: it counts the partitions, assigns them, seeks
//! to their beginnings, lists their end offsets, and then polls until each has reached its end offset.
//!
//! A partition is *finished* when either of two things shows that: a poll has returned the rest of the batch that
//! reaches the end offset, or the consumer's position has reached that offset.

use crate::basics::message::{Message, message};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{
    CallId, Command, ConsumerRecord, Duration, FetchedBatch, Instant, Reply, SeekTo, TopicPartition,
};
use crate::protocol::record::Batch;
use crate::simulator::runner::context::Context;
use crate::simulator::script::Drained;

const POLL_TIMEOUT: Duration = Duration::from_ms(500);

/// The drain fails if no batch arrives for this long.
const IDLE_TIMEOUT: Duration = Duration::from_ms(20_000);

#[derive(Debug, Clone, Default)]
pub(super) struct Drain {
    /// The topic's name in the experiment.
    name: String,
    /// The topic's name on the cluster.
    topic: String,
    /// The call whose reply the drain waits for.
    call: CallId,
    phase: Phase,
    partitions: Vec<TopicPartition>,
    /// The end offset of each unfinished partition.
    unfinished: BTreeMap<TopicPartition, i64>,
    /// The offset after the last batch of each partition, once that batch has been fetched. The last batch is the one
    /// that reaches the end offset.
    last_batch_ends: BTreeMap<TopicPartition, i64>,
    /// When a poll last returned a batch.
    last_batch_at: Instant,
    /// The ids and batches that are added to the measures at the end.
    measured: Drained,
    /// The records that the statement returns to the script.
    records: Vec<ConsumerRecord>,
}

/// The call whose reply the drain waits for.
#[derive(Debug, Clone, Copy, Default)]
enum Phase {
    #[default]
    Partitions,
    Assign,
    /// Seeking in the partition with this index.
    Seek(usize),
    EndOffsets,
    Poll,
    /// Reading a position after an empty poll. A partition may have ended with transaction markers or aborted records,
    /// which advance the position although the poll returns nothing.
    Position,
}

impl Drain {
    pub(crate) fn start(name: &str, cx: &mut Context<'_>) -> Drain {
        let topic = cx.suffix.topic(name);
        let call = cx.order(Command::PartitionsFor { topic: topic.clone() });
        Drain { name: name.to_string(), topic, call, ..Drain::default() }
    }

    pub(crate) fn waits_for(&self, call: CallId) -> bool {
        self.call == call
    }

    /// Makes the next call, unless the drain is complete. Fails if it has made no progress for too long.
    pub(crate) fn advance(&mut self, reply: &Reply, cx: &mut Context<'_>) -> Result<(), Message> {
        // Each arm enters the next phase, and gives that phase's command.
        let command = match (self.phase, reply) {
            (Phase::Partitions, Reply::Partitions(count)) => {
                let partition = |partition| TopicPartition { topic: self.topic.clone(), partition };
                self.partitions = (0..*count).map(partition).collect();
                self.phase = Phase::Assign;
                Command::Assign { partitions: self.partitions.clone() }
            }
            (Phase::Assign, Reply::Done) => self.enter_seek(0),
            (Phase::Seek(index), Reply::Done) => self.enter_seek(index + 1),
            (Phase::EndOffsets, Reply::Offsets(ends)) => {
                self.unfinished = ends.iter().filter(|(_, end)| *end > 0).cloned().collect();
                self.last_batch_at = cx.now;
                self.enter_poll()
            }
            (Phase::Poll, Reply::Polled { records, batches }) => {
                self.add_polled(records, batches, cx);
                self.note_last_batches(batches);
                self.remove_finished(records);
                self.check_progress(cx.now)?;
                if records.is_empty() { self.enter_position() } else { self.enter_poll() }
            }
            (Phase::Position, Reply::Offset(position)) => self.on_position(*position),
            // Other replies do not advance the drain.
            _ => return Ok(()),
        };

        if !self.is_complete() {
            self.call = cx.order(command);
        }
        Ok(())
    }

    /// Fails if the drain is not complete, and no batch has arrived for [`IDLE_TIMEOUT`].
    fn check_progress(&self, now: Instant) -> Result<(), Message> {
        if !self.is_complete() && now.since(self.last_batch_at) >= IDLE_TIMEOUT {
            return Err(message!("runner-drain-idle", topic = self.name, seconds = IDLE_TIMEOUT.as_ms() / 1000));
        }
        Ok(())
    }

    /// Handles the position in the first unfinished partition. If that partition is finished, the next one is checked.
    fn on_position(&mut self, position: i64) -> Command {
        let is_before_end = self
            .unfinished
            .first_key_value()
            .is_some_and(|(_, end)| position < *end);
        if is_before_end {
            return self.enter_poll();
        }

        self.unfinished.pop_first();
        self.enter_position()
    }

    pub(crate) fn is_complete(&self) -> bool {
        matches!(self.phase, Phase::Poll | Phase::Position) && self.unfinished.is_empty()
    }

    /// Adds what the drain has read to the measures, and returns the records.
    pub(crate) fn finish(self, cx: &mut Context<'_>) -> Vec<ConsumerRecord> {
        cx.recorder.add_drained(self.measured);
        self.records
    }

    /// Seeks in the partition with this index, or requests the end offsets after the last.
    fn enter_seek(&mut self, index: usize) -> Command {
        match self.partitions.get(index) {
            Some(partition) => {
                self.phase = Phase::Seek(index);
                Command::Seek { partition: partition.clone(), to: SeekTo::Beginning }
            }
            None => {
                self.phase = Phase::EndOffsets;
                Command::EndOffsets { partitions: self.partitions.clone() }
            }
        }
    }

    fn enter_poll(&mut self) -> Command {
        self.phase = Phase::Poll;
        Command::Poll { timeout: POLL_TIMEOUT }
    }

    /// Requests the position in the first unfinished partition. If there is none, the drain is complete, and
    /// [`Drain::advance`] drops the returned poll.
    fn enter_position(&mut self) -> Command {
        let Some((partition, _)) = self.unfinished.first_key_value() else { return self.enter_poll() };
        self.phase = Phase::Position;
        Command::Position { partition: partition.clone() }
    }

    fn add_polled(&mut self, records: &[ConsumerRecord], batches: &[FetchedBatch], cx: &mut Context<'_>) {
        for record in records {
            // Records at or after the end offset were written after the drain started.
            let end = self.unfinished.get(&record.partition);
            if end.is_none_or(|end| record.offset >= *end) {
                continue;
            }

            match cx.recorder.id_of(record, cx.suffix) {
                Some(id) => self.measured.ids.push(id),
                // The programs of this run have not sent the record.
                None => self.measured.strangers += 1,
            }
            cx.recorder.add_bytes_of(record);
            self.records.push(record.clone());
        }

        for batch in batches {
            if !self.unfinished.contains_key(&batch.partition) {
                continue;
            }
            let partition = TopicPartition { topic: self.name.clone(), ..batch.partition };
            self.measured
                .batches
                .push(FetchedBatch { partition, bytes: batch.bytes.clone() });
        }

        if !batches.is_empty() {
            self.last_batch_at = cx.now;
        }
    }

    /// Adds the batches that reach their partition's end offset to `last_batch_ends`.
    fn note_last_batches(&mut self, batches: &[FetchedBatch]) {
        for fetched in batches {
            if let Ok(batch) = Batch::new(&fetched.bytes)
                && let Some(end) = self.unfinished.get(&fetched.partition)
                && batch.next_offset() >= *end
            {
                self.last_batch_ends
                    .insert(fetched.partition.clone(), batch.next_offset());
            }
        }
    }

    /// Removes the finished partitions from `unfinished`, given the records of the last poll. The records of one batch
    /// may span several polls, and the last offsets of a batch may have no records.
    fn remove_finished(&mut self, records: &[ConsumerRecord]) {
        let Drain { unfinished, last_batch_ends, .. } = self;
        unfinished.retain(|partition, _| {
            // The partition's last batch has not been fetched yet.
            let Some(batch_end) = last_batch_ends.get(partition) else { return true };

            // It has been fetched. More records can follow only if this poll has stopped inside that batch.
            let last_record = records.iter().rfind(|record| record.partition == *partition);
            last_record.is_some_and(|record| record.offset + 1 < *batch_end)
        });
    }
}
