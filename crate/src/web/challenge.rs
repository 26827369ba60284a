//! The exports for challenges.

use tsify::Ts;
use wasm_bindgen::prelude::*;

use super::{Result, Session, to_js};
use crate::view::session::ChallengeView;

#[wasm_bindgen]
impl Session {
    /// The experiment's challenge, with its state at the position.
    pub fn challenge(&self) -> Result<Option<Ts<ChallengeView>>> {
        self.0.challenge()?.map(to_js).transpose()
    }
}
