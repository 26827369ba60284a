//! Runs the checker on one student's answer, for `steplog grade`. The checker tries the answer's program with injected
//! faults, on each of the exercise's data sets. A data set is an experiment of its own, with other input records.

use super::submissions::AnswerSources;
use crate::basics::message::{Argument, Message, message};
use crate::basics::sh::file_name;
use crate::java::{CompileError, ItemKind, Outline, Source};
use crate::presentation::checker::{CheckError, Checker, Verdict};
use crate::simulator::experiment::exercise::DataSet;
use crate::simulator::experiment::reader::{FileError, with_pasted_hint};
use crate::simulator::experiment::{Lesson, Variant};

/// The verdict on the answer. The error says why there is none, for example because the answer does not compile.
pub(super) fn check_answer(lesson: &Lesson, variant: &Variant, answer: &AnswerSources) -> Result<Verdict, Message> {
    let mut data_sets = lesson.data_sets(variant);
    let program_text = remove_jvm_stubs(&answer.program.text, &data_sets);
    add_dependencies(&mut data_sets, &program_text, &answer.dependencies);

    let mut checker = Checker::new(data_sets, &program_text).map_err(|error| describe_error(error, variant, answer))?;
    let mut never_pause = || false;
    let mut verdict = loop {
        if let Some(verdict) = checker.work(&mut never_pause).map_err(|why| why.to_message())? {
            break verdict;
        }
    };

    // If the answer fails even without a fault, an edited stub is a likely cause.
    if let Some(failure) = &mut verdict.failure
        && failure.faults.is_empty()
    {
        failure.causes.extend(edited_stub_note(&program_text));
    }
    Ok(verdict)
}

/// Removes the stubs that the student has left unchanged.
///
/// The checker supplies a method `handle` and a database `db`, through which it sees what the program has processed. A
/// student may have worked on a copy that was exported for a real JVM. That copy declares stubs for both, which would
/// hide the checker's own declarations.
fn remove_jvm_stubs(program_text: &str, data_sets: &[DataSet]) -> String {
    let mut text = program_text.to_owned();
    for DataSet { experiment, exercise, .. } in data_sets {
        text = experiment.without_jvm_stand_ins(&exercise.client, &text);
    }
    text
}

/// A note for a program that still declares `handle` or `db` after [`remove_jvm_stubs`]. Such a declaration is an
/// edited stub, or the student's own.
fn edited_stub_note(program_text: &str) -> Option<Message> {
    let edited = Outline::of_text(program_text).items.into_iter().find(|item| {
        matches!(
            (item.name, item.kind),
            ("handle", ItemKind::Method) | ("db", ItemKind::Variable { has_value: true, .. })
        )
    })?;
    Some(message!("grade-own-effect", line = edited.at.line, name = edited.name))
}

/// Adds the answer's other files to each experiment, because the checker itself takes only the program's text.
fn add_dependencies(data_sets: &mut [DataSet], program_text: &str, dependencies: &[Source]) {
    let no_setup = "";
    let without_folders: Vec<Source> = dependencies
        .iter()
        .map(|file| Source::new(file_name(&file.name).to_owned(), &file.text, no_setup))
        .collect();
    for DataSet { experiment, exercise, .. } in data_sets {
        experiment.add_answer_files(&exercise.client, program_text, &without_folders);
    }
}

/// Says why the checker cannot start on the answer.
fn describe_error(error: CheckError, variant: &Variant, answer: &AnswerSources) -> Message {
    let with_position = |CompileError { source: file_index, line, column, message, .. }| {
        let mut files = std::iter::once(&answer.program).chain(&answer.dependencies);
        let Source { name, text, .. } = files.nth(file_index).unwrap_or(&answer.program);
        with_pasted_hint(FileError { file: name.clone(), line, column, message }, text).to_message()
    };
    match error {
        CheckError::NoExercise => no_exercise_error(variant),
        CheckError::Run(why) => why.to_message(),
        CheckError::Compile(errors) => Message::joined(errors.into_iter().map(with_position).collect(), "\n"),
    }
}

pub(super) fn no_exercise_error(variant: &Variant) -> Message {
    message!("check-no-exercise", name = variant.experiment.name)
}
