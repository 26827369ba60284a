//! Records that a broker has rejected, and that no client has sent again, to any topic.

use super::{ClientKey, Context, Finding, FindingKind};
use crate::node::{Duration, Instant, Note, Observation, ObservedRecord, TopicPartition};
use crate::ordered::BTreeMap;
use crate::wire::ErrorCode;

/// The most rejected records that are tracked.
const RECORDS_MAX: usize = 32_768;
/// The Java producer's default `delivery.timeout.ms`.
const RETRIES_END_AFTER: Duration = Duration::from_ms(120_000);
/// The errors that do not count as rejections, because the records may be in the log all the same.
const NO_REJECTIONS: [ErrorCode; 3] =
    [ErrorCode::REQUEST_TIMED_OUT, ErrorCode::NOT_ENOUGH_REPLICAS_AFTER_APPEND, ErrorCode::DUPLICATE_SEQUENCE_NUMBER];

/// The rejected records, by client, partition and error code.
#[derive(Default)]
pub(super) struct Rejections(BTreeMap<(ClientKey, TopicPartition, i16), Rejected>);

struct Rejected {
    /// The finding, whose count is how many of the records are reported.
    finding: Finding,
    /// The number of rejected records, by the hash of their key and value.
    payloads: BTreeMap<u64, u32>,
    /// When the producer will have stopped retrying, so that the records are reported. `None` if all are reported.
    due: Option<Instant>,
}

impl Rejections {
    pub fn observe(&mut self, cx: &mut Context<'_>, note: &Note) -> Option<()> {
        match note {
            Note::Observed(Observation::Batch { records, .. }) => {
                for rejected in self.0.values_mut() {
                    rejected.forget_resent(cx, records);
                }
                self.0.retain(|_, rejected| !rejected.payloads.is_empty());
            }
            Note::Observed(Observation::Rejected { client, partition, error_code, is_retriable, payloads }) => {
                let error = ErrorCode(*error_code);
                let client_number = *client;
                let client = (cx.process, client_number);
                if NO_REJECTIONS.contains(&error) {
                    return None;
                }
                // A transaction with a rejected batch cannot commit, so its application notices.
                let producer = cx.lab.real_client(cx.process, client_number)?;
                if producer.transactional_id.is_some() {
                    return None;
                }

                if self.0.values().map(|rejected| rejected.payloads.len()).sum::<usize>() > RECORDS_MAX {
                    cx.report_incomplete();
                    return None;
                }

                let rejected = self
                    .0
                    .entry((client, partition.clone(), error.0))
                    .or_insert_with(|| Rejected {
                        finding: Finding {
                            partition: Some(partition.clone()),
                            error: Some(error.name().to_owned()),
                            ..cx.finding(FindingKind::Rejected, Some(client), 0)
                        },
                        payloads: BTreeMap::new(),
                        due: None,
                    });

                for payload in payloads {
                    *rejected.payloads.entry(*payload).or_default() += 1;
                }
                rejected.due = Some(if *is_retriable { cx.event.at + RETRIES_END_AFTER } else { cx.event.at });
            }
            _ => {}
        }

        Some(())
    }

    pub fn report_due(&mut self, cx: &mut Context<'_>) {
        for ((client, ..), rejected) in &mut self.0 {
            if cx.take_if_due(&mut rejected.due, *client) {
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
