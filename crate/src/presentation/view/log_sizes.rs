//! The encoded size of each record field, summed over a batch.

use super::inspect::{RECORD_FIELDS, split_record, visit_fields};
use crate::protocol::record::{Batch, CompressionType, RecordError, decompressed_bytes_max};

// Indexes in `RECORD_FIELDS`.
const KEY: usize = 5;
const VALUE: usize = 7;
const HEADER_KEY_LENGTH: usize = 9;
const HEADER_KEY: usize = 10;
const HEADER_VALUE: usize = 12;

/// Size statistics over all occurrences of one field.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct FieldSize {
    /// The number of occurrences.
    pub times: u64,
    pub bytes: u64,
    /// The minimum and maximum size of one occurrence.
    pub least: u64,
    pub most: u64,
}

impl FieldSize {
    fn add(&mut self, size: u64) {
        self.merge(FieldSize { times: 1, bytes: size, least: size, most: size });
    }

    /// Merges the statistics of another batch.
    pub fn merge(&mut self, other: FieldSize) {
        if other.times > 0 {
            self.least = if self.times == 0 { other.least } else { self.least.min(other.least) };
            self.most = self.most.max(other.most);
            self.times += other.times;
            self.bytes += other.bytes;
        }
    }
}

/// A breakdown of a batch's size. The header is always 61 bytes; see [`super::inspect::BATCH_HEADER`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BatchSizes {
    pub base_offset: i64,
    pub last_offset: i64,
    pub record_count: i32,
    pub compression: CompressionType,
    /// The whole batch, as it is stored.
    pub bytes: u64,
    /// The size of the records as stored, after any compression.
    pub compressed_bytes: u64,
    /// Parallel to [`RECORD_FIELDS`]. Sizes are before compression.
    pub fields: [FieldSize; RECORD_FIELDS.len()],
}

impl BatchSizes {
    /// Reads the whole batch; an error names the record that cannot be read.
    pub fn of<T: AsRef<[u8]>>(batch: &Batch<T>) -> Result<BatchSizes, RecordError> {
        let decompressed = batch.decompressed_records(decompressed_bytes_max(batch.size_in_bytes()))?;
        for record in batch.records_in(&decompressed) {
            record?;
        }

        let mut sizes = BatchSizes {
            base_offset: batch.base_offset(),
            last_offset: batch.last_offset(),
            record_count: batch.record_count(),
            compression: batch.compression_type(),
            bytes: batch.size_in_bytes(),
            compressed_bytes: batch.compressed_records().len() as u64,
            fields: [FieldSize::default(); RECORD_FIELDS.len()],
        };

        let mut rest = decompressed.as_ref();
        // The records were validated above, so this stops only at the end.
        while let Some((record, after)) = split_record(rest) {
            visit_fields(record, &mut |field, bytes, _| sizes.fields[field].add(bytes.len() as u64));
            rest = after;
        }
        Ok(sizes)
    }

    /// The size of the records before compression.
    pub fn uncompressed_bytes(&self) -> u64 {
        self.fields.iter().map(|field| field.bytes).sum()
    }

    /// The payload size: the keys and values of the records and their headers.
    pub fn payload_bytes(&self) -> u64 {
        [KEY, VALUE, HEADER_KEY, HEADER_VALUE]
            .iter()
            .map(|&field| self.fields[field].bytes)
            .sum()
    }

    /// Three total sizes: of the keys, of the values, and of the headers. Only the last includes length prefixes.
    pub fn keys_values_headers(&self) -> [u64; 3] {
        let headers = self.fields[HEADER_KEY_LENGTH..].iter().map(|field| field.bytes).sum();
        [self.fields[KEY].bytes, self.fields[VALUE].bytes, headers]
    }
}
