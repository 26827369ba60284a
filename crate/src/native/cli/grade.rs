//! `steplog grade`: checks a Java file against an exercise.

use std::path::Path;

use super::knobs::Knobs;
use super::{Outcome, print_output};
use crate::commands::grade::Grade;
use crate::message::{Argument, Language, message};
use crate::native::experiment::File;

#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// An exercise's name (see `steplog list exercise`), or a path to an experiment.toml.
    exercise: String,
    /// The Java that replaces the exercise's starter.
    #[arg(required_unless_present_any = ["starter", "solution"])]
    file: Option<String>,
    #[command(flatten)]
    knobs: Knobs,
    /// Print the verdict as JSON.
    #[arg(long)]
    json: bool,
    /// Print the task and the starter instead.
    #[arg(long, conflicts_with_all = ["file", "json", "solution"])]
    starter: bool,
    /// Print the explained solution instead.
    #[arg(long, conflicts_with_all = ["file", "json"])]
    solution: bool,
    /// The language of the verdict, and of errors.
    #[arg(long, value_enum, default_value_t = Language::English)]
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
