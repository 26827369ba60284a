//! The codecs' names and errors. They are in a file of their own because the page's main wasm module includes them, but
//! loads the codecs themselves on demand.

/// A codec, by its number in a batch's attributes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Codec {
    Gzip = 1,
    Snappy = 2,
    Lz4 = 3,
    Zstd = 4,
}

impl Codec {
    pub const ALL: [Codec; 4] = [Codec::Gzip, Codec::Snappy, Codec::Lz4, Codec::Zstd];

    /// The codec's name in `compression.type`.
    pub fn name(self) -> &'static str {
        match self {
            Codec::Gzip => "gzip",
            Codec::Snappy => "snappy",
            Codec::Lz4 => "lz4",
            Codec::Zstd => "zstd",
        }
    }

    /// The config key for the codec's level. Empty for Snappy, which has no levels.
    pub fn level_key(self) -> &'static str {
        match self {
            Codec::Gzip => "compression.gzip.level",
            Codec::Snappy => "",
            Codec::Lz4 => "compression.lz4.level",
            Codec::Zstd => "compression.zstd.level",
        }
    }

    /// The default of the level config.
    pub fn default_level(self) -> i32 {
        match self {
            Codec::Gzip => -1,
            Codec::Snappy => 0,
            Codec::Lz4 => 9,
            Codec::Zstd => 3,
        }
    }
}

/// Why bytes could not be decompressed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Refused {
    /// The input is not valid for the codec.
    Corrupt,
    /// The input ends before the stream does. As in Kafka, only gzip distinguishes this from corruption.
    Truncated,
    /// The output would exceed the limit.
    TooLarge,
}
