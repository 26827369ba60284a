//! Remembers why each client of a *live* run (one without an end) made no progress, so that the page can still say so
//! after the client has ended. Such a sentence, like "the topic has no records", is a *reason*.
//!
//! A reason is read from the state of the client and the cluster, which events alone do not give. So it is sampled
//! after each new event of the client, and is not a part of the history.

use std::collections::VecDeque;

use super::{Run, RunSnapshot};
use crate::basics::message::Message;
use crate::presentation::history::accumulated::{ClientRef, History};
use crate::presentation::history::state::client_of;
use crate::protocol::node::{Instant, Note};
use crate::simulator::sim::Event;

/// The most changes that are kept.
const CHANGES_MAX: usize = 512;

/// What the state says about a client's reason.
pub(crate) enum StallStatus {
    /// The client has yet to begin its work, or is ending. It keeps the reason that it had.
    Inactive,
    /// The client is at work. It has no reason if it makes progress, or if the state shows no cause.
    Active(Option<Message>),
}

/// Reads a client's reason from the state. It is passed in as a function, because the code for that is in `observer`,
/// which imports this module.
pub(crate) type ReadReason = fn(RunSnapshot<'_>, ClientRef, Instant) -> StallStatus;

/// One client from a start of its process to the end: a client of the experiment after so many restarts, or the client
/// of a console tool.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ClientRun {
    Declared { client: usize, restarts: u32 },
    Tool { number: u64 },
}

impl ClientRun {
    fn of(history: &History, client_ref: ClientRef) -> Option<ClientRun> {
        if let ClientRef::Declared(client) = client_ref {
            return Some(ClientRun::Declared { client, restarts: history.clients.get(client)?.restarts });
        }

        let tool = history.tools.iter().find(|tool| tool.client_ref() == client_ref)?;
        Some(ClientRun::Tool { number: tool.number })
    }
}

/// From this event on, a client has this reason, or none.
#[derive(Clone)]
pub(super) struct Change {
    event: u64,
    client: ClientRun,
    why: Option<Message>,
}

#[derive(Clone, Default)]
pub(super) struct LastReasons {
    /// The changes, oldest first.
    changes: VecDeque<Change>,
    /// `None` if the run keeps no reasons.
    read: Option<ReadReason>,
}

impl LastReasons {
    pub(crate) fn add(&mut self, change: Change) {
        if self.changes.len() == CHANGES_MAX {
            self.changes.pop_front();
        }
        self.changes.push_back(change);
    }

    /// Keeps the changes of the first `ordinal` events.
    pub(crate) fn truncate(&mut self, ordinal: u64) {
        self.changes.retain(|change| change.event < ordinal);
    }

    fn before(&self, client: ClientRun, ordinal: u64) -> Option<&Message> {
        let mut changes = self.changes.iter();
        let last = changes.rfind(|change| change.client == client && change.event < ordinal)?;
        last.why.as_ref()
    }
}

impl Run {
    /// From now on, keeps the reasons that `read` finds.
    pub(crate) fn track_stall_reasons(&mut self, read: ReadReason) {
        self.last_reasons.read = Some(read);
    }

    /// How the newest event has changed the reason of the client that has handled it.
    pub(super) fn reason_change(&self, event: &Event) -> Option<Change> {
        let read = self.last_reasons.read?;
        let client_ref = self.client_in(event)?;

        // A tool can get its records, or its last acknowledgement, in the event in which it exits.
        let is_progress = |note: &Note| matches!(note, Note::RecordsPolled { .. } | Note::BatchCompleted { .. });
        let why = if event.notes().any(is_progress) {
            None
        } else {
            match read(self.latest_snapshot(), client_ref, event.at) {
                StallStatus::Inactive => return None,
                StallStatus::Active(why) => why,
            }
        };

        let client = ClientRun::of(&self.history, client_ref)?;
        let has_changed = self.last_reasons.before(client, u64::MAX) != why.as_ref();
        has_changed.then_some(Change { event: event.id.ordinal, client, why })
    }

    fn client_in(&self, event: &Event) -> Option<ClientRef> {
        let process = event.process()?;
        if let Some(client) = client_of(self.latest_lab(), process) {
            return Some(ClientRef::Declared(client));
        }

        let mut tools = self.history.tools.iter();
        Some(
            tools
                .find(|tool| tool.is_latest && tool.terminal == process)?
                .client_ref(),
        )
    }

    /// The last reason that a client has had in the events of `history`.
    pub(super) fn last_reason(&self, history: &History, client_ref: ClientRef) -> Option<&Message> {
        self.last_reasons
            .before(ClientRun::of(history, client_ref)?, history.event_count)
    }
}
