//! The interface between the simulator and the node in a simulated process.

use crate::protocol::disk::{DiskError, FileId};
use crate::protocol::node::{ConnId, Node};

/// A node together with the state that survives a restart: its configuration and its disk.
///
/// The world owns the machine. It calls [`Machine::boot`] before every run of the process, including the first, and
/// delivers inputs through [`Node`] only while the process is running.
pub trait Machine: Node + Clone {
    /// Creates a new node on the existing disk. `seed` differs for every process and every run.
    fn boot(&mut self, seed: u64);

    /// Makes the data written to the file durable (fsync).
    fn flush(&mut self, file: FileId) -> Result<(), DiskError>;

    /// Applies a disk fault.
    fn lose(&mut self, loss: DiskLoss);

    /// Makes a broker respond to a request that is about to arrive with this error, instead of handling it.
    fn inject_error(&mut self, _conn: ConnId, _correlation_id: i32, _error_code: i16) {}
}

/// A disk fault. All variants except `LogDir` are applied while the process is down.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DiskLoss {
    /// Loses unflushed data. With `batches`, each log loses at most that many trailing batches, as if the kernel had
    /// written back the earlier ones.
    Unflushed {
        batches: Option<u32>,
    },
    Everything,
    /// Fails the log directory with this index.
    LogDir(u32),
    /// Loses up to `bytes` unflushed bytes from the end of each log, regardless of batch boundaries.
    Tail {
        bytes: u32,
    },
}
