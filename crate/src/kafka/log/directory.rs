//! The metadata files of a log directory: `meta.properties`, `.kafka_cleanshutdown` and each partition's
//! `partition.metadata`.

use super::epochs::LEADER_EPOCH_CHECKPOINT;
use super::file_names::{DELETED_SUFFIX, is_log_file};
use crate::protocol::disk::{Disk, DiskError, is_blank, read_file};
use crate::protocol::wire::Uuid;

const META_PROPERTIES: &str = "meta.properties";
const CLEAN_SHUTDOWN: &str = ".kafka_cleanshutdown";
const PARTITION_METADATA: &str = "partition.metadata";

/// The `expected` text of [`DirectoryError::Malformed`] for a `meta.properties` of version 0.
const NOT_ZOOKEEPER: &str = "version=1, but found version=0: this directory belongs to a Kafka in ZooKeeper \
    mode. Like Kafka 4, steplog reads only KRaft directories. Migrate the cluster with Kafka 3.9 first, or choose another \
    directory with --set log.dirs=DIR.";

/// Why a metadata file could not be read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DirectoryError {
    Disk(DiskError),
    Malformed { path: String, expected: &'static str },
}

impl std::fmt::Display for DirectoryError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            DirectoryError::Disk(error) => error.fmt(f),
            DirectoryError::Malformed { path, expected } => write!(f, "{path}: expected {expected}"),
        }
    }
}

impl std::error::Error for DirectoryError {}

impl From<DiskError> for DirectoryError {
    fn from(error: DiskError) -> DirectoryError {
        DirectoryError::Disk(error)
    }
}

/// Reads a file that may be missing.
fn read_optional(disk: &mut dyn Disk, path: &str) -> Result<Option<String>, DirectoryError> {
    match read_file(disk, path) {
        Ok(bytes) => match String::from_utf8(bytes.to_vec()) {
            Ok(text) => Ok(Some(text)),
            Err(_) => Err(DirectoryError::Malformed { path: path.to_owned(), expected: "text" }),
        },
        Err(DiskError::NotFound { .. }) => Ok(None),
        Err(error) => Err(error.into()),
    }
}

/// The value of `key` in a text with lines such as `node.id=1` or `version: 0`. Lines that start with `#` are comments.
fn value_of<'a>(text: &'a str, separator: char, key: &str) -> Option<&'a str> {
    let lines = text.lines().filter(|line| !line.starts_with('#'));
    lines
        .filter_map(|line| line.split_once(separator))
        .find(|(name, _)| name.trim() == key)
        .map(|(_, value)| value.trim())
}

/// `meta.properties`, version 1 (MetaProperties). Ids are Kafka's 22-character text of a UUID.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct MetaProperties {
    pub cluster_id: String,
    pub node_id: i32,
    /// `None` if the file has no `directory.id`, which Kafka allows.
    pub directory_id: Option<String>,
}

impl MetaProperties {
    /// Reads the file, or returns `None` if the directory is not formatted. `prefix` is the log directory's path,
    /// prepended to the file name.
    pub(crate) fn read(disk: &mut dyn Disk, prefix: &str) -> Result<Option<MetaProperties>, DirectoryError> {
        let path = format!("{prefix}{META_PROPERTIES}");
        let Some(text) = read_optional(disk, &path)? else { return Ok(None) };

        let malformed = |expected| DirectoryError::Malformed { path: path.clone(), expected };
        match value_of(&text, '=', "version") {
            Some("1") => {}
            Some("0") => return Err(malformed(NOT_ZOOKEEPER)),
            _ => return Err(malformed("version=1")),
        }

        let cluster_id = value_of(&text, '=', "cluster.id").ok_or(malformed("cluster.id=…"))?;
        let node_id = value_of(&text, '=', "node.id").and_then(|id| id.parse().ok());
        Ok(Some(MetaProperties {
            cluster_id: cluster_id.to_owned(),
            node_id: node_id.ok_or(malformed("node.id=<a number>"))?,
            directory_id: value_of(&text, '=', "directory.id").map(str::to_owned),
        }))
    }

    /// Whether the directory belongs to a Kafka in ZooKeeper mode, for which [`MetaProperties::read`] fails.
    pub(crate) fn is_of_zookeeper(disk: &mut dyn Disk, prefix: &str) -> bool {
        let text = read_optional(disk, &format!("{prefix}{META_PROPERTIES}"));
        matches!(text, Ok(Some(text)) if value_of(&text, '=', "version") == Some("0"))
    }

    /// Formats the directory. Keys are sorted and Kafka's comment with the time is left out, so that equal
    /// directories have equal bytes.
    pub(crate) fn write(&self, disk: &mut dyn Disk, prefix: &str) -> Result<(), DiskError> {
        let MetaProperties { cluster_id, node_id, directory_id } = self;
        let directory_id = directory_id.as_deref().unwrap_or_default();
        let text = format!("cluster.id={cluster_id}\ndirectory.id={directory_id}\nnode.id={node_id}\nversion=1\n");
        disk.replace(&format!("{prefix}{META_PROPERTIES}"), text.as_bytes())
    }
}

/// `partition.metadata`: which topic a partition's directory belongs to (PartitionMetadataFile).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartitionMetadata {
    /// The topic's UUID in Kafka's text form of 22 characters.
    pub topic_id: String,
}

impl PartitionMetadata {
    pub fn read(disk: &mut dyn Disk, directory: &str) -> Result<Option<PartitionMetadata>, DirectoryError> {
        let path = format!("{directory}/{PARTITION_METADATA}");
        let Some(text) = read_optional(disk, &path)? else { return Ok(None) };
        match (value_of(&text, ':', "version"), value_of(&text, ':', "topic_id")) {
            (Some("0"), Some(topic_id)) if topic_id.parse::<Uuid>().is_ok() => {
                Ok(Some(PartitionMetadata { topic_id: topic_id.to_owned() }))
            }
            _ => Err(DirectoryError::Malformed { path, expected: "`version: 0` and `topic_id: <22 characters>`" }),
        }
    }

    pub fn write(&self, disk: &mut dyn Disk, directory: &str) -> Result<(), DiskError> {
        disk.replace(&format!("{directory}/{PARTITION_METADATA}"), self.encode().as_bytes())
    }

    /// Writes the file of a new log without waiting for the disk. The file is durable before the first record is.
    pub(crate) fn write_deferred(&self, disk: &mut dyn Disk, directory: &str) -> Result<(), DiskError> {
        disk.replace_deferred(&format!("{directory}/{PARTITION_METADATA}"), self.encode().as_bytes())
    }

    /// Whether the file exists but has no content, as after a power cut before its first flush.
    pub(crate) fn is_blank(disk: &mut dyn Disk, directory: &str) -> bool {
        read_file(disk, &format!("{directory}/{PARTITION_METADATA}")).is_ok_and(|content| is_blank(&content))
    }

    fn encode(&self) -> String {
        format!("version: 0\ntopic_id: {}", self.topic_id)
    }
}

/// What an existing path in a log directory holds.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum PathContents {
    /// A directory with at least one file of a log.
    Log,
    Empty,
    /// A directory with only other contents.
    Foreign,
    File,
    /// A directory that cannot be listed, and may be a log.
    Unreadable(DiskError),
}

impl PathContents {
    pub(crate) fn of(disk: &dyn Disk, path: &str) -> PathContents {
        if disk.exists(&format!("{path}/{PARTITION_METADATA}")) {
            return PathContents::Log;
        }
        if !disk.is_directory(path) {
            return PathContents::File;
        }

        let belongs_to_log = |name: &String| {
            is_log_file(name)
                || [PARTITION_METADATA, LEADER_EPOCH_CHECKPOINT]
                    .iter()
                    .any(|file| name.starts_with(file))
        };
        match disk.list(path) {
            Ok(names) if names.is_empty() => PathContents::Empty,
            Ok(names) if names.iter().any(belongs_to_log) => PathContents::Log,
            Ok(_) => PathContents::Foreign,
            Err(error) => PathContents::Unreadable(error),
        }
    }
}

/// Renames a log's file to `.deleted`, and returns the new path if there was such a file. Opening the log removes it.
pub(super) fn mark_deleted(disk: &mut dyn Disk, path: &str) -> Result<Option<String>, DiskError> {
    if !disk.exists(path) {
        return Ok(None);
    }
    let deleted = format!("{path}{DELETED_SUFFIX}");
    disk.rename_deferred(path, &deleted)?;
    Ok(Some(deleted))
}

/// Renames a log's file so that its name is free at once, and lets the disk remove it later.
pub(super) fn discard_file(disk: &mut dyn Disk, path: &str) -> Result<(), DiskError> {
    let Some(deleted) = mark_deleted(disk, path)? else { return Ok(()) };
    disk.discard(&deleted)
}

/// Schedules a flush of a log's `partition.metadata` and leader epoch checkpoint. A process that was killed may not
/// have completed their first flush.
pub(crate) fn flush_new_files(disk: &mut dyn Disk, directory: &str) -> Result<(), DiskError> {
    for name in [PARTITION_METADATA, LEADER_EPOCH_CHECKPOINT] {
        let file = match disk.open_existing(&format!("{directory}/{name}")) {
            Err(DiskError::NotFound { .. }) => continue,
            file => file?,
        };
        let flushed = disk.flush_deferred(file);
        disk.close(file);
        flushed?;
    }
    Ok(())
}

/// Writes the clean shutdown marker (`CleanShutdownFileHandler`). Call it after all logs are closed.
pub(crate) fn write_clean_shutdown(disk: &mut dyn Disk, prefix: &str, broker_epoch: i64) -> Result<(), DiskError> {
    let text = format!("{{\"version\":0,\"brokerEpoch\":{broker_epoch}}}");
    disk.replace(&format!("{prefix}{CLEAN_SHUTDOWN}"), text.as_bytes())
}

/// Removes the clean shutdown marker before the logs are opened, so that a later crash triggers recovery.
pub(crate) fn remove_clean_shutdown(disk: &mut dyn Disk, prefix: &str) -> Result<(), DiskError> {
    disk.remove(&format!("{prefix}{CLEAN_SHUTDOWN}"))
}

/// The broker epoch of the last shutdown, or `None` if it was not clean. As in Kafka, it is −1 if the file has none.
pub(crate) fn read_clean_shutdown(disk: &mut dyn Disk, prefix: &str) -> Result<Option<i64>, DirectoryError> {
    let path = format!("{prefix}{CLEAN_SHUTDOWN}");
    let Some(text) = read_optional(disk, &path)? else { return Ok(None) };
    Ok(Some(serde_json::from_slice(text.as_bytes()).map_or(-1, |stored: CleanShutdown| stored.broker_epoch)))
}

#[derive(serde::Deserialize)]
#[serde(rename_all = "camelCase")]
struct CleanShutdown {
    broker_epoch: i64,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::disk::MemoryDisk;

    #[test]
    fn meta_properties_round_trip_and_kafkas_format_is_read() {
        let mut disk = MemoryDisk::new();
        assert_eq!(MetaProperties::read(&mut disk, ""), Ok(None));
        let meta = MetaProperties {
            cluster_id: "MkU3OEVBNTcwNTJENDM2Qk".into(),
            node_id: 1,
            directory_id: Some("J8aAPcfLQt2bqs1JT_rMgQ".into()),
        };
        meta.write(&mut disk, "").unwrap();
        assert_eq!(MetaProperties::read(&mut disk, ""), Ok(Some(meta.clone())));
        let kafkas = "#\n#Mon Nov 30 00:00:00 UTC 2026\ncluster.id=MkU3OEVBNTcwNTJENDM2Qk\n\
                      directory.id=J8aAPcfLQt2bqs1JT_rMgQ\nnode.id=1\nversion=1\n";
        disk.replace("meta.properties", kafkas.as_bytes()).unwrap();
        assert_eq!(MetaProperties::read(&mut disk, ""), Ok(Some(meta)));
    }

    #[test]
    fn malformed_meta_properties_report_the_expected_value() {
        let mut disk = MemoryDisk::new();
        disk.replace("meta.properties", b"version=1\ncluster.id=x\nnode.id=one\ndirectory.id=y\n")
            .unwrap();
        let error = MetaProperties::read(&mut disk, "").unwrap_err();
        assert_eq!(error.to_string(), "meta.properties: expected node.id=<a number>");
    }

    #[test]
    fn the_clean_shutdown_marker_is_written_read_and_removed() {
        let mut disk = MemoryDisk::new();
        write_clean_shutdown(&mut disk, "", 17).unwrap();
        assert_eq!(read_clean_shutdown(&mut disk, ""), Ok(Some(17)));
        remove_clean_shutdown(&mut disk, "").unwrap();
        assert_eq!(read_clean_shutdown(&mut disk, ""), Ok(None));
    }

    #[test]
    fn partition_metadata_round_trips_and_rejects_a_truncated_id() {
        let mut disk = MemoryDisk::new();
        let metadata = PartitionMetadata { topic_id: "J8aAPcfLQt2bqs1JT_rMgQ".into() };
        metadata.write(&mut disk, "t-0").unwrap();
        assert_eq!(PartitionMetadata::read(&mut disk, "t-0"), Ok(Some(metadata)));
        assert_eq!(PartitionMetadata::read(&mut disk, "t-1"), Ok(None));
        // A truncated id must be an error. Read as another topic's id, it would make the directory a stray.
        disk.replace("t-0/partition.metadata", b"version: 0\ntopic_id: J8aAPcfL")
            .unwrap();
        assert!(matches!(PartitionMetadata::read(&mut disk, "t-0"), Err(DirectoryError::Malformed { .. })));
    }
}
