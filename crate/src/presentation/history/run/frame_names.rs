//! Names for frames that do not depend on event ordinals, correlation ids or timing. Share links hold them, so the
//! format must not change.
//!
//! A *counted* name of a request is `FROM.TO.API[_SUBJECT].N`, such as `producer.1.Produce_3-5.2`: the n-th request
//! between those two lanes with that API and subject. The subject of a Produce is its records and that of a Fetch its
//! highest offset. A response has its request's name with `.response` appended.
//!
//! A live run discards old frames, so it cannot count them. Its *timed* names are `FROM.TO.API.atUS.N`, such as
//! `producer.1.Produce.at52000.1`: the n-th frame between those two lanes with that API that was sent in this
//! microsecond. The times can *drift* between releases, in a run with Java or with a consumer that validates its
//! position, so a timed name then also matches a frame nearby.
//!
//! A *lane* is a process in the sequence diagram, and a *write* is the effect that sent a frame in this particular run.

use super::Run;
use crate::basics::ordered::BTreeMap;
use crate::presentation::history::story::{FrameKind, FrameRow, Story};
use crate::protocol::wire::messages::fetch::FetchRequest;
use crate::protocol::wire::{ApiKey, RequestFrame, Uuid};
use crate::simulator::sim::{Events, WriteId};

/// Java's instructions take virtual time, so its frames move slightly when a release changes the class library. The
/// same margin covers the jitter of a validation's round trip.
const DRIFT_US_MAX: i64 = 2_000;
/// What is assumed of a validation whose request has not arrived yet.
const ROUND_TRIP_US_MAX: i64 = 1_000_000;

/// The counted name of every frame that a fault can affect.
#[derive(Clone, Default)]
pub(super) struct FrameNames {
    /// How many of the story's frames have been considered.
    considered_count: usize,
    /// Each frame's write and name, sorted by write.
    names: Vec<(WriteId, String)>,
    /// Indices into `names`.
    by_name: BTreeMap<String, usize>,
    /// How many requests have had each name, without its number.
    counts: BTreeMap<String, usize>,
    /// The index of the latest name in each exchange, by connection and correlation id.
    exchanges: BTreeMap<(u64, i32), usize>,
    /// The last subject of a Fetch on each connection. An incremental Fetch omits the offsets that have not changed.
    fetch_subjects: BTreeMap<u64, String>,
}

impl FrameNames {
    /// Names the frames that the story has gained.
    fn update(&mut self, story: &Story, events: &dyn Events) {
        let first_new = std::mem::replace(&mut self.considered_count, story.frames.len());
        for frame in &story.frames[first_new..] {
            let Some(write) = frame.write().and_then(WriteId::of) else { continue };
            let exchange = (frame.conn, frame.correlation_id);
            let name = match (frame.kind, self.exchanges.get(&exchange)) {
                // A request that was sent twice has two responses; the second gets the suffix twice.
                (FrameKind::Response, Some(previous)) => format!("{}.response", self.names[*previous].1),
                (FrameKind::Response, None) => continue,
                _ => self.request_name(frame, story, events),
            };

            self.exchanges.insert(exchange, self.names.len());
            self.by_name.insert(name.clone(), self.names.len());
            self.names.push((write, name));
        }
    }

    fn request_name(&mut self, frame: &FrameRow, story: &Story, events: &dyn Events) -> String {
        let api = ApiKey(frame.api_key);
        let subject = if api == ApiKey::FETCH {
            if let Some(subject) = fetch_subject(frame, events) {
                self.fetch_subjects.insert(frame.conn, subject);
            }
            self.fetch_subjects.get(&frame.conn).cloned().unwrap_or_default()
        } else {
            // These are the ids of the frame's first and last record, or −1 if it has none.
            match frame.records {
                (-1, _) => String::new(),
                (first, last) if first == last => format!("_{first}"),
                (first, last) => format!("_{first}-{last}"),
            }
        };

        // Counted separately, so that a change to the warm-up renames nothing after t = 0.
        let phase = if frame.sent < 0 { "_warm-up" } else { "" };
        let from = &story.lanes[frame.from].name;
        let to = &story.lanes[frame.to].name;
        let prefix = format!("{from}.{to}.{}{subject}{phase}", api.name());
        let count = self.counts.entry(prefix.clone()).or_default();
        *count += 1;
        format!("{prefix}.{count}")
    }
}

/// The part of a Fetch's name that tells its highest offset. A request that lists no partition has none.
fn fetch_subject(frame: &FrameRow, events: &dyn Events) -> Option<String> {
    let request: FetchRequest = RequestFrame::new(frame.payload(events)?).ok()?.read()?;
    if request.topics.first()?.topic_id == Uuid::METADATA_TOPIC {
        return Some("_metadata".to_owned());
    }
    let partitions = request.topics.iter().flat_map(|topic| &topic.partitions);
    Some(format!("_{}", partitions.map(|partition| partition.fetch_offset).max()?))
}

/// A frame's name in a live run. A frame that no process wrote has none.
fn timed_name(story: &Story, id: usize) -> Option<String> {
    let frame = story.frame(id)?;
    frame.write().and_then(WriteId::of)?;

    let earlier_frames = (0..id)
        .rev()
        .map_while(|earlier_id| story.frame(earlier_id))
        .filter(|other| other.write().is_some());
    let simultaneous = earlier_frames.take_while(|other| other.sent == frame.sent);
    let number = 1 + simultaneous.filter(|other| has_same_route(other, frame)).count();

    let from = &story.lanes[frame.from].name;
    let to = &story.lanes[frame.to].name;
    Some(format!("{from}.{to}.{}.at{}.{number}", ApiKey(frame.api_key).name(), frame.sent))
}

/// The frame that has exactly this timed name.
fn timed_write(story: &Story, name: &str) -> Option<WriteId> {
    // The time is the last part but one of `FROM.TO.API.atUS.N`.
    let sent: i64 = name.rsplit('.').nth(1)?.strip_prefix("at")?.parse().ok()?;
    let (_, frame) = story
        .numbered_frames()
        .find(|(id, frame)| frame.sent == sent && timed_name(story, *id).as_deref() == Some(name))?;
    WriteId::of(frame.write()?)
}

/// The OffsetForLeaderEpoch requests with which consumers have validated their positions. Up to release 0.5, a consumer
/// sent its Fetch in place of such a request.
fn validations(story: &Story) -> impl Iterator<Item = &FrameRow> {
    let is_validation = |frame: &&FrameRow| {
        frame.kind == FrameKind::Request && ApiKey(frame.api_key) == ApiKey::OFFSET_FOR_LEADER_EPOCH
    };
    story.frames.iter().filter(is_validation)
}

/// An estimate from the request alone, since its response may not have been sent yet.
fn round_trip_us(request: &FrameRow) -> i64 {
    if request.ended.is_some() { 2 * (request.end - request.sent) } else { ROUND_TRIP_US_MAX }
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
        .filter(|request| request.sent < frame.sent && has_lanes(request));
    earlier.map(|request| round_trip_us(request)).sum()
}

/// The frame that a timed name meant before its time drifted. It must be the only frame with the name's lanes and API
/// that was sent within [`DRIFT_US_MAX`] of the name's time, with or without the delay of validations.
fn drifted_write(story: &Story, name: &str) -> Option<WriteId> {
    // The route is the `FROM.TO.API` of the name. Only the first frame of a microsecond, with N = 1, can be found.
    let (route, sent) = name.strip_suffix(".1")?.rsplit_once(".at")?;
    let sent: i64 = sent.parse().ok()?;
    let has_route = |other_name: String| {
        other_name
            .rsplit_once(".at")
            .is_some_and(|(other_route, _)| other_route == route)
    };

    let validations: Vec<&FrameRow> = validations(story).collect();
    let is_near = |frame: &FrameRow| {
        let delays_us = [0, validation_delay_us(&validations, frame)];
        delays_us
            .iter()
            .any(|delay_us| (frame.sent - delay_us - sent).abs() <= DRIFT_US_MAX)
    };
    let mut near = story
        .numbered_frames()
        .filter(|(id, frame)| is_near(frame) && timed_name(story, *id).is_some_and(has_route));
    let (_, frame) = near.next()?;
    if near.next().is_some() || may_be_neighbour(story, frame) {
        return None;
    }
    WriteId::of(frame.write()?)
}

/// Whether a name that is close to this frame's time may have meant a neighbour of the frame.
///
/// In a loop, each earlier frame on the same route adds up to [`DRIFT_US_MAX`] to the drift. The frame is ambiguous if
/// that sum can reach the gap to the previous frame. For example, after 5 earlier frames that each drift by 2 ms, the
/// frame must be more than 10 ms after the previous one.
fn may_be_neighbour(story: &Story, frame: &FrameRow) -> bool {
    let is_earlier = |other: &&FrameRow| other.sent < frame.sent && has_same_route(other, frame);
    let earlier: Vec<_> = story.frames.iter().filter(is_earlier).collect();
    let Some(previous) = earlier.last() else { return false };
    frame.sent - previous.sent <= DRIFT_US_MAX * earlier.len() as i64
}

/// Whether two frames have the same sender, receiver and API.
fn has_same_route(a: &FrameRow, b: &FrameRow) -> bool {
    (a.from, a.to, a.api_key) == (b.from, b.to, b.api_key)
}

impl Run {
    /// How much later a frame can be than the time in its name. It is `None` if the names of this run are exact.
    pub(crate) fn frame_drift_us(&self) -> Option<i64> {
        let delay_us: i64 = validations(self.story()).map(round_trip_us).sum();
        let can_drift = delay_us > 0 || self.frontier().experiment().has_java();
        can_drift.then_some(delay_us + DRIFT_US_MAX)
    }

    /// Names the frames that the story has gained, unless it has discarded any.
    pub(crate) fn update_names(&self) {
        if self.recording.first_stored() == 0 && self.story().frame(0).is_some() {
            self.names.borrow_mut().update(self.story(), &self.recording);
        }
    }

    pub(crate) fn frame_name(&self, write: WriteId) -> Option<String> {
        if self.is_live() {
            return timed_name(self.story(), self.story().frame_of(write)?);
        }

        self.update_names();
        let names = &self.names.borrow().names;
        let index = names.binary_search_by_key(&write, |(write, _)| *write).ok()?;
        Some(names[index].1.clone())
    }

    /// Finds a frame by its timed name, or else by its counted name.
    pub(crate) fn frame_named(&self, name: &str) -> Option<WriteId> {
        if let Some(write) = timed_write(self.story(), name) {
            return Some(write);
        }
        if self.frame_drift_us().is_some()
            && let Some(write) = drifted_write(self.story(), name)
        {
            return Some(write);
        }

        self.update_names();
        let names = self.names.borrow();
        let (write, _) = &names.names[*names.by_name.get(name)?];
        Some(*write)
    }
}
