//! Reads an `experiment.toml`. Every error in a file is found here and reported with its line and column, so that
//! a compiled experiment is valid.
//!
//! A file has a *scenario*, which is what runs, and a *presentation*, which is what the page shows. It may also have
//! *knobs*, which are choices that the reader can change. Knobs affect the file in two ways:
//!
//! - A *switch* is a TOML value that depends on a knob.
//! - A *twin* is another scenario, which a knob value selects in place of the file's own. It is a `[twin.NAME]` table
//!   or a built-in experiment.
//!
//! The file is parsed once, into a [`Document`]. Each combination of knob values then gives one [`Variant`]: [`switch`]
//! resolves the TOML tree, [`scenario`] reads the [`Experiment`] from it, and [`presentation`] reads the rest.
//!
//! An error is recorded in the [`Source`], and reading continues with the next key or table. `source.recover` does that
//! for a `Result`, and turns it into an `Option`.

mod clients;
mod cluster;
mod console;
pub(crate) mod editor;
mod error;
mod exercise;
mod fact;
mod fault;
mod java;
mod knobs;
mod limits;
mod narration;
mod presentation;
mod references;
mod run_modes;
mod scenario;
mod section;
mod settings;
mod source;
mod summary;
mod switch;
mod toml_error;

use std::borrow::Cow;
use std::cell::RefCell;

use toml::de::DeTable;

pub(crate) use self::cluster::check_new_topic_name;
pub use self::error::FileError;
use self::knobs::{Choices, Knobs, describe};
pub(crate) use self::limits::{NODES_MAX, PARTITIONS_MAX};
use self::scenario::Reader;
pub(crate) use self::scenario::{DEFAULT_APIS, DEFAULT_SEED};
use self::section::Section;
use self::source::{At, Read, Source};
pub(crate) use self::summary::Summary;
use super::{Experiment, Lesson, Presentation, Variant};
use crate::basics::message::{Argument, Message, message};
use crate::basics::pasted::Pasted;
use crate::basics::sorting::SharedSort;
use crate::simulator::script::Names;

/// The top-level keys that describe the lesson: its presentation, `knob` and `twin`. All others describe the scenario,
/// which a twin replaces.
const LESSON_KEYS: [&str; 9] = ["lesson", "knob", "counter", "bar", "step", "challenge", "exercise", "console", "twin"];

/// For a file whose clients all have their programs in the file itself. See [`check_lesson`].
const NO_LISTED_CLIENTS: &[String] = &[];

/// The built-in experiments that a file can refer to.
#[derive(Clone, Copy)]
pub(crate) struct Catalog<'a> {
    /// The name and text of each experiment.
    pub experiments: &'a [(String, String)],
}

impl<'a> Catalog<'a> {
    /// What errors call a built-in experiment's file.
    pub(crate) fn file_of(name: &str) -> String {
        format!("book/experiments/{name}/experiment.toml")
    }

    pub(crate) fn text_of(self, name: &str) -> Result<&'a str, Message> {
        match self.experiments.iter().find(|(known, _)| known == name) {
            Some((_, text)) => Ok(text),
            None => {
                let known = self.experiments.iter().map(|(name, _)| name.as_str());
                Err(message!("file-no-built-in", name).suggesting(name, known))
            }
        }
    }

    pub(crate) fn lessons(self) -> Read<Vec<Lesson>> {
        self.experiments
            .iter()
            .map(|(name, text)| self.compile(name, text))
            .collect()
    }

    pub(crate) fn lesson(self, name: &str) -> Result<Lesson, Message> {
        self.compile(name, self.text_of(name)?)
            .map_err(|error| error.to_message())
    }

    fn compile(self, name: &str, text: &str) -> Read<Lesson> {
        read_lesson(name, &Catalog::file_of(name), text, Some(self))
    }
}

/// Reads every variant, and returns the first error that is found. `file` is what errors call the text. Without a
/// catalog, built-in twins are an error and `full_size` is not checked.
pub(crate) fn read_lesson(name: &str, file: &str, text: &str, catalog: Option<Catalog<'_>>) -> Read<Lesson> {
    read_with(name, file, text, catalog, NO_LISTED_CLIENTS, |document| document.lesson())
        .map_err(|mut errors| errors.swap_remove(0))
}

/// Like [`read_lesson`], but returns all errors, in the order of the file.
///
/// The `listed` clients need no program, because [`Lesson::with_listings`] will give them one.
pub(crate) fn check_lesson(
    name: &str,
    file: &str,
    text: &str,
    catalog: Option<Catalog<'_>>,
    listed: &[String],
) -> Result<Lesson, Vec<FileError>> {
    read_with(name, file, text, catalog, listed, |document| document.lesson()).map_err(|mut errors| {
        errors.shared_sort_by_key(|error| (error.file != file, error.line, error.column));
        errors
    })
}

/// Reads only the default variant, which is cheaper. An error that affects only other variants is not reported.
#[cfg(not(target_arch = "wasm32"))]
pub(crate) fn read_default(name: &str, file: &str, text: &str, catalog: Option<Catalog<'_>>) -> Read<Experiment> {
    let default = read_with(name, file, text, catalog, NO_LISTED_CLIENTS, |document| {
        document.source.recover(document.variant(&document.knobs.defaults()))
    });
    match default {
        Ok(ReadVariant { variant, .. }) => Ok(variant.experiment),
        // The error from reading all variants is preferred, because it says whether it depends on a knob.
        Err(mut errors) => Err(read_lesson(name, file, text, catalog)
            .err()
            .unwrap_or_else(|| errors.swap_remove(0))),
    }
}

/// Parses the text and calls `read`. Returns its result, or at least one error, in the order in which they were found.
fn read_with<T>(
    name: &str,
    file: &str,
    text: &str,
    catalog: Option<Catalog<'_>>,
    listed: &[String],
    read: impl FnOnce(&Document<'_>) -> Option<T>,
) -> Result<T, Vec<FileError>> {
    let text = normalize(text);
    let errors = RefCell::default();
    let warnings = RefCell::default();
    let source = Source { file, text: &text, listed, errors: &errors, warnings: &warnings };

    let value = Document::parse(name, source, catalog).and_then(|document| read(&document));

    let errors = errors.take();
    if !errors.is_empty() {
        return Err(errors
            .into_iter()
            .map(|error| with_pasted_hint(error, &text))
            .collect());
    }
    value.ok_or_else(|| vec![source.error_at(0, message!("file-invalid"))])
}

/// Removes a byte order mark and turns CRLF and CR into LF, so that a file compiles the same however it was saved.
pub(crate) fn normalize(text: &str) -> Cow<'_, str> {
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    if text.contains('\r') { text.replace("\r\n", "\n").replace('\r', "\n").into() } else { text.into() }
}

/// Adds a hint if the error's line has a pasted character that is hard to see, and may have caused the error.
pub(crate) fn with_pasted_hint(mut error: FileError, text: &str) -> FileError {
    let line = text
        .lines()
        .nth(error.line.saturating_sub(1) as usize)
        .unwrap_or_default();
    if let Some(pasted) = Pasted::find_in_any_text(line) {
        error.message = message!("file-line-has", message = error.message, pasted);
    }
    error
}

/// A parsed file whose switches are not resolved yet.
struct Document<'a> {
    name: &'a str,
    source: Source<'a>,
    catalog: Option<Catalog<'a>>,
    table: DeTable<'a>,
    knobs: Knobs,
}

/// The value of `full_size`, if the file has one. It names the large experiment of which this is a small version.
type FullSize = Option<At<String>>;

struct ReadVariant {
    variant: Variant,
    /// `full_size` belongs to the whole lesson. But a switch could make it differ, so each variant's value is compared.
    full_size: FullSize,
}

impl<'a> Document<'a> {
    fn parse(name: &'a str, source: Source<'a>, catalog: Option<Catalog<'a>>) -> Option<Document<'a>> {
        if source.text.trim_start().starts_with('{') {
            source.report_at(0, message!("file-is-json"));
            return None;
        }

        let (table, errors) = DeTable::parse_recoverable(source.text);
        if !errors.is_empty() {
            toml_error::report(source, &errors);
            return None;
        }

        let table = table.into_inner();
        if table.is_empty() {
            source.report_at(0, message!("file-empty"));
        }
        source.recover(Document::new(name, source, catalog, table))
    }

    fn new(name: &'a str, source: Source<'a>, catalog: Option<Catalog<'a>>, table: DeTable<'a>) -> Read<Document<'a>> {
        let knobs = Knobs::read(&mut Section::root(source, &table))?;
        let document = Document { name, source, catalog, table, knobs };
        document.check_own_twins()?;
        Ok(document)
    }

    /// Rejects what would be ignored under `[twin]`: a twin that no knob names, and a twin's keys that describe a
    /// lesson.
    fn check_own_twins(&self) -> Read<()> {
        let Some(twins) = self.table.get("twin") else { return Ok(()) };
        let invalid = |byte| self.source.error_at(byte, message!("file-invalid-twin"));
        let twins = twins
            .get_ref()
            .as_table()
            .ok_or_else(|| invalid(twins.span().start))?;

        for (key, twin) in twins {
            let name: &str = key.get_ref();
            let byte = key.span().start;
            let table = twin.get_ref().as_table().ok_or_else(|| invalid(byte))?;
            if !self.knobs.names_twin(name) {
                return Err(self.source.error_at(byte, message!("file-unused-twin", name)));
            }
            // `knob` is the only lesson key that a twin may have, because it declares the knobs that it uses.
            for key in LESSON_KEYS.into_iter().filter(|key| *key != "knob") {
                if let Some(node) = table.get(key) {
                    return Err(self
                        .source
                        .error_at(node.span().start, message!("file-lesson-key-in-twin", key)));
                }
            }
        }
        Ok(())
    }

    /// Reads all variants, and makes the checks that compare them.
    fn lesson(&self) -> Option<Lesson> {
        let mut variants = Vec::new();
        let mut full_sizes = Vec::new();
        for ReadVariant { variant, full_size } in self.variants()? {
            variants.push(variant);
            full_sizes.push(full_size);
        }
        self.source.recover(self.knobs.check_effects(self.source, &variants));

        let defaults = self.knobs.defaults();
        let Variant { experiment, .. } = variants.iter().find(|variant| variant.choices == defaults)?;
        let warnings = self.source.warnings.take();

        Some(Lesson {
            name: self.name.to_string(),
            title: experiment.title.clone(),
            about: experiment.about.clone(),
            full_size: self.source.recover(self.full_size(&full_sizes))?,
            knobs: self.knobs.all.clone(),
            variants,
            warnings: warnings
                .into_iter()
                .map(|warning| FileError { message: warning.message.to_stored(), ..warning })
                .collect(),
        })
    }

    /// Every variant, if none has an error.
    fn variants(&self) -> Option<Vec<ReadVariant>> {
        // The source's list of errors is emptied before each variant, so that it shows which variant has which errors.
        let errors_so_far = self.source.errors.take();
        let combinations = self.knobs.combinations();
        let mut variants = Vec::new();
        let mut errors_by_variant = Vec::new();
        for choices in &combinations {
            variants.push(self.source.recover(self.variant(choices)));
            errors_by_variant.push(self.source.errors.take());
        }
        self.source.errors.replace(errors_so_far);

        if errors_by_variant.iter().any(|errors| !errors.is_empty()) {
            self.report_once(&combinations, &errors_by_variant);
            return None;
        }
        variants.into_iter().collect()
    }

    /// Reports each distinct error of the variants once. If only some variants have an error, its message names the
    /// knob values of the first of them.
    fn report_once(&self, combinations: &[Choices], errors_by_variant: &[Vec<FileError>]) {
        let mut seen = Vec::new();
        for (choices, errors) in combinations.iter().zip(errors_by_variant) {
            for error in errors {
                if seen.contains(&error) {
                    continue;
                }
                seen.push(error);

                let mut error = error.clone();
                let is_in_all = errors_by_variant.iter().all(|other| other.contains(&error));
                if !is_in_all {
                    error.message = message!("file-with-choices", message = error.message, choices = describe(choices));
                }
                self.source.report(error);
            }
        }
    }

    /// The `full_size` on which all variants agree.
    fn full_size(&self, of_variants: &[FullSize]) -> Read<Option<String>> {
        let Some(name) = of_variants.iter().flatten().next() else { return Ok(None) };
        let all_agree = of_variants
            .iter()
            .all(|other| other.as_ref().is_some_and(|other| other.value == name.value));
        if !all_agree {
            return Err(self.source.error_at(name.byte, message!("file-full-size-varies")));
        }

        if name.value == self.name {
            return Err(self.source.error_at(name.byte, message!("file-full-size-is-itself")));
        }
        if let Some(catalog) = self.catalog {
            catalog
                .text_of(&name.value)
                .map_err(|error| self.source.error_at(name.byte, error))?;
        }
        Ok(Some(name.value.clone()))
    }

    /// Reads the variant for these knob values. Its presentation always comes from this file, while its scenario may
    /// come from a twin.
    fn variant(&self, choices: &Choices) -> Read<ReadVariant> {
        let is_presentation_key = |key: &str| key != "knob" && key != "twin" && LESSON_KEYS.contains(&key);
        let table = switch::resolve(self.source, &self.knobs, choices, &self.table, is_presentation_key)?;

        // The scenario's reader calls `present`, because the presentation can use the names that the scenario declares.
        let mut full_size = None;
        let present = |experiment: &Experiment, names: &Names<'_>| {
            let (presentation, named_full_size) =
                presentation::read(Section::root(self.source, &table), experiment, names, &self.knobs.all);
            full_size = named_full_size;
            presentation
        };
        let variant = match self.knobs.twin(choices) {
            Some(twin) => self.twin(twin, choices, present)?,
            None => self.scenario(choices, present)?,
        };
        // A twin was read with choices of its own, which are replaced by this file's.
        Ok(ReadVariant { variant: Variant { choices: choices.clone(), ..variant }, full_size })
    }

    /// This file's own scenario.
    fn scenario(
        &self,
        choices: &Choices,
        present: impl FnOnce(&Experiment, &Names<'_>) -> Presentation,
    ) -> Read<Variant> {
        let table = switch::resolve(self.source, &self.knobs, choices, &self.table, |key| !LESSON_KEYS.contains(&key))?;
        let mut root = Section::root(self.source, &table);
        // The lesson's keys are not read here, but are valid.
        root.allow(&LESSON_KEYS);
        Ok(Reader { source: self.source, knobs: &self.knobs, choices }.variant(self.name, root, present))
    }

    /// Reads the scenario of `[twin.NAME]`, or else of the built-in experiment of that name.
    ///
    /// The twin must have each of this file's knobs, except the one that selects twins, and gets their values.
    fn twin(
        &self,
        name: At<&str>,
        choices: &Choices,
        present: impl FnOnce(&Experiment, &Names<'_>) -> Presentation,
    ) -> Read<Variant> {
        let error = |message| self.source.error_at(name.byte, message);

        let in_this_file = self
            .table
            .get("twin")
            .and_then(|twins| twins.get_ref().get(name.value)?.get_ref().as_table());
        // `file` is what errors call the twin. It and `text` are declared here, because the twin borrows them.
        let file;
        let text;
        // The twin gets no catalog, because only its own scenario is read, and none of its twins.
        let no_catalog = None;
        let twin = if let Some(table) = in_this_file {
            file = format!("[twin.{}]", name.value);
            Document::new(name.value, self.source, no_catalog, table.clone())?
        } else {
            let catalog = self
                .catalog
                .ok_or_else(|| error(message!("file-twin-in-page", name = name.value)))?;
            file = Catalog::file_of(name.value);
            text = normalize(catalog.text_of(name.value).map_err(error)?);
            let parsed = Document::parse(name.value, Source { file: &file, text: &text, ..self.source }, no_catalog);
            parsed.ok_or_else(|| error(message!("file-twin-has-errors", name = name.value)))?
        };

        let mut twin_choices = twin.knobs.defaults();
        for (knob, value) in choices.iter().filter(|(knob, _)| !self.knobs.selects_twins(knob)) {
            if twin.knobs.check(knob, value).is_err() || twin.knobs.selects_twins(knob) {
                return Err(error(message!("file-twin-lacks-knob", knob, value, name = name.value, file)));
            }
            twin_choices.insert(knob.clone(), value.clone());
        }

        twin.scenario(&twin_choices, present)
    }
}
