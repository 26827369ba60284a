//! A consumer's worker pool. Each thread processes its records in order, while the program continues.

use crate::kafka::client::partition_for_key;
use crate::protocol::node::{ConsumerRecord, Duration, Instant};

/// A submit blocks above this many unfinished records, so that a slow pool needs bounded memory.
const TASKS_MAX: usize = 1_000;

#[derive(Debug, Clone, Default)]
pub(super) struct WorkerPool {
    /// The time at which each thread finishes its last task.
    idle_at: Vec<Instant>,
    /// Whether a record's key selects its thread. Otherwise the thread that is idle first takes it.
    by_key: bool,
    /// The unfinished tasks, in the order in which they will finish.
    tasks: Vec<Scheduled>,
}

#[derive(Debug, Clone)]
pub(super) struct Task {
    pub record: ConsumerRecord,
    pub delivery_count: i16,
    /// The name of the result that counts the record.
    pub list: String,
    /// The text that a Java program prints for this record. It is printed at the moment at which the record counts as
    /// processed, so that a crash cannot separate the two.
    pub output: String,
}

#[derive(Debug, Clone)]
struct Scheduled {
    task: Task,
    thread: usize,
    starts_at: Instant,
    finishes_at: Instant,
}

/// A worker thread, as the page shows it.
#[derive(Debug, Clone, Default)]
pub(crate) struct Thread<'a> {
    /// The thread's unfinished records. Only a pool that selects threads by key has a queue for each.
    pub records: Vec<&'a ConsumerRecord>,
    /// How much of the first record's time has passed.
    pub percent: u8,
}

impl WorkerPool {
    pub(crate) fn new(now: Instant, threads: usize, by_key: bool) -> WorkerPool {
        WorkerPool { idle_at: vec![now; threads], by_key, tasks: Vec::new() }
    }

    pub(crate) fn next_finish(&self) -> Option<Instant> {
        self.tasks.first().map(|task| task.finishes_at)
    }

    pub(crate) fn last_finish(&self) -> Option<Instant> {
        self.tasks.last().map(|task| task.finishes_at)
    }

    /// When the pool has room for another task again. `None` if it has room now.
    pub(crate) fn full_until(&self) -> Option<Instant> {
        if self.tasks.len() > TASKS_MAX { self.next_finish() } else { None }
    }

    /// Drops the unfinished tasks, as a crash does.
    pub(crate) fn abort(&mut self) {
        self.tasks.clear();
        self.idle_at.fill(Instant::default());
    }

    pub(crate) fn submit(&mut self, now: Instant, task: Task, duration: Duration) {
        let thread = if self.by_key {
            partition_for_key(task.record.key.as_deref().unwrap_or_default(), self.idle_at.len() as i32) as usize
        } else {
            (0..self.idle_at.len())
                .min_by_key(|thread| self.idle_at[*thread])
                .unwrap_or(0)
        };

        let Some(idle_at) = self.idle_at.get_mut(thread) else { return };
        let starts_at = now.max(*idle_at);
        let finishes_at = starts_at + duration;
        *idle_at = finishes_at;

        let index = self.tasks.partition_point(|task| task.finishes_at <= finishes_at);
        self.tasks
            .insert(index, Scheduled { task, thread, starts_at, finishes_at });
    }

    /// Starts a task at once, and adds a thread if none is idle. This is for a Java program, which has its own threads.
    pub(crate) fn start(&mut self, now: Instant, task: Task, duration: Duration) {
        if self.idle_at.iter().all(|at| *at > now) {
            self.idle_at.push(now);
        }
        self.submit(now, task, duration);
    }

    pub(crate) fn take_finished(&mut self, now: Instant) -> Option<Task> {
        if self.next_finish()? > now {
            return None;
        }
        Some(self.tasks.remove(0).task)
    }

    pub(crate) fn threads(&self, now: Instant) -> Vec<Thread<'_>> {
        let mut threads = vec![Thread::default(); self.idle_at.len()];
        for Scheduled { task, thread, starts_at, finishes_at } in &self.tasks {
            let Some(Thread { records, percent }) = threads.get_mut(*thread) else { continue };
            // The first task of a thread is the one that it is working on.
            if records.is_empty() {
                let passed = now.max(*starts_at).since(*starts_at);
                let needed = finishes_at.since(*starts_at);
                *percent = (passed.0.saturating_mul(100) / needed.0.max(1)).min(100) as u8;
            }
            if self.by_key || records.is_empty() {
                records.push(&task.record);
            }
        }
        threads
    }
}
