//! Filters the sequence diagram to the topics, groups and clients that the user has selected.
//!
//! In the diagram, each process has a column, its *lane*. A frame is an arrow between two lanes, and a *mark* is an
//! event on one lane. Their topics and groups are mostly taken from the request, or from the event's
//! [`Note`]s, which report changes of state such as an append.

use serde::Deserialize;

use crate::basics::ordered::BTreeSet;
use crate::presentation::history::diagram::{FrameKind, FrameRow, MarkRow};
use crate::presentation::history::run::Run;
use crate::protocol::node::{Note, Observation};
use crate::protocol::wire::{ApiKey, RequestFrame};
use crate::simulator::intercept::Resources;

/// The selected topics, groups and clients. The sequence view hides whatever is known to be about others.
#[derive(Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct Scope {
    topics: Vec<String>,
    groups: Vec<String>,
    /// The lanes of the selected clients. The nodes belong to every scope.
    lanes: Vec<usize>,
}

/// Where the topic or group of a note is, relative to a scope.
enum ScopeMatch {
    Inside,
    Outside,
    /// The note is about no user topic and no group.
    Unrelated,
}

impl Scope {
    /// Removes the frames of other clients, and the exchanges about other topics or groups.
    pub(super) fn retain_frames(&self, run: &Run, frame_ids: &mut Vec<usize>) {
        let diagram = run.diagram();
        let is_between_own_lanes = |frame: &FrameRow| self.has_lane(run, frame.from) && self.has_lane(run, frame.to);
        frame_ids.retain(|id| diagram.frame(*id).is_some_and(is_between_own_lanes));

        // Several clients can share a lane, so the remaining frames are also judged by their topics and groups. An
        // exchange is a request and its response, which are removed together.
        let exchange = |frame: &FrameRow| (frame.conn, frame.correlation_id);
        let mut outside_exchanges = BTreeSet::new();
        for frame in frame_ids.iter().filter_map(|id| diagram.frame(*id)) {
            if self.is_frame_outside(run, frame) {
                outside_exchanges.insert(exchange(frame));
            }
        }

        frame_ids.retain(|id| {
            diagram
                .frame(*id)
                .is_some_and(|frame| !outside_exchanges.contains(&exchange(frame)))
        });
    }

    pub(super) fn has_mark(&self, run: &Run, mark: &MarkRow) -> bool {
        if !self.has_lane(run, mark.lane) {
            return false;
        }
        match run.diagram().partition_of(mark) {
            Some(partition) => self.topics.contains(&partition.topic),
            None => !self.is_event_outside(run, mark.event),
        }
    }

    fn has_lane(&self, run: &Run, lane: usize) -> bool {
        self.lanes.contains(&lane) || is_node(run, lane)
    }

    /// Whether a frame is known to be about other topics or groups.
    ///
    /// The frame is judged by the event that sends a client's request, or that receives a response. The broker's side
    /// of the exchange would not do, because one event there can concern many requests.
    fn is_frame_outside(&self, run: &Run, frame: &FrameRow) -> bool {
        match frame.kind {
            FrameKind::Request if !is_node(run, frame.from) => {
                self.is_event_outside(run, frame.sent_in) || self.is_request_body_outside(run, frame)
            }
            FrameKind::Response => frame
                .delivered_in()
                .is_some_and(|event| self.is_event_outside(run, event)),
            _ => false,
        }
    }

    /// Whether a request names topics and none is in the scope, or names groups and none is in the scope.
    fn is_request_body_outside(&self, run: &Run, frame: &FrameRow) -> bool {
        // A Produce or a Fetch is not decoded here, because its event tells its topics at less cost.
        if [ApiKey::PRODUCE, ApiKey::FETCH].contains(&ApiKey(frame.api_key)) {
            return false;
        }
        let Some(request) = run.payload(frame).and_then(|payload| RequestFrame::new(payload).ok()) else {
            return false;
        };

        let resources = Resources::of_request(&request);
        let topics = resources.topic_names(&|id| Some(run.lab().metadata()?.topic_by_id(id)?.name.clone()));
        let names_own_topic = self.topics.iter().any(|topic| topics.contains(topic));
        let names_own_group = self.groups.iter().any(|group| resources.groups.contains(group));

        let names_only_other_topics = !topics.is_empty() && !names_own_topic;
        let names_only_other_groups = !resources.groups.is_empty() && !names_own_group;
        names_only_other_topics || names_only_other_groups
    }

    /// Whether an event has notes about topics or groups, and all of those notes are outside the scope.
    fn is_event_outside(&self, run: &Run, event: u64) -> bool {
        let Some(event) = run.event(event) else { return false };

        let mut has_outside_note = false;
        for note in event.notes() {
            match self.match_note(note) {
                ScopeMatch::Inside => return false,
                ScopeMatch::Outside => has_outside_note = true,
                ScopeMatch::Unrelated => {}
            }
        }
        has_outside_note
    }

    fn match_note(&self, note: &Note) -> ScopeMatch {
        let is_inside = match note {
            Note::Appended { partition, .. } if partition.topic.starts_with("__") => return ScopeMatch::Unrelated,
            Note::Appended { partition, .. }
            | Note::Observed(Observation::Batch { partition, .. } | Observation::Fetched { partition, .. }) => {
                self.topics.contains(&partition.topic)
            }
            Note::OffsetCommitted { group, partition, .. } => {
                self.groups.contains(group) && self.topics.contains(&partition.topic)
            }
            Note::GroupStateChanged { group, .. }
            | Note::MemberJoined { group, .. }
            | Note::MemberRemoved { group, .. }
            | Note::MemberAssigned { group, .. }
            | Note::ShareStartOffset { group, .. } => self.groups.contains(group),
            _ => return ScopeMatch::Unrelated,
        };
        if is_inside { ScopeMatch::Inside } else { ScopeMatch::Outside }
    }
}

fn is_node(run: &Run, lane: usize) -> bool {
    let process = run.diagram().lanes[lane].process;
    run.latest_lab().servers().values().any(|server| *server == process)
}
