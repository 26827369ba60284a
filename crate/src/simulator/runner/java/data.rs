//! Converts between the interpreter's [`Data`] and Rust's types. A struct is a list of its fields, and `None` is null.

use bytes::Bytes;

use crate::java::Data;
use crate::protocol::node::{
    AcknowledgeType, CallId, ConfigResource, Duration, Exception, GroupMetadata, NewTopic, OffsetAndMetadata,
    ProducerRecord, TopicPartition,
};
use crate::simulator::script::ClientKind;

/// A [`Data::List`] of the given values, each converted with [`ToData`].
macro_rules! list {
    ($($item:expr),* $(,)?) => { Data::List(vec![$($item.to_data()),*]) };
}
pub(super) use list;

/// The items of a list that have not been taken yet.
pub(super) struct Arguments(std::vec::IntoIter<Data>);

impl Arguments {
    pub(crate) fn new(items: Vec<Data>) -> Arguments {
        Arguments(items.into_iter())
    }

    pub(crate) fn take<T: FromData>(&mut self) -> Option<T> {
        T::from_data(self.0.next()?)
    }
}

/// A type that can be read from the interpreter's data. The result is `None` if the data has another type.
pub(super) trait FromData: Sized {
    fn from_data(data: Data) -> Option<Self>;
}

/// Implements [`FromData`] for each row: `type: the pattern of its data => its value;`.
macro_rules! from_data {
    ($($type:ty: $pattern:pat => $value:expr;)*) => {$(
        impl FromData for $type {
            fn from_data(data: Data) -> Option<Self> {
                if let $pattern = data { Some($value) } else { None }
            }
        }
    )*};
}

from_data! {
    bool: Data::Bool(value) => value;
    i8: Data::Int(value) => value.try_into().ok()?;
    i16: Data::Int(value) => value.try_into().ok()?;
    i32: Data::Int(value) => value;
    i64: Data::Long(value) => value;
    u32: Data::Long(value) => value.try_into().ok()?;
    usize: Data::Long(value) => value.try_into().ok()?;
    CallId: Data::Long(value) => CallId(value.cast_unsigned());
    Duration: Data::Long(ms) => Duration::from_ms(ms.try_into().ok()?);
    String: Data::Text(text) => text;
    Bytes: Data::Bytes(bytes) => bytes.into();
    Arguments: Data::List(items) => Arguments::new(items);
    ClientKind: Data::Text(name) => {
        let kinds = [ClientKind::Producer, ClientKind::Consumer, ClientKind::ShareConsumer, ClientKind::Admin];
        kinds.into_iter().find(|kind| kind.name() == name)?
    };
    AcknowledgeType: Data::Int(code) => {
        use AcknowledgeType::{Accept, Reject, Release, Renew};
        [Accept, Release, Reject, Renew].into_iter().find(|kind| *kind as i32 == code)?
    };
}

/// Implements [`FromData`] for structs whose fields arrive as a list, in the given order.
macro_rules! from_list {
    ($($type:ident { $($field:ident),* })*) => {$(
        impl FromData for $type {
            fn from_data(data: Data) -> Option<Self> {
                let mut fields = Arguments::from_data(data)?;
                Some($type { $($field: fields.take()?),* })
            }
        }
    )*};
}

from_list! {
    TopicPartition { topic, partition }
    OffsetAndMetadata { offset, leader_epoch, metadata }
    GroupMetadata { group_id, generation_id, member_id, group_instance_id }
    ProducerRecord { topic, partition, timestamp, key, value, headers }
    NewTopic { name, partitions, replication_factor, assignment, configs }
}

impl FromData for ConfigResource {
    fn from_data(data: Data) -> Option<Self> {
        let (kind, name): (String, String) = FromData::from_data(data)?;
        Some(match kind.as_str() {
            "TOPIC" => ConfigResource::Topic(name),
            "GROUP" => ConfigResource::Group(name),
            "BROKER" if name.is_empty() => ConfigResource::ClusterDefault,
            "BROKER" => ConfigResource::Broker(name.parse().ok()?),
            _ => return None,
        })
    }
}

impl<T: FromData> FromData for Option<T> {
    fn from_data(data: Data) -> Option<Self> {
        if data == Data::Null { Some(None) } else { T::from_data(data).map(Some) }
    }
}

impl<T: FromData> FromData for Vec<T> {
    fn from_data(data: Data) -> Option<Self> {
        Arguments::from_data(data)?.0.map(T::from_data).collect()
    }
}

impl<A: FromData, B: FromData> FromData for (A, B) {
    fn from_data(data: Data) -> Option<Self> {
        let mut pair = Arguments::from_data(data)?;
        Some((pair.take()?, pair.take()?))
    }
}

pub(super) trait ToData {
    fn to_data(&self) -> Data;
}

/// Implements [`ToData`] for each row: `a name for the value: its type => its data;`.
macro_rules! to_data {
    ($($name:ident: $type:ty => $data:expr;)*) => {$(
        impl ToData for $type {
            fn to_data(&self) -> Data {
                let $name = self;
                $data
            }
        }
    )*};
}
pub(super) use to_data;

to_data! {
    value: bool => Data::Bool(*value);
    value: i32 => Data::Int(*value);
    value: i64 => Data::Long(*value);
    call: CallId => Data::Long(call.0.cast_signed());
    text: &str => Data::Text((*text).to_owned());
    text: String => Data::Text(text.clone());
    bytes: Bytes => Data::Bytes(bytes.to_vec());
    exception: Exception => list![exception.class, exception.message, exception.cause];
    boxed: Box<Exception> => boxed.as_ref().to_data();
}

impl<T: ToData> ToData for Option<T> {
    fn to_data(&self) -> Data {
        self.as_ref().map_or(Data::Null, T::to_data)
    }
}

impl<T: ToData> ToData for Vec<T> {
    fn to_data(&self) -> Data {
        Data::List(self.iter().map(T::to_data).collect())
    }
}

impl<A: ToData, B: ToData> ToData for (A, B) {
    fn to_data(&self) -> Data {
        list![self.0, self.1]
    }
}
