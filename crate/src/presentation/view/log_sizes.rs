//! Measures how many bytes of a batch each record field takes, such as all keys or all timestamp deltas.
//! `steplog log-sizes` prints the result, to show how much of a log is payload and how much is overhead.

use super::inspect::record::{RECORD_FIELDS, RecordField, split_record, visit_fields};
use crate::protocol::record::{Batch, CompressionType, RecordError, decompressed_bytes_max};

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

/// A breakdown of a batch's size. The header is always 61 bytes; see [`super::inspect::batch::BATCH_HEADER`].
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
    /// The sizes before compression, indexed by [`RecordField`].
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
            visit_fields(record, &mut |field, bytes, _| sizes.fields[field as usize].add(bytes.len() as u64));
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
        use RecordField::{HeaderKey, HeaderValue, Key, Value};
        self.bytes_of(&[Key, Value, HeaderKey, HeaderValue])
    }

    /// Three total sizes: of the keys, of the values, and of the headers. Only the last includes length prefixes.
    pub fn keys_values_headers(&self) -> [u64; 3] {
        use RecordField::{HeaderKey, HeaderKeyLength, HeaderValue, HeaderValueLength, Key, Value};
        let headers = self.bytes_of(&[HeaderKeyLength, HeaderKey, HeaderValueLength, HeaderValue]);
        [self.bytes_of(&[Key]), self.bytes_of(&[Value]), headers]
    }

    fn bytes_of(&self, fields: &[RecordField]) -> u64 {
        fields.iter().map(|field| self.fields[*field as usize].bytes).sum()
    }
}
