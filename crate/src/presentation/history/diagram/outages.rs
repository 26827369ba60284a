//! Tracks the periods in which each process is paused or down, from the faults in the events. The sequence diagram
//! shades the process's lane (its column) during such an [`Outage`].
//!
//! An outage has three phases between four times, and a phase can be empty. These events set the times:
//!
//! ```text
//!               unresponsive_us     down_us       restarted_us      serving_us
//!                      |--- frozen ----|---- down -----|--- booting ----|
//! a crash:            Kill            Kill           Start         serves again
//! a slow crash:       Die             Kill           Start         serves again
//! a pause:           Pause           Resume          Resume           Resume
//! ```

use super::{DiagramBuilder, Outage};
use crate::presentation::history::fault::ends_process;
use crate::protocol::node::Note;
use crate::simulator::sim::{Event, EventKind, Fault};

impl Outage {
    /// Sets the end of the frozen phase, which is also the start of the down phase.
    fn set_frozen_until(&mut self, until_us: i64) {
        self.down_us = until_us;
    }

    /// Ends a pause. The process serves at once, so the down and booting phases are empty.
    fn resume(&mut self, now_us: i64) {
        self.set_frozen_until(now_us);
        self.restarted_us = Some(now_us);
        self.serving_us = Some(now_us);
    }
}

impl DiagramBuilder {
    pub(super) fn observe_outages(&mut self, event: &Event) {
        let now_us = self.time_us(event);
        // The end of an ongoing pause is not known yet, so its frozen phase grows with every event.
        for index in &self.pause_outages {
            self.diagram.outages[*index].set_frozen_until(now_us);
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
            // A program restarts its client with a `Kill` and a `Start`. Killing a closed client is no outage.
            (EventKind::Fault(Fault::Kill(_)), _) if self.is_closed_by_lane[lane] => {}
            // The process goes down, as by a kill, a power cut or a controlled shutdown. A shutdown counts from its
            // start, although the broker serves until it has moved its leaders.
            (EventKind::Fault(fault), _) if ends_process(fault) => {
                self.pause_outages.retain(|index| Some(*index) != last_index);
                // If the process was already frozen, its outage goes on to the down phase.
                match last_index {
                    Some(last) if outages[last].restarted_us.is_none() => outages[last].set_frozen_until(now_us),
                    _ => outages.push(new_outage),
                }
            }
            (EventKind::Fault(Fault::Resume(_)), Some(last)) => {
                self.pause_outages.retain(|index| *index != last);
                outages[last].resume(now_us);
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
