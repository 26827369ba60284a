//! The schema notation. `message!` turns one declaration into a plain struct and a const table; one interpreter
//! ([`super::decode`], [`super::encode`], [`super::tree`]) walks the table for every message.
//!
//! ```text
//! message! {
//!     /// What it is for.
//!     pub struct ProduceRequest: request 0, versions 3..=13, flexible 9.. {
//!         transactional_id: Option<String>,
//!         topic_data: Vec<TopicProduceData>,
//!     }
//!     pub struct TopicProduceData {
//!         name: String [..=12, ignorable],     // only up to version 12; a value is dropped in others
//!         topic_id: Uuid [13.., ignorable],
//!         records: Option<Records>,            // a slice of the frame, never copied
//!     }
//! }
//! ```
//!
//! The kind of a message is `request KEY`, `response KEY`, `record TYPE` (a metadata record), `header` or `data` (a
//! control record). A field can have these attributes in brackets:
//!
//! - `5..`, `..=12` or `7..=12`: the versions that have the field.
//! - `null 5..`: the versions in which an `Option` may be null, if not all.
//! - `tag 0`: it is a tagged field.
//! - `ignorable`: a value is dropped silently in a version that does not have the field.
//! - `old_encoding`: its length is never compact. This is for the client id.
//!
//! A default follows an `=`. It is a number, `true`, or `[]` for an `Option` that is present and empty rather than
//! null.

use bytes::Bytes;

use super::Uuid;
use crate::protocol::disk;

/// Record batches: a slice of a received frame, or a file range to send.
pub type Records = disk::Slice;

/// A field's wire type.
#[derive(Debug, Clone, Copy)]
pub enum Type {
    Bool,
    Int8,
    Int16,
    Uint16,
    Int32,
    Uint32,
    Int64,
    Float64,
    Uuid,
    String,
    Bytes,
    Records,
    Array(&'static Type),
    Struct(&'static Table),
}

/// A field's default value.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Preset {
    /// Zero, false or empty. For a struct, every field has its default.
    Zero,
    /// Null, for an `Option` without an explicit default. Distinct from an empty list.
    Null,
    /// Present and empty, for an `Option`.
    Empty,
    Int(i64),
}

/// The definition of one field.
#[derive(Debug)]
pub struct Field {
    /// Kafka's name in snake case.
    pub name: &'static str,
    pub ty: Type,
    pub(super) is_option: bool,
    /// The first and last version that have the field.
    first: i16,
    last: i16,
    /// The first version in which an `Option` may be null.
    null_from: i16,
    /// The tag of a tagged field.
    pub(super) tag: Option<u32>,
    pub(super) ignorable: bool,
    pub(super) old_encoding: bool,
    pub(super) preset: Preset,
}

impl Field {
    pub const fn new(name: &'static str, ty: Type, is_option: bool, preset: Preset) -> Field {
        let preset = if is_option && matches!(preset, Preset::Zero) { Preset::Null } else { preset };
        Field {
            name,
            ty,
            is_option,
            first: 0,
            last: i16::MAX,
            null_from: 0,
            tag: None,
            ignorable: false,
            old_encoding: false,
            preset,
        }
    }

    pub const fn versions(self, first: i16, last: i16) -> Field {
        Field { first, last, ..self }
    }

    pub const fn null_from(self, version: i16) -> Field {
        Field { null_from: version, ..self }
    }

    pub const fn tag(self, tag: u32) -> Field {
        Field { tag: Some(tag), ..self }
    }

    pub const fn ignorable(self) -> Field {
        Field { ignorable: true, ..self }
    }

    pub const fn old_encoding(self) -> Field {
        Field { old_encoding: true, ..self }
    }

    /// Whether this version has the field.
    pub const fn is_in(&self, version: i16) -> bool {
        self.first <= version && version <= self.last
    }

    /// Whether this is a tagged field, which is written only if it differs from its default.
    pub const fn is_tagged(&self) -> bool {
        self.tag.is_some()
    }

    /// Whether the field may be null in this version. A missing `null` attribute means all versions of an `Option`.
    pub const fn may_be_null(&self, version: i16) -> bool {
        self.is_option && version >= self.null_from
    }
}

/// The definition of one struct in a message.
#[derive(Debug)]
pub struct Table {
    pub name: &'static str,
    pub fields: &'static [Field],
}

impl Table {
    /// Whether the name of a field matches, at any depth and in any version.
    pub(crate) fn has_field(&self, matches: fn(&str) -> bool) -> bool {
        self.fields.iter().any(|field| match field.ty {
            Type::Struct(table) | Type::Array(&Type::Struct(table)) if table.has_field(matches) => true,
            _ => matches(field.name),
        })
    }
}

/// The kind of a message, with its API key or record type.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Request(i16),
    Response(i16),
    Record(i16),
    Header,
    Data,
}

impl Kind {
    /// The API key or record type; −1 for kinds that have none.
    pub const fn key(self) -> i16 {
        match self {
            Kind::Request(key) | Kind::Response(key) | Kind::Record(key) => key,
            Kind::Header | Kind::Data => -1,
        }
    }
}

/// The definition of a message: its kind, versions and root struct.
#[derive(Debug)]
pub struct Schema {
    pub kind: Kind,
    pub first_version: i16,
    pub last_version: i16,
    /// The first version with compact lengths and tagged fields (KIP-482); `i16::MAX` if there is none.
    pub flexible_from: i16,
    pub root: &'static Table,
}

impl Schema {
    pub const fn is_flexible(&self, version: i16) -> bool {
        version >= self.flexible_from
    }
}

/// A message declared by `message!`.
pub trait Message: Struct + Default {
    const SCHEMA: &'static Schema;
}

/// A struct declared by `message!`, as the interpreter sees it. Indices are those of [`Table::fields`].
pub trait Struct {
    fn table(&self) -> &'static Table;
    fn value(&self, index: usize) -> Option<Value<'_>>;
    fn slot(&mut self, index: usize) -> Option<Slot<'_>>;
    fn unknown_tags(&self) -> &UnknownTags;
    fn unknown_tags_mut(&mut self) -> &mut UnknownTags;
}

/// A field's value, borrowed for writing it out. Integers are widened; the table knows their width.
pub enum Value<'a> {
    Null,
    Int(i64),
    Float64(f64),
    Uuid(&'a Uuid),
    String(&'a str),
    Bytes(&'a Bytes),
    Records(&'a Records),
    Array(&'a dyn Items),
    Struct(&'a dyn Struct),
}

/// A mutable reference to a field, for decoding into it.
pub enum Slot<'a> {
    Bool(&'a mut bool),
    Int8(&'a mut i8),
    Int16(&'a mut i16),
    Uint16(&'a mut u16),
    Int32(&'a mut i32),
    Uint32(&'a mut u32),
    Int64(&'a mut i64),
    Float64(&'a mut f64),
    Uuid(&'a mut Uuid),
    String(&'a mut String),
    Bytes(&'a mut Bytes),
    Records(&'a mut Records),
    Array(&'a mut dyn ItemsMut),
    Struct(&'a mut dyn Struct),
    /// An `Option`, to be made present or null first.
    Option(&'a mut dyn OptionMut),
}

/// Type-erased read access to a `Vec`.
pub trait Items {
    fn count(&self) -> usize;
    fn item(&self, index: usize) -> Option<Value<'_>>;
}

/// Type-erased write access to a `Vec`.
pub trait ItemsMut {
    /// Clears the vector and reserves `count` elements, but not much more memory than `bytes_left`.
    fn clear_for(&mut self, count: usize, bytes_left: usize);
    fn push(&mut self) -> Option<Slot<'_>>;
}

/// Type-erased write access to an `Option`.
pub trait OptionMut {
    fn set_null(&mut self);
    fn set_present(&mut self) -> Slot<'_>;
}

/// A Rust type that a field may have.
pub trait FieldType {
    const TYPE: Type;
    const IS_OPTION: bool = false;
    fn value(&self) -> Value<'_>;
    fn slot(&mut self) -> Slot<'_>;
    /// The initial value of an array element or a present `Option`.
    fn empty() -> Self;
}

/// Implements [`FieldType`] for each row: `Rust type => variant of Type and Slot, empty value, conversion to a Value;`.
macro_rules! field_types {
    ($($ty:ty => $variant:ident, $empty:expr, |$v:ident| $value:expr;)*) => {$(
        impl FieldType for $ty {
            const TYPE: Type = Type::$variant;
            fn value(&self) -> Value<'_> { let $v = self; $value }
            fn slot(&mut self) -> Slot<'_> { Slot::$variant(self) }
            fn empty() -> Self { $empty }
        }
    )*};
}

field_types! {
    bool => Bool, false, |v| Value::Int(i64::from(*v));
    i8 => Int8, 0, |v| Value::Int(i64::from(*v));
    i16 => Int16, 0, |v| Value::Int(i64::from(*v));
    u16 => Uint16, 0, |v| Value::Int(i64::from(*v));
    i32 => Int32, 0, |v| Value::Int(i64::from(*v));
    u32 => Uint32, 0, |v| Value::Int(i64::from(*v));
    i64 => Int64, 0, |v| Value::Int(*v);
    f64 => Float64, 0.0, |v| Value::Float64(*v);
    Uuid => Uuid, Uuid::ZERO, |v| Value::Uuid(v);
    String => String, String::new(), |v| Value::String(v);
    Bytes => Bytes, Bytes::new(), |v| Value::Bytes(v);
    Records => Records, Records::default(), |v| Value::Records(v);
}

impl<T: FieldType> FieldType for Vec<T> {
    const TYPE: Type = Type::Array(&T::TYPE);
    fn value(&self) -> Value<'_> {
        Value::Array(self)
    }
    fn slot(&mut self) -> Slot<'_> {
        Slot::Array(self)
    }
    fn empty() -> Self {
        Vec::new()
    }
}

impl<T: FieldType> FieldType for Option<T> {
    const TYPE: Type = T::TYPE;
    const IS_OPTION: bool = true;
    fn value(&self) -> Value<'_> {
        self.as_ref().map_or(Value::Null, T::value)
    }
    fn slot(&mut self) -> Slot<'_> {
        Slot::Option(self)
    }
    fn empty() -> Self {
        Some(T::empty())
    }
}

impl<T: FieldType> Items for Vec<T> {
    fn count(&self) -> usize {
        self.len()
    }
    fn item(&self, index: usize) -> Option<Value<'_>> {
        self.get(index).map(T::value)
    }
}

impl<T: FieldType> ItemsMut for Vec<T> {
    fn clear_for(&mut self, count: usize, bytes_left: usize) {
        let count_that_fits = bytes_left / size_of::<T>().max(1);
        *self = Vec::with_capacity(count.min(count_that_fits.saturating_add(1)));
    }
    fn push(&mut self) -> Option<Slot<'_>> {
        self.push(T::empty());
        self.last_mut().map(T::slot)
    }
}

impl<T: FieldType> OptionMut for Option<T> {
    fn set_null(&mut self) {
        *self = None;
    }
    fn set_present(&mut self) -> Slot<'_> {
        self.insert(T::empty()).slot()
    }
}

/// Tagged fields that are not in the schema. They are kept in order, so that re-encoding yields the same bytes. Takes
/// one word when empty, which is the usual case.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[expect(clippy::box_collection, reason = "a Vec is three words, and every struct of every message has this")]
pub struct UnknownTags(Option<Box<Vec<UnknownTag>>>);

/// A tagged field that is not in the schema.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnknownTag {
    pub tag: u32,
    pub bytes: Bytes,
}

impl UnknownTags {
    pub fn as_slice(&self) -> &[UnknownTag] {
        self.0.as_ref().map_or(&[], |tags| tags.as_slice())
    }

    pub fn push(&mut self, tag: UnknownTag) {
        self.0.get_or_insert_default().push(tag);
    }
}

/// Declares messages in the notation that the top of this file describes.
///
/// For each struct it generates the Rust struct, its `Default`, its [`Table`], and the [`Struct`] and [`FieldType`]
/// impls through which the interpreter reaches its fields. A struct with a kind and versions also gets [`Message`].
macro_rules! message {
    ($(
        $(#[$struct_attribute:meta])*
        pub struct $name:ident $(: $kind:ident $($key:literal)?, versions $first:literal ..= $last:literal,
            flexible $($flexible:literal ..)? $($never:ident)?)? {
            $( $(#[$field_attribute:meta])* $field:ident : $ty:ty $([$($attribute:tt)*])? $(= $default:literal)? $(= [$($empty:tt)?])? ),* $(,)?
        }
    )*) => { $(
        $(#[$struct_attribute])*
        #[derive(Debug, Clone, PartialEq)]
        pub struct $name {
            $( $(#[$field_attribute])* pub $field: $ty, )*
            /// Tagged fields from later versions, preserved unchanged.
            pub unknown_tags: $crate::protocol::wire::schema::UnknownTags,
        }

        impl Default for $name {
            fn default() -> Self {
                $name {
                    $( $field: $crate::protocol::wire::schema::default_value!($($default)? $([$($empty)?])?), )*
                    unknown_tags: Default::default(),
                }
            }
        }

        const _: () = {
            use $crate::protocol::wire::schema::{FieldType, Slot, Struct, Table, Type, UnknownTags, Value};

            // `At::field as usize` is the index of a field.
            #[allow(non_camel_case_types, dead_code)]
            enum At { $($field),* }

            static TABLE: Table = Table {
                name: stringify!($name),
                fields: &[$(
                    $crate::protocol::wire::schema::attributes!(
                        $crate::protocol::wire::schema::Field::new(
                            stringify!($field),
                            <$ty as FieldType>::TYPE,
                            <$ty as FieldType>::IS_OPTION,
                            $crate::protocol::wire::schema::preset!($($default)? $([$($empty)?])?),
                        );
                        $($($attribute)*)?
                    ),
                )*],
            };

            impl Struct for $name {
                fn table(&self) -> &'static Table {
                    &TABLE
                }
                #[allow(unused_variables)]
                fn value(&self, index: usize) -> Option<Value<'_>> {
                    $( if index == At::$field as usize { return Some(FieldType::value(&self.$field)); } )*
                    None
                }
                #[allow(unused_variables)]
                fn slot(&mut self, index: usize) -> Option<Slot<'_>> {
                    $( if index == At::$field as usize { return Some(FieldType::slot(&mut self.$field)); } )*
                    None
                }
                fn unknown_tags(&self) -> &UnknownTags {
                    &self.unknown_tags
                }
                fn unknown_tags_mut(&mut self) -> &mut UnknownTags {
                    &mut self.unknown_tags
                }
            }

            impl FieldType for $name {
                const TYPE: Type = Type::Struct(&TABLE);
                fn value(&self) -> Value<'_> {
                    Value::Struct(self)
                }
                fn slot(&mut self) -> Slot<'_> {
                    Slot::Struct(self)
                }
                fn empty() -> Self {
                    Self::default()
                }
            }

            $( impl $crate::protocol::wire::schema::Message for $name {
                const SCHEMA: &'static $crate::protocol::wire::schema::Schema = &$crate::protocol::wire::schema::Schema {
                    kind: $crate::protocol::wire::schema::kind!($kind $($key)?),
                    first_version: $first,
                    last_version: $last,
                    flexible_from: $crate::protocol::wire::schema::flexible!($($flexible)? $($never)?),
                    root: &TABLE,
                };
            } )?
        };
    )* };
}

/// The Rust value for what follows a field's `=`.
macro_rules! default_value {
    () => {
        Default::default()
    };
    ([]) => {
        Some(Default::default())
    };
    ($value:literal) => {
        $value
    };
}

/// The [`Preset`] for what follows a field's `=`.
macro_rules! preset {
    () => {
        $crate::protocol::wire::schema::Preset::Zero
    };
    ([]) => {
        $crate::protocol::wire::schema::Preset::Empty
    };
    ($value:literal) => {
        $crate::protocol::wire::schema::Preset::Int($value as i64)
    };
}

macro_rules! kind {
    (request $key:literal) => {
        $crate::protocol::wire::schema::Kind::Request($key)
    };
    (response $key:literal) => {
        $crate::protocol::wire::schema::Kind::Response($key)
    };
    (record $key:literal) => {
        $crate::protocol::wire::schema::Kind::Record($key)
    };
    (header) => {
        $crate::protocol::wire::schema::Kind::Header
    };
    (data) => {
        $crate::protocol::wire::schema::Kind::Data
    };
}

/// The first flexible version, from `flexible 9..` or `flexible none`.
macro_rules! flexible {
    (none) => {
        i16::MAX
    };
    ($from:literal) => {
        $from
    };
}

/// Expands the bracketed attribute list into builder calls on the `Field`, one attribute per recursion.
macro_rules! attributes {
    ($row:expr; ) => { $row };
    ($row:expr; ignorable $(, $($rest:tt)*)?) => {
        $crate::protocol::wire::schema::attributes!($row.ignorable(); $($($rest)*)?)
    };
    ($row:expr; old_encoding $(, $($rest:tt)*)?) => {
        $crate::protocol::wire::schema::attributes!($row.old_encoding(); $($($rest)*)?)
    };
    ($row:expr; tag $tag:literal $(, $($rest:tt)*)?) => {
        $crate::protocol::wire::schema::attributes!($row.tag($tag); $($($rest)*)?)
    };
    ($row:expr; null $from:literal .. $(, $($rest:tt)*)?) => {
        $crate::protocol::wire::schema::attributes!($row.null_from($from); $($($rest)*)?)
    };
    ($row:expr; $first:literal ..= $last:literal $(, $($rest:tt)*)?) => {
        $crate::protocol::wire::schema::attributes!($row.versions($first, $last); $($($rest)*)?)
    };
    ($row:expr; $first:literal .. $(, $($rest:tt)*)?) => {
        $crate::protocol::wire::schema::attributes!($row.versions($first, i16::MAX); $($($rest)*)?)
    };
    ($row:expr; ..= $last:literal $(, $($rest:tt)*)?) => {
        $crate::protocol::wire::schema::attributes!($row.versions(0, $last); $($($rest)*)?)
    };
}

pub(super) use {attributes, default_value, flexible, kind, message, preset};
