//! What can run in a process of the simulator.

use crate::disk::{DiskError, FileId};
use crate::node::Node;

/// A node together with what outlives it: its configuration and its disk.
///
/// The world owns a machine from the moment it is added. It calls [`Machine::boot`] before every life, the first one
/// too, and feeds inputs through [`Node`] only while the process runs.
pub trait Machine: Node + Clone {
    /// Makes a fresh node over the kept disk. `seed` differs for every process and every life.
    fn boot(&mut self, seed: u64);

    /// fsync: what is written to the file is now flushed.
    fn flush(&mut self, file: FileId) -> Result<(), DiskError>;

    /// Something of the disk is gone.
    fn lose(&mut self, loss: DiskLoss);
}

/// What a disk can lose, all but a single directory while no process runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DiskLoss {
    /// What was written and never flushed. With a number of batches only the last so many of each log: the kernel
    /// happened to have written back all before them.
    Unflushed {
        batches: Option<u32>,
    },
    Everything,
    /// Of a server's log directories the one with this number.
    LogDir(u32),
    /// The last so many unflushed bytes of each log, wherever its batches end.
    Tail {
        bytes: u32,
    },
}
