//! Decides whether the reader has solved a lesson's challenge by the position. Once solved, it stays so on that branch.
//!
//! A challenge has a goal and conditions of failure, all of which are expressions over the run's history. A long run
//! discards parts of that history: it summarizes old records as counts, and drops its oldest events. If an expression
//! needs a discarded part, the challenge counts as failed.

use serde::Serialize;

use super::{Session, SessionError};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::run::Run;
use crate::simulator::experiment::{Challenge, Text};
use crate::simulator::script::expression::{ClientObservation, Expr, Ids, Observation, SendObservation, Value};

/// A run is searched for its solution at the first event of each such interval.
const WATCH_EVERY_US: i64 = 250_000;

/// The lists of sends that read single records. A summarized history keeps only the newest records.
const RECORD_LISTS: [Ids; 3] = [Ids::Log, Ids::Landed, Ids::FailedButLanded];

/// The functions that read single records.
const RECORD_FUNCTIONS: [Observation; 9] = [
    Observation::Client(ClientObservation::Received),
    Observation::Client(ClientObservation::Skipped),
    Observation::Sends(SendObservation::Values),
    Observation::Sends(SendObservation::Keys),
    Observation::Sends(SendObservation::Partitions),
    Observation::Sends(SendObservation::Offsets),
    Observation::Sends(SendObservation::Reordered),
    Observation::Sends(SendObservation::Aborted),
    Observation::Sends(SendObservation::Open),
];

/// The functions that read processed records. They are incomplete only if processed records have been discarded. So
/// they stay valid for a consumer that receives many records but processes few, as when a poison record blocks it.
const PROCESSED_FUNCTIONS: [Observation; 2] =
    [Observation::Client(ClientObservation::Processed), Observation::Client(ClientObservation::Repeated)];

/// The functions that count events. They are incomplete once a live run has discarded its oldest events.
const EVENT_FUNCTIONS: [Observation; 3] = [Observation::Events, Observation::Requests, Observation::Responses];

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct ChallengeView {
    pub task: Text,
    pub hint: Text,
    pub explanation: Text,
    pub state: ChallengeState,
    /// Why the challenge has failed, if its file gives a reason.
    #[serde(skip_serializing_if = "Option::is_none")]
    failure: Option<Text>,
    /// Whether the challenge fails if the reader acts too late.
    pub timed: bool,
    /// The actions of a share link that solves it.
    pub solution: Vec<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum ChallengeState {
    Open,
    Solved,
    /// The reader has to rewind or undo: a condition of failure holds, or the run has discarded what a condition needs.
    Failed,
}

/// The parts of a run's history that have been discarded.
struct Discarded {
    records: bool,
    processed_records: bool,
    events: bool,
}

impl Discarded {
    fn of(run: &Run, observer: &Observer<'_>) -> Discarded {
        let history = &observer.history;
        let mut summaries = history
            .clients
            .iter()
            .flat_map(|client| client.records.older.values());
        Discarded {
            records: history.is_summarized,
            processed_records: summaries.any(|counts| counts.processed > 0),
            // The oldest history that the run keeps is from before the warm-up, until the run discards events.
            events: run.oldest_history().events > history.first_event,
        }
    }

    /// Whether `condition` reads a discarded part.
    fn affects(&self, condition: &Expr) -> bool {
        (self.records && (condition.uses(&RECORD_LISTS) || condition.calls(&RECORD_FUNCTIONS)))
            || (self.processed_records && condition.calls(&PROCESSED_FUNCTIONS))
            || (self.events && condition.calls(&EVENT_FUNCTIONS))
    }
}

impl Session {
    /// The lesson's challenge with its state, or `None` if the lesson has none.
    pub fn challenge(&self) -> Result<Option<ChallengeView>, SessionError> {
        let Some(challenge) = &self.variant().presentation.challenge else { return Ok(None) };
        let run = self.run()?;
        let observer = Observer::new(run.snapshot());

        let was_solved = self
            .replay
            .solved_at()
            .is_some_and(|ordinal| ordinal <= run.ordinal());
        let state = if was_solved { ChallengeState::Solved } else { state_of(challenge, run, &observer) };
        let failure = challenge
            .failures
            .iter()
            .find(|(when, _)| !was_solved && when.evaluate(&observer) == Some(Value::Bool(true)));

        Ok(Some(ChallengeView {
            task: challenge.task.clone(),
            hint: challenge.hint.clone(),
            explanation: challenge.explanation.clone(),
            state,
            failure: failure.map(|(_, text)| text.clone()),
            timed: challenge.timed,
            solution: challenge.solution.clone(),
        }))
    }
}

/// The state of a challenge at the observer's instant alone.
fn state_of(challenge: &Challenge, run: &Run, observer: &Observer<'_>) -> ChallengeState {
    let discarded = Discarded::of(run, observer);
    let is_incomplete =
        |condition: &Expr| discarded.affects(condition) || observer.snapshot.lab.programs().lacks_items_for(condition);

    let is_reached = challenge.goal.evaluate(observer) == Some(Value::Bool(true));
    // Whether a condition of failure is true, or might be true if the history were complete.
    let may_hold = |condition: &Expr| match condition.evaluate(observer) {
        Some(value) => value == Value::Bool(true) || is_incomplete(condition),
        // A function that needs a whole log has no value in a summarized history. That matters only once the goal is
        // reached, because the success cannot be confirmed then.
        None => discarded.records && is_reached,
    };

    // A challenge has two kinds of conditions of failure. Each of `failures` has a reason to show, and `failed` has
    // none.
    let mut failure_conditions = challenge
        .failed
        .iter()
        .chain(challenge.failures.iter().map(|(when, _)| when));
    if failure_conditions.any(may_hold) || is_incomplete(&challenge.goal) {
        ChallengeState::Failed
    } else if is_reached {
        ChallengeState::Solved
    } else {
        ChallengeState::Open
    }
}

/// Finds the moment from which a challenge stays solved. It looks while the run is computed, so a replay of the same
/// journal finds the same moment.
pub(super) struct SolutionWatch {
    challenge: Challenge,
    /// How many events had happened when the challenge was first found solved.
    pub solved_at: Option<u64>,
}

impl SolutionWatch {
    pub(crate) fn new(challenge: &Challenge) -> SolutionWatch {
        SolutionWatch { challenge: challenge.clone(), solved_at: None }
    }

    /// Call this after each new event of the run.
    pub(crate) fn observe(&mut self, run: &Run) {
        let ordinal = run.story().next_ordinal();
        let interval_of = |events_back: u64| run.at_event(ordinal.saturating_sub(events_back)) / WATCH_EVERY_US;
        if self.solved_at.is_none() && interval_of(1) != interval_of(2) {
            let state = state_of(&self.challenge, run, &Observer::new(run.frontier_snapshot()));
            self.solved_at = (state == ChallengeState::Solved).then_some(ordinal);
        }
    }

    /// Call this when the run has discarded what followed its position.
    pub(crate) fn discard_future(&mut self, run: &Run) {
        self.solved_at.take_if(|ordinal| *ordinal > run.ordinal());
    }
}
