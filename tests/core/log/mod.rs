//! The log layer: disks, segments, compression and recovery.

mod behaviour;
mod compression;
mod disks;
mod segments;
mod torn_tails;
mod transactions;
