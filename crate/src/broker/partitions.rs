//! From the metadata image to partitions: which this broker holds, leads, or no longer has
//! (`BrokerMetadataPublisher`, `ReplicaManager.applyDelta`), and their background work.

use std::sync::Arc;

use crate::controller::{
    BROKER_RESOURCE, Change, MetadataImage, MetadataRecord, NO_LEADER, PartitionRegistration, TOPIC_RESOURCE,
};
use crate::disk::DiskError;
use crate::log::{Log, LogConfig, LogError, PartitionMetadata};
use crate::node::{ConnId, EffectKind, FlushToken, Note, SliceToken, TopicPartition};
use crate::ordered::BTreeSet;
use crate::record::TimestampType;

use super::Broker;
use super::config::TopicConfig;
use super::context::Context;
use super::lifecycle::LifeStage;
use super::log_dirs::Checkpoint;
use super::partition::{Partition, PartitionKey, Role};
use super::purgatory::{Delayed, DelayedId};

/// For the next partitions of a change that concerns many.
pub(super) const PUBLISH_TURN: SliceToken = SliceToken(4);
/// Each may cost a few fsyncs, and heartbeats and requests must get their turn. Kafka's own topics, of 50, take one.
pub(super) const PARTITIONS_PER_TURN: usize = 64;

/// Partitions that are not yet what the image says.
#[derive(Debug, Clone, Default)]
pub(super) struct Unpublished {
    gone: BTreeSet<PartitionKey>,
    ours: BTreeSet<PartitionKey>,
}

impl Unpublished {
    fn is_empty(&self) -> bool {
        self.gone.is_empty() && self.ours.is_empty()
    }
}

/// An fsync of a partition's files.
#[derive(Debug, Clone)]
pub(super) struct PartitionFlush {
    key: PartitionKey,
    up_to: i64,
}

impl Broker {
    /// Applies committed records to the image, then acts on what changed.
    pub(super) fn apply_committed(&mut self, cx: &mut Context<'_>, records: Vec<(i64, Arc<MetadataRecord>)>) {
        if records.is_empty() {
            return;
        }
        let mut changed: BTreeSet<PartitionKey> = BTreeSet::new();
        for (offset, record) in &records {
            match self.image.replay(*offset, record) {
                Change::TopicCreated(id) => {
                    self.created_topics.push(id);
                }
                Change::Partition(id, index) => {
                    changed.insert((id, index));
                }
                Change::ElrCleared(partitions) => changed.extend(partitions),
                Change::TopicRemoved { topic_id, .. } => {
                    changed.extend(
                        self.partitions.range((topic_id, i32::MIN)..=(topic_id, i32::MAX)).map(|(key, _)| *key),
                    );
                }
                Change::Config(resource, name) => self.reconfigure(resource, &name),
                Change::Broker(_) | Change::Nothing => {}
            }
        }
        cx.out.note(Note::MetadataCommitted { offset: self.image.end_offset });
        for id in std::mem::take(&mut self.created_topics) {
            if let Some(topic) = self.image.topic_by_id(id)
                && self.lifecycle.is_publishing
            {
                let partitions = topic.partitions.len() as i32;
                cx.out.note(Note::TopicCreated { topic: topic.name.clone(), partitions });
            }
        }
        if self.lifecycle.is_publishing {
            self.publish(cx, &changed);
        } else {
            self.begin_publishing(cx);
        }
    }

    /// A snapshot of the metadata stands for all that was applied so far.
    pub(super) fn apply_snapshot(&mut self, cx: &mut Context<'_>, end_offset: i64, records: &[Arc<MetadataRecord>]) {
        self.image = MetadataImage::of_snapshot(end_offset, records);
        if !self.lifecycle.is_publishing {
            return self.begin_publishing(cx);
        }
        self.reconfigure(BROKER_RESOURCE, "");
        let all = self.partitions.keys().copied().chain(self.all_partitions()).collect();
        self.publish(cx, &all);
    }

    /// The first time in this life, before anybody is served: every loaded log is claimed, or put aside.
    pub(super) fn publish_all(&mut self, cx: &mut Context<'_>) {
        for (key, log) in std::mem::take(&mut self.loaded_logs) {
            match self.is_replica(key) {
                true => _ = self.loaded_logs.insert(key, log),
                false => self.disown(cx, log),
            }
        }
        // Before a new log can take the name of one that is gone.
        let kept: BTreeSet<&str> = self.loaded_logs.values().map(Log::directory).collect();
        for place in 0..self.log_dirs.all.len() {
            self.log_dirs.keep(place, |log_dir| log_dir.forget_all_but(cx.disk, &kept));
        }
        self.unpublished.ours = self.all_partitions().filter(|key| self.is_replica(*key)).collect();
        self.continue_publishing(cx, usize::MAX);
    }

    fn all_partitions(&self) -> impl Iterator<Item = PartitionKey> {
        self.image.topics.values().flat_map(|topic| topic.partitions.keys().map(|index| (topic.id, *index)))
    }

    fn is_replica(&self, (id, index): PartitionKey) -> bool {
        self.image.partition(id, index).is_some_and(|known| known.replicas.contains(&self.config.node_id))
    }

    /// Brings partitions to what the image says of them.
    fn publish(&mut self, cx: &mut Context<'_>, changed: &BTreeSet<PartitionKey>) {
        let is_under_way = !self.unpublished.is_empty();
        for key in changed.iter() {
            let is_ours = self.is_replica(*key);
            let Unpublished { gone, ours } = &mut self.unpublished;
            let (among, not_among) = if is_ours { (ours, gone) } else { (gone, ours) };
            among.insert(*key);
            not_among.remove(key);
        }
        if !is_under_way {
            self.continue_publishing(cx, PARTITIONS_PER_TURN);
        }
    }

    /// Sees to so many of them.
    pub(super) fn continue_publishing(&mut self, cx: &mut Context<'_>, mut left: usize) {
        // A new topic may have the name of one that goes: the old directory makes room first.
        let held = self.partitions.len();
        while left > 0
            && let Some(key) = self.unpublished.gone.pop_first()
        {
            left -= 1;
            self.tell_of_partition(cx, key);
            self.remove_partition(cx, key);
        }
        if self.partitions.len() < held {
            self.checkpoint_all(cx);
        }
        let is_concerned = !self.unpublished.ours.is_empty();
        while left > 0
            && let Some(key) = self.unpublished.ours.pop_first()
        {
            left -= 1;
            self.tell_of_partition(cx, key);
            if let Err(error) = self.publish_partition(cx, key) {
                self.log_dirs.failed(error);
            }
            self.purgatory.touch(key);
        }
        if is_concerned {
            self.tell_directories(cx);
        }
        if !self.unpublished.is_empty() {
            cx.out.emit(EffectKind::Slice(PUBLISH_TURN));
        }
    }

    fn tell_of_partition(&self, cx: &mut Context<'_>, (topic_id, index): PartitionKey) {
        let Some(topic) = self.image.topic_by_id(topic_id) else { return };
        let Some(now) = topic.partitions.get(&index) else { return };
        cx.out.note(Note::PartitionChanged {
            partition: TopicPartition { topic: topic.name.clone(), partition: index },
            leader: now.leader,
            leader_epoch: now.leader_epoch,
            partition_epoch: now.partition_epoch,
            in_sync_replicas: now.isr.clone(),
            eligible_leader_replicas: now.elr.clone(),
        });
    }

    fn publish_partition(&mut self, cx: &mut Context<'_>, key: PartitionKey) -> Result<(), LogError> {
        let Some(topic) = self.image.topic_by_id(key.0) else { return Ok(()) };
        let Some(registration) = topic.partitions.get(&key.1).cloned() else { return Ok(()) };
        let name = topic.name.clone();
        if self.log_dirs.has_lost(key) {
            return Ok(());
        }
        if !self.partitions.contains_key(&key) {
            let Some(partition) = self.open_partition(cx, &name, key, registration.clone())? else { return Ok(()) };
            self.partitions.insert(key, partition);
        }
        let cluster = self.replication.cluster(&self.image, &self.config, cx.now());
        let Some(partition) = self.partitions.get_mut(&key) else { return Ok(()) };
        match partition.register(registration, &cluster) {
            Some(Role::Leader { new_epoch }) => {
                if new_epoch {
                    partition.begin_epoch(cx.disk)?;
                    cx.out.note(Note::BecameLeader {
                        partition: partition.name(),
                        leader_epoch: partition.leader_epoch(),
                        in_sync_replicas: partition.registration.isr.clone(),
                    });
                }
                if partition.raise_high_watermark(&cluster) {
                    let offset = partition.high_watermark();
                    cx.out.note(Note::HighWatermark { partition: partition.name(), offset });
                }
                let is_followed = !partition.followers.is_empty();
                self.stop_following(key);
                if is_followed {
                    self.watch_followers(cx.now());
                }
            }
            Some(Role::Follower { new_epoch }) => {
                let PartitionRegistration { leader, isr, .. } = &partition.registration;
                // A broker on its way out lets go of what it has given away.
                let leaves = *leader == NO_LEADER || !isr.contains(&self.config.node_id);
                if leaves && self.lifecycle.stage == LifeStage::ControlledShutdown {
                    self.stop_following(key);
                } else if new_epoch {
                    self.follow(cx, key)?;
                }
            }
            // What the controller has said of the ISR was here before its record.
            None => {}
        }
        Ok(())
    }

    /// The log that was loaded at the start, or a new one. `None` if its directory is offline, or may be.
    fn open_partition(
        &mut self,
        cx: &mut Context<'_>,
        topic: &str,
        key: PartitionKey,
        registration: PartitionRegistration,
    ) -> Result<Option<Partition>, LogError> {
        let config = self.topic_config(topic);
        let log_config = self.log_config(&config);
        let log = match self.loaded_logs.remove(&key) {
            Some(mut log) => {
                log.update_config(log_config);
                log
            }
            None => {
                let place = self.place_for(registration.directory(self.config.node_id));
                let Some(log_dir) = place.and_then(|place| self.log_dirs.all.get_mut(place)) else { return Ok(None) };
                if log_dir.is_offline {
                    log_dir.lost.insert(key);
                    return Ok(None);
                }
                let directory = log_dir.directory_of(topic, key.1);
                let created = Log::create(cx.disk, &directory, log_config, cx.out.at().now.wall_ms).and_then(|log| {
                    PartitionMetadata { topic_id: key.0.to_string() }.write(cx.disk, &directory)?;
                    Ok(log)
                });
                if created.is_err() {
                    log_dir.lost.insert(key);
                }
                let log = created?;
                cx.out.note(Note::LogCreated {
                    partition: TopicPartition { topic: topic.to_string(), partition: key.1 },
                });
                self.log_dirs.add(&log);
                log
            }
        };
        let log_dir = self.log_dirs.of(log.directory());
        let high_watermark = log_dir.and_then(|log_dir| log_dir.high_watermarks.get(&(topic.to_string(), key.1)));
        let high_watermark = high_watermark.copied().unwrap_or(0);
        let node_id = self.config.node_id;
        Ok(Some(Partition::new(topic.to_string(), key.1, log, config, registration, node_id, high_watermark)))
    }

    pub(super) fn topic_config(&self, topic: &str) -> TopicConfig {
        self.image.topic_configs(topic, &self.config).resolve()
    }

    pub(super) fn log_config(&self, topic: &TopicConfig) -> LogConfig {
        let unsigned = |value: i64| u64::try_from(value).unwrap_or(0);
        let expiration = self
            .image
            .broker_configs(&self.config)
            .value("producer.id.expiration.ms")
            .and_then(|value| value.parse().ok());
        LogConfig {
            segment_bytes: unsigned(topic.segment_bytes.into()),
            segment_ms: topic.segment_ms,
            segment_index_bytes: unsigned(topic.segment_index_bytes.into()),
            index_interval_bytes: unsigned(topic.index_interval_bytes.into()),
            max_message_bytes: unsigned(topic.max_message_bytes.into()),
            message_timestamp_type: if topic.log_append_time {
                TimestampType::LogAppendTime
            } else {
                TimestampType::CreateTime
            },
            message_timestamp_before_max_ms: topic.timestamp_before_max_ms,
            message_timestamp_after_max_ms: topic.timestamp_after_max_ms,
            compression: topic.compression,
            compact: topic.compact,
            flush_messages: topic.flush_messages,
            producer_id_expiration_ms: expiration.unwrap_or(LogConfig::default().producer_id_expiration_ms),
        }
    }

    fn reconfigure(&mut self, resource: i8, name: &str) {
        let concerned: Vec<PartitionKey> = match resource {
            TOPIC_RESOURCE => {
                let id = self.image.topic_ids.get(name).copied().unwrap_or_default();
                self.partitions.range((id, i32::MIN)..=(id, i32::MAX)).map(|(key, _)| *key).collect()
            }
            _ => self.partitions.keys().copied().collect(),
        };
        for key in concerned {
            let Some(topic) = self.partitions.get(&key).map(|partition| partition.topic.clone()) else { continue };
            let config = self.topic_config(&topic);
            let log_config = self.log_config(&config);
            if let Some(partition) = self.partitions.get_mut(&key) {
                partition.config = config;
                partition.log.update_config(log_config);
            }
        }
    }

    /// Asks for an fsync of everything before `up_to`, as Kafka does in the background after a roll.
    pub(super) fn flush_up_to(&mut self, cx: &mut Context<'_>, key: PartitionKey, up_to: i64) {
        let Some(partition) = self.partitions.get(&key) else { return };
        for file in partition.log.files_to_flush(up_to) {
            let token = FlushToken(self.next_flush);
            self.next_flush += 1;
            self.flushes.insert(token, PartitionFlush { key, up_to });
            cx.out.emit(EffectKind::Flush { file, token });
        }
    }

    pub(super) fn partition_flushed(&mut self, token: FlushToken, result: Result<(), DiskError>) {
        let Some(done) = self.flushes.remove(&token) else { return };
        // What was closed meanwhile need not be flushed.
        if let Err(error) = result {
            if self.partitions.contains_key(&done.key) {
                self.log_dirs.failed(error);
            }
            return;
        }
        let pending = self.flushes.values().any(|flush| flush.key == done.key && flush.up_to <= done.up_to);
        if !pending && let Some(partition) = self.partitions.get_mut(&done.key) {
            partition.log.mark_flushed(done.up_to);
        }
    }

    /// Keeps an operation until something happens on its partitions, or its time is up.
    pub(super) fn wait_for(&mut self, operation: Delayed) {
        let keys = operation.partitions();
        let id = self.purgatory.add(operation);
        for key in keys {
            if let Some(partition) = self.partitions.get_mut(&key) {
                partition.waiting.insert(id);
            }
        }
    }

    /// Looks at what waits for the partitions on which something happened.
    /// Tells whether there was anything to look at.
    pub(super) fn complete_delayed(&mut self, cx: &mut Context<'_>) -> bool {
        let mut looked = false;
        while let Some(key) = self.purgatory.next_touched() {
            looked = true;
            let Some(partition) = self.partitions.get_mut(&key) else { continue };
            for id in std::mem::take(&mut partition.waiting) {
                if self.look_again(cx, id)
                    && let Some(partition) = self.partitions.get_mut(&key)
                {
                    partition.waiting.insert(id);
                }
            }
        }
        looked
    }

    /// Ends an operation if what it waits for has come. Tells whether it goes on waiting.
    pub(super) fn look_again(&mut self, cx: &mut Context<'_>, id: DelayedId) -> bool {
        let Some(operation) = self.purgatory.take(id) else { return false };
        let (conn, deadline) = (operation.conn(), operation.deadline());
        let still_waiting = match operation {
            Delayed::Produce(produce) => self.try_complete_produce(cx, produce).map(Delayed::Produce),
            Delayed::Fetch(fetch) => self.try_complete_fetch(cx, fetch).map(Delayed::Fetch),
            Delayed::DeleteRecords(delete) => self.try_complete_delete_records(cx, delete).map(Delayed::DeleteRecords),
        };
        match still_waiting {
            None => {
                self.purgatory.end(id, conn, deadline);
                false
            }
            Some(operation) => {
                self.purgatory.put_back(id, operation);
                true
            }
        }
    }

    /// The partitions stop watching an operation that ended by itself: on an idle one nothing else would clear it away.
    pub(super) fn unwatch(&mut self, id: DelayedId, operation: &Delayed) {
        for key in operation.partitions() {
            if let Some(partition) = self.partitions.get_mut(&key) {
                partition.waiting.remove(&id);
            }
        }
    }

    /// The peer of a connection is gone, or will be.
    pub(super) fn forget_waiting(&mut self, conn: ConnId) {
        if let Some((id, operation)) = self.purgatory.take_of_connection(conn) {
            self.unwatch(id, &operation);
        }
    }

    /// Ends an operation whatever it waits for.
    pub(super) fn complete(&mut self, cx: &mut Context<'_>, operation: Delayed) {
        match operation {
            Delayed::Produce(produce) => self.expire_produce(cx, produce),
            Delayed::Fetch(fetch) => self.finish_fetch(cx, fetch),
            Delayed::DeleteRecords(delete) => self.expire_delete_records(cx, delete),
        }
    }

    /// After logs have left a directory: another of the same name must not begin with what the files say of them.
    pub(super) fn checkpoint_all(&mut self, cx: &mut Context<'_>) {
        self.checkpoint_high_watermarks(cx);
        self.checkpoint_logs(cx);
    }

    /// Writes down how far each partition is committed.
    pub(super) fn checkpoint_high_watermarks(&mut self, cx: &mut Context<'_>) {
        for place in 0..self.log_dirs.all.len() {
            let offsets = self.checkpoint_of(place, Partition::high_watermark);
            self.log_dirs.keep(place, |log_dir| log_dir.keep_high_watermarks(cx.disk, offsets));
        }
    }

    /// Writes down where each log begins, and from where on a crash would make it be read again.
    pub(super) fn checkpoint_logs(&mut self, cx: &mut Context<'_>) {
        for place in 0..self.log_dirs.all.len() {
            let points = self.checkpoint_of(place, |partition| partition.log.recovery_point());
            let starts = self.log_starts_to_keep(place);
            self.log_dirs.keep(place, |log_dir| log_dir.keep_log_ends(cx.disk, points, starts));
        }
    }

    /// Kafka leaves out logs that begin where their first segment does.
    pub(super) fn log_starts_to_keep(&self, place: usize) -> Checkpoint {
        let mut starts = self.checkpoint_of(place, |partition| {
            let start = partition.log.log_start_offset();
            if partition.log.segment_base_offsets().next() == Some(start) { -1 } else { start }
        });
        starts.retain(|_, start| *start >= 0);
        starts
    }

    /// Of the partitions in one of the directories.
    fn checkpoint_of(&self, place: usize, offset: impl Fn(&Partition) -> i64) -> Checkpoint {
        self.partitions
            .values()
            .filter(|partition| self.log_dirs.place_of(partition.log.directory()) == Some(place))
            .map(|partition| ((partition.topic.clone(), partition.index), offset(partition)))
            .collect()
    }
}
