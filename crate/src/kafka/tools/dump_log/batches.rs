//! Files of record batches: segments and metadata snapshots.

use std::fmt;

use super::Failure;
use super::decoders::{control_record, print_contents};
use super::input::Input;
use super::options::Options;
use super::output::{Finding, Output};
use crate::protocol::record::{Batch, NO_SEQUENCE, Record, TimestampType, add_to_sequence, decompressed_bytes_max};

/// The line that Kafka's dump-log prints for a batch.
pub(crate) struct BatchLine<'a> {
    batch: &'a Batch<&'a [u8]>,
    position: u64,
    is_valid: bool,
}

impl<'a> BatchLine<'a> {
    pub(crate) fn new(batch: &'a Batch<&'a [u8]>, position: u64) -> Self {
        BatchLine { batch, position, is_valid: batch.is_crc_valid() }
    }
}

impl fmt::Display for BatchLine<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let BatchLine { batch, position, is_valid } = self;
        write!(
            f,
            "baseOffset: {} lastOffset: {} count: {} baseSequence: {} lastSequence: {} producerId: {} producerEpoch: {} \
             partitionLeaderEpoch: {} isTransactional: {} isControl: {} deleteHorizonMs: {} position: {position} {}: {} \
             size: {} magic: {} compresscodec: {} crc: {} isvalid: {is_valid}",
            batch.base_offset(),
            batch.last_offset(),
            batch.record_count(),
            batch.base_sequence(),
            batch.last_sequence(),
            batch.producer_id(),
            batch.producer_epoch(),
            batch.partition_leader_epoch(),
            batch.is_transactional(),
            batch.is_control_batch(),
            OptionalLong(batch.delete_horizon_ms()),
            timestamp_type(batch),
            batch.max_timestamp(),
            batch.size_in_bytes(),
            batch.magic(),
            batch.compression_type().name(),
            batch.crc(),
        )
    }
}

/// Prints like the Java class.
pub(super) struct OptionalLong(pub Option<i64>);

impl fmt::Display for OptionalLong {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            Some(value) => write!(f, "OptionalLong[{value}]"),
            None => f.write_str("OptionalLong.empty"),
        }
    }
}

fn timestamp_type(batch: &Batch<&[u8]>) -> &'static str {
    match batch.timestamp_type() {
        TimestampType::CreateTime => "CreateTime",
        TimestampType::LogAppendTime => "LogAppendTime",
    }
}

pub(super) fn dump(mut input: Input, options: &Options, out: &mut Output<'_, '_>) -> Result<(), Failure> {
    input.len = input.len.min(options.max_bytes.unwrap_or(u64::MAX));
    let path = input.path.clone();

    let mut position = 0;
    // Kafka starts every file at -1, so it also lists the start of a later segment as a gap.
    let mut previous_offset = -1_i64;

    while let Some(batch) = input.batch(position)? {
        let line = BatchLine::new(&batch, position);
        out.line(format_args!("{line}"))?;
        if !line.is_valid {
            out.warn(Failure::describe(&path, position, "the batch does not match its CRC"))?;
        }

        if options.deep_iteration {
            let printed = for_each_record(&batch, &path, position, |record| {
                if record.offset != previous_offset.wrapping_add(1) {
                    let gap = format!("  {previous_offset} is followed by {}", record.offset);
                    out.note(Finding::NonConsecutiveOffsets, &path, gap)?;
                }
                previous_offset = record.offset;
                print_record(&batch, record, options, out)
            });
            out.report(printed)?;
        }
        position += batch.size_in_bytes();
    }

    if position < input.len && options.max_bytes.is_none() {
        let trailing = input.len - position;
        let name = super::file_name(&path);
        out.line(format_args!("Found {trailing} invalid bytes at the end of {name}"))?;
        out.warn(Failure::describe(&path, position, "the file ends inside a batch"))?;
    }
    Ok(())
}

pub(super) fn for_each_record(
    batch: &Batch<&[u8]>,
    path: &str,
    position: u64,
    mut visit: impl FnMut(&Record<'_>) -> Result<(), Failure>,
) -> Result<(), Failure> {
    let damage = |error| Failure::at(path, position, error);
    let bytes = batch
        .decompressed_records(decompressed_bytes_max(batch.size_in_bytes()))
        .map_err(damage)?;
    batch
        .records_in(&bytes)
        .try_for_each(|record| visit(&record.map_err(damage)?))
}

fn print_record(
    batch: &Batch<&[u8]>,
    record: &Record<'_>,
    options: &Options,
    out: &mut Output<'_, '_>,
) -> Result<(), Failure> {
    if !options.skip_record_metadata {
        print_record_metadata(batch, record, out);
    }
    if let Some(decoder) = options.decoder
        && !batch.is_control_batch()
    {
        let prefix = if options.skip_record_metadata { "| " } else { " " };
        print_contents(decoder, record, prefix, &mut out.text);
    }
    out.end_line()
}

fn print_record_metadata(batch: &Batch<&[u8]>, record: &Record<'_>, out: &mut Output<'_, '_>) {
    let size = |bytes: Option<&[u8]>| bytes.map_or(-1, |bytes| bytes.len() as i64);
    let sequence = match batch.base_sequence() {
        ..0 => NO_SEQUENCE,
        base => add_to_sequence(base, record.offset.wrapping_sub(batch.base_offset()) as i32),
    };

    out.print(format_args!(
        "| offset: {} {}: {} keySize: {} valueSize: {} sequence: {sequence} headerKeys: [",
        record.offset,
        timestamp_type(batch),
        record.timestamp,
        size(record.key),
        size(record.value),
    ));

    for (index, (key, _)) in record.headers().enumerate() {
        if index > 0 {
            out.text.push(',');
        }
        out.text += &String::from_utf8_lossy(key);
    }
    out.text.push(']');
    if batch.is_control_batch() {
        out.print(format_args!(" {}", control_record(record)));
    }
}
