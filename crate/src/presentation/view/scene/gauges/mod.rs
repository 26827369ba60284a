//! Gauges, which show how near a client is to the limits that decide what it does next. For example, the gauge of an
//! open batch has two [`Level`]s: its bytes against `batch.size`, and its age against `linger.ms`.
//!
//! A lesson selects gauges by listing their [`Detail`]s. They are drawn in the client's box in the cluster view.

mod commit;
mod fetch;
mod producer;

use serde::Serialize;

pub(super) use self::fetch::fetch_gauge;
pub(super) use self::producer::{batch_gauge, sticky_partition_gauge};
use crate::kafka::client::Timer;
use crate::presentation::history::accumulated::ClientRef;
use crate::presentation::history::observer::Observer;
use crate::protocol::node::{Instant, TopicPartition};
use crate::simulator::experiment::{Detail, Presentation};

/// A client's distance from its limits. The first of the levels that reaches its limit decides what the client does.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct Gauge {
    kind: GaugeKind,
    /// The partition that a `StickyPartition` gauge is about.
    #[serde(skip_serializing_if = "Option::is_none")]
    partition: Option<TopicPartition>,
    /// The levels that compare a size with its limit.
    pub bytes: Vec<Level>,
    /// The level that compares a time with its limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ms: Option<Level>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum GaugeKind {
    /// The producer's batch is still collecting records.
    OpenBatch,
    /// The producer's batch has been sent.
    SentBatch,
    /// The bytes that have gone to the partition for keyless records, since the producer chose it.
    StickyPartition,
    /// The size of the last record that was sent.
    RecordSize,
    /// The broker has not responded to the consumer's last Fetch yet.
    HeldFetch,
    /// The broker has responded to that Fetch.
    CompletedFetch,
    /// The broker has responded, and has more records to read, but the consumer is not in `poll()`.
    UnpolledFetch,
    /// `poll()` commits once the interval has passed.
    AutoCommit,
    /// An automatic commit in `poll()` has covered the last received record.
    CommittedByPoll,
    /// The last received record is committed, and the consumer is closing or closed.
    CommittedByClose,
    /// Automatic commits are off.
    ManualCommit,
}

/// How much of a configured limit is used, such as 300 of the 16384 bytes of `batch.size`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct Level {
    setting: &'static str,
    value: i64,
    limit: i64,
}

impl Level {
    pub(super) fn new(setting: &'static str, value: i64, limit: impl Into<i64>) -> Level {
        // The limit is capped, because `linger.ms` can be too large for a JavaScript number.
        Level { setting, value, limit: limit.into().min(i32::MAX.into()) }
    }

    /// How much of a periodic timer's interval has passed.
    pub(super) fn of_timer(setting: &'static str, Timer { due_ms, interval_ms }: Timer, now: Instant) -> Level {
        let now_ms = (now.0 / 1000).cast_signed();
        let remaining_ms = due_ms.saturating_sub(now_ms).clamp(0, interval_ms);
        let elapsed_ms = interval_ms - remaining_ms;
        Level::new(setting, elapsed_ms.min(i32::MAX.into()), interval_ms)
    }
}

/// The gauges that the lesson shows for the experiment's client with this index.
pub(super) fn shown_gauges(observer: &Observer<'_>, client: usize, presentation: &Presentation) -> Vec<Gauge> {
    let client_ref = ClientRef::Declared(client);
    let gauges = presentation.details.0.iter().filter_map(|detail| match detail {
        Detail::Partitioner => sticky_partition_gauge(observer, client_ref),
        Detail::Batching => batch_gauge(observer, client_ref),
        Detail::SizeLimits => producer::record_size_gauge(observer, client_ref),
        Detail::AutoCommit => commit::commit_gauge(observer, client),
        Detail::FetchWait => fetch_gauge(observer, client),
        _ => None,
    });
    gauges.collect()
}
