//! Turns a line of input into a record (LineMessageReader).

use bytes::Bytes;

use crate::basics::message::message;
use crate::basics::spelling::nearest_within;
use crate::kafka::tools::console::{Console, Properties, Step, is_true};
use crate::protocol::node::{Exception, ProducerRecord};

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
pub(crate) struct LineReader {
    pub topic: String,
    /// What ends the key. There is none unless `parse.key` is set.
    key_separator: Option<String>,
    /// What ends the headers. There is none unless `parse.headers` is set.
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

/// A property whose value separates parts of a line.
struct Separator {
    name: &'static str,
    value: String,
}

impl Separator {
    fn take(properties: &mut Properties, name: &'static str, default: &str) -> Separator {
        Separator { name, value: properties.remove(name).unwrap_or_else(|| default.to_owned()) }
    }

    fn check_differs_from(&self, other: &Separator) -> Result<(), Exception> {
        if self.value == other.value {
            return Err(error(format!("{} and {} may not be equal", self.name, other.name)));
        }
        Ok(())
    }
}

impl LineReader {
    pub(crate) fn new(topic: &str, mut properties: Properties, console: &mut Console) -> Step<LineReader> {
        let mut take_switch = |name: &str| properties.remove(name).is_some_and(|value| is_true(&value));
        let parse_key = take_switch("parse.key");
        let parse_headers = take_switch("parse.headers");
        let ignore_error = take_switch("ignore.error");

        let null_marker = properties.remove("null.marker");
        let key_separator = Separator::take(&mut properties, "key.separator", "\t");
        let headers_delimiter = Separator::take(&mut properties, "headers.delimiter", "\t");
        let headers_separator = Separator::take(&mut properties, "headers.separator", ",");
        let headers_key_separator = Separator::take(&mut properties, "headers.key.separator", ":");

        for name in properties.keys() {
            let nearest = nearest_within(name, READER_PROPERTIES, 2);
            console.hint(message!("tool-not-reader-property", name).suggesting(name, nearest));
        }

        headers_delimiter.check_differs_from(&headers_separator)?;
        headers_delimiter.check_differs_from(&headers_key_separator)?;
        headers_separator.check_differs_from(&headers_key_separator)?;
        for separator in [&key_separator, &headers_delimiter, &headers_separator, &headers_key_separator] {
            if null_marker.as_ref() == Some(&separator.value) {
                return Err(error(format!("null.marker and {} may not be equal", separator.name)).into());
            }
        }

        Ok(LineReader {
            topic: topic.to_owned(),
            key_separator: parse_key.then_some(key_separator.value),
            headers_delimiter: parse_headers.then_some(headers_delimiter.value),
            headers_separator: headers_separator.value,
            headers_key_separator: headers_key_separator.value,
            null_marker,
            ignore_error,
            line_number: 0,
        })
    }

    /// Parses a line such as `h1:v1,h2:v2<TAB>key<TAB>value`. It has headers and a key only if their parsing is
    /// enabled.
    pub(crate) fn read(&mut self, line: &[u8]) -> Result<ProducerRecord, Exception> {
        self.line_number += 1;
        let line = String::from_utf8_lossy(line);

        let (headers, rest) = self.split_field(&line, self.headers_delimiter.as_deref(), "headers delimiter", &line)?;
        let (key, value) = self.split_field(rest, self.key_separator.as_deref(), "key separator", &line)?;

        Ok(ProducerRecord {
            topic: self.topic.clone(),
            key: key.and_then(|key| self.bytes(key)),
            value: self.bytes(value),
            headers: self.headers(headers)?,
            ..ProducerRecord::default()
        })
    }

    /// Splits `text` into the field before `delimiter` and the rest. Without a delimiter, there is no such field.
    /// `delimiter_name` and the whole `line` are for the error message.
    fn split_field<'a>(
        &self,
        text: &'a str,
        delimiter: Option<&str>,
        delimiter_name: &str,
        line: &str,
    ) -> Result<(Option<&'a str>, &'a str), Exception> {
        let Some(delimiter) = delimiter else { return Ok((None, text)) };
        match text.split_once(delimiter) {
            Some((field, rest)) => Ok((Some(field), rest)),
            None if self.ignore_error => Ok((None, text)),
            None => Err(error(format!("No {delimiter_name} found on line number {}: '{line}'", self.line_number))),
        }
    }

    fn headers(&self, field: Option<&str>) -> Result<Vec<(String, Option<Bytes>)>, Exception> {
        let Some(field) = field.filter(|field| !self.is_null(field)) else { return Ok(Vec::new()) };
        field
            .split_terminator(&self.headers_separator)
            .map(|pair| self.header(pair))
            .collect()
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
