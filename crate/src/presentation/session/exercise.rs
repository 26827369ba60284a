//! A lesson's exercise, as the page shows it.

use serde::Serialize;

use super::Session;
use crate::basics::message::Message;
use crate::presentation::checker::{CheckError, Checker, checked_with, faults};
use crate::presentation::history::action::{Entry, UserAction};
use crate::simulator::experiment::Text;
use crate::simulator::experiment::exercise::ExerciseFault;

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct ExerciseView {
    /// The name of the program that the reader edits.
    pub program: String,
    pub task: Text,
    /// A sentence that names the faults and the data sets.
    #[serde(rename = "checkedWith")]
    checked_with: Message,
    faults: Vec<ExerciseFault>,
    pub hints: Vec<Text>,
    pub starter: String,
    /// A Java program that passes. It is empty if the exercise has no solution.
    pub solution: String,
    pub explanation: Text,
}

impl Session {
    pub fn exercise(&self) -> Option<ExerciseView> {
        let exercise = self.variant().presentation.exercise.clone()?;
        let program = self.variant().experiment.java_program(&exercise.client)?;
        let starter = program.files.first()?.text.clone();
        let data_sets = self.lesson.data_sets(self.variant());

        Some(ExerciseView {
            program: exercise.client,
            task: exercise.task,
            checked_with: checked_with(&data_sets),
            faults: faults(&data_sets).collect(),
            hints: exercise.hints,
            starter,
            solution: exercise.solution,
            explanation: exercise.explanation,
        })
    }

    /// The actions of a share link that runs a program's new text from the start, with the current knobs.
    pub fn program_actions(&self, client: String, text: String) -> Vec<String> {
        let program = Entry::from_start(UserAction::Program { client, text });
        self.knob_entries()
            .chain([program])
            .map(|entry| entry.to_string())
            .collect()
    }

    /// The names of the kinds of fault that a share link's actions inject, without duplicates.
    #[cfg(target_arch = "wasm32")]
    pub(crate) fn linked_faults(&self, actions: &[String]) -> Vec<&'static str> {
        let entries = actions
            .iter()
            .filter_map(|text| Entry::parse(text, &self.variant().experiment));
        let mut names = Vec::new();
        for fault in entries.flat_map(|entry| crate::presentation::checker::linked_faults::kinds_of(&entry.action)) {
            if !names.contains(&fault.name()) {
                names.push(fault.name());
            }
        }
        names
    }

    /// A checker for this program. It uses the session's seed, so that the session can show the very run that failed.
    #[cfg_attr(not(target_arch = "wasm32"), allow(dead_code))]
    pub(crate) fn checker(&self, text: &str) -> Result<Checker, CheckError> {
        let mut data_sets = self.lesson.data_sets(self.variant());
        if let Some(seed) = self.seed {
            for data_set in &mut data_sets {
                data_set.experiment.seed = seed;
            }
        }
        Checker::new(data_sets, text)
    }
}
