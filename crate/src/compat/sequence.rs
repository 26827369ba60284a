//! The sequence diagram in its released form, in which each mark (an event on a lane) is a kind, two numbers (`a` and
//! `b`) and a text. This file converts the current typed view (`typed`) to that form.

use serde::Serialize;

use crate::history::kinds::MarkKind;
use crate::history::story::numbers::Numbers;
use crate::history::story::{Mark, MarkEvent, ShownTraffic, Story};
use crate::session::{Session, SessionError};
use crate::sim::Verb;
use crate::view::sequence::{self as typed, FrameView};

#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct SequenceView {
    pub us: i64,
    /// The last event that has happened.
    pub event: u64,
    /// The frames, in the order of sending.
    pub frames: Vec<FrameView>,
    pub marks: Vec<MarkView>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct MarkView {
    pub event: u64,
    pub us: i64,
    pub lane: usize,
    pub kind: MarkKind,
    /// [`MarkKind`] gives the meaning of `a` and `b`. An unused one is −1.
    pub a: i64,
    pub b: i64,
    quantities: Numbers,
    /// The fault's verb, for a mark about a fault.
    #[serde(skip_serializing_if = "Option::is_none")]
    verb: Option<Verb>,
    /// The mark's text, or the name of its error code.
    pub detail: String,
    /// The record's value, for a mark about one record.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub record: Option<String>,
    /// `orders-0`, for a mark about a log.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub partition: Option<String>,
    /// The name of a real client's card. Several cards can share a lane.
    #[serde(skip_serializing_if = "Option::is_none")]
    client: Option<String>,
    /// Whether it is about the state or the members of a share group.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    in_share_group: bool,
    pub background: bool,
}

impl Story {
    /// The text that a mark refers to, if it has one.
    pub(super) fn text_of(&self, mark: &Mark) -> Option<&str> {
        // A mark stores the id of its text in one of its numbers. `Failed`, and all kinds from `GroupState` on, use
        // `b`.
        match mark.kind {
            MarkKind::Configured => self.string(mark.a),
            kind if kind == MarkKind::Failed || kind as u8 >= MarkKind::GroupState as u8 => self.string(mark.b),
            _ => None,
        }
    }
}

/// Converts a mark to its released form.
fn released(story: &Story, view: typed::MarkView) -> MarkView {
    let typed::MarkView { index, event, us, lane, kind, what, record, partition, client, background, .. } = view;
    let mark = &story.marks[index];
    let (verb, error) = match &what {
        MarkEvent::BatchRetried { error, .. } | MarkEvent::Refused { error } => (None, Some(*error)),
        MarkEvent::Fault { fault, .. } => (Some(fault.verb), fault.error),
        _ => (None, None),
    };

    let detail = match error {
        Some(error) => error.name(),
        None => story.text_of(mark).unwrap_or_default(),
    };

    let a = mark.a;
    let b = mark.b;
    let quantities = what.numbers(None);
    let in_share_group = view.in_share_group;
    MarkView {
        event,
        us,
        lane,
        kind,
        a,
        b,
        quantities,
        verb,
        detail: detail.to_owned(),
        record,
        partition,
        client,
        in_share_group,
        background,
    }
}

impl Session {
    /// The frames and marks between `from_us` and the session's position. `fold` leaves out background traffic.
    pub fn sequence(&self, from_us: i64, fold: bool) -> Result<SequenceView, SessionError> {
        let typed::SequenceView { us, event, frames, marks } =
            self.sequence_in(None, from_us..=i64::MAX, ShownTraffic::from_fold(fold))?;
        let story = self.run()?.story();
        Ok(SequenceView { us, event, frames, marks: marks.into_iter().map(|mark| released(story, mark)).collect() })
    }

    /// The marks of the most recent event since t = 0 that has any. Marks of background traffic do not count.
    pub fn latest_marks(&self) -> Result<Vec<MarkView>, SessionError> {
        let run = self.run()?;
        Ok(typed::latest_marks(run)
            .into_iter()
            .map(|mark| released(run.story(), mark))
            .collect())
    }
}
