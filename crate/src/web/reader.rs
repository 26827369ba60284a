//! The TOML reader's exports. Only the playground build has them.

use wasm_bindgen::prelude::*;

use crate::experiment::reader;

/// Compiles the text of an `experiment.toml` to the bytes that the engine opens. Throws `file:line:column: message`.
#[wasm_bindgen]
pub fn compile(name: &str, file: &str, text: &str) -> Result<Vec<u8>, JsError> {
    Ok(reader::read_lesson(name, file, text, None)?.to_bytes())
}
