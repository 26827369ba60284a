//! `steplog grade`: checks Java files against an exercise.

use std::path::{Path, PathBuf};

use walkdir::{DirEntry, WalkDir};

use super::knobs::Knobs;
use super::{Outcome, print_output};
use crate::commands::grade::{Grade, Submission};
use crate::commands::java_run::is_java_file;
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
    let read = |path: PathBuf| Submission {
        text: File::java(&path, lang).map(|file| file.text).map_err(|error| error.to_message().text(lang)),
        path: path.display().to_string(),
    };
    let with_files = |path: &String| (path.clone(), java_files(Path::new(path)).into_iter().map(read).collect());
    print_output(grade.check(file.iter().map(with_files).collect()))
}

/// Those below a folder, without hidden ones. Any other path is returned as it is, and so is a folder that cannot be read.
fn java_files(path: &Path) -> Vec<PathBuf> {
    if !path.is_dir() {
        return vec![path.to_owned()];
    }
    let is_visible = |entry: &DirEntry| entry.depth() == 0 || !entry.file_name().as_encoded_bytes().starts_with(b".");
    let is_java = |entry: &DirEntry| is_java_file(&entry.path().to_string_lossy(), entry.file_type().is_dir());
    let entries = WalkDir::new(path).sort_by_file_name().into_iter().filter_entry(is_visible);
    entries
        .filter_map(|entry| match entry {
            Ok(entry) => is_java(&entry).then(|| entry.into_path()),
            Err(error) => error.path().map(Path::to_owned),
        })
        .collect()
}
