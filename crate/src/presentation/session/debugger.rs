//! Finds where the Java debugger stops next, forwards or backwards.
//!
//! The run records a *debugger stop* for each event in which a program enters a line, or ends. So stepping, and
//! continuing to a breakpoint, are searches in that list.

use serde::{Deserialize, Serialize};

use crate::java::Location;
use crate::presentation::history::diagram::DebuggerStop;
use crate::presentation::history::run::Run;

/// A search for the nearest debugger stop of a program among the computed events.
#[derive(Debug, Clone, Default, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct StopQuery {
    pub program: String,
    pub is_backward: bool,
    /// The lines to search for. If this is `None`, every line counts, and so does the program's end.
    #[serde(default)]
    pub breakpoints: Option<Vec<Location>>,
    /// The event to search from. The default is the one that the reader is viewing.
    #[serde(default)]
    pub event: Option<u64>,
}

/// The debugger stop that a [`StopQuery`] has found.
#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct FoundStop {
    pub event: u64,
    pub us: i64,
}

impl StopQuery {
    fn stops_at(&self, stop: &DebuggerStop) -> bool {
        match &self.breakpoints {
            Some(breakpoints) => stop.location.is_some_and(|location| breakpoints.contains(&location)),
            None => true,
        }
    }
}

impl FoundStop {
    /// The nearest debugger stop that matches the query. The event at which the search starts does not count.
    pub(super) fn find(run: &Run, query: &StopQuery) -> Option<FoundStop> {
        let clients = &run.latest_lab().experiment().clients;
        let client = clients.iter().position(|client| client.name == query.program)?;
        let is_wanted = |stop: &&DebuggerStop| stop.client == client && query.stops_at(stop);

        let stops = &run.diagram().debugger_stops;
        let from = query.event.unwrap_or(run.last_event());
        let found = if query.is_backward {
            let earlier = &stops[..stops.partition_point(|stop| stop.event < from)];
            earlier.iter().rfind(is_wanted)
        } else {
            let later = &stops[stops.partition_point(|stop| stop.event <= from)..];
            later.iter().find(is_wanted)
        };
        found.map(|stop| FoundStop { event: stop.event, us: run.event_time_us(stop.event) })
    }
}
