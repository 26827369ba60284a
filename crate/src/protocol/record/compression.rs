//! Compression of a batch's records: codec, level and estimated ratio (Kafka's `Compression` and `CompressionType`).

use std::borrow::Cow;

pub use crate::codecs::{Codec, Refused};

use super::records::RecordError;

/// The codec in a batch's attributes. Some values of its three bits are unassigned.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CompressionType {
    None,
    Packed(Codec),
    Unknown(u8),
}

impl CompressionType {
    pub(super) fn of_bits(bits: u8) -> CompressionType {
        if bits == 0 {
            return CompressionType::None;
        }
        let codec = Codec::ALL.into_iter().find(|codec| *codec as u8 == bits);
        codec.map_or(CompressionType::Unknown(bits), CompressionType::Packed)
    }

    /// The name that Kafka's tools print.
    pub fn name(self) -> &'static str {
        match self {
            CompressionType::None => "none",
            CompressionType::Packed(codec) => codec.name(),
            CompressionType::Unknown(_) => "unknown",
        }
    }
}

/// A codec, if any, and its level.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Compression {
    pub codec: Option<Codec>,
    pub level: i32,
}

impl Compression {
    pub const NONE: Compression = Compression { codec: None, level: 0 };

    /// The codec at its default level.
    pub fn of(codec: Codec) -> Compression {
        Compression { codec: Some(codec), level: codec.default_level() }
    }

    /// Looks up a codec by its `compression.type` name; `None` if there is none. `level` maps the codec's level config
    /// key to the configured value.
    pub fn named(name: &str, level: impl FnOnce(&str) -> Option<i32>) -> Option<Compression> {
        let codec = Codec::ALL.into_iter().find(|codec| codec.name() == name)?;
        Some(Compression { codec: Some(codec), level: level(codec.level_key()).unwrap_or(codec.default_level()) })
    }

    pub(super) fn bits(self) -> i16 {
        self.codec.map_or(0, |codec| codec as i16)
    }

    pub(super) fn compress<'a>(self, records: &'a [u8]) -> Cow<'a, [u8]> {
        match self.codec {
            None => Cow::Borrowed(records),
            Some(codec) => Cow::Owned(crate::codecs::compress(codec, self.level, records)),
        }
    }
}

pub(super) fn decompress(
    compression: CompressionType,
    compressed: &[u8],
    limit: usize,
) -> Result<Cow<'_, [u8]>, RecordError> {
    match compression {
        CompressionType::None => Ok(Cow::Borrowed(compressed)),
        CompressionType::Unknown(id) => Err(RecordError::UnknownCodec { id }),
        CompressionType::Packed(codec) => crate::codecs::decompress(codec, compressed, limit)
            .map(Cow::Owned)
            .map_err(|refused| RecordError::Packed { codec, refused }),
    }
}

/// The limit on a batch's decompressed size, given the limit on its compressed size. Kafka has none, although 1 MB of
/// zstd can expand to 32 GB. Real records rarely compress by more than 10:1, so this rejects only decompression bombs.
pub fn decompressed_bytes_max(batch_bytes_max: u64) -> usize {
    const RATIO_MAX: u64 = 64;
    /// Keeps small limits such as `max.message.bytes=2000` from rejecting highly compressible records.
    const BATCH_BYTES_MIN: u64 = 2 << 20;

    let bytes_max = batch_bytes_max.max(BATCH_BYTES_MIN).saturating_mul(RATIO_MAX);
    usize::try_from(bytes_max.min(i32::MAX as u64)).unwrap_or(0)
}

/// Compressed size divided by uncompressed size. Kafka's `float`, stored as its bits so that the state has no floats.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CompressionRatio(u32);

impl Default for CompressionRatio {
    fn default() -> CompressionRatio {
        CompressionRatio::ONE
    }
}

impl CompressionRatio {
    /// Uncompressed, or not known yet.
    pub const ONE: CompressionRatio = CompressionRatio(0x3f80_0000);
    /// `COMPRESSION_RATE_ESTIMATION_FACTOR`: estimates are five percent too high on purpose.
    const ESTIMATION_FACTOR: f32 = 1.05;
    /// The most that the estimate falls after a batch that compresses better (`CompressionRatioEstimator`).
    const IMPROVING_STEP: f32 = 0.005;
    /// The least that the estimate rises after a batch that compresses worse.
    const DETERIORATE_STEP: f32 = 0.05;

    pub fn of(compressed: usize, uncompressed: usize) -> CompressionRatio {
        CompressionRatio((compressed as f32 / uncompressed as f32).to_bits())
    }

    fn value(self) -> f32 {
        f32::from_bits(self.0)
    }

    /// The estimated compressed size of this many bytes.
    pub fn estimate(self, uncompressed: usize) -> usize {
        (uncompressed as f32 * self.value() * CompressionRatio::ESTIMATION_FACTOR) as usize
    }

    /// The estimate after a batch with the `observed` ratio. It rises quickly and falls slowly.
    #[must_use]
    pub fn updated(self, observed: CompressionRatio) -> CompressionRatio {
        let current = self.value();
        let observed = observed.value();
        let next = if observed > current {
            (current + CompressionRatio::DETERIORATE_STEP).max(observed)
        } else {
            (current - CompressionRatio::IMPROVING_STEP).max(observed)
        };
        CompressionRatio(next.to_bits())
    }

    /// The larger of this ratio and 1. An estimate is reset to it when the broker rejects a batch as too large.
    #[must_use]
    pub fn at_least_one(self) -> CompressionRatio {
        CompressionRatio(self.value().max(1.0).to_bits())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_estimate_falls_by_half_a_percent_and_rises_at_once() {
        let quarter = CompressionRatio::of(25, 100);
        let mut estimate = CompressionRatio::ONE;
        assert_eq!(estimate.estimate(1000), 1050);
        for _ in 0..10 {
            estimate = estimate.updated(quarter);
        }
        assert_eq!(estimate.estimate(1000), 997, "1 less ten times 0.005, times 1.05");
        assert_eq!(quarter.updated(CompressionRatio::of(26, 100)), CompressionRatio::of(30, 100));
        assert_eq!(quarter.updated(CompressionRatio::of(2, 1)), CompressionRatio::of(2, 1));
        assert_eq!(quarter.at_least_one(), CompressionRatio::ONE);
        assert_eq!(CompressionRatio::of(5, 4).at_least_one(), CompressionRatio::of(5, 4));
    }

    #[test]
    fn the_bits_of_the_attributes_name_the_codecs() {
        let names: Vec<&str> = (0..8).map(|bits| CompressionType::of_bits(bits).name()).collect();
        assert_eq!(names, ["none", "gzip", "snappy", "lz4", "zstd", "unknown", "unknown", "unknown"]);
    }
}
