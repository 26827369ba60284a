//! Gauges, which show how near a client is to the limits that decide what it does next. For example, the gauge of an
//! open batch has two *levels*: its bytes against `batch.size`, and its age against `linger.ms`.
//!
//! A lesson selects its gauges by listing their [`Detail`]s. They are drawn on the client's *card*, which is its box in
//! the cluster view.

use serde::Serialize;

use super::clients::is_blocked;
use crate::kafka::client::Timer;
use crate::presentation::history::accumulated::{ClientRef, TrackedSend};
use crate::presentation::history::diagram::{FrameKind, FrameRow, us_between};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::state::{node_of, servers};
use crate::presentation::history::status::ProcessStatus;
use crate::protocol::config::topic_key;
use crate::protocol::node::{Instant, TopicPartition};
use crate::protocol::record::Compression;
use crate::protocol::wire::frame::without_prefix;
use crate::protocol::wire::messages::fetch::{FetchRequest, FetchResponse};
use crate::protocol::wire::{ApiKey, Records, RequestFrame, decode_response};
use crate::simulator::experiment::{Detail, Presentation};
use crate::simulator::sim::ProcessId;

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

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct Level {
    setting: &'static str,
    value: i64,
    limit: i64,
}

/// A level that has reached `value`, of the `limit` that the setting with this name gives.
pub(super) fn level(setting: &'static str, value: i64, limit: impl Into<i64>) -> Level {
    // The limit is capped, because `linger.ms` can be too large for a JavaScript number.
    Level { setting, value, limit: limit.into().min(i32::MAX.into()) }
}

/// The gauges that the lesson shows on a client's card.
pub(super) fn of(observer: &Observer<'_>, client: usize, presentation: &Presentation) -> Vec<Gauge> {
    let shown = presentation.details.0.iter().filter_map(|detail| match detail {
        Detail::Partitioner | Detail::Batching | Detail::SizeLimits => {
            of_producer(observer, ClientRef::Declared(client), *detail)
        }
        Detail::AutoCommit => commit(observer, client),
        Detail::FetchWait => fetch(observer, client),
        _ => None,
    });
    shown.collect()
}

/// The level of a timer: how much of its interval has passed.
pub(super) fn elapsed(setting: &'static str, Timer { due_ms, interval_ms }: Timer, now: Instant) -> Level {
    let now_ms = (now.0 / 1000).cast_signed();
    let remaining_ms = due_ms.saturating_sub(now_ms).clamp(0, interval_ms);
    let elapsed_ms = interval_ms - remaining_ms;
    level(setting, elapsed_ms.min(i32::MAX.into()), interval_ms)
}

/// Who commits the consumer's offsets, and when.
fn commit(observer: &Observer<'_>, client: usize) -> Option<Gauge> {
    let consumer = observer
        .running_client(ClientRef::Declared(client))?
        .consumer_state()?;
    let history = observer.history.clients.get(client)?;
    let now = observer.snapshot.lab.world().now();

    // A record from before the consumer's last restart does not count.
    let last_record = history
        .records
        .received
        .last()
        .filter(|record| record.restarts == history.restarts);
    let mut offsets = observer.group_of(client)?.offsets.iter();
    let is_last_record_committed = last_record.is_some_and(|record| {
        offsets.any(|offset| offset.partition == record.partition && offset.committed > Some(record.offset))
    });

    let auto_commit_timer = consumer
        .auto_commit
        .map(|timer| elapsed("auto.commit.interval.ms", timer, now));
    let (kind, ms) = match auto_commit_timer {
        None => (GaugeKind::ManualCommit, None),
        Some(timer) if !is_last_record_committed => (GaugeKind::AutoCommit, Some(timer)),
        Some(_) if history.is_closing() => (GaugeKind::CommittedByClose, None),
        // The timer is drawn full, because its expiry has caused the commit.
        Some(timer) => (GaugeKind::CommittedByPoll, Some(Level { value: timer.limit, ..timer })),
    };
    Some(Gauge { kind, partition: None, bytes: Vec::new(), ms })
}

/// A producer's gauge of the sticky partition, of batching or of size limits, as `detail` selects. It is about the
/// producer's last send.
pub(super) fn of_producer(observer: &Observer<'_>, sender: ClientRef, detail: Detail) -> Option<Gauge> {
    let lab = observer.snapshot.lab;
    let send = observer
        .history
        .sends
        .retained()
        .iter()
        .rfind(|send| send.sender == Some(sender))?;

    // Unlike `running`, `running_client` also finds a producer that has closed, whose last batch a lesson still shows.
    let client = if let ClientRef::Declared(client) = sender {
        lab.running_client(client)
    } else {
        observer.running_client(sender)
    };
    let producer = client?.producer_state(&send.topic, lab.world().now())?;
    let config = producer.config;
    let of_batch_size = |bytes: u64| vec![level("batch.size", bytes.cast_signed(), config.batch_size)];

    match detail {
        Detail::Partitioner => producer.sticky.map(|(partition, bytes)| Gauge {
            kind: GaugeKind::StickyPartition,
            partition: Some(TopicPartition { topic: send.topic.clone(), partition }),
            bytes: of_batch_size(bytes),
            ms: None,
        }),
        Detail::Batching => producer.batch.map(|batch| Gauge {
            kind: if batch.is_sent { GaugeKind::SentBatch } else { GaugeKind::OpenBatch },
            partition: None,
            bytes: of_batch_size(batch.bytes),
            ms: Some(level("linger.ms", batch.age_ms, config.linger_ms)),
        }),
        // The remaining detail is `SizeLimits`.
        _ => {
            let mut bytes = vec![level("max.request.size", send.bytes as i64, config.max_request_size)];
            // The topic's limit applies to the compressed size, so it is comparable only without compression.
            if config.compression == Compression::NONE {
                bytes.extend(topic_size_level(observer, send));
            }
            Some(Gauge { kind: GaugeKind::RecordSize, partition: None, bytes, ms: None })
        }
    }
}

/// The level of a record's size against its topic's limit, once the record has reached a batch.
fn topic_size_level(observer: &Observer<'_>, send: &TrackedSend) -> Option<Level> {
    let topic = &send.partition.as_ref()?.topic;
    let mut servers = servers(observer.snapshot.lab);
    let configs = servers.find_map(|(_, server)| Some(server.metadata()?.topic_configs(topic, server.config())))?;
    Some(level("max.message.bytes", send.bytes as i64, configs.get(topic_key!("max.message.bytes" as i32))))
}

/// A Fetch request that has reached a broker, and the response once the broker has sent it.
struct FetchExchange<'a> {
    request: &'a FrameRow,
    response: Option<&'a FrameRow>,
}

/// Finds the consumer's last Fetch that has reached a broker.
fn last_fetch<'a>(observer: &Observer<'a>, client: usize) -> Option<FetchExchange<'a>> {
    let diagram = observer.snapshot.diagram;
    // A frame names its two ends by their lanes, which are the columns of the sequence view.
    let lane = diagram.lanes.iter().position(|lane| lane.client == Some(client))?;

    // The diagram also has the frames after the scene's event. `ordinal` is the number of events so far.
    let has_happened = |event: u64| event < observer.snapshot.event_count;
    let newest_first = || {
        let frames = diagram.frames.iter().rev();
        frames.filter(|frame| has_happened(frame.sent_in) && ApiKey(frame.api_key) == ApiKey::FETCH)
    };

    let request = newest_first().find(|frame| {
        frame.kind == FrameKind::Request && frame.from == lane && frame.delivered_in().is_some_and(has_happened)
    })?;
    let mut after_request = newest_first().take_while(|frame| frame.sent_in > request.sent_in);
    let response = after_request.find(|frame| {
        frame.kind == FrameKind::Response
            && frame.conn == request.conn
            && frame.correlation_id == request.correlation_id
    });
    Some(FetchExchange { request, response })
}

/// The gauge of the consumer's last Fetch: the bytes that the broker has for it against `fetch.min.bytes`, and the time
/// that it has waited there against `fetch.max.wait.ms`.
pub(super) fn fetch(observer: &Observer<'_>, client: usize) -> Option<Gauge> {
    let snapshot = observer.snapshot;
    let lab = snapshot.lab;
    let FetchExchange { request, response } = last_fetch(observer, client)?;
    let broker = snapshot.diagram.lanes.get(request.to)?.process;
    let unread = unread_bytes(observer, client, broker);

    let kind;
    let bytes;
    let waited_until_us;
    if let Some(response) = response {
        let is_unpolled = unread > 0 && !is_blocked(observer, client);
        kind = if is_unpolled { GaugeKind::UnpolledFetch } else { GaugeKind::CompletedFetch };
        bytes = fetched_bytes(observer, response)?;
        waited_until_us = response.sent_us;
    } else if observer.client_status(client) == ProcessStatus::Running {
        kind = GaugeKind::HeldFetch;
        bytes = unread;
        waited_until_us = us_between(lab.begun()?, lab.world().now());
    } else {
        return None;
    }

    let arrived_us = request.end_us;
    let waited_ms = (waited_until_us - arrived_us) / 1000;
    let payload = without_prefix(&snapshot.frame_bytes(request)?);
    let body: FetchRequest = RequestFrame::new(payload).ok()?.read()?;
    Some(Gauge {
        kind,
        partition: None,
        bytes: vec![level("fetch.min.bytes", bytes.cast_signed(), body.min_bytes)],
        ms: Some(level("fetch.max.wait.ms", waited_ms, body.max_wait_ms)),
    })
}

/// The size of the records in a Fetch response.
fn fetched_bytes(observer: &Observer<'_>, response: &FrameRow) -> Option<u64> {
    let payload = without_prefix(&observer.snapshot.frame_bytes(response)?);
    let (_, body) = decode_response::<FetchResponse>(&payload, response.api_version).ok()?;
    let partitions = body.responses.iter().flat_map(|topic| &topic.partitions);
    Some(
        partitions
            .flat_map(|partition| &partition.records)
            .map(Records::size_in_bytes)
            .sum(),
    )
}

/// The size of the batches that the consumer can read next in the partitions that this broker leads.
fn unread_bytes(observer: &Observer<'_>, client: usize, broker: ProcessId) -> u64 {
    let is_read_committed = observer
        .config(client)
        .get("isolation.level")
        .is_some_and(|level| level == "read_committed");
    let node = node_of(observer.snapshot.lab, broker);

    let mut bytes = 0;
    for (partition, position) in observer.positions(client) {
        // A partition's reference log is usually its leader's.
        let Some(log) = observer
            .logs()
            .partitions
            .get(&partition)
            .map(|log| log.reference_replica())
        else {
            continue;
        };
        if node != Some(log.node) {
            continue;
        }

        let end = if is_read_committed { log.last_stable_offset() } else { log.high_watermark };
        for batch in &log.batches {
            if (position..end).contains(&batch.last_offset()) {
                bytes += batch.size_in_bytes();
            }
        }
    }
    bytes
}
