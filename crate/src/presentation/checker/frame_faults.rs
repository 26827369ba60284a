//! Injects the faults that affect the requests of a program under test: a lost response, a late response, or an error
//! code. A frame is one request or response on the simulated network. A kind of fault has a default form, and may have
//! named [`Variation`]s, such as one that lasts longer.
//!
//! [`FrameFaults::begin`] notes which request a fault is aimed at, before the program sends it. After each event of the
//! simulator, [`FrameFaults::take_affected_frames`] returns the frames of that event that must get a fault.

use super::points::FaultPoint;
use super::step::{RequestId, Step, StepKind};
use super::variations::Variation;
use crate::protocol::node::{Duration, EffectKind, Instant};
use crate::protocol::wire::{ErrorCode, Uuid, without_size};
use crate::simulator::experiment::exercise::{ExerciseFault, FAILURES_MAX, LONG_FAULT_DURATION};
use crate::simulator::sim::{Event, FrameAction, FrameId};

/// The time from the cut that loses a response until both ends notice it.
pub(super) const CONNECTION_CLOSES_AFTER: Duration = Duration::from_ms(10);
/// This delay is longer than the default `request.timeout.ms`, after which a client retries by itself.
pub(super) const RESPONSE_DELAY: Duration = Duration::from_ms(35_000);

#[derive(Clone, Default)]
pub(super) struct FrameFaults {
    responses_to_drop: Vec<RequestId>,
    responses_to_delay: Vec<RequestId>,
    produce_errors: Vec<InjectedProduceError>,
}

/// Fails each Produce request that writes a record with `value` to `topic`.
#[derive(Clone)]
struct InjectedProduceError {
    topic: Uuid,
    value: String,
    code: ErrorCode,
    lifetime: Lifetime,
    /// How many requests have failed so far.
    failures: u32,
}

#[derive(Clone, Copy)]
enum Lifetime {
    Permanent,
    /// The error ends at `until`, or once the program has started more than `start_count_max` times, or after
    /// `FAILURES_MAX` failures, whichever is first.
    Temporary {
        until: Instant,
        start_count_max: usize,
    },
}

impl Lifetime {
    /// A temporary error outlasts one restart. A restarted program may take another path, such as its recovery code,
    /// and that path must be tested with the error too.
    fn temporary(until: Instant, start_count: usize) -> Lifetime {
        Lifetime::Temporary { until, start_count_max: start_count + 1 }
    }
}

impl InjectedProduceError {
    fn applies_to(&self, step: &Step, start_count: usize) -> bool {
        let StepKind::Produce { has_first_batch, .. } = &step.kind else { return false };
        // A broker accepts any sequence number from a new producer. So a retriable error in a producer's first batch
        // can break even an idempotent producer, and no program could pass.
        let is_exempt = *has_first_batch && self.code == ErrorCode::NOT_ENOUGH_REPLICAS;
        if is_exempt || self.has_ended(step.at, start_count) {
            return false;
        }

        step.kind.topics().any(|topic| topic == self.topic) && step.items.contains(&self.value)
    }

    fn has_ended(&self, now: Instant, start_count: usize) -> bool {
        match self.lifetime {
            Lifetime::Permanent => false,
            Lifetime::Temporary { until, start_count_max } => {
                now > until || start_count > start_count_max || self.failures == FAILURES_MAX
            }
        }
    }
}

/// A frame that was sent in the last event, and the fault to apply to it.
pub(super) struct AffectedFrame {
    pub frame: FrameId,
    pub action: FrameAction,
    /// An earlier frame has had the same fault.
    pub is_repeat: bool,
}

impl FrameFaults {
    /// Starts a fault. `start_count` is how many times the program has started so far, and `restarts_after_error` says
    /// whether the experiment restarts the program after it exits with an error.
    pub(crate) fn begin(&mut self, point: &FaultPoint, restarts_after_error: bool, start_count: usize) {
        let Some(step) = &point.step else { return };
        let lasting = |duration| Lifetime::temporary(point.at + duration, start_count);

        match point.kind {
            // An `Expiry` is a broker outage that lasts until a send expires. It gets here only in the variation
            // `ExpiryAfterRequest`, in which a response is lost before the outage.
            ExerciseFault::LostResponse | ExerciseFault::Expiry => self.responses_to_drop.extend(step.request),
            ExerciseFault::Slow => self.responses_to_delay.extend(step.request),
            ExerciseFault::Reject => {
                // A program that gets restarted may deal with a rejection by exiting without a commit. It then sends
                // the record again after each restart, and can finish only if the rejection ends.
                let lifetime = if restarts_after_error { lasting(LONG_FAULT_DURATION) } else { Lifetime::Permanent };
                self.inject_error(step, ErrorCode::INVALID_RECORD, lifetime);
            }
            ExerciseFault::RetriableError => {
                self.inject_error(step, ErrorCode::NOT_ENOUGH_REPLICAS, lasting(retriable_error_duration(point)));
            }
            // The other kinds of fault affect processes, and not frames.
            _ => {}
        }
    }

    /// From now on, fails every Produce request that has the first record of the request in `step`.
    fn inject_error(&mut self, step: &Step, code: ErrorCode, lifetime: Lifetime) {
        let Some(topic) = step.kind.topics().next() else { return };
        let Some(value) = step.items.first().cloned() else { return };
        self.produce_errors
            .push(InjectedProduceError { topic, value, code, lifetime, failures: 0 });
    }

    /// The value of a record that is rejected permanently, and that the program does not stop sending.
    pub(crate) fn endless_retry(&self) -> Option<&String> {
        // Only a permanent error can exceed `FAILURES_MAX`, because a temporary one ends there.
        let error = self
            .produce_errors
            .iter()
            .find(|error| error.failures > FAILURES_MAX)?;
        Some(&error.value)
    }

    /// The frames of this event that get a fault. `request_steps` are the requests that the program has sent in it.
    pub(crate) fn take_affected_frames(
        &mut self,
        event: &Event,
        request_steps: &[Step],
        start_count: usize,
    ) -> Vec<AffectedFrame> {
        let mut affected = Vec::new();
        for step in request_steps {
            affected.extend(self.fault_of_request(step, start_count));
        }
        self.delay_responses(event, &mut affected);
        affected
    }

    fn fault_of_request(&mut self, step: &Step, start_count: usize) -> Option<AffectedFrame> {
        let frame = step.request?.frame;
        // A response is dropped by cutting the connection once the request has arrived.
        if self.responses_to_drop.iter().any(|request| request.frame == frame) {
            let action = FrameAction::CutAfter(CONNECTION_CLOSES_AFTER);
            return Some(AffectedFrame { frame, action, is_repeat: false });
        }

        let error = self
            .produce_errors
            .iter_mut()
            .rfind(|error| error.applies_to(step, start_count))?;
        let is_repeat = error.failures > 0;
        error.failures += 1;
        Some(AffectedFrame { frame, action: FrameAction::Error(error.code.0), is_repeat })
    }

    /// Adds a delay to `affected` for each of `responses_to_delay` that a broker has sent in this event.
    fn delay_responses(&mut self, event: &Event, affected: &mut Vec<AffectedFrame>) {
        for (index, effect) in (0..).zip(event.effects()) {
            let EffectKind::Send { conn, chunks } = &effect.kind else { continue };
            // A response starts with its request's correlation ID.
            let is_response_to = |request: &RequestId| {
                *conn == request.conn
                    && without_size(chunks.clone())
                        .is_some_and(|bytes| bytes.starts_with(&request.correlation_id.to_be_bytes()))
            };

            if self.responses_to_delay.iter().any(is_response_to) {
                self.responses_to_delay.retain(|request| !is_response_to(request));
                let frame = FrameId { ordinal: event.id.ordinal, effect: index };
                affected.push(AffectedFrame { frame, action: FrameAction::Hold(RESPONSE_DELAY), is_repeat: false });
            }
        }
    }
}

/// How long a retriable error lasts.
///
/// By default, the producer must still be retrying the failed request when the program makes its later sends, even if
/// the program sleeps between them. So the error lasts twice the time from the fault to the last send, up to a limit.
fn retriable_error_duration(point: &FaultPoint) -> Duration {
    if point.is(Variation::LongRetriableError) {
        return point.duration_max();
    }

    let last_send = point
        .steps_without_fault
        .iter()
        .rfind(|step| step.kind == StepKind::Send);
    let last_send_at = last_send.map_or(point.at, |send| send.at);
    let until_last_send = last_send_at.max(point.at).since(point.at);
    LONG_FAULT_DURATION.min(until_last_send + until_last_send)
}
