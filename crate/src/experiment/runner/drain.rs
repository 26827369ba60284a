//! `drain(topic)`: reads every partition from its beginning to the end offset it had at the start. What it reads is
//! what has landed, in all four places.

use super::running::State;
use super::{Order, Programs};
use crate::experiment::Drained;
use crate::node::{CallId, Command, ConsumerRecord, Duration, FetchedBatch, Instant, Reply, SeekTo, TopicPartition};
use crate::ordered::{BTreeMap, BTreeSet};
use crate::record::Batch;

/// As long as a poll of the reader waits.
const POLL_TIMEOUT: Duration = Duration::from_ms(500);

/// A reader that has not come forward for so long gives up: the cluster is not there.
const PATIENCE: Duration = Duration::from_ms(20_000);

#[derive(Debug, Clone)]
pub(super) struct Drain {
    /// As the program calls it.
    name: String,
    /// As the cluster does.
    topic: String,
    call: CallId,
    phase: Phase,
    partitions: Vec<TopicPartition>,
    /// How far each partition is to be read, until it is.
    missing: BTreeMap<TopicPartition, i64>,
    /// Where the batch ends in which that offset lies, once it has come.
    last_batches: BTreeMap<TopicPartition, i64>,
    /// When something last came.
    came_at: Instant,
    read: Drained,
    records: Vec<ConsumerRecord>,
}

#[derive(Debug, Clone, Copy)]
enum Phase {
    Partitions,
    Assign,
    /// Of so many partitions the position is set.
    Seek(usize),
    EndOffsets,
    Poll,
    /// After an empty poll: markers and aborted records advance the position without returning anything.
    Position,
}

impl Drain {
    pub(super) fn new(name: &str, topic: String, call: CallId) -> Drain {
        let (partitions, missing, read) = (Vec::new(), BTreeMap::new(), Drained::default());
        Drain {
            name: name.to_string(),
            topic,
            call,
            phase: Phase::Partitions,
            partitions,
            missing,
            last_batches: BTreeMap::new(),
            came_at: Instant::ZERO,
            read,
            records: Vec::new(),
        }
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

    /// How far each partition has been read. The records of one batch may come in several polls, and a batch may end in
    /// offsets that have none.
    fn passed(&mut self, records: &[ConsumerRecord], batches: &[FetchedBatch]) {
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
    pub(super) fn drain_on(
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
                drain.came_at = now;
                drain.phase = Phase::Poll;
                if drain.missing.is_empty() {
                    return self.drained(client, drain);
                }
                Command::Poll { timeout: POLL_TIMEOUT }
            }
            (Phase::Poll, Reply::Polled { records, batches }) => {
                // Beyond its end offset a partition is not read: what came there came later.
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
                    drain.came_at = now;
                }
                drain.passed(records, batches);
                if drain.missing.is_empty() {
                    return self.drained(client, drain);
                }
                if now.since(drain.came_at) >= PATIENCE {
                    let what = format!("drain({}): nothing came for {} s", drain.topic, PATIENCE.as_ms() / 1000);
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
            // A reply of another kind answers nothing here.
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
