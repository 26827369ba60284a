//! The exports of the reader wasm, which the page loads only for an author's own file. The `reader` feature builds
//! this module instead of the engine's.

use wasm_bindgen::prelude::*;

use crate::experiment::reader;

#[path = "web/panic.rs"]
mod panic;

/// Compiles the text of an `experiment.toml` to the bytes that the engine opens. Throws `file:line:column: message`.
#[wasm_bindgen]
pub fn compile(name: &str, file: &str, text: &str) -> Result<Vec<u8>, JsError> {
    Ok(reader::read_lesson(name, file, text, None)?.to_bytes())
}
