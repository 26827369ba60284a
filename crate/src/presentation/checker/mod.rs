//! Checks a reader's Java program against an exercise. It judges what the program does, and never reads its source.
//! [`Checker`] explains how a check proceeds.
//!
//! | job | files |
//! |---|---|
//! | choosing the faults to try | `round`, `round_kind`, `points`, `variations`, `pairs`, `early_commits` |
//! | generating further records | `backlog`, `numbering` |
//! | running the program once | `trial`, `frame_faults`, `requirements` |
//! | observing the program | `trace`, `step`, `process`, `incidents`, `measurements`, `uncaught` |
//! | reporting the result | `verdict`, `failure`, `fault_text`, `item_history`, `incident_text` |
//! | replaying a failure on the page | `share_link`, `fault_kinds` |

mod backlog;
mod early_commits;
mod failure;
#[cfg(target_arch = "wasm32")]
pub(crate) mod fault_kinds;
mod fault_text;
mod frame_faults;
mod incident_text;
mod incidents;
mod item_history;
mod measurements;
mod numbering;
mod pairs;
mod points;
mod process;
mod requirements;
mod round;
mod round_kind;
mod share_link;
mod step;
mod trace;
mod trial;
mod uncaught;
mod variations;
mod verdict;

pub(crate) use self::failure::CheckFailure;
use self::round::Round;
use self::round_kind::RoundKind;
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
/// One run of the program is a [`Trial`](trial::Trial). A [`Round`] begins with a trial without faults, which lists the
/// program's *steps*: its sends, commits, database writes and so on. Each further trial of the round injects a fault at
/// one of those steps, or two faults. A check has these rounds, in this order:
///
/// 1. Each of the exercise's data sets, which differ in their input records, has a round.
/// 2. A program with threads has a round with another thread schedule.
/// 3. A consumer with `enable.auto.commit` has a round in which it crashes right after an automatic commit. With
///    `group.protocol=consumer`, that commit *races* with the processing, because it can cover the records that the
///    same poll returns. The round then also tries exceptions and hangs. It uses only faults that the exercise has.
/// 4. A program with threads has a round that searches for data races.
/// 5. A consumer has a round with a backlog of many more records.
///
/// The first failing trial ends the check. Every limit is a count, so the verdict is the same on every machine. A check
/// that finds no mistake, but has been unable to try something, is *incomplete*.
pub(crate) struct Checker {
    /// The data sets, with the reader's program in place of the exercise's starter code.
    data_sets: Vec<DataSet>,
    round: Round,
    /// The round with a backlog, which runs last. It is prepared during the round of the last data set.
    backlog_round: Option<Round>,
    /// The kinds of fault that each round tries first, in this order. This affects only the order of the trials.
    pub priority_faults: Vec<ExerciseFault>,
    rounds_started: usize,
    runs: RunCounts,
    /// Whether the program has run its own code in a thread other than `main`.
    is_threaded: bool,
    /// The round with earlier automatic commits. It is needed if the program has such commits, and the exercise has a
    /// fault that ends a process between a commit and the processing of its records.
    auto_commit_round: Option<RoundKind>,
    /// The report of the first trial that has made the check incomplete.
    incomplete: Option<CheckFailure>,
    /// The uncaught exceptions of a trial without faults that has passed all the same.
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
            backlog_round: None,
            priority_faults: Vec::new(),
            rounds_started: 1,
            runs: RunCounts::default(),
            is_threaded: false,
            auto_commit_round: None,
            incomplete: None,
            uncaught: None,
        })
    }

    /// Returns how many trials have passed, and how many there may be in all.
    #[cfg(target_arch = "wasm32")]
    pub fn progress(&self) -> (usize, usize) {
        let extra_rounds = [self.is_threaded, self.auto_commit_round.is_some()]
            .into_iter()
            .filter(|is_needed| *is_needed);
        let rounds = self.data_sets.len() + extra_rounds.count();
        let later_rounds = rounds.saturating_sub(self.rounds_started);

        let mut trials_left = self.round.trials_left(later_rounds);
        if self.backlog_round.is_some() {
            trials_left += 1;
        }

        let passed = self.runs.total();
        (passed, passed + trials_left)
    }

    /// The kinds of fault whose trials of the first round have all passed so far.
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

            if let Some(failure) = self.finish_trial(problem)? {
                return Ok(Some(Verdict::failed(&self.runs, &self.round, failure)));
            }

            if self.round.start_next_trial(&self.priority_faults) {
                continue;
            }
            let Some(next) = self.next_round()? else { return Ok(Some(self.verdict_after_last_round())) };
            self.round = next;
            self.rounds_started += 1;
        }
        Ok(None)
    }

    /// Records the result of the trial that has just ended. Returns its report if it proves a mistake.
    fn finish_trial(&mut self, problem: Option<Problem>) -> Result<Option<CheckFailure>, RunError> {
        let faults = &self.round.trial.faults;
        // The search for races evaluates no requirement, so its trials must not count as passed.
        if self.round.kind != RoundKind::Races || problem.is_some() {
            self.runs.add(faults);
        }

        match &problem {
            // The check continues, because a later trial may still prove a mistake.
            Some(gap @ Problem::Incomplete(_)) if self.incomplete.is_none() => {
                self.incomplete = Some(CheckFailure::of(&self.round, gap)?);
            }
            Some(Problem::Incomplete(_)) | None => {}
            Some(mistake) => return CheckFailure::of(&self.round, mistake).map(Some),
        }

        if faults.is_empty() && self.round.kind.is_ordinary() {
            self.plan_later_rounds();
        }
        Ok(None)
    }

    fn verdict_after_last_round(&mut self) -> Verdict {
        match self.incomplete.take() {
            Some(failure) => Verdict::incomplete(&self.runs, failure),
            None => Verdict::passed(&self.runs, &self.data_sets, self.uncaught.take()),
        }
    }

    /// Notes which further rounds the program needs, after a trial without faults has passed.
    fn plan_later_rounds(&mut self) {
        let round = &self.round;
        let trace = &round.trial.trace;
        self.is_threaded |= trace.is_threaded;

        let has = |fault| round.exercise.faults.contains(&fault);
        let can_end_process = has(ExerciseFault::Crash) || has(ExerciseFault::Throw) || has(ExerciseFault::Hang);
        if trace.settings.has_racing_auto_commit && can_end_process {
            // The commit can cover the records of the current poll, so any end of the process can lose them.
            self.auto_commit_round = Some(RoundKind::RacingAutoCommit);
        } else if trace.settings.commits_automatically && has(ExerciseFault::Crash) {
            // The commit covers only earlier polls. A crash shows whether the program had finished their records.
            self.auto_commit_round.get_or_insert(RoundKind::DueAutoCommit);
        }

        if self.uncaught.is_none() {
            self.uncaught = trace.uncaught.describe();
        }
        let is_last_data_set = self.rounds_started == self.data_sets.len();
        if is_last_data_set {
            self.backlog_round = round.with_backlog();
        }
    }

    /// The round after the current one: the other data sets, another schedule, earlier commits, the search for races,
    /// and last the backlog.
    fn next_round(&mut self) -> Result<Option<Round>, RunError> {
        // Each data set has one round, so the number of rounds so far is the index of the next data set.
        if let Some(data_set) = self.data_sets.get(self.rounds_started) {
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
            _ => return Ok(self.backlog_round.take()),
        };
        let Some(last) = self.data_sets.last() else { return Ok(self.backlog_round.take()) };
        Round::new(last.clone(), kind).map(Some)
    }
}
