//! `drain(topic)`: reads every partition from its beginning to the end offset it had at the start. In every run mode,
//! this is how a run measures which records are in the log.

use super::running::State;
use super::{Order, Programs};
use crate::node::{CallId, Command, ConsumerRecord, Duration, FetchedBatch, Instant, Reply, SeekTo, TopicPartition};
use crate::ordered::{BTreeMap, BTreeSet};
use crate::record::Batch;
use crate::script::Drained;

const POLL_TIMEOUT: Duration = Duration::from_ms(500);

/// The drain fails if no batch arrives for this long.
const IDLE_TIMEOUT: Duration = Duration::from_ms(20_000);

#[derive(Debug, Clone, Default)]
pub(super) struct Drain {
    /// The topic's name in the experiment.
    name: String,
    /// Its name on the cluster.
    topic: String,
    call: CallId,
    phase: Phase,
    partitions: Vec<TopicPartition>,
    /// The end offset of each unfinished partition.
    missing: BTreeMap<TopicPartition, i64>,
    /// The offset after the batch that reaches that end offset, once it is fetched.
    last_batches: BTreeMap<TopicPartition, i64>,
    last_batch_at: Instant,
    read: Drained,
    records: Vec<ConsumerRecord>,
}

#[derive(Debug, Clone, Copy, Default)]
enum Phase {
    #[default]
    Partitions,
    Assign,
    /// Seeking in the partition with this index.
    Seek(usize),
    EndOffsets,
    Poll,
    /// After an empty poll: markers and aborted records advance the position without returning anything.
    Position,
}

impl Drain {
    pub(super) fn new(name: &str, topic: String, call: CallId) -> Drain {
        Drain { name: name.to_string(), topic, call, ..Drain::default() }
    }

    pub(super) fn waits_for(&self, call: CallId) -> bool {
        self.call == call
    }

    /// Requests the position in the first unfinished partition.
    fn check_position(&mut self) -> Command {
        let Some((partition, _)) = self.missing.first_key_value() else {
            return Command::Poll { timeout: POLL_TIMEOUT };
        };
        self.phase = Phase::Position;
        Command::Position { partition: partition.clone() }
    }

    /// Removes the finished partitions from `missing`. The records of one batch may span several polls, and the last
    /// offsets of a batch may have no records.
    fn remove_finished(&mut self, records: &[ConsumerRecord], batches: &[FetchedBatch]) {
        for batch in batches {
            let next = Batch::new(&batch.bytes).map(|batch| batch.next_offset());
            if let Some(next) =
                next.ok().filter(|next| self.missing.get(&batch.partition).is_some_and(|end| next >= end))
            {
                self.last_batches.insert(batch.partition.clone(), next);
            }
        }
        let Drain { missing, last_batches, .. } = self;
        missing.retain(|partition, _| {
            let Some(next) = last_batches.get(partition) else { return true };
            let last = records.iter().rfind(|record| record.partition == *partition);
            last.is_some_and(|last| last.offset + 1 < *next)
        });
    }
}

impl Programs {
    pub(super) fn continue_drain(
        &mut self,
        now: Instant,
        client: usize,
        mut drain: Drain,
        reply: &Reply,
        out: &mut Vec<Order>,
    ) -> State {
        let command = match (drain.phase, reply) {
            (_, Reply::Failed(exception)) => return self.throw(client, exception.clone()),
            (Phase::Partitions, Reply::Partitions(count)) => {
                let of = |partition| TopicPartition { topic: drain.topic.clone(), partition };
                drain.partitions = (0..*count).map(of).collect();
                drain.phase = Phase::Assign;
                Command::Assign { partitions: drain.partitions.clone() }
            }
            (Phase::Assign, Reply::Done) => self.seek_next(&mut drain, 0),
            (Phase::Seek(done), Reply::Done) => self.seek_next(&mut drain, done + 1),
            (Phase::EndOffsets, Reply::Offsets(ends)) => {
                drain.missing = ends.iter().filter(|(_, end)| *end > 0).cloned().collect();
                drain.last_batch_at = now;
                drain.phase = Phase::Poll;
                if drain.missing.is_empty() {
                    return self.drained(client, drain);
                }
                Command::Poll { timeout: POLL_TIMEOUT }
            }
            (Phase::Poll, Reply::Polled { records, batches }) => {
                // Records at or after the end offset were written after the drain started.
                let wanted: BTreeSet<TopicPartition> = drain.missing.keys().cloned().collect();
                for record in records
                    .iter()
                    .filter(|record| drain.missing.get(&record.partition).is_some_and(|end| record.offset < *end))
                {
                    match self.id_of(record) {
                        Some(id) => drain.read.ids.push(id),
                        None => drain.read.strangers += 1,
                    }
                    self.usage.add_records(std::slice::from_ref(record));
                    drain.records.push(record.clone());
                }
                let fresh = batches.iter().filter(|batch| wanted.contains(&batch.partition));
                drain.read.batches.extend(fresh.map(|batch| {
                    let partition = TopicPartition { topic: drain.name.clone(), ..batch.partition };
                    FetchedBatch { partition, bytes: batch.bytes.clone() }
                }));
                if !batches.is_empty() {
                    drain.last_batch_at = now;
                }
                drain.remove_finished(records, batches);
                if drain.missing.is_empty() {
                    return self.drained(client, drain);
                }
                if now.since(drain.last_batch_at) >= IDLE_TIMEOUT {
                    let what = format!("drain({}): no records for {} s", drain.name, IDLE_TIMEOUT.as_ms() / 1000);
                    self.fail(client, what);
                    return State::Ended;
                }
                if records.is_empty() { drain.check_position() } else { Command::Poll { timeout: POLL_TIMEOUT } }
            }
            (Phase::Position, Reply::Offset(position)) => {
                if drain.missing.first_key_value().is_some_and(|(_, end)| position < end) {
                    drain.phase = Phase::Poll;
                    Command::Poll { timeout: POLL_TIMEOUT }
                } else {
                    drain.missing.pop_first();
                    if drain.missing.is_empty() {
                        return self.drained(client, drain);
                    }
                    drain.check_position()
                }
            }
            // Other replies do not advance the drain.
            _ => return State::Draining(drain),
        };
        drain.call = self.order(client, command, out);
        State::Draining(drain)
    }

    fn seek_next(&self, drain: &mut Drain, done: usize) -> Command {
        match drain.partitions.get(done) {
            Some(partition) => {
                drain.phase = Phase::Seek(done);
                Command::Seek { partition: partition.clone(), to: SeekTo::Beginning }
            }
            None => {
                drain.phase = Phase::EndOffsets;
                Command::EndOffsets { partitions: drain.partitions.clone() }
            }
        }
    }

    fn drained(&mut self, client: usize, drain: Drain) -> State {
        self.set_records(client, drain.records);
        let drained = self.measures.drained.get_or_insert_default();
        drained.ids.extend(drain.read.ids);
        drained.strangers += drain.read.strangers;
        drained.batches.extend(drain.read.batches);
        State::Ready
    }
}
