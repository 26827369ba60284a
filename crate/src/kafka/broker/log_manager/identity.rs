//! Reads or writes `meta.properties` and the clean-shutdown files at start-up (`KafkaRaftServer.initializeLogDirs`).

use crate::kafka::log::{CheckpointError, DirectoryError, MetaProperties, read_clean_shutdown};
use crate::protocol::config::ServerConfig;
use crate::protocol::disk::{Disk, DiskError};
use crate::protocol::node::{ExitReason, Rng};
use crate::protocol::wire::Uuid;

use super::log_dirs::{LogDir, LogDirs};

/// This node's identity, as stored in its directories.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Identity {
    pub cluster_id: String,
    /// The id of the metadata log's directory.
    pub directory_id: Uuid,
    /// The broker epoch of the last run if its shutdown was clean, otherwise −1.
    pub previous_broker_epoch: i64,
}

/// Why a node does not start.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum StartError {
    /// The directory belongs to another node. The text has its full path.
    BadDirectory(String),
    DamagedLog {
        directory: String,
        text: String,
    },
    Directory(DirectoryError),
    Checkpoint(CheckpointError),
    Disk(DiskError),
}

impl StartError {
    pub(crate) fn exit_reason(self, config: &ServerConfig) -> ExitReason {
        // Paths in the metadata directory are relative, so a message about one must also name that directory.
        let located = |path: &str, text: String| {
            let is_full_path = config.log_dirs.iter().any(|log_dir| {
                path.strip_prefix(log_dir.as_str())
                    .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
            });
            if is_full_path { text } else { in_metadata_dir(config, &text) }
        };
        match &self {
            StartError::BadDirectory(text) => ExitReason::BadDirectory(text.clone()),
            StartError::DamagedLog { directory, text } => ExitReason::BadDirectory(located(directory, text.clone())),
            StartError::Directory(error @ DirectoryError::Malformed { path, .. }) => {
                ExitReason::BadDirectory(located(path, error.to_string()))
            }
            StartError::Checkpoint(error @ CheckpointError::Malformed { path, .. }) => {
                ExitReason::BadDirectory(located(path, error.to_string()))
            }
            StartError::Directory(DirectoryError::Disk(error))
            | StartError::Checkpoint(CheckpointError::Disk(error))
            | StartError::Disk(error) => ExitReason::StorageFailed(located(error.path(), error.to_string())),
        }
    }
}

/// Adds the metadata log's directory to an error. It is the root of the node's disk, so the paths in it are relative.
pub(crate) fn in_metadata_dir(config: &ServerConfig, error: &str) -> String {
    format!("in {}: {error}", config.metadata_log_dir)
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

/// Reads every directory's `meta.properties`. Those of a new node are written, which Kafka leaves to
/// `kafka-storage format`.
pub(crate) fn identify(
    disk: &mut dyn Disk,
    config: &ServerConfig,
    rng: &mut Rng,
) -> Result<(Identity, LogDirs), StartError> {
    let mut log_dirs = LogDirs::default();
    let mut found: Vec<(LogDir, Option<MetaProperties>)> = Vec::new();
    let metadata = &config.metadata_log_dir;
    let has_separate_metadata_dir = !config.log_dirs.contains(metadata);
    let mut paths: Vec<&String> = config.log_dirs.iter().collect();
    if has_separate_metadata_dir {
        paths.push(metadata);
    }

    for path in paths {
        // The metadata directory is the root of the node's disk, so paths in it need no prefix.
        let prefix = if path == metadata { String::new() } else { format!("{path}/") };
        let log_dir = LogDir { path: path.clone(), prefix, ..Default::default() };
        match MetaProperties::read(disk, &log_dir.prefix) {
            // A directory of a ZooKeeper-based broker prevents the start, whichever directory it is.
            Err(error @ DirectoryError::Malformed { .. }) if MetaProperties::is_of_zookeeper(disk, &log_dir.prefix) => {
                return Err(error.into());
            }
            // An unreadable log directory only goes offline, but the node cannot start without its metadata directory.
            Err(error) if path != metadata => {
                log_dirs.failed(to_disk_error(error));
                log_dirs.all.push(log_dir);
            }
            meta => found.push((log_dir, meta?)),
        }
    }

    super::foreign_log_dirs::check_log_dirs(disk, config, &found)?.map_err(StartError::BadDirectory)?;
    let known = found
        .iter()
        .find_map(|(_, meta)| Some(meta.as_ref()?.cluster_id.clone()));
    let cluster_id = known
        .or_else(|| config.cluster_id.clone())
        .unwrap_or_else(|| cluster_id(config, rng));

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

    // The empty prefix selects the metadata directory.
    let directory_id = log_dirs.of("").and_then(|log_dir| log_dir.id).unwrap_or_default();
    if has_separate_metadata_dir {
        // A separate metadata directory is last in the list, and holds no partitions.
        log_dirs.all.pop();
    }

    let previous_broker_epoch = read_clean_shutdowns(disk, &mut log_dirs)?;
    Ok((Identity { cluster_id, directory_id, previous_broker_epoch }, log_dirs))
}

/// Reads each directory's clean shutdown marker. Returns their broker epoch if all have the same one, otherwise −1
/// (`LogManager.readBrokerEpochFromCleanShutdownFiles`).
fn read_clean_shutdowns(disk: &mut dyn Disk, log_dirs: &mut LogDirs) -> Result<i64, StartError> {
    let mut common = None;
    let mut failure = None;
    for log_dir in &mut log_dirs.all {
        let epoch = match read_clean_shutdown(disk, &log_dir.prefix) {
            // An error in the metadata directory, whose prefix is empty, prevents the start. Others only go offline.
            Err(error) if !log_dir.prefix.is_empty() => {
                failure = Some(to_disk_error(error));
                None
            }
            epoch => epoch?,
        };
        log_dir.clean_shutdown = epoch.is_some();

        let epoch = epoch.unwrap_or(-1);
        let agrees_with_others = common.is_none_or(|common| common == epoch);
        common = Some(if agrees_with_others { epoch } else { -1 });
    }

    if let Some(error) = failure {
        log_dirs.failed(error);
    }
    Ok(common.unwrap_or(-1))
}

/// Converts the error. As in Kafka, a malformed metadata file counts as a failure of its directory.
fn to_disk_error(error: DirectoryError) -> DiskError {
    match error {
        DirectoryError::Disk(error) => error,
        DirectoryError::Malformed { path, expected } => DiskError::Io { path, message: format!("expected {expected}") },
    }
}

/// Generates a cluster id. With `controller.quorum.voters` it is derived from the voters, in any order, so that all
/// nodes get the same one.
fn cluster_id(config: &ServerConfig, rng: &mut Rng) -> String {
    if config.given("controller.quorum.voters").is_none() {
        return random_uuid(rng).to_string();
    }
    let voters = config
        .voters
        .iter()
        .map(|(id, address)| format!("{id}@{}:{}", address.host, address.port));
    random_uuid(&mut Rng::new(0).fork(&voters.collect::<Vec<_>>().join(","))).to_string()
}

pub(crate) fn random_uuid(rng: &mut Rng) -> Uuid {
    loop {
        if let Some(id) = Uuid::from_random(rng.bytes16()) {
            return id;
        }
    }
}
