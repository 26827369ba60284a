//! Explains a record that was never appended, or was appended twice or out of order.
//!
//! Each explanation picks the Produce request that went wrong, and blames the fault that affected it. A duplicate can
//! also come from the application, if that called `send` twice. A [`TrackedSend`] is one such call.
//!
//! A *real client* is a program outside the simulator, of which only the requests are visible. Its retry is tracked as
//! a second send in two cases: it went to another partition, or it repeats a record without a key that was sent in
//! parallel with a failed request.

use super::attempts::{attempts_of, frame_row};
use super::context::Context;
use super::{CausalEvent, CausalStep, Diagnosis, WhyReason};
use crate::presentation::history::accumulated::{Append, ClientRef, SendState, TrackedSend};
use crate::presentation::history::fault::NamedError;
use crate::protocol::node::Note;
use crate::simulator::sim::{Event, Fault};

/// Explains a record that acks=0 reported as sent, and that no leader appended.
pub(super) fn explain_never_appended(cx: &Context<'_>, send: &TrackedSend) -> Option<Diagnosis> {
    let attempt = attempts_of(cx, send)?.pop()?;
    let arrival_or_loss = cx.event(frame_row(cx, attempt.frame)?.ended_in?)?;

    let rejection = arrival_or_loss.notes().find_map(|note| match note {
        Note::Refused { partition, error_code } if Some(partition) == send.partition.as_ref() => {
            Some(cx.step(arrival_or_loss, CausalEvent::RequestFailed { error: NamedError(*error_code) }))
        }
        _ => None,
    });
    // The blame goes to the broker's rejection, or else to a fault, or else to the end of the connection.
    let blamed = rejection
        .or_else(|| attempt.last_fault(cx, arrival_or_loss.id.ordinal))
        .unwrap_or_else(|| cx.step_in_lane_of(attempt.producer, arrival_or_loss, CausalEvent::Disconnected));
    Some(Diagnosis::blaming(blamed, WhyReason::NeverAppended, Vec::new()))
}

/// Explains the record at `offset`, which follows one that was sent later.
pub(super) fn explain_reordered(cx: &Context<'_>, send: &TrackedSend, offset: i64) -> Option<Diagnosis> {
    let append = send.appends.iter().rfind(|append| append.offset == offset)?;
    let attempts = attempts_of(cx, send)?;
    let is_idempotent = is_idempotent(cx, send, offset)?;
    let was_retried = attempts.len() > 1;
    let blamed = attempts.first()?.step_to_blame(cx, append.event)?;
    Some(Diagnosis::blaming(blamed, WhyReason::Overtaken { is_idempotent, was_retried }, Vec::new()))
}

/// Explains the copy of a record at `offset`. Either the same send was appended earlier, because its batch was retried,
/// or another send had the same record.
pub(super) fn explain_duplicate(cx: &Context<'_>, send: &TrackedSend, offset: i64) -> Option<Diagnosis> {
    let log = cx.observer.logs().partitions.get(send.partition.as_ref()?)?;
    let copy = send.appends.iter().rfind(|append| append.offset == offset)?;
    let first_in_log = send
        .appends
        .iter()
        .find(|append| log.entry(append.leader_epoch, append.offset).is_some());
    // Appends compare by the order in which they happened.
    if let Some(first) = first_in_log
        && first < copy
    {
        return explain_batch_retry(cx, send, first, copy);
    }

    let original = cx.observer.history.sends.get(send.original_id)?;
    if original.id == send.id {
        return None;
    }

    let is_from_real_client = send.observed_id.is_some();
    if is_from_real_client && original.state == SendState::Acknowledged {
        return explain_retry_after_acknowledgement(cx, send);
    }
    explain_simulated_second_send(cx, original, send).or_else(|| explain_retry_on_other_partition(cx, original, copy))
}

/// Explains why the producer retried a batch whose `first` append had succeeded.
fn explain_batch_retry(cx: &Context<'_>, send: &TrackedSend, first: &Append, copy: &Append) -> Option<Diagnosis> {
    let attempts = attempts_of(cx, send)?;

    // The failure that made the producer retry is blamed. For example, attempt 1 is delayed and times out, attempt 2 is
    // appended, and then attempt 1 arrives too. Both were sent before the first append, but only attempt 1 has failed.
    // If none has failed, as when a fault repeats a request, the last one sent is blamed.
    let mut sent_before = attempts.iter().filter(|attempt| attempt.frame.ordinal < first.event);
    let last_failed = sent_before.clone().rfind(|attempt| attempt.has_failed());
    let attempt = last_failed.or(sent_before.next_back())?;

    let reason = WhyReason::BatchRepeated { is_idempotent: is_idempotent(cx, send, copy.offset)? };
    Some(Diagnosis::blaming(attempt.step_to_blame(cx, copy.event)?, reason, Vec::new()))
}

/// Whether the batch at `offset` has a producer id. The producer's settings may have changed since.
fn is_idempotent(cx: &Context<'_>, send: &TrackedSend, offset: i64) -> Option<bool> {
    let log = cx.observer.logs().partitions.get(send.partition.as_ref()?)?;
    Some(log.reference_replica().batch_at(offset)?.producer_id() >= 0)
}

/// The event in which the application called `send`.
fn call_of<'a>(cx: &Context<'a>, send: &TrackedSend) -> Option<&'a Event> {
    cx.event(cx.diagram().record(send.id)?.sent_in)
}

/// Explains why the application sent the record of `original` again. Returns `None` unless both sends come from
/// simulated clients.
fn explain_simulated_second_send(cx: &Context<'_>, original: &TrackedSend, send: &TrackedSend) -> Option<Diagnosis> {
    let ClientRef::Declared(first_client) = original.sender? else { return None };
    let ClientRef::Declared(second_client) = send.sender? else { return None };
    let first_call = call_of(cx, original)?;
    let second_call = call_of(cx, send)?;
    let crash = if first_client == second_client { crash_between(cx, first_call, second_call) } else { None };

    // A program is represented by its first client. That is a consumer if the program reads and writes.
    let program = cx.lab().programs().owner_of(second_client);
    let transactional_id = |client| cx.client_setting(client, "transactional.id");
    let reason = match (transactional_id(first_client), transactional_id(second_client)) {
        // Only a producer with the same `transactional.id` fences the first one.
        (Some(first_id), Some(second_id)) if first_id != second_id => {
            WhyReason::NotFenced { first: cx.client_name(first_client).to_owned() }
        }
        // A program that consumes in a group has crashed, and has then sent its output again, outside a transaction.
        (_, None) if crash.is_some() && cx.observer.group_of(program).is_some() => {
            WhyReason::SentTwiceWithoutTransaction
        }
        _ => WhyReason::SentTwice,
    };

    let blamed = match crash {
        // The producer crashes with its program, so the diagram shows the crash in the program's column.
        Some(crash) => CausalStep { lane: cx.lane(*cx.lab().clients().get(program)?), ..crash },
        None => cx.step(second_call, CausalEvent::SentByApplication),
    };
    Some(Diagnosis::blaming(blamed, reason, vec![cx.step(first_call, CausalEvent::SendCalled { record_id: None })]))
}

/// The last crash of a producer between two of its calls.
fn crash_between(cx: &Context<'_>, first_call: &Event, second_call: &Event) -> Option<CausalStep> {
    let kill = Fault::Kill(second_call.process()?);
    let faults = cx.faults_in_effect(first_call.id.ordinal, second_call.id.ordinal);
    cx.fault_step(faults.iter().rfind(|active| active.fault == kill)?.event)
}

/// Explains a real client's retry of an acknowledged record. Some clients retry all records of a call when one of its
/// requests fails.
fn explain_retry_after_acknowledgement(cx: &Context<'_>, retry: &TrackedSend) -> Option<Diagnosis> {
    let blamed = cx.step(call_of(cx, retry)?, CausalEvent::SentByApplication);
    Some(Diagnosis::blaming(blamed, WhyReason::RetriedAfterAcknowledgement, Vec::new()))
}

/// Explains a real client's retry of an unacknowledged record. The partitions need no comparison: a retry on the same
/// partition would be tracked as part of `original`, and not as a second send.
fn explain_retry_on_other_partition(cx: &Context<'_>, original: &TrackedSend, copy: &Append) -> Option<Diagnosis> {
    let blamed = attempts_of(cx, original)?.pop()?.step_to_blame(cx, copy.event)?;
    Some(Diagnosis::blaming(blamed, WhyReason::RetriedElsewhere, Vec::new()))
}
