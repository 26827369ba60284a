//! Formats messages as single-line JSON, like Kafka's `*JsonConverter` classes: camel case names, absent fields
//! omitted, bytes in base64, and records as their size. Used by tests, tools and the request log.
//!
//! There are two inputs, which give the same JSON. [`to_json`] formats a message struct. [`frame_to_json`] formats a
//! frame with its field tree, so that no message has to be built.

use std::fmt::Write;

use base64::prelude::{BASE64_STANDARD, Engine};
use bytes::Bytes;

use super::decode::ITEM;
use super::messages;
use super::schema::{Field, Kind, Message, Preset, Struct, Table, Type, Value};
use super::tree::{Label, Leaf, Node, Reading, Tree};
use super::{RequestHeader, ResponseHeader};

/// The JSON of a message of `version`.
pub fn to_json<M: Message>(message: &M, version: i16) -> String {
    let mut out = String::new();
    write_struct(&mut out, message, version);
    out
}

/// The JSON of a frame's header and body. `tree` must be complete, and `kind` selects request or response.
pub fn frame_to_json(frame: &Bytes, tree: &Tree, kind: Kind) -> String {
    let header = match kind {
        Kind::Response(_) => ResponseHeader::SCHEMA,
        _ => RequestHeader::SCHEMA,
    };

    let mut walk = Walk { frame, nodes: &tree.nodes, at: 0, out: String::new() };
    walk.out.push('{');
    for (name, schema) in [("header", Some(header)), ("body", messages::schema(kind))] {
        let Some(schema) = schema else { continue };
        walk.name(name);
        // Skips the node of the header or body itself. Its fields follow at depth 1.
        walk.at += 1;
        walk.object(1, schema.root);
    }

    walk.out.push('}');
    walk.out
}

/// The JSON of a frame's body; `null` if the frame is malformed.
pub(crate) fn body_to_json(frame: &Bytes, (tree, error): &Reading, kind: Kind) -> String {
    let body = tree.nodes.iter().position(|node| node.label == Label::Body);
    let (Some(body), Some(schema), None) = (body, messages::schema(kind), error) else { return "null".to_owned() };

    let mut walk = Walk { frame, nodes: &tree.nodes, at: body + 1, out: String::new() };
    walk.object(1, schema.root);
    walk.out
}

/// Walks a tree's nodes in pre-order, alongside the schema tables that they were decoded with.
struct Walk<'a> {
    frame: &'a Bytes,
    nodes: &'a [Node],
    /// The index of the next node.
    at: usize,
    out: String,
}

impl<'a> Walk<'a> {
    /// Consumes the next node if it is at `depth`.
    fn next(&mut self, depth: u8) -> Option<&'a Node> {
        let node = self.nodes.get(self.at).filter(|node| node.depth == depth)?;
        self.at += 1;
        Some(node)
    }

    /// Begins a member of an object.
    fn name(&mut self, name: &str) {
        if !self.out.ends_with('{') {
            self.out.push(',');
        }
        write_string(&mut self.out, name);
        self.out.push(':');
    }

    /// Writes the fields at `depth` as an object. Returns whether all of them have their default values.
    fn object(&mut self, depth: u8, table: &'static Table) -> bool {
        self.out.push('{');
        let is_default = self.fields(depth, table);
        self.out.push('}');
        is_default
    }

    /// Writes the fields at `depth` as members of the open object. Returns whether all of them have their defaults.
    fn fields(&mut self, depth: u8, table: &'static Table) -> bool {
        let mut all_default = true;
        while let Some(node) = self.next(depth) {
            match node.label {
                Label::TaggedFields => all_default &= self.fields(depth + 1, table),
                Label::Field(name) => {
                    let Some(field) = table.fields.iter().find(|field| field.name == name) else { continue };
                    let before = self.out.len();
                    self.name(&camel_case(field));
                    let is_default = self.value(node, field, &field.ty);
                    // A tagged field that has its default is omitted.
                    if is_default && field.tag.is_some() {
                        self.out.truncate(before);
                    }
                    all_default &= is_default;
                }
                // Kafka's converters omit unknown tagged fields. They are raw bytes, so there are no children to skip.
                _ => all_default = false,
            }
        }
        all_default
    }

    /// Writes the value of the consumed `node`, with its descendants. Returns whether it is the field's default. A
    /// float or a records field never counts as one.
    fn value(&mut self, node: &'a Node, field: &'static Field, ty: &'static Type) -> bool {
        let out = &mut self.out;
        let defaults_to_empty = matches!(field.preset, Preset::Zero | Preset::Empty);
        match &node.value {
            Leaf::Struct => {
                let Type::Struct(table) = ty else { return false };
                self.object(node.depth + 1, table)
            }
            Leaf::Array(count) => {
                let Type::Array(item_type) = ty else { return false };
                out.push('[');
                while let Some(item) = self.next(node.depth + 1) {
                    if item.label != Label::Item(0) {
                        self.out.push(',');
                    }
                    self.value(item, &ITEM, item_type);
                }
                self.out.push(']');
                *count == 0 && defaults_to_empty
            }
            Leaf::Null => {
                out.push_str(if matches!(ty, Type::Records) { "0" } else { "null" });
                field.preset == Preset::Null
            }
            Leaf::Bool(truth) => {
                write_display(out, truth);
                let preset_of_value = if *truth { Preset::Int(1) } else { Preset::Zero };
                field.preset == preset_of_value
            }
            Leaf::Int(number) => {
                write_display(out, number);
                let is_zero_default = field.preset == Preset::Zero && *number == 0;
                is_zero_default || field.preset == Preset::Int(*number)
            }
            Leaf::Float64(number) => {
                write_float(out, *number);
                false
            }
            Leaf::Uuid(id) => {
                write_string(out, &id.to_string());
                *id == super::Uuid::ZERO
            }
            Leaf::Text(text) => {
                write_string(out, text);
                text.is_empty() && defaults_to_empty
            }
            Leaf::Bytes { length } => {
                // The node's range includes the length prefix, so the content is at its end.
                let end = node.end as usize;
                let bytes = self
                    .frame
                    .get(end.saturating_sub(*length as usize)..end)
                    .unwrap_or_default();
                write_base64(out, bytes);
                bytes.is_empty() && defaults_to_empty
            }
            Leaf::Records { length } => {
                write_display(out, length);
                false
            }
        }
    }
}

fn write_struct(out: &mut String, source: &dyn Struct, version: i16) {
    out.push('{');
    let mut is_first = true;
    for (index, field) in source.table().fields.iter().enumerate() {
        let Some(value) = source.value(index) else { continue };
        let is_left_out = field.tag.is_some() && super::encode::is_default(field.preset, &value);
        if !field.is_in(version) || is_left_out {
            continue;
        }

        if !is_first {
            out.push(',');
        }
        is_first = false;

        write_string(out, &camel_case(field));
        out.push(':');
        write_value(out, &field.ty, &value, version);
    }
    out.push('}');
}

/// Kafka's name for a field: `topic_id` becomes `topicId`. A records field gets the suffix `SizeInBytes`.
fn camel_case(field: &Field) -> String {
    let mut name = String::new();
    let mut is_upper = false;
    for character in field.name.chars() {
        if character == '_' {
            is_upper = true;
        } else if is_upper {
            name.extend(character.to_uppercase());
            is_upper = false;
        } else {
            name.push(character);
        }
    }

    if matches!(field.ty, Type::Records) {
        name.push_str("SizeInBytes");
    }
    name
}

fn write_value(out: &mut String, ty: &Type, value: &Value<'_>, version: i16) {
    match (value, ty) {
        (Value::Null, Type::Records) => out.push('0'),
        (Value::Null, _) => out.push_str("null"),
        (Value::Int(number), Type::Bool) => out.push_str(if *number == 0 { "false" } else { "true" }),
        (Value::Int(number), _) => write_display(out, number),
        (Value::Float64(number), _) => write_float(out, *number),
        (Value::Uuid(id), _) => write_string(out, &id.to_string()),
        (Value::String(text), _) => write_string(out, text),
        (Value::Bytes(bytes), _) => write_base64(out, bytes),
        (Value::Records(slice), _) => write_display(out, &slice.size_in_bytes()),
        (Value::Array(items), Type::Array(item)) => {
            out.push('[');
            for index in 0..items.count() {
                if index > 0 {
                    out.push(',');
                }
                if let Some(value) = items.item(index) {
                    write_value(out, item, &value, version);
                }
            }
            out.push(']');
        }
        (Value::Array(_), _) => {}
        (Value::Struct(source), _) => write_struct(out, *source, version),
    }
}

/// Formats a double like Java: whole numbers end in ".0", and very large or small ones use an exponent.
fn write_float(out: &mut String, number: f64) {
    // JSON has no such numbers, so Jackson writes them as strings.
    if number.is_nan() {
        return write_string(out, "NaN");
    }
    if number.is_infinite() {
        return write_string(out, if number > 0.0 { "Infinity" } else { "-Infinity" });
    }
    if number == 0.0 || (1e-3..1e7).contains(&number.abs()) {
        return write_display(out, &format_args!("{number:?}"));
    }

    let text = format!("{number:E}");
    out.push_str(&if text.contains('.') { text } else { text.replace('E', ".0E") });
}

fn write_display(out: &mut String, value: &dyn std::fmt::Display) {
    // Writing to a String cannot fail.
    let _ = write!(out, "{value}");
}

fn write_string(out: &mut String, text: &str) {
    out.push('"');
    for character in text.chars() {
        match character {
            '"' => out.push_str("\\\""),
            '\\' => out.push_str("\\\\"),
            '\n' => out.push_str("\\n"),
            '\r' => out.push_str("\\r"),
            '\t' => out.push_str("\\t"),
            '\u{8}' => out.push_str("\\b"),
            '\u{c}' => out.push_str("\\f"),
            control if control < ' ' => {
                let _ = write!(out, "\\u{:04X}", control as u32);
            }
            other => out.push(other),
        }
    }
    out.push('"');
}

/// Standard base64 with padding, as Jackson writes binary nodes.
fn write_base64(out: &mut String, bytes: &[u8]) {
    out.push('"');
    BASE64_STANDARD.encode_string(bytes, out);
    out.push('"');
}
