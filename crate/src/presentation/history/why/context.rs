//! Gives the explanations of a record access to the run, up to the moment that the reader is looking at.
//!
//! [`Context`] lists the run's events and faults, and turns an event into a [`CausalStep`], which is one entry of an
//! explanation. A step is drawn in a *lane*, the column of one process in the sequence diagram. An event is identified
//! by its ordinal, which is its number in the run.

use std::ops::RangeInclusive;

use super::{CausalEvent, CausalStep};
use crate::lab::simulation::Lab;
use crate::presentation::history::diagram::Diagram;
use crate::presentation::history::fault::{Appearance, FaultEvent, is_repair_of, lane_process};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::run::Run;
use crate::protocol::node::{Command, EventId, Input};
use crate::simulator::sim::{Event, EventKind, Events, Fault, ProcessId};

pub(super) struct Context<'a> {
    pub run: &'a Run,
    /// The state of the logs and the clients at the reader's moment.
    pub observer: Observer<'a>,
}

/// A fault, and the event in which it began.
pub(super) struct ActiveFault<'a> {
    pub fault: Fault,
    pub event: &'a Event,
}

impl Events for Context<'_> {
    fn get(&self, id: EventId) -> Option<&Event> {
        self.event(id.ordinal)
    }
}

impl<'a> Context<'a> {
    pub(crate) fn new(run: &'a Run) -> Context<'a> {
        Context { run, observer: Observer::new(run.snapshot()) }
    }

    pub(crate) fn lab(&self) -> &'a Lab {
        self.observer.snapshot.lab
    }

    pub(crate) fn diagram(&self) -> &'a Diagram {
        self.observer.snapshot.diagram
    }

    pub(crate) fn event(&self, ordinal: u64) -> Option<&'a Event> {
        self.observer.snapshot.event(ordinal)
    }

    /// The events up to the reader's moment. A live run discards its oldest events, so they may not begin at 0.
    pub(crate) fn events(&self) -> impl DoubleEndedIterator<Item = &'a Event> {
        (self.run.oldest_history().event_count..self.run.events_at_position()).filter_map(|ordinal| self.event(ordinal))
    }

    pub(crate) fn events_in(&self, ordinals: RangeInclusive<u64>) -> impl DoubleEndedIterator<Item = &'a Event> {
        self.events()
            .filter(move |event| ordinals.contains(&event.id.ordinal))
    }

    /// The time of an event, in microseconds since t = 0.
    pub(crate) fn time_us(&self, event: &Event) -> i64 {
        self.run.event_time_us(event.id.ordinal)
    }

    pub(crate) fn lane(&self, process: ProcessId) -> Option<usize> {
        self.diagram().lanes.iter().position(|lane| lane.process == process)
    }

    pub(crate) fn client_name(&self, client: usize) -> &'a str {
        self.lab()
            .experiment()
            .clients
            .get(client)
            .map_or("", |client| &client.name)
    }

    /// The value that a client currently has for a configuration key, if one is set.
    pub(crate) fn client_setting(&self, client: usize, key: &str) -> Option<String> {
        self.observer.config(client).get(key).cloned()
    }

    pub(crate) fn broker_process(&self, node: i32) -> Option<ProcessId> {
        self.lab().servers().get(&node).copied()
    }

    /// A step in the lane of the event's own process.
    pub(crate) fn step(&self, event: &Event, what: CausalEvent) -> CausalStep {
        let lane = event.process().and_then(|process| self.lane(process));
        CausalStep { event: event.id.ordinal, at: self.time_us(event), lane, what, frame: None }
    }

    /// A step in the lane of `process`, for an event that another process has handled. For example, a coordinator
    /// removes a member, and the step is drawn in that member's lane.
    pub(crate) fn step_in_lane_of(&self, process: ProcessId, event: &Event, what: CausalEvent) -> CausalStep {
        CausalStep { lane: self.lane(process), ..self.step(event, what) }
    }

    /// The step of an event that begins a fault. Any other event has none, not even a repair such as a restart.
    pub(crate) fn fault_step(&self, event: &Event) -> Option<CausalStep> {
        let EventKind::Fault(fault) = &event.what else { return None };
        let kind = Appearance::of(fault).why_kind?;
        let what = CausalEvent::Fault { fault: FaultEvent::of(fault, |process| self.lane(process)), kind };
        let step = self.step(event, what);

        // The fault of a request or a response is drawn in the lane of its receiver.
        if let Fault::Frame { write, .. } = *fault {
            let frame = self.diagram().row_of_frame(write);
            let lane = frame.and_then(|id| self.receiver_lane(id));
            return Some(CausalStep { lane, frame, ..step });
        }
        let lane = lane_process(fault).and_then(|process| self.lane(process));
        Some(CausalStep { lane, ..step })
    }

    pub(crate) fn receiver_lane(&self, frame_id: usize) -> Option<usize> {
        self.diagram().frame(frame_id).map(|frame| frame.to)
    }

    /// The faults of processes and of the network that were in effect at some time from event `from` to event `to`,
    /// oldest first. Faults of single frames are left out. For example, a kill before `from` counts unless its process
    /// was also restarted before `from`.
    pub(crate) fn faults_in_effect(&self, from: u64, to: u64) -> Vec<ActiveFault<'a>> {
        let mut faults = Vec::<ActiveFault>::new();
        for event in self.events().take_while(|event| event.id.ordinal <= to) {
            match event.what {
                EventKind::Fault(Fault::Frame { .. }) => {}
                EventKind::Fault(fault) if !is_repair(&fault) => faults.push(ActiveFault { fault, event }),
                EventKind::Fault(repair) if event.id.ordinal < from => {
                    faults.retain(|active| !is_repair_of(&repair, &active.fault));
                }
                _ => {}
            }
        }
        faults
    }
}

/// The simulator's `Fault` also covers repairs, such as a restart. Those never appear in an explanation.
fn is_repair(fault: &Fault) -> bool {
    Appearance::of(fault).why_kind.is_none()
}

/// The program's call that a client handles in this event, such as a commit or a seek.
pub(super) fn command_of(event: &Event) -> Option<&Command> {
    match &event.what {
        EventKind::Handled { input: Input::Command(_, command), .. } => Some(command),
        _ => None,
    }
}
