//! The `--knob` option of the commands that take an experiment.

use std::collections::BTreeMap;

use crate::basics::message::{Argument, Language, Message, message};
use crate::native::experiment;
use crate::simulator::experiment::{Lesson, Variant};

#[derive(Debug, clap::Args)]
pub(crate) struct Knobs {
    #[arg(long = "knob", value_parser = parse_choice)]
    choices: Vec<(String, String)>,
}

fn parse_choice(text: &str) -> Result<(String, String), Message> {
    let (name, value) = text.split_once('=').ok_or_else(|| message!("cli-expected-choice"))?;
    Ok((name.trim().to_string(), value.trim().to_string()))
}

impl Knobs {
    pub(crate) fn is_empty(&self) -> bool {
        self.choices.is_empty()
    }

    /// The chosen variant of the experiment with this name or path. Prints the file's warnings in `language`.
    pub(crate) fn variant_of(&self, name: &str, language: Language) -> Result<Variant, Message> {
        self.choose(&experiment::load(name, &[], language)?).cloned()
    }

    pub(crate) fn choose<'a>(&self, lesson: &'a Lesson) -> Result<&'a Variant, Message> {
        let mut choices = BTreeMap::new();
        for (knob, value) in &self.choices {
            if choices.insert(knob.clone(), value.clone()).is_some() {
                return Err(message!("cli-given-twice", argument = format!("--knob {knob}")));
            }
        }

        lesson
            .variant(&choices)
            .map_err(|error| Message::verbatim(&lesson.name).with_detail(&error.to_message()))
    }
}
