//! Remembers why each client was stalled, such as "the topic has no records", so that the page can still say so after
//! the client has ended. Only a run without an end, as in the playground, does this.
//!
//! A stall reason is read from the state of the client and the cluster, and cannot be derived from the events later. So
//! it is sampled after each new event of the client, and each change is stored.

use std::collections::VecDeque;

use super::{Run, RunSnapshot};
use crate::basics::message::Message;
use crate::presentation::history::accumulated::{ClientRef, History};
use crate::presentation::history::state::client_of;
use crate::protocol::node::{Instant, Note};
use crate::simulator::sim::Event;

/// The most changes that are kept.
const CHANGES_MAX: usize = 512;

/// Whether a client is stalled at one instant.
pub(crate) enum StallStatus {
    /// The client has yet to begin its work, or is ending. Its last stall reason is kept.
    Inactive,
    /// The client is at work, and this replaces its last stall reason. It is `None` if the client makes progress, or if
    /// no cause is known.
    Active(Option<Message>),
}

/// Reads a client's status from the state. It is passed in as a function, because the code for that is in `observer`,
/// which imports this module.
pub(crate) type ReadStallStatus = fn(RunSnapshot<'_>, ClientRef, Instant) -> StallStatus;

/// A client from one start of its process to the exit. A restarted client does not inherit the old stall reason.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ClientIncarnation {
    /// One of the experiment's clients.
    Declared { client: usize, restarts: u32 },
    /// The client of one invocation of a console tool.
    Tool { number: u64 },
}

impl ClientIncarnation {
    fn of(history: &History, client_ref: ClientRef) -> Option<ClientIncarnation> {
        if let ClientRef::Declared(client) = client_ref {
            return Some(ClientIncarnation::Declared { client, restarts: history.clients.get(client)?.restarts });
        }

        let tool = history.tools.iter().find(|tool| tool.client_ref() == client_ref)?;
        Some(ClientIncarnation::Tool { number: tool.number })
    }
}

/// From this event on, a client has this stall reason, or none.
#[derive(Clone)]
pub(super) struct ReasonChange {
    event: u64,
    client: ClientIncarnation,
    reason: Option<Message>,
}

#[derive(Clone, Default)]
pub(super) struct StallReasons {
    /// The changes, oldest first.
    changes: VecDeque<ReasonChange>,
    /// `None` if the run does not track stall reasons.
    read_status: Option<ReadStallStatus>,
}

impl StallReasons {
    pub(crate) fn add(&mut self, change: ReasonChange) {
        if self.changes.len() == CHANGES_MAX {
            self.changes.pop_front();
        }
        self.changes.push_back(change);
    }

    /// Keeps the changes of the first `event_count` events.
    pub(crate) fn truncate(&mut self, event_count: u64) {
        self.changes.retain(|change| change.event < event_count);
    }

    /// A client's stall reason after the first `event_count` events.
    fn reason_after(&self, client: ClientIncarnation, event_count: u64) -> Option<&Message> {
        let mut changes = self.changes.iter();
        let last = changes.rfind(|change| change.client == client && change.event < event_count)?;
        last.reason.as_ref()
    }

    fn latest_reason(&self, client: ClientIncarnation) -> Option<&Message> {
        self.reason_after(client, u64::MAX)
    }
}

impl Run {
    /// From now on, keeps the stall reasons that `read_status` finds.
    pub(crate) fn track_stall_reasons(&mut self, read_status: ReadStallStatus) {
        self.stall_reasons.read_status = Some(read_status);
    }

    /// The change of stall reason that the newest event causes for its client, if any.
    pub(super) fn stall_reason_change(&self, event: &Event) -> Option<ReasonChange> {
        let read_status = self.stall_reasons.read_status?;
        let client_ref = self.client_in(event)?;

        // A tool can get its records, or its last acknowledgement, in the event in which it exits.
        let is_progress = |note: &Note| matches!(note, Note::RecordsPolled { .. } | Note::BatchCompleted { .. });
        let reason = if event.notes().any(is_progress) {
            None
        } else {
            match read_status(self.latest_snapshot(), client_ref, event.at) {
                StallStatus::Inactive => return None,
                StallStatus::Active(reason) => reason,
            }
        };

        let client = ClientIncarnation::of(&self.history, client_ref)?;
        let has_changed = self.stall_reasons.latest_reason(client) != reason.as_ref();
        has_changed.then_some(ReasonChange { event: event.id.ordinal, client, reason })
    }

    /// The client that runs in the process of this event.
    fn client_in(&self, event: &Event) -> Option<ClientRef> {
        let process = event.process()?;
        if let Some(client) = client_of(self.latest_lab(), process) {
            return Some(ClientRef::Declared(client));
        }

        // The tools of one console run one after another in the same process, which is their `terminal`.
        let tool = self
            .history
            .tools
            .iter()
            .find(|tool| tool.is_latest && tool.terminal == process)?;
        Some(tool.client_ref())
    }

    /// A client's last stall reason in the events that `history` covers.
    pub(super) fn last_reason(&self, history: &History, client_ref: ClientRef) -> Option<&Message> {
        self.stall_reasons
            .reason_after(ClientIncarnation::of(history, client_ref)?, history.event_count)
    }
}
