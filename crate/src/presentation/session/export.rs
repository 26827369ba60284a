//! The current branch as an experiment file.

use super::{Session, SessionError};
use crate::lab::simulation::Export;
use crate::presentation::history::action::{Entry, UserAction};
use crate::presentation::history::error::RunError;
use crate::protocol::node::Duration;
use crate::simulator::experiment::{Control, Target};

impl Session {
    /// An `experiment.toml` for the current branch up to the position, with its knobs and settings applied.
    ///
    /// Instants in programs are approximate, since a call may block. Facts are kept only if there are no actions, and
    /// otherwise replaced with counts of records.
    pub fn export_toml(&self) -> Result<String, SessionError> {
        let run = self.run()?;
        let journal = self.journal();
        let mut experiment = journal.experiment(&self.lesson).map_err(RunError::Config)?;
        experiment.seed = run.lab().seed();

        let mut entries = run.entries();
        entries.retain(|entry| entry.position.us <= run.at());

        // Keep only the facts that still apply: none after a changed setting or program, and otherwise those that are
        // judged for the current knob values.
        let is_checked = |fact: &String| journal.is_original_experiment() && !self.variant().unjudged.contains(fact);
        experiment.facts.retain(|fact| is_checked(&fact.name));
        experiment.opening.asks.retain(|ask| is_checked(&ask.fact));

        let is_lesson = !self.variant().experiment.facts.is_empty();
        let presentation = &self.variant().presentation;
        let console = presentation.console.to_toml();

        // Without actions, a lesson is exported as it is. An experiment without facts still needs the export below once
        // time has passed, so that the file runs for as long.
        if entries.is_empty() && (is_lesson || run.at() == 0) {
            return Ok(experiment.to_labeled_toml(presentation) + &console);
        }

        let since_start = |us: i64| Duration(us.max(0).unsigned_abs());
        let mut export = Export::new(experiment, run.lab());
        for Entry { position, action } in entries {
            let at = since_start(position.us);
            match action {
                UserAction::Control(control) => export.add(at, &control),
                UserAction::Reconfigure { client, key, value } => {
                    export.add(at, &Control::Configure { target: Target::Client { name: client }, key, value });
                }
                UserAction::FrameFault { frame, fault, .. } => {
                    export.omit(at, &format!("{} {frame}", fault.verb().name()))
                }
                UserAction::FrameError { frame, code } => export.omit(at, &format!("error {code} {frame}")),
                // `experiment` already includes these.
                UserAction::Knob { .. } | UserAction::Setting { .. } | UserAction::Program { .. } => {}
            }
        }
        Ok(export.finish(since_start(run.at()), presentation) + &console)
    }
}
