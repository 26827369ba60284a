//! `steplog grade`: checks Java files against an exercise.

use std::fs::DirEntry;
use std::path::Path;

use super::knobs::Knobs;
use super::{Outcome, print_output};
use crate::commands::grade::Grade;
use crate::commands::submissions::{Submission, SubmissionContent};
use crate::message::{Argument, Language, Message, message};
use crate::native::experiment::{File, load};

#[derive(Debug, clap::Args)]
pub struct Arguments {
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

pub fn execute(Arguments { exercise, file, knobs, json, solution, lang, .. }: Arguments) -> Result<(), Outcome> {
    if exercise.ends_with(".java") {
        return Err(Outcome::Wrong(message!("check-exercise-first").text(lang)));
    }
    let wrong = |error: Message| Outcome::Wrong(error.text(lang));
    let lesson = load(&exercise, &[], lang).map_err(wrong)?;
    let grade = Grade { lesson: &lesson, variant: knobs.choose(&lesson).map_err(wrong)?, json, language: lang };
    if file.is_empty() {
        return print_output(grade.listing(solution));
    }
    print_output(
        grade.check(
            file.iter()
                .map(|path| (path.clone(), submissions(Path::new(path), lang)))
                .collect(),
        ),
    )
}

/// Every entry below a folder. Any other path is read as Java, and so is a folder that cannot be listed.
fn submissions(path: &Path, language: Language) -> Vec<Submission> {
    let only = |path: &Path, content| vec![Submission { path: path.display().to_string(), content }];
    let read = |path: &Path| match File::java(path, language) {
        Ok(file) => only(path, SubmissionContent::Java(file.text)),
        Err(error) => only(path, SubmissionContent::Unreadable(error.to_message().text(language))),
    };
    let Ok(mut entries) = path.read_dir().and_then(Iterator::collect::<Result<Vec<_>, _>>) else { return read(path) };
    if entries.is_empty() {
        return only(path, SubmissionContent::EmptyFolder);
    }
    entries.sort_by_key(DirEntry::file_name);
    let below = |entry: &DirEntry| {
        let inner = entry.path();
        if entry.file_name().as_encoded_bytes().starts_with(b".") {
            only(&inner, SubmissionContent::Hidden)
        } else if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
            submissions(&inner, language)
        } else if inner
            .extension()
            .is_some_and(|extension| extension.eq_ignore_ascii_case("java"))
        {
            read(&inner)
        } else {
            only(&inner, SubmissionContent::Other)
        }
    };
    entries.iter().flat_map(below).collect()
}
