//! Generates the JavaScript bindings of a wasm module. wasm-bindgen is linked as a library, so building the page needs
//! no separately installed tool.

use wasm_bindgen_cli_support::Bindgen;

use crate::Result;

/// Writes `<name>.js`, its types and `<name>_bg.wasm` to `directory`.
pub fn bind(module: &str, name: &str, directory: &str) -> Result {
    let mut bindgen = Bindgen::new();
    bindgen.input_path(module).out_name(name).web(true)?.typescript(true).remove_producers_section(true);
    Ok(bindgen.generate(directory)?)
}
