//! Reports panics. Wasm has no standard error, so without this hook a panic only says "unreachable".

use wasm_bindgen::prelude::*;

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = console, js_name = error)]
    fn console_error(message: &str);
}

/// Makes a panic log its message and location, and throw them to the JavaScript caller.
#[wasm_bindgen(start)]
fn install_panic_hook() {
    std::panic::set_hook(Box::new(|panic| {
        let message = format!("steplog {panic}");
        console_error(&message);
        wasm_bindgen::throw_str(&message);
    }));
}
