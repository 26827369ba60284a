//! Rejects log directories that do not belong to this node, such as wrongly mounted, copied or swapped ones
//! (`MetaPropertiesEnsemble.verify`, `KafkaRaftServer.initializeLogDirs`).

use crate::kafka::log::{MetaProperties, PathContents, log_name, parse_log_directory_name};
use crate::kafka::raft::METADATA_TOPIC;
use crate::protocol::config::ServerConfig;
use crate::protocol::disk::{Disk, DiskError};
use crate::protocol::wire::Uuid;

use super::log_dirs::LogDir;

/// Checks the directories without changing them. `found` has each directory with its `meta.properties`, if it has one,
/// in which case it is called formatted. The inner error is a message that tells the operator what to do.
pub(crate) fn check_log_dirs(
    disk: &dyn Disk,
    config: &ServerConfig,
    found: &[(LogDir, Option<MetaProperties>)],
) -> Result<Result<(), String>, DiskError> {
    let first_formatted = found
        .iter()
        .find_map(|(log_dir, meta)| Some((log_dir, meta.as_ref()?)));
    let cluster_id = config
        .cluster_id
        .as_ref()
        .or(first_formatted.map(|(_, meta)| &meta.cluster_id));

    for (at, (log_dir, meta)) in found.iter().enumerate() {
        let refusal = match (meta, first_formatted) {
            (Some(meta), _) => {
                let twin = path_with_same_id(&found[..at], meta);
                check_meta_properties(config, cluster_id, &log_dir.path, meta, twin)
                    .or_else(|| check_metadata_log(disk, config, log_dir))
            }
            (None, Some((other, _))) => Some(not_formatted(&log_dir.path, &other.path)),
            // No directory is formatted, so this is a new node.
            (None, None) => check_new_directory(disk, log_dir)?,
        };
        if let Some(text) = refusal {
            return Ok(Err(text));
        }
    }
    Ok(Ok(()))
}

/// The path of the first of `others` that has the directory id of `meta`.
fn path_with_same_id<'a>(others: &'a [(LogDir, Option<MetaProperties>)], meta: &MetaProperties) -> Option<&'a str> {
    let id = meta.directory_id.as_ref()?;
    let has_id = |other: &MetaProperties| other.directory_id.as_ref() == Some(id);
    let (log_dir, _) = others.iter().find(|(_, other)| other.as_ref().is_some_and(has_id))?;
    Some(&log_dir.path)
}

/// The error message if `log_dir` holds the metadata log, but is not the directory configured for it.
fn check_metadata_log(disk: &dyn Disk, config: &ServerConfig, log_dir: &LogDir) -> Option<String> {
    let has_metadata = disk.exists(&format!("{}{METADATA_TOPIC}-0", log_dir.prefix));
    // The metadata directory is the root of the node's disk, so only its prefix is empty.
    let is_metadata_dir = log_dir.prefix.is_empty();
    (has_metadata && !is_metadata_dir).then(|| misplaced_metadata(config, &log_dir.path))
}

/// The error message if a directory without `meta.properties` already holds a partition.
fn check_new_directory(disk: &dyn Disk, log_dir: &LogDir) -> Result<Option<String>, DiskError> {
    let names = log_dir.names(disk)?;
    let stray = names
        .iter()
        .find(|name| may_be_partition(disk, &format!("{}{name}", log_dir.prefix)));
    Ok(stray.map(|stray| {
        format!(
            "{}: there is no meta.properties, yet there is {stray}. A directory of logs must come with the \
             meta.properties of its node.",
            log_dir.path
        )
    }))
}

fn may_be_partition(disk: &dyn Disk, path: &str) -> bool {
    parse_log_directory_name(log_name(path)).is_some()
        && matches!(PathContents::of(disk, path), PathContents::Log | PathContents::Unreadable(_))
}

/// The error message if `meta` is of another node or cluster, or has a bad directory id. `twin` is the path of another
/// directory with the same id.
fn check_meta_properties(
    config: &ServerConfig,
    cluster_id: Option<&String>,
    path: &str,
    meta: &MetaProperties,
    twin: Option<&str>,
) -> Option<String> {
    let refuse = |what: &str, stored: &str, wanted: &str| {
        Some(format!(
            "{path}/meta.properties: stored {what} {stored} doesn't match {wanted}. Give this node the directory that was \
             formatted for it, or {what}={stored}."
        ))
    };

    if meta.node_id != config.node_id {
        return refuse("node.id", &meta.node_id.to_string(), &config.node_id.to_string());
    }
    if let Some(wanted) = cluster_id.filter(|wanted| **wanted != meta.cluster_id) {
        return refuse("cluster.id", &meta.cluster_id, wanted);
    }
    if let Some(id) = meta.directory_id.as_ref().filter(|id| id.parse::<Uuid>().is_err()) {
        return Some(format!("{path}/meta.properties: directory.id {id} is not an id of 22 characters"));
    }
    twin.map(|twin| {
        format!("{path} and {twin}: one directory.id in both. Is one a copy of the other, or are they the same?")
    })
}

fn misplaced_metadata(config: &ServerConfig, path: &str) -> String {
    format!(
        "{path}: the metadata log lies here, not in {}. Put this directory first in log.dirs, or set \
         metadata.log.dir={path}.",
        config.metadata_log_dir
    )
}

/// The error for an unformatted directory among formatted ones, which may be a disk that is not mounted.
fn not_formatted(path: &str, other: &str) -> String {
    format!(
        "{path}: there is no meta.properties, yet {other} has one. If its disk is not mounted, mount it. If this is a new \
         directory for this node, tell it so: grep -v directory.id {other}/meta.properties > {path}/meta.properties"
    )
}
