//! Checks a reader's program for an exercise. It judges what the program does, and never reads its source.
//!
//! [`Checker`] explains how a check proceeds.
//!
//! | file | contents |
//! |---|---|
//! | `round` | which runs are tried |
//! | `backlog`, `numbering` | the records of the last round |
//! | `points` | where faults are injected |
//! | `pairs` | which runs have two faults |
//! | `trial` | one run: its faults, restarts and end |
//! | `frame_faults` | the faults of requests and responses |
//! | `step`, `process`, `trace` | the program's steps, and what requirements measure of them |
//! | `history`, `history_text` | what has happened to a record, as a log and in sentences |
//! | `requirements` | which requirement a run does not meet |
//! | `failure`, `fault_text` | a failing run, in words and as a journal |
//! | `fault_kinds` | the kinds of fault in a share link that does not list them |
//! | `verdict` | what was tried, and the result |

mod backlog;
mod failure;
#[cfg(target_arch = "wasm32")]
pub(crate) mod fault_kinds;
mod fault_text;
mod frame_faults;
mod history;
mod history_text;
mod numbering;
mod pairs;
mod points;
mod process;
mod requirements;
mod round;
mod step;
mod trace;
mod trial;
mod verdict;

pub(crate) use self::failure::CheckFailure;
use self::round::{Round, RoundKind};
use self::trial::{Problem, TrialStatus};
use self::verdict::RunCounts;
pub(crate) use self::verdict::{Verdict, configured_faults, describe_coverage};
use crate::basics::message::Message;
use crate::java::CompileError;
use crate::presentation::history::error::RunError;
use crate::simulator::experiment::exercise::{DataSet, ExerciseFault};
use crate::simulator::experiment::java::generate_scheduled_bytecode;

#[derive(Debug)]
pub(crate) enum CheckError {
    NoExercise,
    Compile(Vec<CompileError>),
    Run(RunError),
}

/// Runs a program many times in the simulator, with different faults, and evaluates the exercise's requirements after
/// each run.
///
/// [`Checker::new`] compiles the program. Then call [`Checker::work`] until it returns a [`Verdict`]. Between two
/// calls, `progress` and `survived` tell how far the check has got.
///
/// A *step* is something that the program does which a fault can interrupt, such as a send or a commit. A *point* is a
/// fault at a step. A *trial* is one run. A *round* is a run without faults, followed by the runs with faults at its
/// steps. A check has these rounds, in this order:
///
/// 1. One for each of the exercise's *data sets*, which differ in their input records.
/// 2. For a program with threads, one with another schedule.
/// 3. For a program that commits automatically, one with earlier commits.
/// 4. For a program with threads, one that searches for data races.
/// 5. For a consumer, one with a backlog of records.
///
/// The first failing run ends the check. Every limit is a count, so the verdict is the same on every machine. A check
/// that finds no mistake, but has been unable to try something, is *incomplete*.
pub(crate) struct Checker {
    /// The data sets, with the reader's program in place of the *starter*, which is the code that the exercise begins
    /// with.
    data_sets: Vec<DataSet>,
    round: Round,
    /// The round with a backlog, which runs last. It is prepared during the round of the last data set.
    backlog: Option<Round>,
    /// The kinds of fault that each round tries first, in this order. This affects only the order of the runs.
    pub priority_faults: Vec<ExerciseFault>,
    /// How many rounds have begun.
    rounds: usize,
    runs: RunCounts,
    /// Whether the program has run its own code in a thread other than `main`.
    is_threaded: bool,
    /// The round with earlier automatic commits. It is needed if the program has such commits, and the exercise has a
    /// fault that ends a process between a commit and the processing of its records.
    auto_commit_round: Option<RoundKind>,
    /// The first run that has made the check incomplete.
    incomplete: Option<CheckFailure>,
    /// The uncaught exceptions of a run without faults that has passed all the same.
    uncaught: Option<Message>,
}

impl Checker {
    /// Prepares the check of the program `text`, which replaces the exercise's starter.
    pub(crate) fn new(mut data_sets: Vec<DataSet>, text: &str) -> Result<Checker, CheckError> {
        for DataSet { experiment, exercise, .. } in &mut data_sets {
            experiment
                .replace_java(&exercise.client, text)
                .map_err(CheckError::Compile)?;
        }

        let first = data_sets.first().ok_or(CheckError::NoExercise)?.clone();
        let round = Round::new(first, RoundKind::First).map_err(CheckError::Run)?;
        Ok(Checker {
            data_sets,
            round,
            backlog: None,
            priority_faults: Vec::new(),
            rounds: 1,
            runs: RunCounts::default(),
            is_threaded: false,
            auto_commit_round: None,
            incomplete: None,
            uncaught: None,
        })
    }

    /// How many runs have passed, and how many there may be in all.
    #[cfg(target_arch = "wasm32")]
    pub fn progress(&self) -> (usize, usize) {
        let extra_rounds = [self.is_threaded, self.auto_commit_round.is_some()]
            .into_iter()
            .filter(|is_needed| *is_needed);
        let rounds = self.data_sets.len() + extra_rounds.count();
        let later_rounds = rounds.saturating_sub(self.rounds);

        let mut runs_left = self.round.runs_left(later_rounds);
        if self.backlog.is_some() {
            runs_left += 1;
        }

        let passed = self.runs.total();
        (passed, passed + runs_left)
    }

    /// The kinds of fault whose runs of the first round have all passed so far.
    #[cfg(target_arch = "wasm32")]
    pub fn survived(&self) -> Vec<ExerciseFault> {
        self.runs.survived(&self.round).collect()
    }

    /// Simulates until there is a verdict, or until `should_pause`, which is called before each event, returns true.
    pub(crate) fn work(&mut self, should_pause: &mut dyn FnMut() -> bool) -> Result<Option<Verdict>, RunError> {
        while !should_pause() {
            // The program's bytecode is generated first, in short slices. Each counts as a unit of work.
            if generate_scheduled_bytecode() {
                continue;
            }

            let problem = match self.round.advance() {
                TrialStatus::Running => continue,
                TrialStatus::Failed(problem) => Some(problem),
                TrialStatus::Passed => None,
            };

            let trial = &self.round.trial;
            // A run of the search for races evaluates no requirement, so it must not count as a run that has passed.
            if self.round.kind != RoundKind::Races || problem.is_some() {
                self.runs.add(&trial.points);
            }
            match &problem {
                // The check continues, because a later run may still prove a mistake.
                Some(gap @ Problem::Incomplete(_)) if self.incomplete.is_none() => {
                    self.incomplete = Some(CheckFailure::of(&self.round, gap)?);
                }
                Some(Problem::Incomplete(_)) | None => {}
                Some(problem) => {
                    return Ok(Some(Verdict::failed(&self.runs, &self.round, CheckFailure::of(&self.round, problem)?)));
                }
            }

            if trial.points.is_empty() && !matches!(self.round.kind, RoundKind::Races | RoundKind::Backlog) {
                self.plan_later_rounds();
            }

            if self.round.start_next_run(&self.priority_faults) {
                continue;
            }

            let Some(next) = self.next_round()? else {
                return Ok(Some(match self.incomplete.take() {
                    Some(failure) => Verdict::incomplete(&self.runs, failure),
                    None => Verdict::passed(&self.runs, &self.data_sets, self.uncaught.take()),
                }));
            };
            self.round = next;
            self.rounds += 1;
        }
        Ok(None)
    }

    /// Notes which further rounds the program needs, after a run without faults has passed.
    fn plan_later_rounds(&mut self) {
        let round = &self.round;
        let trace = &round.trial.trace;
        self.is_threaded |= trace.is_threaded;

        let has = |fault| round.exercise.faults.contains(&fault);
        let can_end_process = has(ExerciseFault::Crash) || has(ExerciseFault::Throw) || has(ExerciseFault::Hang);
        if trace.has_racing_auto_commit && can_end_process {
            self.auto_commit_round = Some(RoundKind::RacingAutoCommit);
        } else if trace.commits_automatically && has(ExerciseFault::Crash) {
            self.auto_commit_round.get_or_insert(RoundKind::DueAutoCommit);
        }

        if self.uncaught.is_none() {
            self.uncaught = failure::uncaught(&round.trial);
        }
        let is_last_data_set = self.rounds == self.data_sets.len();
        if is_last_data_set {
            self.backlog = round.with_backlog();
        }
    }

    /// The round after the current one: the other data sets, another schedule, earlier commits, the search for races,
    /// and last the backlog.
    fn next_round(&mut self) -> Result<Option<Round>, RunError> {
        // Each data set has one round, so the number of rounds so far is the index of the next data set.
        if let Some(data_set) = self.data_sets.get(self.rounds) {
            return Round::new(data_set.clone(), RoundKind::OtherData).map(Some);
        }

        let kind = match self.round.kind {
            RoundKind::First | RoundKind::OtherData if self.is_threaded => RoundKind::OtherSchedule,
            RoundKind::First | RoundKind::OtherData | RoundKind::OtherSchedule
                if let Some(kind) = self.auto_commit_round =>
            {
                kind
            }
            RoundKind::OtherSchedule | RoundKind::DueAutoCommit | RoundKind::RacingAutoCommit if self.is_threaded => {
                RoundKind::Races
            }
            _ => return Ok(self.backlog.take()),
        };
        let Some(last) = self.data_sets.last() else { return Ok(self.backlog.take()) };
        Round::new(last.clone(), kind).map(Some)
    }
}
