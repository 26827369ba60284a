//! Injects the faults that affect a program's requests: a lost response, a late response, or an error code.
//!
//! A *step* is something that the program does, such as sending a request, and a *point* is a fault at a step.
//! [`FrameFaults::begin`] notes which request a point is aimed at. After each event, [`FrameFaults::affected`] returns
//! the frames of that event that get a fault.

use super::points::{FaultPoint, Variation};
use super::step::{Request, Step, StepKind};
use crate::protocol::node::{Duration, EffectKind, Instant};
use crate::protocol::wire::{ErrorCode, Uuid, without_size};
use crate::simulator::experiment::exercise::{ExerciseFault, FAILURES_MAX, LONG_FAULT_DURATION};
use crate::simulator::sim::{Event, FrameAction, FrameId};

/// The time from the cut that loses a response until both ends notice it.
pub(super) const CONNECTION_CLOSES_AFTER: Duration = Duration::from_ms(10);
/// Longer than the default `request.timeout.ms`, after which a client retries by itself.
pub(super) const RESPONSE_DELAY: Duration = Duration::from_ms(35_000);

#[derive(Clone, Default)]
pub(super) struct FrameFaults {
    /// The requests whose responses are to be lost.
    lost: Vec<Request>,
    /// The requests whose responses are to be late.
    slow: Vec<Request>,
    refusals: Vec<Refusal>,
}

/// Fails each Produce request that contains a certain record. The error is either a *rejection*, which is not
/// retriable, or a retriable one.
#[derive(Clone)]
struct Refusal {
    topic: Uuid,
    value: String,
    error: ErrorCode,
    /// How many requests have failed so far.
    failures: u32,
    /// A temporary error ends at this instant. A permanent error has none.
    until: Option<Instant>,
    /// A temporary error also ends once the program has started more often than this.
    starts_max: usize,
}

impl Refusal {
    /// Whether this request gets the error. `starts` is how many times the program has started so far.
    fn applies_to(&self, request: &Step, starts: usize) -> bool {
        let StepKind::Produce { is_first, .. } = &request.kind else { return false };
        // A broker accepts any sequence number from a new producer. So a retriable error in a producer's first batch
        // can break even an idempotent producer, and no program could pass.
        let is_exempt = *is_first && self.error == ErrorCode::NOT_ENOUGH_REPLICAS;
        if is_exempt || self.has_ended(request.at, starts) {
            return false;
        }

        request.kind.topics().any(|topic| topic == self.topic) && request.items.contains(&self.value)
    }

    /// Whether a temporary error is over, which it also is after `FAILURES_MAX` failures. A permanent error never ends.
    fn has_ended(&self, now: Instant, starts: usize) -> bool {
        let Some(until) = self.until else { return false };
        now > until || self.failures == FAILURES_MAX || starts > self.starts_max
    }
}

/// A frame that was sent in the last event, and the fault to apply to it.
pub(super) struct AffectedFrame {
    pub write: FrameId,
    pub action: FrameAction,
    /// An earlier frame has had the same fault.
    pub is_repeat: bool,
}

impl FrameFaults {
    /// Starts the point's fault. `starts` is how many times the program has started so far.
    ///
    /// A rejection is temporary if the program is restarted after it exits with an error, and otherwise permanent.
    pub(crate) fn begin(&mut self, point: &FaultPoint, restarts_after_error: bool, starts: usize) {
        let Some(step) = &point.step else { return };

        match point.fault {
            // An `Expiry` is an outage that lasts until a send expires. Only its variation `ExpiryAfterRequest` gets
            // here, and that begins with a lost response.
            ExerciseFault::LostResponse | ExerciseFault::Expiry => self.lost.extend(step.request),
            ExerciseFault::Slow => self.slow.extend(step.request),
            ExerciseFault::Reject => {
                let until = if restarts_after_error { Some(point.at + LONG_FAULT_DURATION) } else { None };
                self.refuse(step, ErrorCode::INVALID_RECORD, until, starts);
            }
            // The only other fault of frames is `RetriableError`.
            _ => {
                let until = point.at + retriable_error_duration(point);
                self.refuse(step, ErrorCode::NOT_ENOUGH_REPLICAS, Some(until), starts);
            }
        }
    }

    /// Fails every Produce request that has the first record of `request`, from now on.
    fn refuse(&mut self, request: &Step, error: ErrorCode, until: Option<Instant>, starts: usize) {
        let Some(topic) = request.kind.topics().next() else { return };
        let Some(value) = request.items.first().cloned() else { return };

        // The error outlasts one restart, because a program may recover with other code.
        let starts_max = starts + 1;
        self.refusals
            .push(Refusal { topic, value, error, failures: 0, until, starts_max });
    }

    /// The value of a record that is rejected permanently, and that the program does not stop sending.
    pub(crate) fn endless_retry(&self) -> Option<&String> {
        // Only a permanent error can exceed `FAILURES_MAX`, because a temporary one ends there.
        self.refusals
            .iter()
            .find(|refusal| refusal.failures > FAILURES_MAX)
            .map(|refusal| &refusal.value)
    }

    /// The frames of this event that get a fault. `requests` are those that the program has sent in it.
    pub(crate) fn affected(&mut self, event: &Event, requests: &[Step], starts: usize) -> Vec<AffectedFrame> {
        let mut affected = Vec::new();
        for request in requests {
            affected.extend(self.fault_of_request(request, starts));
        }
        self.delay_responses(event, &mut affected);
        affected
    }

    /// Cuts the connection of a request whose response is to be lost, and fails a request that is to be refused.
    fn fault_of_request(&mut self, request: &Step, starts: usize) -> Option<AffectedFrame> {
        let write = request.request?.write;
        if self.lost.iter().any(|lost| lost.write == write) {
            return Some(AffectedFrame {
                write,
                action: FrameAction::CutAfter(CONNECTION_CLOSES_AFTER),
                is_repeat: false,
            });
        }

        let refusal = self
            .refusals
            .iter_mut()
            .rfind(|refusal| refusal.applies_to(request, starts))?;
        let is_repeat = refusal.failures > 0;
        refusal.failures += 1;
        Some(AffectedFrame { write, action: FrameAction::Error(refusal.error.0), is_repeat })
    }

    /// Delays the event's responses to the requests in `slow`.
    fn delay_responses(&mut self, event: &Event, affected: &mut Vec<AffectedFrame>) {
        for (effect, sent) in (0..).zip(event.effects()) {
            let EffectKind::Send { conn, chunks } = &sent.kind else { continue };
            // A response starts with its request's correlation ID.
            let is_answered = |request: &Request| {
                *conn == request.conn
                    && without_size(chunks.clone())
                        .is_some_and(|frame| frame.starts_with(&request.correlation_id.to_be_bytes()))
            };

            if self.slow.iter().any(is_answered) {
                self.slow.retain(|request| !is_answered(request));
                let write = FrameId { ordinal: event.id.ordinal, effect };
                affected.push(AffectedFrame { write, action: FrameAction::Hold(RESPONSE_DELAY), is_repeat: false });
            }
        }
    }
}

/// How long the point's retriable error lasts.
///
/// The usual form lasts twice as long as the program takes from the point to its last send, but at most `LONG_FAULT_DURATION`.
/// So the batch is still being retried when a program that sleeps between its sends makes the next one.
fn retriable_error_duration(point: &FaultPoint) -> Duration {
    if point.is(Variation::LongRetriableError) {
        return point.duration_max();
    }

    let last_send = point.run.iter().rfind(|step| step.kind == StepKind::Send);
    let last_send_at = last_send.map_or(point.at, |send| send.at);
    let until_last_send = last_send_at.max(point.at).since(point.at);
    LONG_FAULT_DURATION.min(until_last_send + until_last_send)
}
