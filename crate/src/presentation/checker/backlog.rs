//! Generates a backlog: about 200 further input records for a consumer that has finished an exercise's own records.
//!
//! An exercise has few records, so that every fault can be tried at every step of the program. But a program may commit
//! only at every tenth record, or once a minute, and so never within those few. The backlog consists of numbered copies
//! of the records that the program has polled: `order-7` is followed by `order-1007`, `order-2007` and so on.

use std::ops::RangeInclusive;

use super::numbering::Numbering;
use super::requirements::{StoredRecord, stored_records};
use super::step::value_as_text;
use super::trace::ProgramTrace;
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::lab::simulation::Lab;
use crate::simulator::experiment::Control;
use crate::simulator::experiment::exercise::{Condition, Exercise};

/// How many records the first part of a backlog has. `trial/with_backlog.rs` sends these, pauses, and sends the rest.
///
/// The number is a prime, to catch a program that commits at every Nth record. Such a commit covers the whole poll,
/// including the records that are still to be processed. With N = 10 and polls of 10 records, every commit comes at the
/// end of a poll, so the mistake stays hidden. A first part of 101 records shifts the later polls: one has the records
/// 102 to 111, and the commit at record 110 covers record 111 too early.
pub(super) const FIRST_PART_RECORDS: usize = 101;
const BACKLOG_RECORDS_MIN: usize = 2 * FIRST_PART_RECORDS;

pub(super) struct Backlog {
    /// The commands to the simulator that send the records, one each.
    pub sends: Vec<Control>,
    /// The value of the first record, as an example.
    pub first_value: String,
    /// The exercise, in which each requirement that lists expected values also lists their copies.
    pub exercise: Exercise,
}

impl Backlog {
    /// Copies the polled records, for the client `producer` to send. Returns `None` if the program has polled none, or
    /// so many that it needs no backlog.
    pub(crate) fn new(lab: &Lab, trace: &ProgramTrace, exercise: &Exercise, producer: &str) -> Option<Backlog> {
        let mut originals = stored_records(lab);
        originals.retain(|stored| trace.incidents.was_returned(&stored.record));
        if originals.is_empty() || originals.len() >= BACKLOG_RECORDS_MIN {
            return None;
        }

        let copier = Copier::new(&originals);
        let mut sends = Vec::new();
        for copy_number in copier.copy_numbers() {
            sends.extend(
                originals
                    .iter()
                    .map(|original| copier.command_to_send(original, copy_number, producer)),
            );
        }

        let first_value = originals[0]
            .value
            .as_deref()
            .map(|value| copier.value_numbering.apply(value, 1));
        Some(Backlog {
            sends,
            first_value: value_as_text(first_value.as_deref()),
            exercise: copier.with_expected_copies(exercise),
        })
    }
}

/// Copies records. Each copy gets a numbered value. A key or a header is numbered too if it may be an id, so that a
/// program which discards duplicates by id still works on the copies.
struct Copier<'a> {
    originals: &'a [StoredRecord],
    value_numbering: Numbering,
    /// The keys are copied unchanged if this is `None`.
    key_numbering: Option<Numbering>,
    /// The numbering of each header, by its name. It is `None` for a header that is copied unchanged.
    header_numberings: BTreeMap<&'a [u8], Option<Numbering>>,
}

impl<'a> Copier<'a> {
    fn new(originals: &'a [StoredRecord]) -> Copier<'a> {
        let values = Vec::from_iter(originals.iter().filter_map(|stored| stored.value.as_deref()));
        let value_numbering = Numbering::new(&values);
        let distinct_values = count_distinct(&values);
        // A key or a header may be an id if it varies as much as the record values do. It need not be unique, because
        // an exercise can repeat a record on purpose.
        let numbering_if_id = |fields: Vec<&[u8]>| {
            let may_be_id = count_distinct(&fields) >= distinct_values;
            may_be_id.then(|| value_numbering.for_related_values(&fields))
        };

        let keys = originals.iter().filter_map(|stored| stored.key.as_deref());
        let key_numbering = numbering_if_id(keys.collect());

        let mut header_numberings = BTreeMap::new();
        for (name, _) in originals.iter().flat_map(|stored| &stored.headers) {
            header_numberings
                .entry(name.as_slice())
                .or_insert_with(|| numbering_if_id(header_values(originals, name)));
        }

        Copier { originals, value_numbering, key_numbering, header_numberings }
    }

    /// The numbers of the copies that each original gets.
    fn copy_numbers(&self) -> RangeInclusive<usize> {
        1..=BACKLOG_RECORDS_MIN.div_ceil(self.originals.len())
    }

    fn command_to_send(&self, original: &StoredRecord, copy_number: usize, producer: &str) -> Control {
        let copied = |field: &Option<Vec<u8>>, numbering: Option<Numbering>| match (field, numbering) {
            (Some(bytes), Some(numbering)) => Some(numbering.apply(bytes, copy_number)),
            _ => field.clone(),
        };
        let headers = original.headers.iter().map(|(name, value)| {
            let numbering = self.header_numberings.get(name.as_slice()).copied().flatten();
            (String::from_utf8_lossy(name).into_owned(), copied(value, numbering))
        });

        Control::SendBytes {
            client: producer.to_owned(),
            topic: original.record.partition.topic.clone(),
            partition: original.record.partition.partition,
            key: copied(&original.key, self.key_numbering),
            value: copied(&original.value, Some(self.value_numbering)),
            headers: headers.collect(),
        }
    }

    /// Extends the exercise to the backlog: a requirement that expects `invoice-7` also expects `invoice-1007`.
    fn with_expected_copies(&self, exercise: &Exercise) -> Exercise {
        let mut exercise = exercise.clone();
        for requirement in &mut exercise.requirements {
            if let Condition::AllIn { items: expected, .. } = &mut requirement.condition {
                let copies = self.copies_of_expected(&expected.values);
                expected.values.extend(copies);
            }
        }
        exercise
    }

    fn copies_of_expected(&self, expected: &[String]) -> Vec<String> {
        // An expected value is an input value, or else is derived from one, as `invoice-7` is from `order-7`.
        let expected_bytes = Vec::from_iter(expected.iter().map(String::as_bytes));
        let derived_numbering = self.value_numbering.for_related_values(&expected_bytes);

        let mut copies = Vec::new();
        for value in expected {
            let is_input = self.originals.iter().any(|original| original.record.value == *value);
            let numbering = if is_input { self.value_numbering } else { derived_numbering };
            for copy_number in self.copy_numbers() {
                copies.push(value_as_text(Some(&numbering.apply(value.as_bytes(), copy_number))));
            }
        }
        copies
    }
}

fn count_distinct(fields: &[&[u8]]) -> usize {
    BTreeSet::from_iter(fields).len()
}

/// The values that the header `name` has in these records.
fn header_values<'a>(records: &'a [StoredRecord], name: &[u8]) -> Vec<&'a [u8]> {
    let headers = records.iter().flat_map(|stored| &stored.headers);
    headers
        .filter(|(other, _)| other == name)
        .filter_map(|(_, value)| value.as_deref())
        .collect()
}
