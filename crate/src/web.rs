//! The wasm-bindgen interface: a thin layer over [`crate::presentation::session`]. `tsify` generates the TypeScript
//! types.
//!
//! Times, ordinals and indices are JavaScript numbers. Every error is thrown as an `Error`.

mod catalog;
mod cluster;
pub mod codecs;
mod commands;
mod error;
mod exercise;
mod files;
mod java;
pub(crate) mod java_library;
mod page_run;
mod panic;
mod plan;
mod reader;
mod session;

use serde::{Deserialize, Serialize};
use tsify::{Ts, Tsify};
use wasm_bindgen::prelude::*;
use web_sys::Performance;

use crate::basics::message::Message;
use crate::basics::ordered::BTreeMap;
use crate::protocol::disk::wasm_memory;
use crate::simulator::experiment::Lesson;

type Result<T = ()> = std::result::Result<T, error::Thrown>;

#[wasm_bindgen]
extern "C" {
    /// The global `performance`, which windows, workers and Node all have.
    #[wasm_bindgen(thread_local_v2, js_name = performance)]
    static PERFORMANCE: Performance;
}

/// Knob values by name.
#[derive(Deserialize, Tsify)]
pub struct Knobs(#[tsify(type = "Record<string, string>")] BTreeMap<String, String>);

/// A [`Message`] as a return value.
#[derive(Serialize, Tsify)]
pub struct ReturnedMessage(Message);

/// Converts a value for JavaScript. Maps become plain objects, and `None` becomes `undefined`.
fn to_js<T: Tsify + Serialize>(value: T) -> Result<Ts<T>> {
    const SERIALIZER: serde_wasm_bindgen::Serializer =
        serde_wasm_bindgen::Serializer::new().serialize_maps_as_objects(true);
    Ok(Ts::new_unchecked(value.serialize(&SERIALIZER)?))
}

/// Begins a slice of work. The returned function says whether the slice's time is spent.
fn deadline_after(budget_ms: f64) -> impl FnMut() -> bool {
    wasm_memory::grow_ahead();
    let now = || PERFORMANCE.with(Performance::now);
    let deadline = now() + budget_ms;
    // A budget of NaN counts as spent, because the comparison alone would never be true.
    move || deadline.is_nan() || now() >= deadline
}

fn list_to_js<T: Tsify + Serialize>(values: Vec<T>) -> Result<Vec<Ts<T>>> {
    values.into_iter().map(to_js).collect()
}

/// Whether the codecs must be loaded before this lesson is run.
#[wasm_bindgen(js_name = namesCodec)]
pub fn names_codec(compiled: &[u8]) -> Result<bool> {
    Ok(Lesson::from_bytes(compiled)?.names_codec())
}
