//! What an editor needs: the errors of a text with their ranges, and the words that it can complete.

use std::ops::Range;

use serde::Serialize;

use super::{Catalog, FileError, check_lesson};
use crate::basics::message::{Argument, Message};
use crate::basics::ordered::BTreeMap;
use crate::simulator::script::syntax::{is_bare, split_string};
use crate::simulator::script::{expression, program};

/// An error or a warning in an experiment file. Offsets count UTF-16 code units, as JavaScript's strings do.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Diagnostic {
    pub from: u32,
    pub to: u32,
    pub message: String,
    /// `message` in every language.
    pub(crate) text: Message,
    /// The file runs in spite of it.
    pub is_warning: bool,
}

/// The words of the experiment format.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct Vocabulary {
    /// The keys of each table, by its dotted path. The top level is `""`.
    #[cfg_attr(target_arch = "wasm32", tsify(type = "Record<string, string[]>"))]
    pub tables: BTreeMap<String, Vec<String>>,
    /// What a line of a program can start with.
    pub statements: Vec<String>,
    /// The functions and measures of expressions.
    pub functions: Vec<String>,
}

/// The keys of a table that says where the items of an exercise's requirement come from.
const ITEM_SOURCES: &str = "values topic table handled acknowledged";

/// Each table's dotted path, and its keys, separated by spaces.
const TABLES: [(&str, &str); 28] = [
    (
        "",
        "title about seed cluster topic client fault fact focus opening links places left_out lesson knob counter bar step \
         challenge exercise console twin",
    ),
    ("cluster", "config node features rules_off"),
    ("cluster.node", "id roles config only"),
    ("topic", "name partitions replication_factor assignment config only"),
    (
        "client",
        "name label kind config program java args setup classes start_at stop_at endless restart_after processing handle_as min_poll tables fixed use only",
    ),
    (
        "fault",
        "kind node at when dying_ms batches bytes start_at start_after start_when boot_ms lasts until between one_way log_dir \
         client delay api listener direction nth action for optional only",
    ),
    ("fact", "is expected name text kind source book knobs only"),
    ("fact.book", "value source"),
    ("links", "delay jitter bytes_per_second"),
    ("left_out", "place reason only"),
    ("focus", "nodes topics apis"),
    ("opening", "at question ask"),
    ("opening.ask", "label fact only"),
    ("lesson", "view cells clients topics show hide full_size"),
    ("knob", "name label values default suggest labels experiments"),
    ("counter", "label is alarm only"),
    ("bar", "label is unit only"),
    ("step", "when check text topics view files frame lines question only"),
    ("step.files", "partition broker file batch field offset timestamp steps compaction"),
    ("step.frame", "api direction client node fields"),
    ("step.question", "text answer choices"),
    ("challenge", "task hint explanation goal failed failure timed solution"),
    ("challenge.failure", "when text only"),
    ("exercise", "client task hints faults data_sets solution explanation requirement"),
    (
        "exercise.requirement",
        "kind text items in topic group within max min table key value from without_faults unless_error only",
    ),
    ("exercise.requirement.items", ITEM_SOURCES),
    ("exercise.requirement.in", ITEM_SOURCES),
    ("console", "commands files"),
];

/// The keys, statements and functions of the experiment format.
pub fn vocabulary() -> Vocabulary {
    let table = |(path, keys): (&str, &str)| (path.to_string(), keys.split(' ').map(str::to_string).collect());
    Vocabulary {
        tables: TABLES.into_iter().map(table).collect(),
        statements: program::STATEMENTS.iter().map(|word| word.to_string()).collect(),
        functions: expression::vocabulary(),
    }
}

/// All errors of `text` in the order of their positions, or if there are none, its warnings.
pub(crate) fn diagnose(text: &str, catalog: Option<Catalog<'_>>) -> Vec<Diagnostic> {
    const FILE: &str = "experiment.toml";
    let no_name = "";
    let checked = check_lesson(no_name, FILE, text, catalog, &[]);
    let is_warning = checked.is_ok();
    let errors = match checked {
        Ok(lesson) => lesson.warnings,
        Err(errors) => errors,
    };

    let utf16_offset = |byte: usize| text[..byte].encode_utf16().count() as u32;
    let diagnostic = |error: FileError| {
        // An error in another file has no range here, so its message names the position.
        let (range, message) =
            if error.file == FILE { (span(text, &error), error.message) } else { (0..0, error.to_message()) };
        Diagnostic {
            from: utf16_offset(range.start),
            to: utf16_offset(range.end),
            message: message.to_string(),
            text: message,
            is_warning,
        }
    };
    errors.into_iter().map(diagnostic).collect()
}

/// The bytes of the token that an error points at. It is empty at the end of a line.
pub(crate) fn span(text: &str, error: &FileError) -> Range<usize> {
    // Positions do not count a byte order mark.
    let mut from_line = text.strip_prefix('\u{feff}').unwrap_or(text);
    for _ in 1..error.line {
        from_line = from_line.split_once('\n').map_or("", |(_, after)| after);
    }

    let line = from_line.lines().next().unwrap_or("");
    let token_offset = line
        .char_indices()
        .nth((error.column as usize).saturating_sub(1))
        .map_or(line.len(), |(at, _)| at);

    let from_token = &line[token_offset..];
    let after_token = match split_string(from_token) {
        Some((_, after)) => after,
        None if from_token.starts_with(is_bare) => from_token.trim_start_matches(is_bare),
        // The header of a table takes the whole line.
        None if from_token.starts_with('[') && token_offset == 0 => "",
        // Any other character is a token by itself.
        None => from_token.strip_prefix(|_| true).unwrap_or(""),
    };

    let line_start = text.len() - from_line.len();
    let start = line_start + token_offset;
    start..start + from_token.len() - after_token.len()
}
