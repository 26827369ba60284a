//! Log directories and the logs in them: identity, loading at start-up, creation, deletion and disk failures
//! (`LogManager`). A log that is in use belongs to its partition in [`super::replica`].

mod cleanup_config;
mod deletion;
mod foreign_log_dirs;
mod identity;
#[cfg(not(target_arch = "wasm32"))]
mod load_report;
mod loading;
mod log_dirs;
mod topic_settings;

use std::sync::Arc;

use crate::basics::ordered::BTreeMap;
use crate::kafka::log::{Log, LogConfig, LogError, PartitionMetadata, parse_log_directory_name, write_clean_shutdown};
use crate::kafka::metadata::{MetadataImage, MetadataVersion, directory};
use crate::kafka::network::Context;
use crate::protocol::config::{ServerConfig, TopicConfig, broker_key};
use crate::protocol::node::{ExitReason, Instant, Note, Rng, TopicPartition};
use crate::protocol::record::TimestampType;
use crate::protocol::wire::Uuid;

use self::deletion::{Deletions, vacate};
use self::loading::Loading;
use super::replica::PartitionKey;

pub(crate) use cleanup_config::cleanup_suspended_warning;
pub(crate) use identity::{Identity, StartError, identify, in_metadata_dir, random_uuid};
#[cfg(not(target_arch = "wasm32"))]
pub(crate) use load_report::LoadReport;
pub(crate) use loading::LOGS_PER_SLICE;
pub(crate) use log_dirs::{Checkpoint, LogDir, LogDirs};
pub(crate) use topic_settings::TopicSettings;

#[derive(Clone)]
pub(crate) struct LogManager {
    config: Arc<ServerConfig>,
    pub dirs: LogDirs,
    /// Generates the unique names of renamed log directories.
    pub rng: Rng,
    loading: Loading,
    /// The logs that were loaded at start-up and are not yet claimed by a partition.
    loaded_logs: BTreeMap<PartitionKey, Log>,
    deletions: Deletions,
    /// The cached result of [`Self::settings`].
    last_settings: Option<TopicSettings>,
}

/// Whether the metadata assigns a partition to a broker.
pub(crate) fn is_replica(image: &MetadataImage, node_id: i32, (topic_id, index): PartitionKey) -> bool {
    image
        .partition(topic_id, index)
        .is_some_and(|partition| partition.replicas.contains(&node_id))
}

impl LogManager {
    pub(crate) fn new(config: Arc<ServerConfig>, dirs: LogDirs, rng: Rng) -> LogManager {
        LogManager {
            config,
            dirs,
            rng,
            loading: Loading::default(),
            loaded_logs: BTreeMap::new(),
            deletions: Deletions::default(),
            last_settings: None,
        }
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        self.deletions.next_timeout()
    }

    /// Returns the partition's log that was loaded at start-up, or else creates one. Returns `None` if the log is, or
    /// may be, in an offline directory, or if another topic's directory has its name.
    pub(crate) fn open_log(
        &mut self,
        cx: &mut Context<'_>,
        image: &MetadataImage,
        topic: &str,
        key: PartitionKey,
        assigned_dir: Option<Uuid>,
        log_config: LogConfig,
    ) -> Result<Option<Log>, LogError> {
        if let Some(mut log) = self.loaded_logs.remove(&key) {
            log.update_config(log_config);
            return Ok(Some(log));
        }

        let dir_index = self.select_log_dir(image, assigned_dir);
        let Some(log_dir) = dir_index.and_then(|dir_index| self.dirs.all.get_mut(dir_index)) else { return Ok(None) };
        if log_dir.is_offline {
            log_dir.lost.insert(key);
            return Ok(None);
        }

        let directory = log_dir.directory_of(topic, key.1);
        let vacated = vacate(cx, &mut self.rng, log_dir.directory(), &directory);
        // On a file system that ignores case, the path can lead to the log of another topic.
        let is_name_taken = vacated == Ok(false);
        if is_name_taken {
            log_dir.lost.insert(key);
            cx.out.note(Note::LogNameTaken { directory });
            return Ok(None);
        }

        let created = vacated.map_err(LogError::from).and_then(|_| {
            let log = Log::create(cx.disk, &directory, log_config, cx.out.at().now.wall_ms)?;
            PartitionMetadata { topic_id: key.0.to_string() }.write_deferred(cx.disk, &directory)?;
            Ok(log)
        });
        if created.is_err() {
            log_dir.lost.insert(key);
        }
        let log = created?;

        cx.out
            .note(Note::LogCreated { partition: TopicPartition { topic: topic.to_string(), partition: key.1 } });
        self.dirs.add(&log);
        Ok(Some(log))
    }

    /// Whether a log was loaded at the start and is not yet claimed.
    pub(crate) fn is_loaded(&self, key: PartitionKey) -> bool {
        self.loaded_logs.contains_key(&key)
    }

    pub(crate) fn topic_config(&self, image: &MetadataImage, topic: &str) -> TopicConfig {
        image.topic_configs(topic, &self.config).resolve()
    }

    pub(crate) fn log_config(&self, image: &MetadataImage, topic: &TopicConfig) -> LogConfig {
        let unsigned = |value: i64| u64::try_from(value).unwrap_or(0);
        let expiration = image
            .broker_configs(&self.config)
            .get(broker_key!("producer.id.expiration.ms" as i64));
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
            producer_id_expiration_ms: expiration,
        }
    }

    /// Selects the directory for a new log: the assigned one, or else the one with the fewest logs, preferring those
    /// that are not cordoned. Returns an offline directory if the log may already be in it, so that it is not created
    /// again.
    pub(crate) fn select_log_dir(&self, image: &MetadataImage, assigned: Option<Uuid>) -> Option<usize> {
        let log_dirs = &self.dirs.all;
        if let Some(dir_index) = log_dirs.iter().position(|log_dir| log_dir.id == assigned) {
            return Some(dir_index);
        }
        // The log was assigned to a directory that is not found here. That may be an offline one with an unreadable id.
        if assigned != Some(directory::UNASSIGNED)
            && let Some(dir_index) = log_dirs.iter().position(|log_dir| log_dir.is_offline)
        {
            return Some(dir_index);
        }

        let online = (0..).zip(log_dirs).filter(|(_, log_dir)| !log_dir.is_offline);
        online
            .min_by_key(|(_, log_dir)| (self.is_cordoned(image, log_dir), log_dir.logs))
            .map(|(dir_index, _)| dir_index)
    }

    /// Whether a directory is cordoned against new logs (`cordoned.log.dirs`, KIP-1066).
    pub(crate) fn is_cordoned(&self, image: &MetadataImage, log_dir: &LogDir) -> bool {
        if image.metadata_version() < MetadataVersion::CORDONED_LOG_DIRS {
            return false;
        }

        let cordoned = image
            .broker_configs(&self.config)
            .get(broker_key!("cordoned.log.dirs" as Vec<String>));
        cordoned.iter().any(|path| *path == "*" || *path == log_dir.path)
    }

    /// The cordoned directories, if they differ from the registered ones. The controller assigns no replicas to a
    /// broker whose directories are all cordoned.
    pub(crate) fn changed_cordoned_dirs(&self, image: &MetadataImage) -> Option<Vec<Uuid>> {
        let cordoned = self.dirs.online().filter(|log_dir| self.is_cordoned(image, log_dir));
        let cordoned: Vec<Uuid> = cordoned.filter_map(|log_dir| log_dir.id).collect();
        let known = image.brokers.get(&self.config.node_id)?.cordoned_log_dirs.as_deref();
        (cordoned != known.unwrap_or_default()).then_some(cordoned)
    }

    /// Takes the directory of a disk error offline and returns its index, or `None` if it was offline already.
    /// Fails if it is the last directory or holds the metadata log, and for errors that are not disk errors.
    pub(crate) fn take_offline(&mut self, cx: &mut Context<'_>, error: &LogError) -> Result<Option<usize>, ExitReason> {
        let LogError::Disk(disk_error) = error else { return Err(ExitReason::StorageFailed(error.to_string())) };
        // Running out of file descriptors does not damage the directory, but leaves an operation half done. Only a
        // restart repairs that.
        if disk_error.is_out_of_descriptors() {
            return Err(ExitReason::StorageFailed(error.to_string()));
        }

        let dir_index = self.dirs.index_of(disk_error.path());
        let Some(log_dir) = dir_index.and_then(|dir_index| self.dirs.all.get_mut(dir_index)) else {
            return Err(ExitReason::StorageFailed(error.to_string()));
        };
        if std::mem::replace(&mut log_dir.is_offline, true) {
            return Ok(None);
        }

        let path = log_dir.path.clone();
        // The empty prefix is that of the metadata directory, without which the node cannot run.
        if log_dir.prefix.is_empty() {
            return Err(ExitReason::StorageFailed(format!("{path}/{error}")));
        }
        if self.dirs.online().next().is_none() {
            return Err(ExitReason::StorageFailed(format!("{error}; no other log directory is left")));
        }

        cx.out
            .note(Note::LogDirFailed { log_dir: path, error: error.to_string() });
        let log_dirs = &self.dirs;
        let is_in_dir = |log: &Log| log_dirs.index_of(log.directory()) == dir_index;
        self.loaded_logs.retain(|_, log| !is_in_dir(log));
        self.deletions
            .forget(cx.disk, |directory| log_dirs.index_of(directory) == dir_index);
        Ok(dir_index)
    }

    /// Closes the logs of the partitions, given with their high watermarks, and the unclaimed logs, then marks each
    /// directory as cleanly shut down. Returns the first error; the other directories are still closed.
    pub(crate) fn close(
        &mut self,
        cx: &mut Context<'_>,
        partitions: impl Iterator<Item = (i64, Log)>,
        broker_epoch: i64,
        previous_broker_epoch: i64,
    ) -> Result<(), String> {
        // The recovery points are collected afresh, from the logs that are closed below.
        for log_dir in &mut self.dirs.all {
            log_dir.recovery_points = Checkpoint::new();
        }

        let mut failure = None;
        let partitions = partitions.map(|(high_watermark, log)| (Some(high_watermark), log));
        let others = std::mem::take(&mut self.loaded_logs)
            .into_values()
            .map(|log| (None, log));
        for (high_watermark, log) in partitions.chain(others) {
            let dir_index = self.dirs.index_of(log.directory());
            let Some(log_dir) = dir_index.and_then(|dir_index| self.dirs.all.get_mut(dir_index)) else { continue };
            let Some((topic, partition)) = parse_log_directory_name(log.name()) else { continue };
            let key = (topic.to_string(), partition);
            match log.close_deferred(cx.disk) {
                Ok(end) => {
                    if let Some(offset) = high_watermark {
                        log_dir.high_watermarks.insert(key.clone(), offset);
                    }
                    log_dir.recovery_points.insert(key, end);
                }
                Err(error) => {
                    // An offline directory gets no clean shutdown marker, so the next start recovers its logs.
                    log_dir.is_offline = true;
                    failure.get_or_insert(error);
                }
            }
        }

        for log_dir in self.dirs.online() {
            let closed = if let Err(error) = cx.disk.finish_deferred(log_dir.directory()) {
                Err(error)
            } else if broker_epoch >= 0 {
                // The broker has registered, so it writes its checkpoints and a marker with its new epoch.
                log_dir.close(cx.disk, broker_epoch)
            } else if log_dir.clean_shutdown && !self.loading.is_recovering() {
                // The broker stopped before it registered, so the logs are unchanged since the previous clean shutdown.
                // Loading has removed that shutdown's marker, which is now restored.
                write_clean_shutdown(cx.disk, &log_dir.prefix, previous_broker_epoch)
            } else {
                // The logs may still need recovery, so the directory gets no marker.
                Ok(())
            };
            failure = failure.or(closed.err());
        }
        failure.map_or(Ok(()), |error| Err(error.to_string()))
    }
}
