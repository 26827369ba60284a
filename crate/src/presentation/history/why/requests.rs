//! A record that was never appended, or was appended twice or out of order: finds the request that failed.
//!
//! Each Produce request with the record is an [`Attempt`]. An explanation picks the attempt that went wrong, and blames
//! the fault that affected it. Events are given by their ordinals. A *send* is one call of a producer's `send`, and a
//! *step* is one event in the explanation.

use super::context::Context;
use super::{CausalEvent, CausalStep, Diagnosis, WhyReason};
use crate::presentation::history::accumulated::{Append, ClientRef, SendState, TrackedSend};
use crate::presentation::history::diagram::{Diagram, FrameRow};
use crate::presentation::history::fault::NamedError;
use crate::presentation::history::fault::cuts_link_between;
use crate::protocol::node::{EffectKind, Note};
use crate::protocol::wire::ErrorCode;
use crate::simulator::sim::{Event, EventKind, Fault, FrameAction, FrameId, ProcessId};

/// A Produce request with the record.
struct Attempt<'a> {
    producer: ProcessId,
    /// The effect that sent the request.
    write: FrameId,
    /// When and why the producer retried the request or gave up.
    failed: Option<Failure<'a>>,
}

#[derive(Clone, Copy)]
struct Failure<'a> {
    event: &'a Event,
    /// `None` if the batch expired.
    error_code: Option<i16>,
}

/// The requests that carried a record, oldest first.
fn attempts<'a>(cx: &Context<'a>, send: &TrackedSend) -> Option<Vec<Attempt<'a>>> {
    let record = cx.diagram().record(send.id)?;
    let producer = cx.diagram().lanes.get(record.lane)?.process;
    let events = cx
        .events()
        .filter(|event| event.id.ordinal >= record.sent_in && event.process() == Some(producer));

    let mut attempts = Vec::<Attempt>::new();
    let mut record_batch = None;
    // Stop at the producer's restart, because a restarted producer uses the batch ids again.
    for event in events.take_while(|event| !matches!(event.what, EventKind::Booted { .. })) {
        for (index, effect) in (0..).zip(event.effects()) {
            let EffectKind::Note(note) = &effect.kind else { continue };
            match note {
                Note::RecordBatched { call, batch } if *call == record.call => record_batch = Some(*batch),
                Note::RequestSent { batches, .. } if record_batch.is_some_and(|batch| batches.contains(&batch)) => {
                    // A request's bytes are the effect after its note.
                    let write = FrameId { ordinal: event.id.ordinal, effect: index + 1 };
                    attempts.push(Attempt { producer, write, failed: None });
                }
                Note::BatchRetried { batch, error_code, .. } | Note::BatchFailed { batch, error_code }
                    if record_batch == Some(*batch) =>
                {
                    fail_last(&mut attempts, event, Some(*error_code));
                }
                Note::BatchExpired { batch, .. } if record_batch == Some(*batch) => {
                    fail_last(&mut attempts, event, None)
                }
                _ => {}
            }
        }
    }
    Some(attempts)
}

/// Records the first failure of the latest attempt.
fn fail_last<'a>(attempts: &mut [Attempt<'a>], event: &'a Event, error_code: Option<i16>) {
    if let Some(attempt) = attempts.last_mut() {
        attempt.failed.get_or_insert(Failure { event, error_code });
    }
}

impl Attempt<'_> {
    /// The fault that affected the request, up to event `end`. It is the last frame fault that has held up, cut off,
    /// repeated or failed the request. Without one, it is the last outage of the producer, the broker or the network
    /// between them.
    fn fault(&self, cx: &Context<'_>, end: u64) -> Option<CausalStep> {
        let diagram = cx.diagram();
        let request = diagram.frame(diagram.frame_id_by_write(self.write)?)?;
        let broker = diagram.lanes.get(request.to)?.process;

        let events = cx.events().take_while(|event| event.id.ordinal <= end);
        let last_frame_fault = events
            .filter(|event| self.is_affected_by_frame_fault(diagram, request, event))
            .last();
        cx.fault_step(last_frame_fault.or_else(|| self.last_endpoint_fault(cx, broker, end))?)
    }

    /// Whether `event` is a fault of a frame that affects this attempt. `request` is the attempt's own frame.
    fn is_affected_by_frame_fault(&self, diagram: &Diagram, request: &FrameRow, event: &Event) -> bool {
        let EventKind::Fault(Fault::Frame { write, action }) = event.what else { return false };
        let Some(affected) = diagram
            .frame_id_by_write(write)
            .and_then(|frame| diagram.frame(frame))
        else {
            return false;
        };
        if affected.conn != request.conn {
            return false;
        }
        match action {
            // A held frame delays the frames behind it, until it arrives.
            FrameAction::Hold(_) => affected.end_us >= request.sent_us,
            FrameAction::CutBefore(_) | FrameAction::CutAfter(_) => true,
            FrameAction::SendAgain | FrameAction::Error(_) => write == self.write,
        }
    }

    /// The last fault of the producer, the broker or the network between them that was in effect at some time from the
    /// request to event `end`.
    fn last_endpoint_fault<'p>(&self, cx: &Context<'p>, broker: ProcessId, end: u64) -> Option<&'p Event> {
        let is_endpoint = |process| process == broker || process == self.producer;
        let affects_endpoints =
            |fault: &Fault| fault.process().is_some_and(is_endpoint) || cuts_link_between(fault, self.producer, broker);
        let faults = cx.faults_in_effect(self.write.ordinal, end);
        let (_, event) = faults.into_iter().rfind(|(fault, _)| affects_endpoints(fault))?;
        Some(event)
    }

    /// The step to blame for this attempt. If the producer retried it or gave up, that is the fault before that moment,
    /// or else the error itself. Otherwise it is the fault that affected the request up to event `end`.
    fn failure(&self, cx: &Context<'_>, end: u64) -> Option<CausalStep> {
        let Some(Failure { event, error_code }) = self.failed else { return self.fault(cx, end) };
        // An expired batch has no error code, and is reported as a timeout.
        let error = NamedError(error_code.unwrap_or(ErrorCode::REQUEST_TIMED_OUT.0));
        let fault = self.fault(cx, event.id.ordinal);
        Some(fault.unwrap_or_else(|| cx.step(event, CausalEvent::RequestFailed { error })))
    }
}

/// Explains a record that acks=0 reported as sent, and that no leader appended.
pub(super) fn never_appended(cx: &Context<'_>, send: &TrackedSend) -> Option<Diagnosis> {
    let attempt = attempts(cx, send)?.pop()?;
    let request = cx.diagram().frame(cx.diagram().frame_id_by_write(attempt.write)?)?;
    // The event in which the request arrived or was lost.
    let end = cx.event(request.ended_in?)?;

    let rejection = end.notes().find_map(|note| match note {
        Note::Refused { partition, error_code } if Some(partition) == send.partition.as_ref() => {
            Some(cx.step(end, CausalEvent::RequestFailed { error: NamedError(*error_code) }))
        }
        _ => None,
    });
    // The blame goes to the broker's rejection, or else to a fault, or else to the end of the connection.
    let fault = rejection
        .or_else(|| attempt.fault(cx, end.id.ordinal))
        .unwrap_or_else(|| cx.step_in_lane_of(attempt.producer, end, CausalEvent::Disconnected));
    Some(Diagnosis::new(fault, WhyReason::NeverAppended, Vec::new()))
}

/// Explains the copy of a record at `offset`. Either the same send was appended earlier, because its batch was retried,
/// or another send had the same record.
pub(super) fn duplicate(cx: &Context<'_>, send: &TrackedSend, offset: i64) -> Option<Diagnosis> {
    let log = cx.observer.logs().partitions.get(send.partition.as_ref()?)?;
    let is_in_log = |append: &&Append| log.entry(append.leader_epoch, append.offset).is_some();
    let copy = send.appends.iter().rfind(|append| append.offset == offset)?;
    let earlier_copy = send.appends.iter().find(is_in_log).filter(|first| *first < copy);
    let Some(earlier_copy) = earlier_copy else {
        return sent_twice(cx, send).or_else(|| retried_separately(cx, send, copy));
    };

    let attempts = attempts(cx, send)?;
    // Of the attempts before the earlier copy, blame the last one that failed. That need not be the last one sent,
    // because a delayed request can be appended after its retry.
    let mut sent_before = attempts
        .iter()
        .filter(|attempt| attempt.write.ordinal < earlier_copy.event);
    let last_failed = sent_before.clone().rfind(|attempt| attempt.failed.is_some());
    let attempt = last_failed.or(sent_before.next_back())?;

    let reason = WhyReason::BatchRepeated { is_idempotent: is_idempotent(cx, send, offset)? };
    Some(Diagnosis::new(attempt.failure(cx, copy.event)?, reason, Vec::new()))
}

/// Whether the batch at `offset` has a producer id. The producer's settings may have changed since.
fn is_idempotent(cx: &Context<'_>, send: &TrackedSend, offset: i64) -> Option<bool> {
    let log = cx.observer.logs().partitions.get(send.partition.as_ref()?)?;
    Some(log.reference_replica().batch_at(offset)?.producer_id() >= 0)
}

/// The earlier send that a send repeats, if there is one.
fn original_of<'a>(cx: &Context<'a>, send: &TrackedSend) -> Option<&'a TrackedSend> {
    let original = cx.observer.history.sends.get(send.original_id)?;
    (original.id != send.id).then_some(original)
}

/// Explains a record that a real client retried in another partition, or after its acknowledgement.
fn retried_separately(cx: &Context<'_>, send: &TrackedSend, copy: &Append) -> Option<Diagnosis> {
    let original = original_of(cx, send)?;
    if send.observed_id.is_some() && original.state == SendState::Acknowledged {
        let retry = cx.step(cx.event(cx.diagram().record(send.id)?.sent_in)?, CausalEvent::SentByApplication);
        return Some(Diagnosis::new(retry, WhyReason::RetriedAfterAcknowledgement, Vec::new()));
    }

    let fault = attempts(cx, original)?.pop()?.failure(cx, copy.event)?;
    Some(Diagnosis::new(fault, WhyReason::RetriedElsewhere, Vec::new()))
}

/// Explains a send that equals an earlier one. Returns `None` unless both come from clients of the experiment.
fn sent_twice(cx: &Context<'_>, send: &TrackedSend) -> Option<Diagnosis> {
    let original = original_of(cx, send)?;
    let event_of_call = |send: &TrackedSend| cx.event(cx.diagram().record(send.id)?.sent_in);
    let first_call = event_of_call(original)?;
    let second_call = event_of_call(send)?;
    let (ClientRef::Declared(first_client), ClientRef::Declared(second_client)) = (original.sender?, send.sender?)
    else {
        return None;
    };
    let crash = if first_client == second_client { crash_between(cx, first_call, second_call) } else { None };

    // The client whose program has made the second send. That is a consumer if the program reads and writes.
    let owner = cx.lab().programs().owner_of(second_client);
    let transactional_id = |client| cx.observer.config(client).remove("transactional.id");
    let reason = match (transactional_id(first_client), transactional_id(second_client)) {
        // Only a producer with the same `transactional.id` fences the first one.
        (Some(first_id), Some(second_id)) if first_id != second_id => {
            WhyReason::NotFenced { first: cx.client_name(first_client).to_owned() }
        }
        // A program that consumes in a group has crashed, and has then sent its output again, outside a transaction.
        (_, None) if crash.is_some() && cx.observer.group_of(owner).is_some() => WhyReason::SentTwiceWithoutTransaction,
        _ => WhyReason::SentTwice,
    };

    let fault = match crash {
        // A producer that belongs to a consumer's program crashes with it.
        Some(crash) => CausalStep { lane: cx.lane(*cx.lab().clients().get(owner)?), ..crash },
        None => cx.step(second_call, CausalEvent::SentByApplication),
    };
    Some(Diagnosis::new(fault, reason, vec![cx.step(first_call, CausalEvent::SendCalled { record_id: None })]))
}

/// The last crash of a producer between two of its calls.
fn crash_between(cx: &Context<'_>, first_call: &Event, second_call: &Event) -> Option<CausalStep> {
    let kill = Fault::Kill(second_call.process()?);
    let faults = cx.faults_in_effect(first_call.id.ordinal, second_call.id.ordinal);
    let (_, event) = faults.iter().rfind(|(fault, _)| *fault == kill)?;
    cx.fault_step(event)
}

/// Explains the record at `offset`, which follows one that was sent later.
pub(super) fn reordered(cx: &Context<'_>, send: &TrackedSend, offset: i64) -> Option<Diagnosis> {
    let append = send.appends.iter().rfind(|append| append.offset == offset)?;
    let attempts = attempts(cx, send)?;
    let is_idempotent = is_idempotent(cx, send, offset)?;
    let was_retried = attempts.len() > 1;
    let fault = attempts.first()?.failure(cx, append.event)?;
    Some(Diagnosis::new(fault, WhyReason::Overtaken { is_idempotent, was_retried }, Vec::new()))
}
