//! Finds the request or response that a step of a lesson shows, and the values of the fields that the step names.
//!
//! For example, a step can select the last Fetch response and its `partitions.error_code`, which the page then shows
//! as `NOT_ENOUGH_REPLICAS`.

use serde::Serialize;

use super::inspect::{self, Field, InspectedFrame};
use crate::basics::message::{Message, message};
use crate::presentation::history::diagram::{FrameKind, FrameRow};
use crate::presentation::history::observer::Observer;
use crate::protocol::wire::messages::consumer_protocol::{ConsumerProtocolAssignment, ConsumerProtocolSubscription};
use crate::protocol::wire::prefixed::decode_versioned;
use crate::protocol::wire::tree::{Leaf, Tree};
use crate::protocol::wire::{ApiKey, ErrorCode};
use crate::simulator::experiment::{Direction, FrameFocus};

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct StepFrame {
    /// The frame's id in the sequence view.
    pub id: usize,
    /// The path and the value of each field that the step names, in the step's order.
    pub fields: Vec<(String, String)>,
    /// The text that `steplog explain` prints, such as `Fetch request, 2 → 1`.
    #[serde(skip)]
    pub(crate) summary: String,
}

/// The last frame that matches `focus`, among those that were sent from t = 0 up to the step. `focus` is the step's
/// `frame` key: an API, a direction, and optionally the sender or receiver and some fields. The error is a mistake in
/// that key.
pub(super) fn select(observer: &Observer<'_>, focus: &FrameFocus) -> Result<StepFrame, Message> {
    let snapshot = observer.snapshot;
    let api = ApiKey(focus.api_key);
    // `name` describes the frame in messages, as in "Fetch request".
    let (kind, name) = match focus.direction {
        Direction::Request => (FrameKind::Request, message!("narration-request", api = api.name())),
        Direction::Response => (FrameKind::Response, message!("narration-response", api = api.name())),
    };

    let matching = snapshot.diagram.numbered_frames().filter(|(_, frame)| {
        let has_happened = (observer.history.warm_up_events..snapshot.event_count).contains(&frame.sent_in);
        frame.api_key == api.0 && frame.kind == kind && has_happened && involves_named_parties(observer, frame, focus)
    });
    let (id, frame) = matching.last().ok_or_else(|| message!("narration-no-frame", name))?;
    let bytes = snapshot
        .frame_bytes(frame)
        .ok_or_else(|| message!("narration-no-bytes", name))?;

    let inspected = inspect::inspect_frame(bytes, frame);
    let tree = inspect::decode_tree(&inspected.bytes, frame);
    let mut fields = Vec::new();
    for path in &focus.fields {
        // A path that leads through an array matches a field in each of its items.
        let indices = (0..inspected.fields.len()).filter(|index| has_path(&inspected.fields, *index, path));
        let values: Vec<String> = indices
            .map(|index| field_text(&inspected, &tree, index, api))
            .collect();
        if values.is_empty() {
            let known = inspected.fields.iter().map(|field| field.name.as_str());
            return Err(message!("narration-no-frame-field", name, path).suggesting(path, known));
        }
        fields.push((path.clone(), values.join(", ")));
    }

    let lanes = &snapshot.diagram.lanes;
    Ok(StepFrame { id, fields, summary: format!("{name}, {} → {}", lanes[frame.from].name, lanes[frame.to].name) })
}

/// Whether each node or client that the step names is the frame's sender or its receiver. A frame refers to those by
/// their lanes, which are the columns of the sequence view.
fn involves_named_parties(observer: &Observer<'_>, frame: &FrameRow, focus: &FrameFocus) -> bool {
    focus.ends.iter().all(|party| {
        let lane = observer.lane_of_party(party);
        lane == Some(frame.from) || lane == Some(frame.to)
    })
}

/// Whether the path of `fields[index]` ends with the dotted `path`. Array indices and `tagged_fields` are not part of a
/// path, so `partitions.error_code` matches `body.responses.[0].partitions.[1].error_code`.
fn has_path(fields: &[Field], index: usize, path: &str) -> bool {
    let is_named = |field: &Field| !field.name.ends_with(']') && field.name != "tagged_fields";
    if !is_named(&fields[index]) || !path.ends_with(fields[index].name.as_str()) {
        return false;
    }

    // A parent comes before its children, so going backwards, each field that is less deep is the next ancestor.
    let mut innermost_first = Vec::new();
    let mut depth = u8::MAX;
    for field in fields[..=index].iter().rev() {
        if field.depth >= depth {
            continue;
        }
        depth = field.depth;
        if is_named(field) {
            innermost_first.push(field.name.as_str());
        }
    }

    let wanted: Vec<&str> = path.rsplit('.').collect();
    innermost_first.starts_with(&wanted)
}

/// The value of the field with this index, as text. An array is written as `[1, 2]`, and a struct as `{name: 1}`.
fn field_text(inspected: &InspectedFrame, tree: &Tree, index: usize, api: ApiKey) -> String {
    let field = &inspected.fields[index];
    let is_array = match inspect::typed_value(tree, field) {
        Some(Leaf::Array(_)) => true,
        Some(Leaf::Struct) => false,
        Some(leaf) => return readable_value(inspected, field, leaf, api).unwrap_or_else(|| field.value.clone()),
        None => return field.value.clone(),
    };

    let mut items = Vec::new();
    let later_fields = inspected.fields.iter().enumerate().skip(index + 1);
    let descendants = later_fields.take_while(|(_, later)| later.depth > field.depth);
    for (child_index, child) in descendants {
        if child.depth == field.depth + 1 && child.name != "tagged_fields" {
            let text = field_text(inspected, tree, child_index, api);
            items.push(if is_array { text } else { format!("{}: {text}", child.name) });
        }
    }
    if is_array { format!("[{}]", items.join(", ")) } else { format!("{{{}}}", items.join(", ")) }
}

/// A more readable form of a value, if it has one: the name of an error code, or the topics or partitions in a payload
/// of the consumer protocol.
fn readable_value(inspected: &InspectedFrame, field: &Field, leaf: &Leaf, api: ApiKey) -> Option<String> {
    let length = match *leaf {
        Leaf::Int(code) if field.name.ends_with("error_code") => return Some(ErrorCode(code as i16).name().to_owned()),
        Leaf::Bytes { length } => length as usize,
        _ => return None,
    };
    // The payload is the last `length` bytes of its field, after the length prefix.
    let payload = inspected.bytes.slice(field.end.checked_sub(length)?..field.end);

    let names = match api {
        ApiKey::JOIN_GROUP => {
            decode_versioned::<ConsumerProtocolSubscription>(&payload)
                .ok()?
                .topics
        }
        ApiKey::SYNC_GROUP => {
            let assignment = decode_versioned::<ConsumerProtocolAssignment>(&payload).ok()?;
            let mut names = Vec::new();
            for assigned in &assignment.assigned_partitions {
                names.extend(
                    assigned
                        .partitions
                        .iter()
                        .map(|partition| format!("{}-{partition}", assigned.topic)),
                );
            }
            names
        }
        _ => return None,
    };
    Some(format!("[{}]", names.join(", ")))
}
