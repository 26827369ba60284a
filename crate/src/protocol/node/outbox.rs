//! The [`Outbox`], to which a node appends its effects. It records with each effect the events that have caused it.

use super::{At, Causes, Effect, EffectKind, EventId, Note};

/// Collects a node's effects while it handles one event.
pub struct Outbox<'a> {
    at: At,
    earlier: Vec<EventId>,
    effects: &'a mut Vec<Effect>,
}

impl<'a> Outbox<'a> {
    pub fn new(at: At, effects: &'a mut Vec<Effect>) -> Outbox<'a> {
        Outbox { at, earlier: Vec::new(), effects }
    }

    pub fn at(&self) -> At {
        self.at
    }

    /// An outbox whose effects also have the `earlier` events as causes.
    pub fn because(&mut self, earlier: impl IntoIterator<Item = EventId>) -> Outbox<'_> {
        let Causes { earlier, .. } = Causes::new(self.at.event, self.earlier.iter().copied().chain(earlier));
        Outbox { at: self.at, earlier, effects: self.effects }
    }

    /// The index that the next effect has within its event.
    pub(crate) fn next_index(&self) -> u32 {
        self.effects.len() as u32
    }

    pub fn emit(&mut self, kind: EffectKind) {
        let because = Causes { now: self.at.event, earlier: self.earlier.clone() };
        self.effects.push(Effect { because, kind });
    }

    pub fn note(&mut self, note: Note) {
        self.emit(EffectKind::Note(note));
    }
}
