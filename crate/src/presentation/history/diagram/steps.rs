//! Where the page's step buttons move to. A *position* is the number of events that have happened, so the position
//! right after the event with the ordinal 7 is 8.
//!
//! The parent module defines a *mark* (an event on a lane) and *background* (hidden by default).

use super::Diagram;
use crate::protocol::node::earliest;

/// How far one step goes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum StepKind {
    /// To the next event. If background traffic is hidden, to the next event that is drawn.
    Event,
    /// To where a frame is sent, arrives or is lost.
    Frame,
    /// To where a program moves to another line.
    Line,
    /// To a key event, such as a fault.
    Moment,
}

/// Which frames and marks count, when a run is drawn or stepped.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum ShownTraffic {
    All,
    /// Leaves out background traffic, such as heartbeats and fetches that return nothing.
    Foreground,
}

impl ShownTraffic {
    pub(crate) fn includes(self, is_background: bool) -> bool {
        self == ShownTraffic::All || !is_background
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StepDirection {
    Forward,
    Back,
}

/// One press of a step button.
#[derive(Debug, Clone, Copy)]
pub struct StepRequest {
    pub kind: StepKind,
    pub direction: StepDirection,
    pub traffic: ShownTraffic,
}

impl Diagram {
    /// The position to which a step from the position `ordinal` moves. `None` if there is none in that direction.
    pub(crate) fn step_target(&self, ordinal: u64, request: StepRequest) -> Option<u64> {
        let mut nearest: Option<u64> = None;
        self.for_each_step_end(request.kind, request.traffic, ordinal, &mut |event| {
            // The position after an event is one more than its ordinal.
            let stop = event + 1;
            match request.direction {
                StepDirection::Forward if stop > ordinal => nearest = earliest(&[nearest, Some(stop)]),
                StepDirection::Back if stop < ordinal => nearest = nearest.max(Some(stop)),
                _ => {}
            }
        });
        nearest
    }

    /// Visits, in no order, the events after which a step from the position `ordinal` may end. They are not stored,
    /// because a frame becomes background only when its response is known.
    fn for_each_step_end(&self, kind: StepKind, traffic: ShownTraffic, ordinal: u64, visit: &mut dyn FnMut(u64)) {
        let frames = self.frames.iter().filter(|frame| traffic.includes(frame.background));
        let frames = frames.flat_map(|frame| std::iter::once(frame.sent_in).chain(frame.ended_in));
        let marks = self.marks.iter().filter(|mark| !mark.background);

        match kind {
            StepKind::Event if traffic == ShownTraffic::Foreground => {
                frames.chain(marks.map(|mark| mark.event)).for_each(visit)
            }
            StepKind::Event => {
                // A step may end after any event, so only the neighbours of the position matter. From position 8, a
                // step forward ends after event 8, at position 9, and a step back ends after event 6, at position 7.
                let near = ordinal.clamp(self.events.start, self.events.end);
                (near.saturating_sub(2)..=near)
                    .filter(|event| self.events.contains(event))
                    .for_each(visit);
            }
            StepKind::Frame => frames.for_each(visit),
            StepKind::Line => {
                // The debugger stops are the events at which a Java program reaches a line or ends. A script
                // has none of those, so its line changes are used instead.
                let is_script = |client: usize| self.debugger_stops.iter().all(|stop| stop.client != client);
                let scripts = self.lines.iter().filter(|(client, _)| is_script(**client));
                let changes = scripts.flat_map(|(_, lines)| lines).map(|change| change.event);
                changes
                    .chain(self.debugger_stops.iter().map(|stop| stop.event))
                    .for_each(visit);
            }
            StepKind::Moment => marks
                .filter(|mark| mark.what.kind().is_moment())
                .map(|mark| mark.event)
                .for_each(visit),
        }
    }
}
