//! Tracks the periods in which each process is paused or down, from the faults in the events. The sequence diagram
//! shades the process's lane (its column) during such an [`Outage`].

use super::{DiagramBuilder, Outage};
use crate::presentation::history::fault::ends_process;
use crate::protocol::node::Note;
use crate::simulator::sim::{Event, EventKind, Fault};

impl DiagramBuilder {
    pub(super) fn observe_outages(&mut self, event: &Event) {
        let now_us = self.time_us(event);
        // `down_us` is where the paused part of an outage ends, so it follows the clock while the pause lasts.
        for index in &self.pause_outages {
            self.diagram.outages[*index].down_us = now_us;
        }

        // Console tools and real clients start and exit all the time, so they have no outages.
        let process = event.process().filter(|process| !self.is_external(*process));
        let Some(lane) = process.and_then(|process| self.lane(process)) else { return };
        let is_client = self.client(lane).is_some();
        let outages = &mut self.diagram.outages;
        let last_index = outages.iter().rposition(|outage| outage.lane == lane);
        let new_outage =
            Outage { lane, unresponsive_us: now_us, down_us: now_us, restarted_us: None, serving_us: None };

        match (&event.what, last_index) {
            // `Die` freezes the process. A kill follows as a fault of its own.
            (EventKind::Fault(Fault::Die { .. }), _) => outages.push(new_outage),
            (EventKind::Fault(Fault::Pause(_)), _) => {
                self.pause_outages.push(outages.len());
                outages.push(new_outage);
            }
            // A `restart` after `close` kills a client that has already ended.
            (EventKind::Fault(Fault::Kill(_)), _) if self.is_closed_by_lane[lane] => {}
            // A controlled shutdown counts from its start, although the broker serves until it has moved its leaders.
            (EventKind::Fault(fault), _) if ends_process(fault) => {
                self.pause_outages.retain(|index| Some(*index) != last_index);
                // A process that was already frozen continues its outage.
                match last_index {
                    Some(last) if outages[last].restarted_us.is_none() => outages[last].down_us = now_us,
                    _ => outages.push(new_outage),
                }
            }
            (EventKind::Fault(Fault::Resume(_)), Some(last)) => {
                self.pause_outages.retain(|index| *index != last);
                outages[last].down_us = now_us;
                outages[last].restarted_us = Some(now_us);
                outages[last].serving_us = Some(now_us);
            }
            (EventKind::Fault(Fault::Start { .. }), Some(last)) => {
                outages[last].restarted_us.get_or_insert(now_us);
            }
            // A client is back with the first input that it handles, and a server when it reports that it is serving.
            (EventKind::Handled { .. }, Some(last))
                if is_client || event.notes().any(|note| matches!(note, Note::Serving { .. })) =>
            {
                outages[last].serving_us.get_or_insert(now_us);
            }
            _ => {}
        }
    }
}
