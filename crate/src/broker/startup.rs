//! Starting and stopping: whose directory this is, what the last stop left behind, and what this one leaves
//! (`kafka.server.KafkaRaftServer`, `LogManager`).

use std::collections::VecDeque;

use crate::controller::METADATA_TOPIC;
use crate::disk::{Disk, DiskError};
use crate::log::{
    CheckpointError, DELETE_SUFFIX, DirectoryError, FUTURE_SUFFIX, Loaded, Log, LogError, MetaProperties, OpenOptions,
    PartitionMetadata, Progress, Recovery, STRAY_SUFFIX, log_name, parse_log_directory_name, read_clean_shutdown,
    remove_clean_shutdown, write_clean_shutdown,
};
use crate::node::{EffectKind, ExitReason, Note, Rng, SliceToken, TopicPartition};
use crate::ordered::BTreeMap;
use crate::wire::Uuid;

use super::Broker;
use super::config::ServerConfig;
use super::context::Context;
use super::log_dirs::{Checkpoint, LogDir, LogDirs};
use super::partition::PartitionKey;

/// How many batches are read again in one go after a crash, so that no `handle` takes long.
const BATCHES_PER_SLICE: u32 = 1000;

/// Who this node is, by its directories.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Identity {
    pub cluster_id: String,
    /// Of the directory where the metadata log lies.
    pub directory_id: Uuid,
    /// −1 if the last stop was no clean one.
    pub previous_broker_epoch: i64,
}

/// Why a node does not start.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum StartError {
    /// The directory is another node's.
    NotOurs(String),
    Directory(DirectoryError),
    Checkpoint(CheckpointError),
    Disk(DiskError),
}

impl StartError {
    pub fn exit_reason(self) -> ExitReason {
        match self {
            StartError::NotOurs(text) => ExitReason::BadDirectory(text),
            StartError::Directory(error @ DirectoryError::Malformed { .. }) => {
                ExitReason::BadDirectory(error.to_string())
            }
            StartError::Checkpoint(error @ CheckpointError::Malformed { .. }) => {
                ExitReason::BadDirectory(error.to_string())
            }
            StartError::Directory(error) => ExitReason::StorageFailed(error.to_string()),
            StartError::Checkpoint(error) => ExitReason::StorageFailed(error.to_string()),
            StartError::Disk(error) => ExitReason::StorageFailed(error.to_string()),
        }
    }
}

impl From<DirectoryError> for StartError {
    fn from(error: DirectoryError) -> StartError {
        StartError::Directory(error)
    }
}

impl From<CheckpointError> for StartError {
    fn from(error: CheckpointError) -> StartError {
        StartError::Checkpoint(error)
    }
}

impl From<DiskError> for StartError {
    fn from(error: DiskError) -> StartError {
        StartError::Disk(error)
    }
}

/// A partition's log cannot be opened. Whether the batches behind the damage are still wanted, its owner must say.
fn of_log(directory: &str, error: LogError) -> StartError {
    match error {
        LogError::Disk(error) => StartError::Disk(error),
        error @ (LogError::Corrupt { .. } | LogError::Damaged { .. }) => StartError::NotOurs(format!(
            "{directory}/{error}. The last stop was clean, so this is damage, and nothing was cut; started once more, \
             this node takes it for a crash and cuts the log there."
        )),
        error => StartError::NotOurs(error.to_string()),
    }
}

/// Reads every directory's `meta.properties`. Those of a new node are written, which Kafka leaves to
/// `kafka-storage format`.
pub(super) fn identify(
    disk: &mut dyn Disk,
    config: &ServerConfig,
    rng: &mut Rng,
) -> Result<(Identity, LogDirs), StartError> {
    let mut log_dirs = LogDirs::default();
    let mut found: Vec<(LogDir, Option<MetaProperties>)> = Vec::new();
    let metadata = &config.metadata_log_dir;
    let is_apart = !config.log_dirs.contains(metadata);
    for path in config.log_dirs.iter().chain(is_apart.then_some(metadata)) {
        let prefix = if path == metadata { String::new() } else { format!("{path}/") };
        let log_dir = LogDir { path: path.clone(), prefix, ..Default::default() };
        match MetaProperties::read(disk, &log_dir.prefix) {
            Err(error) if path != metadata => {
                log_dirs.failed(of_disk(error));
                log_dirs.all.push(log_dir);
            }
            meta => found.push((log_dir, meta?)),
        }
    }
    #[cfg(feature = "administration")]
    super::administration::check_log_dirs(disk, config, &found)?.map_err(StartError::NotOurs)?;
    let known = found.iter().find_map(|(_, meta)| Some(meta.as_ref()?.cluster_id.clone()));
    let cluster_id = known.or_else(|| config.cluster_id.clone()).unwrap_or_else(|| cluster_id(config, rng));
    for (mut log_dir, meta) in found {
        log_dir.id = meta.and_then(|meta| meta.directory_id?.parse().ok());
        if log_dir.id.is_none() {
            let id = random_uuid(rng);
            MetaProperties {
                cluster_id: cluster_id.clone(),
                node_id: config.node_id,
                directory_id: Some(id.to_string()),
            }
            .write(disk, &log_dir.prefix)?;
            log_dir.id = Some(id);
        }
        log_dirs.all.push(log_dir);
    }
    let directory_id = log_dirs.of("").and_then(|log_dir| log_dir.id).unwrap_or_default();
    if is_apart {
        // It came last, and no partition lies there.
        log_dirs.all.pop();
    }
    let previous_broker_epoch = read_clean_shutdowns(disk, &mut log_dirs)?;
    Ok((Identity { cluster_id, directory_id, previous_broker_epoch }, log_dirs))
}

/// Whether the logs of each directory were closed in order. Gives the epoch of the broker that did, if it closed them all
/// (`LogManager.readBrokerEpochFromCleanShutdownFiles`).
fn read_clean_shutdowns(disk: &mut dyn Disk, log_dirs: &mut LogDirs) -> Result<i64, StartError> {
    let mut common = None;
    let mut failure = None;
    for log_dir in &mut log_dirs.all {
        let epoch = match read_clean_shutdown(disk, &log_dir.prefix) {
            Err(error) if !log_dir.prefix.is_empty() => {
                failure = Some(of_disk(error));
                None
            }
            epoch => epoch?,
        };
        log_dir.clean_shutdown = epoch.is_some();
        let epoch = epoch.unwrap_or(-1);
        common = Some(if common.is_none_or(|common| common == epoch) { epoch } else { -1 });
    }
    failure.into_iter().for_each(|error| log_dirs.failed(error));
    Ok(common.unwrap_or(-1))
}

/// To Kafka a directory that cannot say whose it is has failed, whatever the reason.
fn of_disk(error: DirectoryError) -> DiskError {
    match error {
        DirectoryError::Disk(error) => error,
        DirectoryError::Malformed { path, expected } => DiskError::Io { path, message: format!("expected {expected}") },
    }
}

/// Nodes that are given the same voters and no id agree on one, in whatever order their files name them.
fn cluster_id(config: &ServerConfig, rng: &mut Rng) -> String {
    if config.given("controller.quorum.voters").is_none() {
        return random_uuid(rng).to_string();
    }
    let voters = config.voters.iter().map(|(id, address)| format!("{id}@{}:{}", address.host, address.port));
    random_uuid(&mut Rng::new(0).fork(&voters.collect::<Vec<_>>().join(","))).to_string()
}

pub(super) fn random_uuid(rng: &mut Rng) -> Uuid {
    loop {
        if let Some(id) = Uuid::from_random(rng.bytes16()) {
            return id;
        }
    }
}

/// The logs of all directories, to be opened one after the other.
#[derive(Debug, Clone, Default)]
pub(super) struct Loading {
    directories: VecDeque<String>,
    opening: Option<Opening>,
    /// What is told of the logs once it is known which of two is kept.
    notes: BTreeMap<PartitionKey, Note>,
    started: bool,
}

/// A log that is being read. Its name may be another topic's by the time it is claimed; the id that it holds may not.
#[derive(Debug, Clone)]
struct Opening {
    key: PartitionKey,
    directory: String,
    recovery: Recovery,
}

impl Broker {
    /// Once the metadata is there: which topics the directories belong to is known, and how they are configured.
    pub(super) fn begin_loading(&mut self, cx: &mut Context<'_>) -> Result<(), StartError> {
        if std::mem::replace(&mut self.loading.started, true) {
            return Ok(());
        }
        for place in 0..self.log_dirs.all.len() {
            match self.look_into(cx, place) {
                Err(StartError::Disk(error) | StartError::Checkpoint(CheckpointError::Disk(error))) => {
                    self.log_dirs.failed(error);
                }
                looked => looked?,
            }
        }
        self.continue_loading(cx)
    }

    /// Reads a directory's checkpoints and which logs are in it.
    fn look_into(&mut self, cx: &mut Context<'_>, place: usize) -> Result<(), StartError> {
        let Some(log_dir) = self.log_dirs.all.get_mut(place).filter(|log_dir| !log_dir.is_offline) else {
            return Ok(());
        };
        log_dir.read_checkpoints(cx.disk)?;
        remove_clean_shutdown(cx.disk, &log_dir.prefix)?;
        let names = log_dir.names(cx.disk)?;
        let prefix = log_dir.prefix.clone();
        // The life before did not come to remove these, or to complete them.
        let is_left = |name: &&String| name.ends_with(DELETE_SUFFIX) || name.ends_with(FUTURE_SUFFIX);
        for directory in names.iter().filter(is_left) {
            self.delete_later(cx.now(), format!("{prefix}{directory}"), None);
        }
        let is_partition =
            |name: &&String| parse_log_directory_name(name).is_some_and(|(topic, _)| topic != METADATA_TOPIC);
        self.loading.directories.extend(names.iter().filter(is_partition).map(|name| format!("{prefix}{name}")));
        Ok(())
    }

    /// Loads until a slice's worth of batches was read; then registers.
    pub(super) fn continue_loading(&mut self, cx: &mut Context<'_>) -> Result<(), StartError> {
        while let Some(mut opening) = self.next_to_load(cx)? {
            match opening.recovery.step(cx.disk, BATCHES_PER_SLICE) {
                Ok(Progress::More) => {
                    self.loading.opening = Some(opening);
                    cx.out.emit(EffectKind::Slice(SliceToken(0)));
                    return Ok(());
                }
                Ok(Progress::Done(log, loaded)) => self.loaded(cx, opening.key, *log, loaded),
                Err(LogError::Disk(error)) => self.log_dirs.failed(error),
                Err(error) => return Err(of_log(&opening.directory, error)),
            }
        }
        std::mem::take(&mut self.loading.notes).into_values().for_each(|note| cx.out.note(note));
        self.register(cx);
        Ok(())
    }

    fn next_to_load(&mut self, cx: &mut Context<'_>) -> Result<Option<Opening>, StartError> {
        if let Some(opening) = self.loading.opening.take() {
            return Ok(Some(opening));
        }
        while let Some(directory) = self.loading.directories.pop_front() {
            match self.open_directory(cx, &directory) {
                Ok(Some(opening)) => return Ok(Some(opening)),
                Ok(None) => {}
                Err(LogError::Disk(error)) => self.log_dirs.failed(error),
                Err(error) => return Err(of_log(&directory, error)),
            }
        }
        Ok(None)
    }

    fn loaded(&mut self, cx: &mut Context<'_>, key: PartitionKey, log: Log, loaded: Loaded) {
        self.log_dirs.add(&log);
        // There are two if a move was cut short, or if the replica was made anew while its old directory was offline.
        let progress = |log: &Log| {
            (log.leader_epochs().latest().map(|latest| latest.epoch), log.log_end_offset(), log.log_start_offset())
        };
        if self.loaded_logs.get(&key).is_some_and(|twin| progress(twin) > progress(&log)) {
            return self.disown(cx, log);
        }
        if let Some((topic, partition)) = parse_log_directory_name(log.name()) {
            let partition = TopicPartition { topic: topic.to_string(), partition };
            let (log_start, log_end) = (log.log_start_offset(), log.log_end_offset());
            self.loading
                .notes
                .insert(key, Note::LogLoaded { partition, log_start, log_end, truncated: loaded.truncated_bytes });
        }
        if let Some(twin) = self.loaded_logs.insert(key, log) {
            self.disown(cx, twin);
        }
    }

    /// Puts a loaded log aside that is no replica of this broker, for people to look at (`LogManager.isStrayReplica`).
    pub(super) fn disown(&mut self, cx: &mut Context<'_>, log: Log) {
        if let Some(directory) = self.put_aside(cx, &log, STRAY_SUFFIX) {
            cx.out.note(Note::StrayLog { directory });
        }
        log.close(cx.disk);
    }

    fn open_directory(&mut self, cx: &mut Context<'_>, directory: &str) -> Result<Option<Opening>, LogError> {
        let Some((topic, partition)) = parse_log_directory_name(log_name(directory)) else { return Ok(None) };
        let Some(log_dir) = self.log_dirs.of(directory) else { return Ok(None) };
        let topic = topic.to_string();
        let stored = PartitionMetadata::read(cx.disk, directory).map_err(|error| match error {
            DirectoryError::Disk(error) => LogError::Disk(error),
            DirectoryError::Malformed { path, expected } => {
                LogError::Checkpoint(CheckpointError::Malformed { path, line: 1, expected })
            }
        })?;
        // A log without an id was being made when its broker died.
        let topic_id = match stored {
            Some(stored) => stored.topic_id.parse().ok(),
            None => {
                let known = self.image.topic_ids.get(&topic).copied();
                if let Some(id) = known {
                    PartitionMetadata { topic_id: id.to_string() }.write(cx.disk, directory)?;
                }
                known
            }
        };
        let config = self.topic_config(&topic);
        let log_config = self.log_config(&config);
        let key = (topic, partition);
        let options = OpenOptions {
            clean_shutdown: log_dir.clean_shutdown,
            recovery_point: log_dir.recovery_points.get(&key).copied().unwrap_or(0),
            log_start_offset: log_dir.log_starts.get(&key).copied().unwrap_or(0),
            now_ms: cx.wall_ms(),
        };
        let recovery = Log::open(cx.disk, directory, log_config, options)?;
        Ok(Some(Opening { key: (topic_id.unwrap_or_default(), partition), directory: directory.to_owned(), recovery }))
    }

    /// Closes everything in order and leaves the proof of it in each directory. Gives the first error; the other directories
    /// are closed all the same.
    pub(super) fn stop(&mut self, cx: &mut Context<'_>) -> Result<(), String> {
        self.connections.close_all(cx);
        for place in 0..self.log_dirs.all.len() {
            let log_starts = self.log_starts_to_keep(place);
            let Some(log_dir) = self.log_dirs.all.get_mut(place) else { break };
            if self.lifecycle.is_publishing {
                log_dir.log_starts = log_starts;
            }
            log_dir.recovery_points = Checkpoint::new();
        }
        let mut failure = None;
        let partitions = std::mem::take(&mut self.partitions).into_values();
        let partitions = partitions.map(|partition| (Some(partition.high_watermark()), partition.log));
        let others = std::mem::take(&mut self.loaded_logs).into_values().map(|log| (None, log));
        for (high_watermark, log) in partitions.chain(others) {
            let place = self.log_dirs.place_of(log.directory());
            let Some(log_dir) = place.and_then(|place| self.log_dirs.all.get_mut(place)) else { continue };
            let Some((topic, partition)) = parse_log_directory_name(log.name()) else { continue };
            let key = (topic.to_string(), partition);
            match log.close_clean(cx.disk) {
                Ok(end) => {
                    log_dir.high_watermarks.extend(high_watermark.map(|offset| (key.clone(), offset)));
                    log_dir.recovery_points.insert(key, end);
                }
                Err(error) => {
                    log_dir.is_offline = true;
                    failure.get_or_insert(error);
                }
            }
        }
        for log_dir in self.log_dirs.online() {
            let closed = if self.lifecycle.broker_epoch >= 0 {
                log_dir.close(cx.disk, self.lifecycle.broker_epoch)
            } else if log_dir.clean_shutdown && self.loading.opening.is_none() {
                // Stopped before it was registered: the logs are as the life before left them.
                write_clean_shutdown(cx.disk, &log_dir.prefix, self.identity.previous_broker_epoch)
            } else {
                Ok(())
            };
            failure = failure.or(closed.err());
        }
        failure.map_or(Ok(()), |error| Err(error.to_string()))
    }
}
