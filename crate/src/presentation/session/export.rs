//! Writes the reader's run as an experiment file that repeats it.
//!
//! A *fact* is a value that the experiment measures, together with the value that its author expects. The reader's
//! changes can make that expectation wrong, so the export keeps only the facts that still apply.

use super::SessionError;
use super::journal::Journal;
use crate::lab::simulation::Export;
use crate::presentation::history::action::{ActionEntry, UserAction};
use crate::presentation::history::error::RunError;
use crate::presentation::history::run::Run;
use crate::protocol::node::Duration;
use crate::simulator::experiment::{Control, Lesson, Target};

/// An `experiment.toml` for the run up to the point that the reader is viewing, with the journal's knob values,
/// settings and edited programs applied.
///
/// The actions that the reader took during the run become faults and program statements. Their times are approximate,
/// because an earlier call may block. The facts of such a file are counts of records, in place of the experiment's own.
pub(super) fn to_toml(lesson: &Lesson, journal: &Journal, run: &Run) -> Result<String, SessionError> {
    let variant = journal.variant(lesson);
    let mut experiment = journal.experiment(lesson).map_err(RunError::Config)?;
    experiment.seed = run.lab().seed();

    // These are only the actions during the run, without those that apply from its start.
    let mut entries = run.journal_entries();
    entries.retain(|entry| entry.position.us <= run.position_us());

    // After a changed setting or program, no fact applies. Otherwise all do, except the `unjudged` ones, whose expected
    // value is for other knob values.
    let still_applies = |fact: &String| journal.is_original_experiment() && !variant.unjudged.contains(fact);
    experiment.facts.retain(|fact| still_applies(&fact.name));
    // The experiment's opening question asks the reader to predict some facts, and must not name a removed one.
    experiment.opening.asks.retain(|ask| still_applies(&ask.fact));

    let has_facts = !variant.experiment.facts.is_empty();
    let presentation = &variant.presentation;
    let console = presentation.console.to_toml();

    // Without actions during the run, an experiment that was written with facts needs no further change. One without
    // facts still needs the export below once time has passed, so that the file runs for as long.
    if entries.is_empty() && (has_facts || run.position_us() == 0) {
        return Ok(experiment.to_labeled_toml(presentation) + &console);
    }

    let since_start = |us: i64| Duration(us.max(0).unsigned_abs());
    let mut export = Export::new(experiment, run.lab());
    for ActionEntry { position, action } in entries {
        let at = since_start(position.us);
        match action {
            UserAction::Control(control) => export.add(at, &control),
            UserAction::Reconfigure { client, key, value } => {
                export.add(at, &Control::Configure { target: Target::Client { name: client }, key, value });
            }
            // The export cannot express these two, so the file only lists them in a comment.
            UserAction::FrameFault { frame, fault, .. } => export.omit(at, &format!("{} {frame}", fault.verb().name())),
            UserAction::FrameError { frame, code } => export.omit(at, &format!("error {code} {frame}")),
            // `experiment` already includes these.
            UserAction::Knob { .. } | UserAction::Setting { .. } | UserAction::Program { .. } => {}
        }
    }
    Ok(export.finish(since_start(run.position_us()), presentation) + &console)
}
