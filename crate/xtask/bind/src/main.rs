//! Generates the JavaScript bindings of a wasm module. wasm-bindgen is linked as a library, so building the page needs
//! no separately installed tool.

use wasm_bindgen_cli_support::Bindgen;

/// Writes `<name>.js`, its types and `<name>_bg.wasm` to the directory.
fn main() -> Result<(), Box<dyn std::error::Error>> {
    let [_, module, name, directory] = &Vec::from_iter(std::env::args())[..] else {
        return Err("usage: xtask-bind MODULE NAME DIRECTORY".into());
    };

    let mut bindgen = Bindgen::new();
    bindgen
        .input_path(module)
        .out_name(name)
        .web(true)?
        .typescript(true)
        .remove_producers_section(true);
    Ok(bindgen.generate(directory)?)
}
