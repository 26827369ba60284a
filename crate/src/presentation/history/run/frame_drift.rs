//! Backward compatibility for share links. A link can name a frame by its route and its time in microseconds, as in
//! `producer.1.Produce.at52000.1`. This release may send that frame at a slightly different time than the release that
//! wrote the link, so the time is matched with a tolerance.
//!
//! The time *drifts* for two reasons:
//!
//! - Java instructions take virtual time, so a change to the class library moves a Java program's frames.
//! - After a change of leader, a consumer validates its position with an OffsetForLeaderEpoch request. Up to release
//!   0.5 it did not, so each validation delays its later fetches by one round trip.

use super::Run;
use super::frame_names::{has_same_route, route_name};
use crate::presentation::history::diagram::{Diagram, FrameKind, FrameRow};
use crate::protocol::wire::ApiKey;
use crate::simulator::sim::FrameId;

/// The tolerance. It covers the drift of Java, and the jitter of a validation's round trip.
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

/// Finds the frame that a name meant before its time drifted. It must be the only frame on the name's route that was
/// sent within [`DRIFT_US_MAX`] of the name's time, with or without the delay of validations.
pub(super) fn find_drifted_frame(diagram: &Diagram, name: &str) -> Option<FrameId> {
    // The name is `ROUTE.atTIME.N`. Only the first frame of a microsecond, with N = 1, can be found.
    let (route, time) = name.strip_suffix(".1")?.rsplit_once(".at")?;
    let named_us: i64 = time.parse().ok()?;

    let validations: Vec<&FrameRow> = validations(diagram).collect();
    let is_near = |us: i64| us.abs_diff(named_us) <= DRIFT_US_MAX.unsigned_abs();
    let is_match = |frame: &&FrameRow| {
        let undelayed_us = frame.sent_us - validation_delay_us(&validations, frame);
        (is_near(frame.sent_us) || is_near(undelayed_us))
            && frame.frame_id().is_some()
            && route_name(diagram, frame) == route
    };

    let mut matches = diagram.frames.iter().filter(is_match);
    let frame = matches.next()?;
    if matches.next().is_some() || is_ambiguous(diagram, frame) {
        return None;
    }
    frame.frame_id()
}

/// Whether a name that is close to this frame's time may have meant a neighbouring frame.
///
/// When a program sends in a loop, the drift adds up, by at most [`DRIFT_US_MAX`] for each earlier frame on the route.
/// So after 5 earlier frames, a frame is unambiguous only if it is more than 5 × 2 ms after the previous one.
fn is_ambiguous(diagram: &Diagram, frame: &FrameRow) -> bool {
    let is_earlier = |other: &&FrameRow| other.sent_us < frame.sent_us && has_same_route(other, frame);
    let earlier: Vec<_> = diagram.frames.iter().filter(is_earlier).collect();
    let Some(previous) = earlier.last() else { return false };
    frame.sent_us - previous.sent_us <= DRIFT_US_MAX * earlier.len() as i64
}

/// The requests with which consumers have validated their positions.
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
/// previous one, so the delay carries over to every later Fetch.
fn validation_delay_us(validations: &[&FrameRow], frame: &FrameRow) -> i64 {
    if ApiKey(frame.api_key) != ApiKey::FETCH {
        return 0;
    }

    let is_between_same_processes =
        |request: &FrameRow| [(frame.from, frame.to), (frame.to, frame.from)].contains(&(request.from, request.to));
    let earlier = validations
        .iter()
        .filter(|request| request.sent_us < frame.sent_us && is_between_same_processes(request));
    earlier.map(|request| round_trip_us(request)).sum()
}
