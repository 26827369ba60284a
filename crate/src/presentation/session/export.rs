//! Writes the reader's run as an experiment file that repeats it.
//!
//! The actions that the reader took during the run become faults and program statements. Their times are approximate,
//! because an earlier call may block.
//!
//! An experiment has *facts*: values that it measures, each with the value that its author expects. Without actions
//! during the run, the file keeps the facts that still apply. With such actions, counts of records replace the facts.

use super::SessionError;
use super::journal::Journal;
use crate::lab::simulation::Export;
use crate::presentation::history::action::{ActionEntry, UserAction};
use crate::presentation::history::error::RunError;
use crate::presentation::history::run::Run;
use crate::protocol::node::Duration;
use crate::simulator::experiment::{Control, Experiment, Lesson, Target, Variant};

/// An `experiment.toml` for the run up to the point that the reader is viewing, with all of the reader's changes.
pub(super) fn to_toml(lesson: &Lesson, journal: &Journal, run: &Run) -> Result<String, SessionError> {
    let variant = journal.variant(lesson);
    let mut experiment = journal.experiment(lesson).map_err(RunError::Config)?;
    experiment.seed = run.lab().seed();
    remove_invalid_facts(&mut experiment, variant, journal);

    let mut timed_actions = run.journal_entries();
    timed_actions.retain(|entry| entry.position.us <= run.position_us());

    let presentation = &variant.presentation;
    let console = presentation.console.to_toml();

    // An experiment without facts is extended to run for as long as the reader's run has.
    let needs_duration = variant.experiment.facts.is_empty() && run.position_us() != 0;
    if timed_actions.is_empty() && !needs_duration {
        return Ok(experiment.to_labeled_toml(presentation) + &console);
    }

    let since_start = |us: i64| Duration(us.max(0).unsigned_abs());
    let mut export = Export::new(experiment, run.lab());
    for ActionEntry { position, action } in timed_actions {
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

/// After a changed setting or program, no fact applies. Otherwise all do, except the `unjudged` ones, whose expected
/// value is for another variant of the lesson.
fn remove_invalid_facts(experiment: &mut Experiment, variant: &Variant, journal: &Journal) {
    let still_applies = |fact: &String| journal.is_original_experiment() && !variant.unjudged.contains(fact);
    experiment.facts.retain(|fact| still_applies(&fact.name));
    // The experiment's opening question asks the reader to predict some facts, and must not name a removed one.
    experiment.opening.asks.retain(|ask| still_applies(&ask.fact));
}
