//! Records that a broker has rejected, and that no client has sent again, to any topic.
//!
//! A rejected record is remembered by its *payload*, which is the hash of its key and value. It is reported when its
//! producer can no longer be retrying it. If a record with that payload is sent later, the rejected one is forgotten,
//! and is withdrawn from the finding.

use super::{ClientKey, Context, Finding, FindingKind};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{Duration, Instant, Note, Observation, ObservedRecord, TopicPartition};
use crate::protocol::wire::ErrorCode;

/// The most rejected records that are tracked.
const RECORDS_MAX: usize = 32_768;
/// The Java producer's default `delivery.timeout.ms`.
const RETRIES_END_AFTER: Duration = Duration::from_ms(120_000);
/// The errors that do not count as rejections, because the records may be in the log all the same.
const NO_REJECTIONS: [ErrorCode; 3] =
    [ErrorCode::REQUEST_TIMED_OUT, ErrorCode::NOT_ENOUGH_REPLICAS_AFTER_APPEND, ErrorCode::DUPLICATE_SEQUENCE_NUMBER];

#[derive(Default)]
pub(super) struct Rejections {
    by_key: BTreeMap<RejectionKey, Rejected>,
}

/// What the records of one finding have in common.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct RejectionKey {
    client: ClientKey,
    partition: TopicPartition,
    error_code: i16,
}

/// The rejected records with one [`RejectionKey`].
struct Rejected {
    /// The finding. Its `count` is the number of records that have been reported so far.
    finding: Finding,
    /// The number of rejected records with each payload.
    payloads: BTreeMap<u64, u32>,
    /// When the producer will have stopped retrying, so that the records are reported. `None` if all are reported.
    due: Option<Instant>,
}

impl Rejections {
    /// Handles a batch that is sent or rejected. The `Option` only lets `?` return early.
    pub(crate) fn observe(&mut self, cx: &mut Context<'_>, note: &Note) -> Option<()> {
        match note {
            Note::Observed(Observation::Batch { records, .. }) => {
                for rejected in self.by_key.values_mut() {
                    rejected.forget_resent(cx, records);
                }
                self.by_key.retain(|_, rejected| !rejected.payloads.is_empty());
            }
            Note::Observed(Observation::Rejected { client, partition, error_code, is_retriable, payloads }) => {
                if NO_REJECTIONS.contains(&ErrorCode(*error_code)) {
                    return None;
                }
                // A transaction with a rejected batch cannot commit, so its application notices.
                let producer = cx.lab.real_client(cx.process, *client)?;
                if producer.transactional_id.is_some() {
                    return None;
                }

                let client = (cx.process, *client);
                let key = RejectionKey { client, partition: partition.clone(), error_code: *error_code };
                let due = if *is_retriable { cx.event.at + RETRIES_END_AFTER } else { cx.event.at };
                self.add(cx, key, payloads, due);
            }
            _ => {}
        }

        Some(())
    }

    /// Remembers rejected records, to report them at `due`. Past [`RECORDS_MAX`], the findings are incomplete instead.
    fn add(&mut self, cx: &mut Context<'_>, key: RejectionKey, payloads: &[u64], due: Instant) {
        let tracked_count: usize = self.by_key.values().map(|rejected| rejected.payloads.len()).sum();
        if tracked_count > RECORDS_MAX {
            cx.report_incomplete();
            return;
        }

        let rejected = self.by_key.entry(key.clone()).or_insert_with(|| Rejected {
            finding: Finding {
                partition: Some(key.partition),
                error: Some(ErrorCode(key.error_code).name().to_owned()),
                ..cx.finding(FindingKind::Rejected, Some(key.client), 0)
            },
            payloads: BTreeMap::new(),
            due: None,
        });
        for payload in payloads {
            *rejected.payloads.entry(*payload).or_default() += 1;
        }
        rejected.due = Some(due);
    }

    pub(crate) fn report_due(&mut self, cx: &mut Context<'_>) {
        for (key, rejected) in &mut self.by_key {
            if cx.take_if_due(&mut rejected.due, key.client) {
                let total = rejected.payloads.values().sum();
                let unreported = total - rejected.finding.count;
                rejected.finding.count = total;
                cx.report(Finding { count: unreported, ..rejected.finding.clone() });
            }
        }
    }
}

impl Rejected {
    /// Forgets the records that are being sent again, and withdraws them from the finding.
    fn forget_resent(&mut self, cx: &mut Context<'_>, records: &[ObservedRecord]) {
        let mut resent = 0;
        for record in records {
            resent += self.payloads.remove(&record.payload).unwrap_or(0);
        }

        let count = self.finding.count.min(resent);
        if count > 0 {
            self.finding.count -= count;
            cx.withdraw(&Finding { count, ..self.finding.clone() });
        }
    }
}
