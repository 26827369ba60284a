//! A record that a leader appended and the log no longer has: follows its copies, and finds the election that lost it.
//!
//! [`CopyTracker`] replays the partition's events, and tracks which replicas have the record and who leads. If disk
//! faults destroyed every copy, the last of them is the cause. Otherwise the cause is the fault that led to the
//! election of a leader without the record.
//!
//! For example, broker 1 appends the record, and crashes before broker 2 has fetched it. The controller elects broker
//! 2, which is the *pending* election. When broker 2 becomes the leader without a copy, that election is the [`Loss`],
//! and broker 1's crash is its cause. Broker 1 truncates its own copy only later.
//!
//! A [`Link`] is one step of the explanation, not a network link. ELR is the set of eligible leader replicas (KIP-966).

use super::past::{Past, cuts};
use super::{Finding, Link, LinkEvent, WhyReason};
use crate::basics::ordered::BTreeMap;
use crate::presentation::history::accumulated::{Append, Leadership, Send};
use crate::presentation::history::observer::logs::{PartitionLog, ReplicaLog};
use crate::presentation::history::state::{node_of, servers};
use crate::protocol::config::topic_key;
use crate::protocol::node::{Note, Rule, TopicPartition};
use crate::protocol::wire::ApiKey;
use crate::simulator::sim::{Event, EventKind, Fault, ProcessId};

/// A replica's copy of the record.
#[derive(Clone, Copy)]
enum RecordCopy<'a> {
    /// The replica has the record.
    Kept,
    /// The replica had the record when this fault affected its disk. Its next load of the log shows whether the copy
    /// has survived.
    AtRisk { disk_fault: &'a Event },
    /// This fault destroyed the copy.
    Destroyed { disk_fault: &'a Event },
    /// The replica removed the record from its log.
    Truncated,
}

/// A change of leader, as the first broker applied it.
#[derive(Clone)]
struct Election<'a> {
    event: &'a Event,
    leader: i32,
    /// The last leader before it.
    previous: Option<i32>,
    /// The leader was neither in the ISR nor an eligible leader replica.
    was_ineligible: bool,
    /// An ElectLeaders request arrived since the previous election.
    is_requested: bool,
    /// The last time before it that the ISR shrank under a leader.
    isr_shrank: Option<Link>,
}

impl Election<'_> {
    /// Whether an ineligible replica was elected. With ELR, the last known leader is elected again from outside the ISR
    /// whatever the topic's setting. That does not count as unclean, unless an administrator requested the election.
    fn is_unclean(&self) -> bool {
        let is_automatic_reelection = self.previous == Some(self.leader) && !self.is_requested;
        self.was_ineligible && !is_automatic_reelection
    }
}

/// The election of a leader that lacked the record.
struct Loss<'a> {
    election: Election<'a>,
    /// What had become of the new leader's copy. `None` if it had never received the record.
    leader_copy: Option<RecordCopy<'a>>,
}

/// Follows the copies of one append through the events of its partition.
struct CopyTracker<'b, 'a> {
    past: &'b Past<'a>,
    partition: &'b TopicPartition,
    append: Append,
    /// The copy of each node that ever had the record.
    copies: BTreeMap<i32, RecordCopy<'a>>,
    /// The partition's leader and ISR, as of the last replayed event.
    leadership: Option<Leadership>,
    /// The last leader. It stays here while the partition has none.
    last_leader: Option<i32>,
    /// The last shrink of the ISR under the current leader, unless the ISR has grown since.
    isr_shrank: Option<Link>,
    /// An ElectLeaders request has arrived since the last election.
    is_election_requested: bool,
    /// An election that the new leader has not applied yet.
    pending_election: Option<Election<'a>>,
    /// The election that lost the record. No leader since has had the record.
    loss: Option<Loss<'a>>,
    /// The links found during the replay: truncations, recoveries and new leaders.
    links: Vec<Link>,
}

/// Explains what became of a record's copies. Returns `None` if no leader appended the record.
pub(super) fn explain(past: &Past<'_>, send: &Send) -> Option<Finding> {
    let partition = send.partition.as_ref()?;
    let append = *send.appends.last()?;
    let log = past.observer.logs().partitions.get(partition)?;
    // The replay begins with the leadership at the oldest event that the run still has.
    let oldest = past.run.oldest_history().partitions.get(partition);
    let leadership = oldest.and_then(|known| known.leadership.clone());

    let mut tracker = CopyTracker {
        past,
        partition,
        append,
        copies: BTreeMap::new(),
        last_leader: leadership.as_ref().and_then(|known| known.leader),
        leadership,
        isr_shrank: None,
        is_election_requested: false,
        pending_election: None,
        loss: None,
        links: Vec::new(),
    };

    past.events().for_each(|event| tracker.observe(event));
    tracker.apply_unreported_disk_faults(log);
    tracker.apply_unreported_election(log);

    let cause = tracker.cause(send, log);
    let mut links = tracker.background_links();
    links.extend(tracker.upcoming_truncations());
    links.extend(tracker.links);
    Some(match cause {
        Some((fault, reason)) => Finding::new(fault, reason, links),
        None => Finding { cause: None, links },
    })
}

impl<'a> CopyTracker<'_, 'a> {
    fn observe(&mut self, event: &'a Event) {
        let Some(node) = event.process().and_then(|process| node_of(self.past.lab(), process)) else { return };
        let is_disk_fault = matches!(event.what, EventKind::Fault(fault) if fault.disk_loss().is_some());
        if is_disk_fault && self.has_copy(node) {
            self.copies.insert(node, RecordCopy::AtRisk { disk_fault: event });
        }

        for note in event.notes() {
            self.observe_note(event, node, note);
        }
    }

    fn observe_note(&mut self, event: &'a Event, node: i32, note: &Note) {
        let tracked = self.partition;
        match note {
            Note::Appended { partition, base_offset, last_offset, leader_epoch, .. } if partition == tracked => {
                let has_record = *leader_epoch == self.append.leader_epoch
                    && (*base_offset..=*last_offset).contains(&self.append.offset);
                if has_record {
                    self.copies.insert(node, RecordCopy::Kept);
                }
            }
            Note::LogLoaded { partition, log_end, truncated, .. } if partition == tracked => {
                self.handle_log_loaded(event, node, *log_end, *truncated);
            }
            Note::LogCreated { partition } if partition == tracked => {
                // A new log is handled like an empty one that was loaded intact.
                self.handle_log_loaded(event, node, 0, 0);
            }
            Note::Truncated { partition, log_end, .. } if partition == tracked => {
                self.handle_truncation(event, node, *log_end);
            }
            Note::PartitionChanged { partition, .. } if partition == tracked => {
                if let Some(leadership) = Leadership::of(note) {
                    self.handle_partition_change(event, leadership);
                }
            }
            Note::BecameLeader { partition, leader_epoch, .. } if partition == tracked => {
                let is_current = self
                    .leadership
                    .as_ref()
                    .is_some_and(|known| known.leader_epoch == *leader_epoch);
                if is_current && let Some(election) = self.pending_election.take_if(|election| election.leader == node)
                {
                    self.handle_new_leader(election, event, *leader_epoch);
                }
            }
            Note::RequestReceived { api_key, .. } if ApiKey(*api_key) == ApiKey::ELECT_LEADERS => {
                self.is_election_requested = true;
            }
            _ => {}
        }
    }

    fn handle_truncation(&mut self, event: &Event, node: i32, log_end: i64) {
        if log_end <= self.append.offset && self.has_copy(node) {
            self.copies.insert(node, RecordCopy::Truncated);
            self.links.push(
                self.past
                    .link(event, LinkEvent::Truncated { log_end_offset: log_end }),
            );
        }
    }

    fn has_copy(&self, node: i32) -> bool {
        matches!(self.copies.get(&node), Some(RecordCopy::Kept | RecordCopy::AtRisk { .. }))
    }

    /// Handles a node that loads its log. If the log now ends before the record, that node's copy is gone.
    fn handle_log_loaded(&mut self, event: &Event, node: i32, log_end: i64, torn_bytes: u64) {
        if !self.has_copy(node) {
            return;
        }
        if log_end > self.append.offset {
            self.copies.insert(node, RecordCopy::Kept);
            return;
        }

        let lost_copy = match self.copies.get(&node) {
            Some(&RecordCopy::AtRisk { disk_fault }) => RecordCopy::Destroyed { disk_fault },
            _ => RecordCopy::Truncated,
        };
        self.copies.insert(node, lost_copy);

        let what = LinkEvent::Recovered { log_end_offset: log_end, bytes: torn_bytes };
        self.links.push(self.past.link(event, what));
    }

    /// Handles a change of the partition's leader or ISR. A change of leader becomes the pending election.
    fn handle_partition_change(&mut self, event: &'a Event, new: Leadership) {
        // Every broker reports the same change, and reports it again after a restart.
        let is_known = self
            .leadership
            .as_ref()
            .is_some_and(|known| known.partition_epoch >= new.partition_epoch);
        if is_known {
            return;
        }

        // The first known leadership is compared with itself, so it is no change.
        let old = self.leadership.replace(new.clone()).unwrap_or_else(|| new.clone());
        let Some(leader) = new.leader else { return };
        if old.leader != new.leader {
            self.pending_election = Some(Election {
                event,
                leader,
                previous: self.last_leader,
                was_ineligible: !old.isr.contains(&leader) && !old.elr.contains(&leader),
                is_requested: std::mem::take(&mut self.is_election_requested),
                isr_shrank: self.isr_shrank.take(),
            });
        } else if new.isr.len() < old.isr.len() {
            let what = LinkEvent::IsrShrank { replicas: new.isr.len() };
            self.isr_shrank = self
                .process(leader)
                .map(|leader| self.past.link_of(leader, event, what));
        } else if new.isr.len() > old.isr.len() {
            self.isr_shrank = None;
        }
        self.last_leader = Some(leader);
    }

    /// Handles a broker that takes up the leadership. If it is the first leader without the record, its election is the
    /// loss. A leader that has the record, or that is no newer than the append, cancels an earlier loss.
    ///
    /// Epochs decide that, and not time: a leader that is cut off goes on appending after it has been replaced.
    fn handle_new_leader(&mut self, election: Election<'a>, event: &Event, leader_epoch: i32) {
        if leader_epoch <= self.append.leader_epoch || self.has_copy(election.leader) {
            self.loss = None;
        } else if self.loss.is_none()
            && let Some(leader) = self.process(election.leader)
        {
            let link = self
                .past
                .link_of(leader, event, LinkEvent::NewLeader { leader_epoch });
            self.links.push(link);
            let leader_copy = self.copies.get(&election.leader).copied();
            self.loss = Some(Loss { election, leader_copy });
        }
    }

    /// Marks the copies that a disk fault has destroyed on replicas that have not loaded their log again yet.
    fn apply_unreported_disk_faults(&mut self, log: &PartitionLog) {
        for (node, copy) in &mut self.copies {
            let ends_before_record = |replica: &ReplicaLog| replica.node == *node && replica.end <= self.append.offset;
            if let RecordCopy::AtRisk { disk_fault } = *copy
                && log.replicas.iter().any(ends_before_record)
            {
                *copy = RecordCopy::Destroyed { disk_fault };
            }
        }
    }

    /// Completes an election that the controller has committed, but that its new leader has not applied yet.
    fn apply_unreported_election(&mut self, log: &PartitionLog) {
        // The metadata may have a leader that no broker has reported. If so, this makes it the pending election.
        let is_commit = |note: &Note| matches!(note, Note::MetadataCommitted { .. });
        let last_commit = self.past.events().rfind(|event| event.notes().any(is_commit));
        if let Some(event) = last_commit {
            self.handle_partition_change(event, log.metadata.leadership.clone());
        }

        let Some(election) = self.pending_election.take() else { return };
        let Some(leadership) = &self.leadership else { return };
        let event = election.event;
        let leader_epoch = leadership.leader_epoch;
        self.handle_new_leader(election, event, leader_epoch);
    }

    fn process(&self, node: i32) -> Option<ProcessId> {
        self.past.lab().servers().get(&node).copied()
    }

    /// The faults of processes and of the network, from the append to the election that lost the record.
    fn outages(&self) -> Vec<(Fault, &'a Event)> {
        let end = self
            .loss
            .as_ref()
            .map_or(u64::MAX, |loss| loss.election.event.id.ordinal);
        self.past.outages(self.append.event, end)
    }

    /// Whether a fault stops a node, or separates it from another.
    fn affects(&self, fault: &Fault, node: i32) -> bool {
        let Some(process) = self.process(node) else { return false };
        let mut peers = self.past.lab().servers().values();
        fault.process() == Some(process) || peers.any(|peer| cuts(fault, process, *peer))
    }

    /// The links that give the background of the loss: the last fault of each replica, and the last shrink of the ISR.
    fn background_links(&self) -> Vec<Link> {
        let outages = self.outages();
        let history = self.past.observer.history.partitions.get(self.partition);
        let nodes = history.into_iter().flat_map(|history| history.replicas.keys());
        let faults = nodes.filter_map(|node| outages.iter().rfind(|(fault, _)| self.affects(fault, *node)));
        let isr_shrank = self
            .loss
            .as_ref()
            .map_or(&self.isr_shrank, |loss| &loss.election.isr_shrank);
        faults
            .filter_map(|(_, event)| self.past.fault(event))
            .chain(isr_shrank.clone())
            .collect()
    }

    /// The truncations that will remove the remaining copies, later than the moment that the reader looks at. A record
    /// is lost with the election, but its copies stay until their replicas fetch from the new leader.
    fn upcoming_truncations(&self) -> Vec<Link> {
        if self.loss.is_none() {
            return Vec::new();
        }

        let mut holders: Vec<i32> = self
            .copies
            .keys()
            .copied()
            .filter(|node| self.has_copy(*node))
            .collect();

        let run = self.past.run;
        let mut links = Vec::new();
        for event in (run.ordinal()..).map_while(|ordinal| run.event(ordinal)) {
            let node = event.process().and_then(|process| node_of(self.past.lab(), process));
            for note in event.notes() {
                if let Note::Truncated { partition, log_end, .. } = note
                    && partition == self.partition
                    && *log_end <= self.append.offset
                    && let Some(index) = holders.iter().position(|holder| Some(*holder) == node)
                {
                    holders.remove(index);
                    let what = LinkEvent::WillTruncate { log_end_offset: *log_end };
                    links.push(self.past.link(event, what));
                }
            }
        }
        links
    }

    /// The fault that lost the record, and what allowed it to.
    fn cause(&self, send: &Send, log: &PartitionLog) -> Option<(Link, WhyReason)> {
        let mut disk_faults = Vec::new();
        for copy in self.copies.values() {
            match *copy {
                RecordCopy::Destroyed { disk_fault } => disk_faults.push(disk_fault),
                // This copy was not destroyed, so disk faults alone do not explain the loss.
                _ => return self.election_cause(send, log),
            }
        }

        // If the replayed events show no copy at all, there is no fault, and the cause is unknown.
        let last_fault = disk_faults.into_iter().max_by_key(|fault| fault.id.ordinal)?;
        Some((self.past.fault(last_fault)?, self.destruction_reason(send, log)))
    }

    /// Why disk faults could destroy every copy.
    fn destruction_reason(&self, send: &Send, log: &PartitionLog) -> WhyReason {
        if log.metadata.replicas.len() == 1 {
            WhyReason::SingleReplica
        } else if self.copies.len() != 1 {
            WhyReason::AllCopiesLost
        } else if send.acks_all {
            WhyReason::AloneInIsr
        } else {
            WhyReason::NotReplicated { acks: self.acks(send), leader: None }
        }
    }

    /// The fault that led to the election of a leader without the record, and what allowed that election.
    fn election_cause(&self, send: &Send, log: &PartitionLog) -> Option<(Link, WhyReason)> {
        let loss = self.loss.as_ref()?;
        let reason = self.election_reason(loss, send, log)?;

        // A clean election chose a replica that had received the record. If a disk fault then destroyed its copy, that
        // fault is to blame. Otherwise the blame goes to what removed the previous leader.
        let fault = match loss.leader_copy {
            Some(RecordCopy::Destroyed { disk_fault }) if !loss.election.is_unclean() => self.past.fault(disk_fault),
            _ => self.failover_fault(&loss.election),
        };
        Some((fault?, reason))
    }

    /// What allowed the election of a leader without the record.
    fn election_reason(&self, loss: &Loss<'_>, send: &Send, log: &PartitionLog) -> Option<WhyReason> {
        let leader = loss.election.leader;
        // An experiment can disable rules of the protocol, to show their purpose.
        let disabled_rules = &self.past.lab().experiment().cluster.rules_off;
        let (image, config) = servers(self.past.lab())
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
            let was_alone = send.acks_all && self.copies.len() == 1;
            return Some(WhyReason::UncleanElection { leader, is_requested: is_due_to_request, was_alone });
        }

        match loss.leader_copy {
            Some(RecordCopy::Destroyed { .. }) if disabled_rules.contains(&Rule::UncleanStopCostsEligibility) => {
                blame_disabled_rule(Rule::UncleanStopCostsEligibility, leader)
            }
            Some(RecordCopy::Destroyed { .. }) => Some(WhyReason::NoEligibleFollower {
                is_elr_off: !image.is_elr_enabled(),
                is_min_isr_1: log.metadata.min_isr == 1,
            }),
            Some(RecordCopy::Truncated) if disabled_rules.contains(&Rule::TruncationByLeaderEpoch) => {
                Some(WhyReason::TruncatedToHighWatermark { leader })
            }
            None if !send.acks_all => Some(WhyReason::NotReplicated { acks: self.acks(send), leader: Some(leader) }),
            // The protocol allows no other loss, so a disabled rule must be the reason.
            _ => blame_disabled_rule(*disabled_rules.first()?, leader),
        }
    }

    /// Why the leader before an election was replaced. That is the last fault of its process, or else the last cut
    /// between it and its successor, or any other node. Without any, the controller has moved the leadership.
    fn failover_fault(&self, election: &Election<'_>) -> Option<Link> {
        let previous = election.previous?;
        let outages = self.outages();
        let process = self.process(previous);
        let ends = process.zip(self.process(election.leader));

        let fault_of_process = outages.iter().rfind(|(fault, _)| fault.process() == process);
        let cut_from_successor = outages
            .iter()
            .rfind(|(fault, _)| ends.is_some_and(|(old, new)| cuts(fault, old, new)));
        let any_cut = outages.iter().rfind(|(fault, _)| self.affects(fault, previous));
        match fault_of_process.or(cut_from_successor).or(any_cut) {
            Some((_, event)) => self.past.fault(event),
            None => Some(self.past.link_of(process?, election.event, LinkEvent::LeaderMoved)),
        }
    }

    /// The `acks` of a send without acks=all. Only with acks=0 does its callback have no offset.
    fn acks(&self, send: &Send) -> u8 {
        let callback = self.past.story().record(send.id).and_then(|record| record.ok);
        let has_no_offset = callback.is_some_and(|(_, offset)| offset < 0);
        if has_no_offset { 0 } else { 1 }
    }
}

/// The reason that `leader` was elected without the record because `rule` is disabled.
fn blame_disabled_rule(rule: Rule, leader: i32) -> Option<WhyReason> {
    let text = Rule::ALL.iter().find(|text| text.rule == rule)?;
    Some(WhyReason::RuleOff { leader, rule: text.name })
}
