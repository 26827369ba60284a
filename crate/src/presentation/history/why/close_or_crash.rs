//! Finds the event in which a consumer was closed or crashed. That is the usual cause of a record that is skipped, or
//! that is delivered a second time.

use std::ops::RangeInclusive;

use super::context::{Context, command_of};
use super::{CausalEvent, CausalStep};
use crate::presentation::history::diagram::MarkEvent;
use crate::presentation::history::state::client_of;
use crate::presentation::history::why_kind::WhyKind;
use crate::protocol::node::Command;
use crate::simulator::script::MarkKind;
use crate::simulator::sim::{Event, EventKind, Fault, ProcessId};

/// The first close or crash of a client, or crash of its program, among the events with these numbers.
pub(super) fn first_close_or_crash(
    cx: &Context<'_>,
    client: ProcessId,
    ordinals: RangeInclusive<u64>,
) -> Option<CausalStep> {
    cx.events_in(ordinals)
        .find_map(|event| client_close_or_crash(cx, client, event).or_else(|| program_crash(cx, client, event)))
}

fn client_close_or_crash(cx: &Context<'_>, client: ProcessId, event: &Event) -> Option<CausalStep> {
    if event.process() != Some(client) {
        return None;
    }
    if let EventKind::Fault(Fault::Kill(_)) = event.what {
        return cx.fault_step(event);
    }

    let is_close = matches!(command_of(event), Some(Command::Close { .. }));
    is_close.then(|| cx.step(event, CausalEvent::Closed))
}

/// The crash of the Java program that has created `client`, if that program crashes in `event`.
///
/// The event itself is no fault, because the program's clients are killed only in later events. But the sequence
/// diagram shows the crash, as a symbol (a *mark*) in the program's column (its *lane*).
fn program_crash(cx: &Context<'_>, client: ProcessId, event: &Event) -> Option<CausalStep> {
    let marks = &cx.diagram().marks;
    let first = marks.partition_point(|mark| mark.event < event.id.ordinal);
    let marks_of_event = marks[first..]
        .iter()
        .take_while(|mark| mark.event == event.id.ordinal);

    for mark in marks_of_event {
        let MarkEvent::Fault { fault, kind: MarkKind::Killed, .. } = &mark.what else { continue };
        let program = program_process(cx, client)?;
        if cx.lane(program) == Some(mark.lane) {
            let what = CausalEvent::Fault { fault: fault.clone(), kind: WhyKind::Killed };
            return Some(cx.step_in_lane_of(program, event, what));
        }
    }
    None
}

/// The process that stands for a client's program in the diagram, which is the program's first client.
fn program_process(cx: &Context<'_>, client: ProcessId) -> Option<ProcessId> {
    let lab = cx.lab();
    let first_client = lab.programs().owner_of(client_of(lab, client)?);
    lab.clients().get(first_client).copied()
}
