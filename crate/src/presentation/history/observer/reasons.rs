//! Tells the user in one sentence why a client makes no progress. `stalled.rs` finds the reason for a producer, and
//! `idle.rs` for a consumer.
//!
//! A reason names one cause, which the state proves. Where the state proves none, the reason says only what the client
//! waits for.

use super::Observer;
use crate::basics::message::{Message, ids, message};
use crate::kafka::client::Client;
use crate::presentation::history::accumulated::ClientRef;
use crate::presentation::history::run::{RunSnapshot, StallStatus};
use crate::presentation::history::status::ProcessStatus;
use crate::protocol::node::Instant;

/// Why a client makes no progress at this instant. A live run, as in the playground, samples these reasons, so that it
/// can still show the last one after the client has ended.
pub(crate) fn current_reason(snapshot: RunSnapshot<'_>, client_ref: ClientRef, now: Instant) -> StallStatus {
    let observer = Observer::new(snapshot);
    if !observer.is_expected_to_progress(client_ref) {
        return StallStatus::Inactive;
    }

    let why_idle = || Some(observer.why_unexpectedly_idle(client_ref)?.why);
    StallStatus::Active(observer.why_stalled(client_ref, now).or_else(why_idle))
}

impl Observer<'_> {
    /// A producer is expected to make progress whenever it runs. A consumer must also be subscribed, must have polled,
    /// and must not be leaving its group.
    fn is_expected_to_progress(&self, client_ref: ClientRef) -> bool {
        let Some(client) = self.running_client(client_ref) else { return false };
        let consumer = client.any_consumer_state();
        consumer.is_none_or(|consumer| consumer.has_polled && consumer.is_subscribed() && !consumer.is_leaving)
    }

    /// The reason that a client had before it ended or began to close. Returns `None` while the client still runs, and
    /// if it was killed.
    pub(crate) fn last_reason_if_ended(&self, client_ref: ClientRef) -> Option<Message> {
        let why = self.snapshot.last_reason(client_ref)?;
        let is_leaving = |client: &Client| client.consumer_state().is_some_and(|consumer| consumer.is_leaving);
        let has_ended = self.running_client(client_ref).is_none_or(is_leaving);
        if !has_ended || self.is_killed(client_ref) {
            return None;
        }

        // A reason about where the consumer started to read stays true. Any other is reworded as a past one.
        let is_about_start_position =
            why.has_any(ids!["idle-latest", "idle-tool-latest", "idle-tool-at-end", "idle-share-start"]);
        Some(if is_about_start_position { why.clone() } else { message!("reason-ended", why) })
    }

    fn is_killed(&self, client_ref: ClientRef) -> bool {
        let ClientRef::Declared(client) = client_ref else { return false };
        self.client_status(client) == ProcessStatus::Crashed && !self.has_program_exited(client)
    }
}
