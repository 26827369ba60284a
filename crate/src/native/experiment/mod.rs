//! Experiments as files: finds one by name or path and gives its text to the reader.
//!
//! In: `tests/experiments/<name>/experiment.toml`. Out: a [`Lesson`], or the [`Experiment`] of its default variant.
//! The project's own are part of the binary, so `steplog run NAME` works anywhere.

mod catalog;
mod sources;

use std::path::Path;

use crate::experiment::reader::{self, Catalog};
use crate::experiment::syntax::did_you_mean;
use crate::experiment::{Experiment, Lesson};

pub use crate::experiment::reader::FileError;

/// [`read`] or [`read_lesson`].
type ReadFile<T> = fn(&str, &str, &str) -> Result<T, FileError>;

/// Reads the default variant of an experiment from its text. `file` is what errors call it.
pub fn read(name: &str, file: &str, text: &str) -> Result<Experiment, FileError> {
    reader::read_default(name, file, text, Some(Catalog { experiments: &catalog::EXPERIMENTS }))
}

/// As [`read`], with every variant.
pub fn read_lesson(name: &str, file: &str, text: &str) -> Result<Lesson, FileError> {
    reader::read_lesson(name, file, text, Some(Catalog { experiments: &catalog::EXPERIMENTS }))
}

/// The names of the experiments that are part of this binary.
pub fn names() -> impl Iterator<Item = &'static str> {
    catalog::EXPERIMENTS.iter().map(|(name, _)| name.as_str())
}

/// The default variant of every built-in experiment.
pub fn all() -> Result<Vec<Experiment>, FileError> {
    all_with(read)
}

/// Every built-in experiment, with every variant.
pub fn all_lessons() -> Result<Vec<Lesson>, FileError> {
    all_with(read_lesson)
}

fn all_with<T>(read: ReadFile<T>) -> Result<Vec<T>, FileError> {
    catalog::EXPERIMENTS.iter().map(|(name, text)| read(name, &Catalog::file_of(name), text)).collect()
}

/// Why there is no experiment to run.
#[derive(Debug)]
pub enum FindError {
    /// Neither a name nor a file.
    Unknown(String),
    Unreadable {
        path: String,
        why: std::io::Error,
    },
    Wrong(FileError),
}

impl std::fmt::Display for FindError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            FindError::Unknown(name) => {
                let all = names().collect::<Vec<_>>().join(", ");
                let near = did_you_mean(name, names());
                write!(
                    f,
                    "there is no experiment `{name}`{near}: there are {all}, or give the path of an experiment.toml"
                )
            }
            FindError::Unreadable { path, why } => write!(f, "cannot read {path}: {why}"),
            FindError::Wrong(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for FindError {}

/// The default variant of a built-in experiment by its name, or of any other by the path of its file or folder.
pub fn find(name: &str) -> Result<Experiment, FindError> {
    find_with(name, read)
}

/// As [`find`], with every variant.
pub fn find_lesson(name: &str) -> Result<Lesson, FindError> {
    find_with(name, read_lesson)
}

fn find_with<T>(name: &str, read: ReadFile<T>) -> Result<T, FindError> {
    if let Some((name, text)) = catalog::EXPERIMENTS.iter().find(|(known, _)| known == name) {
        return read(name, &Catalog::file_of(name), text).map_err(FindError::Wrong);
    }
    let path = Path::new(name);
    let file = if path.is_dir() { path.join("experiment.toml") } else { path.to_path_buf() };
    if !name.contains(['/', '.']) && !file.exists() {
        return Err(FindError::Unknown(name.to_string()));
    }
    let shown = file.display().to_string();
    let text = std::fs::read_to_string(&file).map_err(|why| FindError::Unreadable { path: shown.clone(), why })?;
    // An experiment is called like its folder; a file of another name like itself.
    let stem = if file.ends_with("experiment.toml") { file.parent() } else { Some(file.as_path()) };
    let name = stem.and_then(Path::file_stem).map_or_else(|| shown.clone(), |stem| stem.to_string_lossy().into_owned());
    read(&name, &shown, &text).map_err(FindError::Wrong)
}
