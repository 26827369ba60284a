//! Turns a line of input into a record (LineMessageReader).

use bytes::Bytes;

use crate::message::message;
use crate::node::{Exception, ProducerRecord};
use crate::spelling::nearest_within;
use crate::tools::console::{Console, Properties, Step, is_true};

pub(crate) const READER_PROPERTIES: [&str; 8] = [
    "parse.key",
    "parse.headers",
    "ignore.error",
    "null.marker",
    "key.separator",
    "headers.delimiter",
    "headers.separator",
    "headers.key.separator",
];

#[derive(Debug, Clone)]
pub struct LineReader {
    pub topic: String,
    /// `None` unless `parse.key` is set.
    key_separator: Option<String>,
    /// `None` unless `parse.headers` is set.
    headers_delimiter: Option<String>,
    headers_separator: String,
    headers_key_separator: String,
    null_marker: Option<String>,
    ignore_error: bool,
    line_number: u64,
}

fn error(message: String) -> Exception {
    Exception::new("KafkaException", message)
}

impl LineReader {
    pub fn new(topic: &str, mut properties: Properties, console: &mut Console) -> Step<LineReader> {
        let [switches @ .., null_marker, key, headers_end, headers, headers_key] = READER_PROPERTIES;
        let [parse_key, parse_headers, ignore_error] =
            switches.map(|name| properties.remove(name).is_some_and(|value| is_true(&value)));
        let null_marker = properties.remove(null_marker);
        let separators = [(key, "\t"), (headers_end, "\t"), (headers, ","), (headers_key, ":")]
            .map(|(name, default)| (name, properties.remove(name).unwrap_or_else(|| default.to_owned())));
        for name in properties.keys() {
            let nearest = nearest_within(name, READER_PROPERTIES, 2);
            console.hint(message!("tool-not-reader-property", name).suggesting(name, nearest));
        }
        for (first, second) in [(1, 2), (1, 3), (2, 3)].map(|(first, second)| (&separators[first], &separators[second]))
        {
            if first.1 == second.1 {
                return Err(error(format!("{} and {} may not be equal", first.0, second.0)).into());
            }
        }
        if let Some((name, _)) = separators
            .iter()
            .find(|(_, separator)| Some(separator) == null_marker.as_ref())
        {
            return Err(error(format!("null.marker and {name} may not be equal")).into());
        }
        let [key_separator, headers_delimiter, headers_separator, headers_key_separator] =
            separators.map(|(_, value)| value);
        Ok(LineReader {
            topic: topic.to_owned(),
            key_separator: parse_key.then_some(key_separator),
            headers_delimiter: parse_headers.then_some(headers_delimiter),
            headers_separator,
            headers_key_separator,
            null_marker,
            ignore_error,
            line_number: 0,
        })
    }

    pub fn read(&mut self, line: &[u8]) -> Result<ProducerRecord, Exception> {
        self.line_number += 1;
        let line = String::from_utf8_lossy(line);
        let mut rest = &*line;
        let mut field = |end: &Option<String>, name: &str| match end.as_deref().map(|end| rest.split_once(end)) {
            Some(Some((field, after))) => {
                rest = after;
                Ok(Some(field))
            }
            Some(None) if !self.ignore_error => {
                Err(error(format!("No {name} found on line number {}: '{line}'", self.line_number)))
            }
            _ => Ok(None),
        };
        let headers = field(&self.headers_delimiter, "headers delimiter")?.filter(|headers| !self.is_null(headers));
        let key = field(&self.key_separator, "key separator")?;
        let headers = headers
            .into_iter()
            .flat_map(|headers| headers.split_terminator(&self.headers_separator));
        Ok(ProducerRecord {
            topic: self.topic.clone(),
            key: key.and_then(|key| self.bytes(key)),
            value: self.bytes(rest),
            headers: headers.map(|pair| self.header(pair)).collect::<Result<_, _>>()?,
            ..ProducerRecord::default()
        })
    }

    fn header(&self, pair: &str) -> Result<(String, Option<Bytes>), Exception> {
        match pair.split_once(&self.headers_key_separator) {
            Some((key, _)) if self.is_null(key) => {
                Err(error(format!("Header keys should not be equal to the null marker '{key}' as they can't be null")))
            }
            Some((key, value)) => Ok((key.to_owned(), self.bytes(value))),
            None if self.ignore_error => Ok((pair.to_owned(), None)),
            None => Err(error(format!(
                "No header key separator found in pair '{pair}' on line number {}",
                self.line_number
            ))),
        }
    }

    fn is_null(&self, text: &str) -> bool {
        self.null_marker.as_deref() == Some(text)
    }

    fn bytes(&self, text: &str) -> Option<Bytes> {
        (!self.is_null(text)).then(|| Bytes::copy_from_slice(text.as_bytes()))
    }
}
