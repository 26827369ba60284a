//! Decides whether the reader has solved a lesson's challenge at the *position*, which is the point of the run that the
//! reader is viewing. Once solved, a challenge stays so for the rest of that run.
//!
//! A challenge has a goal and conditions of failure, all of which are expressions over the run's history. A long run
//! discards parts of that history: it summarizes old records as counts, and drops its oldest events. If an expression
//! needs a discarded part, the challenge counts as failed.

use serde::Serialize;

use crate::presentation::history::observer::Observer;
use crate::presentation::history::run::Run;
use crate::simulator::experiment::{Challenge, Text};
use crate::simulator::script::expression::{ClientObservation, Expr, Ids, Observation, SendObservation, Value};

/// How often the goal is evaluated while a run is computed: at the first event of each interval of this length.
const WATCH_EVERY_US: i64 = 250_000;

/// The lists of sends, such as those in the log, that are computed from single records. A summarized history has only
/// the newest records, and counts of the others.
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
pub enum ChallengeState {
    Open,
    Solved,
    /// The reader has to rewind or undo: a condition of failure holds, or the run has discarded what a condition needs.
    Failed,
}

/// The parts of a run's history that have been discarded.
struct Discarded {
    /// Whether old records have been replaced with counts.
    records: bool,
    /// Whether a program had processed any of those records.
    processed_records: bool,
    /// Whether events after t = 0 have been dropped.
    events: bool,
}

impl Discarded {
    fn of(run: &Run, observer: &Observer<'_>) -> Discarded {
        let history = &observer.history;
        let mut summaries = history
            .clients
            .iter()
            .flat_map(|client| client.records.older_counts.values());
        Discarded {
            records: history.is_summarized,
            processed_records: summaries.any(|counts| counts.processed > 0),
            // The run can be rewound as far as its oldest history, whose `events` is the number of events that it sums
            // up. `first_event` is the number of events before t = 0. If the first is larger, some later events are
            // gone.
            events: run.oldest_history().event_count > history.warm_up_events,
        }
    }

    /// Whether `condition` reads a discarded part.
    fn affects(&self, condition: &Expr) -> bool {
        (self.records && (condition.uses(&RECORD_LISTS) || condition.calls(&RECORD_FUNCTIONS)))
            || (self.processed_records && condition.calls(&PROCESSED_FUNCTIONS))
            || (self.events && condition.calls(&EVENT_FUNCTIONS))
    }
}

impl ChallengeView {
    /// The challenge at the run's position. `solved_at` is the result of the run's [`SolutionWatch`].
    pub(super) fn new(challenge: &Challenge, run: &Run, solved_at: Option<u64>) -> ChallengeView {
        let observer = Observer::new(run.snapshot());

        let was_solved = solved_at.is_some_and(|ordinal| ordinal <= run.events_at_position());
        let state = if was_solved { ChallengeState::Solved } else { state_of(challenge, run, &observer) };
        let failure = challenge
            .failures
            .iter()
            .find(|(when, _)| !was_solved && when.evaluate(&observer) == Some(Value::Bool(true)));

        ChallengeView {
            task: challenge.task.clone(),
            hint: challenge.hint.clone(),
            explanation: challenge.explanation.clone(),
            state,
            failure: failure.map(|(_, text)| text.clone()),
            timed: challenge.timed,
            solution: challenge.solution.clone(),
        }
    }
}

/// The state of a challenge at the observer's instant, regardless of whether it was solved earlier.
fn state_of(challenge: &Challenge, run: &Run, observer: &Observer<'_>) -> ChallengeState {
    let discarded = Discarded::of(run, observer);
    // The programs keep lists of their own, such as their sends, and drop old items from those too.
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
        // `interval_of(1)` is the interval of the newest event, and `interval_of(2)` is that of the event before it.
        let ordinal = run.diagram().next_ordinal();
        let interval_of = |events_back: u64| run.event_time_us(ordinal.saturating_sub(events_back)) / WATCH_EVERY_US;
        if self.solved_at.is_none() && interval_of(1) != interval_of(2) {
            let state = state_of(&self.challenge, run, &Observer::new(run.latest_snapshot()));
            self.solved_at = (state == ChallengeState::Solved).then_some(ordinal);
        }
    }

    /// Call this when the run has discarded what followed its position.
    pub(crate) fn discard_future(&mut self, run: &Run) {
        self.solved_at.take_if(|ordinal| *ordinal > run.events_at_position());
    }
}
