//! Finds where the page's step buttons move to, such as "next frame" or "previous line".
//!
//! A position is the number of events that have happened. Events are numbered from 0, so the position right after event
//! 7 is 8.

use super::Diagram;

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

/// Which traffic counts when a run is drawn or stepped.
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
    /// The position to which a step from `position` moves. `None` if there is none in that direction.
    pub(crate) fn step_target(&self, position: u64, request: StepRequest) -> Option<u64> {
        if request.kind == StepKind::Event && request.traffic == ShownTraffic::All {
            return self.adjacent_position(position, request.direction);
        }

        let mut target: Option<u64> = None;
        self.for_each_step_event(request.kind, request.traffic, &mut |event| {
            let candidate = event + 1;
            let is_better = match request.direction {
                StepDirection::Forward => candidate > position && target.is_none_or(|best| candidate < best),
                StepDirection::Back => candidate < position && target.is_none_or(|best| candidate > best),
            };
            if is_better {
                target = Some(candidate);
            }
        });
        target
    }

    /// The nearest position in that direction that is right after one of the diagram's events.
    fn adjacent_position(&self, position: u64, direction: StepDirection) -> Option<u64> {
        let first = self.events.start + 1;
        let last = self.events.end;
        let target = match direction {
            StepDirection::Forward => position.checked_add(1)?.max(first),
            StepDirection::Back => position.checked_sub(1)?.min(last),
        };
        (first..=last).contains(&target).then_some(target)
    }

    /// Visits, in no order, the drawn events after which a step may end. They are not stored, because a frame turns out
    /// to be background traffic only when its response is known.
    fn for_each_step_event(&self, kind: StepKind, traffic: ShownTraffic, visit: &mut dyn FnMut(u64)) {
        let frames = self.frames.iter().filter(|frame| traffic.includes(frame.background));
        let frame_events = frames.flat_map(|frame| std::iter::once(frame.sent_in).chain(frame.ended_in));
        // A mark is an event that is drawn as a symbol, such as a crash. A background mark never ends a step.
        let marks = self.marks.iter().filter(|mark| !mark.background);

        match kind {
            StepKind::Event => frame_events.chain(marks.map(|mark| mark.event)).for_each(visit),
            StepKind::Frame => frame_events.for_each(visit),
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
