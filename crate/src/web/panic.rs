//! Reports panics. Wasm has no standard error, so without this hook a panic only says "unreachable".

use wasm_bindgen::prelude::*;

/// Makes a panic log its message and location, and throw them to the JavaScript caller.
#[wasm_bindgen(start)]
fn install_panic_hook() {
    std::panic::set_hook(Box::new(|panic| {
        let message = format!("steplog {panic}");
        web_sys::console::error_1(&message.as_str().into());
        wasm_bindgen::throw_str(&message);
    }));
}
