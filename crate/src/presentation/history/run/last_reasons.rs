//! The reasons that the clients of a live run have had, so that a client that has ended keeps its last one.
//!
//! A reason is read from the state of the client and the cluster, which events alone do not give. So it is sampled
//! after each new event of the client, and is not a part of the history.

use std::collections::VecDeque;

use super::{Run, Snapshot};
use crate::basics::message::Message;
use crate::presentation::history::accumulated::{History, Sender};
use crate::presentation::history::state::client_of;
use crate::protocol::node::{Instant, Note};
use crate::simulator::sim::Event;

/// The most changes that are kept.
const CHANGES_MAX: usize = 512;

/// What the state says about a client's reason.
pub(crate) enum CurrentReason {
    /// The client has yet to begin its work, or is ending. It keeps the reason that it had.
    NotAtWork,
    AtWork(Option<Message>),
}

/// Reads a client's reason from the state. The observer does that, and is a layer above the run.
pub(crate) type ReadReason = fn(Snapshot<'_>, Sender, Instant) -> CurrentReason;

/// One run of a client, from its start to its end.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ClientRun {
    Declared { client: usize, restarts: u32 },
    Tool { number: u64 },
}

impl ClientRun {
    fn of(history: &History, sender: Sender) -> Option<ClientRun> {
        if let Sender::Client(client) = sender {
            return Some(ClientRun::Declared { client, restarts: history.clients.get(client)?.restarts });
        }

        let tool = history.tools.iter().find(|tool| tool.sender() == sender)?;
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
    pub(crate) fn keep_reasons(&mut self, read: ReadReason) {
        self.last_reasons.read = Some(read);
    }

    /// How the newest event has changed the reason of the client that has handled it.
    pub(super) fn reason_change(&self, event: &Event) -> Option<Change> {
        let read = self.last_reasons.read?;
        let sender = self.sender_in(event)?;

        // A tool can get its records, or its last acknowledgement, in the event in which it exits.
        let is_progress = |note: &Note| matches!(note, Note::RecordsPolled { .. } | Note::BatchCompleted { .. });
        let why = if event.notes().any(is_progress) {
            None
        } else {
            match read(self.frontier_snapshot(), sender, event.at) {
                CurrentReason::NotAtWork => return None,
                CurrentReason::AtWork(why) => why,
            }
        };

        let client = ClientRun::of(&self.history, sender)?;
        let has_changed = self.last_reasons.before(client, u64::MAX) != why.as_ref();
        has_changed.then_some(Change { event: event.id.ordinal, client, why })
    }

    fn sender_in(&self, event: &Event) -> Option<Sender> {
        let process = event.process()?;
        if let Some(client) = client_of(self.frontier(), process) {
            return Some(Sender::Client(client));
        }

        let mut tools = self.history.tools.iter();
        Some(
            tools
                .find(|tool| tool.is_latest && tool.terminal == process)?
                .sender(),
        )
    }

    /// The last reason that a client has had in the events of `history`.
    pub(super) fn last_reason(&self, history: &History, sender: Sender) -> Option<&Message> {
        self.last_reasons
            .before(ClientRun::of(history, sender)?, history.events)
    }
}
