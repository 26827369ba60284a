//! The kinds of round in the check of a program, and the faults that each kind tries.
//!
//! A round runs the program once without faults, and then once for each [`FaultPoint`] that
//! [`RoundKind::select_points`] picks. The first round is the most thorough. Later ones change the input or the timing,
//! and try fewer points.

use std::sync::Arc;

use super::points::{FaultPoint, POINTS_MAX, fault_points, sample};
use super::step::Step;
use crate::simulator::experiment::JavaFault;
use crate::simulator::experiment::exercise::ExerciseFault;

/// How many points a kind of fault has in each round after the first, if the fault is over at once, as a crash is.
const LATER_POINTS_MAX: usize = 9;
/// The limit for a fault that lasts, such as an outage. It is lower, because such runs take longer to simulate.
const LATER_LONG_POINTS_MAX: usize = 3;
const BACKLOG_CRASHES_MAX: usize = 3;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum RoundKind {
    /// The program gets the exercise's first set of input records.
    First,
    /// The program gets a further set of input records.
    OtherData,
    /// The program's threads run in another order.
    OtherSchedule,
    /// An automatic commit is due after each poll. In production its interval can end at any poll, but the checker's
    /// runs are too short for that to happen by itself.
    DueAutoCommit,
    /// Like `DueAutoCommit`, for `group.protocol=consumer`. The commit then includes the records of the same poll.
    RacingAutoCommit,
    /// Searches for data races, by holding each of the program's threads inside the collections that they share.
    ///
    /// A held thread may make a correct program miss a timeout. So these runs evaluate no requirement, and the summary
    /// of a pass does not count them. Only a race fails one.
    Races,
    /// Continues an earlier round's run without faults with many more records, because some programs commit too early
    /// only after many records, or after some time.
    ///
    /// If the program works on such a record whose offset it has already committed, up to three more runs crash it
    /// there. They must meet each requirement that the long run has met without a crash.
    Backlog,
}

impl RoundKind {
    /// Whether the round runs a data set's own records against the exercise's requirements.
    pub(crate) fn is_ordinary(self) -> bool {
        !matches!(self, RoundKind::Races | RoundKind::Backlog)
    }

    /// The change of timing that applies to every run of the round.
    pub(crate) fn timing(self) -> Option<JavaFault> {
        match self {
            RoundKind::First | RoundKind::OtherData | RoundKind::Backlog => None,
            RoundKind::OtherSchedule => Some(JavaFault::Jitter),
            RoundKind::DueAutoCommit | RoundKind::RacingAutoCommit => Some(JavaFault::AutoCommit),
            RoundKind::Races => Some(JavaFault::FindRaces),
        }
    }

    /// Chooses where the round injects `fault`. `steps` are the program's sends, commits and so on in one run.
    pub(crate) fn select_points(self, fault: ExerciseFault, steps: &Arc<[Step]>) -> Vec<FaultPoint> {
        match (self, fault) {
            (RoundKind::First | RoundKind::OtherData | RoundKind::OtherSchedule, _) => {
                fault_points(fault, steps, self.points_max(fault))
            }
            (RoundKind::DueAutoCommit | RoundKind::RacingAutoCommit, ExerciseFault::Crash) => {
                let crashes = fault_points(fault, steps, POINTS_MAX).into_iter();
                crashes
                    .filter(FaultPoint::is_right_after_commit)
                    .take(LATER_POINTS_MAX)
                    .collect()
            }
            // Like a crash, an exception or a hang ends a process in the middle of a poll's records.
            (RoundKind::RacingAutoCommit, ExerciseFault::Throw | ExerciseFault::Hang) => {
                fault_points(fault, steps, self.points_max(fault))
            }
            // These faults run code that is otherwise unused: a `catch`, a rebalance listener and a shutdown hook.
            // One point, the middle one, is enough for that.
            (RoundKind::Races, ExerciseFault::Throw | ExerciseFault::Rebalance | ExerciseFault::Shutdown) => {
                let mut points = fault_points(fault, steps, POINTS_MAX);
                points.retain(|point| point.variation.is_none());
                Vec::from_iter(points.get(points.len() / 2).cloned())
            }
            (RoundKind::Backlog, ExerciseFault::Crash) => {
                let mut crashes = fault_points(fault, steps, usize::MAX);
                crashes.retain(FaultPoint::is_after_early_commit);
                sample(&crashes, BACKLOG_CRASHES_MAX)
            }
            // The other faults do not affect what these rounds look for.
            (RoundKind::DueAutoCommit | RoundKind::RacingAutoCommit | RoundKind::Races | RoundKind::Backlog, _) => {
                Vec::new()
            }
        }
    }

    pub(crate) fn points_max(self, fault: ExerciseFault) -> usize {
        match self {
            RoundKind::First => POINTS_MAX,
            _ if fault.is_long() => LATER_LONG_POINTS_MAX,
            _ => LATER_POINTS_MAX,
        }
    }
}
