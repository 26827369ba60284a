//! `--lang`, and the errors of a command line in that language.

use std::error::Error;
use std::num::ParseIntError;

use clap::ValueEnum;
use clap::builder::PossibleValue;
use clap::error::{ContextKind, ErrorKind};

use crate::basics::message::{Language, Message, message};

impl ValueEnum for Language {
    fn value_variants<'a>() -> &'a [Language] {
        &[Language::English, Language::Chinese]
    }

    fn to_possible_value(&self) -> Option<PossibleValue> {
        Some(PossibleValue::new(match self {
            Language::English => "en",
            Language::Chinese => "zh",
        }))
    }
}

/// The language of a command's errors, from the last `--lang zh` or `--lang=zh`. This searches the raw arguments,
/// because the language is needed even if clap cannot parse them.
pub(crate) fn of_errors(arguments: &[String]) -> Language {
    let mut pairs = arguments.windows(2).rev();
    let last = pairs.find_map(|pair| {
        let previous = &pair[0];
        let word = &pair[1];
        if let Some(value) = word.strip_prefix("--lang=") {
            return Some(value);
        }
        (previous == "--lang").then_some(word.as_str())
    });
    if last == Some("zh") { Language::Chinese } else { Language::English }
}

/// Converts an error of clap, whose own texts are only in English, to a message that can be translated.
pub(crate) fn parse_error(error: &clap::Error) -> Option<Message> {
    let context = |kind| error.get(kind).map(ToString::to_string);
    // Clap names an option together with its placeholder, as in `--seed <N>`. Only the first word is wanted.
    let name = |kind| context(kind)?.split(' ').next().map(str::to_owned);
    let argument = name(ContextKind::InvalidArg)?;
    let value = context(ContextKind::InvalidValue).unwrap_or_default();

    Some(match error.kind() {
        ErrorKind::UnknownArgument if argument.starts_with('-') => {
            let suggested = context(ContextKind::SuggestedArg);
            message!("cli-unknown-option", argument).suggesting(&argument, suggested.as_deref())
        }
        ErrorKind::UnknownArgument => message!("cli-unexpected-argument", argument = context(ContextKind::InvalidArg)?),
        ErrorKind::MissingRequiredArgument => {
            message!("cli-missing-argument", argument = context(ContextKind::InvalidArg)?)
        }
        ErrorKind::InvalidValue if value.is_empty() => message!("cli-missing-value", argument),
        ErrorKind::TooManyValues => message!("cli-takes-no-value", argument),
        ErrorKind::ArgumentConflict => match name(ContextKind::PriorArg)? {
            other if other == argument => message!("cli-given-twice", argument),
            other => message!("cli-conflict", argument, other),
        },
        ErrorKind::ValueValidation => {
            let why = match error.source()? {
                cause if cause.is::<ParseIntError>() => message!("cli-expected-number"),
                cause => cause.downcast_ref::<Message>()?.clone(),
            };
            Message::verbatim(format!("{argument} {value}")).with_detail(&why)
        }
        _ => return None,
    })
}
