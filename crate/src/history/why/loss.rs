//! A record that a leader appended and the log no longer has: follows its copies, and finds the election that lost it.
//!
//! [`Replicas`] replays the partition's events, and tracks which replicas have the record and who leads. If disk faults
//! destroyed every copy, the last of them is the cause. Otherwise the cause is the fault that led to the election of a
//! leader without the record.

use super::past::{Past, cuts};
use super::{Finding, Link, LinkEvent, WhyReason};
use crate::config::topic_key;
use crate::history::accumulated::{Append, Leadership, Send};
use crate::history::observer::logs::{PartitionLog, ReplicaLog};
use crate::history::state::{node_of, servers};
use crate::node::{Note, Rule, TopicPartition};
use crate::ordered::BTreeMap;
use crate::sim::{Event, EventKind, Fault, ProcessId};
use crate::wire::ApiKey;

/// A replica's copy of the record.
#[derive(Clone, Copy)]
enum RecordCopy<'a> {
    /// The replica has the record. If its disk has had a fault since it last loaded its log, this is that event, and
    /// the next load shows whether the copy has survived.
    Kept(Option<&'a Event>),
    /// This disk fault destroyed the copy.
    Destroyed(&'a Event),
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
    is_unclean: bool,
    /// An ElectLeaders request arrived since the election before.
    is_requested: bool,
    /// The last time before it that the ISR shrank under a leader.
    isr_shrank: Option<Link>,
}

/// A fold over the events of one partition.
struct Replicas<'b, 'a> {
    past: &'b Past<'a>,
    partition: &'b TopicPartition,
    append: Append,
    /// The copy of each node that ever had the record.
    copies: BTreeMap<i32, RecordCopy<'a>>,
    leadership: Option<Leadership>,
    last_leader: Option<i32>,
    isr_shrank: Option<Link>,
    is_election_requested: bool,
    /// An election that the new leader has not applied yet.
    pending: Option<Election<'a>>,
    /// The election that lost the record, with its leader's copy at the time. No leader since has had the record.
    loss: Option<(Election<'a>, Option<RecordCopy<'a>>)>,
    links: Vec<Link>,
}

/// Explains what became of a record's copies. Returns `None` if no leader appended the record.
pub(super) fn explain(past: &Past<'_>, send: &Send) -> Option<Finding> {
    let partition = send.partition.as_ref()?;
    let append = *send.appends.last()?;
    let log = past.observer.logs().partitions.get(partition)?;
    let oldest = past.run.oldest_history().partitions.get(partition);
    let leadership = oldest.and_then(|known| known.leadership.clone());

    let mut replicas = Replicas {
        past,
        partition,
        append,
        copies: BTreeMap::new(),
        last_leader: leadership.as_ref().and_then(|known| known.leader),
        leadership,
        isr_shrank: None,
        is_election_requested: false,
        pending: None,
        loss: None,
        links: Vec::new(),
    };

    past.events().for_each(|event| replicas.observe(event));
    replicas.finish(log);
    let cause = replicas.cause(send, log);
    let mut links = replicas.context();
    links.extend(replicas.upcoming_truncations());
    links.extend(replicas.links);
    Some(match cause {
        Some((fault, reason)) => Finding::new(fault, reason, links),
        None => Finding { cause: None, links },
    })
}

impl<'a> Replicas<'_, 'a> {
    fn observe(&mut self, event: &'a Event) {
        let Some(node) = event.process().and_then(|process| node_of(self.past.lab(), process)) else { return };
        if matches!(event.what, EventKind::Fault(fault) if fault.disk_loss().is_some())
            && let Some(RecordCopy::Kept(fault)) = self.copies.get_mut(&node)
        {
            *fault = Some(event);
        }

        let name = self.partition;
        let Append { offset, leader_epoch: epoch, .. } = self.append;
        for note in event.notes() {
            match note {
                Note::Appended { partition, base_offset, last_offset, leader_epoch, .. }
                    if partition == name
                        && *leader_epoch == epoch
                        && (*base_offset..=*last_offset).contains(&offset) =>
                {
                    self.copies.insert(node, RecordCopy::Kept(None));
                }
                Note::LogLoaded { partition, log_end, truncated, .. } if partition == name => {
                    self.load(event, node, *log_end, *truncated);
                }
                Note::LogCreated { partition } if partition == name => self.load(event, node, 0, 0),
                Note::Truncated { partition, log_end, .. }
                    if partition == name && *log_end <= offset && self.has_copy(node) =>
                {
                    self.copies.insert(node, RecordCopy::Truncated);
                    let link = self
                        .past
                        .link(event, LinkEvent::Truncated { log_end_offset: *log_end });
                    self.links.push(link);
                }
                Note::PartitionChanged { partition, .. } if partition == name => {
                    if let Some(leadership) = Leadership::of(note) {
                        self.change(event, leadership);
                    }
                }
                Note::BecameLeader { partition, leader_epoch, .. } if partition == name => {
                    let is_current = self
                        .leadership
                        .as_ref()
                        .is_some_and(|known| known.leader_epoch == *leader_epoch);
                    if let Some(election) = self.pending.take_if(|election| is_current && election.leader == node) {
                        self.lead(election, event, *leader_epoch);
                    }
                }
                Note::RequestReceived { api_key, .. } if ApiKey(*api_key) == ApiKey::ELECT_LEADERS => {
                    self.is_election_requested = true;
                }
                _ => {}
            }
        }
    }

    fn has_copy(&self, node: i32) -> bool {
        matches!(self.copies.get(&node), Some(RecordCopy::Kept(_)))
    }

    /// Handles a node that loads its log. If the log now ends before the record, that node's copy is gone.
    fn load(&mut self, event: &Event, node: i32, log_end: i64, torn_bytes: u64) {
        let Some(&RecordCopy::Kept(fault)) = self.copies.get(&node) else { return };
        if log_end > self.append.offset {
            self.copies.insert(node, RecordCopy::Kept(None));
            return;
        }
        self.copies
            .insert(node, fault.map_or(RecordCopy::Truncated, RecordCopy::Destroyed));
        let what = LinkEvent::Recovered { log_end_offset: log_end, bytes: torn_bytes };
        self.links.push(self.past.link(event, what));
    }

    /// Handles a change of the partition's leader or ISR.
    fn change(&mut self, event: &'a Event, new: Leadership) {
        // Every broker reports the same change, and reports it again after a restart.
        let is_known = self
            .leadership
            .as_ref()
            .is_some_and(|known| known.partition_epoch >= new.partition_epoch);
        if is_known {
            return;
        }

        let old = self.leadership.replace(new.clone()).unwrap_or_else(|| new.clone());
        let Some(leader) = new.leader else { return };
        if old.leader != new.leader {
            self.pending = Some(Election {
                event,
                leader,
                previous: self.last_leader,
                is_unclean: !old.isr.contains(&leader) && !old.elr.contains(&leader),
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
    /// loss. A leader that has the record, or that was elected before the append, cancels an earlier loss.
    fn lead(&mut self, election: Election<'a>, event: &Event, leader_epoch: i32) {
        if event.id.ordinal < self.append.event || self.has_copy(election.leader) {
            self.loss = None;
        } else if self.loss.is_none()
            && let Some(leader) = self.process(election.leader)
        {
            let link = self
                .past
                .link_of(leader, event, LinkEvent::NewLeader { leader_epoch });
            self.links.push(link);
            let copy = self.copies.get(&election.leader).copied();
            self.loss = Some((election, copy));
        }
    }

    /// Adds what no broker has reported yet: the effect of a disk fault, and the last election.
    fn finish(&mut self, log: &PartitionLog) {
        for (node, copy) in &mut self.copies {
            let ends_before_record = |replica: &ReplicaLog| replica.node == *node && replica.end <= self.append.offset;
            if let RecordCopy::Kept(Some(fault)) = *copy
                && log.replicas.iter().any(ends_before_record)
            {
                *copy = RecordCopy::Destroyed(fault);
            }
        }

        let is_commit = |note: &Note| matches!(note, Note::MetadataCommitted { .. });
        let mut events = self.past.events().rev();
        if let Some(event) = events.find(|event| event.notes().any(is_commit)) {
            self.change(event, log.metadata.leadership.clone());
        }
        if let Some((election, known)) = self.pending.take().zip(self.leadership.as_ref()) {
            let event = election.event;
            let leader_epoch = known.leader_epoch;
            self.lead(election, event, leader_epoch);
        }
    }

    fn process(&self, node: i32) -> Option<ProcessId> {
        self.past.lab().servers().get(&node).copied()
    }

    /// The faults from the append to the election.
    fn outages(&self) -> Vec<(Fault, &'a Event)> {
        let end = self
            .loss
            .as_ref()
            .map_or(u64::MAX, |(election, _)| election.event.id.ordinal);
        self.past.outages(self.append.event, end)
    }

    /// Whether a fault stops a node, or separates it from another.
    fn affects(&self, fault: &Fault, node: i32) -> bool {
        let Some(process) = self.process(node) else { return false };
        let mut peers = self.past.lab().servers().values();
        fault.process() == Some(process) || peers.any(|peer| cuts(fault, process, *peer))
    }

    /// The links that give the background of the loss: the last fault of each replica, and the last shrink of the ISR.
    fn context(&self) -> Vec<Link> {
        let outages = self.outages();
        let history = self.past.observer.history.partitions.get(self.partition);
        let nodes = history.into_iter().flat_map(|history| history.replicas.keys());
        let faults = nodes.filter_map(|node| outages.iter().rfind(|(fault, _)| self.affects(fault, *node)));
        let isr_shrank = self
            .loss
            .as_ref()
            .map_or(&self.isr_shrank, |(election, _)| &election.isr_shrank);
        faults
            .filter_map(|(_, event)| self.past.fault(event))
            .chain(isr_shrank.clone())
            .collect()
    }

    /// The truncations after the run's position that will remove the remaining copies. A record is lost with the
    /// election, but its copies stay until their replicas fetch from the new leader.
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

    fn cause(&self, send: &Send, log: &PartitionLog) -> Option<(Link, WhyReason)> {
        let destroyed = self.copies.values().filter_map(|copy| match copy {
            RecordCopy::Destroyed(fault) => Some(*fault),
            _ => None,
        });
        // Every copy was destroyed, so the election is not the cause.
        if destroyed.clone().count() == self.copies.len() {
            let last_fault = destroyed.max_by_key(|fault| fault.id.ordinal)?;
            return Some((self.past.fault(last_fault)?, self.destruction_reason(send, log)));
        }
        self.election_cause(send, log)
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
        let (election, copy) = self.loss.as_ref()?;
        let leader = election.leader;
        let rules_off = &self.past.lab().experiment().cluster.rules_off;
        let (image, config) = servers(self.past.lab())
            .filter_map(|(_, server)| Some((server.metadata()?, server.config())))
            .max_by_key(|(image, _)| image.end_offset)?;
        let allows_unclean = image
            .topic_configs(&self.partition.topic, config)
            .get(topic_key!("unclean.leader.election.enable" as bool));

        // With ELR, the last known leader is elected again from outside the ISR whatever the setting. That does not
        // count as unclean, unless an administrator requested the election.
        let is_unclean = election.is_unclean && (election.previous != Some(leader) || election.is_requested);
        let is_off = |rule| rules_off.contains(&rule);
        let rule_off = |rule: &Rule| {
            let text = Rule::ALL.iter().find(|text| text.rule == *rule)?;
            Some(WhyReason::RuleOff { leader, rule: text.name })
        };

        // `copy` is what the new leader had of the record. `rules_off` are the rules of the protocol that the
        // experiment has disabled to show their purpose.
        let reason = match copy {
            _ if is_unclean && is_off(Rule::CleanElections) => rule_off(&Rule::CleanElections)?,
            _ if is_unclean => WhyReason::UncleanElection {
                leader,
                is_requested: election.is_requested && !allows_unclean,
                was_alone: send.acks_all && self.copies.len() == 1,
            },
            // The new leader had lost the record from its disk.
            Some(RecordCopy::Destroyed(_)) if is_off(Rule::UncleanStopCostsEligibility) => {
                rule_off(&Rule::UncleanStopCostsEligibility)?
            }
            Some(RecordCopy::Destroyed(_)) => WhyReason::NoEligibleFollower {
                is_elr_off: !image.is_elr_enabled(),
                is_min_isr_1: log.metadata.min_isr == 1,
            },
            // The new leader had truncated the record.
            Some(_) if is_off(Rule::TruncationByLeaderEpoch) => WhyReason::TruncatedToHighWatermark { leader },
            // The new leader had never received the record.
            None if !send.acks_all => WhyReason::NotReplicated { acks: self.acks(send), leader: Some(leader) },
            // The protocol allows no other loss, so a disabled rule must be the reason.
            _ => rule_off(rules_off.first()?)?,
        };

        let fault = match copy {
            Some(RecordCopy::Destroyed(fault)) if !is_unclean => self.past.fault(fault),
            _ => self.failover_fault(election),
        };
        Some((fault?, reason))
    }

    /// Why the leader before an election was replaced.
    fn failover_fault(&self, election: &Election<'_>) -> Option<Link> {
        let previous = election.previous?;
        let outages = self.outages();
        let process = self.process(previous);
        let of_process = outages.iter().rfind(|(fault, _)| fault.process() == process);
        match of_process.or_else(|| outages.iter().rfind(|(fault, _)| self.affects(fault, previous))) {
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
