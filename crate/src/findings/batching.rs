//! Producers that send many requests with one record each.

use super::burst::Burst;
use super::{ClientKey, Context, FindingKind};
use crate::node::{Duration, Note, Observation};
use crate::ordered::BTreeMap;

/// At a lower rate, batching would save little.
const REQUESTS_MIN: usize = 100;
const WINDOW: Duration = Duration::from_ms(10_000);

/// The requests of each producer since its last one with several records.
#[derive(Default)]
pub(super) struct Batching(BTreeMap<ClientKey, Burst>);

impl Batching {
    pub fn observe(&mut self, cx: &mut Context<'_>) {
        let mut batches = cx.event.notes().filter_map(|note| match note {
            Note::Observed(Observation::Batch { client, records, .. }) => Some((*client, records)),
            _ => None,
        });
        let Some((client, records)) = batches.next() else { return };
        let client = (cx.process, client);
        let requests = self.0.entry(client).or_default();
        match (records.as_slice(), batches.next()) {
            ([record], None) if record.is_retry => {}
            ([_], None) => {
                let count = requests.add(cx.event.at, REQUESTS_MIN, WINDOW);
                cx.report(cx.finding(FindingKind::OneRecordPerRequest, Some(client), count));
            }
            _ => *requests = Burst::default(),
        }
    }
}
