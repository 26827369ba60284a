//! The released form of marks, links and violations: a kind, and two numbers whose meaning depends on it.
//!
//! It is derived from the typed events. It is not in `compat`, because public fields of stories and views hold it. The crate
//! and the page use a kind to classify an event, and never read its numbers or its text.

mod link;
mod mark;

pub use link::{WhyKind, WhyLink};
pub use mark::{Mark, MarkKind};

use serde::{Serialize, Serializer};

use super::fault::FaultEvent;
use super::session::{ViolationEvent, ViolationKind};
use crate::sim::Verb;

/// `a` and `b`. Those that have a name are serialized, as the map `quantities`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Numbers([Number; 2]);

type Number = (Option<&'static str>, i64);

const UNUSED: Number = (None, -1);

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

fn named(name: &'static str, value: impl Into<i64>) -> Number {
    (Some(name), value.into())
}

/// A negative value stands for none, and has no name.
fn optional(name: &'static str, value: i64) -> Number {
    ((value >= 0).then_some(name), value)
}

fn index(index: Option<usize>) -> i64 {
    index.map_or(-1, |index| index as i64)
}

fn record(id: Option<usize>) -> Number {
    optional("recordId", index(id))
}

fn fault_parameter(fault: &FaultEvent) -> Number {
    match (fault.error, fault.ms) {
        (Some(error), _) => named("errorCode", error.0),
        (_, Some(ms)) => ((fault.verb != Verb::SendAgain).then_some("ms"), ms as i64),
        _ => optional("peerLane", index(fault.peer_lane)),
    }
}

impl ViolationEvent {
    pub(super) fn released(&self) -> (ViolationKind, Numbers) {
        let (kind, a, b) = match *self {
            Self::AcknowledgedLost { offset, records } => {
                (ViolationKind::AcknowledgedLost, optional("offset", offset), named("records", records))
            }
            Self::LogsDiffer { offset } => (ViolationKind::LogsDiffer, optional("offset", offset), UNUSED),
            Self::TwoLeaders { leader_epoch } => {
                (ViolationKind::TwoLeaders, named("leaderEpoch", leader_epoch), UNUSED)
            }
        };
        (kind, Numbers([a, b]))
    }
}
