//! Plays a lesson to its end without a browser, for `steplog explain` and for the end of `steplog run`'s report.
//!
//! A lesson's narration is a list of steps: captions that each appear at some event of the run. For every step, this
//! module captures the [`Scene`], which is the state of the cluster that the page would draw at that event.

mod picture;
mod text;

use std::sync::Arc;

pub(crate) use self::text::explain;
use crate::basics::message::{Message, message};
use crate::presentation::history::error::RunError;
use crate::presentation::history::run::{Run, WarmUp};
use crate::presentation::view::narration::{Narrator, StepView};
use crate::presentation::view::scene::{Scene, SceneOptions};
use crate::simulator::experiment::Variant;

/// A lesson played to its end, as `steplog explain` prints it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Explanation {
    /// Each step that was reached, with its scene.
    pub steps: Vec<(StepView, Scene)>,
    /// The scene after the last event.
    pub end: Scene,
    /// If the lesson asks a multiple-choice question, the index of the correct choice.
    pub answer: Option<usize>,
    /// The mistakes in the lesson, and the programs that could not continue.
    problems: Vec<Message>,
}

impl Explanation {
    /// Simulates the whole lesson with the experiment's own seed.
    pub fn of(variant: &Variant, options: &SceneOptions) -> Result<Explanation, RunError> {
        Explanation::play(variant, None, options)
    }

    /// The problems in English, for tests.
    pub fn problem_texts(&self) -> Vec<String> {
        self.problems.iter().map(Message::to_string).collect()
    }

    /// Simulates the whole lesson. If a `seed` is given, it replaces the experiment's seed.
    pub(super) fn play(variant: &Variant, seed: Option<u64>, options: &SceneOptions) -> Result<Explanation, RunError> {
        let presentation = &variant.presentation;
        let mut run = start_run(variant, seed)?;
        let mut narrator = Narrator::new(presentation);

        let mut steps = Vec::new();
        let mut capture_new_steps = |narrator: &Narrator, run: &Run| {
            for step in narrator.steps().iter().skip(steps.len()) {
                let options = SceneOptions { topics: step.topics.clone(), ..options.clone() };
                steps.push((step.clone(), run.latest_snapshot().scene(presentation, &options)));
            }
        };

        narrator.observe(&run.latest_snapshot());
        capture_new_steps(&narrator, &run);
        while !run.has_ended() {
            let has_new_event = run.advance();
            if has_new_event {
                narrator.observe(&run.latest_snapshot());
            } else {
                narrator.finish(&run.latest_snapshot());
            }
            capture_new_steps(&narrator, &run);
        }

        let failures = run.failures().into_iter();
        let failures = failures.map(|(client, reason)| message!("explain-program-failed", client, reason));
        let problems = narrator.problems().iter().cloned().chain(failures).collect();

        Ok(Explanation {
            steps,
            end: run.latest_snapshot().scene(presentation, options),
            answer: narrator.answer(),
            problems,
        })
    }
}

/// Starts the cluster, and returns the run at the moment when the lesson's programs begin.
fn start_run(variant: &Variant, seed: Option<u64>) -> Result<Run, RunError> {
    let mut run = WarmUp::new(Arc::new(variant.experiment.clone()), seed)?.finish()?;

    // The events of the cluster's start are simulated already, but the run has yet to add them to its diagram. Do that
    // now, so that each later `advance` is an event of the lesson.
    while !run.is_diagram_current() {
        run.advance();
    }
    Ok(run)
}
