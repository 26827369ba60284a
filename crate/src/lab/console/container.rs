//! Shows a simulated node's disk under the paths that tutorials use, as if the node ran in a container.
//!
//! The disk names its files relative to the node's first log directory, such as `orders-0/x.log`. A tutorial names the
//! same file by its path on the author's machine, such as `/tmp/kafka-logs/orders-0/x.log`. [`Container`] translates.

use super::files::Files;
use super::glob::Glob;
use crate::basics::message::{Message, message};
use crate::kafka::server::Server;
use crate::kafka::tools::dump_log;
use crate::protocol::disk::{Disk, DiskError, MemoryDisk, Slice};

/// Paths that all stand for the node's first log directory. They come from Kafka's default, its sample configurations
/// and its Docker image.
pub(super) const LOG_DIRS: [&str; 5] = [
    "/tmp/kafka-logs",
    "/tmp/kraft-combined-logs",
    "/tmp/kraft-broker-logs",
    "/tmp/kraft-controller-logs",
    "/var/lib/kafka/data",
];

/// A node's files as its container shows them.
#[derive(Clone, Copy)]
pub(super) struct Container<'a> {
    pub files: &'a Files,
    pub node: i32,
    pub server: &'a Server<MemoryDisk>,
}

/// Whether another machine's log directory could have this name.
pub(super) fn is_log_root(name: &str) -> bool {
    name.contains("kafka-log") || name.starts_with("kraft-") || ["data", "datas", "logs", "kafka-data"].contains(&name)
}

/// Whether the name is that of a partition's directory, such as `orders-0` or `orders-*`.
pub(super) fn is_partition(name: &str) -> bool {
    let is_number = |number: &str| !number.is_empty() && number.chars().all(|c| c.is_ascii_digit() || c == '*');
    name.rsplit_once('-').is_some_and(|(_, number)| is_number(number))
}

impl<'a> Container<'a> {
    /// Converts a path to the file's name on the node's disk, which is relative to the first log directory. For
    /// example, `/tmp/kafka-logs/orders-0/x.log` becomes `orders-0/x.log`.
    pub(crate) fn resolve(self, path: &str) -> String {
        let path = self.files.absolute(path);
        for root in LOG_DIRS
            .into_iter()
            .chain([self.server.config().metadata_log_dir.as_str()])
        {
            if let Some(below) = path.strip_prefix(root)
                && (below.is_empty() || below.starts_with('/'))
            {
                return below.trim_start_matches('/').to_owned();
            }
        }

        // Other log directories keep their absolute paths.
        let disk = self.server.disk();
        if disk.exists(&path) || disk.list(&path).is_ok_and(|names| !names.is_empty()) {
            return path;
        }

        // The path is from the tutorial author's machine, such as `/home/me/data/orders-0/x.log`. Keep what follows a
        // likely log directory, or what begins with a partition's directory.
        let names: Vec<&str> = path.split('/').collect();
        match names.iter().rposition(|name| is_log_root(name) || is_partition(name)) {
            Some(root) if is_log_root(names[root]) => names[root + 1..].join("/"),
            Some(partition) => names[partition..].join("/"),
            None => path,
        }
    }

    /// The names in a directory; empty for anything else.
    pub(crate) fn list(self, path: &str) -> Vec<String> {
        self.server.disk().list(&self.resolve(path)).unwrap_or_default()
    }

    fn exists(self, path: &str) -> bool {
        !self.list(path).is_empty() || self.server.disk().exists(&self.resolve(path))
    }

    /// The paths that a path with `*` stands for, as the shell expands it.
    pub(crate) fn expand(self, pattern: &str) -> Vec<String> {
        let Some(star) = pattern.find('*') else {
            return if self.exists(pattern) { vec![pattern.to_owned()] } else { Vec::new() };
        };

        // `name` is the first component that has a star. `/tmp/orders-*/x.log` is split into `/tmp/`, `orders-*` and
        // `/x.log`.
        let (directory, rest) = pattern.split_at(pattern[..star].rfind('/').map_or(0, |slash| slash + 1));
        let (name, below) = rest.split_at(rest.find('/').unwrap_or(rest.len()));

        // Partitions are looked up in the log directory, wherever the pattern expects them.
        let entries = self.list(if is_partition(name) { LOG_DIRS[0] } else { directory });
        let glob = Glob::new(name);
        let found = entries.into_iter().filter(|entry| glob.matches(entry));
        found
            .flat_map(|entry| self.expand(&format!("{directory}{entry}{below}")))
            .collect()
    }

    /// A hint that says on which node the path was read. There is none if the command has named a node.
    pub(crate) fn location_hint(self, named_node: Option<i32>, path: &str) -> Option<Message> {
        if named_node.is_some() {
            return None;
        }

        let on_broker = format!("{}/{}", LOG_DIRS[0], self.resolve(path));
        Some(message!("console-read-on-broker", path = on_broker.trim_end_matches('/'), node = self.node))
    }

    pub(crate) fn copy_disk(self) -> DiskCopy<'a> {
        DiskCopy { container: self, disk: self.server.disk().clone() }
    }
}

/// A copy of a node's disk. Opening a file changes a disk's handles, so a command must not read the original.
pub(super) struct DiskCopy<'a> {
    container: Container<'a>,
    pub disk: MemoryDisk,
}

impl DiskCopy<'_> {
    pub(crate) fn size(&mut self, path: &str) -> Option<u64> {
        let file = self.disk.open_existing(&self.container.resolve(path)).ok()?;
        self.disk.len(file).ok()
    }
}

impl dump_log::Files for DiskCopy<'_> {
    fn contents(&mut self, path: &str) -> Result<Slice, DiskError> {
        self.disk
            .contents(&self.container.resolve(path))
            .map_err(|error| match error {
                DiskError::NotFound { .. } => DiskError::NotFound { path: path.to_owned() },
                error => error,
            })
    }
}
