//! The JavaScript interface for the checker that runs the answer to an exercise under faults. The npm package's `sweep`
//! command also uses the checker's choice of the points at which to inject faults.

use serde::Serialize;
use tsify::{Ts, Tsify};
use wasm_bindgen::prelude::*;

use super::{Result, deadline_after, to_js};
use crate::basics::message::Argument;
use crate::presentation::checker::{self, Verdict};
use crate::simulator::experiment::exercise::ExerciseFault;
use crate::simulator::experiment::fault_points;
use crate::simulator::sim::Verb;

/// The names of the APIs at which this kind of fault is injected.
#[wasm_bindgen(js_name = faultApis)]
pub fn fault_apis(kind: &str) -> Vec<String> {
    let Some(fault) = fault_named(kind) else { return Vec::new() };
    let mut names = Vec::new();
    for api in fault.apis() {
        names.push(api.name().to_owned());
    }
    names
}

fn fault_named(name: &str) -> Option<ExerciseFault> {
    let (_, fault) = ExerciseFault::ALL
        .into_iter()
        .find(|(known, _)| Verb::are_synonyms(known, name))?;
    Some(fault)
}

/// The indexes of `count` points at which a fault can be injected, in the order in which to try them.
#[wasm_bindgen(js_name = spreadPoints)]
pub fn spread_points(count: usize) -> Vec<usize> {
    fault_points::spread(count, count)
}

#[wasm_bindgen]
pub struct Checker(pub(super) checker::Checker);

#[derive(Serialize, Tsify)]
pub struct CheckProgress {
    /// How many runs have passed.
    runs: usize,
    /// How many runs there may be in all.
    total: usize,
    /// The kinds of fault that the program has passed so far.
    survived: Vec<ExerciseFault>,
    #[serde(skip_serializing_if = "Option::is_none")]
    verdict: Option<Verdict>,
}

#[wasm_bindgen]
impl Checker {
    /// Makes the checker try these kinds of fault first. Call it before `work`. An unknown kind is ignored.
    #[wasm_bindgen(js_name = tryFirst)]
    pub fn try_first(&mut self, kinds: Vec<String>) {
        self.0.priority_faults = kinds.iter().filter_map(|kind| fault_named(kind)).collect();
    }

    /// Simulates for about `budget_ms`. Do not call it after a verdict.
    pub fn work(&mut self, budget_ms: f64) -> Result<Ts<CheckProgress>> {
        let verdict = self
            .0
            .work(&mut deadline_after(budget_ms))
            .map_err(|error| error.to_message())?;
        let (runs, total) = self.0.progress();
        to_js(CheckProgress { runs, total, survived: self.0.survived(), verdict })
    }
}
