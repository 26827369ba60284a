//! Describes one arrow of the sequence diagram: a request, a response, or a TCP segment without a payload. The diagram
//! stores a compact row for each, and this file adds the texts that the page shows.

use serde::Serialize;

use crate::presentation::history::diagram::{FrameKind, FrameOutcome, FrameRow, FrameSource, RecordIds};
use crate::presentation::history::run::Run;
use crate::protocol::node::{Command, Input};
use crate::protocol::record::payload::display_text;
use crate::protocol::wire::ApiKey;
use crate::simulator::sim::EventKind;

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct FrameView {
    /// The frame's id, which is stable until the user changes the run or switches to another branch of it.
    pub id: usize,
    /// The name by which a link to this run refers to the frame. It has none if no fault can affect it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The columns (lanes) of the frame's sender and receiver.
    pub from: usize,
    pub to: usize,
    pub sent_us: i64,
    /// When the frame arrives or is lost, which may be later than the point that the user is viewing.
    pub end_us: i64,
    /// The frame's state at `end_us`.
    pub outcome: FrameOutcome,
    pub kind: FrameKind,
    /// The API's name, which is empty for a TCP segment without a payload.
    pub api: String,
    pub api_version: i16,
    /// The size in bytes, with the size prefix.
    pub size: u64,
    /// The values of the frame's first record and, if it has several, of its last.
    pub records: Vec<String>,
    /// How a share consumer's request acknowledges those records.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub acknowledgement: Option<String>,
    /// Whether the frame is routine traffic, such as a heartbeat.
    pub background: bool,
}

pub(super) fn frame_view(run: &Run, id: usize, frame: &FrameRow) -> FrameView {
    // A share consumer's frame names its records by their offsets. Any other frame has their send ids in its row.
    let share_records = run.share_records(frame).unwrap_or_default();
    let share_send_ids = run.send_ids_of(&share_records);
    let send_ids = match (share_send_ids.first(), share_send_ids.last()) {
        (Some(&first), Some(&last)) => Some(RecordIds { first, last }),
        _ => frame.records,
    };
    let api = if frame.source == FrameSource::Control { "" } else { ApiKey(frame.api_key).name() };

    FrameView {
        id,
        name: frame_name(run, frame),
        from: frame.from,
        to: frame.to,
        sent_us: frame.sent_us,
        end_us: frame.end_us,
        outcome: frame.outcome,
        kind: frame.kind,
        api: api.to_owned(),
        api_version: frame.api_version,
        size: frame.size,
        records: send_ids
            .map(|ids| first_and_last_values(run, ids))
            .unwrap_or_default(),
        acknowledgement: share_records.acknowledgement(),
        background: frame.background,
    }
}

fn frame_name(run: &Run, frame: &FrameRow) -> Option<String> {
    // No fault can affect a frame of the warm-up, which starts the cluster before t = 0.
    let is_warm_up = frame.sent_us < 0;
    if is_warm_up {
        return None;
    }
    run.frame_name(frame.frame_id()?)
}

fn first_and_last_values(run: &Run, RecordIds { first, last }: RecordIds) -> Vec<String> {
    let mut values = Vec::new();
    values.extend(sent_value(run, first));
    if last != first {
        values.extend(sent_value(run, last));
    }
    values
}

/// The value that a program passed to the `send()` call with this id.
pub(super) fn sent_value(run: &Run, send_id: usize) -> Option<String> {
    let send_event = run.diagram().record(send_id)?.sent_in;
    let EventKind::Handled { input: Input::Command(_, Command::Send(record)), .. } = &run.event(send_event)?.what
    else {
        return None;
    };
    Some(
        record
            .value
            .as_deref()
            .map_or_else(|| "null".to_owned(), display_text),
    )
}
