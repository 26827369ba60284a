//! Explains a record that a leader appended, and that the log no longer has.
//!
//! A [`CopyHistory`] tells what became of the record on each replica that ever received it. This file chooses the fault
//! to blame:
//!
//! - If disk faults destroyed every copy, the last of them is the cause.
//! - Otherwise a leader was elected without the record. The cause is the fault that led to that election, and the
//!   reason is what allowed it, such as `acks=1` or an unclean election.
//!
//! An experiment can switch off a [`Rule`] of Kafka's protocol to show its purpose, and that can be the reason too.

use super::context::{ActiveFault, Context};
use super::copies::{CopyHistory, Election, Loss, RecordCopy};
use super::{CausalEvent, CausalStep, Diagnosis, RootCause, WhyReason};
use crate::presentation::history::accumulated::{Append, TrackedSend};
use crate::presentation::history::fault::cuts_link_between;
use crate::presentation::history::observer::logs::PartitionLogs;
use crate::presentation::history::state::{node_of, servers};
use crate::protocol::config::topic_key;
use crate::protocol::node::{Note, Rule, TopicPartition};
use crate::simulator::sim::Fault;

/// Explains what became of a record's copies. Returns `None` if no leader appended the record.
pub(super) fn explain(cx: &Context<'_>, send: &TrackedSend) -> Option<Diagnosis> {
    let partition = send.partition.as_ref()?;
    let append = *send.appends.last()?;
    let log = cx.observer.logs().partitions.get(partition)?;
    let history = CopyHistory::replay(cx, partition, append, log);
    let record = MissingRecord { cx, send, partition, append, log, history };

    let cause = record.cause();
    let mut steps = record.background_steps();
    steps.extend(record.upcoming_truncations());
    steps.extend(record.history.steps);
    Some(match cause {
        Some(RootCause { step, reason }) => Diagnosis::blaming(step, reason, steps),
        None => Diagnosis { cause: None, steps },
    })
}

struct MissingRecord<'cx, 'run> {
    cx: &'cx Context<'run>,
    send: &'cx TrackedSend,
    partition: &'cx TopicPartition,
    /// The record's last append by a leader.
    append: Append,
    log: &'cx PartitionLogs,
    history: CopyHistory<'run>,
}

impl<'run> MissingRecord<'_, 'run> {
    /// The faults of processes and of the network, from the append to the election that lost the record.
    fn faults_in_effect(&self) -> Vec<ActiveFault<'run>> {
        let until = self
            .history
            .loss
            .as_ref()
            .map_or(u64::MAX, |loss| loss.election.event.id.ordinal);
        self.cx.faults_in_effect(self.append.event, until)
    }

    /// Whether a fault is one of the node's own process, or separates the node from another.
    fn affects(&self, fault: &Fault, node: i32) -> bool {
        let Some(process) = self.cx.broker_process(node) else { return false };
        let mut peers = self.cx.lab().servers().values();
        fault.process() == Some(process) || peers.any(|peer| cuts_link_between(fault, process, *peer))
    }

    /// The steps that give the background of the loss: the last fault of each replica, and the last shrink of the ISR.
    fn background_steps(&self) -> Vec<CausalStep> {
        let faults = self.faults_in_effect();
        let partition = self.cx.observer.history.partitions.get(self.partition);
        let nodes = partition.into_iter().flat_map(|partition| partition.replicas.keys());
        let last_faults = nodes.filter_map(|node| faults.iter().rfind(|active| self.affects(&active.fault, *node)));
        let last_isr_shrink = match &self.history.loss {
            Some(loss) => &loss.election.last_isr_shrink,
            None => &self.history.last_isr_shrink,
        };
        last_faults
            .filter_map(|active| self.cx.fault_step(active.event))
            .chain(last_isr_shrink.clone())
            .collect()
    }

    /// The truncations that will remove the remaining copies, later than the moment that the reader looks at. A record
    /// is lost with the election, but its copies stay until their replicas fetch from the new leader.
    fn upcoming_truncations(&self) -> Vec<CausalStep> {
        if self.history.loss.is_none() {
            return Vec::new();
        }

        let existing = self.history.copies.iter().filter(|(_, copy)| copy.exists());
        let mut holders: Vec<i32> = existing.map(|(node, _)| *node).collect();

        let run = self.cx.run;
        let mut steps = Vec::new();
        for event in (run.events_at_position()..).map_while(|ordinal| run.event(ordinal)) {
            let node = event.process().and_then(|process| node_of(self.cx.lab(), process));
            for note in event.notes() {
                if let Note::Truncated { partition, log_end, .. } = note
                    && partition == self.partition
                    && *log_end <= self.append.offset
                    && let Some(index) = holders.iter().position(|holder| Some(*holder) == node)
                {
                    holders.remove(index);
                    let what = CausalEvent::WillTruncate { log_end_offset: *log_end };
                    steps.push(self.cx.step(event, what));
                }
            }
        }
        steps
    }

    /// The fault that lost the record, and what allowed it to.
    fn cause(&self) -> Option<RootCause> {
        let disk_faults = Vec::from_iter(self.history.copies.values().filter_map(|copy| match *copy {
            RecordCopy::Destroyed { disk_fault } => Some(disk_fault),
            _ => None,
        }));
        let are_all_copies_destroyed = disk_faults.len() == self.history.copies.len();
        if !are_all_copies_destroyed {
            return self.election_cause();
        }

        // If the replayed events show no copy at all, there is no fault, and the cause is unknown.
        let last_fault = disk_faults.into_iter().max_by_key(|fault| fault.id.ordinal)?;
        Some(RootCause { step: self.cx.fault_step(last_fault)?, reason: self.destruction_reason() })
    }

    /// Why disk faults could destroy every copy.
    fn destruction_reason(&self) -> WhyReason {
        if self.log.metadata.replicas.len() == 1 {
            WhyReason::SingleReplica
        } else if self.was_never_replicated() {
            if self.send.acks_all {
                WhyReason::AloneInIsr
            } else {
                WhyReason::NotReplicated { acks: self.inferred_acks(), leader: None }
            }
        } else {
            WhyReason::AllCopiesLost
        }
    }

    /// Whether only the leader that appended the record ever had a copy, because no follower fetched it.
    fn was_never_replicated(&self) -> bool {
        self.history.copies.len() == 1
    }

    /// The fault that led to the election of a leader without the record, and what allowed that election.
    fn election_cause(&self) -> Option<RootCause> {
        let loss = self.history.loss.as_ref()?;
        let reason = self.election_reason(loss)?;

        // A clean election chose a replica that had received the record. If a disk fault then destroyed its copy, that
        // fault is to blame. Otherwise the blame goes to what removed the previous leader.
        let blamed = match loss.new_leader_copy {
            Some(RecordCopy::Destroyed { disk_fault }) if !loss.election.is_unclean() => self.cx.fault_step(disk_fault),
            _ => self.failover_fault(&loss.election),
        };
        Some(RootCause { step: blamed?, reason })
    }

    /// What allowed the election of a leader without the record.
    fn election_reason(&self, loss: &Loss<'_>) -> Option<WhyReason> {
        let leader = loss.election.leader;
        let disabled_rules = &self.cx.lab().experiment().cluster.rules_off;
        let (image, config) = servers(self.cx.lab())
            .filter_map(|(_, server)| Some((server.metadata()?, server.config())))
            .max_by_key(|(image, _)| image.end_offset)?;

        if loss.election.is_unclean() {
            if disabled_rules.contains(&Rule::CleanElections) {
                return blame_disabled_rule(Rule::CleanElections, leader);
            }

            let topic_allows_unclean = image
                .topic_configs(&self.partition.topic, config)
                .get(topic_key!("unclean.leader.election.enable" as bool));
            // A request is the reason only if the topic's setting would not have allowed the election anyway.
            let is_due_to_request = loss.election.is_requested && !topic_allows_unclean;
            let was_alone = self.send.acks_all && self.was_never_replicated();
            return Some(WhyReason::UncleanElection { leader, is_requested: is_due_to_request, was_alone });
        }

        match loss.new_leader_copy {
            Some(RecordCopy::Destroyed { .. }) if disabled_rules.contains(&Rule::UncleanStopCostsEligibility) => {
                blame_disabled_rule(Rule::UncleanStopCostsEligibility, leader)
            }
            Some(RecordCopy::Destroyed { .. }) => Some(WhyReason::NoEligibleFollower {
                is_elr_off: !image.is_elr_enabled(),
                is_min_isr_1: self.log.metadata.min_isr == 1,
            }),
            Some(RecordCopy::Truncated) if disabled_rules.contains(&Rule::TruncationByLeaderEpoch) => {
                Some(WhyReason::TruncatedToHighWatermark { leader })
            }
            // The new leader never received the record, and without acks=all the old one did not wait for that.
            None if !self.send.acks_all => {
                Some(WhyReason::NotReplicated { acks: self.inferred_acks(), leader: Some(leader) })
            }
            // The protocol allows no other loss, so a disabled rule must be the reason.
            _ => blame_disabled_rule(*disabled_rules.first()?, leader),
        }
    }

    /// Why the leader before an election was replaced. That is the first of these that exists: the last fault of its
    /// process, the last network partition between it and its successor, and the last one between it and any other
    /// node. Without any, the controller has moved the leadership.
    fn failover_fault(&self, election: &Election<'_>) -> Option<CausalStep> {
        let previous = election.previous?;
        let faults = self.faults_in_effect();
        let old_leader = self.cx.broker_process(previous);
        let both_leaders = old_leader.zip(self.cx.broker_process(election.leader));
        let separates_leaders = |fault| both_leaders.is_some_and(|(old, new)| cuts_link_between(fault, old, new));

        let fault_of_process = faults.iter().rfind(|active| active.fault.process() == old_leader);
        let cut_from_successor = faults.iter().rfind(|active| separates_leaders(&active.fault));
        let any_cut = faults.iter().rfind(|active| self.affects(&active.fault, previous));
        match fault_of_process.or(cut_from_successor).or(any_cut) {
            Some(active) => self.cx.fault_step(active.event),
            None => Some(
                self.cx
                    .step_in_lane_of(old_leader?, election.event, CausalEvent::LeaderMoved),
            ),
        }
    }

    /// The `acks` of a send without acks=all. Only with acks=0 does its callback have no offset.
    fn inferred_acks(&self) -> u8 {
        let callback = self.cx.diagram().record(self.send.id).and_then(|record| record.ok);
        let has_no_offset = callback.is_some_and(|ok| ok.offset < 0);
        if has_no_offset { 0 } else { 1 }
    }
}

/// The reason that `leader` was elected without the record because `rule` is disabled.
fn blame_disabled_rule(rule: Rule, leader: i32) -> Option<WhyReason> {
    let entry = Rule::ALL.iter().find(|entry| entry.rule == rule)?;
    Some(WhyReason::RuleOff { leader, rule: entry.name })
}
