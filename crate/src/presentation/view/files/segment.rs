//! Lists the batches of a `.log` file, one page at a time. Only headers are read, except for the requested page.
//!
//! The file may hold any bytes. A [`Scan`] stops at the first ones that are not a whole batch, and reports them as
//! [`Damage`].

use std::num::NonZeroUsize;
use std::ops::ControlFlow;

use serde::Serialize;

use super::{Directory, File};
use crate::presentation::view::safe_integer::js_safe;
use crate::protocol::record::payload::{as_text, display_text};
use crate::protocol::record::{
    Batch, EndTransactionMarker, LOG_OVERHEAD, MAGIC_VALUE_V2, MIN_RECORD_OVERHEAD, RECORD_BATCH_OVERHEAD, Record,
};

/// How many records are listed for one batch.
const RECORDS_MAX: usize = 6;
/// A batch that decompresses to more is listed without its records.
const DECOMPRESSED_BYTES_MAX: usize = 16 << 20;
/// Where the length field and the magic byte are in a batch, and in a message of the older formats.
const LENGTH_POSITION: usize = 8;
const MAGIC_POSITION: usize = 16;

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct SegmentPage {
    pub batches: Vec<BatchInfo>,
    /// The number of whole batches in the file.
    pub total: usize,
    /// How many batches come before this page.
    pub skipped: usize,
    /// A position in the previous page, and one in the next page, if those exist.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub previous: Option<usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next: Option<usize>,
    /// The invalid bytes after the file's last whole batch, if any. It is set on every page.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub damage: Option<Damage>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct BatchInfo {
    pub position: usize,
    pub size: usize,
    pub base_offset: i64,
    pub last_offset: i64,
    pub record_count: i32,
    pub max_timestamp: i64,
    pub is_crc_valid: bool,
    /// `true` for a COMMIT marker, `false` for an ABORT marker, and `None` for any other batch.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub commits: Option<bool>,
    /// The first few records. A control batch lists none.
    pub records: Vec<RecordInfo>,
    /// Whether an entry of the offset index, or of the time index, points to this batch.
    pub in_index: bool,
    pub in_time_index: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct RecordInfo {
    pub offset: i64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// The record's value, which a tombstone lacks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
}

/// Bytes that are not a whole batch, up to the end of the file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct Damage {
    pub position: usize,
    pub kind: DamageKind,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum DamageKind {
    /// The file ends inside the batch.
    Incomplete,
    /// The length is too small for a batch, or the magic byte is unknown.
    InvalidHeader,
    /// Magic 0 or 1, from before Kafka 0.11.
    OldFormat,
}

/// Iterates over whole batches with their positions. Sets `damage` if it stops at invalid bytes.
pub(super) struct Scan<'a> {
    file: &'a File,
    position: usize,
    pub damage: Option<Damage>,
}

impl File {
    pub(super) fn scan(&self, position: usize) -> Scan<'_> {
        Scan { file: self, position, damage: None }
    }
}

impl<'a> Scan<'a> {
    /// Reads the next batch. Returns `Ok(None)` at the end of the file, or of the part of it that was loaded.
    fn read(&self) -> Result<Option<Batch<&'a [u8]>>, DamageKind> {
        let rest = self.file.bytes.get(self.position..).unwrap_or_default();
        // The result if the loaded bytes end within the next `size` bytes. A large file may be loaded only in part, so
        // the batch is damaged only if the file itself ends there too.
        let out_of_bytes = |size: u64| {
            let is_past_end = self.position as u64 + size > self.file.info.size;
            if is_past_end { Err(DamageKind::Incomplete) } else { Ok(None) }
        };
        if rest.is_empty() {
            return Ok(None);
        }

        let length = rest.get(LENGTH_POSITION..).and_then(<[u8]>::first_chunk);
        let (Some(length), Some(&magic)) = (length, rest.get(MAGIC_POSITION)) else {
            return out_of_bytes(RECORD_BATCH_OVERHEAD as u64);
        };
        // The length field does not count the base offset and itself, which together are the `LOG_OVERHEAD`.
        let size = i64::from(i32::from_be_bytes(*length)) + LOG_OVERHEAD as i64;
        let smallest_old_message = LOG_OVERHEAD as i64 + i64::from(MIN_RECORD_OVERHEAD);
        if magic < 2 && size >= smallest_old_message {
            return Err(DamageKind::OldFormat);
        }
        if magic as i8 != MAGIC_VALUE_V2 || size < RECORD_BATCH_OVERHEAD as i64 {
            return Err(DamageKind::InvalidHeader);
        }

        match rest.get(..size as usize) {
            Some(bytes) => Batch::new(bytes).map(Some).map_err(|_| DamageKind::InvalidHeader),
            None => out_of_bytes(size as u64),
        }
    }
}

impl<'a> Iterator for Scan<'a> {
    type Item = (usize, Batch<&'a [u8]>);

    fn next(&mut self) -> Option<Self::Item> {
        let position = self.position;
        let batch = match self.read() {
            Ok(batch) => batch?,
            Err(kind) => {
                self.damage = Some(Damage { position, kind });
                return None;
            }
        };

        self.position += batch.bytes().len();
        Some((position, batch))
    }
}

/// Calls `visit` with each record that can be read, until it breaks.
pub(super) fn visit_records(batch: &Batch<&[u8]>, visit: &mut dyn FnMut(Record<'_>) -> ControlFlow<()>) {
    if let Ok(bytes) = batch.decompressed_records(DECOMPRESSED_BYTES_MAX) {
        let _ = batch.records_in(&bytes).map_while(Result::ok).try_for_each(visit);
    }
}

impl Directory {
    /// The page that holds a byte position. A position after the last batch selects the file's last batches.
    pub fn page(&self, name: &str, position: usize, batches_per_page: NonZeroUsize) -> Option<SegmentPage> {
        let file = self.file(name)?;
        let batches_per_page = batches_per_page.get();
        let mut scan = file.scan(0);
        let batch_starts: Vec<usize> = scan.by_ref().map(|(start, _)| start).collect();
        let end_of_batches = scan.position;

        let skipped = if position < end_of_batches {
            let batch_index = batch_starts
                .partition_point(|start| *start <= position)
                .saturating_sub(1);
            let page_index = batch_index / batches_per_page;
            page_index * batches_per_page
        } else {
            batch_starts.len().saturating_sub(batches_per_page)
        };

        let page_start = batch_starts.get(skipped).copied().unwrap_or(0);
        Some(SegmentPage {
            batches: self.describe_batches(file, page_start, batches_per_page),
            total: batch_starts.len(),
            skipped,
            previous: skipped
                .checked_sub(1)
                .and_then(|index| batch_starts.get(index))
                .copied(),
            next: batch_starts.get(skipped.saturating_add(batches_per_page)).copied(),
            damage: scan.damage,
        })
    }

    /// Describes at most `count` batches of a file, from the one at the byte position `start` on.
    fn describe_batches(&self, file: &File, start: usize, count: usize) -> Vec<BatchInfo> {
        let offset_index = self.offset_index(file);
        let time_index = self.time_index(file);
        let batches = file.scan(start).take(count).map(|(position, batch)| BatchInfo {
            position,
            size: batch.bytes().len(),
            base_offset: js_safe(batch.base_offset()),
            last_offset: js_safe(batch.last_offset()),
            record_count: batch.record_count(),
            max_timestamp: js_safe(batch.max_timestamp()),
            is_crc_valid: batch.is_crc_valid(),
            commits: EndTransactionMarker::of(&batch).map(|marker| marker.committed),
            records: first_records(&batch),
            in_index: offset_index.iter().any(|entry| entry.position == position),
            in_time_index: time_index
                .iter()
                .any(|entry| (batch.base_offset()..=batch.last_offset()).contains(&entry.offset)),
        });
        batches.collect()
    }
}

fn first_records(batch: &Batch<&[u8]>) -> Vec<RecordInfo> {
    let mut records = Vec::new();
    if !batch.is_control_batch() {
        visit_records(batch, &mut |record| {
            let key = record.key.map(text_or_size);
            let value = record.value.map(text_or_size);
            records.push(RecordInfo { offset: js_safe(record.offset), key, value });
            if records.len() < RECORDS_MAX { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        });
    }
    records
}

/// A key or value as text. Binary data, such as that of internal topics, is shown by its size.
fn text_or_size(bytes: &[u8]) -> String {
    let text = display_text(bytes);
    let is_binary = as_text(bytes, bytes.len()).is_none() || text.chars().any(char::is_control);
    if is_binary { format!("{} B", bytes.len()) } else { text }
}
