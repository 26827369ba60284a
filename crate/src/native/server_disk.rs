//! Connects a server to its log directories.

use std::path::Path;

use super::file_disk::FileDisk;
use super::logging::LoggedServer;
use super::shell::FlushJob;
use crate::protocol::config::ServerConfig;
use crate::protocol::disk::{DiskError, FileId};

/// Opens and locks the log directories. Only the metadata log's directory is required. The node takes any other failed
/// directory offline by itself.
pub(crate) fn open_disk(config: &ServerConfig) -> Result<FileDisk, DiskError> {
    let mut disk = FileDisk::open(Path::new(&config.metadata_log_dir))?;
    for path in config
        .log_dirs
        .iter()
        .filter(|path| **path != config.metadata_log_dir)
    {
        // Only a lock that another process holds prevents the start.
        if let Err(error @ DiskError::Locked { .. }) = disk.hold(Path::new(path)) {
            return Err(error);
        }
    }
    Ok(disk)
}

pub(crate) fn flush_on_file(node: &LoggedServer<FileDisk>, file: FileId) -> FlushJob {
    Box::new(node.server.disk().flush_job(file))
}
