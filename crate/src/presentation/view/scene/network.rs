//! Finds the network fault that a client's box in the cluster view reports: a request or response that the network is
//! holding back, or has lost.
//!
//! A held frame is reported until it arrives. A lost frame is reported until a later request of the same API has
//! succeeded. The frames come from the sequence diagram, in which the client's column is its *lane*.

use super::types::{FrameFaultView, NetworkFault};
use crate::basics::ordered::BTreeMap;
use crate::presentation::history::diagram::{FrameKind, FrameRow};
use crate::presentation::history::observer::Observer;
use crate::protocol::wire::ApiKey;

/// The fault of the latest frame in this lane that is still reported.
///
/// A request has succeeded when its response has arrived. If the client `expects_no_response`, as with acks=0, the
/// arrival of the request is enough.
pub(super) fn latest_frame_fault(
    observer: &Observer<'_>,
    lane: usize,
    expects_no_response: bool,
) -> Option<FrameFaultView> {
    // The user may have rewound the run, so the diagram can also have events that lie after the snapshot.
    let has_happened = |event: u64| event < observer.snapshot.event_count;

    let mut held_or_lost: Vec<&FrameRow> = Vec::new();
    // For each API key, the event that sent the latest frame that shows a success.
    let mut last_success_by_api = BTreeMap::new();
    for frame in frames_since_first_fault(observer, lane)? {
        let has_arrived = frame.delivered_in().is_some_and(has_happened);
        let is_to_client = frame.to == lane;
        if has_arrived && (is_to_client || expects_no_response) {
            last_success_by_api.insert(frame.api_key, frame.sent_in);
        } else if !has_arrived && has_fault(observer, frame) {
            held_or_lost.push(frame);
        }
    }

    held_or_lost.into_iter().rev().find_map(|frame| {
        let last_success_event = last_success_by_api.get(&frame.api_key);
        // A frame whose transit has ended without an arrival was lost.
        let loss_event = frame.ended_in.filter(|event| has_happened(*event));
        let fault = match (loss_event, last_success_event) {
            (None, _) => NetworkFault::Held,
            (Some(loss), Some(&success)) if success > loss => return None,
            (Some(_), _) => NetworkFault::Lost,
        };
        Some(FrameFaultView { fault, api: ApiKey(frame.api_key).name(), response: frame.kind == FrameKind::Response })
    })
}

/// The frames from and to a lane, starting at the first that a fault has affected. It is `None` if there is no such
/// frame, which saves most clients the scan.
fn frames_since_first_fault<'a>(
    observer: &Observer<'a>,
    lane: usize,
) -> Option<impl Iterator<Item = &'a FrameRow> + use<'a>> {
    let diagram = observer.snapshot.diagram;
    let is_in_lane = move |frame: &FrameRow| frame.from == lane || frame.to == lane;

    // The history has the ids of the affected frames. The diagram has a row for each frame, in the order of sending.
    let faulted = observer.history.faulted_frames.iter();
    let mut faulted_rows = faulted.filter_map(|frame_id| diagram.row_of_frame(*frame_id));
    let first_row = faulted_rows.find(|row| diagram.frame(*row).is_some_and(is_in_lane))?;

    let frames = (first_row..).map_while(move |row| diagram.frame(row));
    Some(frames.filter(move |frame| is_in_lane(frame)))
}

fn has_fault(observer: &Observer<'_>, frame: &FrameRow) -> bool {
    let frame_id = frame.frame_id();
    frame_id.is_some_and(|frame_id| observer.history.faulted_frames.contains(&frame_id))
}
