//! A lesson's exercise, as the page shows it. The reader edits a Java program, and the checker runs it with each of the
//! exercise's faults, on each of its *data sets*, which are alternative inputs.

use serde::Serialize;

use crate::basics::message::Message;
use crate::presentation::checker::{configured_faults, describe_coverage};
use crate::simulator::experiment::exercise::ExerciseFault;
use crate::simulator::experiment::{Lesson, Text, Variant};

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct ExerciseView {
    /// The name of the program that the reader edits.
    pub program: String,
    pub task: Text,
    /// A sentence that names the faults and the data sets.
    #[serde(rename = "checkedWith")]
    checked_with: Message,
    faults: Vec<ExerciseFault>,
    pub hints: Vec<Text>,
    /// The program's text before the reader has edited it.
    pub starter: String,
    /// A Java program that passes. It is empty if the exercise has no solution.
    pub solution: String,
    pub explanation: Text,
}

impl ExerciseView {
    /// Returns `None` if the variant has no exercise.
    pub(super) fn new(lesson: &Lesson, variant: &Variant) -> Option<ExerciseView> {
        let exercise = variant.presentation.exercise.clone()?;
        let program = variant.experiment.java_program(&exercise.client)?;
        let starter = program.files.first()?.text.clone();
        let data_sets = lesson.data_sets(variant);

        Some(ExerciseView {
            program: exercise.client,
            task: exercise.task,
            checked_with: describe_coverage(&data_sets),
            faults: configured_faults(&data_sets).collect(),
            hints: exercise.hints,
            starter,
            solution: exercise.solution,
            explanation: exercise.explanation,
        })
    }
}
