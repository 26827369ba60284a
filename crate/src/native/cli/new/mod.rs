//! `steplog new`: writes a lesson to start from. The npm package has the same templates and schema.

use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use super::{Outcome, print_output};
use crate::basics::message::Language;
use crate::native::{experiment, user_file};
use crate::presentation::commands::new_lesson::NewLesson;

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    name: String,
    #[arg(long)]
    from: Option<String>,
    #[arg(long, value_enum)]
    lang: Language,
}

pub(crate) fn execute(Arguments { name, from, lang }: Arguments) -> Result<(), Outcome> {
    let lesson = NewLesson {
        name: &name,
        from: from.as_deref(),
        language: lang,
        template: match lang {
            Language::English => include_str!("en.toml"),
            Language::Chinese => include_str!("zh.toml"),
        },
        schema: include_str!("experiment.schema.json"),
        catalog: experiment::built_in(),
    };
    print_output(lesson.write(&create))
}

/// Creates a file, and returns `None`. If the path exists already, it is left unchanged and its text is returned. That
/// text is empty if the path is not a readable file.
fn create(path: &str, text: &str) -> Result<Option<String>, String> {
    let path = Path::new(path);
    if let Some(directory) = path.parent() {
        fs::create_dir_all(directory).map_err(|error| error.to_string())?;
    }

    match user_file::create(path, text.as_bytes()) {
        Ok(()) => Ok(None),
        Err(error) if error.kind() != ErrorKind::AlreadyExists => Err(error.to_string()),
        Err(_) if path.is_file() => Ok(Some(fs::read_to_string(path).unwrap_or_default())),
        Err(_) => Ok(Some(String::new())),
    }
}
