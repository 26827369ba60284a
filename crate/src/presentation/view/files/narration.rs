//! The functions with which a lesson's narration reads a replica's files, such as its segments' sizes.
//! `docs/reference/narration.md` describes each function.

use super::segment::visit_records;
use super::{Directory, File, replica};
use crate::basics::message::{Message, message};
use crate::kafka::log::log_directory_name;
use crate::presentation::history::observer::Observer;
use crate::protocol::node::TopicPartition;
use crate::simulator::experiment::FilesFocus;
use crate::simulator::script::expression::{Argument, FileObservation, Value};

/// The files of a partition on `broker`. Without a broker, they are those of the replica that decides which records
/// count, which is usually the leader.
pub(crate) fn directory(observer: &Observer<'_>, partition: &TopicPartition, broker: Option<i32>) -> Option<Directory> {
    let node = broker.or_else(|| Some(observer.logs().partitions.get(partition)?.reference_replica().node))?;
    replica::read(observer.snapshot.lab, node, &log_directory_name(&partition.topic, partition.partition))
}

/// The value of the function `wanted`, or `None` if it has none. The first argument is the partition. The functions
/// that look something up have a second one, which is an offset or a timestamp.
pub(crate) fn observe(observer: &Observer<'_>, wanted: FileObservation, arguments: &[Argument]) -> Option<Value> {
    let [Argument::Partition(partition), rest @ ..] = arguments else { return None };
    let directory = directory(observer, partition, None)?;

    let number = || match rest {
        [Argument::Value(number)] => match number.evaluate(observer)? {
            Value::Int(number) => Some(number),
            _ => None,
        },
        _ => None,
    };

    // Most functions list or sum a value of each segment.
    let each = |values: &dyn Fn(&File) -> Vec<i64>| Value::List(directory.segments().flat_map(values).collect());
    let sum = |value: &dyn Fn(&File) -> u64| Value::Int(directory.segments().map(value).sum::<u64>() as i64);

    Some(match wanted {
        FileObservation::Segments => each(&|segment| vec![segment.info.base_offset]),
        FileObservation::SegmentSizes => each(&|segment| vec![segment.info.size as i64]),
        FileObservation::StoredOffsets => each(&stored_offsets),
        FileObservation::FlushedOffset => Value::Int(flushed_offset(&directory)?),
        FileObservation::UnflushedBytes => sum(&|segment| segment.info.size - segment.info.flushed),
        FileObservation::TornBytes => sum(&torn_bytes),
        FileObservation::IndexOffsets => {
            each(&|segment| directory.index(segment).iter().map(|entry| entry.offset).collect())
        }
        FileObservation::IndexPositions => each(&|segment| {
            directory
                .index(segment)
                .iter()
                .map(|entry| entry.position as i64)
                .collect()
        }),
        FileObservation::TimeIndexOffsets => each(&|segment| {
            directory
                .time_index(segment)
                .iter()
                .map(|entry| entry.offset)
                .collect()
        }),
        FileObservation::TimeIndexTimestamps => each(&|segment| {
            directory
                .time_index(segment)
                .iter()
                .map(|entry| entry.timestamp)
                .collect()
        }),
        FileObservation::LookupSegment => Value::Int(directory.find_offset(number()?)?.base_offset),
        FileObservation::LookupStart => {
            let lookup = directory.find_offset(number()?)?;
            Value::Int(lookup.index_entry.map_or(0, |entry| entry.position as i64))
        }
        FileObservation::LookupScanned => Value::Int(directory.find_offset(number()?)?.scanned as i64),
        FileObservation::LookupPosition => Value::Int(directory.find_offset(number()?)?.found.position as i64),
        FileObservation::OffsetForTime => Value::Int(directory.find_timestamp(number()?)?.found.offset),
    })
}

/// How many bytes of a segment follow its last whole batch.
fn torn_bytes(segment: &File) -> u64 {
    let whole: u64 = segment.scan(0).map(|(_, batch)| batch.size_in_bytes()).sum();
    segment.info.size - whole
}

fn stored_offsets(segment: &File) -> Vec<i64> {
    let mut offsets = Vec::new();
    for (_, batch) in segment.scan(0) {
        visit_records(&batch, &mut |record| {
            offsets.push(record.offset);
            true
        });
    }
    offsets
}

/// The first offset that a power cut would lose, or the log's end.
pub(crate) fn flushed_offset(directory: &Directory) -> Option<i64> {
    let mut end = None;
    for segment in directory.segments() {
        end = Some(segment.info.base_offset);
        for (position, batch) in segment.scan(0) {
            if position as u64 + batch.size_in_bytes() > segment.info.flushed {
                return Some(batch.base_offset());
            }
            end = Some(batch.next_offset());
        }
    }
    end
}

/// Checks that the partition, file, batch and field in a step's `files` key exist at the step's event.
pub(crate) fn check(observer: &Observer<'_>, focus: &FilesFocus) -> Result<(), Message> {
    let directory =
        directory(observer, &focus.partition, focus.broker).ok_or_else(|| message!("narration-no-partition"))?;

    let mut part = None;
    if let Some(name) = &focus.file {
        let first_part = directory
            .part(name, 0)
            .ok_or_else(|| message!("narration-no-file", name))?;
        part = Some(first_part);
    }
    if let Some(offset) = focus.batch {
        let lookup = directory
            .find_offset(offset)
            .ok_or_else(|| message!("narration-no-batch", offset))?;
        part = directory.part(&lookup.segment, lookup.found.position);
    }

    if let Some(name) = &focus.field {
        let has_field = part.is_some_and(|part| part.fields.iter().any(|field| field.name == *name));
        if !has_field {
            return Err(message!("narration-no-field", name));
        }
    }
    Ok(())
}
