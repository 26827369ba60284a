//! Decompresses and decodes the records of a batch, so that their keys and values can be shown.

use bytes::Bytes;

use crate::protocol::record::{Batch, Record};

/// The most that one batch is decompressed to.
const DECOMPRESSED_BYTES_MAX: usize = 64 << 20;

pub(crate) struct DecodedRecord {
    pub offset: i64,
    pub key: Option<Bytes>,
    pub value: Option<Bytes>,
}

/// Visits the records of a batch, unless it is a control batch or cannot be read.
pub(crate) fn visit_records(batch: &Batch<Bytes>, visit: &mut dyn FnMut(Record<'_>)) {
    if !batch.is_control_batch()
        && let Ok(bytes) = batch.decompressed_records(DECOMPRESSED_BYTES_MAX)
    {
        batch.records_in(&bytes).map_while(Result::ok).for_each(visit);
    }
}

/// The records that [`visit_records`] visits.
pub(crate) fn decode(batch: &Batch<Bytes>) -> Vec<DecodedRecord> {
    let mut records = Vec::new();
    let copy = Bytes::copy_from_slice;
    visit_records(batch, &mut |record| {
        records.push(DecodedRecord { offset: record.offset, key: record.key.map(copy), value: record.value.map(copy) })
    });
    records
}
