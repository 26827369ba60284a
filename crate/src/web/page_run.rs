//! Checks what the page of `steplog lab` asks to run on native processes.

use wasm_bindgen::prelude::*;

use super::Result;
use crate::basics::message::message;
use crate::simulator::experiment::Lesson;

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
