//! The native methods behind `handle(record)` and `db`, which a Java listing can use without declaring them
//! (`steplog.app` in `crate/java`), and the native methods that report exceptions.
//!
//! An [`ProgramEffect`] is a call of `handle` or `db` that changes something. An injected fault can make such a call throw.

use super::Activity;
use super::data::{Arguments, ToData};
use super::operation::{Operation, ProgramEffect};
use crate::java::Data;
use crate::protocol::node::{ConsumerRecord, Duration, Instant, TopicPartition};
use crate::simulator::experiment::exercise::LONG_FAULT_DURATION;
use crate::simulator::runner::context::Context;
use crate::simulator::runner::workers::Task;
use crate::simulator::script::program::Insert;

const DEFAULT_PROCESSING_TIME: Duration = Duration::from_ms(1);

/// The state of [`crate::simulator::experiment::JavaFault::Throw`].
#[derive(Debug, Clone, Default)]
pub(super) enum FailingCall {
    #[default]
    None,
    /// The next effect, whichever it is, will fail this many times.
    Next(u32),
    /// The call with this effect fails `remaining` more times, but not after `until`.
    Repeated { effect: ProgramEffect, remaining: u32, until: Instant },
}

impl FailingCall {
    /// Counts an attempt of an effect, and returns whether it must throw. The first call after the injection selects
    /// the effect that fails, so that only retries of that effect fail again.
    fn take_failure(&mut self, call: &ProgramEffect, now: Instant) -> bool {
        if let FailingCall::Next(remaining) = *self {
            *self = FailingCall::Repeated { effect: call.clone(), remaining, until: now + LONG_FAULT_DURATION };
        }

        let FailingCall::Repeated { effect, remaining, until } = self else { return false };
        // A write to the same row counts as a retry, even with another value.
        let is_same = match (&*effect, call) {
            (
                ProgramEffect::Write { table, key, .. },
                ProgramEffect::Write { table: other_table, key: other_key, .. },
            ) => (table, key) == (other_table, other_key),
            (effect, call) => effect == call,
        };

        let fails = is_same && *remaining > 0 && now < *until;
        if fails {
            *remaining -= 1;
        }
        fails
    }
}

/// The result of `writeRow`. `Database.java` has the same constants.
enum WriteResult {
    Done = 0,
    Mismatch = 1,
    Locked = 2,
    Failed = 3,
}

pub(super) struct Effects<'a, 'b> {
    pub cx: &'a mut Context<'b>,
    /// The durations of `handle`. A record's offset selects one, modulo their number.
    pub processing: &'a [Duration],
    pub failing_call: &'a mut FailingCall,
    pub activity: &'a mut Activity,
    /// The source line of the call.
    pub line: Option<u32>,
}

impl Effects<'_, '_> {
    /// Runs a native method. Returns `None` if it is not one of this file's, or the arguments do not fit it.
    pub(crate) fn call(&mut self, method: &str, arguments: &mut Arguments) -> Option<Data> {
        match method {
            "startHandling" => return self.start_handling(arguments),
            "readRows" => {
                let table: String = arguments.take()?;
                return Some(self.cx.database().visible_rows(&table).to_data());
            }
            "writeRow" => return Some(Data::Int(self.write_row(arguments)? as i32)),
            "foundRow" => {
                Operation::FoundRow { table: arguments.take()?, key: arguments.take()? }.note(self.line, self.cx)
            }
            "beginTransaction" => self.cx.database().begin().ok()?,
            "endTransaction" => return self.end_transaction(arguments.take()?).map(Data::Bool),
            "taskFailed" => {
                let exception: String = arguments.take()?;
                self.activity.note_exception(&exception);
                Operation::TaskFailed(exception).note(self.line, self.cx);
            }
            "printsTrace" => self.activity.note_exception(&arguments.take::<String>()?),
            "uncaught" => {
                let thread: String = arguments.take()?;
                let class: String = arguments.take()?;
                if thread != "main" {
                    self.activity
                        .lost_thread
                        .get_or_insert_with(|| (thread.clone(), class.clone()));
                }
                Operation::Uncaught { thread, class, stack_trace: arguments.take()? }.note(None, self.cx);
            }
            _ => return None,
        }

        Some(Data::Null)
    }

    /// Records that the program begins an effect, which is complete after `duration`. If an injected fault makes the
    /// call throw, it records that instead, and returns false.
    fn attempt(&mut self, effect: ProgramEffect, duration: Duration) -> bool {
        let throws = self.failing_call.take_failure(&effect, self.cx.now);
        let operation =
            if throws { Operation::Threw(effect) } else { Operation::Effect(effect, self.cx.now + duration) };
        operation.note(self.line, self.cx);
        !throws
    }

    /// Writes or deletes a row. With `replaces`, an existing row with the key is overwritten, so the write must wait
    /// while another transaction has written that row. With `is_conditional`, the write happens only if the row's
    /// current value is `expected`.
    fn write_row(&mut self, arguments: &mut Arguments) -> Option<WriteResult> {
        let table: String = arguments.take()?;
        let key: String = arguments.take()?;
        let value: Option<String> = arguments.take()?;
        let replaces: bool = arguments.take()?;
        let is_conditional: bool = arguments.take()?;
        let expected: Option<String> = arguments.take()?;

        if replaces && self.cx.is_row_locked(&table, &key) {
            return Some(WriteResult::Locked);
        }
        if is_conditional && self.visible_value(&table, &key) != expected {
            return Some(WriteResult::Mismatch);
        }

        let effect = ProgramEffect::Write { table: table.clone(), key: key.clone(), value: value.clone() };
        if !self.attempt(effect, Duration::ZERO) {
            return Some(WriteResult::Failed);
        }

        let on_conflict = if replaces { Insert::Upsert } else { Insert::Always };
        self.cx.database().write(&table, key, value, on_conflict);
        Some(WriteResult::Done)
    }

    /// The value of the last row with this key that the program's connection sees.
    fn visible_value(&mut self, table: &str, key: &str) -> Option<String> {
        let rows = self.cx.database().visible_rows(table);
        let (_, value) = rows.into_iter().rfind(|(row_key, _)| row_key == key)?;
        Some(value)
    }

    /// Commits or rolls back the database transaction, and returns whether it has committed.
    fn end_transaction(&mut self, wants_commit: bool) -> Option<bool> {
        let commits = if !wants_commit {
            false
        } else if self.cx.database().has_uncommitted_writes() {
            self.attempt(ProgramEffect::CommitDatabase, Duration::ZERO)
        } else {
            // A commit without writes changes nothing, so no fault can make it fail.
            true
        };

        if commits {
            self.cx.database().commit().ok()?;
            return Some(true);
        }

        Operation::RollBackDatabase.note(self.line, self.cx);
        self.cx.database().rollback();
        Some(false)
    }

    /// Starts a task for `handle(record)`. Returns its duration in nanoseconds, or -1 if the call must throw.
    fn start_handling(&mut self, arguments: &mut Arguments) -> Option<Data> {
        let partition = TopicPartition { topic: arguments.take()?, partition: arguments.take()? };
        let offset: i64 = arguments.take()?;
        let key = arguments.take()?;
        let value = arguments.take()?;
        // The text to print once the record counts as processed.
        let output = arguments.take()?;
        let record =
            ConsumerRecord { partition, offset, timestamp: -1, leader_epoch: -1, key, value, headers: Vec::new() };

        let duration = self.processing_time_of(offset);
        if !self.attempt(ProgramEffect::Handle(record.clone()), duration) {
            return Some(Data::Long(-1));
        }

        let now = self.cx.now;
        let list = self.cx.handled_list();
        self.cx.recorder.declare_list(list, self.cx.experiment);
        let task = Task { record, delivery_count: 0, list: list.to_owned(), output };
        self.cx.workers().start(now, task, duration);

        let duration_ns = duration.0.saturating_mul(1000);
        Some(Data::Long(duration_ns.try_into().unwrap_or(i64::MAX / 2)))
    }

    /// How long `handle` takes for the record at this offset. A time that the reader has set replaces the program's.
    fn processing_time_of(&self, offset: i64) -> Duration {
        if let Some(time) = self.cx.processing_time() {
            return time;
        }
        if self.processing.is_empty() {
            return DEFAULT_PROCESSING_TIME;
        }

        let index = offset.unsigned_abs() % self.processing.len() as u64;
        self.processing[index as usize]
    }
}
