//! `steplog grade`: checks a Java file against an exercise.

use std::path::Path;

use super::knobs::Knobs;
use super::{Outcome, print_output};
use crate::commands::grade::Grade;
use crate::message::{Argument, Language, message};
use crate::native::experiment::File;

#[derive(Debug, clap::Args)]
pub struct Arguments {
    exercise: String,
    #[arg(required_unless_present_any = ["starter", "solution"])]
    file: Option<String>,
    #[command(flatten)]
    knobs: Knobs,
    #[arg(long)]
    json: bool,
    #[arg(long)]
    starter: bool,
    #[arg(long)]
    solution: bool,
    #[arg(long, value_enum)]
    lang: Language,
}

pub fn execute(Arguments { exercise, file, knobs, json, solution, lang, .. }: Arguments) -> Result<(), Outcome> {
    if exercise.ends_with(".java") {
        return Err(Outcome::Wrong(message!("check-exercise-first").text(lang)));
    }
    let variant = knobs.variant_of(&exercise, lang).map_err(|error| Outcome::Wrong(error.text(lang)))?;
    let grade = Grade { variant: &variant, json, language: lang };
    let Some(path) = file else { return print_output(grade.listing(solution)) };
    let file = File::java(Path::new(&path)).map_err(|error| Outcome::Wrong(error.to_message().text(lang)))?;
    print_output(grade.check(&file.path, &file.text))
}
