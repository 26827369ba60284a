//! Implements `steplog new`, which writes a new lesson file and its JSON schema. The native command and the npm package
//! only supply the function that creates a file.

use super::output::{ExitStatus, Output, escape_controls};
use crate::basics::message::{Language, Message, message};
use crate::simulator::experiment::copy::standalone_copy;
use crate::simulator::experiment::reader::Catalog;

/// The schema is written beside the lesson, where an editor finds it offline, however steplog was installed.
const SCHEMA_FILE: &str = "experiment.schema.json";

pub(crate) struct NewLesson<'a> {
    /// The lesson's name or path.
    pub name: &'a str,
    /// The built-in experiment to copy, in place of `template`.
    pub from: Option<&'a str>,
    pub language: Language,
    pub template: &'a str,
    pub schema: &'a str,
    /// The built-in experiments, among which `from` is looked up.
    pub catalog: Catalog<'a>,
}

/// Creates a file, given its path and its text, and returns `None`. If the file already exists, it is left unchanged,
/// and the result is its text, or an empty text if it is not a regular file.
type CreateFile<'a> = &'a dyn Fn(&str, &str) -> Result<Option<String>, String>;

impl NewLesson<'_> {
    pub(crate) fn write(&self, create: CreateFile<'_>) -> Output {
        match self.write_files(create) {
            Ok(done) => {
                let stdout = escape_controls(&done.text(self.language)) + "\n";
                Output { stdout, stderr: String::new(), status: ExitStatus::Success }
            }
            Err((status, error)) => Output::error(status, &error.text(self.language)),
        }
    }

    fn write_files(&self, create: CreateFile<'_>) -> Result<Message, (ExitStatus, Message)> {
        let invalid = |error| (ExitStatus::Invalid, error);
        let create = |path: &str, text: &str| {
            create(path, text).map_err(|why| (ExitStatus::Failed, message!("new-cannot-write", path, why)))
        };

        // `lessons/acks.toml` has the stem `lessons/acks` and the directory `lessons/`.
        let stem = self.name.strip_suffix(".toml").unwrap_or(self.name);
        let directory = stem.trim_end_matches(|c| c != '/' && c != '\\');
        if stem == directory {
            return Err(invalid(message!("new-expected-name")));
        }

        let text = match self.from {
            Some(name) => standalone_copy(name, self.catalog, self.language).map_err(invalid)?,
            None => self.template.to_string(),
        };

        let path = format!("{stem}.toml");
        let schema = format!("{directory}{SCHEMA_FILE}");
        if create(&path, &format!("#:schema ./{SCHEMA_FILE}\n\n{text}"))?.is_some() {
            return Err(invalid(message!("new-exists", path)));
        }

        let mut lines = vec![message!("new-wrote", path)];
        match create(&schema, self.schema)? {
            None => lines.push(message!("new-wrote-schema", schema)),
            Some(kept) if kept != self.schema => lines.push(message!("new-kept-schema", schema)),
            Some(_) => {}
        }

        Ok(Message::joined(lines, "\n"))
    }
}
