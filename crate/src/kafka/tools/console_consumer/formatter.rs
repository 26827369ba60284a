//! Formats a record for stdout (DefaultMessageFormatter).

use bytes::Bytes;

use super::coordinator_records::CoordinatorRecords;
use crate::basics::message::{Message, message};
use crate::kafka::tools::console::{Console, Invocation, Properties, Step, is_true};
use crate::kafka::tools::record_types::{Coordinator, GROUP_METADATA};
use crate::protocol::node::{ConsumerRecord, Exception, FetchedBatch};
use crate::protocol::record::{Batch, TimestampType};

const PACKAGE: &str = "org.apache.kafka.tools.consumer";
const SHARE_STATE_FORMATTER: &str = "ShareGroupStateMessageFormatter";

/// A record with what its poll says about it.
#[derive(Clone, Copy)]
pub(crate) struct Delivery<'a> {
    pub record: &'a ConsumerRecord,
    pub batches: &'a [FetchedBatch],
    /// How often the record has been delivered. Only a share group counts that.
    pub count: Option<i16>,
}

#[derive(Debug, Clone)]
pub(crate) enum Formatter {
    Default(Box<DefaultFormatter>),
    Coordinator(CoordinatorRecords),
    NoOp,
}

impl Formatter {
    pub(crate) fn new(invocation: &Invocation, console: &mut Console) -> Step<Formatter> {
        let mut properties = invocation.properties(&["formatter-config"], &["formatter-property", "property"])?;
        for (flag, key) in [("key-deserializer", "key.deserializer"), ("value-deserializer", "value.deserializer")] {
            if let Some(class) = invocation.options.value(flag) {
                properties.entry(key.into()).or_insert_with(|| class.into());
            }
        }

        let class = invocation.options.value("formatter");
        let name = class
            .and_then(|class| class.rsplit(['.', '$']).next())
            .unwrap_or("DefaultMessageFormatter");

        // The ranges are the IDs of the record types that each of Kafka's formatters prints.
        let records = |coordinator, types| Formatter::Coordinator(CoordinatorRecords(coordinator, types));
        let formatter = match name {
            "DefaultMessageFormatter" => Formatter::Default(Box::new(DefaultFormatter::new(properties, console)?)),
            "OffsetsMessageFormatter" => records(Coordinator::Group, 0..=1),
            "GroupMetadataMessageFormatter" => records(Coordinator::Group, GROUP_METADATA..=GROUP_METADATA),
            "ShareGroupMessageFormatter" => records(Coordinator::Group, 10..=15),
            "TransactionLogMessageFormatter" => records(Coordinator::Transaction, 0..=0),
            SHARE_STATE_FORMATTER => records(Coordinator::Share, 0..=1),
            "NoOpMessageFormatter" => Formatter::NoOp,
            _ => return Err(message!("tool-unsupported-formatter", class = class.unwrap_or(name)).into()),
        };

        // The formatter was chosen by its simple name. A class in another package, as in older tutorials, is refused.
        let subpackage = if name == SHARE_STATE_FORMATTER { ".group.share" } else { "" };
        let current = format!("{PACKAGE}{subpackage}.{name}");
        match class.filter(|class| *class != current) {
            Some(class) => Err(message!("tool-renamed-class", class, current).into()),
            None => Ok(formatter),
        }
    }

    /// Whether it prints a record whose key and value are text.
    pub(crate) fn reads_text(&self) -> bool {
        let Formatter::Default(formatter) = self else { return false };
        let is_integer = |deserializer| matches!(deserializer, Deserializer::Integer { .. });
        !is_integer(formatter.key) && !is_integer(formatter.value)
    }

    pub(crate) fn write(&self, delivery: Delivery<'_>, out: &mut Vec<u8>) -> Result<(), Exception> {
        match self {
            Formatter::Default(formatter) => formatter.write(delivery, out),
            Formatter::Coordinator(records) => records.write(delivery.record, out),
            Formatter::NoOp => Ok(()),
        }
    }
}

#[derive(Debug, Clone, Copy)]
enum Column {
    Timestamp,
    Partition,
    Offset,
    Delivery,
    Epoch,
    Headers,
    Key,
    Value,
}

const COLUMNS: [(&str, Column); 8] = [
    ("print.timestamp", Column::Timestamp),
    ("print.partition", Column::Partition),
    ("print.offset", Column::Offset),
    ("print.delivery", Column::Delivery),
    ("print.epoch", Column::Epoch),
    ("print.headers", Column::Headers),
    ("print.key", Column::Key),
    ("print.value", Column::Value),
];

#[derive(Debug, Clone, Copy)]
enum Deserializer {
    Raw,
    String,
    /// A big-endian integer.
    Integer {
        class: &'static str,
        size: usize,
    },
}

impl Deserializer {
    fn new(class: Option<String>) -> Result<Deserializer, Message> {
        let Some(class) = class else { return Ok(Deserializer::Raw) };
        let name = class
            .strip_prefix("org.apache.kafka.common.serialization.")
            .unwrap_or_default();

        let integers = [("ShortDeserializer", 2), ("IntegerDeserializer", 4), ("LongDeserializer", 8)];
        match integers.into_iter().find(|(class, _)| *class == name) {
            Some((class, size)) => Ok(Deserializer::Integer { class, size }),
            None if name == "StringDeserializer" => Ok(Deserializer::String),
            // Every deserializer in Kafka's package has this suffix, so this class does not exist in Kafka either.
            None if !name.is_empty() && !name.ends_with("Deserializer") => Err(message!("tool-no-deserializer", class)),
            None => Err(message!("tool-unsupported-deserializer", class)),
        }
    }

    fn write(self, bytes: &[u8], out: &mut Vec<u8>) -> Result<(), Exception> {
        match self {
            Deserializer::Raw => out.extend_from_slice(bytes),
            Deserializer::String => out.extend_from_slice(String::from_utf8_lossy(bytes).as_bytes()),
            Deserializer::Integer { size, .. } if bytes.len() == size => {
                // Starting from −1, which has all bits set, extends the sign of a negative number.
                let sign = if bytes[0] < 0x80 { 0 } else { -1 };
                let number = bytes
                    .iter()
                    .fold(sign, |number: i64, byte| (number << 8) | i64::from(*byte));
                out.extend(number.to_string().bytes());
            }
            Deserializer::Integer { class, size } => {
                return Err(Exception::new(
                    "SerializationException",
                    format!("Size of data received by {class} is not {size}"),
                ));
            }
        }
        Ok(())
    }
}

#[derive(Debug, Clone)]
pub(crate) struct DefaultFormatter {
    columns: Vec<Column>,
    column_separator: String,
    line_separator: String,
    headers_separator: String,
    null_literal: String,
    key: Deserializer,
    value: Deserializer,
    headers: Deserializer,
}

impl DefaultFormatter {
    fn new(mut properties: Properties, console: &mut Console) -> Result<DefaultFormatter, Message> {
        let mut columns = Vec::new();
        for (name, column) in COLUMNS {
            let is_printed_by_default = matches!(column, Column::Value);
            if properties
                .remove(name)
                .map_or(is_printed_by_default, |value| is_true(&value))
            {
                columns.push(column);
            }
        }

        let [key, value, headers] = ["key.deserializer", "value.deserializer", "headers.deserializer"]
            .map(|name| Deserializer::new(properties.remove(name)));
        let mut text = |name, default: &str| properties.remove(name).unwrap_or_else(|| default.to_owned());
        let formatter = DefaultFormatter {
            columns,
            column_separator: text("key.separator", "\t"),
            line_separator: text("line.separator", "\n"),
            headers_separator: text("headers.separator", ","),
            null_literal: text("null.literal", "null"),
            key: key?,
            value: value?,
            headers: headers?,
        };

        // The properties that remain are not the formatter's own.
        for name in properties.keys() {
            // Kafka passes such a property on to the deserializer. Ignoring it could change the output, so it is
            // refused.
            if name.contains(".deserializer.") {
                return Err(message!("tool-deserializer-property", name));
            }
            console.hint(message!("tool-not-formatter-property", name));
        }
        Ok(formatter)
    }

    fn write(&self, delivery: Delivery<'_>, out: &mut Vec<u8>) -> Result<(), Exception> {
        let Delivery { record, batches, count } = delivery;
        let data = |deserializer: Deserializer, bytes: &Option<Bytes>, out: &mut Vec<u8>| {
            deserializer.write(bytes.as_deref().unwrap_or(self.null_literal.as_bytes()), out)
        };

        for (index, column) in self.columns.iter().enumerate() {
            match column {
                Column::Timestamp => {
                    out.extend(format!("{}:{}", timestamp_type(record, batches), record.timestamp).bytes())
                }
                Column::Partition => out.extend(format!("Partition:{}", record.partition.partition).bytes()),
                Column::Offset => out.extend(format!("Offset:{}", record.offset).bytes()),
                Column::Delivery => match count {
                    Some(count) => out.extend(format!("Delivery:{count}").bytes()),
                    None => out.extend(b"Delivery:NOT_PRESENT"),
                },
                // Kafka's tool drops the leader epoch before it formats a record.
                Column::Epoch => out.extend(b"Epoch:NOT_PRESENT"),
                Column::Headers if record.headers.is_empty() => out.extend(b"NO_HEADERS"),
                Column::Headers => {
                    for (index, (key, value)) in record.headers.iter().enumerate() {
                        if index > 0 {
                            out.extend(self.headers_separator.bytes());
                        }
                        out.extend(format!("{key}:").bytes());
                        data(self.headers, value, out)?;
                    }
                }
                Column::Key => data(self.key, &record.key, out)?,
                Column::Value => data(self.value, &record.value, out)?,
            }

            let is_last = index + 1 == self.columns.len();
            let separator = if is_last { &self.line_separator } else { &self.column_separator };
            out.extend(separator.bytes());
        }
        Ok(())
    }
}

/// The timestamp type of the batch that contains the record.
pub(crate) fn timestamp_type(record: &ConsumerRecord, batches: &[FetchedBatch]) -> &'static str {
    let batches = batches.iter().filter(|fetched| fetched.partition == record.partition);
    let batch = batches
        .filter_map(|fetched| Batch::new(&fetched.bytes).ok())
        .find(|batch| batch.last_offset() >= record.offset);

    match batch.map(|batch| batch.timestamp_type()) {
        Some(TimestampType::LogAppendTime) => "LogAppendTime",
        _ => "CreateTime",
    }
}
