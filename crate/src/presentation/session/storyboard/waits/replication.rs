//! Recognizes the waits of replication: a controller waits for a broker's heartbeat, a leader waits for a follower, or
//! a leader holds a follower's fetch.
//!
//! A *decision* is a change of a partition's leader or ISR, and a *proposal* is a leader's request for such a change.
//! `history::diagram` defines a *lane* (the column of a process) and a *mark* (an event on a lane).

use super::{StepEvents, Wait, WaitKind};
use crate::presentation::history::accumulated::Leadership;
use crate::presentation::history::diagram::{ControllerDecision, FrameKind, FrameRow, MarkRow, ShownPartition};
use crate::presentation::history::observer::logs::CommittedPartition;
use crate::presentation::history::run::Run;
use crate::presentation::history::state::node_of;
use crate::protocol::node::{Note, TopicPartition};
use crate::protocol::wire::ApiKey;
use crate::simulator::experiment::{Detail, Role};
use crate::simulator::script::MarkKind;

/// How long before a decision the leader may have requested it.
const ALTER_PARTITION_US_MAX: i64 = 1_000_000;

/// The leader of a partition that has none.
const NO_LEADER: i32 = -1;

/// Each partition's leader and ISR at the run's position, in the form of a decision at that time, even if nothing has
/// changed. A step may end before any broker has applied the controller's last decisions, so the diagram can lack them.
pub(in crate::presentation::session::storyboard) fn committed_decisions(run: &Run) -> Vec<ControllerDecision> {
    let snapshot = run.snapshot();
    let decision = |(partition, shown): (usize, &ShownPartition)| {
        let name = TopicPartition { topic: shown.topic.clone(), partition: shown.partition };
        let Leadership { leader, leader_epoch, isr, .. } =
            CommittedPartition::read(snapshot.lab, snapshot.history, &name)?.leadership;
        let event = snapshot.event_count.saturating_sub(1);
        let leader = leader.unwrap_or(NO_LEADER);
        Some(ControllerDecision {
            event,
            at_us: run.position_us(),
            partition_index: partition,
            leader,
            leader_epoch,
            in_sync_replicas: isr,
        })
    };

    snapshot
        .diagram
        .partitions
        .iter()
        .enumerate()
        .filter_map(decision)
        .collect()
}

/// The broker that the decision `after` removes. That is the old leader, if it has no successor or has left the ISR.
/// Otherwise it is the first broker that has left the ISR.
fn removed_broker(before: &ControllerDecision, after: &ControllerDecision) -> Option<i32> {
    let had_leader = before.leader > NO_LEADER;
    let has_leader = after.leader > NO_LEADER;
    let is_outside_isr = |node: &i32| !after.in_sync_replicas.contains(node);
    if had_leader && (!has_leader || is_outside_isr(&before.leader)) {
        return Some(before.leader);
    }

    before.in_sync_replicas.iter().copied().find(is_outside_isr)
}

impl StepEvents<'_> {
    /// A partition's index in the diagram.
    fn index_of(&self, name: &TopicPartition) -> Option<usize> {
        let is_same = |shown: &ShownPartition| shown.topic == name.topic && shown.partition == name.partition;
        self.diagram.partitions.iter().position(is_same)
    }

    /// A partition's last decision before an event.
    fn decision_before(&self, partition: usize, event: u64) -> Option<&ControllerDecision> {
        self.diagram
            .decisions
            .iter()
            .rfind(|decision| decision.partition_index == partition && decision.event < event)
    }

    /// The wait that ends when a broker loses its leadership or is removed from the ISR.
    pub(super) fn wait_for_decision(&self, decision: &ControllerDecision) -> Option<Wait> {
        let before = self.decision_before(decision.partition_index, decision.event)?;
        let removed = removed_broker(before, decision)?;
        let name = removed.to_string();
        let fault = self
            .lane_named(&name)
            .and_then(|lane| self.last_fault(lane, decision.event));

        // If the leader has asked for the removal, the broker was a follower that lagged for too long.
        if self.has_leader_requested_removal(removed, decision) {
            let limit = self.node_limit(Role::Broker, "replica.lag.time.max.ms")?;
            return Some(
                limit
                    .expired(WaitKind::Follower, &name, decision.at_us)
                    .since_fault(fault),
            );
        }

        // Otherwise the controller has removed the broker because its session expired. There is no such wait after a
        // controlled shutdown or a failed log directory, because the broker reports those itself.
        let fault = fault?;
        if matches!(fault.what.kind(), MarkKind::ShuttingDown | MarkKind::LogDirFailed) {
            return None;
        }
        let limit = self.node_limit(Role::Controller, "broker.session.timeout.ms")?;
        let from_us = fault.at.max(decision.at_us.saturating_sub(limit.us()));
        Some(limit.wait(WaitKind::BrokerHeartbeat, &name, from_us, decision.at_us))
    }

    /// Whether a leader has requested an ISR without this broker shortly before the decision.
    fn has_leader_requested_removal(&self, broker: i32, decision: &ControllerDecision) -> bool {
        let requests_removal = |note: &Note| match note {
            Note::IsrChangeAsked { partition, in_sync_replicas } => {
                self.index_of(partition) == Some(decision.partition_index) && !in_sync_replicas.contains(&broker)
            }
            _ => false,
        };

        for ordinal in (0..decision.event).rev() {
            let Some(event) = self.run.event(ordinal) else { break };
            if decision.at_us - self.run.event_time_us(ordinal) > ALTER_PARTITION_US_MAX {
                break;
            }
            if event.notes().any(requests_removal) {
                return true;
            }
        }
        false
    }

    /// The wait that ends when a leader requests a smaller ISR, if the step ends before the controller has decided.
    /// `last_decisions` are the leaders and ISRs at the end of the step.
    pub(super) fn wait_for_proposal(&self, ordinal: u64, last_decisions: &[ControllerDecision]) -> Option<Wait> {
        let mut notes = self.run.event(ordinal)?.notes();
        let removed = notes.find_map(|note| self.undecided_removal(note, ordinal, last_decisions))?;
        let limit = self.node_limit(Role::Broker, "replica.lag.time.max.ms")?;
        Some(limit.expired(WaitKind::Follower, &removed.to_string(), self.run.event_time_us(ordinal)))
    }

    /// The follower that `note` proposes to remove from the ISR. It is `None` if the note is no proposal, if any
    /// partition has a decision in the rest of the step, or if this ISR is different at the step's end.
    fn undecided_removal(&self, note: &Note, ordinal: u64, last_decisions: &[ControllerDecision]) -> Option<i32> {
        let Note::IsrChangeAsked { partition, in_sync_replicas: proposed } = note else { return None };
        let index = self.index_of(partition)?;
        let isr = &self.decision_before(index, ordinal)?.in_sync_replicas;

        let rest_of_step = ordinal..self.ordinals.end;
        let is_decided = self
            .diagram
            .decisions
            .iter()
            .any(|decision| rest_of_step.contains(&decision.event));
        let ends_unchanged = last_decisions
            .iter()
            .any(|last| last.partition_index == index && last.in_sync_replicas == *isr);
        if is_decided || !ends_unchanged {
            return None;
        }

        isr.iter().copied().find(|node| !proposed.contains(node))
    }

    /// The wait that ends when a follower resumes while it is still in the ISR, if a record that the leader has
    /// appended is not acknowledged yet.
    pub(super) fn wait_for_resumed_follower(&self, mark: &MarkRow) -> Option<Wait> {
        let node = node_of(self.run.latest_lab(), self.diagram.lanes.get(mark.lane)?.process)?;
        let is_in_sync_follower = |partition: usize| {
            let decision = self.decision_before(partition, mark.event);
            decision.is_some_and(|decision| decision.leader != node && decision.in_sync_replicas.contains(&node))
        };

        // Find the append of a record that was neither acknowledged nor failed when the follower resumed.
        let mut waiting = self.diagram.records.iter().filter(|record| {
            let acknowledged_in = record.ok.map(|ok| ok.event);
            let failed_in = record.failed.as_ref().map(|failed| failed.event);
            let is_pending = acknowledged_in.or(failed_in).is_none_or(|event| event > mark.event);
            is_pending && record.partition.is_some_and(is_in_sync_follower)
        });
        let appended = waiting.find_map(|record| record.append_in_log(mark.event))?;

        let limit = self.node_limit(Role::Broker, "replica.lag.time.max.ms")?;
        Some(limit.wait(WaitKind::Follower, &node.to_string(), self.run.event_time_us(appended.event), mark.at))
    }

    /// The time for which the leader has held a response that moves the follower's high watermark.
    pub(super) fn wait_for_follower_fetch(&self, frame: &FrameRow) -> Option<Wait> {
        let is_fetch_response = frame.kind == FrameKind::Response && ApiKey(frame.api_key) == ApiKey::FETCH;
        if !is_fetch_response || !self.presentation.shows(Detail::FetchWait) {
            return None;
        }

        let moves_watermark =
            |note: &Note| matches!(note, Note::HighWatermark { partition, .. } if self.draws(&partition.topic));
        if !self.run.event(frame.delivered_in()?)?.notes().any(moves_watermark) {
            return None;
        }

        let limit = self.node_limit(Role::Broker, "replica.fetch.wait.max.ms")?;
        let request = self.diagram.request_of(frame)?;
        Some(limit.wait(WaitKind::LongPoll, self.card(frame.to)?, request.end_us, frame.sent_us))
    }
}
