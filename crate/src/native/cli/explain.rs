//! `steplog explain`: a lesson's narration on the terminal, and the mistakes in it.

use super::knobs::Knobs;
use super::{Outcome, print_output};
use crate::native::experiment;
use crate::view::explanation::{Language, explain};

/// Print a lesson step by step, and check its narration.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// An experiment's name (see `steplog list`), or a path to an experiment.toml.
    name: String,
    #[command(flatten)]
    knobs: Knobs,
    /// The language of the lesson's text.
    #[arg(long, value_enum, default_value_t = Language::En)]
    lang: Language,
    /// Check every combination of knob values.
    #[arg(long, conflicts_with = "choices")]
    all: bool,
}

pub fn execute(arguments: Arguments) -> Result<(), Outcome> {
    let variants = match arguments.all {
        true => experiment::load(&arguments.name).map(|lesson| lesson.variants),
        false => arguments.knobs.variant_of(&arguments.name).map(|variant| vec![variant]),
    };
    print_output(explain(&arguments.name, &variants.map_err(Outcome::Wrong)?, arguments.lang))
}
