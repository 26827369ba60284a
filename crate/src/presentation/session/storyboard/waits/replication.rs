//! Recognizes two waits between a leader and a follower that stays in the ISR, so that the animation can say why time
//! passes: a record waits for a paused follower, or the leader holds a follower's fetch.

use super::{StepContext, Wait, WaitKind};
use crate::presentation::history::diagram::{FrameKind, FrameRow, MarkRow, RecordTrace};
use crate::presentation::history::state::node_of;
use crate::protocol::node::Note;
use crate::protocol::wire::ApiKey;
use crate::simulator::experiment::{Detail, Role};

impl StepContext<'_> {
    /// The wait that ends when a paused follower resumes while it is still in the ISR. It begins when the leader
    /// appends a record that cannot be acknowledged without this follower.
    pub(super) fn resumed_follower_wait(&self, resumed: &MarkRow) -> Option<Wait> {
        let node = node_of(self.run.latest_lab(), self.diagram.lanes.get(resumed.lane)?.process)?;
        let is_in_sync_follower = |partition_index: usize| {
            let leadership = self.decision_before(partition_index, resumed.event);
            leadership
                .is_some_and(|leadership| leadership.leader != node && leadership.in_sync_replicas.contains(&node))
        };

        let mut waiting_records =
            self.diagram.records.iter().filter(|record| {
                is_pending_at(record, resumed.event) && record.partition.is_some_and(is_in_sync_follower)
            });
        let leader_append = waiting_records.find_map(|record| record.append_in_log(resumed.event))?;
        let appended_us = self.run.event_time_us(leader_append.event);

        let timeout = self.node_timeout(Role::Broker, "replica.lag.time.max.ms")?;
        Some(timeout.wait_between(WaitKind::Follower, &node.to_string(), appended_us, resumed.at))
    }

    /// The time for which the leader has held a response that moves the follower's high watermark.
    pub(super) fn follower_fetch_wait(&self, response: &FrameRow) -> Option<Wait> {
        let is_fetch_response = response.kind == FrameKind::Response && ApiKey(response.api_key) == ApiKey::FETCH;
        if !is_fetch_response || !self.presentation.shows(Detail::FetchWait) {
            return None;
        }

        let moves_watermark =
            |note: &Note| matches!(note, Note::HighWatermark { partition, .. } if self.draws(&partition.topic));
        if !self.run.event(response.delivered_in()?)?.notes().any(moves_watermark) {
            return None;
        }

        let timeout = self.node_timeout(Role::Broker, "replica.fetch.wait.max.ms")?;
        let request = self.diagram.request_of(response)?;
        let follower = self.card_name(response.to)?;
        Some(timeout.wait_between(WaitKind::LongPoll, follower, request.end_us, response.sent_us))
    }
}

/// Whether a record has been neither acknowledged nor failed by the end of an event.
fn is_pending_at(record: &RecordTrace, event: u64) -> bool {
    let acknowledged_in = record.ok.map(|ok| ok.event);
    let failed_in = record.failed.as_ref().map(|failed| failed.event);
    acknowledged_in
        .or(failed_in)
        .is_none_or(|completed_in| completed_in > event)
}
