//! More records for a program that has finished its data set.
//!
//! A data set has few records, so that each step can have each fault. But a program may commit only at every tenth
//! record, or once a minute. A backlog repeats the records that it has polled, with a number added to each value.

use super::requirements::{Stored, stored_records};
use super::trace::ProgramTrace;
use crate::experiment::Control;
use crate::experiment::exercise::{Condition, Exercise};
use crate::lab::Lab;

/// A backlog is sent in two parts with a pause between them (`Trial::with_backlog`). The first has this many records.
///
/// The number is a prime because of programs that commit at every Nth record. If that record is always the last of a
/// poll, the commit is never too early. After 101 records the polls end at other counts, so this cannot happen in both
/// parts.
pub(super) const PART_RECORDS: usize = 101;

pub(super) struct Backlog {
    /// Each is a [`Control::Send`].
    pub sends: Vec<Control>,
    /// The exercise, whose listed values are repeated like the records.
    pub exercise: Exercise,
}

impl Backlog {
    /// Repeats the polled records. Returns `None` if the program has polled none, or so many that it needs no backlog.
    pub fn new(lab: &Lab, trace: &ProgramTrace, exercise: &Exercise, producer: &str) -> Option<Backlog> {
        let mut originals = stored_records(lab, trace);
        originals.retain(|stored| trace.history.was_returned(&stored.record));
        if !(1..2 * PART_RECORDS).contains(&originals.len()) {
            return None;
        }

        // Each copy gets a number, so `order-7` is repeated as `order-7-1`, `order-7-2` and so on.
        let copies = 1..=(2 * PART_RECORDS).div_ceil(originals.len());

        let mut sends = Vec::new();
        for copy in copies.clone() {
            for Stored { record, key, .. } in &originals {
                sends.push(Control::Send {
                    client: producer.to_owned(),
                    topic: record.partition.topic.clone(),
                    key: key.as_ref().map(|key| String::from_utf8_lossy(key).into_owned()),
                    value: Some(numbered(&record.value, copy)),
                    partition: Some(record.partition.partition),
                });
            }
        }

        let mut exercise = exercise.clone();
        for requirement in &mut exercise.requirements {
            if let Condition::AllIn { items, .. } = &mut requirement.condition {
                let listed = items.values.clone();
                for copy in copies.clone() {
                    items.values.extend(listed.iter().map(|value| numbered(value, copy)));
                }
            }
        }

        Some(Backlog { sends, exercise })
    }
}

fn numbered(value: &str, copy: usize) -> String {
    format!("{value}-{copy}")
}
