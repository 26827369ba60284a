//! Experiments as files: finds one by name or path and gives its text to the reader.
//!
//! It reads `book/experiments/<name>/experiment.toml` into a [`Lesson`], or the [`Experiment`] of its default variant.
//! The project's experiments are part of the binary, so `steplog run NAME` works anywhere.

mod catalog;
mod file;
mod java;
mod sources;

use std::fmt;
use std::path::Path;

pub(crate) use self::file::{File, file_at};
pub(crate) use self::java::compile_java;
use crate::basics::message::{Argument, Language, Message, message};
use crate::presentation::commands::input_kind::InputKind;
use crate::simulator::experiment::java::ClientListing;
pub use crate::simulator::experiment::reader::FileError;
use crate::simulator::experiment::reader::{self, Catalog};
use crate::simulator::experiment::{Experiment, Lesson};

/// [`read`] or [`read_lesson`].
type ReadFile<T> = fn(&str, &str, &str) -> Result<T, FileError>;

pub(crate) fn built_in() -> Catalog<'static> {
    Catalog { experiments: &catalog::EXPERIMENTS }
}

/// Reads the default variant of an experiment from its text. `file` is what errors call it.
pub fn read(name: &str, file: &str, text: &str) -> Result<Experiment, FileError> {
    reader::read_default(name, file, text, Some(built_in()))
}

/// Reads every variant of an experiment from its text. `file` is what errors call it.
pub fn read_lesson(name: &str, file: &str, text: &str) -> Result<Lesson, FileError> {
    reader::read_lesson(name, file, text, Some(built_in()))
}

/// The names of the experiments that are part of this binary.
pub fn names() -> impl Iterator<Item = &'static str> {
    catalog::EXPERIMENTS.iter().map(|(name, _)| name.as_str())
}

/// The default variant of every built-in experiment.
pub fn all() -> Result<Vec<Experiment>, FileError> {
    catalog::EXPERIMENTS
        .iter()
        .map(|(name, text)| read(name, &Catalog::file_of(name), text))
        .collect()
}

/// Every built-in experiment, with every variant.
pub fn all_lessons() -> Result<Vec<Lesson>, FileError> {
    built_in().lessons()
}

/// Why an experiment could not be loaded.
#[derive(Debug)]
pub enum FindError {
    /// The argument is neither the name of a built-in experiment nor a file.
    Unknown(String),
    Unreadable {
        path: String,
        why: std::io::Error,
    },
    Wrong(FileError),
}

impl Argument for FindError {
    fn to_message(&self) -> Message {
        match self {
            FindError::Unknown(name) if Path::new(&format!("{name}.toml")).is_file() => {
                let message = message!("file-unknown-experiment", name);
                message!("did-you-mean", message, nearest = format!("./{name}.toml"))
            }
            FindError::Unknown(name) => message!("file-unknown-experiment", name)
                .suggesting(name, names())
                .with_detail(&message!("file-see-list")),
            FindError::Unreadable { path, why } if why.kind() == std::io::ErrorKind::NotFound => {
                message!("file-not-found", path, why = why.to_string())
            }
            FindError::Unreadable { path, why } => {
                message!("file-unreadable", path, why)
            }
            FindError::Wrong(error) => error.to_message(),
        }
    }
}

impl fmt::Display for FindError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_message().fmt(f)
    }
}

impl std::error::Error for FindError {}

/// The default variant of a built-in experiment by its name, or of any other by the path of its file or folder.
pub fn find(name: &str) -> Result<Experiment, FindError> {
    find_with(name, read)
}

/// Every variant of a built-in experiment by its name, or of any other by the path of its file or folder.
pub fn find_lesson(name: &str) -> Result<Lesson, FindError> {
    find_with(name, read_lesson)
}

/// Finds a lesson for a command, and prints the file's warnings. `listings` become the programs of their clients. The
/// error has all errors of the file, each with its source line.
pub(crate) fn load(name: &str, listings: &[ClientListing], language: Language) -> Result<Lesson, Message> {
    let file = File::find(name).map_err(|error| explain_failure(name, error.to_message()))?;
    let catalog = Some(built_in());
    let listed = Vec::from_iter(listings.iter().map(|listing| listing.client.clone()));
    let lesson = reader::check_lesson(&file.name, &file.path, &file.text, catalog, &listed)
        .map_err(|errors| explain_failure(name, file.render(&errors)))?;

    for warning in &lesson.warnings {
        file::warn(file.render(std::slice::from_ref(warning)), language);
    }
    lesson.with_listings(listings)
}

/// The error to print if `name` could not be loaded. An experiment may be in a file of any name, so the extension
/// counts only after such a failure.
pub(crate) fn explain_failure(name: &str, error: Message) -> Message {
    let path = Path::new(name);
    if !path.is_file() || path.extension().is_none() {
        return error;
    }

    if InputKind::of(name).is_none() {
        return Message::joined(vec![error, message!("cli-read-as-experiment", path = name)], "\n");
    }
    InputKind::Experiment.check(name).err().unwrap_or(error)
}

fn find_with<T>(name: &str, read: ReadFile<T>) -> Result<T, FindError> {
    let file = File::find(name)?;
    read(&file.name, &file.path, &file.text).map_err(FindError::Wrong)
}
