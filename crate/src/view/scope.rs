//! The part of an application that the reader has selected, and which frames and marks belong to it.

use serde::Deserialize;

use super::run::Run;
use super::{FrameKind, FrameRow};
use crate::node::{Note, Observation};
use crate::ordered::BTreeSet;
use crate::wire::ApiKey;
use crate::wire::messages::offset_commit::OffsetCommitRequest;

const GROUP_APIS: [ApiKey; 7] = [
    ApiKey::OFFSET_COMMIT,
    ApiKey::OFFSET_FETCH,
    ApiKey::JOIN_GROUP,
    ApiKey::SYNC_GROUP,
    ApiKey::HEARTBEAT,
    ApiKey::LEAVE_GROUP,
    ApiKey::CONSUMER_GROUP_HEARTBEAT,
];

#[derive(Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct Scope {
    topics: Vec<String>,
    groups: Vec<String>,
    /// Those of its clients. The nodes belong to every scope.
    lanes: Vec<usize>,
}

impl Scope {
    /// Without the exchanges of other clients, and those about only other topics or groups.
    pub(super) fn retain_frames(&self, run: &Run, frames: &mut Vec<usize>) {
        let (story, mut excluded) = (run.story(), BTreeSet::new());
        let exchange = |frame: &FrameRow| (frame.conn, frame.correlation_id);
        frames.retain(|id| {
            let Some(frame) = story.frame(*id) else { return false };
            // One event of a broker can concern many requests, so the requester's is read.
            let event = match frame.kind {
                FrameKind::Request if !is_node(run, frame.from) => Some(frame.event),
                FrameKind::Response => frame.delivered_in(),
                _ => None,
            };
            let has_lanes = self.has_lane(run, frame.from) && self.has_lane(run, frame.to);
            let is_other = || event.is_some_and(|event| !self.has_event(run, event)) || !self.has_request(run, frame);
            if has_lanes && is_other() {
                excluded.insert(exchange(frame));
            }
            has_lanes
        });
        frames.retain(|id| story.frame(*id).is_some_and(|frame| !excluded.contains(&exchange(frame))));
    }

    /// `index` is into the story's marks.
    pub(super) fn has_mark(&self, run: &Run, index: usize) -> bool {
        let mark = &run.story().marks[index];
        self.has_lane(run, mark.lane)
            && match run.story().partition_of(index) {
                Some(partition) => self.topics.contains(&partition.topic),
                None => self.has_event(run, mark.event),
            }
    }

    fn has_lane(&self, run: &Run, lane: usize) -> bool {
        self.lanes.contains(&lane) || is_node(run, lane)
    }

    /// False for another group's request, and for a commit in other topics. A lane can have a producer and a consumer.
    fn has_request(&self, run: &Run, frame: &FrameRow) -> bool {
        match (frame.kind, ApiKey(frame.api_key)) {
            (FrameKind::Request, ApiKey::OFFSET_COMMIT) => {
                let Some(OffsetCommitRequest { group_id, topics, .. }) = run.request(frame).and_then(|it| it.read())
                else {
                    return true;
                };
                let name_of = |id| Some(&run.lab().metadata()?.topic_by_id(id)?.name);
                let mut names = topics.iter().map(|topic| name_of(topic.topic_id).unwrap_or(&topic.name));
                self.groups.contains(&group_id) && names.any(|name| self.topics.contains(name))
            }
            (_, api) => !self.groups.is_empty() || !GROUP_APIS.contains(&api),
        }
    }

    /// False if the event is only about other topics or groups.
    fn has_event(&self, run: &Run, event: u64) -> bool {
        let notes = run.event(event).into_iter().flat_map(|event| event.notes());
        notes.filter_map(|note| self.has_subject(note)).reduce(|any, this| any || this).unwrap_or(true)
    }

    /// `None` if the note is about no user topic or group.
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
