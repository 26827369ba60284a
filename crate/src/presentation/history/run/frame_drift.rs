//! Finds the frame of a share link whose time has *drifted*, because another release has written the link.
//!
//! A live run names a frame by its route and its time, as in `producer.1.Produce.at52000.1` (see `frame_names`). That
//! time can differ between releases in a run with Java, or with a consumer that validates its position. The name then
//! also matches a frame nearby, if there is only one.
//!
//! A *validation* is the OffsetForLeaderEpoch request with which a consumer checks its position after a change of
//! leader. Older releases sent none, so each one makes the consumer's later fetches one round trip later than in their
//! links.

use super::Run;
use super::frame_names::{has_same_route, timed_name};
use crate::presentation::history::diagram::{Diagram, FrameKind, FrameRow};
use crate::protocol::wire::ApiKey;
use crate::simulator::sim::FrameId;

/// Java's instructions take virtual time, so its frames move slightly when a release changes the class library. The
/// same margin covers the jitter of a validation's round trip.
const DRIFT_US_MAX: i64 = 2_000;

/// The round trip that is assumed for a validation whose request has not arrived yet.
const ROUND_TRIP_US_MAX: i64 = 1_000_000;

impl Run {
    /// How much later a frame can be than the time in its name. It is `None` if the run has neither Java nor a
    /// validation, so that its names are exact.
    pub(crate) fn frame_drift_us(&self) -> Option<i64> {
        let delay_us: i64 = validations(self.diagram()).map(round_trip_us).sum();
        let can_drift = delay_us > 0 || self.latest_lab().experiment().has_java();
        can_drift.then_some(delay_us + DRIFT_US_MAX)
    }
}

/// The OffsetForLeaderEpoch requests with which consumers have validated their positions. Up to release 0.5, a consumer
/// sent its Fetch in place of such a request.
fn validations(diagram: &Diagram) -> impl Iterator<Item = &FrameRow> {
    let is_validation = |frame: &&FrameRow| {
        frame.kind == FrameKind::Request && ApiKey(frame.api_key) == ApiKey::OFFSET_FOR_LEADER_EPOCH
    };
    diagram.frames.iter().filter(is_validation)
}

/// Estimates a round trip as twice the request's time in flight, because its response may not have been sent yet.
fn round_trip_us(request: &FrameRow) -> i64 {
    if request.ended_in.is_some() { 2 * (request.end_us - request.sent_us) } else { ROUND_TRIP_US_MAX }
}

/// How much later this frame was sent than in a release without validation. Each Fetch follows the response to the
/// previous one, so the delay stays.
fn validation_delay_us(validations: &[&FrameRow], frame: &FrameRow) -> i64 {
    if ApiKey(frame.api_key) != ApiKey::FETCH {
        return 0;
    }

    let has_lanes =
        |request: &FrameRow| [(frame.from, frame.to), (frame.to, frame.from)].contains(&(request.from, request.to));
    let earlier = validations
        .iter()
        .filter(|request| request.sent_us < frame.sent_us && has_lanes(request));
    earlier.map(|request| round_trip_us(request)).sum()
}

/// The frame that a timed name meant before its time drifted. It must be the only frame with the name's lanes and API
/// that was sent within [`DRIFT_US_MAX`] of the name's time, with or without the delay of validations.
pub(super) fn drifted_write(diagram: &Diagram, name: &str) -> Option<FrameId> {
    // The route is the `FROM.TO.API` of the name. Only the first frame of a microsecond, with N = 1, can be found.
    let (route, sent) = name.strip_suffix(".1")?.rsplit_once(".at")?;
    let sent: i64 = sent.parse().ok()?;
    let has_route = |other_name: String| {
        other_name
            .rsplit_once(".at")
            .is_some_and(|(other_route, _)| other_route == route)
    };

    let validations: Vec<&FrameRow> = validations(diagram).collect();
    let is_near = |frame: &FrameRow| {
        let delays_us = [0, validation_delay_us(&validations, frame)];
        delays_us
            .iter()
            .any(|delay_us| (frame.sent_us - delay_us - sent).abs() <= DRIFT_US_MAX)
    };
    let mut near = diagram
        .numbered_frames()
        .filter(|(id, frame)| is_near(frame) && timed_name(diagram, *id).is_some_and(has_route));
    let (_, frame) = near.next()?;
    if near.next().is_some() || may_be_neighbour(diagram, frame) {
        return None;
    }
    FrameId::of(frame.write()?)
}

/// Whether a name that is close to this frame's time may have meant a neighbour of the frame.
///
/// In a loop, each earlier frame on the same route adds up to [`DRIFT_US_MAX`] to the drift. The frame is ambiguous if
/// that sum can reach the gap to the previous frame. For example, after 5 earlier frames that each drift by 2 ms, the
/// frame must be more than 10 ms after the previous one.
fn may_be_neighbour(diagram: &Diagram, frame: &FrameRow) -> bool {
    let is_earlier = |other: &&FrameRow| other.sent_us < frame.sent_us && has_same_route(other, frame);
    let earlier: Vec<_> = diagram.frames.iter().filter(is_earlier).collect();
    let Some(previous) = earlier.last() else { return false };
    frame.sent_us - previous.sent_us <= DRIFT_US_MAX * earlier.len() as i64
}
