//! Reads partition directories from the brokers' simulated disks, for the page's Files tab. [`list`] finds the
//! directories, and [`read`] loads the files of one. Both work on a copy of the disk, and also while a broker is down.

use bytes::Bytes;
use serde::Serialize;

use super::{Directory, File, FileInfo, FileKind};
use crate::kafka::log::{log_directory_name, parse_log_directory_name};
use crate::kafka::server::Server;
use crate::lab::simulation::Lab;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::run::RunSnapshot;
use crate::presentation::history::state::{node_of, servers};
use crate::presentation::view::safe_integer::js_safe;
use crate::protocol::config::topic_key;
use crate::protocol::disk::{Disk, FileId, MemoryDisk};
use crate::protocol::node::TopicPartition;

/// An index is read in blocks of this size. It is a multiple of the entry sizes of both indexes, 8 and 12 bytes.
const INDEX_BLOCK_BYTES: u64 = 24 * 64;

/// A partition's directory on one node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ReplicaDirectory {
    pub node: i32,
    /// The directory's name, such as `orders-0`.
    pub name: String,
    /// Whether the node considers itself the leader.
    pub is_leader: bool,
    /// Whether the topic's `cleanup.policy` includes `compact`.
    pub is_compacted: bool,
    /// How many bytes recovery has truncated from the end of the log. It is 0 again once a batch has been appended.
    pub truncated_bytes: u64,
    /// The limits of a segment, which are unknown while the node is down.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) limits: Option<SegmentLimits>,
}

/// The topic's settings that roll and delete segments, and the broker's clock to compare them with.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct SegmentLimits {
    now_ms: i64,
    segment_bytes: i64,
    segment_ms: i64,
    /// Negative if segments are not deleted by age.
    retention_ms: i64,
}

/// The partition directories, by node and then by name. They include internal topics and the metadata log.
pub(crate) fn list(snapshot: &RunSnapshot<'_>) -> Vec<ReplicaDirectory> {
    let mut replicas = Vec::new();
    for (node, server) in servers(snapshot.lab) {
        let disk = readable_disk_copy(server);
        for name in log_dirs(server).flat_map(|log_dir| disk.list(log_dir).unwrap_or_default()) {
            replicas.extend(describe(snapshot, node, server, name));
        }
    }
    replicas
}

/// Describes a node's directory with this name. Returns `None` if the name is not that of a partition's directory.
fn describe(
    snapshot: &RunSnapshot<'_>,
    node: i32,
    server: &Server<MemoryDisk>,
    name: String,
) -> Option<ReplicaDirectory> {
    let (topic, partition) = parse_log_directory_name(&name)?;
    let local_state = server.partition_ends(topic, partition);
    let is_leader = local_state.is_some_and(|state| state.registration.leader == node);

    // A node that is down has no metadata, and so no configs.
    let configs = server
        .metadata()
        .map(|image| image.topic_configs(topic, server.config()));
    let policies = configs
        .as_ref()
        .map(|configs| configs.get(topic_key!("cleanup.policy" as Vec<String>)));
    let has_policy = |wanted: &str| policies.iter().flatten().any(|policy| policy == wanted);
    let is_compacted = has_policy("compact");
    let is_deleted_by_age = has_policy("delete");

    let now_ms = wall_clock_ms(snapshot, node);
    let limits = configs.zip(now_ms).map(|(configs, now_ms)| SegmentLimits {
        now_ms,
        segment_bytes: configs.resolve().segment_bytes.into(),
        segment_ms: js_safe(configs.get(topic_key!("segment.ms" as i64))),
        retention_ms: if is_deleted_by_age { js_safe(configs.get(topic_key!("retention.ms" as i64))) } else { -1 },
    });

    let history = snapshot
        .history
        .partitions
        .get(&TopicPartition { topic: topic.to_owned(), partition });
    let truncated_bytes = history
        .and_then(|history| history.replicas.get(&node))
        .map_or(0, |replica| replica.truncated_bytes);

    Some(ReplicaDirectory { node, name, is_leader, is_compacted, truncated_bytes, limits })
}

/// The time on a node's own clock.
fn wall_clock_ms(snapshot: &RunSnapshot<'_>, node: i32) -> Option<i64> {
    let mut processes = snapshot.diagram.lanes.iter().map(|lane| lane.process);
    let process = processes.find(|process| node_of(snapshot.lab, *process) == Some(node))?;
    Some(js_safe(snapshot.lab.world().clock(process).wall_ms))
}

/// The files of a partition on `broker`. The default is the reference replica, which is usually the leader.
pub(crate) fn read_partition(
    observer: &Observer<'_>,
    partition: &TopicPartition,
    broker: Option<i32>,
) -> Option<Directory> {
    let node = broker.or_else(|| Some(observer.logs().partitions.get(partition)?.reference_replica().node))?;
    read(observer.snapshot.lab, node, &log_directory_name(&partition.topic, partition.partition))
}

/// The files in a node's partition directory with this name, and those of the log directory that holds it.
pub(crate) fn read(lab: &Lab, node: i32, directory_name: &str) -> Option<Directory> {
    let (_, server) = servers(lab).find(|(id, _)| *id == node)?;
    let mut disk = readable_disk_copy(server);
    // To learn how much of each file is flushed, cut the power of a second copy of the disk and see what survives.
    let mut after_power_cut = disk.clone();
    after_power_cut.power_cut();
    let log_dir = log_dirs(server).find(|log_dir| disk.exists(&join(log_dir, directory_name)))?;

    let mut directory = Directory::default();
    for (parent, shown_prefix) in [(join(log_dir, directory_name), ""), (log_dir.to_owned(), "../")] {
        for file_name in disk.list(&parent).ok()? {
            let path = join(&parent, &file_name);
            // A subdirectory cannot be opened.
            let Ok(file) = disk.open_existing(&path) else { continue };
            let size = disk.len(file).ok()?;
            let flushed_size = after_power_cut
                .open_existing(&path)
                .and_then(|survivor| after_power_cut.len(survivor))
                .unwrap_or(0);

            let info = FileInfo::new(&format!("{shown_prefix}{file_name}"), size, flushed_size.min(size));
            let length = match info.kind {
                FileKind::Index | FileKind::TimeIndex => used_length(&disk, file),
                _ => size,
            };
            directory.insert(File { info, bytes: disk.read(file, 0, length).ok()? });
        }
    }

    Some(directory)
}

/// A copy of a server's disk for reading. The copy is treated as if its process had been killed, because that also
/// clears the failure of a log directory, whose files could otherwise not be read.
fn readable_disk_copy(server: &Server<MemoryDisk>) -> MemoryDisk {
    let mut disk = server.disk().clone();
    disk.process_kill();
    disk
}

/// The directories that can hold logs. The first is the disk's root.
fn log_dirs(server: &Server<MemoryDisk>) -> impl Iterator<Item = &str> {
    std::iter::once("").chain(server.config().log_dirs.iter().map(String::as_str))
}

fn join(directory: &str, name: &str) -> String {
    if directory.is_empty() { name.to_owned() } else { format!("{directory}/{name}") }
}

/// How much of an index to read. An active one is preallocated with 10 MiB of zeros, which are not worth copying.
fn used_length(disk: &MemoryDisk, file: FileId) -> u64 {
    let has_entries = |block: Bytes| block.iter().any(|byte| *byte != 0);
    let mut length = 0;
    while disk.read(file, length, INDEX_BLOCK_BYTES).is_ok_and(has_entries) {
        length += INDEX_BLOCK_BYTES;
    }
    length
}
