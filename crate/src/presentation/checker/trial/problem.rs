//! The reasons why one run of a program under test does not pass.

use crate::basics::message::Message;
use crate::java::Race;
use crate::presentation::checker::requirements::Unmet;

pub(in crate::presentation::checker) enum Problem {
    /// The program does not meet a requirement.
    Unmet(Unmet),
    /// The program meets the requirements without touching a record or a row, so they test nothing.
    NoSteps,
    /// The program meets the requirements, but does not become idle.
    NeverIdle,
    /// The program polls or retries without waiting, so the run cannot be finished. A requirement may be unmet too.
    TooManyEvents(Option<Unmet>),
    /// The program keeps sending this value, which the broker will never accept.
    EndlessRetry(String),
    /// The program has reached a limit of the interpreter, or something that is not supported.
    Stopped(Message),
    /// Two threads have been inside a collection without a lock at the same time.
    Race(Race),
    /// The run proves no mistake, but the check cannot end in a pass either.
    Incomplete(CoverageGap),
}

impl Problem {
    pub(crate) fn unmet(&self) -> Option<&Unmet> {
        match self {
            Problem::Unmet(unmet) | Problem::TooManyEvents(Some(unmet)) => Some(unmet),
            _ => None,
        }
    }
}

/// What a check has been unable to try.
pub(in crate::presentation::checker) enum CoverageGap {
    /// A run without faults has had steps that were not recorded, and so get no faults.
    TooManySteps,
    /// The `send` on this line was refused, because no transaction was open. Kafka's producer would still buffer its
    /// record, and ours does not.
    SendOutsideTransaction(Option<u32>),
    /// The program has not worked through the backlog, the many generated records that end a check. The first of them
    /// has this value.
    UnfinishedBacklog(String),
    /// A requirement holds only for the exercise's own records, such as "the total is 3", and so was dropped for the
    /// backlog. The program commits a backlog record too early, and the other requirements show no harm from a crash.
    BacklogRequirementDropped,
}
