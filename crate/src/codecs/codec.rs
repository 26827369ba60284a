//! The codecs' names and errors. The page's engine has these without the codecs themselves.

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

    /// As `compression.type` spells it.
    pub fn name(self) -> &'static str {
        match self {
            Codec::Gzip => "gzip",
            Codec::Snappy => "snappy",
            Codec::Lz4 => "lz4",
            Codec::Zstd => "zstd",
        }
    }

    /// The key that sets its level. Snappy has no levels, and no such key.
    pub fn level_key(self) -> &'static str {
        match self {
            Codec::Gzip => "compression.gzip.level",
            Codec::Snappy => "",
            Codec::Lz4 => "compression.lz4.level",
            Codec::Zstd => "compression.zstd.level",
        }
    }

    /// What that key is if nobody sets it.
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
    /// They are not what the codec makes.
    Corrupt,
    /// They end before the stream does. Told apart for gzip alone, as Kafka does.
    Truncated,
    /// They decompress to more than the limit.
    TooLarge,
}
