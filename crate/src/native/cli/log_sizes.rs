//! `steplog log-sizes`: the size of each field of a batch described by options, or of the batches in a log file.
//!
//! The output is a table of fields, summed over all batches. For a file, a table with a row for each batch comes first.

use std::path::PathBuf;

use clap::ArgGroup;
use comfy_table::{CellAlignment, Table};
use serde_json::{Map, Value as Json, json};

use super::{Outcome, print};
use crate::presentation::commands::table;
use crate::presentation::view::inspect::{BATCH_HEADER, RECORD_FIELDS};
use crate::presentation::view::log_sizes::{BatchSizes, FieldSize};
use crate::protocol::record::{
    Batch, BatchBuilder, Batches, Compression, CompressionRatio, HeaderRef, ProducerIdentity, RECORD_BATCH_OVERHEAD,
};

#[derive(Debug, clap::Args)]
#[command(group = ArgGroup::new("record").multiple(true).conflicts_with("file"))]
pub(crate) struct Arguments {
    /// A segment's .log file. Without one, the options below describe a batch.
    file: Option<PathBuf>,
    /// The key of each record [default: null]
    #[arg(long, group = "record", conflicts_with = "key_size")]
    key: Option<String>,
    /// Use a key of this many zero bytes.
    #[arg(long, value_name = "BYTES", group = "record")]
    key_size: Option<u32>,
    /// The value of each record [default: null]
    #[arg(long, group = "record", conflicts_with = "value_size")]
    value: Option<String>,
    /// Use a value of this many zero bytes.
    #[arg(long, value_name = "BYTES", group = "record")]
    value_size: Option<u32>,
    /// Add a header to each record. Without `=`, its value is null.
    #[arg(long = "header", value_name = "NAME=VALUE", group = "record")]
    headers: Vec<String>,
    /// The number of records in the batch.
    #[arg(long, default_value_t = 1, group = "record", value_parser = clap::value_parser!(u32).range(1..))]
    records: u32,
    /// Milliseconds between the timestamps of consecutive records.
    #[arg(long, value_name = "MS", default_value_t = 0, group = "record")]
    interval: u32,
    /// Compress with this codec at its default level: none, gzip, snappy, lz4 or zstd.
    #[arg(long, value_name = "CODEC", default_value = "none", group = "record", value_parser = parse_codec)]
    compression: Compression,
    /// Print one JSON document instead of tables.
    #[arg(long)]
    json: bool,
}

fn parse_codec(name: &str) -> Result<Compression, String> {
    if name == "none" {
        return Ok(Compression::NONE);
    }
    Compression::named(name, |_| None).ok_or_else(|| "expected one of none, gzip, snappy, lz4, zstd".to_owned())
}

pub(crate) fn execute(arguments: Arguments) -> Result<(), Outcome> {
    let contents = match &arguments.file {
        Some(file) => read_file(file),
        None => build(&arguments).map(|batch| Contents { batches: vec![(0, batch)], failure: None }),
    };
    let Contents { batches, failure } = contents.map_err(Outcome::Wrong)?;

    let has_failed_at_first_batch = batches.is_empty() && failure.is_some();
    if arguments.json {
        print(&format!("{}\n", to_json(&batches)));
    } else if !has_failed_at_first_batch {
        if batches.is_empty() {
            print("The log is empty.\n\n");
        }
        if arguments.file.is_some() {
            print(&format!("{}\n", batches_text(&batches)));
        }
        print(&fields_text(&batches));
    }

    match failure {
        Some(message) => Err(Outcome::Wrong(message)),
        None => Ok(()),
    }
}

struct Contents {
    /// Each batch with its position in the file.
    batches: Vec<(u64, BatchSizes)>,
    /// The error that stopped reading.
    failure: Option<String>,
}

fn read_file(path: &PathBuf) -> Result<Contents, String> {
    let bytes = std::fs::read(path).map_err(|error| format!("cannot read {}: {error}", path.display()))?;
    let size = bytes.len() as u64;
    let failure_at = |position: u64, what: String| Some(format!("{}, byte {position}: {what}", path.display()));

    let mut batches = Vec::new();
    let mut position = 0;
    for batch in Batches::new(bytes.into()) {
        let sizes = batch
            .map_err(|error| error.to_string())
            .and_then(|batch| BatchSizes::of(&batch).map_err(|error| format!("the batch's {error}")));
        match sizes {
            Ok(sizes) => {
                let start = position;
                position += sizes.bytes;
                batches.push((start, sizes));
            }
            Err(problem) => return Ok(Contents { batches, failure: failure_at(position, problem) }),
        }
    }

    let failure = match size - position {
        0 => None,
        left => failure_at(position, format!("the last {left} bytes are an incomplete batch")),
    };
    Ok(Contents { batches, failure })
}

/// The largest batch that the options may describe: half of what the int32 length field allows.
const BATCH_BYTES_MAX: usize = 1 << 30;

/// Builds the batch that the options describe.
fn build(arguments: &Arguments) -> Result<BatchSizes, String> {
    let too_large = || format!("the batch is larger than {BATCH_BYTES_MAX} bytes; use fewer or smaller records");
    if arguments
        .key_size
        .max(arguments.value_size)
        .is_some_and(|size| size as usize > BATCH_BYTES_MAX)
    {
        return Err(too_large());
    }

    let text_or_zeros = |text: &Option<String>, size: Option<u32>| match text {
        Some(text) => Some(text.clone().into_bytes()),
        None => size.map(|size| vec![0; size as usize]),
    };
    let key = text_or_zeros(&arguments.key, arguments.key_size);
    let value = text_or_zeros(&arguments.value, arguments.value_size);
    let headers = arguments.headers.iter().map(|header| match header.split_once('=') {
        Some((name, value)) => (name.as_bytes(), Some(value.as_bytes())),
        None => (header.as_bytes(), None),
    });
    let headers: Vec<HeaderRef<'_>> = headers.collect();

    let mut builder = BatchBuilder::new().compressed(arguments.compression, CompressionRatio::ONE);
    for index in 0..arguments.records {
        let timestamp = i64::from(index) * i64::from(arguments.interval);
        let size = builder.next_record_size(timestamp, key.as_deref(), value.as_deref(), headers.iter().copied());
        if builder.unpacked_size() + size > BATCH_BYTES_MAX {
            return Err(too_large());
        }
        builder.append(timestamp, key.as_deref(), value.as_deref(), headers.iter().copied());
    }

    let batch = Batch::new(builder.build(ProducerIdentity::NONE)).map_err(|error| error.to_string())?;
    BatchSizes::of(&batch).map_err(|error| error.to_string())
}

fn header_field_description(field: &str) -> &'static str {
    match field {
        "base_offset" => "of the first record; the leader sets it",
        "batch_length" => "how many bytes follow",
        "partition_leader_epoch" => "the leader sets it, outside the CRC",
        "magic" => "format version: 2",
        "crc" => "CRC-32C of all that follows",
        "attributes" => "codec, timestamp type, transactional, control",
        "last_offset_delta" => "last offset minus base_offset",
        "base_timestamp" => "of the first record",
        "max_timestamp" => "of all records",
        "producer_id" | "producer_epoch" => "-1 without idempotence",
        "base_sequence" => "of the first record; -1 without idempotence",
        _ => "",
    }
}

fn record_field_description(field: &str) -> &'static str {
    match field {
        "length" => "varint: how many bytes of this record follow",
        "attributes" => "unused",
        "timestamp_delta" => "varint: relative to base_timestamp, 1 byte up to 63 ms",
        "offset_delta" => "varint: relative to base_offset, 1 byte up to 63",
        "key_length" | "value_length" | "header_value_length" => "varint; -1 is null",
        "header_key_length" | "headers_count" => "varint",
        _ => "",
    }
}

/// A table of each field's size, count and total bytes, over all batches.
fn fields_text(batches: &[(u64, BatchSizes)]) -> String {
    let mut table = table::new(&["field", "each", "count", "bytes", ""]);
    align_right(&mut table, 1..4);

    let count = batches.len() as u64;
    let header = RECORD_BATCH_OVERHEAD as u64 * count;
    table.add_row(["batch header", "61", &count.to_string(), &header.to_string(), ""]);
    for (name, _, size) in BATCH_HEADER {
        let bytes = (size as u64 * count).to_string();
        let description = header_field_description(name);
        table.add_row([&format!("  {name}"), &size.to_string(), &count.to_string(), &bytes, description]);
    }

    let fields = all_fields(batches);
    let sum = |of: fn(&BatchSizes) -> u64| batches.iter().map(|(_, batch)| of(batch)).sum::<u64>();
    let records = sum(|batch| batch.record_count.max(0) as u64);
    let uncompressed = sum(BatchSizes::uncompressed_bytes);
    table.add_row(["records", "", &records.to_string(), &uncompressed.to_string(), ""]);
    for (name, field) in RECORD_FIELDS
        .into_iter()
        .zip(&fields)
        .filter(|(_, field)| field.times > 0)
    {
        let times = field.times.to_string();
        let bytes = field.bytes.to_string();
        table.add_row([&format!("  {name}"), &size_range(field), &times, &bytes, record_field_description(name)]);
    }

    let compressed = sum(|batch| batch.compressed_bytes);
    if compressed != uncompressed {
        table.add_row(["records, compressed", "", "", &compressed.to_string(), ""]);
    }
    let bytes = sum(|batch| batch.bytes);
    let data = sum(BatchSizes::payload_bytes);
    table.add_row(["total", "", "", &bytes.to_string(), ""]);

    let overhead = (header + uncompressed).saturating_sub(data);
    let mut text = format!("{data} bytes are keys, values and headers; {overhead} are overhead");
    if records > 0 {
        text += &format!(", {} per record", tenths(overhead, records));
    }
    format!("{}\n{text}\n", table::text(&table))
}

fn all_fields(batches: &[(u64, BatchSizes)]) -> [FieldSize; RECORD_FIELDS.len()] {
    let mut fields = [FieldSize::default(); RECORD_FIELDS.len()];
    for (_, batch) in batches {
        for (total, field) in fields.iter_mut().zip(batch.fields) {
            total.merge(field);
        }
    }
    fields
}

/// A row for each batch, and their sum.
fn batches_text(batches: &[(u64, BatchSizes)]) -> String {
    let headings = [
        "position",
        "offsets",
        "records",
        "codec",
        "header",
        "fields",
        "keys",
        "values",
        "headers",
        "compressed",
        "bytes",
    ];
    let mut table = table::new(&headings);
    align_right(&mut table, 0..headings.len());

    for (position, batch) in batches {
        let offsets = if batch.base_offset == batch.last_offset {
            batch.base_offset.to_string()
        } else {
            format!("{}–{}", batch.base_offset, batch.last_offset)
        };
        let labels =
            [position.to_string(), offsets, batch.record_count.to_string(), batch.compression.name().to_owned()];
        table.add_row(labels.into_iter().chain(size_cells(&[batch])));
    }

    // The total of a single batch would only repeat its row.
    if batches.len() != 1 {
        let all: Vec<&BatchSizes> = batches.iter().map(|(_, batch)| batch).collect();
        let records: i64 = all.iter().map(|batch| i64::from(batch.record_count)).sum();
        let labels = ["total".to_string(), String::new(), records.to_string(), String::new()];
        table.add_row(labels.into_iter().chain(size_cells(&all)));
    }
    table::text(&table)
}

/// The cells from "header" to "bytes", summed over these batches.
fn size_cells(batches: &[&BatchSizes]) -> [String; 7] {
    let sum = |size: &dyn Fn(&BatchSizes) -> u64| batches.iter().map(|batch| size(batch)).sum::<u64>();
    let [keys, values, headers]: [u64; 3] = std::array::from_fn(|i| sum(&|batch| batch.keys_values_headers()[i]));
    let uncompressed = sum(&|batch| batch.uncompressed_bytes());
    let compressed = sum(&|batch| batch.compressed_bytes);
    let batch_headers = RECORD_BATCH_OVERHEAD * batches.len();
    let other_fields = uncompressed - (keys + values + headers);

    [
        batch_headers.to_string(),
        other_fields.to_string(),
        keys.to_string(),
        values.to_string(),
        headers.to_string(),
        if compressed == uncompressed { String::new() } else { compressed.to_string() },
        sum(&|batch| batch.bytes).to_string(),
    ]
}

fn align_right(table: &mut Table, columns: std::ops::Range<usize>) {
    for index in columns {
        if let Some(column) = table.column_mut(index) {
            column.set_cell_alignment(CellAlignment::Right);
        }
    }
}

/// The size of one occurrence, or a range if the sizes differ.
fn size_range(field: &FieldSize) -> String {
    if field.least == field.most { field.most.to_string() } else { format!("{}–{}", field.least, field.most) }
}

/// The quotient, rounded to one decimal. For example, 20 and 3 give "6.7".
fn tenths(dividend: u64, divisor: u64) -> String {
    let tenths = (dividend * 10 + divisor / 2) / divisor;
    format!("{}.{}", tenths / 10, tenths % 10)
}

fn to_json(batches: &[(u64, BatchSizes)]) -> Json {
    let batch = |(position, batch): &(u64, BatchSizes)| {
        let header: Map<String, Json> = BATCH_HEADER
            .iter()
            .map(|(name, _, size)| (name.to_string(), json!(size)))
            .collect();
        let fields = RECORD_FIELDS.iter().zip(&batch.fields);
        let records: Map<String, Json> = fields
            .map(|(name, field)| (name.to_string(), json!(field.bytes)))
            .collect();
        json!({
            "position": position,
            "base_offset": batch.base_offset,
            "last_offset": batch.last_offset,
            "records": batch.record_count,
            "codec": batch.compression.name(),
            "bytes": batch.bytes,
            "packed_bytes": batch.compressed_bytes,
            "unpacked_bytes": batch.uncompressed_bytes(),
            "header": header,
            "fields": records,
        })
    };
    Json::from(batches.iter().map(batch).collect::<Vec<Json>>())
}
