//! Converts between a frame's [`FrameId`] and its name in a share link. The id contains the number of the event that
//! sent the frame, and event numbers change between releases. So links hold names, whose format must not change.
//!
//! A *counted* name of a request is `FROM.TO.API[_SUBJECT].N`, such as `producer.1.Produce_3-5.2`: the n-th request on
//! that route with that subject. The subject of a Produce is its record ids, and the subject of a Fetch is its highest
//! offset. A response has its request's name with `.response` appended.
//!
//! A live run has no end, and discards old frames, so it cannot count them. Its *timed* names are `FROM.TO.API.atUS.N`,
//! such as `producer.1.Produce.at52000.1`: the n-th frame on that route that was sent in this microsecond.
//!
//! `FROM` and `TO` are a client's name or a node id. The frames are read from the rows of the sequence diagram. TCP
//! control segments and duplicates that a fault has injected also have rows, but they have no id, and so no name.

use super::Run;
use super::frame_drift::find_drifted_frame;
use crate::basics::ordered::BTreeMap;
use crate::presentation::history::diagram::{Diagram, FrameKind, FrameRow, FrameSource, RecordIds};
use crate::protocol::wire::messages::fetch::FetchRequest;
use crate::protocol::wire::{ApiKey, RequestFrame, Uuid};
use crate::simulator::sim::{Events, FrameId};

/// The counted name of every frame that a fault can affect.
#[derive(Clone, Default)]
pub(super) struct FrameNames {
    /// How many of the diagram's frames have been considered.
    considered_count: usize,
    /// The named frames in the order in which they were sent, so sorted by [`NamedFrame::id`].
    frames: Vec<NamedFrame>,
    /// Indices into `frames`.
    by_name: BTreeMap<String, usize>,
    /// How many requests have had each name, without its number.
    counts: BTreeMap<String, usize>,
    /// The index of the latest named frame with each connection and correlation id.
    latest_by_exchange: BTreeMap<(u64, i32), usize>,
    /// The last subject of a Fetch on each connection. An incremental Fetch omits the offsets that have not changed.
    fetch_subjects: BTreeMap<u64, String>,
}

#[derive(Debug, Clone)]
struct NamedFrame {
    id: FrameId,
    name: String,
}

impl FrameNames {
    /// Names the frames that the diagram has gained.
    fn update(&mut self, diagram: &Diagram, events: &dyn Events) {
        let first_new = std::mem::replace(&mut self.considered_count, diagram.frames.len());
        for frame in &diagram.frames[first_new..] {
            let Some(id) = frame.frame_id() else { continue };
            let exchange = (frame.conn, frame.correlation_id);
            let name = match (frame.kind, self.latest_by_exchange.get(&exchange)) {
                // A request that was sent twice has two responses; the second gets the suffix twice.
                (FrameKind::Response, Some(previous)) => format!("{}.response", self.frames[*previous].name),
                (FrameKind::Response, None) => continue,
                _ => self.request_name(frame, diagram, events),
            };

            self.latest_by_exchange.insert(exchange, self.frames.len());
            self.by_name.insert(name.clone(), self.frames.len());
            self.frames.push(NamedFrame { id, name });
        }
    }

    fn request_name(&mut self, frame: &FrameRow, diagram: &Diagram, events: &dyn Events) -> String {
        let subject = if ApiKey(frame.api_key) == ApiKey::FETCH {
            if let Some(subject) = fetch_subject(frame, events) {
                self.fetch_subjects.insert(frame.conn, subject);
            }
            self.fetch_subjects.get(&frame.conn).cloned().unwrap_or_default()
        } else {
            match frame.records {
                None => String::new(),
                Some(RecordIds { first, last }) if first == last => format!("_{first}"),
                Some(RecordIds { first, last }) => format!("_{first}-{last}"),
            }
        };

        // The cluster's startup is counted separately, so that a change to it renames nothing after t = 0.
        let phase = if frame.sent_us < 0 { "_warm-up" } else { "" };
        let prefix = format!("{}{subject}{phase}", route_name(diagram, frame));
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

/// The timed name of the frame in this row of the diagram, if that frame has an id.
fn timed_name(diagram: &Diagram, row: usize) -> Option<String> {
    let frame = diagram.frame(row).filter(|frame| frame.frame_id().is_some())?;

    // Injected duplicates are counted, although they have no name of their own.
    let earlier_count = (0..row)
        .rev()
        .map_while(|earlier_row| diagram.frame(earlier_row))
        .filter(|other| !is_control_segment(other))
        .take_while(|other| other.sent_us == frame.sent_us)
        .filter(|other| has_same_route(other, frame))
        .count();

    Some(format!("{}.at{}.{}", route_name(diagram, frame), frame.sent_us, earlier_count + 1))
}

fn is_control_segment(frame: &FrameRow) -> bool {
    matches!(frame.source, FrameSource::Control)
}

/// The frame that has exactly this timed name.
fn find_timed_frame(diagram: &Diagram, name: &str) -> Option<FrameId> {
    // The time is the last part but one of `FROM.TO.API.atUS.N`.
    let named_us: i64 = name.rsplit('.').nth(1)?.strip_prefix("at")?.parse().ok()?;
    let (_, frame) = diagram
        .numbered_frames()
        .find(|(row, frame)| frame.sent_us == named_us && timed_name(diagram, *row).as_deref() == Some(name))?;
    frame.frame_id()
}

/// The `FROM.TO.API` with which a frame's name begins.
pub(super) fn route_name(diagram: &Diagram, frame: &FrameRow) -> String {
    let from = &diagram.lanes[frame.from].name;
    let to = &diagram.lanes[frame.to].name;
    format!("{from}.{to}.{}", ApiKey(frame.api_key).name())
}

/// Whether two frames have the same sender, receiver and API.
pub(super) fn has_same_route(a: &FrameRow, b: &FrameRow) -> bool {
    (a.from, a.to, a.api_key) == (b.from, b.to, b.api_key)
}

impl Run {
    /// Names the frames that the diagram has gained, unless it has discarded any.
    fn update_counted_names(&self) {
        let has_all_frames = self.event_log.first_stored_ordinal() == 0 && self.diagram().frame(0).is_some();
        if has_all_frames {
            self.frame_names.borrow_mut().update(self.diagram(), &self.event_log);
        }
    }

    /// A frame's timed name in a live run, and its counted name in any other.
    pub(crate) fn frame_name(&self, id: FrameId) -> Option<String> {
        if self.is_live() {
            let row = self.diagram().row_of_frame(id)?;
            return timed_name(self.diagram(), row);
        }

        self.update_counted_names();
        let frames = &self.frame_names.borrow().frames;
        let index = frames.binary_search_by_key(&id, |frame| frame.id).ok()?;
        Some(frames[index].name.clone())
    }

    /// Finds a frame by its exact timed name, or else by a timed name whose time is slightly off because an older
    /// release wrote it (see `frame_drift`), or else by its counted name.
    pub(crate) fn find_frame_by_name(&self, name: &str) -> Option<FrameId> {
        if let Some(id) = find_timed_frame(self.diagram(), name) {
            return Some(id);
        }
        if self.frame_drift_us().is_some()
            && let Some(id) = find_drifted_frame(self.diagram(), name)
        {
            return Some(id);
        }

        self.update_counted_names();
        let names = self.frame_names.borrow();
        Some(names.frames[*names.by_name.get(name)?].id)
    }
}
