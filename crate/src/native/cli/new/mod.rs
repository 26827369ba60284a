//! `steplog new`: writes a small lesson to start from. The npm package's command writes the same files.

use std::fs::File;
use std::io::{ErrorKind, Write};

use super::{Outcome, print};
use crate::message::Language;

#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The lesson's name or path. The file is NAME.toml.
    name: String,
    /// The language of its texts and comments.
    #[arg(long, value_enum, default_value_t = Language::English)]
    lang: Language,
}

pub fn execute(Arguments { name, lang }: Arguments) -> Result<(), Outcome> {
    let stem = name.strip_suffix(".toml").unwrap_or(&name);
    if stem.is_empty() || stem.ends_with(['/', '\\']) {
        return Err(Outcome::wrong("expected the lesson's name, e.g. `steplog new my-lesson`"));
    }
    let path = format!("{stem}.toml");
    let text = match lang {
        Language::English => include_str!("en.toml"),
        Language::Chinese => include_str!("zh.toml"),
    };
    File::create_new(&path).and_then(|mut file| file.write_all(text.as_bytes())).map_err(|error| {
        match error.kind() {
            ErrorKind::AlreadyExists => Outcome::Wrong(format!("{path} already exists: choose another name")),
            _ => Outcome::failed(&format!("cannot write {path}"), error),
        }
    })?;
    print(&format!("Wrote {path}. To see it while you edit it: steplog lab --watch {path}\n"));
    Ok(())
}
