//! Injects the faults that affect a program's requests: a lost response, a late response, or an error code.

use super::points::{Point, Variation};
use super::step::{Request, Step, StepKind};
use crate::experiment::exercise::{ExerciseFault, FAILURES_MAX, LONG_FAULT};
use crate::node::{Duration, EffectKind, Instant};
use crate::sim::{Event, FrameAction, WriteId};
use crate::wire::{ErrorCode, Uuid, without_size};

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

/// Fails each Produce request that contains a certain record.
#[derive(Clone)]
struct Refusal {
    topic: Uuid,
    value: String,
    error: ErrorCode,
    /// How many requests it has failed so far.
    failures: u32,
    /// A temporary error also ends once the program has started more often than this.
    starts_max: usize,
    /// When the error ends, or `None` if it is permanent.
    until: Option<Instant>,
}

impl Refusal {
    /// Whether this request gets the error. `starts` is how many times the program has started so far.
    fn applies_to(&self, request: &Step, starts: usize) -> bool {
        let StepKind::Produce { is_first, .. } = &request.kind else { return false };
        let is_used_up = self.failures == FAILURES_MAX || starts > self.starts_max;
        let is_over = match self.until {
            Some(until) => request.at > until || is_used_up,
            None => false,
        };
        // A broker accepts any sequence number from a new producer. So a retriable error in a producer's first batch
        // can break even an idempotent producer, and no program could pass.
        let is_exempt = *is_first && self.error == ErrorCode::NOT_ENOUGH_REPLICAS;
        if is_over || is_exempt {
            return false;
        }

        request.kind.topics().any(|topic| topic == self.topic) && request.items.contains(&self.value)
    }
}

/// A frame that was sent in the last event, and the fault to apply to it.
pub(super) struct Affected {
    pub write: WriteId,
    pub action: FrameAction,
    /// An earlier frame has had the same fault.
    pub is_repeat: bool,
}

impl FrameFaults {
    /// Starts the point's fault. `is_restarted` says whether the program is restarted after it exits with an error. If
    /// so, a rejection is temporary, and otherwise permanent. `starts` is how many times the program has started so
    /// far.
    pub fn begin(&mut self, point: &Point, is_restarted: bool, starts: usize) {
        let Some(step) = &point.step else { return };

        let (error, until) = match point.fault {
            ExerciseFault::LostResponse | ExerciseFault::Expiry => {
                self.lost.extend(step.request);
                return;
            }
            ExerciseFault::Slow => {
                self.slow.extend(step.request);
                return;
            }
            ExerciseFault::Reject => (ErrorCode::INVALID_RECORD, is_restarted.then_some(point.at + LONG_FAULT)),
            _ if point.is(Variation::LongRetriableError) => {
                (ErrorCode::NOT_ENOUGH_REPLICAS, Some(point.at + point.duration_max()))
            }
            // The usual retriable error. It lasts twice as long as the program takes to reach its last send, so that
            // the batch is still being retried when a program that sleeps between its sends makes the next one.
            _ => {
                let last_send = point.run.iter().rfind(|step| step.kind == StepKind::Send);
                let last_send_at = last_send.map_or(point.at, |send| send.at);
                let remaining = last_send_at.max(point.at).since(point.at);
                (ErrorCode::NOT_ENOUGH_REPLICAS, Some(point.at + LONG_FAULT.min(remaining + remaining)))
            }
        };

        if let Some(topic) = step.kind.topics().next()
            && let Some(value) = step.items.first().cloned()
        {
            // The error outlasts one restart, because a program may recover with other code.
            self.refusals
                .push(Refusal { topic, value, error, failures: 0, starts_max: starts + 1, until });
        }
    }

    /// The value of a record that is rejected permanently, and that the program does not stop sending.
    pub fn endless_retry(&self) -> Option<&String> {
        self.refusals
            .iter()
            .find(|refusal| refusal.failures > FAILURES_MAX)
            .map(|refusal| &refusal.value)
    }

    /// The frames of this event that get a fault. `requests` are those that the program has sent in it.
    pub fn affected(&mut self, event: &Event, requests: &[Step], starts: usize) -> Vec<Affected> {
        let mut affected = Vec::new();
        // Cut the connection of a request whose response is to be lost, and fail a request that is to be refused.
        for step in requests {
            let Some(Request { write, .. }) = step.request else { continue };
            if self.lost.iter().any(|request| request.write == write) {
                affected.push(Affected {
                    write,
                    action: FrameAction::CutAfter(CONNECTION_CLOSES_AFTER),
                    is_repeat: false,
                });
            } else if let Some(refusal) = self
                .refusals
                .iter_mut()
                .rfind(|refusal| refusal.applies_to(step, starts))
            {
                affected.push(Affected {
                    write,
                    action: FrameAction::Error(refusal.error.0),
                    is_repeat: refusal.failures > 0,
                });
                refusal.failures += 1;
            }
        }

        // Delay the responses to the requests in `slow`. A response starts with its request's correlation ID.
        for (effect, sent) in (0..).zip(event.effects()) {
            let EffectKind::Send { conn, chunks } = &sent.kind else { continue };
            let is_answered = |request: &Request| {
                *conn == request.conn
                    && without_size(chunks.clone())
                        .is_some_and(|frame| frame.starts_with(&request.correlation_id.to_be_bytes()))
            };

            if self.slow.iter().any(is_answered) {
                self.slow.retain(|request| !is_answered(request));
                let write = WriteId { ordinal: event.id.ordinal, effect };
                affected.push(Affected { write, action: FrameAction::Hold(RESPONSE_DELAY), is_repeat: false });
            }
        }
        affected
    }
}
