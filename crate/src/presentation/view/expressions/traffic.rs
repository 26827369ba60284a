//! The expression functions that count events, requests and responses since t = 0, such as a producer's Produce
//! requests.
//!
//! They count rows of the sequence diagram. There each process has a column, its *lane*. A frame is an arrow between
//! two lanes, and a *mark* is an event on one lane, such as an append or a crash.

use super::clients::client_index;
use super::number;
use crate::presentation::history::diagram::FrameKind;
use crate::presentation::history::observer::Observer;
use crate::simulator::script::expression::Value;
use crate::simulator::script::{MarkKind, Party};

/// Counts the marks of one kind, on the lane of `party` (a node or a client) or on all lanes.
pub(super) fn count_marks(observer: &Observer<'_>, kind: MarkKind, party: Option<&Party>) -> Option<Value> {
    let lane = match party {
        Some(party) => Some(observer.lane_of_party(party)?),
        None => None,
    };

    let marks = observer.snapshot.diagram.marks.iter().filter(|mark| {
        mark.what.kind() == kind
            && has_happened_since_start(observer, mark.event)
            && lane.is_none_or(|lane| mark.lane == lane)
    });
    number(marks.count())
}

/// Counts the requests or the responses of an API. A request counts when it is sent, and a response when it arrives.
pub(super) fn count_frames(
    observer: &Observer<'_>,
    kind: FrameKind,
    api_key: i16,
    party: Option<&Party>,
) -> Option<Value> {
    let lane = match party {
        Some(party) => Some(observer.lane_of_party(party)?),
        None => None,
    };

    let frames = observer.snapshot.diagram.frames.iter().filter(|frame| {
        let event = if kind == FrameKind::Request { Some(frame.sent_in) } else { frame.delivered_in() };
        frame.api_key == api_key
            && frame.kind == kind
            && event.is_some_and(|event| has_happened_since_start(observer, event))
            && lane.is_none_or(|lane| frame.from == lane || frame.to == lane)
    });
    number(frames.count())
}

/// Whether the event with this number lies between t = 0 and the snapshot. The diagram also has the rows of later
/// events, and of the warm-up, which starts the cluster before t = 0.
fn has_happened_since_start(observer: &Observer<'_>, event: u64) -> bool {
    (observer.history.warm_up_events..observer.snapshot.event_count).contains(&event)
}

impl Observer<'_> {
    /// The lane of a node or a client, if it has one.
    pub(crate) fn lane_of_party(&self, party: &Party) -> Option<usize> {
        let lab = self.snapshot.lab;
        let process = match party {
            Party::Node(node) => lab.servers().get(node)?,
            Party::Client(_) => lab.clients().get(client_index(self, party)?)?,
        };
        self.snapshot
            .diagram
            .lanes
            .iter()
            .position(|lane| lane.process == *process)
    }
}
