//! The JavaScript methods for a session on native nodes, which `steplog check --real` calls. `session/real.rs`
//! describes each method.

use std::sync::Arc;

use serde::Deserialize;
use tsify::{Ts, Tsify};
use wasm_bindgen::prelude::*;

use super::{Result, ReturnedMessage, Session, to_js};
use crate::lab::real::RealInput;
use crate::session::RealProgress;

#[derive(Deserialize, Tsify)]
pub struct RealInputs(Vec<(i32, RealInput)>);

#[wasm_bindgen]
impl Session {
    #[wasm_bindgen(js_name = realObstacle)]
    pub fn real_obstacle(&self) -> Result<Option<Ts<ReturnedMessage>>> {
        self.0.real_obstacle().map(ReturnedMessage).map(to_js).transpose()
    }

    /// `changed_files` reports its own errors, and must not throw.
    #[wasm_bindgen(js_name = useRealNodes)]
    pub fn use_real_nodes(
        &mut self,
        epoch_ms: f64,
        #[wasm_bindgen(unchecked_param_type = "() => ChangedFile[]")] changed_files: js_sys::Function,
    ) -> Result<Vec<String>> {
        let read = move || serde_wasm_bindgen::from_value(changed_files.call0(&JsValue::UNDEFINED).ok()?).ok();
        let read_or_empty = Arc::new(move || read().unwrap_or_default());
        Ok(self.0.use_real_nodes(epoch_ms as i64, read_or_empty)?)
    }

    #[wasm_bindgen(js_name = advanceReal)]
    pub fn advance_real(&mut self, span_us: f64, inputs: Ts<RealInputs>) -> Result<Ts<RealProgress>> {
        to_js(self.0.advance_real(span_us as u64, inputs.to_rust()?.0)?)
    }

    #[wasm_bindgen(js_name = isRealGroupRebalancing)]
    pub fn is_real_group_rebalancing(&self, group: &str) -> Result<bool> {
        Ok(self.0.is_real_group_rebalancing(group)?)
    }
}
