//! Kafka's command-line tools, without I/O.

pub mod dump_log;
