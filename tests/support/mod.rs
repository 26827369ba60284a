//! Helpers shared by the `core`, `simulation` and `native` test binaries.

#![allow(dead_code)] // Each binary uses a subset.

pub mod kafka_directories;
pub mod shell;
pub mod story;
pub mod thirty_records;
