//! The sequence view up to the run's *position*, which is the point that the reader is viewing.
//!
//! The run's [`Diagram`](crate::presentation::history::diagram::Diagram) has a row for each frame and mark, including
//! those after the position. This file selects rows, and adds the names and values that the page shows.
//! `history::diagram` defines a *lane* (the column of a process) and a *mark* (an event on a lane). *Background* frames
//! and marks are routine traffic, such as heartbeats.

use std::ops::RangeInclusive;

use serde::Serialize;

use super::narration::StepView;
use super::scope::Scope;
use crate::presentation::history::diagram::{
    FrameKind, FrameOutcome, FrameRow, FrameSource, MarkEvent, MarkRow, RecordIds, ShownTraffic,
};
use crate::presentation::history::run::Run;
use crate::protocol::node::{Command, Input, Note, Observation};
use crate::protocol::record::payload::display_text;
use crate::protocol::wire::ApiKey;
use crate::simulator::script::MarkKind;
use crate::simulator::sim::{EventKind, FrameId};

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct SequenceView {
    pub us: i64,
    /// The last event that has happened.
    pub event: u64,
    /// The frames, in the order in which they were sent.
    pub frames: Vec<FrameView>,
    pub marks: Vec<MarkView>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct FrameView {
    /// The frame's id, which is stable until the next action or branch switch.
    pub id: usize,
    /// The frame's name in share links. It has none if no fault can affect it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The lanes of its sender and its receiver.
    pub from: usize,
    pub to: usize,
    pub sent_us: i64,
    /// When the frame arrives or is lost, which may be after the position.
    pub end_us: i64,
    /// The frame's state at `end_us`.
    pub outcome: FrameOutcome,
    pub kind: FrameKind,
    /// The API's name, which is empty for a TCP segment without a payload.
    pub api: String,
    pub api_version: i16,
    /// The size in bytes, with the size prefix.
    pub size: u64,
    /// The values of its first record and, if it has several, its last.
    pub records: Vec<String>,
    /// How a share consumer's request acknowledges them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub acknowledgement: Option<String>,
    pub background: bool,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct MarkView {
    /// The mark's index in the diagram's marks.
    #[serde(skip)]
    pub index: usize,
    pub event: u64,
    pub us: i64,
    pub lane: usize,
    pub kind: MarkKind,
    pub what: MarkEvent,
    /// The record's value, for a mark about one record.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub record: Option<String>,
    /// The partition's name, such as `orders-0`, for a mark about a log.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub partition: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub partition_number: Option<i32>,
    /// The name of the client, if it is a *real* one, outside the simulator. Several real clients can share a lane.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
    /// Whether the mark is about the state, the members or a deleted offset of a share group.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub in_share_group: bool,
    pub background: bool,
}

/// The value that a program passed to `send`, for the record with this id.
fn record_value(run: &Run, record_id: usize) -> Option<String> {
    let send_event = run.diagram().record(record_id)?.sent_in;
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

fn frame_view(run: &Run, id: usize, frame: &FrameRow) -> FrameView {
    // A frame is named after the socket write that sent it. No fault can affect a frame of the warm-up, which starts
    // the cluster before t = 0, so such a frame has no name.
    let is_warm_up = frame.sent_us < 0;
    let write = if is_warm_up { None } else { frame.write().and_then(FrameId::of) };

    // A share consumer's frame names its records by their offsets. Any other frame has their ids in its row.
    let share_records = run.share_records(frame).unwrap_or_default();
    let sends = run.send_ids_of(&share_records);
    let ids = match (sends.first(), sends.last()) {
        (Some(&first), Some(&last)) => Some(RecordIds { first, last }),
        _ => frame.records,
    };

    let mut records = Vec::new();
    if let Some(RecordIds { first, last }) = ids {
        records.extend(record_value(run, first));
        if last != first {
            records.extend(record_value(run, last));
        }
    }
    let api = if frame.source == FrameSource::Control { "" } else { ApiKey(frame.api_key).name() };

    FrameView {
        id,
        name: write.and_then(|write| run.frame_name(write)),
        from: frame.from,
        to: frame.to,
        sent_us: frame.sent_us,
        end_us: frame.end_us,
        outcome: frame.outcome,
        kind: frame.kind,
        api: api.to_owned(),
        api_version: frame.api_version,
        size: frame.size,
        records,
        acknowledgement: share_records.acknowledgement(),
        background: frame.background,
    }
}

/// The name of the real client in a mark's lane whose request a fault affects, or that sends a batch.
fn real_client(run: &Run, mark: &MarkRow) -> Option<String> {
    let process = run.diagram().lanes.get(mark.lane)?.process;
    let clients = run.lab().frame_observer(process)?.clients();
    let event = run.event(mark.event)?;
    let index = match mark.what {
        MarkEvent::Fault { real_sender, .. } => real_sender,
        _ => event.notes().find_map(|note| match note {
            Note::Observed(Observation::Batch { client, .. }) => Some(*client),
            _ => None,
        }),
    };
    Some(clients.get(index?)?.name.clone())
}

fn is_in_share_group(run: &Run, mark: &MarkRow) -> bool {
    let Some(event) = run.event(mark.event) else { return false };
    let is_share_group = |group: &String| {
        run.snapshot()
            .history
            .shares
            .members
            .iter()
            .any(|member| member.group == *group)
    };

    event.notes().any(|note| match note {
        Note::GroupStateChanged { group, .. }
        | Note::MemberJoined { group, .. }
        | Note::MemberRemoved { group, .. }
        | Note::OffsetDeleted { group, .. } => is_share_group(group),
        _ => false,
    })
}

fn mark_view(run: &Run, index: usize) -> MarkView {
    let diagram = run.diagram();
    let mark = &diagram.marks[index];
    let partition = diagram.partition_of(mark);
    MarkView {
        index,
        event: mark.event,
        us: mark.at,
        lane: mark.lane,
        kind: mark.what.kind(),
        what: mark.what.clone(),
        record: mark.what.record_id().and_then(|id| record_value(run, id)),
        partition: partition.map(|shown| format!("{}-{}", shown.topic, shown.partition)),
        partition_number: partition.map(|shown| shown.partition),
        client: real_client(run, mark),
        in_share_group: is_in_share_group(run, mark),
        background: mark.background,
    }
}

/// How many marks have happened at the position.
fn mark_count(run: &Run) -> usize {
    run.diagram()
        .marks
        .partition_point(|mark| mark.event < run.events_at_position())
}

/// The frames and marks in a span of time, as far as the position. A `scope` limits them to some topics, groups and
/// clients, and `traffic` says whether background ones are included.
///
/// A request and its response are shown whatever `traffic` says, if one of the lesson's `steps` has selected either of
/// them.
pub(crate) fn sequence(
    run: &Run,
    steps: &[StepView],
    scope: Option<&Scope>,
    span_us: RangeInclusive<i64>,
    traffic: ShownTraffic,
) -> SequenceView {
    let (from_us, until_us) = span_us.into_inner();
    let diagram = run.diagram();
    let is_selected_by_step = |frame: &FrameRow| {
        let reached_steps = steps.iter().filter(|step| step.event < run.events_at_position());
        let mut selected = reached_steps.filter_map(|step| diagram.frame(step.frame.as_ref()?.id));
        selected.any(|other| other.conn == frame.conn && other.correlation_id == frame.correlation_id)
    };
    let is_frame_shown = |frame: &FrameRow| {
        let is_in_time_span =
            frame.sent_in < run.events_at_position() && frame.end_us >= from_us && frame.sent_us <= until_us;
        is_in_time_span && (traffic.includes(frame.background) || is_selected_by_step(frame))
    };
    let shown_frames = diagram.numbered_frames().filter(|(_, frame)| is_frame_shown(frame));
    let mut frame_ids = shown_frames.map(|(id, _)| id).collect();
    if let Some(scope) = scope {
        scope.retain_frames(run, &mut frame_ids);
    }

    let is_mark_shown =
        |mark: &MarkRow| traffic.includes(mark.background) && scope.is_none_or(|scope| scope.has_mark(run, mark));
    let first_mark = diagram.marks.partition_point(|mark| mark.at < from_us);
    let end_mark = diagram.marks.partition_point(|mark| mark.at <= until_us);
    let mark_indices =
        (first_mark..end_mark.min(mark_count(run))).filter(|index| is_mark_shown(&diagram.marks[*index]));

    SequenceView {
        us: run.position_us().min(until_us),
        event: run.last_event(),
        frames: diagram
            .in_sending_order(frame_ids)
            .into_iter()
            .filter_map(|id| Some(frame_view(run, id, diagram.frame(id)?)))
            .collect(),
        marks: mark_indices.map(|index| mark_view(run, index)).collect(),
    }
}

/// The marks of the last event since t = 0 that has any, without background ones.
pub(crate) fn latest_marks(run: &Run) -> Vec<MarkView> {
    let marks = &run.diagram().marks[..mark_count(run)];
    let Some(last) = marks.iter().rfind(|mark| !mark.background) else { return Vec::new() };
    let is_warm_up = last.at < 0;
    if is_warm_up {
        return Vec::new();
    }

    let latest = marks.partition_point(|mark| mark.event < last.event)..marks.len();
    latest
        .filter(|index| !marks[*index].background)
        .map(|index| mark_view(run, index))
        .collect()
}
