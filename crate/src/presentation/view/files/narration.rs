//! What a lesson's steps can say about a partition's files. [`observe`] evaluates functions such as
//! `segment_sizes(t-0)`, which `docs/reference/narration.md` describes. [`check_focus`] validates what a step selects
//! in the Files tab.

use std::ops::ControlFlow;

use super::segment::visit_records;
use super::{File, replica};
use crate::basics::message::{Message, message};
use crate::presentation::history::observer::Observer;
use crate::simulator::experiment::FilesFocus;
use crate::simulator::script::expression::{Argument, FileObservation, Value};

/// The value of the function `wanted`, or `None` if it has none. The first argument is the partition. The functions
/// that look something up have a second one, which is an offset or a timestamp.
pub(crate) fn observe(observer: &Observer<'_>, wanted: FileObservation, arguments: &[Argument]) -> Option<Value> {
    let [Argument::Partition(partition), rest @ ..] = arguments else { return None };
    let directory = replica::read_partition(observer, partition, None)?;

    let search_target = || match rest {
        [Argument::Value(number)] => match number.evaluate(observer)? {
            Value::Int(number) => Some(number),
            _ => None,
        },
        _ => None,
    };

    let list_per_segment =
        |values: &dyn Fn(&File) -> Vec<i64>| Value::List(directory.segments().flat_map(values).collect());
    let sum_over_segments =
        |value: &dyn Fn(&File) -> u64| Value::Int(directory.segments().map(value).sum::<u64>() as i64);

    Some(match wanted {
        FileObservation::Segments => list_per_segment(&|segment| vec![segment.info.base_offset]),
        FileObservation::SegmentSizes => list_per_segment(&|segment| vec![segment.info.size as i64]),
        FileObservation::StoredOffsets => list_per_segment(&stored_offsets),
        FileObservation::FlushedOffset => Value::Int(directory.flushed_offset()?),
        FileObservation::UnflushedBytes => sum_over_segments(&|segment| segment.info.size - segment.info.flushed),
        FileObservation::TornBytes => sum_over_segments(&torn_bytes),
        FileObservation::IndexOffsets => list_per_segment(&|segment| {
            directory
                .offset_index(segment)
                .iter()
                .map(|entry| entry.offset)
                .collect()
        }),
        FileObservation::IndexPositions => list_per_segment(&|segment| {
            directory
                .offset_index(segment)
                .iter()
                .map(|entry| entry.position as i64)
                .collect()
        }),
        FileObservation::TimeIndexOffsets => list_per_segment(&|segment| {
            directory
                .time_index(segment)
                .iter()
                .map(|entry| entry.offset)
                .collect()
        }),
        FileObservation::TimeIndexTimestamps => list_per_segment(&|segment| {
            directory
                .time_index(segment)
                .iter()
                .map(|entry| entry.timestamp)
                .collect()
        }),
        FileObservation::LookupSegment => Value::Int(directory.find_offset(search_target()?)?.base_offset),
        FileObservation::LookupStart => {
            let lookup = directory.find_offset(search_target()?)?;
            Value::Int(lookup.index_entry.map_or(0, |entry| entry.position as i64))
        }
        FileObservation::LookupScanned => Value::Int(directory.find_offset(search_target()?)?.scanned as i64),
        FileObservation::LookupPosition => Value::Int(directory.find_offset(search_target()?)?.found.position as i64),
        FileObservation::OffsetForTime => Value::Int(directory.find_timestamp(search_target()?)?.found.offset),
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
            ControlFlow::Continue(())
        });
    }
    offsets
}

/// Checks that the partition, file, batch and field in a step's `files` key exist at the step's event.
pub(crate) fn check_focus(observer: &Observer<'_>, focus: &FilesFocus) -> Result<(), Message> {
    let directory = replica::read_partition(observer, &focus.partition, focus.broker)
        .ok_or_else(|| message!("narration-no-partition"))?;

    // A *part* is the decoded piece of a file at a byte position, such as one batch of a segment. The field is looked
    // up in the selected batch, or else in the first part of the selected file.
    let mut part = None;
    if let Some(name) = &focus.file {
        let first_part = directory
            .part(name, /* position */ 0)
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
