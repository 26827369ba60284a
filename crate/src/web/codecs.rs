//! Compression through a separate codec wasm, whose functions the page registers before a run that uses a codec.
//! Calls pass through JavaScript synchronously.

use std::cell::RefCell;

use js_sys::{Function, Uint8Array};
use wasm_bindgen::prelude::*;

#[path = "../protocol/codecs/codec.rs"]
mod codec;

pub use self::codec::{Codec, Refused};

/// The exports of the codec wasm.
struct Functions {
    compress: Function,
    decompress: Function,
}

thread_local! {
static FUNCTIONS: RefCell<Option<Functions>> = const { RefCell::new(None) };
}

/// Takes the `compress` and `decompress` exports of the codec wasm.
#[wasm_bindgen(js_name = setCodecs)]
pub fn set_codecs(compress: Function, decompress: Function) {
    FUNCTIONS.set(Some(Functions { compress, decompress }));
}

/// Whether a setting or a link's action names a codec, so that the codecs must be loaded before it is applied.
#[wasm_bindgen(js_name = textNamesCodec)]
pub fn text_names_codec(text: &str) -> bool {
    crate::simulator::experiment::may_name_codec(text)
}

/// Calls the function that `select` chooses. `number` is the compression level, or the size limit for decompression.
/// The error is the value that the function throws.
fn call(select: impl Fn(&Functions) -> &Function, codec: Codec, bytes: &[u8], number: f64) -> Result<Vec<u8>, JsValue> {
    FUNCTIONS.with_borrow(|functions| {
        // Missing codecs must panic. An error would look like a corrupt batch, and the run would show records as lost.
        let functions = functions
            .as_ref()
            .expect("the codec wasm is loaded before a run that uses a codec");

        let codec = JsValue::from(codec as u8);
        let bytes = JsValue::from(Uint8Array::from(bytes));
        select(functions)
            .call3(&JsValue::NULL, &codec, &bytes, &number.into())
            .map(|output| Uint8Array::new(&output).to_vec())
    })
}

/// Compresses, in place of the native `codecs::compress`.
pub fn compress(codec: Codec, level: i32, bytes: &[u8]) -> Vec<u8> {
    // Compression fails only for lack of memory, which would end a native process too.
    call(|functions| &functions.compress, codec, bytes, level.into())
        .unwrap_or_else(|thrown| wasm_bindgen::throw_val(thrown))
}

/// Decompresses, in place of the native `codecs::decompress`.
pub fn decompress(codec: Codec, bytes: &[u8], limit: usize) -> Result<Vec<u8>, Refused> {
    call(|functions| &functions.decompress, codec, bytes, limit as f64).map_err(|thrown| {
        // The codec wasm refuses invalid input by throwing the number of a `Refused` variant. Any other thrown value is
        // its own failure, which says nothing about the batch, and is thrown on.
        let number = thrown.as_f64().unwrap_or_else(|| wasm_bindgen::throw_val(thrown));
        let known = [Refused::Truncated, Refused::TooLarge]
            .into_iter()
            .find(|refused| f64::from(*refused as u8) == number);
        known.unwrap_or(Refused::Corrupt)
    })
}
