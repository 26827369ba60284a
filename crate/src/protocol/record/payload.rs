//! How a key, a value or a header's value is shown. Kafka does not store its type, so that is guessed from the bytes.

use std::fmt::Write;

use serde::Serialize;

/// The magic byte 0 and a schema id, in the wire format of Confluent's Schema Registry.
const SCHEMA_PREFIX_BYTES: usize = 5;
/// Registries count up from 1. A larger number is more likely other data.
const SCHEMA_ID_MAX: u32 = 1 << 24;
/// Eight bytes are shown as an integer if its magnitude is below this, as that of a timestamp in microseconds is.
/// Otherwise they are tried as a double.
const INTEGER_MAX: u64 = 1 << 56;
/// Outside this range, a double is more likely other data.
const DOUBLE_MAGNITUDES: std::ops::Range<f64> = 1e-9..1e15;

/// Keys and values are cut to this many characters.
const TEXT_CHARS_MAX: usize = 40;
/// Enough bytes for one character more than is shown, at up to four bytes each in UTF-8.
const TEXT_BYTES_MAX: usize = 4 * (TEXT_CHARS_MAX + 1);
/// The limit for a JSON object is higher, because such values often differ only in a later field.
const JSON_BYTES_MAX: usize = 160;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum PayloadFormat {
    Text,
    /// Big-endian, as Kafka's serializers write them; likewise the next two.
    Int32,
    Int64,
    Double,
    Hex,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct Payload {
    pub format: PayloadFormat,
    /// The bytes after the schema id, as text.
    pub text: String,
    /// What comes before the text on one line: a schema id, as in `#7 0x0c6f`, or nothing.
    pub prefix: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub schema_id: Option<u32>,
    pub bytes: usize,
    /// Whether `text` has only the first bytes.
    pub is_cut: bool,
}

/// The first `bytes_max` bytes as text, if they are UTF-8 whose only ASCII control characters are tab, line feed,
/// carriage return and escape.
pub(crate) fn as_text(bytes: &[u8], bytes_max: usize) -> Option<&str> {
    let start = &bytes[..bytes.len().min(bytes_max)];
    let text = match std::str::from_utf8(start) {
        Ok(text) => text,
        // The limit has cut a character in two.
        Err(error) if error.error_len().is_none() && start.len() < bytes.len() => {
            std::str::from_utf8(&start[..error.valid_up_to()]).ok()?
        }
        Err(_) => return None,
    };

    text.bytes()
        .all(|byte| !byte.is_ascii_control() || b"\t\n\r\x1b".contains(&byte))
        .then_some(text)
}

/// Reads four bytes as an `int`, and eight as a `long` or a `double` if the result is plausible.
fn as_number(bytes: &[u8]) -> Option<(PayloadFormat, String)> {
    if let Ok(bytes) = bytes.try_into() {
        return Some((PayloadFormat::Int32, i32::from_be_bytes(bytes).to_string()));
    }

    let bytes = bytes.try_into().ok()?;
    let integer = i64::from_be_bytes(bytes);
    let double = f64::from_be_bytes(bytes);
    if integer.unsigned_abs() < INTEGER_MAX {
        return Some((PayloadFormat::Int64, integer.to_string()));
    }
    DOUBLE_MAGNITUDES
        .contains(&double.abs())
        .then(|| (PayloadFormat::Double, double.to_string()))
}

fn schema_id(bytes: &[u8]) -> Option<u32> {
    let [0, id @ ..] = *bytes.first_chunk::<SCHEMA_PREFIX_BYTES>()? else { return None };
    let id = u32::from_be_bytes(id);
    (1..SCHEMA_ID_MAX).contains(&id).then_some(id)
}

impl Payload {
    /// Guesses the format of `bytes`. The text stands for at most `bytes_max` of them.
    pub(crate) fn new(bytes: &[u8], bytes_max: usize) -> Payload {
        // Four or eight bytes are shown as a number only if they are not text, as `abcd` is.
        if let Some((format, text)) = as_number(bytes)
            && as_text(bytes, bytes_max).is_none()
        {
            return Payload { format, text, prefix: String::new(), schema_id: None, bytes: bytes.len(), is_cut: false };
        }

        let schema_id = schema_id(bytes);
        let body = if schema_id.is_some() { &bytes[SCHEMA_PREFIX_BYTES..] } else { bytes };
        let (format, text) = match as_text(body, bytes_max) {
            Some(text) => (PayloadFormat::Text, text.to_owned()),
            None => {
                let mut hex = String::from("0x");
                for byte in body.iter().take(bytes_max) {
                    _ = write!(hex, "{byte:02x}");
                }
                (PayloadFormat::Hex, hex)
            }
        };

        let prefix = schema_id.map(|id| format!("#{id} ")).unwrap_or_default();
        Payload { format, text, prefix, schema_id, bytes: bytes.len(), is_cut: body.len() > bytes_max }
    }

    pub(crate) fn into_label(mut self) -> String {
        self.text.insert_str(0, &self.prefix);
        self.text
    }
}

/// A key or value as short text for display. Binary data is shown as a number or in hex, and long text is cut. The dots
/// with which a script pads a value to a given size (`v1......`) are removed.
pub(crate) fn display_text(bytes: &[u8]) -> String {
    let padding = bytes.iter().rev().take_while(|byte| **byte == b'.').count();
    // A single dot is kept, because it may end a sentence. So is a value that has only dots.
    let is_padded = padding > 1 && padding < bytes.len();
    // In binary data, a trailing byte that equals a dot is not padding.
    let is_text = as_text(bytes, TEXT_BYTES_MAX).is_some();
    let end = if is_padded && is_text { bytes.len() - padding } else { bytes.len() };
    let text = Payload::new(&bytes[..end], TEXT_BYTES_MAX).into_label();

    if text.chars().count() <= TEXT_CHARS_MAX {
        return text;
    }
    text.chars().take(TEXT_CHARS_MAX - 1).chain(['…']).collect()
}

/// A record's value for the picture. It is the [`display_text`], except that more of a JSON object is shown.
pub(crate) fn value_text(bytes: &[u8]) -> String {
    let is_padded = bytes.ends_with(b"..");
    match as_text(bytes, JSON_BYTES_MAX).filter(|text| text.starts_with('{') && !is_padded) {
        Some(text) if text.len() < bytes.len() => format!("{text}…"),
        Some(text) => text.to_owned(),
        None => display_text(bytes),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bytes_are_shown_as_text_a_number_or_hex() {
        let label = |bytes: &[u8]| Payload::new(bytes, 7).into_label();
        assert_eq!(label("茶\n".as_bytes()), "茶\n");
        assert_eq!(label("茶茶茶".as_bytes()), "茶茶");
        assert_eq!(label(&(-2_i32).to_be_bytes()), "-2");
        assert_eq!(label(&1_767_225_600_000_i64.to_be_bytes()), "1767225600000");
        assert_eq!(label(&19.99_f64.to_be_bytes()), "19.99");
        assert_eq!(label(b"\0\0\0\0\x07\x06tea"), "#7 0x06746561");
        assert_eq!(label(b"\0\0\0\0\x07{}"), "#7 {}");
        assert_eq!(label(&[0; 9]), "0x00000000000000");
    }
}
