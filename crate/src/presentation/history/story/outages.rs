//! When each process is paused or down.

use super::{Outage, StoryBuilder};
use crate::presentation::history::fault::Appearance;
use crate::protocol::node::Note;
use crate::simulator::sim::{Event, EventKind, Fault};

impl StoryBuilder {
    pub(super) fn observe_outages(&mut self, event: &Event) {
        let at = self.at(event);
        // The outage of a paused process lasts up to the latest event.
        for outage in &self.paused {
            self.story.outages[*outage].dead = at;
        }

        let process = event.process().filter(|process| !self.is_terminal(*process));
        let Some(lane) = process.and_then(|process| self.lane(process)) else { return };
        let is_client = self.client(lane).is_some();
        let outages = &mut self.story.outages;
        // The index of the lane's most recent outage.
        let last = outages.iter().rposition(|outage| outage.lane == lane);
        let new = Outage { lane, dying: at, dead: at, start: None, serving: None };

        match (&event.what, last) {
            (EventKind::Fault(Fault::Die { .. }), _) => outages.push(new),
            (EventKind::Fault(Fault::Pause(_)), _) => {
                self.paused.push(outages.len());
                outages.push(new);
            }
            // A `restart` after `close` kills a client that has already ended.
            (EventKind::Fault(Fault::Kill(_)), _) if self.closed[lane] => {}
            // The fault takes the process down. A controlled shutdown counts from its start, although the broker
            // serves until it has moved its leaders.
            (EventKind::Fault(fault), _) if Appearance::of(fault).status.is_some() => {
                self.paused.retain(|outage| Some(*outage) != last);
                // A process that was already paused or dying continues its outage.
                match last {
                    Some(last) if outages[last].start.is_none() => outages[last].dead = at,
                    _ => outages.push(new),
                }
            }
            (EventKind::Fault(Fault::Resume(_)), Some(last)) => {
                self.paused.retain(|outage| *outage != last);
                outages[last] = Outage { dead: at, start: Some(at), serving: Some(at), ..outages[last] };
            }
            (EventKind::Fault(Fault::Start { .. }), Some(last)) => _ = outages[last].start.get_or_insert(at),
            // A client is back with the first input that it handles, and a server when it reports that it is serving.
            (EventKind::Handled { .. }, Some(last))
                if is_client || event.notes().any(|note| matches!(note, Note::Serving { .. })) =>
            {
                outages[last].serving.get_or_insert(at);
            }
            _ => {}
        }
    }
}
