//! Breaks a Kafka request or response down into named byte ranges, for the page's hex view and `steplog decode`.
//!
//! The result is a flat list of [`Field`]s, whose `depth` gives their nesting. The wire decoder supplies the fields of
//! the message as a [`Tree`]. A tree does not look inside record batches, so [`batch`] adds their fields.

pub(super) mod batch;
pub(super) mod record;

use bytes::Bytes;

pub(crate) use self::{batch::BATCH_HEADER, record::RECORD_FIELDS};
use crate::presentation::history::diagram::{FrameKind, FrameRow};
use crate::presentation::history::run::Run;
use crate::protocol::wire::tree::{Label, Leaf, Node, Tree};
use crate::protocol::wire::{self, ApiKey};

/// A field and its byte range. In a list, a parent comes before its children.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct Field {
    pub name: String,
    pub value: String,
    pub start: usize,
    pub end: usize,
    pub depth: u8,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InspectedFrame {
    pub bytes: Bytes,
    pub fields: Vec<Field>,
}

/// A frame begins with its size. The positions in a [`Tree`] count from the byte after that prefix.
const SIZE_PREFIX_BYTES: usize = 4;

/// Decodes a frame, whose `bytes` include the size prefix. A malformed frame gives the fields before the error.
pub(super) fn decode_tree(bytes: &Bytes, row: &FrameRow) -> Tree {
    let body = bytes.slice(SIZE_PREFIX_BYTES.min(bytes.len())..);
    let (tree, _error) = match row.kind {
        FrameKind::Response => wire::tree::response(&body, ApiKey(row.api_key), row.api_version),
        _ => wire::tree::request(&body),
    };
    tree
}

/// The typed value of one of a frame's fields. `None` for the size prefix, and inside a batch.
pub(super) fn typed_value<'a>(tree: &'a Tree, field: &Field) -> Option<&'a Leaf> {
    let start = field.start.checked_sub(SIZE_PREFIX_BYTES)?;
    let end = field.end - SIZE_PREFIX_BYTES;
    let is_same_field =
        |node: &&Node| node.depth == field.depth && node.start as usize == start && node.end as usize == end;
    Some(&tree.nodes.iter().find(is_same_field)?.value)
}

/// The bytes of the frame that has this id in the sequence view, with their fields.
pub(crate) fn inspect_frame_by_id(run: &Run, id: usize) -> Option<InspectedFrame> {
    let row = run.diagram().frame(id)?;
    Some(inspect_frame(run.frame_bytes(row)?, row))
}

/// The fields of a frame whose `bytes` include the size prefix, which becomes the first field.
pub(super) fn inspect_frame(bytes: Bytes, row: &FrameRow) -> InspectedFrame {
    let tree = decode_tree(&bytes, row);
    let mut fields = vec![Field {
        name: "size".to_owned(),
        value: bytes.len().saturating_sub(SIZE_PREFIX_BYTES).to_string(),
        start: 0,
        end: SIZE_PREFIX_BYTES.min(bytes.len()),
        depth: 0,
    }];
    add_tree(&mut fields, &bytes, &tree, SIZE_PREFIX_BYTES);
    InspectedFrame { bytes, fields }
}

/// The fields of a frame that has no size prefix, and that the caller has already decoded into `tree`.
pub fn frame_fields(frame: &Bytes, tree: &Tree) -> Vec<Field> {
    let mut fields = Vec::new();
    add_tree(&mut fields, frame, tree, 0);
    fields
}

/// Appends a field for each node of `tree`. The decoded message begins after the first `prefix_bytes` of `bytes`.
fn add_tree(fields: &mut Vec<Field>, bytes: &Bytes, tree: &Tree, prefix_bytes: usize) {
    for node in &tree.nodes {
        let start = prefix_bytes + node.start as usize;
        let end = prefix_bytes + node.end as usize;
        fields.push(Field { name: label_text(node.label), value: value_text(node), start, end, depth: node.depth });
        // The batches are the last `length` bytes of their field, after its length prefix.
        if let Leaf::Records { length } = node.value {
            batch::add_batches(fields, bytes, end.saturating_sub(length as usize), end, node.depth + 1);
        }
    }
}

fn label_text(label: Label) -> String {
    match label {
        Label::Header => "header".to_owned(),
        Label::Body => "body".to_owned(),
        Label::Field(name) => name.to_owned(),
        Label::Item(index) => format!("[{index}]"),
        Label::TaggedFields => "tagged_fields".to_owned(),
        Label::UnknownTag(tag) => format!("tag {tag}"),
    }
}

fn value_text(node: &Node) -> String {
    match &node.value {
        Leaf::Struct => String::new(),
        Leaf::Array(count) => format!("[{count}]"),
        Leaf::Null => "null".to_owned(),
        Leaf::Bool(value) => value.to_string(),
        Leaf::Int(value) => value.to_string(),
        // Only quota messages have floats. The bit pattern is exact.
        Leaf::Float64(value) => format!("0x{:016x}", value.to_bits()),
        Leaf::Uuid(value) => value.to_string(),
        Leaf::Text(value) => format!("\"{value}\""),
        Leaf::Bytes { length } | Leaf::Records { length } => format!("{length} B"),
    }
}
