//! The JavaScript methods by which the page learns whether a chapter's code block has finished and succeeded.
//! `session/outcomes.rs` and `session/consumers.rs` describe each method.

use tsify::Ts;
use wasm_bindgen::prelude::*;

use super::{Result, Session, list_to_js, to_js};
use crate::basics::scrollback::ScrolledLines;
use crate::lab::console::LineOutcome;
use crate::presentation::session::{BlockConsumer, ConsumerOwner, ProgramOutcome};

#[wasm_bindgen]
impl Session {
    #[wasm_bindgen(js_name = lineOutcome)]
    pub fn line_outcome(&self, terminal: usize) -> Result<Ts<LineOutcome>> {
        to_js(self.0.line_outcome(terminal)?)
    }

    #[wasm_bindgen(js_name = programOutcome)]
    pub fn program_outcome(&self, name: &str) -> Result<Option<Ts<ProgramOutcome>>> {
        self.0.program_outcome(name)?.map(to_js).transpose()
    }

    #[wasm_bindgen(js_name = consumersOf)]
    pub fn consumers_of(&self, owner: Ts<ConsumerOwner>) -> Result<Vec<Ts<BlockConsumer>>> {
        list_to_js(self.0.consumers_of(&owner.to_rust()?)?)
    }

    #[wasm_bindgen(js_name = terminalScrollback)]
    pub fn terminal_scrollback(&self, terminal: usize) -> Result<Ts<ScrolledLines>> {
        to_js(self.0.terminal_scrollback(terminal)?)
    }

    #[wasm_bindgen(js_name = programScrollback)]
    pub fn program_scrollback(&self, name: &str) -> Result<Ts<ScrolledLines>> {
        to_js(self.0.program_scrollback(name)?)
    }

    #[wasm_bindgen(js_name = needsIdleGroup)]
    pub fn needs_idle_group(&self, terminal: usize, line: &str, group: &str) -> Result<bool> {
        Ok(self.0.needs_idle_group(terminal, line, group)?)
    }

    #[wasm_bindgen(js_name = hasRoomForClient)]
    pub fn has_room_for_client(&self) -> Result<bool> {
        Ok(self.0.has_room_for_client()?)
    }

    #[wasm_bindgen(js_name = hasMembers)]
    pub fn has_members(&self, group: &str) -> Result<bool> {
        Ok(self.0.has_members(group)?)
    }

    #[wasm_bindgen(js_name = haveProgramsEnded)]
    pub fn have_programs_ended(&self) -> Result<bool> {
        Ok(self.0.have_programs_ended()?)
    }
}
