//! The native methods behind a fragment's `handle(record)` and `db` (`steplog.app` in `crate/java`), and the
//! one that reports a failed task.

use super::data::{Arguments, ToData};
use super::operation::Operation;
use crate::java::Data;
use crate::node::{ConsumerRecord, Duration, TopicPartition};
use crate::runner::context::Context;
use crate::runner::workers::Task;
use crate::script::program::Insert;

const DEFAULT_PROCESSING_TIME: Duration = Duration::from_ms(1);

pub(super) struct Effects<'a, 'b> {
    pub cx: &'a mut Context<'b>,
    /// The times of `handle`, which repeat by offset.
    pub processing: &'a [Duration],
    /// Of the call.
    pub line: Option<u32>,
}

impl Effects<'_, '_> {
    /// `None` if the method is another one, or the arguments do not fit it.
    pub fn call(&mut self, method: &str, arguments: &mut Arguments) -> Option<Data> {
        match method {
            "startHandling" => return self.start_handling(arguments),
            "readRows" => return Some(self.cx.database().visible_rows(&arguments.take::<String>()?).to_data()),
            "writeRow" => {
                let (table, key, value): (String, String, _) =
                    (arguments.take()?, arguments.take()?, arguments.take()?);
                let on_conflict = if arguments.take()? { Insert::Upsert } else { Insert::Always };
                let is_delete = Option::is_none(&value);
                self.cx.database().write(&table, key.clone(), value, on_conflict);
                Operation::Write { table, key, is_delete }.note(self.line, self.cx);
            }
            "taskFailed" => Operation::TaskFailed(arguments.take()?).note(self.line, self.cx),
            "beginTransaction" => self.cx.database().begin().ok()?,
            "endTransaction" if !arguments.take::<bool>()? => self.cx.database().rollback(),
            "endTransaction" => {
                if self.cx.database().has_uncommitted_writes() {
                    Operation::CommitDatabase.note(self.line, self.cx);
                }
                self.cx.database().commit().ok()?;
            }
            _ => return None,
        }
        Some(Data::Null)
    }

    fn start_handling(&mut self, arguments: &mut Arguments) -> Option<Data> {
        let partition = TopicPartition { topic: arguments.take()?, partition: arguments.take()? };
        let (offset, key, value): (i64, _, _) = (arguments.take()?, arguments.take()?, arguments.take()?);
        let output = arguments.take()?;
        let record =
            ConsumerRecord { partition, offset, timestamp: -1, leader_epoch: -1, key, value, headers: Vec::new() };
        let index = offset.unsigned_abs().checked_rem(self.processing.len() as u64);
        let own = index.map_or(DEFAULT_PROCESSING_TIME, |index| self.processing[index as usize]);
        let duration = self.cx.processing_time().unwrap_or(own);
        let (now, experiment) = (self.cx.now, self.cx.experiment);
        Operation::Handle { record: record.clone(), until: now + duration }.note(self.line, self.cx);
        let list = self.cx.handled_list();
        self.cx.recorder.declare_list(list, experiment);
        self.cx.workers().start(now, Task { record, delivery_count: 0, list: list.to_owned(), output }, duration);
        Some(Data::Long(duration.0.saturating_mul(1000).try_into().unwrap_or(i64::MAX / 2)))
    }
}
