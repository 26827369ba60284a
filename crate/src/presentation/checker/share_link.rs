//! Converts a run that has failed a check into the actions of a share link, so that the reader can replay it on the
//! page.
//!
//! A checker's [`Trial`] identifies moments and network frames by event number. A link must stay valid in other
//! versions of the engine, so it uses times and names instead. To translate between them, the trial is replayed as a
//! run of the page, whose journal records each action in the link's form.

use std::sync::Arc;

use super::round::Round;
use super::trial::{AppliedAction, Trial};
use crate::presentation::history::action::{ActionEntry, TimePosition, UserAction};
use crate::presentation::history::diagram::us_between;
use crate::presentation::history::error::RunError;
use crate::presentation::history::run::{ResolvedAction, ScheduledAction, WarmUp};
use crate::simulator::experiment::Experiment;
use crate::simulator::sim::ReplayDiverged;

/// The actions that replay the round's current trial: the choice of its input records, and then its faults.
pub(super) fn link_actions(round: &Round) -> Result<Vec<String>, RunError> {
    let mut entries = replay_to_journal(&round.trial, &round.experiment)?;
    if let Some((name, setting)) = round.knob_setting.clone() {
        entries.insert(0, ActionEntry::from_start(UserAction::Knob { name, value: setting.value }));
    }
    Ok(entries.iter().map(ActionEntry::to_string).collect())
}

fn replay_to_journal(trial: &Trial, experiment: &Arc<Experiment>) -> Result<Vec<ActionEntry>, RunError> {
    if trial.applied_actions.is_empty() {
        return Ok(Vec::new());
    }

    let mut replay = WarmUp::new(Arc::clone(experiment), None)?.finish()?;
    for AppliedAction { at, ordinal, trace_hash, action } in trial.applied_actions.iter().cloned() {
        let us = us_between(trial.lab.begun().unwrap_or_default(), at);
        let (simulate_until, scheduled) = match action {
            // A command, such as "kill this broker", comes before all events of its microsecond.
            ResolvedAction::Control(control) => {
                let position = before_events_of(us);
                (position, ScheduledAction::AtTime(ActionEntry { position, action: UserAction::Control(control) }))
            }
            // A frame's fault is found by its event number, so the replay may first run the whole microsecond.
            frame_fault => (after_events_of(us), ScheduledAction::AtOrdinal(ordinal, frame_fault)),
        };

        replay.set_horizon(simulate_until);
        while replay.advance() {}

        // The replay must have reached the same state as the trial had at this action.
        match replay.seek_to_action(&scheduled) {
            Some(action) if replay.lab().world().trace_hash().value() == trace_hash => replay.act(action),
            _ => return Err(ReplayDiverged { ordinal }.into()),
        };
    }
    Ok(replay.journal_entries())
}

fn before_events_of(us: i64) -> TimePosition {
    TimePosition { us, events: 0 }
}

fn after_events_of(us: i64) -> TimePosition {
    TimePosition { us, events: usize::MAX }
}
