//! The gauge that shows why a broker delays a consumer's Fetch. It compares the bytes that the broker has for the
//! consumer with `fetch.min.bytes`, and the time that the request has waited with `fetch.max.wait.ms`.
//!
//! The settings and times are read from the request and the response themselves, as the sequence diagram has them.

use super::{Gauge, GaugeKind, Level};
use crate::presentation::history::diagram::{FrameKind, FrameRow, us_between};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::state::node_of;
use crate::presentation::history::status::ProcessStatus;
use crate::presentation::view::scene::clients::is_blocked;
use crate::protocol::wire::frame::without_prefix;
use crate::protocol::wire::messages::fetch::{FetchRequest, FetchResponse};
use crate::protocol::wire::{ApiKey, Records, RequestFrame, decode_response};
use crate::simulator::sim::ProcessId;

/// A Fetch request that has reached a broker, and the response once the broker has sent it.
struct FetchExchange<'a> {
    request: &'a FrameRow,
    response: Option<&'a FrameRow>,
}

/// How far a Fetch has come at the broker.
struct FetchProgress {
    kind: GaugeKind,
    /// The bytes in the response, or those that the broker has so far.
    bytes: u64,
    /// When the broker responded, or the current time if it has not. It is in microseconds since t = 0.
    waited_until_us: i64,
}

/// The gauge of the last Fetch of the experiment's client with this index.
pub(crate) fn fetch_gauge(observer: &Observer<'_>, client: usize) -> Option<Gauge> {
    let exchange = last_fetch(observer, client)?;
    let FetchProgress { kind, bytes, waited_until_us } = progress(observer, client, &exchange)?;
    let arrived_us = exchange.request.end_us;
    let waited_ms = (waited_until_us - arrived_us) / 1000;

    let payload = without_prefix(&observer.snapshot.frame_bytes(exchange.request)?);
    let body: FetchRequest = RequestFrame::new(payload).ok()?.read()?;
    Some(Gauge {
        kind,
        partition: None,
        bytes: vec![Level::new("fetch.min.bytes", bytes.cast_signed(), body.min_bytes)],
        ms: Some(Level::new("fetch.max.wait.ms", waited_ms, body.max_wait_ms)),
    })
}

/// Finds the consumer's last Fetch that has reached a broker.
fn last_fetch<'a>(observer: &Observer<'a>, client: usize) -> Option<FetchExchange<'a>> {
    let diagram = observer.snapshot.diagram;
    // A frame names its two ends by their lanes, which are the columns of the sequence view.
    let lane = diagram.lanes.iter().position(|lane| lane.client == Some(client))?;

    // The user may have rewound the run, so the diagram can also have frames that lie after the snapshot.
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

/// Returns `None` for a Fetch without a response whose consumer no longer runs.
fn progress(observer: &Observer<'_>, client: usize, exchange: &FetchExchange<'_>) -> Option<FetchProgress> {
    let lab = observer.snapshot.lab;
    let broker = observer.snapshot.diagram.lanes.get(exchange.request.to)?.process;
    let unread = unread_bytes(observer, client, broker);

    if let Some(response) = exchange.response {
        let is_in_poll = is_blocked(observer, client);
        return Some(FetchProgress {
            kind: if unread > 0 && !is_in_poll { GaugeKind::UnpolledFetch } else { GaugeKind::CompletedFetch },
            bytes: fetched_bytes(observer, response)?,
            waited_until_us: response.sent_us,
        });
    }

    if observer.client_status(client) != ProcessStatus::Running {
        return None;
    }
    let now_us = us_between(lab.begun()?, lab.world().now());
    Some(FetchProgress { kind: GaugeKind::HeldFetch, bytes: unread, waited_until_us: now_us })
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
        .is_some_and(|isolation| isolation == "read_committed");
    let node = node_of(observer.snapshot.lab, broker);

    let mut bytes = 0;
    for (partition, position) in observer.positions(client) {
        let Some(logs) = observer.logs().partitions.get(&partition) else { continue };
        // The reference replica is usually the leader.
        let log = logs.reference_replica();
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
