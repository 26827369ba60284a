//! The exports that compile an `experiment.toml`, and that support an editor for it.

use tsify::Ts;
use wasm_bindgen::prelude::*;

use super::{Result, ReturnedMessage, list_to_js, to_js};
use crate::basics::message::{Argument, Message};
use crate::simulator::experiment::reader::editor::{self, Diagnostic, Vocabulary};
use crate::simulator::experiment::{Lesson, reader};

/// Compiles the text of an `experiment.toml` to the bytes that the engine opens. Throws all of its errors, each as a
/// line `file:line:column: message`. The `listed` clients need no program in the file, because `withListings` supplies
/// theirs later.
#[wasm_bindgen]
pub fn compile(name: &str, file: &str, text: &str, listed: Option<Vec<String>>) -> Result<Vec<u8>> {
    let checked = reader::check_lesson(name, file, text, None, &listed.unwrap_or_default());
    let lesson = checked.map_err(|errors| Message::joined(errors.iter().map(Argument::to_message).collect(), "\n"))?;
    Ok(lesson.to_bytes())
}

/// The warnings about the file of a compiled lesson, in the form of its errors.
#[wasm_bindgen]
pub fn warnings(compiled: &[u8]) -> Result<Vec<Ts<ReturnedMessage>>> {
    let warnings = Lesson::from_bytes(compiled)?.warning_messages();
    list_to_js(warnings.into_iter().map(ReturnedMessage).collect())
}

/// All errors in the text of an `experiment.toml`, in the order of the text. If it has none, returns its warnings.
#[wasm_bindgen]
pub fn diagnose(text: &str) -> Result<Vec<Ts<Diagnostic>>> {
    list_to_js(editor::diagnose(text, None))
}

/// The words that an editor can complete.
#[wasm_bindgen]
pub fn vocabulary() -> Result<Ts<Vocabulary>> {
    to_js(editor::vocabulary())
}
