//! `steplog new`: writes a lesson to start from. The npm package has the same templates and schema.

use std::fs::{self, File};
use std::io::{ErrorKind, Write};
use std::path::Path;

use super::{Outcome, print_output};
use crate::commands::new_lesson::NewLesson;
use crate::message::Language;
use crate::native::experiment;

#[derive(Debug, clap::Args)]
pub struct Arguments {
    name: String,
    #[arg(long)]
    from: Option<String>,
    #[arg(long, value_enum)]
    lang: Language,
}

pub fn execute(Arguments { name, from, lang }: Arguments) -> Result<(), Outcome> {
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
        program: "steplog",
    };
    print_output(lesson.write(&create))
}

fn create(path: &str, text: &str) -> Result<Option<String>, String> {
    Path::new(path).parent().map_or(Ok(()), fs::create_dir_all).map_err(|error| error.to_string())?;
    match File::create_new(path).and_then(|mut file| file.write_all(text.as_bytes())) {
        Ok(()) => Ok(None),
        Err(error) if error.kind() == ErrorKind::AlreadyExists => {
            Ok(Some(Path::new(path).is_file().then(|| fs::read_to_string(path).ok()).flatten().unwrap_or_default()))
        }
        Err(error) => Err(error.to_string()),
    }
}
