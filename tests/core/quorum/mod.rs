//! Several quorums over memory disks and a small network: elections, dead leaders, cut links, logs that part, and in
//! all of it one leader an epoch and no committed record lost.

mod cluster;
mod faults;
mod recorded;
mod snapshots;
mod story;
