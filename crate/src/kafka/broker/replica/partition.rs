//! A broker's replica of one partition: its log, leader, ISR and high watermark (`kafka.cluster.Partition`).

use crate::basics::ordered::BTreeMap;
use crate::kafka::log::{Log, LogError};
use crate::kafka::metadata::PartitionRegistration;
use crate::protocol::config::{ServerConfig, TopicConfig};
use crate::protocol::disk::{Disk, DiskError};
use crate::protocol::node::{EventId, Rule, Rules, TopicPartition};
use crate::protocol::wire::{ErrorCode, Uuid};

use super::followers::{Follower, IsrContext};
use super::isr::IsrChange;
use super::transactions::VerificationState;

/// Identifies a partition by topic id and index. Unlike a topic name, an id is never reused.
pub(crate) type PartitionKey = (Uuid, i32);

#[derive(Debug, Clone)]
pub(crate) struct Partition {
    pub topic: String,
    pub index: i32,
    pub log: Log,
    pub config: TopicConfig,
    /// The leader, ISR and epochs of the last replayed metadata record, or of an AlterPartition response that arrived
    /// before its record.
    pub registration: PartitionRegistration,
    /// The ISR change that awaits the controller's confirmation.
    pub isr_change: Option<IsrChange>,
    /// The state of all other replicas. Empty unless this broker is the leader.
    pub followers: BTreeMap<i32, Follower>,
    /// A cleaning pass failed, so the cleaner skips this log.
    pub(super) is_uncleanable: bool,
    /// A flush for `flush.ms` is scheduled.
    pub(super) is_flush_scheduled: bool,
    /// The leader epoch in which this replica last became leader or follower.
    role_epoch: Option<i32>,
    /// The leader's log end offset at the start of the current leader epoch. A follower does not use it.
    epoch_start_offset: i64,
    node_id: i32,
    high_watermark: i64,
    rules: Rules,
    /// The transactions that are being verified and have not written here yet, by producer id.
    pub(super) verifications: BTreeMap<i64, VerificationState>,
}

/// A replica's role after a metadata update.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ReplicaRole {
    Leader { new_epoch: bool },
    Follower { new_epoch: bool },
}

impl Partition {
    pub(crate) fn new(
        topic: String,
        index: i32,
        mut log: Log,
        config: TopicConfig,
        registration: PartitionRegistration,
        server: &ServerConfig,
        high_watermark: i64,
    ) -> Partition {
        let high_watermark = high_watermark.clamp(log.log_start_offset(), log.log_end_offset());
        log.producers_mut().on_high_watermark(high_watermark);
        Partition {
            topic,
            index,
            log,
            config,
            registration,
            isr_change: None,
            followers: BTreeMap::new(),
            is_uncleanable: false,
            is_flush_scheduled: false,
            role_epoch: None,
            epoch_start_offset: 0,
            node_id: server.node_id,
            high_watermark,
            rules: server.rules,
            verifications: BTreeMap::new(),
        }
    }

    pub(crate) fn name(&self) -> TopicPartition {
        TopicPartition { topic: self.topic.clone(), partition: self.index }
    }

    pub(crate) fn node_id(&self) -> i32 {
        self.node_id
    }

    pub(crate) fn is_leader(&self) -> bool {
        self.registration.leader == self.node_id
    }

    pub(crate) fn leader_epoch(&self) -> i32 {
        self.registration.leader_epoch
    }

    pub(crate) fn epoch_start_offset(&self) -> i64 {
        self.epoch_start_offset
    }

    pub(crate) fn high_watermark(&self) -> i64 {
        self.high_watermark
    }

    /// The first offset that a read_committed consumer may not see.
    pub(crate) fn last_stable_offset(&self) -> i64 {
        if !self.rules.holds(Rule::LastStableOffset) {
            return self.high_watermark;
        }

        let unstable = self.log.producers().first_unstable_offset();
        unstable.map_or(self.high_watermark, |offset| offset.max(self.log.log_start_offset()).min(self.high_watermark))
    }

    /// Sets the high watermark, within the bounds of the log.
    fn set_high_watermark(&mut self, offset: i64) {
        self.high_watermark = offset.min(self.log.log_end_offset()).max(self.log.log_start_offset());
        self.log.producers_mut().on_high_watermark(self.high_watermark);
    }

    /// Applies a partition's metadata and returns the replica's role; `None` if the partition epoch is stale.
    pub(crate) fn register(
        &mut self,
        registration: PartitionRegistration,
        isr_context: &IsrContext<'_>,
    ) -> Option<ReplicaRole> {
        if registration.partition_epoch < self.registration.partition_epoch {
            return None;
        }

        // If the leader epoch has advanced by more than one, another broker may have led in between, and followers may
        // have truncated their logs. Their state is then reset below. Kafka keeps it.
        let stayed_leader = self.is_leader()
            && self
                .role_epoch
                .is_some_and(|epoch| registration.leader_epoch <= epoch + 1);
        let new_epoch = self.role_epoch.is_none_or(|epoch| registration.leader_epoch > epoch);
        self.role_epoch = Some(registration.leader_epoch);

        // A record with the same partition epoch only repeats an AlterPartition response that was already applied. The
        // leader may have proposed another change since then. That change must stay pending, so that the high watermark
        // waits for its joining replica. Kafka clears it in this case too.
        if registration.partition_epoch > self.registration.partition_epoch {
            self.isr_change = None;
        }
        self.registration = registration;

        if !self.is_leader() {
            self.followers = BTreeMap::new();
            return Some(ReplicaRole::Follower { new_epoch });
        }

        let PartitionRegistration { replicas, isr, .. } = &self.registration;
        self.followers.retain(|id, _| replicas.contains(id));
        for id in replicas.iter().filter(|id| **id != self.node_id) {
            self.followers
                .entry(*id)
                .or_insert_with(|| Follower::new(/* in_sync */ false, isr_context.now));
        }
        if new_epoch {
            let end = self.log.log_end_offset();
            self.epoch_start_offset = end;
            for (id, follower) in &mut self.followers {
                let in_sync = isr.contains(id);
                if stayed_leader {
                    follower.begin_epoch(end, in_sync, isr_context.now);
                } else {
                    *follower = Follower::new(in_sync, isr_context.now);
                }
            }
        }
        Some(ReplicaRole::Leader { new_epoch })
    }

    /// `min.insync.replicas`, at most the number of replicas (KIP-966).
    pub(crate) fn effective_min_isr(&self) -> usize {
        let min_isr = usize::try_from(self.config.min_insync_replicas).unwrap_or(1);
        min_isr.min(self.registration.replicas.len())
    }

    pub(crate) fn has_enough_replicas(&self) -> bool {
        self.registration.isr.len() >= self.effective_min_isr()
    }

    /// The min ISR check after a write has been replicated. It uses the maximal ISR, which includes a joining replica.
    pub(crate) fn had_enough_replicas(&self) -> bool {
        let mut maximal_isr_size = self.registration.isr.len();
        if self.joining().is_some() {
            maximal_isr_size += 1;
        }
        maximal_isr_size >= self.effective_min_isr()
    }

    fn joining(&self) -> Option<i32> {
        self.isr_change.as_ref().and_then(|change| change.joining)
    }

    fn is_in_maximal_isr(&self, id: i32) -> bool {
        self.registration.isr.contains(&id) || self.joining() == Some(id)
    }

    /// Advances the leader's high watermark to the lowest log end offset in the ISR, at most to `limit`. Returns
    /// whether it moved. A caught-up follower outside the ISR counts too, or it could never join. The high watermark
    /// does not advance while the ISR is below its minimum (KIP-966).
    pub(crate) fn raise_high_watermark(&mut self, isr_context: &IsrContext<'_>, limit: i64) -> bool {
        let needs_min_isr = isr_context.rules.holds(Rule::HighWatermarkNeedsMinIsr);
        if !self.is_leader() || (needs_min_isr && !self.has_enough_replicas()) {
            return false;
        }

        let end = self.log.log_end_offset();
        let mut high_watermark = end.min(limit);
        for (id, follower) in &self.followers {
            let may_join_isr = || follower.is_caught_up(end, isr_context) && follower.is_eligible(*id, isr_context);
            if follower.log_end_offset < high_watermark && (self.is_in_maximal_isr(*id) || may_join_isr()) {
                high_watermark = follower.log_end_offset;
            }
        }

        // A leader's high watermark never decreases. A follower that has not fetched yet has a log end offset of −1.
        if high_watermark <= self.high_watermark {
            return false;
        }
        self.set_high_watermark(high_watermark);
        true
    }

    /// The fetch events that caused the current high watermark: one for each follower in the maximal ISR.
    pub(crate) fn raised_by(&self) -> impl Iterator<Item = EventId> + '_ {
        let maximal_isr = self.followers.iter().filter(|(id, _)| self.is_in_maximal_isr(**id));
        maximal_isr.filter_map(|(_, follower)| follower.reported_by)
    }

    /// Adopts the leader's high watermark, within the bounds of the local log. Returns whether it changed.
    pub(crate) fn follow_high_watermark(&mut self, high_watermark: i64) -> bool {
        let before = self.high_watermark;
        self.set_high_watermark(high_watermark);
        self.high_watermark != before
    }

    /// The lowest log start offset of all live replicas. Earlier records are deleted on all of them.
    pub(crate) fn low_watermark(&self, isr_context: &IsrContext<'_>) -> i64 {
        let is_alive = |id: &i32| isr_context.image.brokers.get(id).is_some_and(|broker| !broker.fenced);
        let live = self.followers.iter().filter(|(id, _)| is_alive(id));
        live.map(|(_, follower)| follower.log_start_offset)
            .chain([self.log.log_start_offset()])
            .min()
            .unwrap_or(0)
    }

    /// Truncates the log to `offset`. If `offset` is above the log end offset, empties the log and restarts it there.
    /// Returns whether the log changed.
    pub(crate) fn truncate_to(&mut self, disk: &mut dyn Disk, offset: i64, now_ms: i64) -> Result<bool, LogError> {
        let changed = if offset > self.log.log_end_offset() {
            self.log.truncate_fully_and_start_at(disk, offset, now_ms)?;
            true
        } else {
            self.log.truncate_to(disk, offset, now_ms)?
        };
        // Setting the same value again moves the high watermark into the new bounds of the log.
        self.set_high_watermark(self.high_watermark);
        debug_assert!(
            !changed || (self.log.log_start_offset()..=self.log.log_end_offset()).contains(&self.high_watermark)
        );
        Ok(changed)
    }

    /// Records that the leader's epoch starts at the log end offset. This precedes any append, so that followers can
    /// find the end of the previous epoch (KIP-101).
    pub(crate) fn begin_epoch(&mut self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        let epoch = self.leader_epoch();
        self.log.assign_leader_epoch(disk, epoch)
    }

    /// Checks a request's leader epoch against the current one (KIP-320). A negative epoch is not checked.
    pub(crate) fn check_epoch(&self, current_leader_epoch: i32) -> Result<(), ErrorCode> {
        let epoch = self.leader_epoch();
        if current_leader_epoch < 0 || current_leader_epoch == epoch || !self.rules.holds(Rule::FencingByLeaderEpoch) {
            Ok(())
        } else if current_leader_epoch < epoch {
            Err(ErrorCode::FENCED_LEADER_EPOCH)
        } else {
            Err(ErrorCode::UNKNOWN_LEADER_EPOCH)
        }
    }

    /// [`Self::check_epoch`], then a check that this broker is the leader.
    pub(crate) fn check_leadership(&self, current_leader_epoch: i32) -> Result<(), ErrorCode> {
        self.check_epoch(current_leader_epoch)?;
        if self.is_leader() { Ok(()) } else { Err(ErrorCode::NOT_LEADER_OR_FOLLOWER) }
    }
}
