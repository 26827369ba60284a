//! Helpers shared by the `core`, `simulation` and `native` test binaries.

#![allow(dead_code)] // Each binary uses a subset.

mod binary;
pub mod kafka_directories;
pub mod scenario;
pub mod shell;
pub mod thirty_records;

#[allow(unused_imports)]
pub use binary::binary;
