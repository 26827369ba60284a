//! Collects a client's effects with their causes: the current event, and any earlier events that they waited for.

use crate::protocol::node::{At, CallId, Causes, Effect, EffectKind, EventId, Note, Reply};

/// The time and the effects of one `handle` call.
pub(super) struct Outbox<'a> {
    pub at: At,
    /// The `WatchLog` call, if there is one. Log lines are sent as replies to it.
    pub log_watcher: Option<CallId>,
    /// Whether Kafka's client would handle this input inside a call of the application.
    pub is_in_application_thread: bool,
    out: &'a mut Vec<Effect>,
}

impl<'a> Outbox<'a> {
    pub(crate) fn new(at: At, out: &'a mut Vec<Effect>) -> Outbox<'a> {
        Outbox { at, log_watcher: None, is_in_application_thread: false, out }
    }

    /// The monotonic clock in milliseconds, the resolution of Kafka's clients.
    pub(crate) fn now_ms(&self) -> i64 {
        i64::try_from(self.at.now.mono.0 / 1000).unwrap_or(i64::MAX)
    }

    pub(crate) fn event(&self) -> EventId {
        self.at.event
    }

    pub(crate) fn emit(&mut self, earlier: &[EventId], kind: EffectKind) {
        let because = Causes::new(self.at.event, earlier.iter().copied());
        self.out.push(Effect { because, kind });
    }

    pub(crate) fn note(&mut self, earlier: &[EventId], note: Note) {
        self.emit(earlier, EffectKind::Note(note));
    }

    pub(crate) fn reply(&mut self, earlier: &[EventId], call: CallId, reply: Reply) {
        self.emit(earlier, EffectKind::Reply(call, reply));
    }
}
