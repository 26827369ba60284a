//! Produce requests with explicit, possibly invalid field values, and their results. They let a user trigger each of a
//! broker's checks. Kafka's own producer never sends most of them.

use serde::{Deserialize, Serialize};

use super::TopicPartition;

/// One batch for one partition. Fields not listed in `fields` have the values that a producer would write.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RawProduce {
    pub partition: TopicPartition,
    pub fields: Vec<(RawField, i64)>,
}

impl RawProduce {
    /// The value given for a field. If it is listed more than once, the last value is used.
    pub fn get(&self, field: RawField) -> Option<i64> {
        self.fields
            .iter()
            .rev()
            .find(|(given, _)| *given == field)
            .map(|(_, value)| *value)
    }
}

/// The result of a [`RawProduce`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub enum RawResponse {
    Answered {
        error_code: i16,
        /// The offset of the batch, which is −1 with most errors.
        base_offset: i64,
        /// The number of per-record errors in the response.
        record_errors: u32,
    },
    /// The node closed the connection without responding.
    Closed,
    /// There was no response, because of acks=0 or because `request.timeout.ms` expired.
    Silent,
}

/// A field of the request or of its batch that a script can set. See [`RawField::ALL`] for the accepted values.
///
/// Most values overwrite the field of the same name in the request, or in the header of a valid batch.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum RawField {
    Version,
    Acks,
    Partition,
    /// The producer id.
    Pid,
    /// The producer epoch.
    Epoch,
    /// The base sequence.
    Sequence,
    /// How many records the batch really has.
    Count,
    BaseOffset,
    /// A number to add to the batch's length field.
    LengthPlus,
    LeaderEpoch,
    Magic,
    /// Whether the checksum is right or wrong.
    Crc,
    Attributes,
    LastOffsetDelta,
    /// The number of records that the batch's header declares.
    RecordsCount,
    MaxTimestamp,
    /// The timestamp of every record.
    Timestamp,
    /// How far the records' timestamp is ahead of the client's clock. `Timestamp` takes precedence.
    AheadMs,
    /// Whether the records have a key.
    Key,
    /// The size in bytes to which a batch of one record is padded.
    Size,
    /// What the partition's `records` field holds: the batch, or a malformed variant of it.
    Records,
}

/// The values of [`RawField::Records`].
pub(crate) mod records {
    pub(crate) const BATCH: i64 = 0;
    pub(crate) const NULL: i64 = 1;
    pub(crate) const NONE: i64 = 2;
    pub(crate) const TWICE: i64 = 3;
    pub(crate) const CUT: i64 = 4;
    pub(crate) const RUBBISH_BEHIND: i64 = 5;
}

/// The largest batch size that can be requested. It exceeds all default broker limits.
const SIZE_MAX: i64 = 4 * 1024 * 1024;
const COUNT_MAX: i64 = 10_000;

/// The values that a field accepts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RawDomain {
    /// An inclusive range.
    Number(i64, i64),
    /// One of these keywords. The value is its index.
    Words(&'static [&'static str]),
}

const INT8: RawDomain = RawDomain::Number(i8::MIN as i64, i8::MAX as i64);
const INT16: RawDomain = RawDomain::Number(i16::MIN as i64, i16::MAX as i64);
const INT32: RawDomain = RawDomain::Number(i32::MIN as i64, i32::MAX as i64);
const INT64: RawDomain = RawDomain::Number(i64::MIN, i64::MAX);

impl RawField {
    /// Every field, with its name in programs and the values that it accepts.
    pub const ALL: [(&'static str, RawField, RawDomain); 21] = [
        ("version", RawField::Version, RawDomain::Number(0, i16::MAX as i64)),
        ("acks", RawField::Acks, INT16),
        ("partition", RawField::Partition, INT32),
        ("pid", RawField::Pid, INT64),
        ("epoch", RawField::Epoch, INT16),
        ("sequence", RawField::Sequence, INT32),
        ("count", RawField::Count, RawDomain::Number(0, COUNT_MAX)),
        ("base_offset", RawField::BaseOffset, INT64),
        ("length_plus", RawField::LengthPlus, INT16),
        ("leader_epoch", RawField::LeaderEpoch, INT32),
        ("magic", RawField::Magic, INT8),
        ("crc", RawField::Crc, RawDomain::Words(&["right", "wrong"])),
        ("attributes", RawField::Attributes, INT16),
        ("last_offset_delta", RawField::LastOffsetDelta, INT32),
        ("records_count", RawField::RecordsCount, INT32),
        ("max_timestamp", RawField::MaxTimestamp, INT64),
        ("timestamp", RawField::Timestamp, INT64),
        ("ahead_ms", RawField::AheadMs, INT64),
        ("key", RawField::Key, RawDomain::Words(&["some", "none"])),
        ("size", RawField::Size, RawDomain::Number(0, SIZE_MAX)),
        ("records", RawField::Records, RawDomain::Words(&["batch", "null", "none", "twice", "cut", "rubbish_behind"])),
    ];

    /// The field's name in programs and the values that it accepts.
    pub fn spelling(self) -> (&'static str, RawDomain) {
        let found = RawField::ALL.iter().find(|(_, field, _)| *field == self);
        found.map_or(("", INT64), |(name, _, domain)| (name, *domain))
    }
}
