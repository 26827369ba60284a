//! Tracks the periods in which each process is paused or down, from the faults in the events. The sequence diagram
//! shades the process's lane during such an [`Outage`]. A *lane* is the column of one process. Console tools and real
//! clients (the *terminals*) have no outages.

use super::{DiagramBuilder, Outage};
use crate::presentation::history::fault::Appearance;
use crate::protocol::node::Note;
use crate::simulator::sim::{Event, EventKind, Fault};

impl DiagramBuilder {
    pub(super) fn observe_outages(&mut self, event: &Event) {
        let at = self.at(event);
        // The outage of a paused process lasts up to the latest event.
        for outage in &self.paused {
            self.diagram.outages[*outage].down_us = at;
        }

        let process = event.process().filter(|process| !self.is_terminal(*process));
        let Some(lane) = process.and_then(|process| self.lane(process)) else { return };
        let is_client = self.client(lane).is_some();
        let outages = &mut self.diagram.outages;
        // The index of the lane's most recent outage.
        let last = outages.iter().rposition(|outage| outage.lane == lane);
        let new = Outage { lane, unresponsive_us: at, down_us: at, restarted_us: None, serving_us: None };

        match (&event.what, last) {
            // `Die` freezes the process. A kill follows as a fault of its own.
            (EventKind::Fault(Fault::Die { .. }), _) => outages.push(new),
            (EventKind::Fault(Fault::Pause(_)), _) => {
                self.paused.push(outages.len());
                outages.push(new);
            }
            // A `restart` after `close` kills a client that has already ended.
            (EventKind::Fault(Fault::Kill(_)), _) if self.closed[lane] => {}
            // A fault that has a status, such as "crashed", takes the process down. A controlled shutdown counts from
            // its start, although the broker serves until it has moved its leaders.
            (EventKind::Fault(fault), _) if Appearance::of(fault).status.is_some() => {
                self.paused.retain(|outage| Some(*outage) != last);
                // A process that was already paused or dying continues its outage.
                match last {
                    Some(last) if outages[last].restarted_us.is_none() => outages[last].down_us = at,
                    _ => outages.push(new),
                }
            }
            (EventKind::Fault(Fault::Resume(_)), Some(last)) => {
                self.paused.retain(|outage| *outage != last);
                outages[last] = Outage { down_us: at, restarted_us: Some(at), serving_us: Some(at), ..outages[last] };
            }
            (EventKind::Fault(Fault::Start { .. }), Some(last)) => _ = outages[last].restarted_us.get_or_insert(at),
            // A client is back with the first input that it handles, and a server when it reports that it is serving.
            (EventKind::Handled { .. }, Some(last))
                if is_client || event.notes().any(|note| matches!(note, Note::Serving { .. })) =>
            {
                outages[last].serving_us.get_or_insert(at);
            }
            _ => {}
        }
    }
}
