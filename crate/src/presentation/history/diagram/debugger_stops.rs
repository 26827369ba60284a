//! The events at which the page's debugger can stop a Java program. They also tell on which line a program ended.

use super::Diagram;
use crate::java::Location;

/// An event in which a thread of a Java program reaches a line, or the program ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct DebuggerStop {
    pub event: u64,
    /// The program, given by the index of its client in the experiment.
    pub client: usize,
    /// The line that a thread is about to execute. `None` at the program's end.
    pub location: Option<Location>,
}

impl Diagram {
    /// The last line of its first source file that a client's program executed before it ended, counting from 1.
    ///
    /// A restarted program can end several times in the first `event_count` events, so `ends_to_skip` says how many of
    /// the newest ends to skip. For the stops `3, 4, end, 3, 5, end`, skipping none gives 5, and skipping one gives 4.
    pub(crate) fn line_before_end(&self, client: usize, event_count: u64, ends_to_skip: usize) -> Option<u32> {
        let past_count = self.debugger_stops.partition_point(|stop| stop.event < event_count);
        let past_stops = &self.debugger_stops[..past_count];
        let is_end = |stop: &DebuggerStop| stop.client == client && stop.location.is_none();

        // The first slice has the stops after the newest end, so it is skipped too.
        let stops = past_stops.rsplit(is_end).nth(ends_to_skip + 1)?;
        let mut locations = stops
            .iter()
            .filter(|stop| stop.client == client)
            .filter_map(|stop| stop.location);
        Some(locations.rfind(is_line_of_first_file)?.line)
    }
}

fn is_line_of_first_file(location: &Location) -> bool {
    location.source == 0 && location.line > 0
}
