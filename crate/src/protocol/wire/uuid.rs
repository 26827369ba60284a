//! Topic, directory and incarnation ids.

use std::cmp::Ordering;
use std::fmt;
use std::str::FromStr;

use base64::display::Base64Display;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use base64::{Engine, alphabet};

/// 16 bytes; as text 22 characters of URL-safe base64 without padding, as `org.apache.kafka.common.Uuid`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Default, serde::Serialize, serde::Deserialize)]
pub struct Uuid(pub [u8; 16]);

/// The order of the bytes, without a call of `memcmp`, which is slow in wasm.
impl Ord for Uuid {
    fn cmp(&self, other: &Uuid) -> Ordering {
        u128::from_be_bytes(self.0).cmp(&u128::from_be_bytes(other.0))
    }
}

impl PartialOrd for Uuid {
    fn partial_cmp(&self, other: &Uuid) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// Like Java's decoder, this accepts padding and ignores the unused bits of the last character.
const BASE64: GeneralPurpose = GeneralPurpose::new(
    &alphabet::URL_SAFE,
    GeneralPurposeConfig::new()
        .with_encode_padding(false)
        .with_decode_padding_mode(DecodePaddingMode::Indifferent)
        .with_decode_allow_trailing_bits(true),
);

impl Uuid {
    /// Stands for "no id" wherever an id may be missing.
    pub const ZERO: Uuid = Uuid([0; 16]);
    /// The topic id of `__cluster_metadata`.
    pub const METADATA_TOPIC: Uuid = Uuid([0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1]);

    pub fn is_zero(&self) -> bool {
        *self == Uuid::ZERO
    }

    /// Makes a version 4 UUID from 16 random bytes. Returns `None` if its text would start with `-`. Kafka regenerates
    /// such ids because a command line would parse them as options.
    pub fn from_random(mut bytes: [u8; 16]) -> Option<Uuid> {
        // The version and variant bits of RFC 4122.
        bytes[6] = bytes[6] & 0x0f | 0x40;
        bytes[8] = bytes[8] & 0x3f | 0x80;

        // The first character encodes six bits, and 62 is `-` in URL-safe base64.
        let leads_with_dash = bytes[0] >> 2 == 62;
        (!leads_with_dash).then_some(Uuid(bytes))
    }
}

impl fmt::Display for Uuid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", Base64Display::new(&self.0, &BASE64))
    }
}

impl fmt::Debug for Uuid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// The text is not 22 characters of URL-safe base64.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NotAUuid;

impl FromStr for Uuid {
    type Err = NotAUuid;
    fn from_str(text: &str) -> Result<Uuid, NotAUuid> {
        let bytes = BASE64.decode(text).map_err(|_| NotAUuid)?;
        bytes.try_into().map(Uuid).map_err(|_| NotAUuid)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_kafkas_base64() {
        let id = Uuid([0xf4, 0x2d, 0xc5, 0xcc, 0x50, 0x33, 0x4b, 0x6d, 0xbe, 0x9d, 0x4d, 0x8e, 0x43, 0xa6, 0x30, 0xdf]);
        assert_eq!(id.to_string(), "9C3FzFAzS22-nU2OQ6Yw3w");
        assert_eq!("9C3FzFAzS22-nU2OQ6Yw3w".parse(), Ok(id));
        assert_eq!(Uuid::METADATA_TOPIC.to_string(), "AAAAAAAAAAAAAAAAAAAAAQ");
        assert_eq!("short".parse::<Uuid>(), Err(NotAUuid));
        assert_eq!("AAAAAAAAAAAAAAAAAAAA*Q".parse::<Uuid>(), Err(NotAUuid));
    }

    #[test]
    fn a_random_id_never_begins_with_a_dash() {
        assert_eq!(Uuid::from_random([0xf8; 16]), None);
        let id = Uuid::from_random([0; 16]).map(|id| id.to_string());
        assert_eq!(id.as_deref(), Some("AAAAAAAAQACAAAAAAAAAAA"));
    }
}
