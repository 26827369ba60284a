//! A session that runs without an end.

use tsify::Ts;
use wasm_bindgen::prelude::*;

use super::{Result, Session, to_js};
use crate::view::session::Series;

#[wasm_bindgen]
impl Session {
    /// Makes the session live: its runs never end, and `work` computes up to `us` and no further. An action, an undo, a
    /// link or a branch switch moves that horizon back to the last action.
    #[wasm_bindgen(js_name = runUntil)]
    pub fn run_until(&mut self, us: f64) {
        self.0.run_until(us as i64);
    }

    pub fn series(&self, from_us: f64, to_us: f64, points: usize) -> Result<Ts<Series>> {
        to_js(self.0.series(from_us as i64, to_us as i64, points)?)
    }
}
