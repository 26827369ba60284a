//! The two numbers `a` and `b` that a mark, link or violation has in the released API. Their meaning depends on its
//! kind, as `history::kinds` lists. For example, an append has its first and its last offset.

use serde::{Serialize, Serializer};

use crate::history::fault::FaultEvent;
use crate::sim::Verb;

/// The numbers `a` and `b`. Those that have a name are serialized, as the map `quantities`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Numbers(pub [Number; 2]);

/// A value, and its name if it is serialized.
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

/// A number that has its name only if it is not negative, because a negative value stands for none.
pub(crate) fn optional(name: &'static str, value: i64) -> Number {
    ((value >= 0).then_some(name), value)
}

/// An index as a number, with −1 for none.
pub(crate) fn index(index: Option<usize>) -> i64 {
    index.map_or(-1, |index| index as i64)
}

pub(crate) fn record(id: Option<usize>) -> Number {
    optional("recordId", index(id))
}

/// The number `a` of a fault: its error code, its span in milliseconds, or the lane at the other end of its link.
pub(crate) fn fault_parameter(fault: &FaultEvent) -> Number {
    if let Some(error) = fault.error {
        return named("errorCode", error.0);
    }

    match fault.ms {
        Some(ms) if fault.verb == Verb::SendAgain => (None, ms as i64),
        Some(ms) => named("ms", ms as i64),
        None => optional("peerLane", index(fault.peer_lane)),
    }
}
