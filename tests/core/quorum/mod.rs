//! The Raft quorum on memory disks and a simulated network: elections, leader crashes, partitions and diverging logs.
//! Each epoch must have one leader, and no committed record may be lost.

mod cluster;
mod faults;
mod recorded;
mod snapshots;
mod story;
