//! The fields of the current record that a condition below `for each record:` can use.

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::{Type, Value};
use crate::basics::message::{Message, message};
use crate::protocol::node::ConsumerRecord;
use crate::simulator::script::ClientKind;

/// A field of the current record of `for each record`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum RecordField {
    Key,
    Value,
    Offset,
    Partition,
    Topic,
    /// The last header of this name, as `Headers.lastHeader` finds it.
    Header(String),
    /// The number of deliveries, from 1. Only a share consumer's records have it.
    DeliveryCount,
}

pub(crate) const DELIVERY_COUNT: &str = "delivery_count";

/// The error for `delivery_count` in the program of another kind of client.
pub(crate) fn no_delivery_count() -> Message {
    message!("program-needs-kind", word = DELIVERY_COUNT, kind = ClientKind::ShareConsumer.name())
}

/// The fields that have no argument.
pub(super) const RECORD_FIELDS: [(&str, RecordField, Type); 6] = [
    ("key", RecordField::Key, Type::Text),
    ("value", RecordField::Value, Type::Text),
    ("offset", RecordField::Offset, Type::Number),
    ("partition", RecordField::Partition, Type::Number),
    ("topic", RecordField::Topic, Type::Text),
    (DELIVERY_COUNT, RecordField::DeliveryCount, Type::Number),
];

impl RecordField {
    /// The field's value in a record. `None` for a null, and for a header that the record lacks.
    pub(crate) fn of(&self, record: &ConsumerRecord, delivery_count: i16) -> Option<Value> {
        let text = |bytes: &Option<Bytes>| Some(Value::Text(String::from_utf8_lossy(bytes.as_ref()?).into_owned()));
        match self {
            RecordField::Key => text(&record.key),
            RecordField::Value => text(&record.value),
            RecordField::Offset => Some(Value::Int(record.offset)),
            RecordField::Partition => Some(Value::Int(record.partition.partition.into())),
            RecordField::Topic => Some(Value::Text(record.partition.topic.clone())),
            RecordField::Header(name) => {
                let (_, value) = record.headers.iter().rfind(|(known, _)| known == name)?;
                text(value)
            }
            RecordField::DeliveryCount => Some(Value::Int(delivery_count.into())),
        }
    }
}
