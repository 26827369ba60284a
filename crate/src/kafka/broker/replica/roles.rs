//! Applies metadata changes to partitions: create, lead, follow, reconfigure, remove (`ReplicaManager.applyDelta`).

use crate::kafka::broker::log_manager::TopicSettings;
use crate::kafka::log::{Log, LogError};
use crate::kafka::metadata::{MetadataImage, NO_LEADER, PartitionRegistration, TOPIC_RESOURCE, TopicImage};
use crate::kafka::network::Context;
use crate::protocol::node::Note;

use super::partition::{Partition, PartitionKey, ReplicaRole};
use super::{ReplicaEvent, ReplicaManager};

impl ReplicaManager {
    /// Opens a partition if necessary and gives it the role that the metadata assigns.
    pub(crate) fn update_partition(
        &mut self,
        cx: &mut Context<'_>,
        image: &MetadataImage,
        key: PartitionKey,
        is_shutting_down: bool,
    ) {
        if let Err(error) = self.apply_registration(cx, image, key, is_shutting_down) {
            self.logs.dirs.failed(error);
        }
        self.purgatory.touch(key);
    }

    fn apply_registration(
        &mut self,
        cx: &mut Context<'_>,
        image: &MetadataImage,
        key: PartitionKey,
        is_shutting_down: bool,
    ) -> Result<(), LogError> {
        let Some(topic) = image.topic_by_id(key.0) else { return Ok(()) };
        let Some(registration) = topic.partitions.get(&key.1).cloned() else { return Ok(()) };
        if self.logs.dirs.has_lost(key) {
            return Ok(());
        }

        if !self.partitions.contains_key(&key) {
            let Some(partition) = self.open_partition(cx, image, topic, key, registration.clone())? else {
                return Ok(());
            };
            self.partitions.insert(key, Box::new(partition));
            self.configure_cleanup(cx, image, key);
        }

        if registration.leader == self.config.node_id
            && self.partitions.get(&key).is_some_and(|known| !known.is_leader())
        {
            self.finish_flush_before_leading(cx, key)?;
        }

        let isr_context = self.isr_context(image, cx.now());
        let Some(partition) = self.partitions.get_mut(&key) else { return Ok(()) };
        let was_leader = partition.is_leader();
        match partition.register(registration, &isr_context) {
            Some(ReplicaRole::Leader { new_epoch }) => {
                if new_epoch {
                    partition.begin_epoch(cx.disk)?;
                    cx.out.note(Note::BecameLeader {
                        partition: partition.name(),
                        leader_epoch: partition.leader_epoch(),
                        in_sync_replicas: partition.registration.isr.clone(),
                    });
                    self.events.push_back(ReplicaEvent::Elected {
                        key,
                        partition: partition.name(),
                        leader_epoch: partition.leader_epoch(),
                    });
                }

                let is_followed = !partition.followers.is_empty();
                self.update_high_watermark(cx, image, key);
                self.stop_following(key);
                if is_followed {
                    self.watch_followers(cx.now());
                }
            }
            Some(ReplicaRole::Follower { new_epoch }) => {
                if was_leader {
                    self.events.push_back(ReplicaEvent::Resigned { key });
                }
                let PartitionRegistration { leader, isr, .. } = &partition.registration;
                // During a controlled shutdown, stop fetching partitions that have no leader or whose ISR this broker
                // has left.
                let leaves = *leader == NO_LEADER || !isr.contains(&self.config.node_id);
                if leaves && is_shutting_down {
                    self.stop_following(key);
                } else if new_epoch {
                    self.follow(cx, key)?;
                }
            }
            // An AlterPartition response has already delivered a newer state than this record.
            None => {}
        }
        Ok(())
    }

    /// Opens or creates a partition's log. Returns `None` if its log directory is offline, or may be.
    fn open_partition(
        &mut self,
        cx: &mut Context<'_>,
        image: &MetadataImage,
        topic: &TopicImage,
        key: PartitionKey,
        registration: PartitionRegistration,
    ) -> Result<Option<Partition>, LogError> {
        let TopicSettings { topic: config, log: log_config, .. } = self.logs.settings(image, topic).clone();
        let topic = topic.name.as_str();
        self.checkpoint_before_creation(cx, topic, key.1);
        let assigned_dir = registration.directory(self.config.node_id);
        let Some(mut log) = self.logs.open_log(cx, image, topic, key, assigned_dir, log_config)? else {
            return Ok(None);
        };
        if cx.disk.has_slow_flush() {
            log.leave_flushes_to_owner();
        }

        let log_dir = self.logs.dirs.of(log.directory());
        let high_watermark = log_dir.and_then(|log_dir| log_dir.high_watermarks.get(&(topic.to_string(), key.1)));
        let high_watermark = high_watermark.copied().unwrap_or(0);

        Ok(Some(Partition::new(topic.to_string(), key.1, log, config, registration, &self.config, high_watermark)))
    }

    /// Applies a config change to the partitions that it affects: those of the topic `name`, or else all of them.
    pub(crate) fn reconfigure(&mut self, cx: &mut Context<'_>, image: &MetadataImage, resource: i8, name: &str) {
        self.cleanup.configure(image.broker_configs(&self.config));
        let concerned: Vec<PartitionKey> = match resource {
            TOPIC_RESOURCE => {
                let id = image.topic_ids.get(name).copied().unwrap_or_default();
                self.partitions_of(id).collect()
            }
            _ => self.partitions.keys().copied().collect(),
        };

        for key in concerned {
            let Some(topic) = self.partitions.get(&key).map(|partition| partition.topic.clone()) else { continue };
            let config = self.logs.topic_config(image, &topic);
            let log_config = self.logs.log_config(image, &config);
            if let Some(partition) = self.partitions.get_mut(&key) {
                partition.config = config;
                partition.log.update_config(log_config);
            }
            self.configure_cleanup(cx, image, key);
        }
    }

    /// Deletes a replica that is no longer assigned to this broker.
    pub(crate) fn remove_partition(&mut self, cx: &mut Context<'_>, image: &MetadataImage, key: PartitionKey) {
        for log_dir in &mut self.logs.dirs.all {
            log_dir.lost.remove(&key);
        }

        if let Some(partition) = self.partitions.get(&key) {
            self.checkpoints.note_deletion(partition);
        }
        if let Some(log) = self.detach(key) {
            self.logs.delete_log(cx, image, log);
        }
    }

    /// Closes the partitions in a failed log directory and returns them.
    pub(crate) fn close_partitions_in(&mut self, cx: &mut Context<'_>, dir_index: usize) -> Vec<PartitionKey> {
        let is_in_dir = |partition: &Partition| self.logs.dirs.index_of(partition.log.directory()) == Some(dir_index);
        let lost: Vec<PartitionKey> = self
            .partitions
            .iter()
            .filter(|(_, partition)| is_in_dir(partition))
            .map(|(key, _)| *key)
            .collect();

        if let Some(log_dir) = self.logs.dirs.all.get_mut(dir_index) {
            log_dir.lost.extend(lost.iter().copied());
        }

        for key in &lost {
            if let Some(log) = self.detach(*key) {
                log.close(cx.disk);
            }
        }
        lost
    }

    fn detach(&mut self, key: PartitionKey) -> Option<Log> {
        let partition = self.partitions.remove(&key)?;
        self.stop_following(key);
        self.awaited_flushes.remove(&key);
        self.events.push_back(ReplicaEvent::Removed { key });
        Some(partition.log)
    }
}
