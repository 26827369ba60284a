//! Gauges, which show how near a client is to the limits that decide what it does next. For example, the gauge of an
//! open batch has two *levels*: its bytes against `batch.size`, and its age against `linger.ms`.

use serde::Serialize;

use super::clients::is_blocked;
use crate::client::Timer;
use crate::config::topic_key;
use crate::experiment::{Detail, Presentation};
use crate::history::accumulated::{Send, Sender};
use crate::history::observer::Observer;
use crate::history::state::{node_of, servers};
use crate::history::status::Status;
use crate::history::story::{FrameKind, FrameRow, since};
use crate::node::{Instant, TopicPartition};
use crate::record::Compression;
use crate::sim::ProcessId;
use crate::wire::frame::without_prefix;
use crate::wire::messages::fetch::{FetchRequest, FetchResponse};
use crate::wire::{ApiKey, Records, RequestFrame, decode_response};

/// A client's distance from its limits. The first of the levels that reaches its limit decides what the client does.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct Gauge {
    kind: GaugeKind,
    /// The sticky partition.
    #[serde(skip_serializing_if = "Option::is_none")]
    partition: Option<TopicPartition>,
    pub bytes: Vec<Level>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ms: Option<Level>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum GaugeKind {
    OpenBatch,
    SentBatch,
    StickyPartition,
    /// The size of the last record that was sent.
    RecordSize,
    HeldFetch,
    CompletedFetch,
    /// There are records to read, but the consumer is not in `poll()`.
    UnpolledFetch,
    /// `poll()` commits once the interval has passed.
    AutoCommit,
    CommittedByPoll,
    CommittedByClose,
    ManualCommit,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct Level {
    setting: &'static str,
    value: i64,
    limit: i64,
}

pub(super) fn level(setting: &'static str, value: i64, limit: impl Into<i64>) -> Level {
    // The limit is capped, because `linger.ms` can be too large for a JavaScript number.
    Level { setting, value, limit: limit.into().min(i32::MAX.into()) }
}

pub(super) fn of(observer: &Observer<'_>, client: usize, presentation: &Presentation) -> Vec<Gauge> {
    let shown = presentation.details.0.iter().filter_map(|detail| match detail {
        Detail::Partitioner | Detail::Batching | Detail::SizeLimits => {
            of_producer(observer, Sender::Client(client), *detail)
        }
        Detail::AutoCommit => commit(observer, client),
        Detail::FetchWait => fetch(observer, client),
        _ => None,
    });
    shown.collect()
}

/// The level of a timer: how much of its interval has passed.
pub(super) fn elapsed(setting: &'static str, Timer { due_ms, interval_ms }: Timer, now: Instant) -> Level {
    let left_ms = due_ms
        .saturating_sub((now.0 / 1000).cast_signed())
        .clamp(0, interval_ms);
    level(setting, (interval_ms - left_ms).min(i32::MAX.into()), interval_ms)
}

/// Who commits the consumer's offsets, and when.
fn commit(observer: &Observer<'_>, client: usize) -> Option<Gauge> {
    let consumer = observer.running(Sender::Client(client))?.consumer_state()?;
    let history = observer.history.clients.get(client)?;
    let now = observer.snapshot.lab.world().now();

    let last = history
        .records
        .received
        .last()
        .filter(|record| record.restarts == history.restarts);
    let mut offsets = observer.group_of(client)?.offsets.iter();
    let is_last_record_committed = last.is_some_and(|last| {
        offsets.any(|offset| offset.partition == last.partition && offset.committed > Some(last.offset))
    });

    let interval = consumer
        .auto_commit
        .map(|timer| elapsed("auto.commit.interval.ms", timer, now));
    let (kind, ms) = match interval {
        None => (GaugeKind::ManualCommit, None),
        Some(level) if !is_last_record_committed => (GaugeKind::AutoCommit, Some(level)),
        Some(_) if history.is_closing() => (GaugeKind::CommittedByClose, None),
        Some(level) => (GaugeKind::CommittedByPoll, Some(Level { value: level.limit, ..level })),
    };
    Some(Gauge { kind, partition: None, bytes: Vec::new(), ms })
}

/// A producer's gauge of the sticky partition, of batching or of size limits, as `detail` selects.
pub(super) fn of_producer(observer: &Observer<'_>, sender: Sender, detail: Detail) -> Option<Gauge> {
    let lab = observer.snapshot.lab;
    let send = observer
        .history
        .sends
        .recent()
        .iter()
        .rfind(|send| send.sender == Some(sender))?;

    // Unlike `running`, `running_client` also finds a producer that has closed, whose last batch a lesson still shows.
    let client =
        if let Sender::Client(client) = sender { lab.running_client(client) } else { observer.running(sender) };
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
fn topic_size_level(observer: &Observer<'_>, send: &Send) -> Option<Level> {
    let topic = &send.partition.as_ref()?.topic;
    let mut servers = servers(observer.snapshot.lab);
    let configs = servers.find_map(|(_, server)| Some(server.metadata()?.topic_configs(topic, server.config())))?;
    Some(level("max.message.bytes", send.bytes as i64, configs.get(topic_key!("max.message.bytes" as i32))))
}

/// The gauge of the consumer's last Fetch that has reached a broker.
pub(super) fn fetch(observer: &Observer<'_>, client: usize) -> Option<Gauge> {
    let snapshot = observer.snapshot;
    let lab = snapshot.lab;
    let story = snapshot.story;
    let lane = story.lanes.iter().position(|lane| lane.client == Some(client))?;

    let has_arrived = |frame: &FrameRow| frame.delivered_in().is_some_and(|event| event < snapshot.ordinal);
    let fetches = || {
        let frames = story.frames.iter().rev();
        frames.filter(|frame| frame.event < snapshot.ordinal && ApiKey(frame.api_key) == ApiKey::FETCH)
    };
    let request =
        fetches().find(|frame| frame.kind == FrameKind::Request && frame.from == lane && has_arrived(frame))?;
    let response = fetches()
        .take_while(|frame| frame.event > request.event)
        .find(|frame| {
            frame.kind == FrameKind::Response
                && (frame.conn, frame.correlation_id) == (request.conn, request.correlation_id)
        });

    let unread = unread_bytes(observer, client, story.lanes.get(request.to)?.process);
    let (kind, bytes, until_us) = match response {
        None if observer.client_status(client) != Status::Running => return None,
        None => (GaugeKind::HeldFetch, unread, since(lab.begun()?, lab.world().now())),
        Some(frame) => {
            let is_unpolled = unread > 0 && !is_blocked(observer, client);
            let kind = if is_unpolled { GaugeKind::UnpolledFetch } else { GaugeKind::CompletedFetch };
            (kind, fetched_bytes(observer, frame)?, frame.sent)
        }
    };

    let payload = without_prefix(&snapshot.frame_bytes(request)?);
    let body: FetchRequest = RequestFrame::new(payload).ok()?.read()?;
    Some(Gauge {
        kind,
        partition: None,
        bytes: vec![level("fetch.min.bytes", bytes.cast_signed(), body.min_bytes)],
        ms: Some(level("fetch.max.wait.ms", (until_us - request.end) / 1000, body.max_wait_ms)),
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
    let in_partition = |(partition, position): (TopicPartition, i64)| {
        let log = observer.logs().partitions.get(&partition)?.reference();
        let end = if is_read_committed { log.last_stable_offset() } else { log.high_watermark };
        let batches = log
            .batches
            .iter()
            .filter(|batch| (position..end).contains(&batch.last_offset()));
        let bytes: u64 = batches.map(|batch| batch.size_in_bytes()).sum();
        (node_of(observer.snapshot.lab, broker) == Some(log.node)).then_some(bytes)
    };
    observer.positions(client).into_iter().filter_map(in_partition).sum()
}
