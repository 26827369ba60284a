//! Plays a lesson to its end without a page, and keeps the scene of each step. A *step* is one caption of the lesson's
//! narration, and a *scene* is the state of the cluster as plain data.

mod picture;
mod text;

use std::sync::Arc;

pub(crate) use self::text::explain;
use crate::basics::message::{Message, message};
use crate::presentation::history::error::RunError;
use crate::presentation::history::run::WarmUp;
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
    /// The index of the right choice of the lesson's question.
    pub answer: Option<usize>,
    /// The mistakes in the lesson, and the programs that could not continue.
    problems: Vec<Message>,
}

impl Explanation {
    pub fn of(variant: &Variant, options: &SceneOptions) -> Result<Explanation, RunError> {
        Explanation::with_seed(variant, None, options)
    }

    /// The problems in English, for tests.
    pub fn problem_texts(&self) -> Vec<String> {
        self.problems.iter().map(Message::to_string).collect()
    }

    /// Plays the lesson. If a `seed` is given, it replaces the experiment's seed.
    pub(super) fn with_seed(
        variant: &Variant,
        seed: Option<u64>,
        options: &SceneOptions,
    ) -> Result<Explanation, RunError> {
        let presentation = &variant.presentation;
        let mut run = WarmUp::new(Arc::new(variant.experiment.clone()), seed)?.finish()?;
        // The run's history must first catch up with the events of the warm-up, which has started the cluster.
        while !run.is_diagram_current() {
            run.advance();
        }

        let mut narrator = Narrator::new(presentation);
        let mut steps = Vec::new();
        narrator.observe(&run.latest_snapshot());
        loop {
            // Keep the scene of each step that the last event has reached.
            for step in narrator.steps().iter().skip(steps.len()) {
                let options = SceneOptions { topics: step.topics.clone(), ..options.clone() };
                steps.push((step.clone(), run.latest_snapshot().scene(presentation, &options)));
            }

            if run.has_ended() {
                break;
            }
            if run.advance() {
                narrator.observe(&run.latest_snapshot());
            } else {
                narrator.finish(&run.latest_snapshot());
            }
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
