//! The positions at which stepping stops.

use super::Story;
use crate::protocol::node::earliest;

/// How far one step goes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum StepKind {
    /// Stops at the next event. With background traffic folded, it stops at the next one that is drawn.
    Event,
    /// Stops where a frame is sent, arrives or is lost.
    Frame,
    /// Stops where a program moves to another line.
    Line,
    /// Stops at a key event, such as a fault.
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
pub struct Stride {
    pub kind: StepKind,
    pub direction: StepDirection,
    pub traffic: ShownTraffic,
}

impl Story {
    /// The position at which a stride from the position `ordinal` stops.
    pub(crate) fn next_stop(&self, ordinal: u64, stride: Stride) -> Option<u64> {
        let mut nearest: Option<u64> = None;
        self.for_each_stop(stride.kind, stride.traffic, ordinal, &mut |event| {
            // The position after an event is one more than its ordinal.
            let stop = event + 1;
            match stride.direction {
                StepDirection::Forward if stop > ordinal => nearest = earliest(&[nearest, Some(stop)]),
                StepDirection::Back if stop < ordinal => nearest = nearest.max(Some(stop)),
                _ => {}
            }
        });
        nearest
    }

    /// Visits, in no order, the events after which a step from `ordinal` may stop. They are not stored, because a frame
    /// becomes background only when its response is known.
    fn for_each_stop(&self, kind: StepKind, traffic: ShownTraffic, ordinal: u64, visit: &mut dyn FnMut(u64)) {
        let frames = self.frames.iter().filter(|frame| traffic.includes(frame.background));
        let frames = frames.flat_map(|frame| std::iter::once(frame.event).chain(frame.ended));
        let marks = self.marks.iter().filter(|mark| !mark.background);

        match kind {
            StepKind::Event if traffic == ShownTraffic::Foreground => {
                frames.chain(marks.map(|mark| mark.event)).for_each(visit)
            }
            StepKind::Event => {
                // Every event is a stop, so only the neighbours of the position matter. A step forward stops after
                // event `near`, and a step back stops after event `near - 2`.
                let near = ordinal.clamp(self.events.start, self.events.end);
                (near.saturating_sub(2)..=near)
                    .filter(|event| self.events.contains(event))
                    .for_each(visit);
            }
            StepKind::Frame => frames.for_each(visit),
            StepKind::Line => {
                // A Java program is stepped by its stops. Only scripts, which have none, use their line changes.
                let is_script = |client: usize| self.stops.iter().all(|stop| stop.client != client);
                let scripts = self.lines.iter().filter(|(client, _)| is_script(**client));
                let changes = scripts.flat_map(|(_, lines)| lines).map(|change| change.event);
                changes
                    .chain(self.stops.iter().map(|stop| stop.event))
                    .for_each(visit);
            }
            StepKind::Moment => marks
                .filter(|mark| mark.what.kind().is_moment())
                .map(|mark| mark.event)
                .for_each(visit),
        }
    }
}
