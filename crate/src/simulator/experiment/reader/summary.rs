//! What a search needs of an experiment. It is read from the TOML alone, because compiling every variant takes seconds.

use serde::{Deserialize, Serialize};
use toml::de::DeValue;

use super::scenario::title_and_about;
use super::section::Section;
use super::source::Read;
use super::{Catalog, Document, read_with, switch};
use crate::simulator::experiment::{Knob, Text};

#[derive(Serialize, Deserialize)]
pub(crate) struct Summary {
    pub name: String,
    pub title: Text,
    pub about: Text,
    pub knobs: Vec<Knob>,
    /// The distinct texts between the placeholders of the lesson's steps, in both languages and for all knob values.
    pub narration: Vec<String>,
}

impl Summary {
    pub(crate) fn is_narrated(&self) -> bool {
        !self.narration.is_empty()
    }
}

impl Catalog<'_> {
    pub(crate) fn summaries(self) -> Read<Vec<Summary>> {
        let read = |(name, text): &(String, String)| {
            let summarize = |document: &Document<'_>| document.source.recover(summary(document));
            read_with(name, &Catalog::file_of(name), text, None, &[], summarize)
                .map_err(|mut errors| errors.swap_remove(0))
        };
        self.experiments.iter().map(read).collect()
    }
}

fn summary(Document { name, source, table, knobs, .. }: &Document<'_>) -> Read<Summary> {
    let defaults = knobs.defaults();
    let heading = switch::resolve(*source, knobs, &defaults, table, |key| key == "title" || key == "about")?;
    let (title, about) = title_and_about(name, &mut Section::root(*source, &heading));

    let mut narration = Vec::new();
    let steps = table.get("step").and_then(|steps| steps.get_ref().as_array());
    for step in steps.into_iter().flatten() {
        if let Some(text) = step.get_ref().get("text") {
            add_texts(text.get_ref(), &mut narration);
        }
    }
    Ok(Summary { name: name.to_string(), title, about, knobs: knobs.all.clone(), narration })
}

/// Adds the new texts of a string, or of every language and every case of a switch in a table.
fn add_texts(value: &DeValue<'_>, texts: &mut Vec<String>) {
    match value {
        DeValue::String(string) => {
            // Splitting `a {x} b` at its braces gives texts and placeholders in turn. Only the texts are kept.
            for text in string.split(['{', '}']).step_by(2) {
                if !texts.iter().any(|known| known == text) {
                    texts.push(text.to_owned());
                }
            }
        }
        DeValue::Table(table) => {
            for (key, branch) in table {
                if key.get_ref() != "knob" {
                    add_texts(branch.get_ref(), texts);
                }
            }
        }
        _ => {}
    }
}
