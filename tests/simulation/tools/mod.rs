//! Kafka's command-line tools against simulated brokers.

mod cluster;
mod failures;
mod kcat;
mod recorded;
