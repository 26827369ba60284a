//! The sequence view up to the run's position.
//!
//! Each process has a vertical line, its *lane*. A frame is an arrow between two lanes, and a *mark* is an event on one
//! lane. The run's *story* has a row for each frame and mark, including those after the position. This file selects
//! rows, and adds the names and values that the page shows. *Background* rows are routine traffic.

use std::ops::RangeInclusive;

use serde::Serialize;

use super::narration::StepView;
use super::scope::Scope;
use crate::presentation::history::run::Run;
use crate::presentation::history::story::{
    DELIVERED, FrameKind, FrameRow, FrameSource, IN_FLIGHT, MarkEvent, MarkRow, ShownTraffic,
};
use crate::protocol::node::{Command, Input, Note, Observation};
use crate::protocol::record::payload::display_text;
use crate::protocol::wire::ApiKey;
use crate::simulator::script::MarkKind;
use crate::simulator::sim::{EventKind, WriteId};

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
#[non_exhaustive]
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
    /// When it arrives or is lost, which may be after the position.
    pub end_us: i64,
    /// What has become of it at `end_us`.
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

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum FrameOutcome {
    /// It is still in flight at the last computed event.
    InFlight,
    Delivered,
    Lost,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct MarkView {
    /// Its index in the story's marks.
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
    /// The name of a real client's card. Several cards can share a lane.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
    /// Whether it is about the state or the members of a share group.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub in_share_group: bool,
    pub background: bool,
}

/// The value that a program passed to `send`, for the record with this id. An id of −1 means no record.
fn record_value(run: &Run, record_id: i64) -> Option<String> {
    let send_event = run.story().record(usize::try_from(record_id).ok()?)?.sent;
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
    // A frame is named after the write that sent it. No fault can affect a frame of the warm-up, so that has no name.
    let is_warm_up = frame.sent < 0;
    let write = if is_warm_up { None } else { frame.write().and_then(WriteId::of) };

    // A share consumer's frame names its records by their offsets. Any other frame has their ids in its row.
    let share_records = run.share_records(frame).unwrap_or_default();
    let sends = run.sends_of(&share_records);
    let (first, last) = match (sends.first(), sends.last()) {
        (Some(first), Some(last)) => (*first as i64, *last as i64),
        _ => frame.records,
    };

    let mut records = Vec::from_iter(record_value(run, first));
    if last != first {
        records.extend(record_value(run, last));
    }
    let api = if frame.source == FrameSource::Control { "" } else { ApiKey(frame.api_key).name() };

    FrameView {
        id,
        name: write.and_then(|write| run.frame_name(write)),
        from: frame.from,
        to: frame.to,
        sent_us: frame.sent,
        end_us: frame.end,
        outcome: match frame.outcome {
            IN_FLIGHT => FrameOutcome::InFlight,
            DELIVERED => FrameOutcome::Delivered,
            _ => FrameOutcome::Lost,
        },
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
    let process = run.story().lanes.get(mark.lane)?.process;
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
    let story = run.story();
    let mark = &story.marks[index];
    let partition = story.partition_of(mark);
    MarkView {
        index,
        event: mark.event,
        us: mark.at,
        lane: mark.lane,
        kind: mark.what.kind(),
        what: mark.what.clone(),
        record: mark.what.record_id().and_then(|id| record_value(run, id as i64)),
        partition: partition.map(|shown| format!("{}-{}", shown.topic, shown.partition)),
        partition_number: partition.map(|shown| shown.partition),
        client: real_client(run, mark),
        in_share_group: is_in_share_group(run, mark),
        background: mark.background,
    }
}

/// How many marks have happened at the position.
fn mark_count(run: &Run) -> usize {
    run.story().marks.partition_point(|mark| mark.event < run.ordinal())
}

/// The frames and marks of a scope in a span of time, as far as the position.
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
    let story = run.story();
    let is_selected_by_step = |frame: &FrameRow| {
        let reached_steps = steps.iter().filter(|step| step.event < run.ordinal());
        let mut selected = reached_steps.filter_map(|step| story.frame(step.frame.as_ref()?.id));
        selected.any(|other| other.conn == frame.conn && other.correlation_id == frame.correlation_id)
    };
    let is_frame_shown = |frame: &FrameRow| {
        let is_in_time_span = frame.event < run.ordinal() && frame.end >= from_us && frame.sent <= until_us;
        is_in_time_span && (traffic.includes(frame.background) || is_selected_by_step(frame))
    };
    let shown_frames = story.numbered_frames().filter(|(_, frame)| is_frame_shown(frame));
    let mut frame_ids = shown_frames.map(|(id, _)| id).collect();
    if let Some(scope) = scope {
        scope.retain_frames(run, &mut frame_ids);
    }

    let is_mark_shown =
        |mark: &MarkRow| traffic.includes(mark.background) && scope.is_none_or(|scope| scope.has_mark(run, mark));
    let first_mark = story.marks.partition_point(|mark| mark.at < from_us);
    let end_mark = story.marks.partition_point(|mark| mark.at <= until_us);
    let mark_indices = (first_mark..end_mark.min(mark_count(run))).filter(|index| is_mark_shown(&story.marks[*index]));

    SequenceView {
        us: run.at().min(until_us),
        event: run.last_event(),
        frames: story
            .in_sending_order(frame_ids)
            .into_iter()
            .filter_map(|id| Some(frame_view(run, id, story.frame(id)?)))
            .collect(),
        marks: mark_indices.map(|index| mark_view(run, index)).collect(),
    }
}

/// The marks of the last event since t = 0 that has any, without background ones.
pub(crate) fn latest_marks(run: &Run) -> Vec<MarkView> {
    let marks = &run.story().marks[..mark_count(run)];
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
