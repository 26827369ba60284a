//! Opens and recovers the logs at start-up (`LogManager.loadLogs`). The work is done in slices: bounded steps between
//! which the node handles other inputs.
//!
//! 1. `begin_loading` lists the partition directories in each log directory.
//! 2. `continue_loading` opens and recovers them one after the other, until none is left.
//! 3. `remove_strays` compares the loaded logs with the metadata.
//!
//! A *stray* is a log that is not one of this broker's replicas. Its directory is renamed and kept for inspection.
//!
//! A disk error does not stop the loading. It is passed to `dirs.failed`, and the broker then takes that log directory
//! offline. Any other error stops the start-up.

use std::collections::VecDeque;

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::broker::replica::PartitionKey;
use crate::kafka::log::{
    CheckpointError, DELETE_SUFFIX, DirectoryError, FUTURE_SUFFIX, Loaded, Log, LogError, OpenOptions,
    PartitionMetadata, PathContents, Progress, Recovery, STRAY_SUFFIX, flush_new_files, has_unique_suffix, log_name,
    parse_log_directory_name, remove_clean_shutdown,
};
use crate::kafka::metadata::MetadataImage;
use crate::kafka::network::Context;
use crate::kafka::raft::METADATA_TOPIC;
use crate::protocol::node::{EffectKind, Note, SliceToken, TopicPartition};
use crate::protocol::record::BatchError;
use crate::protocol::wire::Uuid;

use super::identity::StartError;
use super::{LogManager, is_replica};

/// The number of batches recovered per slice, which bounds the duration of one `handle` call.
const BATCHES_PER_SLICE: u32 = 1000;
/// The number of logs opened per slice, so that a controller on this node does not miss its quorum timeouts.
pub(crate) const LOGS_PER_SLICE: usize = 256;

/// The logs of all directories, to be opened one after the other.
#[derive(Debug, Clone, Default)]
pub(crate) struct Loading {
    /// The partition directories that have not been opened yet.
    directories: VecDeque<String>,
    /// The log whose recovery continues in the next slice.
    opening: Option<Opening>,
    /// The `LogLoaded` notes, held back until duplicate logs are resolved.
    notes: BTreeMap<PartitionKey, Note>,
    started: bool,
    #[cfg(not(target_arch = "wasm32"))]
    pub(super) report: super::LoadReport,
}

impl Loading {
    pub(crate) fn is_recovering(&self) -> bool {
        self.opening.is_some()
    }
}

/// A log that is being opened. Its key has the topic id rather than the name, because the topic may be deleted and
/// created again before a partition takes over the log.
#[derive(Debug, Clone)]
struct Opening {
    key: PartitionKey,
    directory: String,
    recovery: Recovery,
}

/// What a partition directory says about the topic that it belongs to.
enum Owner {
    Topic(Uuid),
    /// The directory has a log, but no usable topic id. The log is opened, and then becomes a stray.
    Unknown,
    /// The directory is empty, and no topic has its name. It is skipped.
    NoLog,
}

/// Reads the topic id in a directory's `partition.metadata`, and writes that file if it is missing. `id_of_name` is the
/// id of the topic that the directory is named after, if there is one.
fn find_owner(
    cx: &mut Context<'_>,
    directory: &str,
    contents: &PathContents,
    id_of_name: Option<Uuid>,
    is_unflushed: bool,
) -> Result<Owner, LogError> {
    match PartitionMetadata::read(cx.disk, directory) {
        Ok(Some(stored)) => Ok(stored.topic_id.parse().map_or(Owner::Unknown, Owner::Topic)),
        // A log without `partition.metadata` was being created when its broker crashed. It gets the id of the topic of
        // that name.
        Ok(None) if let Some(id) = id_of_name => {
            PartitionMetadata { topic_id: id.to_string() }.write(cx.disk, directory)?;
            Ok(Owner::Topic(id))
        }
        // There is neither a `partition.metadata` nor a topic of that name.
        Ok(None) => match contents {
            PathContents::Empty => Ok(Owner::NoLog),
            PathContents::Unreadable(error) => Err(error.clone().into()),
            _ => Ok(Owner::Unknown),
        },
        Err(DirectoryError::Disk(error)) => Err(error.into()),
        // A crash left `partition.metadata` blank. No record had been flushed, and any that survived may belong to an
        // earlier topic of that name. So the name does not identify the topic here.
        Err(_) if is_unflushed && PartitionMetadata::is_blank(cx.disk, directory) => Ok(Owner::Unknown),
        Err(DirectoryError::Malformed { path, expected }) => {
            Err(CheckpointError::Malformed { path, line: 1, expected }.into())
        }
    }
}

/// The startup error for a log that cannot be opened. The operator must decide whether to give up the batches after the
/// damage.
fn to_start_error(directory: &str, error: LogError) -> StartError {
    let text = match error {
        LogError::Disk(error) => return StartError::Disk(error),
        // Magic 0 and 1 are old message formats, not damage, so the advice below does not apply.
        LogError::Corrupt { error: BatchError::Magic { magic: 0 | 1 }, .. } => format!("{directory}/{error}"),
        LogError::Corrupt { .. } | LogError::Damaged { .. } => format!(
            "{directory}/{error}. The last stop was clean, so this is damage, and nothing was cut; started once more, \
             this node takes it for a crash and cuts the log there."
        ),
        error => error.to_string(),
    };
    StartError::DamagedLog { directory: directory.to_owned(), text }
}

impl LogManager {
    /// Lists the logs to load. Returns false if loading has already begun.
    pub(crate) fn begin_loading(&mut self, cx: &mut Context<'_>, image: &MetadataImage) -> Result<bool, StartError> {
        if self.loading.started {
            return Ok(false);
        }
        self.loading.started = true;

        for dir_index in 0..self.dirs.all.len() {
            match self.scan_log_dir(cx, image, dir_index) {
                Err(StartError::Disk(error) | StartError::Checkpoint(CheckpointError::Disk(error))) => {
                    self.dirs.failed(error);
                }
                scanned => scanned?,
            }
        }
        Ok(true)
    }

    /// Reads a directory's checkpoints and which logs are in it.
    fn scan_log_dir(
        &mut self,
        cx: &mut Context<'_>,
        image: &MetadataImage,
        dir_index: usize,
    ) -> Result<(), StartError> {
        let Some(log_dir) = self.dirs.all.get_mut(dir_index).filter(|log_dir| !log_dir.is_offline) else {
            return Ok(());
        };

        log_dir.read_checkpoints(cx.disk)?;
        remove_clean_shutdown(cx.disk, &log_dir.prefix)?;
        let names = log_dir.names(cx.disk)?;
        let prefix = log_dir.prefix.clone();

        for name in names {
            let path = format!("{prefix}{name}");
            match parse_log_directory_name(&name) {
                // The quorum opens the metadata log.
                Some((METADATA_TOPIC, _)) => {}
                Some(_) => self.loading.directories.push_back(path),
                None if has_unique_suffix(&name, STRAY_SUFFIX) => {}
                // The previous run left a log that it was about to delete, or the copy of an unfinished move.
                None if has_unique_suffix(&name, DELETE_SUFFIX) || has_unique_suffix(&name, FUTURE_SUFFIX) => {
                    self.delete_later(image, cx.now(), path, None);
                }
                None => self.ignore(&path, &PathContents::of(cx.disk, &path)),
            }
        }
        Ok(())
    }

    /// Leaves an unknown path in a log directory as it is, and lists it in the load report. Kafka would refuse to
    /// start.
    #[cfg_attr(target_arch = "wasm32", expect(unused_variables))]
    fn ignore(&mut self, path: &str, contents: &PathContents) {
        #[cfg(not(target_arch = "wasm32"))]
        if matches!(contents, PathContents::Log | PathContents::Foreign) {
            self.loading.report.ignored_directories.push(path.to_owned());
        }
    }

    /// Loads until a slice's worth of logs or batches was read. Returns true once all logs are loaded.
    pub(crate) fn continue_loading(&mut self, cx: &mut Context<'_>, image: &MetadataImage) -> Result<bool, StartError> {
        let mut logs_left = LOGS_PER_SLICE;
        while let Some(mut opening) = self.next_to_load(cx, image)? {
            let progress = if logs_left > 0 {
                logs_left -= 1;
                opening.recovery.step(cx.disk, BATCHES_PER_SLICE)
            } else {
                // This slice has opened enough logs, so this one waits for the next, like an unfinished recovery.
                Ok(Progress::More)
            };
            match progress {
                Ok(Progress::More) => {
                    self.loading.opening = Some(opening);
                    cx.out.emit(EffectKind::Slice(SliceToken::LOAD_LOGS));
                    return Ok(false);
                }
                Ok(Progress::Done(log, loaded)) => self.keep_loaded(cx, opening.key, *log, loaded),
                Err(LogError::Disk(error)) => self.dirs.failed(error),
                Err(error) => return Err(to_start_error(&opening.directory, error)),
            }
        }

        for note in std::mem::take(&mut self.loading.notes).into_values() {
            cx.out.note(note);
        }
        Ok(true)
    }

    /// The log whose recovery is unfinished, or else the next one that can be opened.
    fn next_to_load(&mut self, cx: &mut Context<'_>, image: &MetadataImage) -> Result<Option<Opening>, StartError> {
        if let Some(opening) = self.loading.opening.take() {
            return Ok(Some(opening));
        }
        while let Some(directory) = self.loading.directories.pop_front() {
            match self.open_directory(cx, image, &directory) {
                Ok(Some(opening)) => return Ok(Some(opening)),
                Ok(None) => {}
                Err(LogError::Disk(error)) => self.dirs.failed(error),
                Err(error) => return Err(to_start_error(&directory, error)),
            }
        }
        Ok(None)
    }

    /// Keeps a log that has been opened. Of two logs of one partition, the one that is behind becomes a stray.
    fn keep_loaded(&mut self, cx: &mut Context<'_>, key: PartitionKey, log: Log, loaded: Loaded) {
        self.dirs.add(&log);
        #[cfg(not(target_arch = "wasm32"))]
        self.report_loaded(&log);

        // A partition has two logs if a move was interrupted, or if the replica was recreated while its directory was
        // offline. The later leader epoch wins, then the higher end offset, and then the higher start offset.
        let rank = |log: &Log| {
            (log.leader_epochs().latest().map(|latest| latest.epoch), log.log_end_offset(), log.log_start_offset())
        };
        let is_behind = self
            .loaded_logs
            .get(&key)
            .is_some_and(|duplicate| rank(duplicate) > rank(&log));
        if is_behind {
            return self.mark_stray(cx, log);
        }

        if let Some((topic, partition)) = parse_log_directory_name(log.name()) {
            let partition = TopicPartition { topic: topic.to_string(), partition };
            let log_start = log.log_start_offset();
            let log_end = log.log_end_offset();
            self.loading
                .notes
                .insert(key, Note::LogLoaded { partition, log_start, log_end, truncated: loaded.truncated_bytes });
        }
        if let Some(duplicate) = self.loaded_logs.insert(key, log) {
            self.mark_stray(cx, duplicate);
        }
    }

    /// Renames a loaded log that is not a replica of this broker, and keeps it for inspection
    /// (`LogManager.isStrayReplica`).
    pub(crate) fn mark_stray(&mut self, cx: &mut Context<'_>, log: Log) {
        if let Some(directory) = self.rename_log(cx, &log, STRAY_SUFFIX) {
            cx.out.note(Note::StrayLog { directory });
        }
        log.close(cx.disk);
    }

    /// Begins to open the log in `directory`. Returns `None` if the directory is skipped.
    fn open_directory(
        &mut self,
        cx: &mut Context<'_>,
        image: &MetadataImage,
        directory: &str,
    ) -> Result<Option<Opening>, LogError> {
        let Some((topic, partition)) = parse_log_directory_name(log_name(directory)) else { return Ok(None) };
        let contents = PathContents::of(cx.disk, directory);
        if matches!(contents, PathContents::Foreign | PathContents::File) {
            self.ignore(directory, &contents);
            return Ok(None);
        }

        let Some(log_dir) = self.dirs.of(directory) else { return Ok(None) };
        let topic = topic.to_string();
        // After a crash, a log without a recovery point has never been flushed, so its files may not be durable yet.
        let is_unflushed = !log_dir.clean_shutdown
            && log_dir
                .recovery_points
                .get(&(topic.clone(), partition))
                .is_none_or(|point| *point == 0);
        if is_unflushed {
            flush_new_files(cx.disk, directory)?;
        }

        let id_of_name = image.topic_ids.get(&topic).copied();
        let topic_id = match find_owner(cx, directory, &contents, id_of_name, is_unflushed)? {
            Owner::Topic(id) => Some(id),
            Owner::Unknown => None,
            Owner::NoLog => return Ok(None),
        };

        // The id belongs to a topic of another name, so a user has copied this directory. The copy must not replace
        // the original log.
        if topic_id
            .and_then(|id| image.topic_by_id(id))
            .is_some_and(|original| original.name != topic)
        {
            self.ignore(directory, &contents);
            return Ok(None);
        }

        let config = self.topic_config(image, &topic);
        let log_config = self.log_config(image, &config);
        let checkpoint_key = (topic, partition);
        let options = OpenOptions {
            clean_shutdown: log_dir.clean_shutdown,
            recovery_point: log_dir.recovery_points.get(&checkpoint_key).copied().unwrap_or(0),
            log_start_offset: log_dir.log_starts.get(&checkpoint_key).copied().unwrap_or(0),
            now_ms: cx.wall_ms(),
        };
        let registration = topic_id.and_then(|id| image.partition(id, partition));
        let mut complete_replicas = registration
            .iter()
            .flat_map(|known| known.isr.iter().chain(&known.elr));
        let is_last_copy = complete_replicas.all(|replica| *replica == self.config.node_id);
        let recovery = Log::open(cx.disk, directory, log_config, options)?
            .with_last_copy(is_last_copy)
            .with_first_dirty_offset(log_dir.first_dirty_offsets.get(&checkpoint_key).copied());
        // A log without a topic id gets the zero id, which matches no partition.
        Ok(Some(Opening { key: (topic_id.unwrap_or_default(), partition), directory: directory.to_owned(), recovery }))
    }

    /// Renames the loaded logs that the metadata does not assign to this broker.
    pub(crate) fn remove_strays(&mut self, cx: &mut Context<'_>, image: &MetadataImage) {
        for (key, log) in std::mem::take(&mut self.loaded_logs) {
            if is_replica(image, self.config.node_id, key) {
                self.loaded_logs.insert(key, log);
            } else {
                self.mark_stray(cx, log);
            }
        }

        // Drop the checkpoint entries of removed logs before a new log can reuse one of their names.
        let kept: BTreeSet<&str> = self.loaded_logs.values().map(Log::directory).collect();
        for dir_index in 0..self.dirs.all.len() {
            self.dirs
                .write_if_online(dir_index, |log_dir| log_dir.retain_checkpoints(cx.disk, &kept));
        }
    }
}
