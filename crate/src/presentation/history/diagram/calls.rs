//! Tracks the calls that programs make to their clients, such as `send` and `poll`, from the call to its result.
//!
//! Each call gets a [`CallRow`] in the sequence diagram, and a `send` also gets a [`RecordTrace`]. A call id is unique
//! only within one client, so a call is identified by its id and its `lane`, the client's column in the diagram.

use super::record_trace::{Failure, Success};
use super::{CallRow, Diagram, DiagramBuilder, RecordTrace};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{CallId, Command, Reply};

#[derive(Clone, Copy)]
struct TrackedCall {
    /// The ordinal of the event in which the call began.
    began_in: u64,
    /// Whether the call has its result. A `send` returns at once, and gets its result later, in the callback.
    is_complete: bool,
    /// The record, if the call is a `send`.
    record_id: Option<usize>,
}

#[derive(Clone, Default)]
pub(super) struct CallTracker {
    /// The calls, by lane and call id.
    calls: BTreeMap<(usize, CallId), TrackedCall>,
}

impl CallTracker {
    /// The id of the record that a call sent, if it is a `send`.
    pub(super) fn record_id(&self, lane: usize, call: CallId) -> Option<usize> {
        self.calls.get(&(lane, call))?.record_id
    }

    pub(super) fn contains(&self, lane: usize, call: CallId) -> bool {
        self.calls.contains_key(&(lane, call))
    }

    fn insert(&mut self, lane: usize, call: CallId, began_in: u64, record_id: Option<usize>) {
        self.calls
            .insert((lane, call), TrackedCall { began_in, is_complete: false, record_id });
    }

    pub(super) fn remove(&mut self, lane: usize, call: CallId) {
        self.calls.remove(&(lane, call));
    }

    pub(super) fn remove_lane(&mut self, lane: usize) {
        self.calls.retain(|(caller, _), _| *caller != lane);
    }

    /// Drops the calls that began before the event `first_recent`, unless they may still complete.
    pub(super) fn prune(&mut self, diagram: &Diagram, first_recent: u64) {
        // The event in which each lane's last call began.
        let mut last_calls = BTreeMap::new();
        for ((lane, _), call) in &self.calls {
            let last = last_calls.entry(*lane).or_insert(0);
            *last = call.began_in.max(*last);
        }

        self.calls.retain(|(lane, _), call| {
            let is_recent = call.began_in >= first_recent;
            let is_in_diagram = call.began_in >= diagram.events.start;
            // A poll may block for longer than the diagram reaches back, so a lane's last call can return at any age.
            let is_last_of_lane = last_calls.get(lane) == Some(&call.began_in);
            let may_still_complete = !call.is_complete && (is_in_diagram || is_last_of_lane);
            is_recent || may_still_complete
        });
    }
}

impl DiagramBuilder {
    /// Tracks a call of the lane's program, which began in the event `ordinal`.
    pub(super) fn add_call(&mut self, ordinal: u64, lane: usize, call: CallId, command: &Command) {
        let Some(client) = self.client(lane) else { return };
        if command.is_internal() || matches!(command, Command::Configure { .. } | Command::ListenerReturned) {
            return;
        }

        match command {
            Command::Send(_) => self.add_send(ordinal, lane, call),
            _ => self.call_tracker.insert(lane, call, ordinal, None),
        }

        let rows = self.diagram.calls.entry(client).or_default();
        rows.push(CallRow { began_in: ordinal, returned_in: None });
        self.first_calls.entry(client).or_insert(ordinal);
    }

    /// Tracks a call of `send`, and adds its record to the diagram.
    pub(super) fn add_send(&mut self, ordinal: u64, lane: usize, call: CallId) {
        let record_id = self.diagram.counts().records;
        self.diagram
            .records
            .push(RecordTrace { lane, call, sent_in: ordinal, ..RecordTrace::default() });
        self.call_tracker.insert(lane, call, ordinal, Some(record_id));
    }

    /// Applies a client's reply to its call, and to that call's record. A reply to an untracked call is ignored.
    pub(super) fn add_reply(&mut self, ordinal: u64, lane: usize, call_id: CallId, reply: &Reply) {
        let Some(client) = self.client(lane) else { return };
        let Some(call) = self.call_tracker.calls.get_mut(&(lane, call_id)) else { return };
        let is_send = call.record_id.is_some();
        if is_send_result(reply) || (returns_from_call(reply) && !is_send) {
            call.is_complete = true;
        }

        let Some(rows) = self.diagram.calls.get_mut(&client) else { return };
        if returns_from_call(reply)
            && let Ok(index) = rows.binary_search_by_key(&call.began_in, |row| row.began_in)
        {
            rows[index].returned_in.get_or_insert(ordinal);
        }

        if let Some(record) = call.record_id.and_then(|id| self.diagram.record_mut(id)) {
            set_result(record, ordinal, reply);
        }
    }
}

/// Whether a reply returns control to the program. Callbacks and printed output are replies too, but do not.
///
/// `Failed` counts, because a blocking call such as `poll` fails with it. It is also the callback of a failed `send`,
/// but `add_reply` keeps only a call's first return.
fn returns_from_call(reply: &Reply) -> bool {
    !matches!(reply, Reply::Acked(_) | Reply::Printed(_) | Reply::Rebalance { .. })
}

fn is_send_result(reply: &Reply) -> bool {
    matches!(reply, Reply::Acked(_) | Reply::Failed(_) | Reply::Threw(_))
}

/// Gives a record its result, if the reply to its `send` has one.
fn set_result(record: &mut RecordTrace, ordinal: u64, reply: &Reply) {
    match reply {
        Reply::Acked(metadata) => record.ok = Some(Success { event: ordinal, offset: metadata.offset }),
        Reply::Failed(exception) | Reply::Threw(exception) => {
            record.failed = Some(Failure { event: ordinal, exception: exception.to_string().into() });
        }
        _ => {}
    }
}
