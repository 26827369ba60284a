//! What a step of a lesson begins with, so that the reader can be the one who does it.

use serde::Serialize;

use super::observer::history::node_of;
use super::observer::{display_text, value_text};
use super::story::MarkEvent;
use super::{Mark, RecordView, Snapshot};
use crate::experiment::{Presentation, Role};
use crate::sim::Verb;

/// More sends are only counted.
const RECORDS_MAX: usize = 3;

/// A `card` is a client's name or a node id.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub(crate) enum StepAction {
    /// All of that client's sends in the step.
    Send { card: String, records: Vec<RecordView>, count: usize },
    /// The same fault can affect several cards.
    Fault { card: String, verb: Verb, others: Vec<String> },
    /// A consumer joins a group for the first time.
    Join { card: String },
}

/// The step has the events from `first_event` to the snapshot. A fault counts even after other events, because it is then
/// what the step is about.
pub(super) fn of(snapshot: &Snapshot<'_>, presentation: &Presentation, first_event: u64) -> Option<StepAction> {
    let story = snapshot.story;
    let index = |ordinal| story.marks.partition_point(|mark| mark.event < ordinal);
    let (first, end) = (index(first_event), index(snapshot.ordinal));
    let marks = || story.marks[first..end].iter().zip(&story.mark_events[first..end]);
    let card = |mark: &Mark| {
        let lane = story.lanes.get(mark.lane)?;
        let is_broker = |id| {
            let mut nodes = snapshot.lab.experiment().cluster.nodes.iter();
            nodes.any(|node| node.id == id && node.roles.contains(&Role::Broker))
        };
        let is_drawn = node_of(snapshot.lab, lane.process).map_or(presentation.clients.contains(&lane.name), is_broker);
        is_drawn.then(|| lane.name.clone())
    };

    let mut faults = marks().filter_map(|(mark, what)| match what {
        MarkEvent::Fault { fault, .. } if fault.ms.is_none() && fault.error.is_none() => {
            Some((card(mark)?, fault.verb))
        }
        _ => None,
    });
    if let Some((card, verb)) = faults.next() {
        let mut others: Vec<_> =
            faults.filter(|other| other.1 == verb && other.0 != card).map(|other| other.0).collect();
        others.dedup();
        return Some(StepAction::Fault { card, verb, others });
    }

    let is_known = |member: &str| {
        story.mark_events[..first]
            .iter()
            .any(|what| matches!(what, MarkEvent::MemberJoined { member: of } if of == member))
    };
    for (mark, what) in marks() {
        match what {
            MarkEvent::SendCalled { .. } => {
                let own = marks()
                    .filter(|(other, what)| other.lane == mark.lane && matches!(what, MarkEvent::SendCalled { .. }));
                let sends: Vec<_> = own.filter_map(|(_, what)| snapshot.history.sends.get(what.record_id()?)).collect();
                let records = sends.iter().take(RECORDS_MAX).map(|send| RecordView {
                    key: send.key.as_deref().map(display_text),
                    value: send.value.as_deref().map(value_text),
                    ..RecordView::default()
                });
                return Some(StepAction::Send { card: card(mark)?, records: records.collect(), count: sends.len() });
            }
            MarkEvent::MemberJoined { member } if !is_known(member) && presentation.clients.contains(member) => {
                return Some(StepAction::Join { card: member.clone() });
            }
            MarkEvent::Polled { records: 1.., .. }
            | MarkEvent::Processed { .. }
            | MarkEvent::Appended { .. }
            | MarkEvent::Ok { .. }
            | MarkEvent::Failed { .. }
            | MarkEvent::SessionTimedOut { .. }
                if !mark.background && card(mark).is_some() =>
            {
                return None;
            }
            _ => {}
        }
    }
    None
}
