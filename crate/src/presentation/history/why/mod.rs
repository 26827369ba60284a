//! Explains why a record is in its state, as a chain of events, each of which is a [`CausalStep`]. For an anomaly, such
//! as a lost or duplicated record, it also finds the fault and the setting that caused it.
//!
//! [`explain`] merges two sets of steps. `walk` follows the simulator's causes from the record's append or callback
//! back to its `send`. The other steps come from the file for the anomaly:
//!
//! | file | explains a record that |
//! |---|---|
//! | `requests` | was never appended, or was appended twice or out of order |
//! | `loss` | was appended, and then lost. `copies` follows it through the replicas |
//! | `deliveries` | a consumer repeated or skipped |
//! | `missed` | was deleted before a consumer read it |
//! | `shares` | a share group delivered again or archived |

mod cause;
mod context;
mod copies;
mod deliveries;
mod loss;
mod missed;
mod requests;
mod shares;
mod step;
mod walk;

pub use cause::{Anomaly, WhyQuery, WhyReason};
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

/// The fault to blame, and what let it affect the record.
pub(crate) struct RootCause {
    /// The step to blame, which is also in [`Diagnosis::steps`]. It need not be an injected fault: it can be a seek,
    /// for example.
    pub step: CausalStep,
    pub reason: WhyReason,
}

impl Diagnosis {
    fn new(fault: CausalStep, reason: WhyReason, mut steps: Vec<CausalStep>) -> Diagnosis {
        steps.push(fault.clone());
        Diagnosis { cause: Some(RootCause { step: fault, reason }), steps }
    }
}

/// Explains a record at the run's position.
pub(crate) fn explain(run: &Run, query: &WhyQuery) -> Diagnosis {
    let cx = Context::new(run);
    let Diagnosis { cause, steps: anomaly_steps } = find_cause(&cx, query);

    let mut steps = query
        .record
        .map(|record| walk::of_record(&cx, record))
        .unwrap_or_default();
    // If the cause is that the application sent the record again, it replaces the plain step of that `send` call.
    if let Some(RootCause { step: CausalStep { what: CausalEvent::SentByApplication, event, .. }, .. }) = cause {
        let is_replaced =
            |step: &CausalStep| step.event == event && matches!(step.what, CausalEvent::SendCalled { .. });
        steps.retain(|step| !is_replaced(step));
    }

    // The steps are sorted newest first, unless the record's request was lost. With acks=0, for example, one chain of
    // causes leads to the lost request, and another to the successful callback. Sorting would interleave the two.
    // `walk` begins with a lost request if there is one, so the first step tells.
    let is_lost_request =
        matches!(steps.first(), Some(CausalStep { what: CausalEvent::FrameLost | CausalEvent::FrameCut, .. }));
    for step in anomaly_steps {
        if !steps.contains(&step) {
            steps.push(step);
        }
    }
    if !is_lost_request {
        steps.shared_sort_by_key(|step| std::cmp::Reverse(step.event));
    }

    Diagnosis { cause, steps }
}

/// The cause of the record's state, and the steps that show it. The cause of the query's anomaly takes precedence over
/// the cause in a share group, and both take precedence over an aborted transaction.
fn find_cause(cx: &Context<'_>, query: &WhyQuery) -> Diagnosis {
    // If a share group has delivered the record twice, that explains its duplicate, and the rules of consumer groups
    // do not apply.
    let in_share_group = shares::explain(cx, query).unwrap_or_default();
    let is_share_duplicate =
        in_share_group.cause.is_some() && query.group.is_some() && query.anomaly == Some(Anomaly::Duplicate);
    let diagnosis = if is_share_duplicate { Diagnosis::default() } else { diagnose(cx, query).unwrap_or_default() };

    let mut cause = diagnosis.cause.or(in_share_group.cause);
    let mut steps = diagnosis.steps;
    steps.extend(in_share_group.steps);

    if let Some(marker) = abort_marker(cx, query) {
        steps.push(marker.clone());
        cause.get_or_insert(RootCause { step: marker, reason: WhyReason::Aborted });
    }
    Diagnosis { cause, steps }
}

/// The leader's append of the marker that aborted the record's transaction.
fn abort_marker(cx: &Context<'_>, query: &WhyQuery) -> Option<CausalStep> {
    let queried = query.partition.as_ref()?;
    let offset = query.offset?;
    let log = cx.observer.logs().partitions.get(queried)?;
    let entry = log.entry_at(offset)?;
    if entry.mark != Some(RecordStatus::Aborted) || entry.send != query.record {
        return None;
    }

    let producer_id = log.reference_replica().batch_at(offset)?.producer_id();
    let mut later = log
        .reference_replica()
        .batches
        .iter()
        .filter(|batch| batch.base_offset() > offset);
    let marker = later.find(|batch| batch.is_control_batch() && batch.producer_id() == producer_id)?;

    let appends_marker = |note: &Note| {
        let Note::Appended { partition, base_offset, leader_epoch, .. } = note else { return false };
        partition == queried && *base_offset == marker.base_offset() && *leader_epoch == marker.partition_leader_epoch()
    };
    let event = cx.events().find(|event| event.notes().any(appends_marker))?;
    Some(cx.step(event, CausalEvent::AbortMarker { offset: marker.base_offset() }))
}

/// Finds the cause of the query's anomaly. Without an anomaly, it tells what has become of the record.
fn diagnose(cx: &Context<'_>, query: &WhyQuery) -> Option<Diagnosis> {
    let send = query.record.and_then(|record| cx.observer.history.sends.get(record));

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
            let appended_twice = || requests::duplicate(cx, send?, query.offset?);
            let mut delivered_twice = || {
                let polled_again = consumers.find_map(|client| deliveries::repeated(cx, client, query));
                polled_again.or_else(|| deliveries::fetched_again(cx, query))
            };
            // A query that names a client is first about that client's copy.
            if query.client.is_some() {
                delivered_twice().or_else(appended_twice)
            } else {
                appended_twice().or_else(delivered_twice)
            }
        }
        Some(Anomaly::Reordered) => requests::reordered(cx, send?, query.offset?),
        Some(Anomaly::Skipped) => consumers.find_map(|client| deliveries::skipped(cx, client, query)),
        Some(Anomaly::Missed) => consumers.find_map(|client| missed::explain(cx, client, query)),
        Some(Anomaly::Lost) | None => explain_absence(cx, send?),
    }
}

/// Explains why a send's record is not in its log. Returns `None` if the record is there.
fn explain_absence(cx: &Context<'_>, send: &TrackedSend) -> Option<Diagnosis> {
    match cx.observer.logs().presence(send.id)? {
        Presence::Lost if send.appends.is_empty() => requests::never_appended(cx, send),
        Presence::Lost => loss::explain(cx, send),
        // The record was not acknowledged, or is still in the network. It is not lost, so no fault is blamed.
        Presence::Absent => loss::explain(cx, send).map(|diagnosis| Diagnosis { cause: None, ..diagnosis }),
        Presence::Deleted => {
            let (_, deleted) = missed::deletion(cx, send.partition.as_ref()?, send.appends.last()?.offset)?;
            Some(Diagnosis { cause: None, steps: vec![deleted] })
        }
        Presence::InLog(_) => None,
    }
}
