//! Producers that send requests with one record each as fast as they can.

use super::burst::Burst;
use super::{ClientKey, Context, FindingKind};
use crate::node::{Duration, Instant, Note, Observation};
use crate::ordered::BTreeMap;

/// How many requests within [`WINDOW`] are a finding. At a lower rate, batching would save little.
const REQUESTS_MIN: usize = 100;
const WINDOW: Duration = Duration::from_ms(10_000);

/// A request that follows the last response any later was waiting for the application, not for the broker.
const PAUSE_MAX: Duration = Duration::from_ms(3);
/// How many of the last [`REQUESTS_MIN`] requests may follow a pause, because a busy machine causes pauses too.
const PAUSES_MAX: u32 = 33;

#[derive(Default)]
pub(super) struct Batching(BTreeMap<ClientKey, Producer>);

/// A producer's requests since its last request with several records.
#[derive(Default)]
struct Producer {
    requests: Burst,
    /// A bit for each of the last requests, which is set if it followed a pause.
    pauses: u128,
    last_batch: u64,
    /// When `last_batch` was acknowledged, in simulated time and in milliseconds of the wall clock.
    acknowledged_at: Option<(Instant, i64)>,
}

impl Batching {
    pub fn observe(&mut self, cx: &mut Context<'_>) {
        self.count_request(cx);

        for note in cx.event.notes() {
            let Note::BatchCompleted { batch, .. } = note else { continue };
            let mut producers = self.0.iter_mut().filter(|(client, _)| client.0 == cx.process);
            if let Some((_, producer)) = producers.find(|(_, producer)| producer.last_batch == *batch) {
                producer.acknowledged_at = Some((cx.event.at, cx.lab.world().clock(cx.process).wall_ms));
            }
        }
    }

    fn count_request(&mut self, cx: &mut Context<'_>) {
        let mut batches = cx.event.notes().filter_map(|note| match note {
            Note::Observed(Observation::Batch { client, batch, records, .. }) => Some((*client, *batch, records)),
            _ => None,
        });
        let Some((client, batch, records)) = batches.next() else { return };

        let client = (cx.process, client);
        let producer = self.0.entry(client).or_default();

        match (records.as_slice(), batches.next()) {
            ([record], None) if record.is_retry => {}
            ([record], None) => {
                // The timestamp shows when `send` was called, before `linger.ms` delayed the request.
                let follows_pause = producer.acknowledged_at.is_some_and(|(at, wall_ms)| {
                    cx.event.at.since(at) > PAUSE_MAX && record.timestamp.abs_diff(wall_ms) >= PAUSE_MAX.as_ms()
                });
                producer.pauses = (producer.pauses << 1 | u128::from(follows_pause)) & ((1 << REQUESTS_MIN) - 1);

                let count = producer.requests.add(cx.event.at, REQUESTS_MIN, WINDOW);
                if producer.pauses.count_ones() <= PAUSES_MAX {
                    cx.report(cx.finding(FindingKind::OneRecordPerRequest, Some(client), count));
                }
            }
            _ => *producer = Producer::default(),
        }

        producer.last_batch = batch;
        producer.acknowledged_at = None;
    }
}
