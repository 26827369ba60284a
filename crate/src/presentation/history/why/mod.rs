//! Explains why a record is in its state, as a chain of events, each of which is a [`CausalStep`]. For an anomaly, such
//! as a lost or duplicated record, it also finds the event to blame and the setting that allowed the anomaly.
//!
//! [`explain`] merges two sets of steps. `walk` traces the record's path from its append or callback back to its
//! `send`. The other steps come from the file for the anomaly:
//!
//! | file | explains a record that |
//! |---|---|
//! | `requests` | was never appended, or was appended twice or out of order |
//! | `loss` | was appended, and then lost |
//! | `repeated`, `skipped` | a consumer got twice, or never processed |
//! | `deleted` | was deleted before a consumer read it |
//! | `shares` | a share group delivered again or archived |

mod attempts;
mod close_or_crash;
mod context;
mod copies;
mod deleted;
mod loss;
mod polled_record;
mod query;
mod reason;
mod repeated;
mod requests;
mod shares;
mod skipped;
mod step;
mod walk;

pub use query::{Anomaly, WhyQuery};
pub use reason::WhyReason;
pub(crate) use shares::{share_transitions, transition_covers};
pub use step::CausalEvent;
pub(crate) use step::CausalStep;

use self::context::Context;
use super::accumulated::TrackedSend;
use super::observer::logs::Presence;
use super::run::Run;
use super::status::RecordStatus;
use crate::basics::sorting::SharedSort;
use crate::protocol::node::Note;

/// What is known about the state of a record.
#[derive(Default)]
pub(crate) struct Diagnosis {
    pub cause: Option<RootCause>,
    /// The chain of events, in which an effect comes before its causes.
    pub steps: Vec<CausalStep>,
}

/// The event to blame, and what let it affect the record.
pub(crate) struct RootCause {
    /// The step to blame, which is also in [`Diagnosis::steps`]. It need not be an injected fault: it can be a seek,
    /// for example.
    pub step: CausalStep,
    pub reason: WhyReason,
}

impl Diagnosis {
    fn blaming(blamed: CausalStep, reason: WhyReason, mut steps: Vec<CausalStep>) -> Diagnosis {
        steps.push(blamed.clone());
        Diagnosis { cause: Some(RootCause { step: blamed, reason }), steps }
    }

    /// Appends the steps of `other`. Its cause is taken only if this diagnosis has none.
    fn supplement(&mut self, other: Diagnosis) {
        self.steps.extend(other.steps);
        if self.cause.is_none() {
            self.cause = other.cause;
        }
    }
}

/// Explains a record as of the moment in the run that the reader is looking at.
pub(crate) fn explain(run: &Run, query: &WhyQuery) -> Diagnosis {
    let cx = Context::new(run);
    let Diagnosis { cause, steps: anomaly_steps } = combine_diagnoses(&cx, query);

    let mut path = query
        .record
        .map(|send_id| walk::steps_of_record(&cx, send_id))
        .unwrap_or_default();
    if let Some(cause) = &cause {
        remove_replaced_send_call(&mut path, &cause.step);
    }
    Diagnosis { cause, steps: merge_steps(path, anomaly_steps) }
}

/// If the application is blamed for sending the record again, that step replaces the plain step of the `send` call.
fn remove_replaced_send_call(steps: &mut Vec<CausalStep>, blamed: &CausalStep) {
    if blamed.what == CausalEvent::SentByApplication {
        let is_replaced =
            |step: &CausalStep| step.event == blamed.event && matches!(step.what, CausalEvent::SendCalled { .. });
        steps.retain(|step| !is_replaced(step));
    }
}

/// Adds the steps that explain an anomaly to the record's own path, and sorts them with the newest first.
fn merge_steps(path: Vec<CausalStep>, anomaly_steps: Vec<CausalStep>) -> Vec<CausalStep> {
    let is_request_lost = walk::starts_at_lost_request(&path);

    let mut steps = path;
    for step in anomaly_steps {
        if !steps.contains(&step) {
            steps.push(step);
        }
    }

    // A record whose request was lost can have two chains of causes. With acks=0, one leads to the lost request, and
    // another to the successful callback. Sorting would interleave the two.
    if !is_request_lost {
        steps.shared_sort_by_key(|step| std::cmp::Reverse(step.event));
    }
    steps
}

/// Combines what is known from three sources. The cause is the first that exists: the cause of the queried anomaly, the
/// cause in a share group, or an aborted transaction.
fn combine_diagnoses(cx: &Context<'_>, query: &WhyQuery) -> Diagnosis {
    let in_share_group = shares::explain(cx, query).unwrap_or_default();
    // If a share group has delivered the record twice, that explains its duplicate, and the rules of consumer groups
    // do not apply.
    let is_share_duplicate =
        in_share_group.cause.is_some() && query.group.is_some() && query.anomaly == Some(Anomaly::Duplicate);
    let of_anomaly = if is_share_duplicate { None } else { diagnose_anomaly(cx, query) };

    let mut diagnosis = of_anomaly.unwrap_or_default();
    diagnosis.supplement(in_share_group);
    if let Some(marker) = abort_marker(cx, query) {
        diagnosis.supplement(Diagnosis::blaming(marker, WhyReason::Aborted, Vec::new()));
    }
    diagnosis
}

/// The leader's append of the marker that aborted the record's transaction.
fn abort_marker(cx: &Context<'_>, query: &WhyQuery) -> Option<CausalStep> {
    let queried = query.partition.as_ref()?;
    let offset = query.offset?;
    let send_id = query.record;
    let log = cx.observer.logs().partitions.get(queried)?;
    let entry = log.entry_at(offset)?;
    if entry.mark != Some(RecordStatus::Aborted) || entry.send != send_id {
        return None;
    }

    // The marker is the next control batch of the record's producer.
    let replica = log.reference_replica();
    let producer_id = replica.batch_at(offset)?.producer_id();
    let mut later = replica.batches.iter().filter(|batch| batch.base_offset() > offset);
    let marker = later.find(|batch| batch.is_control_batch() && batch.producer_id() == producer_id)?;

    let appends_marker = |note: &Note| {
        let Note::Appended { partition, base_offset, leader_epoch, .. } = note else { return false };
        partition == queried && *base_offset == marker.base_offset() && *leader_epoch == marker.partition_leader_epoch()
    };
    let event = cx.events().find(|event| event.notes().any(appends_marker))?;
    Some(cx.step(event, CausalEvent::AbortMarker { offset: marker.base_offset() }))
}

/// Finds the cause of the query's anomaly. Without an anomaly, it tells what has become of the record.
fn diagnose_anomaly(cx: &Context<'_>, query: &WhyQuery) -> Option<Diagnosis> {
    let send = query
        .record
        .and_then(|send_id| cx.observer.history.sends.get(send_id));

    // A query without a client is about any of them.
    let is_queried = |client: &usize| {
        query
            .client
            .as_ref()
            .is_none_or(|name| cx.client_name(*client) == name)
    };
    let mut consumers = (0..cx.lab().clients().len()).filter(is_queried);

    match query.anomaly {
        Some(Anomaly::Duplicate) => {
            let appended_twice = || requests::explain_duplicate(cx, send?, query.offset?);
            let mut delivered_twice = || {
                let of_simulated_client = consumers.find_map(|client| repeated::explain(cx, client, query));
                of_simulated_client.or_else(|| repeated::explain_for_real_client(cx, query))
            };
            // A query that names a client is first about that client's copy.
            if query.client.is_some() {
                delivered_twice().or_else(appended_twice)
            } else {
                appended_twice().or_else(delivered_twice)
            }
        }
        Some(Anomaly::Reordered) => requests::explain_reordered(cx, send?, query.offset?),
        Some(Anomaly::Skipped) => consumers.find_map(|client| skipped::explain(cx, client, query)),
        Some(Anomaly::Missed) => consumers.find_map(|client| deleted::explain_unread(cx, client, query)),
        Some(Anomaly::Lost) | None => explain_absence(cx, send?),
    }
}

/// Explains why a send's record is not in its log. Returns `None` if the record is there.
fn explain_absence(cx: &Context<'_>, send: &TrackedSend) -> Option<Diagnosis> {
    match cx.observer.logs().presence(send.id)? {
        Presence::Lost if send.appends.is_empty() => requests::explain_never_appended(cx, send),
        Presence::Lost => loss::explain(cx, send),
        // The record was not acknowledged, or is still in the network. It is not lost, so no fault is blamed.
        Presence::Absent => loss::explain(cx, send).map(|diagnosis| Diagnosis { cause: None, ..diagnosis }),
        Presence::Deleted => {
            let deletion = deleted::find_deletion(cx, send.partition.as_ref()?, send.appends.last()?.offset)?;
            Some(Diagnosis { cause: None, steps: vec![deletion.step] })
        }
        Presence::InLog(_) => None,
    }
}
