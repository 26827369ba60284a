//! Reads an `experiment.toml`. Every mistake in a file is found here and reported with its line and column, so that
//! what is run is sound.
//!
//! The file is parsed once. For each combination of knob values, [`switch`] resolves the TOML tree, then [`scenario`]
//! reads the [`Experiment`] from it and [`presentation`] the rest. The page's engine is built without this module.

mod fault;
mod knobs;
mod narration;
mod presentation;
mod references;
mod scenario;
mod section;
mod switch;

use std::borrow::Cow;

use toml::de::DeTable;

use self::knobs::{Choices, Knobs, describe};
use self::scenario::Reader;
#[cfg(not(target_arch = "wasm32"))]
pub use self::section::FileError;
use self::section::{At, Read, Section, Source};
use super::syntax::did_you_mean;
use super::{Experiment, Lesson, Names, Presentation, Variant};

/// The top-level keys that describe the lesson. All others describe the scenario, which a twin replaces.
const LESSON_KEYS: [&str; 5] = ["lesson", "knob", "counter", "bar", "step"];

/// The built-in experiments that a file can refer to.
#[derive(Clone, Copy)]
pub(crate) struct Catalog<'a> {
    /// The name and text of each.
    pub experiments: &'a [(String, String)],
}

impl<'a> Catalog<'a> {
    /// What errors call a built-in experiment's file.
    pub fn file_of(name: &str) -> String {
        format!("tests/experiments/{name}/experiment.toml")
    }

    fn text_of(self, source: Source<'_>, name: At<&str>) -> Read<&'a str> {
        let found = self.experiments.iter().find(|(known, _)| known == name.value);
        found.map(|(_, text)| text.as_str()).ok_or_else(|| {
            let near = did_you_mean(name.value, self.experiments.iter().map(|(name, _)| name.as_str()));
            source.error_at(name.byte, format!("there is no built-in experiment `{}`{near}", name.value))
        })
    }
}

/// Reads every variant. `file` is what errors call the text. Without a catalog, twins are an error and `full_size` is
/// not checked.
pub(crate) fn read_lesson(name: &str, file: &str, text: &str, catalog: Option<Catalog<'_>>) -> Read<Lesson> {
    let text = normalize(text);
    Document::parse(name, Source { file, text: &text }, catalog)?.lesson()
}

/// Reads only the default variant, which is cheaper. A mistake that affects only other variants is not reported.
#[cfg(not(target_arch = "wasm32"))]
pub(crate) fn read_default(name: &str, file: &str, text: &str, catalog: Option<Catalog<'_>>) -> Read<Experiment> {
    let text = normalize(text);
    let document = Document::parse(name, Source { file, text: &text }, catalog)?;
    match document.variant(&document.knobs.defaults()) {
        Ok((variant, _)) => Ok(variant.experiment),
        // Reading all variants shows whether the mistake depends on a knob.
        Err(error) => Err(document.lesson().err().unwrap_or(error)),
    }
}

/// Removes a byte order mark and turns CRLF into LF, so that a file compiles the same however it was saved.
fn normalize(text: &str) -> Cow<'_, str> {
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    if text.contains('\r') { text.replace("\r\n", "\n").into() } else { text.into() }
}

/// A parsed file whose switches are not resolved yet.
struct Document<'a> {
    name: &'a str,
    source: Source<'a>,
    catalog: Option<Catalog<'a>>,
    table: DeTable<'a>,
    knobs: Knobs,
}

/// The value of `full_size`, if the file has one.
type FullSize = Option<At<String>>;

impl<'a> Document<'a> {
    fn parse(name: &'a str, source: Source<'a>, catalog: Option<Catalog<'a>>) -> Read<Document<'a>> {
        let table = DeTable::parse(source.text)
            .map_err(|error| source.error_at(error.span().map_or(0, |span| span.start), error.message().to_string()))?
            .into_inner();
        let knobs = Knobs::read(&mut Section::root(source, &table))?;
        Ok(Document { name, source, catalog, table, knobs })
    }

    fn lesson(&self) -> Read<Lesson> {
        let combinations = self.knobs.combinations();
        let results: Vec<_> = combinations.iter().map(|choices| self.variant(choices)).collect();
        let first_error =
            combinations.iter().zip(&results).find_map(|(choices, result)| Some((choices, result.as_ref().err()?)));
        if let Some((choices, error)) = first_error {
            let mut error = error.clone();
            if results.iter().any(|result| result.as_ref().err() != Some(&error)) {
                error.message += &format!(" (with {})", describe(choices));
            }
            return Err(error);
        }
        let (variants, full_sizes): (Vec<Variant>, Vec<FullSize>) = results.into_iter().flatten().unzip();
        self.knobs.check_effects(self.source, &variants)?;
        let defaults = self.knobs.defaults();
        let Some(Variant { experiment, .. }) = variants.iter().find(|variant| variant.choices == defaults) else {
            return Err(self.source.error_at(0, "the knobs have no default combination"));
        };
        Ok(Lesson {
            name: self.name.to_string(),
            title: experiment.title.clone(),
            about: experiment.about.clone(),
            full_size: self.full_size(&full_sizes)?,
            knobs: self.knobs.all.clone(),
            variants,
        })
    }

    /// The `full_size` on which all variants agree.
    fn full_size(&self, of_variants: &[FullSize]) -> Read<Option<String>> {
        let Some(name) = of_variants.iter().flatten().next() else { return Ok(None) };
        if of_variants.iter().any(|other| other.as_ref().is_none_or(|other| other.value != name.value)) {
            return Err(self.source.error_at(name.byte, "`full_size` cannot depend on a knob: name one experiment"));
        }
        if name.value == self.name {
            return Err(self.source.error_at(name.byte, "`full_size` must name another experiment"));
        }
        if let Some(catalog) = self.catalog {
            catalog.text_of(self.source, name.as_deref())?;
        }
        Ok(Some(name.value.clone()))
    }

    fn variant(&self, choices: &Choices) -> Read<(Variant, FullSize)> {
        let table = switch::resolve(self.source, &self.knobs, choices, &self.table, |key| {
            key != "knob" && LESSON_KEYS.contains(&key)
        })?;
        let mut full_size = None;
        let present = |experiment: &Experiment, names: &Names<'_>| {
            let (presentation, name) = presentation::read(Section::root(self.source, &table), experiment, names)?;
            full_size = name;
            Ok(presentation)
        };
        let variant = match self.knobs.twin(choices) {
            Some(twin) => self.twin(twin, choices, present)?,
            None => self.scenario(choices, present)?,
        };
        Ok((Variant { choices: choices.clone(), ..variant }, full_size))
    }

    /// This file's own scenario.
    fn scenario(
        &self,
        choices: &Choices,
        present: impl FnOnce(&Experiment, &Names<'_>) -> Read<Presentation>,
    ) -> Read<Variant> {
        let table = switch::resolve(self.source, &self.knobs, choices, &self.table, |key| !LESSON_KEYS.contains(&key))?;
        let mut root = Section::root(self.source, &table);
        root.allow(&LESSON_KEYS);
        Reader::new(self.source, &self.knobs, choices).variant(self.name, root, present)
    }

    /// The scenario of a built-in experiment, which is given the values of this file's other knobs.
    fn twin(
        &self,
        name: At<&str>,
        choices: &Choices,
        present: impl FnOnce(&Experiment, &Names<'_>) -> Read<Presentation>,
    ) -> Read<Variant> {
        let error = |message: String| self.source.error_at(name.byte, message);
        let Some(catalog) = self.catalog else {
            return Err(error(
                "the page cannot load a built-in twin for this file: write the differences as switches, or compile the \
                 file with `npm start -- FILE`"
                    .to_string(),
            ));
        };
        let (file, text) = (Catalog::file_of(name.value), normalize(catalog.text_of(self.source, name)?));
        let twin = Document::parse(name.value, Source { file: &file, text: &text }, None)?;
        let mut twin_choices = twin.knobs.defaults();
        for (knob, value) in choices.iter().filter(|(knob, _)| !self.knobs.selects_twins(knob)) {
            if twin.knobs.check(knob, value).is_err() || twin.knobs.selects_twins(knob) {
                return Err(error(format!(
                    "{knob}={value} would have no effect on the twin `{}`: declare the same knob in {file}",
                    name.value
                )));
            }
            twin_choices.insert(knob.clone(), value.clone());
        }
        twin.scenario(&twin_choices, present)
    }
}
