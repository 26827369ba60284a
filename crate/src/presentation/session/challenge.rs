//! Decides whether the reader has solved a lesson's challenge, such as "make the cluster lose an acknowledged record".
//! Once solved, a challenge stays so for the rest of that run.
//!
//! A challenge has a goal and failure conditions, all of which are expressions over the run's history. A long run saves
//! memory by replacing old records with counts, and by dropping its oldest events. If an expression needs such a
//! discarded part, its value cannot be trusted, and the challenge counts as failed.

use serde::Serialize;

use crate::presentation::history::observer::Observer;
use crate::presentation::history::run::Run;
use crate::simulator::experiment::{Challenge, Text};
use crate::simulator::script::expression::{ClientObservation, Expr, Ids, Observation, SendObservation, Value};

/// How often the goal is evaluated while a run is computed: at the first event of each interval of this length.
const CHECK_INTERVAL_US: i64 = 250_000;

/// The lists of send ids that an expression can name, and that need every record of the log.
const RECORD_LISTS: [Ids; 3] = [Ids::Log, Ids::Landed, Ids::FailedButLanded];

/// The functions of an expression that need every record.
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

/// The functions that need only the processed records. They stay valid for a consumer that receives many records but
/// processes few, as when a poison record blocks it.
const PROCESSED_FUNCTIONS: [Observation; 2] =
    [Observation::Client(ClientObservation::Processed), Observation::Client(ClientObservation::Repeated)];

/// The functions that need every event since t = 0.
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
    /// The reader has to rewind or undo: a failure condition holds, or the run has discarded what a condition needs.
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
        let first_kept_event = run.oldest_history().event_count;
        Discarded {
            records: history.is_summarized,
            processed_records: summaries.any(|counts| counts.processed > 0),
            events: first_kept_event > history.warm_up_events,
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
    /// The challenge at the point that the reader is viewing. `solved_ordinal` is from the run's [`ChallengeMonitor`].
    pub(super) fn new(challenge: &Challenge, run: &Run, solved_ordinal: Option<u64>) -> ChallengeView {
        let observer = Observer::new(run.snapshot());

        let was_solved = solved_ordinal.is_some_and(|ordinal| ordinal <= run.events_at_position());
        let state = if was_solved { ChallengeState::Solved } else { state_of(challenge, run, &observer) };
        let failure = challenge
            .failures
            .iter()
            .find(|(condition, _)| !was_solved && is_true(condition, &observer));

        ChallengeView {
            task: challenge.task.clone(),
            hint: challenge.hint.clone(),
            explanation: challenge.explanation.clone(),
            state,
            failure: failure.map(|(_, reason)| reason.clone()),
            timed: challenge.timed,
            solution: challenge.solution.clone(),
        }
    }
}

fn is_true(condition: &Expr, observer: &Observer<'_>) -> bool {
    condition.evaluate(observer) == Some(Value::Bool(true))
}

/// All failure conditions of a challenge, whether or not they have a reason to show.
fn failure_conditions(challenge: &Challenge) -> impl Iterator<Item = &Expr> {
    let with_reason = challenge.failures.iter().map(|(condition, _)| condition);
    challenge.failed.iter().chain(with_reason)
}

/// The state of a challenge at the observer's instant, regardless of whether it was solved earlier.
fn state_of(challenge: &Challenge, run: &Run, observer: &Observer<'_>) -> ChallengeState {
    let discarded = Discarded::of(run, observer);
    // The programs keep lists of their own, such as their sends, and drop old items from those too.
    let programs = observer.snapshot.lab.programs();
    let needs_discarded_part = |condition: &Expr| discarded.affects(condition) || programs.lacks_items_for(condition);
    if needs_discarded_part(&challenge.goal) {
        return ChallengeState::Failed;
    }

    let mut can_rule_out_failure = true;
    for condition in failure_conditions(challenge) {
        match condition.evaluate(observer) {
            Some(Value::Bool(true)) => return ChallengeState::Failed,
            // The value was computed from an incomplete history, so it may hide a failure.
            Some(_) if needs_discarded_part(condition) => return ChallengeState::Failed,
            // A missing value is ambiguous. The condition may need the discarded records, or it may just be too early
            // for it, as for the first item of an empty list. So the challenge stays open until the goal is reached,
            // and then fails if the value is still missing.
            None if discarded.records => can_rule_out_failure = false,
            _ => {}
        }
    }

    if !is_true(&challenge.goal, observer) {
        ChallengeState::Open
    } else if can_rule_out_failure {
        ChallengeState::Solved
    } else {
        ChallengeState::Failed
    }
}

/// Finds the moment from which a challenge stays solved. It checks while the run is computed, so a replay of the same
/// actions finds the same moment.
pub(super) struct ChallengeMonitor {
    challenge: Challenge,
    /// How many events had happened when the challenge was first found solved.
    pub solved_ordinal: Option<u64>,
}

impl ChallengeMonitor {
    pub(crate) fn new(challenge: &Challenge) -> ChallengeMonitor {
        ChallengeMonitor { challenge: challenge.clone(), solved_ordinal: None }
    }

    /// Call this after each new event of the run.
    pub(crate) fn observe(&mut self, run: &Run) {
        let event_count = run.diagram().next_ordinal();
        let newest_us = run.event_time_us(event_count.saturating_sub(1));
        let previous_us = run.event_time_us(event_count.saturating_sub(2));
        let starts_new_interval = newest_us / CHECK_INTERVAL_US != previous_us / CHECK_INTERVAL_US;
        if self.solved_ordinal.is_some() || !starts_new_interval {
            return;
        }

        if state_of(&self.challenge, run, &Observer::new(run.latest_snapshot())) == ChallengeState::Solved {
            self.solved_ordinal = Some(event_count);
        }
    }

    /// Call this when an action or an undo has discarded the events after the point that the reader is viewing.
    pub(crate) fn discard_future(&mut self, run: &Run) {
        self.solved_ordinal
            .take_if(|ordinal| *ordinal > run.events_at_position());
    }
}
