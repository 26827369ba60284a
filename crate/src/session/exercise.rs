//! A lesson's exercise, as the page shows it.

use serde::Serialize;

use super::Session;
use crate::checker::{CheckError, Checker};
use crate::experiment::Text;
use crate::history::action::{Entry, UserAction};

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct ExerciseView {
    /// The name of the program that the reader edits.
    pub program: String,
    pub task: Text,
    pub hints: Vec<Text>,
    pub starter: String,
    /// Java that passes. May be empty.
    pub solution: String,
    pub explanation: Text,
}

#[doc(hidden)]
impl Session {
    pub fn exercise(&self) -> Option<ExerciseView> {
        let exercise = self.variant().presentation.exercise.clone()?;
        let starter = self.variant().experiment.java_program(&exercise.client)?.files.first()?.text.clone();
        let (task, hints, solution, explanation) =
            (exercise.task, exercise.hints, exercise.solution, exercise.explanation);
        Some(ExerciseView { program: exercise.client, task, hints, starter, solution, explanation })
    }

    /// The actions of a share link that runs a program's new text from the start, with the current knobs.
    pub fn program_actions(&self, client: String, text: String) -> Vec<String> {
        let program = Entry::from_start(UserAction::Program { client, text });
        self.knob_entries().chain([program]).map(|entry| entry.to_string()).collect()
    }

    /// With the session's seed, or the run that it shows for a failure would be another one.
    #[cfg_attr(not(target_arch = "wasm32"), allow(dead_code))]
    pub(crate) fn checker(&self, text: &str) -> Result<Checker, CheckError> {
        let mut variant = self.variant().clone();
        variant.experiment.seed = self.seed.unwrap_or(variant.experiment.seed);
        Checker::new(&variant, text)
    }
}
