//! Producers that send requests with one record each as fast as they can.

use super::burst::Burst;
use super::{ClientKey, Context, FindingKind};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{Duration, Instant, Note, Observation};

/// How many requests within [`WINDOW`] are a finding. At a lower rate, batching would save little.
const REQUESTS_MIN: usize = 100;
const WINDOW: Duration = Duration::from_ms(10_000);

/// The longest gap between a response and the next request that is not a pause. After a longer gap, the producer was
/// waiting for its application and not for the broker, so it is not sending as fast as it can.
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
    /// The id of the batch that the producer sent last.
    last_batch: u64,
    /// When `last_batch` was acknowledged, in simulated time and in milliseconds of the wall clock.
    acknowledged_at: Option<(Instant, i64)>,
}

impl Batching {
    pub(crate) fn observe(&mut self, cx: &mut Context<'_>) {
        self.count_request(cx);

        for note in cx.event.notes() {
            let Note::BatchCompleted { batch, .. } = note else { continue };
            let mut producers = self.0.iter_mut().filter(|(client, _)| client.0 == cx.process);
            if let Some((_, producer)) = producers.find(|(_, producer)| producer.last_batch == *batch) {
                producer.acknowledged_at = Some((cx.event.at, cx.lab.world().clock(cx.process).wall_ms));
            }
        }
    }

    /// Counts the Produce request that this event sends, if it has exactly one record and is not a retry. A request
    /// with several records resets the producer's count.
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
                // Shift this request's bit in, and keep only the bits of the last `REQUESTS_MIN` requests.
                let last_requests_mask = (1 << REQUESTS_MIN) - 1;
                producer.pauses = (producer.pauses << 1 | u128::from(follows_pause)) & last_requests_mask;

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
