//! The log layer: disks, segments, compression, retention, compaction and recovery.

mod behaviour;
mod compaction;
mod compression;
mod disks;
mod file_disk;
mod large_indexes;
mod partition;
mod power_cuts;
mod recovery_cases;
mod retention;
mod segments;
mod torn_tails;
mod transactions;
