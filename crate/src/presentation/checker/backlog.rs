//! Makes a *backlog*: many more records for a program under test that has finished its *data set*, which is the
//! exercise's own input.
//!
//! A data set has few records, so that every fault can be tried at every step of the program. But a program may commit
//! only at every tenth record, or once a minute, and so never within a data set. A backlog repeats the records that the
//! program has polled. `numbering` makes the copies distinct.

use super::numbering::Numbering;
use super::requirements::{StoredRecord, stored_records};
use super::step::{Step, text_of};
use super::trace::ProgramTrace;
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::lab::simulation::Lab;
use crate::simulator::experiment::Control;
use crate::simulator::experiment::exercise::{Condition, Exercise};

/// A backlog is sent in two parts with a pause between them (`Trial::with_backlog`). The first has this many records.
///
/// The number is a prime because of programs that commit at every Nth record. Such a commit covers the whole poll, so
/// it is too early unless the Nth record is the last of its poll. With N = 10 and polls of 10 records, it always is.
/// After a first part of 101 records, the polls end at the counts 111, 121 and so on, and the mistake shows.
pub(super) const PART_RECORDS: usize = 101;

pub(super) struct Backlog {
    /// Each is a [`Control::SendBytes`].
    pub sends: Vec<Control>,
    /// The value of the first record, as an example.
    pub first_value: String,
    /// The exercise, in which each requirement that lists expected values also lists their copies.
    pub exercise: Exercise,
}

impl Backlog {
    /// Repeats the polled records. Returns `None` if the program has polled none, or so many that it needs no backlog.
    pub(crate) fn new(lab: &Lab, trace: &ProgramTrace, exercise: &Exercise, producer: &str) -> Option<Backlog> {
        let mut originals = stored_records(lab, trace);
        originals.retain(|stored| trace.history.was_returned(&stored.record));
        if !(1..2 * PART_RECORDS).contains(&originals.len()) {
            return None;
        }

        let copies = 1..=(2 * PART_RECORDS).div_ceil(originals.len());
        let copier = Copier::new(&originals);
        let mut sends = Vec::new();
        for copy in copies.clone() {
            sends.extend(originals.iter().map(|original| copier.send(original, copy, producer)));
        }

        let mut exercise = exercise.clone();
        for requirement in &mut exercise.requirements {
            let Condition::AllIn { items, .. } = &mut requirement.condition else { continue };
            let listed = items.values.clone();
            // A listed value is an input value, or else is derived from one, as `invoice-7` is from `order-7`.
            let derived = copier
                .values
                .for_others(&Vec::from_iter(listed.iter().map(String::as_bytes)));
            for value in &listed {
                let is_input = originals.iter().any(|original| original.record.value == *value);
                let numbering = if is_input { copier.values } else { derived };
                let numbered = |copy| text_of(Some(&numbering.apply(value.as_bytes(), copy)));
                items.values.extend(copies.clone().map(numbered));
            }
        }

        let first_value = originals[0]
            .value
            .as_deref()
            .map(|value| copier.values.apply(value, 1));
        Some(Backlog { sends, first_value: text_of(first_value.as_deref()), exercise })
    }
}

/// Copies records. A key or a header is numbered if it may be an id, so that a program which discards duplicates still
/// works on the copies. It may be an id if it has at least as many distinct values as the records do. It need not be
/// unique, because a data set can repeat a record on purpose.
struct Copier<'a> {
    values: Numbering,
    keys: Option<Numbering>,
    /// The numbering of each header, by its name. It is `None` for a header that is copied unchanged.
    headers: BTreeMap<&'a [u8], Option<Numbering>>,
}

impl<'a> Copier<'a> {
    fn new(originals: &'a [StoredRecord]) -> Copier<'a> {
        let all_values = Vec::from_iter(originals.iter().filter_map(|stored| stored.value.as_deref()));
        let values = Numbering::new(&all_values);
        let distinct_values = BTreeSet::from_iter(&all_values).len();
        let if_identifying = |fields: Vec<&[u8]>| {
            let may_be_ids = BTreeSet::from_iter(&fields).len() >= distinct_values;
            may_be_ids.then(|| values.for_others(&fields))
        };

        let all_headers = || originals.iter().flat_map(|stored| &stored.headers);
        let mut headers = BTreeMap::new();
        for (name, _) in all_headers() {
            let named = all_headers().filter(|(other, _)| other == name);
            let fields = named.filter_map(|(_, value)| value.as_deref());
            headers
                .entry(name.as_slice())
                .or_insert_with(|| if_identifying(fields.collect()));
        }

        let keys = if_identifying(originals.iter().filter_map(|stored| stored.key.as_deref()).collect());
        Copier { values, keys, headers }
    }

    fn send(
        &self,
        StoredRecord { record, key, value, headers }: &StoredRecord,
        copy: usize,
        producer: &str,
    ) -> Control {
        let copied = |field: &Option<Vec<u8>>, numbering: Option<Numbering>| match (field, numbering) {
            (Some(bytes), Some(numbering)) => Some(numbering.apply(bytes, copy)),
            _ => field.clone(),
        };
        let headers = headers.iter().map(|(name, value)| {
            let numbering = self.headers.get(name.as_slice()).copied().flatten();
            (String::from_utf8_lossy(name).into_owned(), copied(value, numbering))
        });

        Control::SendBytes {
            client: producer.to_owned(),
            topic: record.partition.topic.clone(),
            partition: record.partition.partition,
            key: copied(key, self.keys),
            value: copied(value, Some(self.values)),
            headers: headers.collect(),
        }
    }
}

/// An example of what the program most often does with a record, such as its call of `handle` or a database write. A
/// program that takes no such step for the copies has been unable to read them.
pub(super) fn usual_work(steps: &[Step]) -> Option<&Step> {
    let calls = steps
        .iter()
        .filter(|step| step.kind.api().is_none() && !step.items.is_empty());
    calls.max_by_key(|step| steps.iter().filter(|other| is_same_work(other, step)).count())
}

pub(super) fn is_same_work(step: &Step, other: &Step) -> bool {
    let is_same_kind = std::mem::discriminant(&step.kind) == std::mem::discriminant(&other.kind);
    is_same_kind && step.line == other.line && step.kind.table() == other.kind.table()
}
