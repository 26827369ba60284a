//! Tests the condition that a lesson's next step waits for, such as `leader(t-0) == 2`, after each event of a run.
//!
//! Evaluating a condition can read every log, and most events only move bytes over the network. So
//! [`ConditionWatcher`] skips the evaluation after an event that cannot have changed the result.

use crate::presentation::history::observer::Observer;
use crate::presentation::history::run::RunSnapshot;
use crate::presentation::history::state::servers;
use crate::protocol::node::{EffectKind, Input, Note};
use crate::protocol::wire::ApiKey;
use crate::simulator::script::expression::{Expr, Observation, Operator, Value};
use crate::simulator::sim::{Event, EventKind};

/// Watches one condition until it is true. Use a new watcher for each condition.
#[derive(Debug, Clone, Default)]
pub(super) struct ConditionWatcher {
    /// The highest end offset of any node's metadata at the last evaluation, and `None` before the first.
    evaluated_metadata_end: Option<i64>,
}

impl ConditionWatcher {
    /// Whether the condition is true after the snapshot's last event.
    pub(super) fn has_become_true(&mut self, condition: &Expr, snapshot: &RunSnapshot<'_>) -> bool {
        // Metadata is compared separately, because an event's effects need not show that it has changed.
        let metadata_end = Some(newest_metadata_end(snapshot));
        if self.evaluated_metadata_end == metadata_end && is_unaffected_by_last_event(condition, snapshot) {
            return false;
        }

        self.evaluated_metadata_end = metadata_end;
        holds(condition, &Observer::new(*snapshot))
    }
}

/// Whether a condition is true. It stops at the first false operand of `and`, so that a cheap test can guard one that
/// reads the logs.
pub(super) fn holds(condition: &Expr, observer: &Observer<'_>) -> bool {
    match condition {
        Expr::Binary(Operator::And, left, right) => holds(left, observer) && holds(right, observer),
        _ => condition.evaluate(observer) == Some(Value::Bool(true)),
    }
}

/// Returns 0 while all nodes are down.
fn newest_metadata_end(snapshot: &RunSnapshot<'_>) -> i64 {
    servers(snapshot.lab)
        .filter_map(|(_, server)| Some(server.metadata()?.end_offset))
        .max()
        .unwrap_or(0)
}

/// Whether the last event has only moved frames or the clock, and the condition reads neither of those.
fn is_unaffected_by_last_event(condition: &Expr, snapshot: &RunSnapshot<'_>) -> bool {
    let last_event = snapshot
        .event_count
        .checked_sub(1)
        .and_then(|number| snapshot.event(number));
    let traffic_functions = [Observation::Now, Observation::Requests, Observation::Responses, Observation::Events];
    last_event.is_some_and(is_only_traffic) && !condition.calls(&traffic_functions)
}

/// Whether an event only moves frames or the clock. Most events do, and they cannot change a log, a group or a client.
fn is_only_traffic(event: &Event) -> bool {
    let is_traffic = |effect: &EffectKind| match effect {
        // A request with batches changes the state of its producer's sends.
        EffectKind::Note(Note::RequestSent { batches, .. }) => batches.is_empty(),
        // Produce, the lowest API key, can change a log. Any other request is only traffic.
        EffectKind::Note(Note::RequestReceived { api_key, .. }) => *api_key > ApiKey::PRODUCE.0,
        EffectKind::Note(Note::FollowerFetched { .. }) | EffectKind::Send { .. } => true,
        _ => false,
    };

    let EventKind::Handled { input, effects, .. } = &event.what else { return false };
    matches!(input, Input::Bytes { .. } | Input::Written { .. } | Input::Tick)
        && effects.iter().all(|effect| is_traffic(&effect.kind))
}
