//! Finds the frame fault that a client's card reports: a frame that the network is holding, or has lost.
//!
//! A held frame is reported until it arrives. A lost frame is reported until a later request of the same API has
//! succeeded. Frames are read from the rows of the sequence view, in which a client's column is its *lane*. Those rows
//! also cover the events after the scene's, so each event is compared with `ordinal`, the number of events so far.

use super::types::{FrameFaultView, NetworkFault};
use crate::basics::ordered::BTreeMap;
use crate::presentation::history::diagram::{FrameKind, FrameRow};
use crate::presentation::history::observer::Observer;
use crate::protocol::wire::ApiKey;
use crate::simulator::sim::FrameId;

/// The fault of the latest frame in this lane that is still reported.
///
/// A request has succeeded when its response has arrived. If the client `expects_no_response`, as with acks=0, the
/// arrival of the request is enough.
pub(super) fn network(observer: &Observer<'_>, lane: usize, expects_no_response: bool) -> Option<FrameFaultView> {
    let diagram = observer.snapshot.diagram;
    let ordinal = observer.snapshot.event_count;
    // A frame is identified by the socket write that sent it.
    let faulted_writes = &observer.history.faulted_frames;
    let is_in_lane = |frame: &&FrameRow| frame.from == lane || frame.to == lane;

    // The search starts at the lane's first frame with a fault.
    let mut faulted_ids = faulted_writes
        .iter()
        .filter_map(|write| diagram.frame_id_by_write(*write));
    let first_id = faulted_ids.find(|id| diagram.frame(*id).is_some_and(|frame| is_in_lane(&frame)))?;
    let frames = (first_id..).map_while(|id| diagram.frame(id)).filter(is_in_lane);

    // For each API key, the event that sent the latest frame that shows a success.
    let mut last_success_by_api = BTreeMap::new();
    let mut held_or_lost: Vec<&FrameRow> = Vec::new();
    for frame in frames {
        let has_arrived = frame.delivered_in().is_some_and(|event| event < ordinal);
        if !has_arrived {
            let write = frame.write().and_then(FrameId::of);
            if write.is_some_and(|write| faulted_writes.contains(&write)) {
                held_or_lost.push(frame);
            }
        } else if frame.to == lane || expects_no_response {
            last_success_by_api.insert(frame.api_key, frame.sent_in);
        }
    }

    for frame in held_or_lost.into_iter().rev() {
        // The frame has not arrived. So if its flight has ended, it was lost.
        let lost_in = frame.ended_in.filter(|event| *event < ordinal);
        if let Some(lost_in) = lost_in
            && let Some(&succeeded_in) = last_success_by_api.get(&frame.api_key)
            && succeeded_in > lost_in
        {
            continue;
        }

        let fault = if lost_in.is_some() { NetworkFault::Lost } else { NetworkFault::Held };
        let response = frame.kind == FrameKind::Response;
        return Some(FrameFaultView { fault, api: ApiKey(frame.api_key).name(), response });
    }
    None
}
