//! Selects what the page's sequence diagram shows for a span of time: its frames, which are the arrows between
//! processes, and its *marks*, which are events in one process, such as an append or a crash.
//!
//! The run's diagram has a row for every frame and mark that has been computed. The user may have rewound the run, so
//! the rows after the current event are left out.

mod frames;
mod marks;

use std::ops::RangeInclusive;

use serde::Serialize;

pub use self::frames::FrameView;
use self::frames::frame_view;
pub use self::marks::MarkView;
use self::marks::mark_view;
use super::narration::StepView;
use super::scope::Scope;
use crate::presentation::history::diagram::{FrameRow, MarkRow, ShownTraffic};
use crate::presentation::history::run::Run;

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct SequenceView {
    /// The time at which the view ends, in microseconds since t = 0.
    pub us: i64,
    /// The last event that has happened.
    pub event: u64,
    /// The frames, in the order in which they were sent.
    pub frames: Vec<FrameView>,
    pub marks: Vec<MarkView>,
}

/// The frames and marks in a span of time. A `scope` limits them to some topics, groups and clients. `traffic` says
/// whether background ones, such as heartbeats, are included.
pub(crate) fn sequence(
    run: &Run,
    steps: &[StepView],
    scope: Option<&Scope>,
    span_us: RangeInclusive<i64>,
    traffic: ShownTraffic,
) -> SequenceView {
    let (from_us, until_us) = span_us.into_inner();
    let filter = RowFilter { from_us, until_us, scope, traffic };
    SequenceView {
        us: run.position_us().min(until_us),
        event: run.last_event(),
        frames: shown_frames(run, &filter, steps),
        marks: shown_marks(run, &filter),
    }
}

struct RowFilter<'a> {
    from_us: i64,
    until_us: i64,
    scope: Option<&'a Scope>,
    traffic: ShownTraffic,
}

fn shown_frames(run: &Run, filter: &RowFilter<'_>, steps: &[StepView]) -> Vec<FrameView> {
    let diagram = run.diagram();
    let mut frame_ids = Vec::new();
    for (id, frame) in diagram.numbered_frames() {
        let is_sent = frame.sent_in < run.events_at_position();
        let is_in_span = frame.end_us >= filter.from_us && frame.sent_us <= filter.until_us;
        if is_sent
            && is_in_span
            && (filter.traffic.includes(frame.background) || is_selected_by_step(run, steps, frame))
        {
            frame_ids.push(id);
        }
    }
    if let Some(scope) = filter.scope {
        scope.retain_frames(run, &mut frame_ids);
    }

    let ordered_ids = diagram.in_sending_order(frame_ids).into_iter();
    ordered_ids
        .filter_map(|id| Some(frame_view(run, id, diagram.frame(id)?)))
        .collect()
}

/// Whether a step of the lesson so far has selected this frame, or its request or response. Such a frame is shown even
/// if it is background traffic.
fn is_selected_by_step(run: &Run, steps: &[StepView], frame: &FrameRow) -> bool {
    let reached_steps = steps.iter().filter(|step| step.event < run.events_at_position());
    let mut selected = reached_steps.filter_map(|step| run.diagram().frame(step.frame.as_ref()?.id));
    selected.any(|other| other.conn == frame.conn && other.correlation_id == frame.correlation_id)
}

fn shown_marks(run: &Run, filter: &RowFilter<'_>) -> Vec<MarkView> {
    let marks = &run.diagram().marks;
    let start = marks.partition_point(|mark| mark.at < filter.from_us);
    let span_end = marks.partition_point(|mark| mark.at <= filter.until_us);
    let end = span_end.min(marks_so_far(run).len());

    let is_shown = |mark: &MarkRow| {
        filter.traffic.includes(mark.background) && filter.scope.is_none_or(|scope| scope.has_mark(run, mark))
    };
    (start..end)
        .filter(|index| is_shown(&marks[*index]))
        .map(|index| mark_view(run, index))
        .collect()
}

/// The marks up to the current event.
fn marks_so_far(run: &Run) -> &[MarkRow] {
    let marks = &run.diagram().marks;
    &marks[..marks.partition_point(|mark| mark.event < run.events_at_position())]
}

/// The marks of the last event since t = 0 that has any, without background ones.
pub(crate) fn latest_marks(run: &Run) -> Vec<MarkView> {
    let marks = marks_so_far(run);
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
