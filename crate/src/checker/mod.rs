//! Checks a reader's program for an exercise. It judges what the program does, and never reads its source.
//!
//! The first run has no faults, and lists the program's steps. Each further run branches from one of its keyframes, and
//! injects a fault at a step. Seeded pairs of faults follow. Every limit is a count, so the verdict is the same on every
//! machine.
//!
//! | file | contents |
//! |---|---|
//! | `trial` | one run: its faults, restarts and end |
//! | `trace` | the program's steps, and what requirements measure of them |
//! | `points` | where faults are injected |
//! | `requirements` | which requirement a run does not meet |
//! | `verdict` | the result, in words and as a journal |

mod points;
mod requirements;
mod trace;
mod trial;
mod verdict;

use std::sync::Arc;

use self::points::{Point, points};
use self::trial::{Status, Trial};
pub(crate) use self::verdict::Verdict;
use self::verdict::{Failure, RunCounts};
use crate::experiment::exercise::Exercise;
use crate::experiment::{Experiment, Variant};
use crate::history::unplayable::RunError;
use crate::java::CompileError;
use crate::lab::Lab;
use crate::node::Rng;
use crate::sim::NoTrace;

const PAIRS_MAX: usize = 20;
/// No further pair is tried after this many events in all, so that a program that polls often is checked in time.
const EVENTS_FOR_PAIRS_MAX: u64 = 200_000;
const KEYFRAMES_MAX: usize = 32;
/// A larger program is replayed from an earlier keyframe.
const KEYFRAME_BYTES_MAX: usize = 4 << 20;

#[derive(Debug)]
pub(crate) enum CheckError {
    NoExercise,
    Compile(Vec<CompileError>),
    Run(RunError),
}

pub(crate) struct Checker {
    exercise: Arc<Exercise>,
    /// With the reader's program.
    experiment: Arc<Experiment>,
    /// Of the run without faults, oldest first.
    keyframes: Vec<Trial>,
    trial: Trial,
    /// The single faults that are still to be tried, the next one last.
    untried: Vec<Point>,
    /// Each single fault that passed, with the points that followed it in its run.
    passed: Vec<(Point, Vec<Point>)>,
    /// The pairs that were chosen, as indices into `passed` and its points.
    pairs: Vec<(usize, usize)>,
    rng: Rng,
    events: u64,
    runs: RunCounts,
}

impl Checker {
    /// `text` replaces the exercise's starter.
    pub fn new(variant: &Variant, text: &str) -> Result<Checker, CheckError> {
        let exercise = Arc::new(variant.presentation.exercise.clone().ok_or(CheckError::NoExercise)?);
        let mut experiment = variant.experiment.clone();
        experiment.replace_java(&exercise.client, text).map_err(CheckError::Compile)?;
        let experiment = Arc::new(experiment);
        let mut lab =
            Lab::create(Arc::clone(&experiment), None).map_err(|why| CheckError::Run(RunError::Config(why)))?;
        while lab.step_warm_up(&mut NoTrace).map_err(|why| CheckError::Run(RunError::WarmUp(why)))? {}
        let trial = Trial::new(lab, Arc::clone(&exercise));
        Ok(Checker {
            rng: Rng::new(experiment.seed).fork("checker"),
            keyframes: vec![trial.clone()],
            runs: RunCounts::default(),
            untried: Vec::new(),
            passed: Vec::new(),
            pairs: Vec::new(),
            events: 0,
            exercise,
            experiment,
            trial,
        })
    }

    /// How many runs have passed, and how many there may be in all. That is 1 until the first has passed.
    #[cfg(target_arch = "wasm32")]
    pub fn progress(&self) -> (usize, usize) {
        let pairs = if self.untried.is_empty() && self.passed.is_empty() { 0 } else { PAIRS_MAX - self.pairs.len() };
        (self.runs.total(), self.runs.total() + 1 + self.untried.len() + pairs)
    }

    /// Simulates until there is a verdict, or `should_pause` returns true. It is asked before each event.
    pub fn work(&mut self, should_pause: &mut dyn FnMut() -> bool) -> Result<Option<Verdict>, RunError> {
        while !should_pause() {
            self.events += 1;
            let steps = self.trial.trace.steps.len();
            match self.trial.advance() {
                Status::Running if self.trial.trace.steps.len() > steps => self.keep_keyframe(),
                Status::Running => {}
                Status::Failed(problem) => {
                    self.runs.add(&self.trial.points);
                    let failure = Failure::of(&self.trial, &problem, &self.experiment)?;
                    return Ok(Some(Verdict::failed(&self.runs, failure)));
                }
                Status::Passed if self.start_next_run() => {}
                Status::Passed => return Ok(Some(Verdict::passed(&self.runs, &self.exercise.faults))),
            }
        }
        Ok(None)
    }

    fn keep_keyframe(&mut self) {
        let has_room = self.trial.points.is_empty() && self.keyframes.len() < KEYFRAMES_MAX;
        if has_room && self.trial.lab.programs().clone_bytes() <= KEYFRAME_BYTES_MAX {
            self.keyframes.push(self.trial.clone());
        }
    }

    /// False if the run that has passed was the last.
    fn start_next_run(&mut self) -> bool {
        self.runs.add(&self.trial.points);
        let steps = self.trial.trace.steps.as_slice().into();
        let all = || self.exercise.faults.iter().flat_map(|fault| points(*fault, &steps));
        match self.trial.points.as_slice() {
            [] => self.untried = all().rev().collect(),
            [first] if first.fault.is_paired() => {
                let is_repeatable = !first.fault.is_once_in_a_run();
                let follows = |next: &Point| next.begins() > first.at && (is_repeatable || next.fault != first.fault);
                self.passed
                    .push((first.clone(), all().filter(|next| next.fault.is_paired()).filter(follows).collect()));
            }
            _ => {}
        }
        let Some(points) = self.untried.pop().map(|point| vec![point]).or_else(|| self.choose_pair()) else {
            return false;
        };
        let earlier = self.keyframes.partition_point(|keyframe| keyframe.now() < points[0].begins());
        self.trial = self.keyframes[earlier.saturating_sub(1)].with_faults(points);
        true
    }

    fn choose_pair(&mut self) -> Option<Vec<Point>> {
        let all = self
            .passed
            .iter()
            .enumerate()
            .flat_map(|(first, (_, next))| (0..next.len()).map(move |next| (first, next)));
        let untried: Vec<_> = all.filter(|pair| !self.pairs.contains(pair)).collect();
        if untried.is_empty() || self.pairs.len() == PAIRS_MAX || self.events > EVENTS_FOR_PAIRS_MAX {
            return None;
        }
        let (first, next) = untried[self.rng.below(untried.len() as u64) as usize];
        self.pairs.push((first, next));
        Some(vec![self.passed[first].0.clone(), self.passed[first].1[next].clone()])
    }
}
