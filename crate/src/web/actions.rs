//! The JavaScript methods for the playground's controls and its console.

use tsify::Ts;
use wasm_bindgen::prelude::*;

use super::{Result, ReturnedMessage, Session, list_to_js, to_js};
use crate::lab::console::TerminalView;
use crate::presentation::session::{Controls, JournalEntry};

#[wasm_bindgen]
impl Session {
    /// Removes the last action at or before the position, and those after it. Call `work` until the run is ready.
    pub fn undo(&mut self) -> Result<bool> {
        Ok(self.0.undo()?)
    }

    /// Why the first of `Progress.unapplied` could not be applied.
    #[wasm_bindgen(js_name = linkError)]
    pub fn link_error(&self) -> Result<Option<Ts<ReturnedMessage>>> {
        let Some(message) = self.0.link_error() else { return Ok(None) };
        Ok(Some(to_js(ReturnedMessage(message.clone()))?))
    }

    pub fn journal(&self) -> Result<Vec<Ts<JournalEntry>>> {
        list_to_js(self.0.actions())
    }

    pub fn controls(&self) -> Result<Ts<Controls>> {
        to_js(self.0.controls()?)
    }

    pub fn terminal(&self, id: usize) -> Result<Ts<TerminalView>> {
        to_js(self.0.terminal(id)?)
    }

    /// An `experiment.toml` for the current branch up to the position.
    #[wasm_bindgen(js_name = exportToml)]
    pub fn export_toml(&self) -> Result<String> {
        Ok(self.0.export_toml()?)
    }

    pub fn complete(&self, line: &str) -> Result<Vec<String>> {
        Ok(self.0.complete(line)?)
    }
}
