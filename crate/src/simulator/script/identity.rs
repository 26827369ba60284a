//! Matches each record that was read with the send that wrote it, using only what a Kafka client can see.
//!
//! The runner looks a record up by its content: its topic and value. Several sends can have the same content. They
//! form a group, and the records with that content are the group's copies. The partition, offset and timestamp of the
//! sends' acknowledgements then decide which send wrote which copy. If they do not, the result is [`Ambiguous`].
//!
//! For example, the sends 0 and 1 both have the value `x`, and are acknowledged at the offsets 5 and 6. The statement
//! `drain` reads the topic back, and finds `x` at both offsets. The runner labels both of these drained records with
//! the group's first send, 0. [`drained`] then corrects the second to 1.
//!
//! A send's *id* is its index in the measures' list of sends. The *writer* of a copy is the send that wrote it.

use super::{Drained, Measures, Sent};
use crate::basics::ordered::BTreeMap;
use crate::protocol::record::Batch;

/// Sends with the same topic and value cannot be told apart.
#[derive(Debug, Clone, Copy)]
pub(super) struct Ambiguous {
    pub first_send: usize,
}

/// Two ids for each drained record, in the order of reading.
pub(super) struct DrainedIds {
    /// The send that wrote the record.
    pub sends: Vec<i64>,
    /// The earliest send that wrote a drained record with the same topic, key and value. Records with the same entry
    /// here count as duplicates.
    pub originals: Vec<i64>,
}

/// The topic and the value of a record.
type Content<'a> = (&'a str, &'a str);

/// A drained record that could come from several sends.
struct RecordCopy {
    partition: i32,
    offset: i64,
    timestamp: i64,
    key: Option<Vec<u8>>,
}

/// What identifies a record when it is read back: its value without padding, or its key if the value is null.
///
/// `prefix` is what the producer's interceptors will put before the value.
pub(crate) fn identifying_value(prefix: &str, key: Option<&[u8]>, value: Option<&[u8]>) -> String {
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    match value {
        Some(value) => {
            let unpadded = &value[..value.len() - padding_len(value)];
            prefix.to_string() + &text(unpadded)
        }
        None => format!("null of {}", key.map_or_else(String::new, text)),
    }
}

/// The length of a value's padding. A script pads with dots, as in `v of 100 bytes`.
fn padding_len(value: &[u8]) -> usize {
    value.iter().rev().take_while(|byte| **byte == b'.').count()
}

fn content(sent: &Sent) -> Content<'_> {
    (&sent.topic, &sent.value)
}

/// The ids of the sends for each content that was sent more than once.
fn groups(sends: &[Sent]) -> BTreeMap<Content<'_>, Vec<usize>> {
    let mut groups: BTreeMap<Content<'_>, Vec<usize>> = BTreeMap::new();
    for (id, sent) in sends.iter().enumerate() {
        groups.entry(content(sent)).or_default().push(id);
    }
    groups.retain(|_, ids| ids.len() > 1);
    groups
}

fn send(sends: &[Sent], id: i64) -> Option<&Sent> {
    sends.get(usize::try_from(id).ok()?)
}

/// The sends whose records `poll` returned. The offsets of polled records are not recorded, so a record whose content
/// was sent more than once is ambiguous.
pub(super) fn polled(measures: &Measures) -> Result<Vec<i64>, Ambiguous> {
    let groups = groups(&measures.sends);
    let mut sends = measures.polled.iter().filter_map(|id| send(&measures.sends, *id));
    match sends.find_map(|sent| groups.get(&content(sent))?.first()) {
        Some(first_send) => Err(Ambiguous { first_send: *first_send }),
        None => Ok(measures.polled.clone()),
    }
}

/// Finds the send behind each drained record.
pub(super) fn drained(sends: &[Sent], drained: &Drained) -> Result<DrainedIds, Ambiguous> {
    let mut ids = DrainedIds { sends: drained.ids.clone(), originals: drained.ids.clone() };
    let groups = groups(sends);
    // If no content is repeated, the ids are already exact.
    if groups.is_empty() {
        return Ok(ids);
    }
    // The runner always stores the batches of the records that it has drained. If there are none, other code has built
    // the measures, and its ids are taken as they are.
    if drained.batches.is_empty() {
        return Ok(ids);
    }

    let positions_by_content = positions_by_content(sends, drained, &groups);

    let mut copies_by_first_send = copies_by_first_send(drained, &groups);
    for (content, group) in &groups {
        let Some(positions) = positions_by_content.get(content) else { continue };
        let Some(&first_send) = group.first() else { continue };
        let ambiguous = Ambiguous { first_send };

        // The copies in the batches must correspond one to one to the drained records with this content.
        let copies = copies_by_first_send.remove(&first_send).ok_or(ambiguous)?;
        if copies.len() != positions.len() {
            return Err(ambiguous);
        }
        let writers = writers(sends, group, &copies).ok_or(ambiguous)?;

        let earliest_writer_by_key = earliest_writer_by_key(&copies, &writers);
        for ((position, copy), writer) in positions.iter().zip(&copies).zip(writers) {
            ids.sends[*position] = writer as i64;
            ids.originals[*position] = earliest_writer_by_key[&copy.key] as i64;
        }
    }
    Ok(ids)
}

/// Where each content of `groups` is among the drained records, as indexes into `drained.ids`.
fn positions_by_content<'a>(
    sends: &'a [Sent],
    drained: &Drained,
    groups: &BTreeMap<Content<'a>, Vec<usize>>,
) -> BTreeMap<Content<'a>, Vec<usize>> {
    let mut positions: BTreeMap<Content<'a>, Vec<usize>> = BTreeMap::new();
    for (position, id) in drained.ids.iter().enumerate() {
        if let Some(sent) = send(sends, *id)
            && groups.contains_key(&content(sent))
        {
            positions.entry(content(sent)).or_default().push(position);
        }
    }
    positions
}

/// The earliest of the `writers` for each key among the `copies`. Both slices are in the same order.
fn earliest_writer_by_key<'a>(copies: &'a [RecordCopy], writers: &[usize]) -> BTreeMap<&'a Option<Vec<u8>>, usize> {
    let mut earliest_by_key = BTreeMap::new();
    for (copy, writer) in copies.iter().zip(writers) {
        let earliest = earliest_by_key.entry(&copy.key).or_insert(*writer);
        *earliest = (*earliest).min(*writer);
    }
    earliest_by_key
}

/// The copies of each group in the drained batches. A group is identified by the id of its first send.
fn copies_by_first_send(
    drained: &Drained,
    groups: &BTreeMap<Content<'_>, Vec<usize>>,
) -> BTreeMap<usize, Vec<RecordCopy>> {
    let mut copies: BTreeMap<usize, Vec<RecordCopy>> = BTreeMap::new();
    for fetched in &drained.batches {
        let Ok(batch) = Batch::new(&fetched.bytes) else { continue };
        if batch.is_control_batch() {
            continue;
        }
        let Ok(bytes) = batch.decompressed_records(i32::MAX as usize) else { continue };

        for record in batch.records_in(&bytes).flatten() {
            // A stored value has the interceptors' prefix already.
            let value = identifying_value("", record.key, record.value);
            let group = groups.get(&(fetched.partition.topic.as_str(), value.as_str()));
            let Some(first_send) = group.and_then(|group| group.first()) else { continue };
            copies.entry(*first_send).or_default().push(RecordCopy {
                partition: fetched.partition.partition,
                offset: record.offset,
                timestamp: record.timestamp,
                key: record.key.map(<[u8]>::to_vec),
            });
        }
    }
    copies
}

/// The sends of one group, indexed by what their acknowledgements say.
#[derive(Default)]
struct Acknowledgements {
    /// The acknowledged sends by partition, offset and timestamp. The timestamp is part of the key because, after a
    /// truncation, a later record can have the same offset.
    by_offset: BTreeMap<(i32, i64, i64), usize>,
    /// The acknowledged sends by partition and timestamp. With acks=0, an acknowledgement has those but no offset.
    by_time: BTreeMap<(i32, i64), Vec<usize>>,
    /// The sends that may have written a copy, but were not acknowledged.
    unacknowledged: Vec<usize>,
}

impl Acknowledgements {
    fn of(sends: &[Sent], group: &[usize]) -> Option<Acknowledgements> {
        let mut acks = Acknowledgements::default();
        for &id in group {
            let sent = sends.get(id)?;
            match sent.acked() {
                Some(acked) => {
                    acks.by_offset
                        .insert((acked.partition, acked.offset, acked.timestamp), id);
                    acks.by_time
                        .entry((acked.partition, acked.timestamp))
                        .or_default()
                        .push(id);
                }
                // If `send()` itself threw, it wrote nothing.
                None if sent.threw => {}
                None => acks.unacknowledged.push(id),
            }
        }
        Some(acks)
    }

    /// The sends that have written, in turn, `copy_count` copies with this partition and timestamp, none of which is at
    /// an acknowledged offset. `None` if the acknowledgements do not decide that.
    fn writers_at(&self, partition_and_time: (i32, i64), copy_count: usize) -> Option<&[usize]> {
        match self.by_time.get(&partition_and_time) {
            // A partition keeps the order of sends, and a retry writes all of them again. So the sends a and b explain
            // the copies a, b, a, b, unless an unacknowledged send could have written one of them.
            Some(ids) if self.unacknowledged.is_empty() && copy_count.is_multiple_of(ids.len()) => Some(ids),
            // No acknowledged send has this timestamp, so the only unacknowledged send wrote all these copies.
            None if self.unacknowledged.len() == 1 => Some(&self.unacknowledged),
            _ => None,
        }
    }
}

/// The send of `group` that wrote each copy. `None` if the acknowledgements do not decide that.
fn writers(sends: &[Sent], group: &[usize], copies: &[RecordCopy]) -> Option<Vec<usize>> {
    let acks = Acknowledgements::of(sends, group)?;
    // The two loops below overwrite every entry.
    let mut writers = vec![0; copies.len()];

    // A copy at an acknowledged offset belongs to that send. The other copies are collected by partition and timestamp.
    let mut unmatched: BTreeMap<(i32, i64), Vec<usize>> = BTreeMap::new();
    for (index, copy) in copies.iter().enumerate() {
        match acks.by_offset.get(&(copy.partition, copy.offset, copy.timestamp)) {
            Some(id) => writers[index] = *id,
            None => unmatched
                .entry((copy.partition, copy.timestamp))
                .or_default()
                .push(index),
        }
    }

    for (partition_and_time, copy_indexes) in unmatched {
        let writers_in_turn = acks.writers_at(partition_and_time, copy_indexes.len())?;
        for (index, id) in copy_indexes.into_iter().zip(writers_in_turn.iter().cycle()) {
            writers[index] = *id;
        }
    }
    Some(writers)
}
