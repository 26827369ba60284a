//! The two numbers of a released mark, link or violation. Their meaning depends on its kind.

use serde::{Serialize, Serializer};

use crate::history::fault::FaultEvent;
use crate::sim::Verb;

/// `a` and `b`. Those that have a name are serialized, as the map `quantities`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Numbers(pub [Number; 2]);

pub(crate) type Number = (Option<&'static str>, i64);

pub(crate) const UNUSED: Number = (None, -1);

impl Numbers {
    pub fn a(self) -> i64 {
        self.0[0].1
    }

    pub fn b(self) -> i64 {
        self.0[1].1
    }
}

impl Serialize for Numbers {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.into_iter().filter_map(|(name, value)| Some((name?, value))))
    }
}

pub(crate) fn named(name: &'static str, value: impl Into<i64>) -> Number {
    (Some(name), value.into())
}

/// A negative value stands for none, and has no name.
pub(crate) fn optional(name: &'static str, value: i64) -> Number {
    ((value >= 0).then_some(name), value)
}

pub(crate) fn index(index: Option<usize>) -> i64 {
    index.map_or(-1, |index| index as i64)
}

pub(crate) fn record(id: Option<usize>) -> Number {
    optional("recordId", index(id))
}

pub(crate) fn fault_parameter(fault: &FaultEvent) -> Number {
    match (fault.error, fault.ms) {
        (Some(error), _) => named("errorCode", error.0),
        (_, Some(ms)) => ((fault.verb != Verb::SendAgain).then_some("ms"), ms as i64),
        _ => optional("peerLane", index(fault.peer_lane)),
    }
}
