//! `steplog grade`: checks Java files against an exercise.

use std::fs::DirEntry;
use std::path::Path;

use super::knobs::Knobs;
use super::{Outcome, print_output};
use crate::basics::message::{Argument, Language, Message, message};
use crate::native::experiment::{File, load};
use crate::presentation::commands::grade::GradeCommand;
use crate::presentation::commands::input_kind::InputKind;
use crate::presentation::commands::submissions::{SubmittedContent, SubmittedFile};

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    exercise: String,
    #[arg(required_unless_present_any = ["starter", "solution"])]
    file: Vec<String>,
    #[command(flatten)]
    knobs: Knobs,
    #[arg(long)]
    json: bool,
    #[arg(long)]
    starter: bool,
    #[arg(long)]
    solution: bool,
    #[arg(long, value_enum)]
    lang: Language,
}

pub(crate) fn execute(Arguments { exercise, file, knobs, json, solution, lang, .. }: Arguments) -> Result<(), Outcome> {
    if InputKind::of(&exercise) == Some(InputKind::Java) {
        return Err(Outcome::Wrong(message!("check-exercise-first").text(lang)));
    }

    let wrong = |error: Message| Outcome::Wrong(error.text(lang));
    let lesson = load(&exercise, &[], lang).map_err(wrong)?;
    let grade = GradeCommand { lesson: &lesson, variant: knobs.choose(&lesson).map_err(wrong)?, json, language: lang };
    if file.is_empty() {
        return print_output(grade.starter_or_solution(solution));
    }

    let submitted = file
        .iter()
        .map(|path| (path.clone(), submissions(Path::new(path), lang)));
    print_output(grade.check(submitted.collect()))
}

/// One submission for every entry below the folder `path`, at any depth. If `path` is not a folder that can be listed,
/// it is read as a Java file.
fn submissions(path: &Path, language: Language) -> Vec<SubmittedFile> {
    let listed: std::io::Result<Vec<DirEntry>> = path.read_dir().and_then(Iterator::collect);
    let Ok(mut entries) = listed else { return vec![submission(path, read_java(path, language))] };
    if entries.is_empty() {
        return vec![submission(path, SubmittedContent::EmptyFolder)];
    }

    entries.sort_by_key(DirEntry::file_name);
    let mut found = Vec::new();
    for entry in entries {
        let child = entry.path();
        let is_java = child
            .extension()
            .is_some_and(|extension| extension.eq_ignore_ascii_case("java"));
        if entry.file_name().as_encoded_bytes().starts_with(b".") {
            found.push(submission(&child, SubmittedContent::Hidden));
        } else if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
            found.extend(submissions(&child, language));
        } else if is_java {
            found.push(submission(&child, read_java(&child, language)));
        } else {
            found.push(submission(&child, SubmittedContent::Other));
        }
    }
    found
}

fn submission(path: &Path, content: SubmittedContent) -> SubmittedFile {
    SubmittedFile { path: path.display().to_string(), content }
}

fn read_java(path: &Path, language: Language) -> SubmittedContent {
    if let Err(error) = InputKind::Java.check(&path.to_string_lossy()) {
        return SubmittedContent::Unreadable(error.text(language));
    }

    match File::java(path) {
        Ok(file) => SubmittedContent::Java(file.text),
        Err(error) => SubmittedContent::Unreadable(error.to_message().text(language)),
    }
}
