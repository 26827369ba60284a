//! Prints a consumed record: by -f, by -K and -D, or as JSON.

use super::arguments::{Arguments, unescape};
use super::error;
use crate::kafka::tools::console::Step;
use crate::kafka::tools::console_consumer::timestamp_type;
use crate::protocol::node::{ConsumerRecord, FetchedBatch};

pub(crate) fn text(arguments: &Arguments, record: &ConsumerRecord) -> Step<Vec<u8>> {
    let shown = |bytes: Option<&[u8]>| match bytes.unwrap_or_default() {
        [] if arguments.has('Z') => b"NULL".to_vec(),
        bytes => bytes.to_vec(),
    };
    let key = record.key.as_deref();
    let value = record.value.as_deref();

    let Some(mut format) = arguments.value('f') else {
        let mut line = Vec::new();
        if let Some(key_delimiter) = arguments.bytes('K') {
            line.extend(shown(key));
            line.extend(key_delimiter);
        }
        line.extend(shown(value));
        line.extend(delimiter(arguments));
        return Ok(line);
    };

    let number = |number: i64| number.to_string().into_bytes();
    let size = |bytes: Option<&[u8]>| number(bytes.map_or(-1, |bytes| bytes.len() as i64));
    let mut out = Vec::new();
    while let Some((before, after)) = format.split_once('%') {
        let mut rest = after.chars();
        out.append(&mut unescape(before));
        out.append(&mut match rest.next() {
            Some('s') => shown(value),
            Some('S') => size(value),
            Some('k') => shown(key),
            Some('K') => size(key),
            Some('t') => record.partition.topic.clone().into_bytes(),
            Some('p') => number(record.partition.partition.into()),
            Some('o') => number(record.offset),
            Some('T') => number(record.timestamp),
            Some('h') => headers(record),
            Some('%') => vec![b'%'],
            Some(other) => return Err(error(format!("Unsupported formatter: %{other}"))),
            None => return Err(error("Empty formatter")),
        });
        format = rest.as_str();
    }

    out.append(&mut unescape(format));
    Ok(out)
}

fn headers(record: &ConsumerRecord) -> Vec<u8> {
    let mut out = Vec::new();
    for (name, value) in &record.headers {
        for part in [name.as_bytes(), b"=", value.as_deref().unwrap_or(b"NULL"), b","] {
            out.extend_from_slice(part);
        }
    }
    // The last header has no comma after it.
    out.pop();
    out
}

pub(crate) fn json(arguments: &Arguments, record: &ConsumerRecord, batches: &[FetchedBatch], broker: i32) -> Vec<u8> {
    let ConsumerRecord { partition, offset, timestamp, .. } = record;
    let kind = if timestamp_type(record, batches) == "CreateTime" { "create" } else { "logappend" };
    let mut json = format!(
        r#"{{"topic":"{}","partition":{},"offset":{offset},"tstype":"{kind}","ts":{timestamp},"broker":{broker}"#,
        partition.topic, partition.partition
    );

    for (index, (name, value)) in record.headers.iter().enumerate() {
        json += if index == 0 { r#","headers":["# } else { "," };
        json += &format!("{},{}", json_string(Some(name.as_bytes())), json_string(value.as_deref()));
    }
    if !record.headers.is_empty() {
        json.push(']');
    }

    let key = json_string(record.key.as_deref());
    let value = json_string(record.value.as_deref());
    [format!(r#"{json},"key":{key},"payload":{value}}}"#).into_bytes(), delimiter(arguments)].concat()
}

pub(crate) fn json_string(bytes: Option<&[u8]>) -> String {
    let Some(bytes) = bytes else { return "null".to_owned() };
    let mut json = String::from('"');
    for c in String::from_utf8_lossy(bytes).chars() {
        match c {
            '"' | '\\' | '\n' | '\r' | '\t' => json.extend(c.escape_default()),
            ..' ' => json += &format!("\\u{:04X}", u32::from(c)),
            _ => json.push(c),
        }
    }
    json + "\""
}

/// What ends a record.
pub(crate) fn delimiter(arguments: &Arguments) -> Vec<u8> {
    arguments.bytes('D').unwrap_or_else(|| vec![b'\n'])
}
