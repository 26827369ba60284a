//! Recognizes the timeout that has run out when a broker loses a leadership or leaves an ISR, so that the animation can
//! say why time passes. If the leader requested the removal, it is `replica.lag.time.max.ms`. If the controller acted
//! on its own, it is `broker.session.timeout.ms`.
//!
//! A narration step can end at any stage of a removal, and each stage is found in another place:
//!
//! | by the end of the step | found in |
//! |---|---|
//! | a broker has applied the controller's decision | the diagram's `decisions` |
//! | the controller has only committed it | the step's `final_leadership` |
//! | the leader has only requested it | an event's `IsrChangeAsked` note |

use super::{StepContext, Wait, WaitKind};
use crate::presentation::history::accumulated::Leadership;
use crate::presentation::history::diagram::{ControllerDecision, ShownPartition};
use crate::presentation::history::observer::logs::CommittedPartition;
use crate::presentation::history::run::Run;
use crate::protocol::node::{Note, TopicPartition};
use crate::simulator::experiment::Role;
use crate::simulator::script::MarkKind;

/// How long before a decision the leader may have requested it.
const ALTER_PARTITION_US_MAX: i64 = 1_000_000;

/// The time that a decision may need to reach the brokers. If they apply it this soon after a step's start, it was
/// committed in the step before, and its wait belongs to that step.
const PROPAGATION_US_MAX: i64 = 200_000;

const NO_LEADER: i32 = -1;

/// Each partition's committed leader and ISR at the point to which the run is rewound. The result has the type of a
/// decision, so that it can be compared with the partition's last decision in the same way.
pub(in crate::presentation::session::storyboard) fn leadership_at_position(run: &Run) -> Vec<ControllerDecision> {
    let snapshot = run.snapshot();
    let leadership_of = |(partition_index, shown): (usize, &ShownPartition)| {
        let partition = TopicPartition { topic: shown.topic.clone(), partition: shown.partition };
        let Leadership { leader, leader_epoch, isr, .. } =
            CommittedPartition::read(snapshot.lab, snapshot.history, &partition)?.leadership;
        Some(ControllerDecision {
            event: snapshot.event_count.saturating_sub(1),
            at_us: run.position_us(),
            partition_index,
            leader: leader.unwrap_or(NO_LEADER),
            leader_epoch,
            in_sync_replicas: isr,
        })
    };

    let partitions = snapshot.diagram.partitions.iter().enumerate();
    partitions.filter_map(leadership_of).collect()
}

impl StepContext<'_> {
    // --- removals that the controller has decided ---

    pub(super) fn removal_waits(&self) -> Vec<Wait> {
        let decisions = self.diagram.decisions.iter();
        let applied = decisions.filter(|decision| self.ordinals.contains(&decision.event));

        let mut waits = Vec::new();
        for decision in applied.chain(&self.final_leadership) {
            let belongs_to_previous_step = decision.at_us - self.start_us <= PROPAGATION_US_MAX;
            if !belongs_to_previous_step {
                waits.extend(self.removal_wait(decision));
            }
        }
        waits
    }

    /// The wait that ends with a decision, if that removes a broker.
    fn removal_wait(&self, decision: &ControllerDecision) -> Option<Wait> {
        let before = self.decision_before(decision.partition_index, decision.event)?;
        let broker = removed_broker(before, decision)?;
        let broker_name = broker.to_string();
        let fault = self
            .lane_named(&broker_name)
            .and_then(|lane| self.last_fault(lane, decision.event));

        if self.has_leader_requested_removal(broker, decision) {
            let timeout = self.node_timeout(Role::Broker, "replica.lag.time.max.ms")?;
            let wait = timeout.full_wait_until(WaitKind::Follower, &broker_name, decision.at_us);
            return Some(wait.since_fault(fault));
        }

        // The controller does not wait for a broker that reports its own controlled shutdown or failed log directory.
        let fault = fault?;
        if matches!(fault.what.kind(), MarkKind::ShuttingDown | MarkKind::LogDirFailed) {
            return None;
        }

        let timeout = self.node_timeout(Role::Controller, "broker.session.timeout.ms")?;
        let from_us = fault.at.max(decision.at_us.saturating_sub(timeout.us()));
        Some(timeout.wait_between(WaitKind::BrokerHeartbeat, &broker_name, from_us, decision.at_us))
    }

    /// Whether a leader has requested an ISR without this broker shortly before the decision.
    fn has_leader_requested_removal(&self, broker: i32, decision: &ControllerDecision) -> bool {
        let requests_removal = |note: &Note| match note {
            Note::IsrChangeAsked { partition, in_sync_replicas } => {
                self.partition_index(partition) == Some(decision.partition_index) && !in_sync_replicas.contains(&broker)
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

    // --- removals that a leader has only requested ---

    /// The wait that ends when a leader requests a smaller ISR in this event, if the step ends before the decision.
    pub(super) fn isr_shrink_wait(&self, ordinal: u64) -> Option<Wait> {
        let mut notes = self.run.event(ordinal)?.notes();
        let follower = notes.find_map(|note| self.pending_isr_removal(note, ordinal))?;

        // If the step goes on to a decision, `removal_waits` explains that one instead. Its partition does not matter:
        // a stalled follower usually leaves all its ISRs together, and a step shows only one wait of each kind.
        let rest_of_step = ordinal..self.ordinals.end;
        let mut decisions = self.diagram.decisions.iter();
        if decisions.any(|decision| rest_of_step.contains(&decision.event)) {
            return None;
        }

        let timeout = self.node_timeout(Role::Broker, "replica.lag.time.max.ms")?;
        Some(timeout.full_wait_until(WaitKind::Follower, &follower.to_string(), self.run.event_time_us(ordinal)))
    }

    /// The follower whose removal `note` requests, if the ISR is still unchanged at the end of the step.
    fn pending_isr_removal(&self, note: &Note, ordinal: u64) -> Option<i32> {
        let Note::IsrChangeAsked { partition, in_sync_replicas: requested_isr } = note else { return None };
        let index = self.partition_index(partition)?;
        let isr = &self.decision_before(index, ordinal)?.in_sync_replicas;

        let at_end = self
            .final_leadership
            .iter()
            .find(|leadership| leadership.partition_index == index)?;
        if at_end.in_sync_replicas != *isr {
            return None;
        }
        isr.iter().copied().find(|node| !requested_isr.contains(node))
    }

    // --- lookups ---

    /// A partition's index in the diagram.
    fn partition_index(&self, wanted: &TopicPartition) -> Option<usize> {
        let is_wanted = |shown: &ShownPartition| shown.topic == wanted.topic && shown.partition == wanted.partition;
        self.diagram.partitions.iter().position(is_wanted)
    }

    /// The last change of a partition's leader or ISR before an event.
    pub(super) fn decision_before(&self, partition_index: usize, event: u64) -> Option<&ControllerDecision> {
        let mut decisions = self.diagram.decisions.iter();
        decisions.rfind(|decision| decision.partition_index == partition_index && decision.event < event)
    }
}

/// The broker that the decision `after` removes. That is the old leader, if it has no successor or has left the ISR.
/// Otherwise it is the first broker that has left the ISR.
fn removed_broker(before: &ControllerDecision, after: &ControllerDecision) -> Option<i32> {
    let had_leader = before.leader != NO_LEADER;
    let has_leader = after.leader != NO_LEADER;
    let is_outside_isr = |node: &i32| !after.in_sync_replicas.contains(node);
    if had_leader && (!has_leader || is_outside_isr(&before.leader)) {
        return Some(before.leader);
    }

    before.in_sync_replicas.iter().copied().find(is_outside_isr)
}
