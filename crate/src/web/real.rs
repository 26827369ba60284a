//! The JavaScript methods for a session on native nodes, which `steplog check --real` calls. `session/real.rs`
//! describes each method. `steplog lab` checks here what its page asks it to run.

use std::sync::Arc;

use serde::Deserialize;
use tsify::{Ts, Tsify};
use wasm_bindgen::prelude::*;

use super::{Result, ReturnedMessage, Session, to_js};
use crate::basics::message::message;
use crate::lab::simulation::real::RealInput;
use crate::presentation::session::RealProgress;
use crate::simulator::experiment::Lesson;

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

/// The most nodes of a run that a page starts.
const PAGE_RUN_NODES_MAX: usize = 12;

/// A broker key with one of these words names a path or an address, which a page must not choose.
const REFUSED_WORDS: [&str; 8] = ["dir", "dirs", "path", "location", "listener", "listeners", "servers", "voters"];

/// Throws unless a page may have this lesson run on native processes. The reader of its file has already refused a
/// client's `bootstrap.servers`.
#[wasm_bindgen(js_name = checkPageRun)]
pub fn check_page_run(compiled: &[u8]) -> Result {
    for variant in Lesson::from_bytes(compiled)?.variants {
        let nodes = variant.experiment.cluster.nodes;
        if nodes.len() > PAGE_RUN_NODES_MAX {
            return Err(message!("lab-run-too-many-nodes", limit = PAGE_RUN_NODES_MAX).into());
        }

        for (key, value) in nodes.iter().flat_map(|node| &node.config) {
            let is_plain = key.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'.');
            let names_path_or_address = key.split('.').any(|word| REFUSED_WORDS.contains(&word));
            if !is_plain || names_path_or_address || value.contains(char::is_control) {
                return Err(message!("lab-run-refused-key", key = format!("{key:?}")).into());
            }
        }
    }
    Ok(())
}
