//! The part of an application that the reader has selected, and which frames and marks belong to it.

use serde::Deserialize;

use crate::history::run::Run;
use crate::history::story::{FrameKind, FrameRow, MarkRow};
use crate::intercept::Resources;
use crate::node::{Note, Observation};
use crate::ordered::BTreeSet;
use crate::wire::{ApiKey, RequestFrame};

#[derive(Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct Scope {
    topics: Vec<String>,
    groups: Vec<String>,
    /// The lanes of its clients. The nodes belong to every scope.
    lanes: Vec<usize>,
}

impl Scope {
    /// Removes the exchanges of other clients, and those about only other topics or groups.
    pub(super) fn retain_frames(&self, run: &Run, frames: &mut Vec<usize>) {
        let story = run.story();
        let mut excluded = BTreeSet::new();
        let exchange = |frame: &FrameRow| (frame.conn, frame.correlation_id);
        frames.retain(|id| {
            let Some(frame) = story.frame(*id) else { return false };
            let has_lanes = self.has_lane(run, frame.from) && self.has_lane(run, frame.to);
            if has_lanes && self.is_about_others(run, frame) {
                excluded.insert(exchange(frame));
            }
            has_lanes
        });

        // A request and its response are removed together.
        frames.retain(|id| {
            story
                .frame(*id)
                .is_some_and(|frame| !excluded.contains(&exchange(frame)))
        });
    }

    /// Whether a frame is only about other topics or groups.
    fn is_about_others(&self, run: &Run, frame: &FrameRow) -> bool {
        // The frame's subject is taken from the client's event, which sends the request or receives the response. A
        // broker's event would not do, because it can concern many requests.
        let event = match frame.kind {
            FrameKind::Request if !is_node(run, frame.from) => Some(frame.event),
            FrameKind::Response => frame.delivered_in(),
            _ => None,
        };
        event.is_some_and(|event| !self.has_event(run, event)) || !self.has_request(run, frame)
    }

    pub(super) fn has_mark(&self, run: &Run, mark: &MarkRow) -> bool {
        if !self.has_lane(run, mark.lane) {
            return false;
        }
        match run.story().partition_of(mark) {
            Some(partition) => self.topics.contains(&partition.topic),
            None => self.has_event(run, mark.event),
        }
    }

    fn has_lane(&self, run: &Run, lane: usize) -> bool {
        self.lanes.contains(&lane) || is_node(run, lane)
    }

    /// Whether a frame is in the scope, judged by the topics and groups that it names. Only a client's request that
    /// names nothing but other topics or groups is outside. Its lane cannot decide that, because several clients can
    /// share a lane.
    fn has_request(&self, run: &Run, frame: &FrameRow) -> bool {
        // A Produce or a Fetch is not decoded here, because its event tells its topics at less cost.
        let has_records = [ApiKey::PRODUCE, ApiKey::FETCH].contains(&ApiKey(frame.api_key));
        if frame.kind != FrameKind::Request || is_node(run, frame.from) || has_records {
            return true;
        }
        let Some(request) = run.payload(frame).and_then(|payload| RequestFrame::new(payload).ok()) else { return true };

        let resources = Resources::of_request(&request);
        let topics = resources.topic_names(&|id| Some(run.lab().metadata()?.topic_by_id(id)?.name.clone()));
        let has_topic = topics.is_empty() || self.topics.iter().any(|topic| topics.contains(topic));
        let has_group = resources.groups.is_empty() || self.groups.iter().any(|group| resources.groups.contains(group));
        has_topic && has_group
    }

    /// Whether an event is in the scope. It is, unless it is only about other topics or groups.
    fn has_event(&self, run: &Run, event: u64) -> bool {
        let notes = run.event(event).into_iter().flat_map(|event| event.notes());
        notes
            .filter_map(|note| self.has_subject(note))
            .reduce(|any, this| any || this)
            .unwrap_or(true)
    }

    /// Whether a note's topic or group is in the scope. Returns `None` if it is about no user topic or group.
    fn has_subject(&self, note: &Note) -> Option<bool> {
        match note {
            Note::Appended { partition, .. } if partition.topic.starts_with("__") => None,
            Note::Appended { partition, .. }
            | Note::Observed(Observation::Batch { partition, .. } | Observation::Fetched { partition, .. }) => {
                Some(self.topics.contains(&partition.topic))
            }
            Note::OffsetCommitted { group, partition, .. } => {
                Some(self.groups.contains(group) && self.topics.contains(&partition.topic))
            }
            Note::GroupStateChanged { group, .. }
            | Note::MemberJoined { group, .. }
            | Note::MemberRemoved { group, .. }
            | Note::MemberAssigned { group, .. }
            | Note::ShareStartOffset { group, .. } => Some(self.groups.contains(group)),
            _ => None,
        }
    }
}

fn is_node(run: &Run, lane: usize) -> bool {
    let process = run.story().lanes[lane].process;
    run.frontier().servers().values().any(|server| *server == process)
}
