//! Implements `steplog new`, which writes a new lesson file and its JSON schema. The native command and the npm package
//! only supply the function that creates a file.

use super::output::{ExitStatus, Output, escape_controls};
use crate::basics::message::{Language, Message, message};
use crate::simulator::experiment::copy::standalone_copy;
use crate::simulator::experiment::reader::Catalog;

/// The schema is written beside the lesson, where an editor finds it offline, however steplog was installed.
const SCHEMA_FILE: &str = "experiment.schema.json";

/// The inputs of `steplog new`.
pub(crate) struct NewLesson<'a> {
    /// The lesson's name or path.
    pub name: &'a str,
    /// The built-in experiment to copy, in place of `template`.
    pub from: Option<&'a str>,
    pub language: Language,
    /// The text of the default lesson.
    pub template: &'a str,
    /// The text of the JSON schema.
    pub schema: &'a str,
    /// The built-in experiments, among which `from` is looked up.
    pub catalog: Catalog<'a>,
}

/// The caller's function that creates a file from a path and a text. It never overwrites a file, and returns:
///
/// - `Ok(None)` if it has created the file,
/// - `Ok(Some(existing_text))` if the path exists already (the text is empty unless it is a regular file),
/// - `Err(reason)` if writing has failed.
type CreateFile<'a> = &'a dyn Fn(&str, &str) -> Result<Option<String>, String>;

enum CreateOutcome {
    Created,
    AlreadyExists { existing_text: String },
}

impl NewLesson<'_> {
    pub(crate) fn write(&self, create_file: CreateFile<'_>) -> Output {
        match self.write_files(create_file) {
            Ok(summary) => Output::success(escape_controls(&summary.text(self.language)) + "\n"),
            Err(error) => error,
        }
    }

    /// Writes the lesson and then the schema, and returns a summary for the user.
    fn write_files(&self, create_file: CreateFile<'_>) -> Result<Message, Output> {
        let invalid = |why: Message| Output::error(ExitStatus::Invalid, &why.text(self.language));

        // `lessons/acks.toml` has the stem `lessons/acks` and the directory `lessons/`.
        let stem = self.name.strip_suffix(".toml").unwrap_or(self.name);
        let directory = stem.trim_end_matches(|c| c != '/' && c != '\\');
        if stem == directory {
            return Err(invalid(message!("new-expected-name")));
        }

        let body = match self.from {
            Some(name) => standalone_copy(name, self.catalog, self.language).map_err(invalid)?,
            None => self.template.to_string(),
        };

        let lesson_path = format!("{stem}.toml");
        let lesson_text = format!("#:schema ./{SCHEMA_FILE}\n\n{body}");
        if let CreateOutcome::AlreadyExists { .. } = self.create(create_file, &lesson_path, &lesson_text)? {
            return Err(invalid(message!("new-exists", path = lesson_path)));
        }
        let mut summary = vec![message!("new-wrote", path = lesson_path)];

        let schema_path = format!("{directory}{SCHEMA_FILE}");
        match self.create(create_file, &schema_path, self.schema)? {
            CreateOutcome::Created => summary.push(message!("new-wrote-schema", schema = schema_path)),
            CreateOutcome::AlreadyExists { existing_text } => {
                if existing_text != self.schema {
                    summary.push(message!("new-kept-schema", schema = schema_path));
                }
            }
        }

        Ok(Message::joined(summary, "\n"))
    }

    fn create(&self, create_file: CreateFile<'_>, path: &str, text: &str) -> Result<CreateOutcome, Output> {
        match create_file(path, text) {
            Ok(None) => Ok(CreateOutcome::Created),
            Ok(Some(existing_text)) => Ok(CreateOutcome::AlreadyExists { existing_text }),
            Err(why) => {
                let error = message!("new-cannot-write", path, why);
                Err(Output::error(ExitStatus::Failed, &error.text(self.language)))
            }
        }
    }
}
