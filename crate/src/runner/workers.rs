//! A consumer's worker pool. Each thread processes its records in order, while the program continues.

use super::Programs;
use super::running::State;
use crate::client::partition_for_key;
use crate::node::{ConsumerRecord, Duration, Instant};
use crate::script::program::WorkersCall;

/// `workers.submit` blocks at this many unfinished records, so that a slow pool needs bounded memory.
const TASKS_MAX: usize = 1_000;

#[derive(Debug, Clone, Default)]
pub(super) struct WorkerPool {
    /// For each thread, when it finishes its last task.
    idle_at: Vec<Instant>,
    by_key: bool,
    /// Unfinished, in the order in which they will finish.
    tasks: Vec<Task>,
}

#[derive(Debug, Clone)]
struct Task {
    record: ConsumerRecord,
    delivery_count: i16,
    /// The name of the result that counts the record.
    list: String,
    thread: usize,
    finishes_at: Instant,
}

impl WorkerPool {
    pub(super) fn next_finish(&self) -> Option<Instant> {
        self.tasks.first().map(|task| task.finishes_at)
    }

    pub(super) fn last_finish(&self) -> Option<Instant> {
        self.tasks.last().map(|task| task.finishes_at)
    }

    /// Drops the unfinished tasks, as a crash does.
    pub(super) fn abort(&mut self) {
        self.tasks.clear();
        self.idle_at.fill(Instant::default());
    }

    fn submit(&mut self, now: Instant, record: ConsumerRecord, delivery_count: i16, list: String, duration: Duration) {
        let thread = if self.by_key {
            partition_for_key(record.key.as_deref().unwrap_or_default(), self.idle_at.len() as i32) as usize
        } else {
            (0..self.idle_at.len()).min_by_key(|thread| self.idle_at[*thread]).unwrap_or(0)
        };
        let Some(idle_at) = self.idle_at.get_mut(thread) else { return };
        let finishes_at = now.max(*idle_at) + duration;
        *idle_at = finishes_at;
        let index = self.tasks.partition_point(|task| task.finishes_at <= finishes_at);
        self.tasks.insert(index, Task { record, delivery_count, list, thread, finishes_at });
    }
}

impl Programs {
    /// For each worker thread of a client, the record that it is processing, and then those in its own queue.
    pub(crate) fn records_by_thread(&self, client: usize) -> Vec<Vec<&ConsumerRecord>> {
        let Some(pool) = self.clients.get(client).map(|running| &running.workers) else { return Vec::new() };
        let mut threads = vec![Vec::new(); pool.idle_at.len()];
        for task in &pool.tasks {
            if let Some(records) = threads.get_mut(task.thread).filter(|records| pool.by_key || records.is_empty()) {
                records.push(&task.record);
            }
        }
        threads
    }

    pub(super) fn workers_call(&mut self, now: Instant, client: usize, call: &WorkersCall) -> State {
        let delivery_count = self.delivery_count(client);
        let submitted = self.current_record(client).cloned().zip(self.result_name(client));
        let Some(running) = self.clients.get_mut(client) else { return State::Ended };
        let pool = &mut running.workers;
        let blocked_until = match *call {
            WorkersCall::Start { threads, by_key } => {
                *pool = WorkerPool { idle_at: vec![now; threads.into()], by_key, tasks: Vec::new() };
                None
            }
            WorkersCall::Submit { duration, .. } => {
                if let Some((record, list)) = submitted {
                    pool.submit(
                        now,
                        record,
                        delivery_count,
                        list,
                        Duration(duration.0.saturating_add(running.direct.processing_time.0)),
                    );
                }
                pool.next_finish().filter(|_| pool.tasks.len() > TASKS_MAX)
            }
            WorkersCall::Wait => pool.last_finish(),
        };
        self.finish_due_tasks(now, client);
        blocked_until.map_or(State::Ready, |until| State::Waiting { until })
    }

    pub(super) fn finish_due_tasks(&mut self, now: Instant, client: usize) {
        while let Some(running) = self.clients.get_mut(client)
            && running.workers.next_finish().is_some_and(|at| at <= now)
        {
            let Task { record, delivery_count, list, .. } = running.workers.tasks.remove(0);
            self.add_processed(now, client, &list, record, delivery_count);
        }
    }
}
