//! Describes one *mark* of the sequence diagram: a notable event, such as an append or a crash, that is drawn on the
//! column (*lane*) of a process. The diagram stores a compact row for each, and this file adds the names and values
//! that the page shows.

use serde::Serialize;

use super::frames::sent_value;
use crate::presentation::history::diagram::{MarkEvent, MarkRow};
use crate::presentation::history::run::Run;
use crate::protocol::node::{Note, Observation};
use crate::simulator::script::MarkKind;

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct MarkView {
    /// The mark's index in the diagram's marks.
    #[serde(skip)]
    pub index: usize,
    /// The number of the simulator's event.
    pub event: u64,
    /// The time in microseconds since t = 0.
    pub us: i64,
    pub lane: usize,
    pub kind: MarkKind,
    /// The details of what has happened.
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
    /// Whether the mark belongs to routine traffic, such as heartbeats.
    pub background: bool,
}

pub(super) fn mark_view(run: &Run, index: usize) -> MarkView {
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
        record: mark.what.record_id().and_then(|id| sent_value(run, id)),
        partition: partition.map(|shown| format!("{}-{}", shown.topic, shown.partition)),
        partition_number: partition.map(|shown| shown.partition),
        client: real_client_name(run, mark),
        in_share_group: is_in_share_group(run, mark),
        background: mark.background,
    }
}

/// The name of the real client that a mark is about. Only the marks of a fault and of a sent batch tell it.
fn real_client_name(run: &Run, mark: &MarkRow) -> Option<String> {
    let process = run.diagram().lanes.get(mark.lane)?.process;
    // Only a lane of real clients has a frame observer, which tells them apart by their requests.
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
