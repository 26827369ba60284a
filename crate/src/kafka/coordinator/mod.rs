//! Coordinators: replicated state machines over the partitions of an internal topic.
//!
//! A [`Shard`] holds the state of one partition and turns requests into records and responses. The [`Runtime`] loads a
//! shard on election, runs its timers, and holds each response until its records are committed. Neither knows the
//! broker: appends and responses leave the runtime as data.

mod context;
pub(crate) mod group;
mod partitioning;
mod runtime;
mod shard;
pub(crate) mod share;
mod timers;
pub(crate) mod transaction;

pub(crate) use context::{Context, Environment, client_error};
pub(crate) use partitioning::partition_for;
pub(crate) use runtime::{Output, Runtime};
pub(crate) use shard::{CoordinatorRecord, Producer, RecordPosition, RequestToken, Shard};

/// An error code, with a message for the APIs that carry one.
pub(crate) type ApiError = (crate::protocol::wire::ErrorCode, Option<String>);
