//! What every explanation of a record reads: the events up to the point of the run that the reader looks at, and the
//! faults among them. Events are given by their *ordinals*, which are their numbers in the run.
//!
//! [`Context`] also makes a [`CausalStep`], one entry of an explanation, from an event. A step is drawn in a *lane*,
//! which is the column of one process in the sequence diagram.

use super::{CausalEvent, CausalStep};
use crate::lab::simulation::Lab;
use crate::presentation::history::diagram::{Diagram, MarkEvent};
use crate::presentation::history::fault::{Appearance, FaultEvent, is_repair_of, lane_process};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::run::Run;
use crate::presentation::history::state::client_of;
use crate::presentation::history::why_kind::WhyKind;
use crate::protocol::node::EventId;
use crate::simulator::script::MarkKind;
use crate::simulator::sim::{Event, EventKind, Events, Fault, ProcessId};

pub(super) struct Context<'a> {
    pub run: &'a Run,
    pub observer: Observer<'a>,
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

    /// The events up to the reader's position. A run without an end discards its oldest, so they may not begin at 0.
    pub(crate) fn events(&self) -> impl DoubleEndedIterator<Item = &'a Event> {
        (self.run.oldest_history().event_count..self.run.events_at_position()).filter_map(|ordinal| self.event(ordinal))
    }

    /// Microseconds since t = 0.
    pub(crate) fn at(&self, event: &Event) -> i64 {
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

    /// A step in the lane of the event's own process.
    pub(crate) fn step(&self, event: &Event, what: CausalEvent) -> CausalStep {
        let lane = event.process().and_then(|process| self.lane(process));
        CausalStep { event: event.id.ordinal, at: self.at(event), lane, what, frame: None }
    }

    /// A step in the lane of `process`, for an event that another process has handled. For example, a coordinator
    /// removes a member, and the step is drawn in that member's lane.
    pub(crate) fn step_in_lane_of(&self, process: ProcessId, event: &Event, what: CausalEvent) -> CausalStep {
        CausalStep { lane: self.lane(process), ..self.step(event, what) }
    }

    /// The step of an event that begins a fault. Any other event has none, not even a repair such as a restart. A
    /// frame's fault is in the lane of the frame's receiver.
    pub(crate) fn fault_step(&self, event: &Event) -> Option<CausalStep> {
        let EventKind::Fault(fault) = &event.what else { return None };
        let kind = Appearance::of(fault).why_kind?;
        let step =
            self.step(event, CausalEvent::Fault { fault: FaultEvent::of(fault, |process| self.lane(process)), kind });
        let (lane, frame) = match *fault {
            Fault::Frame { write, .. } => {
                let frame = self.diagram().frame_id_by_write(write);
                (frame.and_then(|frame| Some(self.diagram().frame(frame)?.to)), frame)
            }
            _ => (lane_process(fault).and_then(|process| self.lane(process)), None),
        };
        Some(CausalStep { lane, frame, ..step })
    }

    /// The step for the crash of the Java program that has created `client`, if that program crashes in `event`.
    ///
    /// The event itself is no fault, because the program's clients are killed only in later events. So the crash is
    /// found among the diagram's *marks*, the symbols on its lanes, as a `Killed` mark in the program's lane.
    pub(crate) fn program_crash_step(&self, client: ProcessId, event: &Event) -> Option<CausalStep> {
        let marks = &self.diagram().marks;
        let first = marks.partition_point(|mark| mark.event < event.id.ordinal);
        let mut of_event = marks[first..]
            .iter()
            .take_while(|mark| mark.event == event.id.ordinal);
        // A program's lane is that of its *owner*, which is its first client.
        let program = || {
            self.lab()
                .clients()
                .get(self.lab().programs().owner_of(client_of(self.lab(), client)?))
        };

        of_event.find_map(|mark| {
            let MarkEvent::Fault { fault, kind: MarkKind::Killed, .. } = &mark.what else { return None };
            let program = *program()?;
            let what = CausalEvent::Fault { fault: fault.clone(), kind: WhyKind::Killed };
            (self.lane(program) == Some(mark.lane)).then(|| self.step_in_lane_of(program, event, what))
        })
    }

    /// The faults of processes and of the network that were in effect at some time from event `from` to event `to`,
    /// oldest first. Faults of single frames are left out. For example, a kill before `from` counts unless its process
    /// was also restarted before `from`.
    pub(crate) fn faults_in_effect(&self, from: u64, to: u64) -> Vec<(Fault, &'a Event)> {
        let mut faults: Vec<(Fault, &Event)> = Vec::new();
        for event in self.events().take_while(|event| event.id.ordinal <= to) {
            match event.what {
                EventKind::Fault(Fault::Frame { .. }) => {}
                // The simulator's `Fault` also covers repairs, such as a restart. Only a real fault has a `why`.
                EventKind::Fault(fault) if Appearance::of(&fault).why_kind.is_some() => faults.push((fault, event)),
                // A repair before `from` cancels the faults that it ends.
                EventKind::Fault(end) if event.id.ordinal < from => {
                    faults.retain(|(fault, _)| !is_repair_of(&end, fault))
                }
                _ => {}
            }
        }
        faults
    }
}
