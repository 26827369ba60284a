//! Typed configuration keys, checked against the key tables at compile time.
//!
//! `config.get(broker_key!("num.partitions" as i32))` does not compile if the table has no such key, if the key has
//! another type, or if its default is null and the type is not an `Option`.

use std::marker::PhantomData;

use super::decimal::Decimal;
use super::key::{Table, Type};
use super::value::list;
use crate::protocol::node::Duration;

/// A Rust type that configuration values can be read as.
pub(crate) trait Value {
    /// The Kafka types that it can represent.
    const TYPES: &'static [Type];
    /// What the name of a key must end with.
    const UNIT: &'static str = "";
    const NULLABLE: bool = false;

    /// Parses a value. `text` is trimmed, and was validated when it was set. It is `None` for null.
    fn parse(text: Option<&str>) -> Self;
}

macro_rules! value_from_str {
    ($type:ty: $($kind:ident),+) => {
        impl Value for $type {
            const TYPES: &'static [Type] = &[$(Type::$kind),+];

            fn parse(text: Option<&str>) -> Self {
                text.and_then(|text| text.parse().ok()).unwrap_or_default()
            }
        }
    };
}

value_from_str!(i16: Short);
value_from_str!(i32: Short, Int);
value_from_str!(i64: Short, Int, Long);
value_from_str!(String: String, Class);

impl Value for bool {
    const TYPES: &'static [Type] = &[Type::Boolean];

    fn parse(text: Option<&str>) -> bool {
        text.is_some_and(|text| text.eq_ignore_ascii_case("true"))
    }
}

/// A negative number of milliseconds means no limit.
impl Value for Duration {
    const TYPES: &'static [Type] = i64::TYPES;
    const UNIT: &'static str = ".ms";

    fn parse(text: Option<&str>) -> Duration {
        Duration::from_ms(u64::try_from(i64::parse(text)).unwrap_or(u64::MAX / 1000))
    }
}

/// A ratio from 0 to 1, without a float.
pub(crate) struct Millionths(pub u32);

impl Value for Millionths {
    const TYPES: &'static [Type] = &[Type::Double];

    fn parse(text: Option<&str>) -> Millionths {
        Millionths(text.and_then(Decimal::parse).map_or(0, |ratio| ratio.millionths()))
    }
}

impl Value for Vec<String> {
    const TYPES: &'static [Type] = &[Type::List];

    fn parse(text: Option<&str>) -> Vec<String> {
        list(text.unwrap_or_default())
            .into_iter()
            .map(str::to_owned)
            .collect()
    }
}

impl<T: Value> Value for Option<T> {
    const TYPES: &'static [Type] = T::TYPES;
    const UNIT: &'static str = T::UNIT;
    const NULLABLE: bool = true;

    fn parse(text: Option<&str>) -> Option<T> {
        text.map(|text| T::parse(Some(text)))
    }
}

/// The kind of resource that a key configures.
pub(crate) trait Scope {
    const KEYS: Table;
    /// Whether a key without a default takes the value of a broker key, and so is never null.
    const INHERITS_DEFAULTS: bool = false;
}

pub(crate) struct Broker;
pub(crate) struct Topic;
pub(crate) struct Group;

impl Scope for Broker {
    const KEYS: Table = super::BROKER_KEYS;
}

impl Scope for Topic {
    const KEYS: Table = super::TOPIC_KEYS;
}

impl Scope for Group {
    const KEYS: Table = super::GROUP_KEYS;
    const INHERITS_DEFAULTS: bool = true;
}

/// A key of scope `S` whose values are read as `T`. Made by [`broker_key`], [`topic_key`] and [`group_key`].
pub(crate) struct TypedKey<S, T> {
    pub(super) key: super::Key,
    marker: PhantomData<fn() -> (S, T)>,
}

pub(crate) type BrokerKey<T> = TypedKey<Broker, T>;

impl<S, T> Clone for TypedKey<S, T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<S, T> Copy for TypedKey<S, T> {}

impl<S: Scope, T: Value> TypedKey<S, T> {
    /// Finds a key, and checks that it can be read as `T`. The macros call this in a constant, where a panic is a
    /// compile error.
    pub(crate) const fn checked(name: &str) -> Self {
        let Some(key) = S::KEYS.find(name) else { panic!("unknown configuration key") };

        // This is `T::TYPES.contains(&key.kind)`, which a `const fn` cannot call.
        let mut index = 0;
        while index < T::TYPES.len() && T::TYPES[index] as u8 != key.kind as u8 {
            index += 1;
        }
        assert!(index < T::TYPES.len(), "the configuration key has another type");

        let (_, unit) = name.split_at(name.len() - T::UNIT.len());
        assert!(super::key::compare(unit, T::UNIT).is_eq(), "the configuration key has another unit");
        assert!(
            key.default.is_some() || T::NULLABLE || S::INHERITS_DEFAULTS,
            "the configuration key can be null: read it as an Option"
        );
        TypedKey { key, marker: PhantomData }
    }

    pub(crate) fn name(self) -> &'static str {
        self.key.name
    }

    pub(super) fn parse(self, text: Option<&str>) -> T {
        T::parse(text.or(self.key.default).map(str::trim))
    }
}

macro_rules! typed_key {
    ($scope:ident, $name:literal, $type:ty) => {{
        const KEY: $crate::protocol::config::typed::TypedKey<$crate::protocol::config::typed::$scope, $type> =
            $crate::protocol::config::typed::TypedKey::checked($name);
        KEY
    }};
}

/// A key of `broker_keys.txt`.
macro_rules! broker_key {
    ($name:literal as $type:ty) => {
        $crate::protocol::config::typed::typed_key!(Broker, $name, $type)
    };
}

/// A key of `topic_keys.txt`.
macro_rules! topic_key {
    ($name:literal as $type:ty) => {
        $crate::protocol::config::typed::typed_key!(Topic, $name, $type)
    };
}

/// A key of `group_keys.txt`.
macro_rules! group_key {
    ($name:literal as $type:ty) => {
        $crate::protocol::config::typed::typed_key!(Group, $name, $type)
    };
}

pub(crate) use {broker_key, group_key, topic_key, typed_key};

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[should_panic(expected = "unknown configuration key")]
    fn a_misspelled_key_is_rejected() {
        BrokerKey::<i32>::checked("num.partition");
    }

    #[test]
    #[should_panic(expected = "another type")]
    fn a_long_read_as_an_int_is_rejected() {
        BrokerKey::<i32>::checked("log.retention.bytes");
    }

    #[test]
    #[should_panic(expected = "another unit")]
    fn a_duration_in_hours_is_rejected() {
        BrokerKey::<Duration>::checked("log.retention.hours");
    }

    #[test]
    #[should_panic(expected = "can be null")]
    fn a_nullable_key_without_option_is_rejected() {
        BrokerKey::<String>::checked("broker.rack");
    }
}
