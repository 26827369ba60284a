//! `steplog explain`: a lesson's narration on the terminal, and the mistakes in it.

use super::knobs::Knobs;
use super::{Outcome, print_output};
use crate::basics::message::Language;
use crate::native::experiment;
use crate::presentation::commands::explanation::explain;

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    name: String,
    #[command(flatten)]
    knobs: Knobs,
    #[arg(long, value_enum)]
    lang: Language,
    #[arg(long)]
    all: bool,
}

pub(crate) fn execute(arguments: Arguments) -> Result<(), Outcome> {
    let variants = if arguments.all {
        experiment::load(&arguments.name, &[], arguments.lang).map(|lesson| lesson.variants)
    } else {
        let chosen = arguments.knobs.variant_of(&arguments.name, arguments.lang);
        chosen.map(|variant| vec![variant])
    };
    let variants = variants.map_err(|error| Outcome::Wrong(error.text(arguments.lang)))?;
    print_output(explain(&arguments.name, &variants, arguments.lang))
}
