//! The fields of a frame with their byte ranges, for display. Uses only the schema tables and builds no message.

use bytes::Bytes;

use super::decode::{ITEM, REQUEST_ELEMENTS_MAX, check_version};
use super::header::{RequestHeader, ResponseHeader, key_and_version, request_header_version, response_header_version};
use super::messages;
use super::reader::Reader;
use super::schema::{Field, Kind, Message, Schema, Table, Type};
use super::{ApiKey, ErrorCode, Uuid, WireError, WireErrorKind};

/// A frame's fields in pre-order.
#[derive(Debug, Clone, PartialEq, Default, serde::Serialize)]
pub struct Tree {
    pub nodes: Vec<Node>,
}

impl Tree {
    /// The errors of a response, at any depth.
    pub(crate) fn errors(&self) -> impl Iterator<Item = ErrorCode> {
        self.nodes.iter().filter_map(Node::error)
    }
}

impl Node {
    pub(crate) fn error(&self) -> Option<ErrorCode> {
        let (Label::Field(name), Leaf::Int(code)) = (self.label, &self.value) else { return None };
        let code = ErrorCode(*code as i16);
        (code.is_error() && name.ends_with("error_code")).then_some(code)
    }
}

/// A field and its byte range, including any length prefix. Positions exclude the frame's 4-byte size prefix.
#[derive(Debug, Clone, PartialEq, serde::Serialize)]
pub struct Node {
    pub label: Label,
    /// The nesting level, which is 0 for the header and the body.
    pub depth: u8,
    pub start: u32,
    pub end: u32,
    pub value: Leaf,
}

/// The name of a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize)]
pub enum Label {
    Header,
    Body,
    /// Kafka's name in snake case.
    Field(&'static str),
    /// An element of an array.
    Item(u32),
    /// A struct's tagged fields, their count included.
    TaggedFields,
    /// A tagged field that is not in the schema.
    UnknownTag(u32),
}

/// The value of a node.
#[derive(Debug, Clone, PartialEq, serde::Serialize)]
pub enum Leaf {
    /// Fields follow, one level deeper.
    Struct,
    /// This many elements follow, one level deeper.
    Array(u32),
    Null,
    Bool(bool),
    Int(i64),
    Float64(f64),
    Uuid(Uuid),
    Text(String),
    /// The last `length` bytes of the node.
    Bytes {
        length: u32,
    },
    /// The last `length` bytes of the node are record batches.
    Records {
        length: u32,
    },
}

/// A possibly partial tree, and the error that stopped decoding, if any.
pub type Reading = (Tree, Option<WireError>);

/// The fields of a request: header, then body.
pub fn request(frame: &Bytes) -> Reading {
    let mut walk = Walk::new(frame);
    walk.reader.elements_left = REQUEST_ELEMENTS_MAX;
    let error = walk.request().err();
    (walk.tree, error)
}

/// The fields of a response. `key` and `version` are those of the request.
pub fn response(frame: &Bytes, key: ApiKey, version: i16) -> Reading {
    let mut walk = Walk::new(frame);
    let error = walk.response(key, version).err();
    (walk.tree, error)
}

/// The fields of a metadata record's value. The other arguments come from [`super::record_type`].
pub fn record(value: &Bytes, at: usize, record_type: i16, version: i16) -> Reading {
    let mut walk = Walk::new(value);
    walk.reader.position = at.min(value.len());
    let error = walk.message(Label::Body, Kind::Record(record_type), version).err();
    (walk.tree, error)
}

/// Reads a frame by its schema tables, and adds a node to the tree for each value.
struct Walk<'a> {
    tree: Tree,
    depth: u8,
    reader: Reader<'a>,
}

impl<'a> Walk<'a> {
    fn new(frame: &'a Bytes) -> Walk<'a> {
        Walk { tree: Tree::default(), depth: 0, reader: Reader::new(frame, 0, 0, /* flexible */ false) }
    }

    fn request(&mut self) -> Result<(), WireError> {
        let (key, version) = key_and_version(self.reader.frame())?;
        let api = ApiKey(key)
            .api()
            .ok_or(WireError::new(0, WireErrorKind::UnknownMessage { key }))?;
        let header_version = request_header_version(api.is_flexible(version));
        self.schema(Label::Header, RequestHeader::SCHEMA, header_version)?;
        self.message(Label::Body, Kind::Request(key), version)
    }

    fn response(&mut self, key: ApiKey, version: i16) -> Result<(), WireError> {
        let api = key
            .api()
            .ok_or(WireError::new(0, WireErrorKind::UnknownMessage { key: key.0 }))?;
        let header_version = response_header_version(key.0, api.is_flexible(version));
        self.schema(Label::Header, ResponseHeader::SCHEMA, header_version)?;
        self.message(Label::Body, Kind::Response(key.0), version)
    }

    fn message(&mut self, label: Label, kind: Kind, version: i16) -> Result<(), WireError> {
        let unknown = WireErrorKind::UnknownMessage { key: kind.key() };
        let schema = messages::schema(kind).ok_or(WireError::new(0, unknown))?;
        self.schema(label, schema, version)
    }

    fn schema(&mut self, label: Label, schema: &Schema, version: i16) -> Result<(), WireError> {
        check_version(schema, version)?;
        self.reader.version = version;
        self.reader.flexible = schema.is_flexible(version);
        self.node(label, Leaf::Struct, |walk| walk.fields(schema.root))
    }

    /// Adds a node that spans the bytes that `read` consumes. If `read` fails, the partial node is kept.
    fn node(
        &mut self,
        label: Label,
        value: Leaf,
        read: impl FnOnce(&mut Self) -> Result<(), WireError>,
    ) -> Result<(), WireError> {
        let index = self.tree.nodes.len();
        let start = self.reader.position as u32;
        self.tree
            .nodes
            .push(Node { label, depth: self.depth, start, end: start, value });

        self.depth += 1;
        let result = read(self);
        self.depth -= 1;
        let end = self.reader.position as u32;
        if let Some(node) = self.tree.nodes.get_mut(index) {
            node.end = end;
        }
        result
    }

    /// Sets the value of the newest node. A struct or an array must therefore do so before it reads its children. That
    /// also keeps the node right if reading a child fails.
    fn set_value(&mut self, value: Leaf) {
        if let Some(node) = self.tree.nodes.last_mut() {
            node.value = value;
        }
    }

    fn fields(&mut self, table: &'static Table) -> Result<(), WireError> {
        for field in table.fields {
            if field.tag.is_none() && field.is_in(self.reader.version) {
                self.field(field)?;
            }
        }
        if self.reader.flexible {
            self.node(Label::TaggedFields, Leaf::Struct, |walk| walk.tags(table))
        } else {
            Ok(())
        }
    }

    fn field(&mut self, field: &'static Field) -> Result<(), WireError> {
        let label = Label::Field(field.name);
        self.value(label, field, &field.ty)
            .map_err(|error| error.in_field(field.name))
    }

    /// Adds the node of a field or an array element. Its value is `Null` until `read_value` sets another.
    fn value(&mut self, label: Label, field: &'static Field, ty: &'static Type) -> Result<(), WireError> {
        self.node(label, Leaf::Null, |walk| walk.read_value(field, ty))
    }

    /// Reads the value of the newest node, and adds its children.
    fn read_value(&mut self, field: &'static Field, ty: &'static Type) -> Result<(), WireError> {
        let reader = &mut self.reader;
        let value = match ty {
            Type::Bool => Leaf::Bool(reader.array::<1>()? != [0]),
            Type::Int8 => Leaf::Int(i8::from_be_bytes(reader.array()?).into()),
            Type::Int16 => Leaf::Int(i16::from_be_bytes(reader.array()?).into()),
            Type::Uint16 => Leaf::Int(u16::from_be_bytes(reader.array()?).into()),
            Type::Int32 => Leaf::Int(i32::from_be_bytes(reader.array()?).into()),
            Type::Uint32 => Leaf::Int(u32::from_be_bytes(reader.array()?).into()),
            Type::Int64 => Leaf::Int(i64::from_be_bytes(reader.array()?)),
            Type::Float64 => Leaf::Float64(f64::from_be_bytes(reader.array()?)),
            Type::Uuid => Leaf::Uuid(Uuid(reader.array()?)),
            Type::Struct(table) => return self.read_struct(field, table),
            Type::String | Type::Bytes | Type::Records | Type::Array(_) => return self.read_sized(field, ty),
        };
        self.set_value(value);
        Ok(())
    }

    fn read_struct(&mut self, field: &'static Field, table: &'static Table) -> Result<(), WireError> {
        let is_present = self.reader.presence(field)?;
        if !is_present {
            return Ok(());
        }
        self.set_value(Leaf::Struct);
        self.fields(table)
    }

    /// Reads a value that starts with its length or count, which can also mean null.
    fn read_sized(&mut self, field: &'static Field, ty: &'static Type) -> Result<(), WireError> {
        let Some(length) = self.reader.length_or_count(field, ty)? else { return Ok(()) };
        let value = match ty {
            Type::Array(item_type) => return self.read_items(item_type, length),
            Type::String => Leaf::Text(self.reader.text(length)?),
            Type::Records => Leaf::Records { length: self.reader.take(length)?.len() as u32 },
            _ => Leaf::Bytes { length: self.reader.take(length)?.len() as u32 },
        };
        self.set_value(value);
        Ok(())
    }

    fn read_items(&mut self, item_type: &'static Type, count: usize) -> Result<(), WireError> {
        self.set_value(Leaf::Array(count as u32));
        self.reader.take_elements(count)?;
        for index in 0..count {
            self.value(Label::Item(index as u32), &ITEM, item_type)?;
        }
        Ok(())
    }

    fn tags(&mut self, table: &'static Table) -> Result<(), WireError> {
        let mut seen = Vec::new();
        // Kafka's count is a Java int: a "negative" one means no tagged fields.
        let count = self.reader.unsigned_varint()? as i32;
        for _ in 0..count {
            let at = self.reader.position;
            let (tag, size) = self.reader.tag()?;
            let known = table
                .fields
                .iter()
                .find(|field| field.tag == Some(tag) && field.is_in(self.reader.version));
            let Some(field) = known else {
                self.reader.take_elements(1)?;
                let value = Leaf::Bytes { length: size as u32 };
                self.node(Label::UnknownTag(tag), value, |walk| walk.reader.take(size).map(|_| ()))?;
                continue;
            };

            if seen.contains(&tag) {
                return self.reader.fail(at, WireErrorKind::TagRepeated { tag });
            }
            seen.push(tag);

            let end = self.reader.enter_tag(size)?;
            self.field(field)?;
            self.reader.leave_tag(tag, end)?;
        }
        Ok(())
    }
}
