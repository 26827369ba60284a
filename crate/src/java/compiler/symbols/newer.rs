//! The classes and methods that Java has added since release 17, as far as Kafka applications use them.
//!
//! With this list, an error can say which release a name needs.

use super::{Symbols, Type};
use crate::basics::message::{Message, message};

/// The simple name of a class, its new members, and their release.
const MEMBERS: [(&str, &str, u8); 12] = [
    ("ExecutorService", "close", 19),
    ("Future", "resultNow exceptionNow state", 19),
    ("Thread", "threadId", 19),
    ("HashMap", "newHashMap", 19),
    ("Duration", "isPositive", 18),
    ("Thread", "ofVirtual ofPlatform startVirtualThread isVirtual", 21),
    ("Executors", "newVirtualThreadPerTaskExecutor newThreadPerTaskExecutor", 21),
    ("List", "getFirst getLast addFirst addLast removeFirst removeLast reversed", 21),
    ("LinkedHashMap", "firstEntry lastEntry pollFirstEntry pollLastEntry putFirst putLast reversed", 21),
    ("Math", "clamp", 21),
    ("StringBuilder", "repeat", 21),
    ("Stream", "gather", 24),
];

/// The simple names of new classes, and their release.
const CLASSES: [(&str, u8); 3] =
    [("SequencedCollection SequencedMap SequencedSet", 21), ("Gatherer Gatherers", 24), ("IO ScopedValue", 25)];

fn has(names: &str, name: &str) -> bool {
    names.split(' ').any(|known| known == name)
}

pub(crate) fn newer(what: &str, release: u8) -> Message {
    message!("java-newer", what, release = u32::from(release))
}

pub(super) fn newer_class(name: &str) -> Option<Message> {
    CLASSES
        .iter()
        .find(|(names, _)| has(names, name))
        .map(|(_, release)| newer(name, *release))
}

impl Symbols<'_> {
    pub(crate) fn newer_member(&self, ty: &Type, name: &str) -> Option<Message> {
        let (owner, _, release) = MEMBERS
            .iter()
            .find(|(owner, names, _)| has(names, name) && self.is_real_subtype(ty, owner))?;
        Some(newer(&format!("{owner}.{name}"), *release))
    }
}
