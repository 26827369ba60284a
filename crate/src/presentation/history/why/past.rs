//! The events up to a run's position, and the faults among them. [`Past`] also makes a [`Link`] from an event, which is
//! one step of an explanation. A link is drawn in a *lane*, the column of one process in the sequence diagram.

use super::{Link, LinkEvent};
use crate::lab::simulation::Lab;
use crate::presentation::history::fault::{Appearance, FaultEvent, lane_process};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::run::Run;
use crate::presentation::history::story::Story;
use crate::protocol::node::EventId;
use crate::simulator::sim::{Event, EventKind, Events, Fault, ProcessId};

pub(super) struct Past<'a> {
    pub run: &'a Run,
    pub observer: Observer<'a>,
}

impl Events for Past<'_> {
    fn get(&self, id: EventId) -> Option<&Event> {
        self.event(id.ordinal)
    }
}

impl<'a> Past<'a> {
    pub(crate) fn new(run: &'a Run) -> Past<'a> {
        Past { run, observer: Observer::new(run.snapshot()) }
    }

    pub(crate) fn lab(&self) -> &'a Lab {
        self.observer.snapshot.lab
    }

    pub(crate) fn story(&self) -> &'a Story {
        self.observer.snapshot.story
    }

    pub(crate) fn event(&self, ordinal: u64) -> Option<&'a Event> {
        self.observer.snapshot.event(ordinal)
    }

    /// The events from the run's oldest history on. A live run has discarded the earlier ones.
    pub(crate) fn events(&self) -> impl DoubleEndedIterator<Item = &'a Event> {
        (self.run.oldest_history().events..self.run.ordinal()).filter_map(|ordinal| self.event(ordinal))
    }

    /// Microseconds since t = 0.
    pub(crate) fn at(&self, event: &Event) -> i64 {
        self.run.at_event(event.id.ordinal)
    }

    pub(crate) fn lane(&self, process: ProcessId) -> Option<usize> {
        self.story().lanes.iter().position(|lane| lane.process == process)
    }

    pub(crate) fn client_name(&self, client: usize) -> &'a str {
        self.lab()
            .experiment()
            .clients
            .get(client)
            .map_or("", |client| &client.name)
    }

    /// A link in the lane of the event's own process.
    pub(crate) fn link(&self, event: &Event, what: LinkEvent) -> Link {
        let lane = event.process().and_then(|process| self.lane(process));
        Link { event: event.id.ordinal, at: self.at(event), lane, what, frame: None }
    }

    /// A link in the lane of the process that the event is about.
    pub(crate) fn link_of(&self, process: ProcessId, event: &Event, what: LinkEvent) -> Link {
        Link { lane: self.lane(process), ..self.link(event, what) }
    }

    /// The link of an event that begins a fault. A frame's fault is in the lane of the frame's receiver.
    pub(crate) fn fault(&self, event: &Event) -> Option<Link> {
        let EventKind::Fault(fault) = &event.what else { return None };
        let kind = Appearance::of(fault).why?;
        let link =
            self.link(event, LinkEvent::Fault { fault: FaultEvent::of(fault, |process| self.lane(process)), kind });
        let (lane, frame) = match *fault {
            Fault::Frame { write, .. } => {
                let frame = self.story().frame_of(write);
                (frame.and_then(|frame| Some(self.story().frame(frame)?.to)), frame)
            }
            _ => (lane_process(fault).and_then(|process| self.lane(process)), None),
        };
        Some(Link { lane, frame, ..link })
    }

    /// The faults of processes and of the network that were in effect at some time from event `from` to event `to`,
    /// oldest first. Faults of single frames are left out.
    pub(crate) fn outages(&self, from: u64, to: u64) -> Vec<(Fault, &'a Event)> {
        let mut outages: Vec<(Fault, &Event)> = Vec::new();
        for event in self.events().take_while(|event| event.id.ordinal <= to) {
            match event.what {
                EventKind::Fault(Fault::Frame { .. }) => {}
                // Only the beginning of a fault has a `why`. A repair has none.
                EventKind::Fault(fault) if Appearance::of(&fault).why.is_some() => outages.push((fault, event)),
                // A repair before `from` cancels the faults that it ends.
                EventKind::Fault(end) if event.id.ordinal < from => outages.retain(|(fault, _)| !ends(&end, fault)),
                _ => {}
            }
        }
        outages
    }
}

/// Whether the action `end` repairs `fault`, as a restart repairs a kill.
fn ends(end: &Fault, fault: &Fault) -> bool {
    match (*end, *fault) {
        (Fault::HealLink { between, .. }, Fault::CutLink { .. }) => cuts(fault, between.0, between.1),
        (Fault::Reconnect(reconnected), Fault::Isolate(isolated)) => reconnected == isolated,
        (Fault::Resume(resumed), Fault::Pause(paused)) => resumed == paused,
        (Fault::Start { process, .. }, _) => fault.process() == Some(process),
        _ => false,
    }
}

/// Whether a fault cuts the network between two processes, in either direction.
pub(super) fn cuts(fault: &Fault, one: ProcessId, other: ProcessId) -> bool {
    match *fault {
        Fault::CutLink { between, .. } => between == (one, other) || between == (other, one),
        Fault::Isolate(process) => one != other && (process == one || process == other),
        _ => false,
    }
}
