//! The disk of `--memory`, which rejects producers' records above `steplog.memory.max.bytes`.
//!
//! No write fails: a full disk would end the node, and it must go on committing offsets and deleting topics.

use bytes::Bytes;

use crate::config::{BrokerConfigs, broker_key};
use crate::disk::{Disk, DiskError, FileId, MemoryDisk, Slice};

/// The `--memory-limit` option.
#[derive(Debug, Clone, Copy, clap::Args)]
#[group(id = "memory_options")]
pub(super) struct Options {
    /// With --memory: reject records once a broker holds this much, e.g. 200M or 4G [default: 1G]
    #[arg(long, value_name = "SIZE", value_parser = parse_size, requires = "memory")]
    memory_limit: Option<i64>,
}

impl Options {
    /// The option as `KEY=VALUE`.
    pub fn setting(self) -> Option<String> {
        self.memory_limit.map(|bytes| format!("steplog.memory.max.bytes={bytes}"))
    }
}

fn parse_size(text: &str) -> Result<i64, String> {
    let (number, unit) = text.split_at(text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len()));
    let shift = match unit.trim().to_ascii_uppercase().as_str() {
        "" | "B" => Some(0),
        "K" | "KB" | "KIB" => Some(10),
        "M" | "MB" | "MIB" => Some(20),
        "G" | "GB" | "GIB" => Some(30),
        _ => None,
    };
    let bytes = shift.and_then(|shift| number.parse::<i64>().ok()?.checked_mul(1 << shift));
    bytes.ok_or_else(|| "expected a whole number of bytes, or of K, M or G, e.g. 512M".to_owned())
}

#[derive(Debug, Default)]
pub(super) struct LimitedMemoryDisk {
    disk: MemoryDisk,
    limit: Option<u64>,
    /// At least the bytes in all files. Counting them exactly visits every file, so it is done only at the limit.
    upper_bound: u64,
    may_have_shrunk: bool,
}

impl LimitedMemoryDisk {
    /// The limit that a configuration sets.
    pub fn limit_in(configs: BrokerConfigs<'_>) -> Option<u64> {
        configs.get(broker_key!("steplog.memory.max.bytes" as i64)).try_into().ok()
    }

    pub fn set_limit(&mut self, limit: Option<u64>) {
        self.limit = limit;
    }

    fn growing(&mut self, bytes: usize) -> &mut MemoryDisk {
        self.upper_bound += bytes as u64;
        &mut self.disk
    }

    fn shrinking(&mut self) -> &mut MemoryDisk {
        self.may_have_shrunk = true;
        &mut self.disk
    }
}

impl Disk for LimitedMemoryDisk {
    fn reason_to_reject_records(&mut self) -> Option<String> {
        let limit = self.limit.filter(|limit| self.upper_bound >= *limit)?;
        if std::mem::take(&mut self.may_have_shrunk) {
            self.upper_bound = self.disk.usage().1;
        }
        (self.upper_bound >= limit).then(|| {
            format!(
                "The broker keeps its data in memory and has reached steplog.memory.max.bytes={limit}. Delete a topic, \
                 lower its retention, or raise the limit."
            )
        })
    }

    fn open(&mut self, path: &str, create: bool) -> Result<FileId, DiskError> {
        self.disk.open(path, create)
    }

    fn len(&self, file: FileId) -> Result<u64, DiskError> {
        self.disk.len(file)
    }

    fn append(&mut self, file: FileId, parts: &[&[u8]]) -> Result<(), DiskError> {
        self.growing(parts.iter().map(|part| part.len()).sum()).append(file, parts)
    }

    fn write_at(&mut self, file: FileId, position: u64, bytes: &[u8]) -> Result<(), DiskError> {
        self.growing(bytes.len()).write_at(file, position, bytes)
    }

    fn read(&self, file: FileId, position: u64, len: u64) -> Result<Bytes, DiskError> {
        self.disk.read(file, position, len)
    }

    fn slice(&self, file: FileId, position: u64, len: u64) -> Result<Slice, DiskError> {
        self.disk.slice(file, position, len)
    }

    fn set_len(&mut self, file: FileId, len: u64) -> Result<(), DiskError> {
        self.shrinking().set_len(file, len)
    }

    fn flush(&mut self, file: FileId) -> Result<(), DiskError> {
        self.disk.flush(file)
    }

    fn flush_directory(&mut self, directory: &str) -> Result<(), DiskError> {
        self.disk.flush_directory(directory)
    }

    fn list(&self, directory: &str) -> Result<Vec<String>, DiskError> {
        self.disk.list(directory)
    }

    fn exists(&self, path: &str) -> bool {
        self.disk.exists(path)
    }

    fn remove(&mut self, path: &str) -> Result<(), DiskError> {
        self.shrinking().remove(path)
    }

    fn rename(&mut self, from: &str, to: &str) -> Result<(), DiskError> {
        self.shrinking().rename(from, to)
    }

    fn replace(&mut self, path: &str, bytes: &[u8]) -> Result<(), DiskError> {
        self.may_have_shrunk = true;
        self.growing(bytes.len()).replace(path, bytes)
    }

    fn close(&mut self, file: FileId) {
        self.shrinking().close(file);
    }
}
