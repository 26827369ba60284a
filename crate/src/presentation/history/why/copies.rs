//! Follows the copies of one record through the replicas of its partition, so that `loss` can tell why it was lost.
//!
//! [`CopyHistory::replay`] replays the partition's events, and tracks which replicas have the record and who leads.
//!
//! For example, broker 1 appends the record, and crashes before broker 2 has fetched it. The controller elects broker
//! 2, which is the *pending* election. When broker 2 becomes the leader without a copy, that election is the [`Loss`].
//! Broker 1 truncates its own copy only later.

use super::context::Context;
use super::{CausalEvent, CausalStep};
use crate::basics::ordered::BTreeMap;
use crate::presentation::history::accumulated::{Append, Leadership};
use crate::presentation::history::observer::logs::{PartitionLogs, ReplicaLog};
use crate::presentation::history::state::node_of;
use crate::protocol::node::{Note, TopicPartition};
use crate::protocol::wire::ApiKey;
use crate::simulator::sim::{Event, EventKind};

/// A replica's copy of the record.
#[derive(Clone, Copy)]
pub(super) enum RecordCopy<'a> {
    /// The replica has the record.
    Kept,
    /// The replica had the record when this fault, a power cut or a lost disk, affected its disk. Its next load of the
    /// log shows whether the copy has survived.
    AtRisk { disk_fault: &'a Event },
    /// This fault destroyed the copy.
    Destroyed { disk_fault: &'a Event },
    /// The replica removed the record from its log.
    Truncated,
}

impl RecordCopy<'_> {
    pub(super) fn exists(&self) -> bool {
        matches!(self, RecordCopy::Kept | RecordCopy::AtRisk { .. })
    }
}

/// A change of leader, as the first broker applied it.
#[derive(Clone)]
pub(super) struct Election<'a> {
    pub event: &'a Event,
    pub leader: i32,
    /// The last leader before the election.
    pub previous: Option<i32>,
    /// The leader was neither in the ISR nor an eligible leader replica.
    was_ineligible: bool,
    /// An ElectLeaders request arrived since the previous election.
    pub is_requested: bool,
    /// The last time before the election that the ISR shrank under a leader.
    pub last_isr_shrink: Option<CausalStep>,
}

impl Election<'_> {
    /// Whether an ineligible replica was elected. With ELR, the last known leader is elected again from outside the ISR
    /// whatever the topic's setting. That does not count as unclean, unless an administrator requested the election.
    pub(super) fn is_unclean(&self) -> bool {
        let is_automatic_reelection = self.previous == Some(self.leader) && !self.is_requested;
        self.was_ineligible && !is_automatic_reelection
    }
}

/// The election of a leader that lacked the record.
pub(super) struct Loss<'a> {
    pub election: Election<'a>,
    /// What had become of the new leader's copy. `None` if it had never received the record.
    pub new_leader_copy: Option<RecordCopy<'a>>,
}

/// What has become of the copies of one appended record.
#[derive(Default)]
pub(super) struct CopyHistory<'a> {
    /// The copy of each node that ever had the record.
    pub copies: BTreeMap<i32, RecordCopy<'a>>,
    /// The last shrink of the ISR under the current leader, unless the ISR has grown since.
    pub last_isr_shrink: Option<CausalStep>,
    /// The election that lost the record. No leader since has had the record.
    pub loss: Option<Loss<'a>>,
    /// The entries for the explanation that the replay has found: truncations, recoveries and new leaders.
    pub steps: Vec<CausalStep>,
}

impl<'a> CopyHistory<'a> {
    /// Follows `append` through all events up to the moment that the reader looks at. `log` is its partition there.
    pub(super) fn replay(cx: &Context<'a>, partition: &TopicPartition, append: Append, log: &PartitionLogs) -> Self {
        // The replay begins with the leadership at the oldest event that the run still has.
        let oldest = cx.run.oldest_history().partitions.get(partition);
        let leadership = oldest.and_then(|known| known.leadership.clone());

        let mut tracker = CopyTracker {
            cx,
            partition,
            append,
            last_leader: leadership.as_ref().and_then(|known| known.leader),
            leadership,
            is_election_requested: false,
            pending_election: None,
            history: CopyHistory::default(),
        };

        cx.events().for_each(|event| tracker.observe(event));
        tracker.apply_unreported_disk_faults(log);
        tracker.apply_unreported_election(log);
        tracker.history
    }
}

/// The state of a replay.
struct CopyTracker<'cx, 'a> {
    cx: &'cx Context<'a>,
    partition: &'cx TopicPartition,
    append: Append,
    /// The partition's leader and ISR, as of the last replayed event.
    leadership: Option<Leadership>,
    /// The last leader. It stays here while the partition has none.
    last_leader: Option<i32>,
    /// An ElectLeaders request has arrived since the last election.
    is_election_requested: bool,
    /// An election that the new leader has not applied yet.
    pending_election: Option<Election<'a>>,
    history: CopyHistory<'a>,
}

impl<'a> CopyTracker<'_, 'a> {
    fn observe(&mut self, event: &'a Event) {
        let Some(node) = event.process().and_then(|process| node_of(self.cx.lab(), process)) else { return };
        let is_disk_fault = matches!(event.what, EventKind::Fault(fault) if fault.disk_loss().is_some());
        if is_disk_fault && self.has_copy(node) {
            self.history
                .copies
                .insert(node, RecordCopy::AtRisk { disk_fault: event });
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
                    self.history.copies.insert(node, RecordCopy::Kept);
                }
            }
            Note::LogLoaded { partition, log_end, truncated: torn_bytes, .. } if partition == tracked => {
                self.handle_log_loaded(event, node, *log_end, *torn_bytes);
            }
            Note::LogCreated { partition } if partition == tracked => {
                // A new log is handled like an empty one that was loaded intact.
                self.handle_log_loaded(event, node, /* log_end */ 0, /* torn_bytes */ 0);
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
            self.history.copies.insert(node, RecordCopy::Truncated);
            self.history.steps.push(
                self.cx
                    .step(event, CausalEvent::Truncated { log_end_offset: log_end }),
            );
        }
    }

    fn has_copy(&self, node: i32) -> bool {
        self.history.copies.get(&node).is_some_and(RecordCopy::exists)
    }

    /// Handles a node that loads its log. If the log now ends before the record, that node's copy is gone.
    fn handle_log_loaded(&mut self, event: &Event, node: i32, log_end: i64, torn_bytes: u64) {
        if !self.has_copy(node) {
            return;
        }
        if log_end > self.append.offset {
            self.history.copies.insert(node, RecordCopy::Kept);
            return;
        }

        let lost_copy = match self.history.copies.get(&node) {
            Some(&RecordCopy::AtRisk { disk_fault }) => RecordCopy::Destroyed { disk_fault },
            _ => RecordCopy::Truncated,
        };
        self.history.copies.insert(node, lost_copy);

        let what = CausalEvent::Recovered { log_end_offset: log_end, bytes: torn_bytes };
        self.history.steps.push(self.cx.step(event, what));
    }

    /// Handles a report of the partition's leader and ISR.
    fn handle_partition_change(&mut self, event: &'a Event, new: Leadership) {
        // Every broker reports the same change, and reports it again after a restart.
        let is_known = self
            .leadership
            .as_ref()
            .is_some_and(|known| known.partition_epoch >= new.partition_epoch);
        if is_known {
            return;
        }

        if let Some(old) = self.leadership.take() {
            self.track_election_or_isr_change(event, &old, &new);
        }
        self.last_leader = new.leader.or(self.last_leader);
        self.leadership = Some(new);
    }

    /// Makes a change of leader the pending election. Under the same leader, it tracks the last shrink of the ISR.
    fn track_election_or_isr_change(&mut self, event: &'a Event, old: &Leadership, new: &Leadership) {
        let Some(leader) = new.leader else { return };

        if old.leader != new.leader {
            self.pending_election = Some(Election {
                event,
                leader,
                // Unlike `old.leader`, this is known even if the partition has been without a leader in between.
                previous: self.last_leader,
                was_ineligible: !old.isr.contains(&leader) && !old.elr.contains(&leader),
                is_requested: std::mem::take(&mut self.is_election_requested),
                last_isr_shrink: self.history.last_isr_shrink.take(),
            });
        } else if new.isr.len() < old.isr.len() {
            let what = CausalEvent::IsrShrank { replicas: new.isr.len() };
            self.history.last_isr_shrink = self
                .cx
                .broker_process(leader)
                .map(|leader| self.cx.step_in_lane_of(leader, event, what));
        } else if new.isr.len() > old.isr.len() {
            self.history.last_isr_shrink = None;
        }
    }

    /// Handles a broker that takes up the leadership. If it is the first leader without the record, its election is the
    /// loss. A leader that has the record, or that is no newer than the append, cancels an earlier loss.
    ///
    /// Epochs decide that, and not time: a leader that is cut off goes on appending after it has been replaced.
    fn handle_new_leader(&mut self, election: Election<'a>, event: &Event, leader_epoch: i32) {
        if leader_epoch <= self.append.leader_epoch || self.has_copy(election.leader) {
            self.history.loss = None;
        } else if self.history.loss.is_none()
            && let Some(leader) = self.cx.broker_process(election.leader)
        {
            let step = self
                .cx
                .step_in_lane_of(leader, event, CausalEvent::NewLeader { leader_epoch });
            self.history.steps.push(step);
            let new_leader_copy = self.history.copies.get(&election.leader).copied();
            self.history.loss = Some(Loss { election, new_leader_copy });
        }
    }

    /// Marks the copies that a disk fault has destroyed on replicas that have not loaded their log again yet.
    fn apply_unreported_disk_faults(&mut self, log: &PartitionLogs) {
        for (node, copy) in &mut self.history.copies {
            let ends_before_record = |replica: &ReplicaLog| replica.node == *node && replica.end <= self.append.offset;
            if let RecordCopy::AtRisk { disk_fault } = *copy
                && log.replicas.iter().any(ends_before_record)
            {
                *copy = RecordCopy::Destroyed { disk_fault };
            }
        }
    }

    /// Completes an election that the controller has committed, but that its new leader has not applied yet.
    fn apply_unreported_election(&mut self, log: &PartitionLogs) {
        // The metadata may have a leader that no broker has reported. If so, this makes it the pending election.
        let is_commit = |note: &Note| matches!(note, Note::MetadataCommitted { .. });
        let last_commit = self.cx.events().rfind(|event| event.notes().any(is_commit));
        if let Some(event) = last_commit {
            self.handle_partition_change(event, log.metadata.leadership.clone());
        }

        let Some(election) = self.pending_election.take() else { return };
        let Some(leadership) = &self.leadership else { return };
        let event = election.event;
        let leader_epoch = leadership.leader_epoch;
        self.handle_new_leader(election, event, leader_epoch);
    }
}
