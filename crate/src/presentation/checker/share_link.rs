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
        let scheduled = locate_in_replay(action, us, ordinal);

        replay.set_horizon(horizon_for(&scheduled, us));
        while replay.advance() {}

        // The replay must have reached the same state as the trial had at this action. `act` then writes the action to
        // the journal, with a time and a frame's name in place of event numbers.
        match replay.seek_to_action(&scheduled) {
            Some(action) if replay.lab().world().trace_hash().value() == trace_hash => replay.act(action),
            _ => return Err(ReplayDiverged { ordinal }.into()),
        };
    }
    Ok(replay.journal_entries())
}

/// Tells the replay where to take an action that the trial took at the microsecond `us`, after `ordinal` events.
fn locate_in_replay(action: ResolvedAction, us: i64, ordinal: u64) -> ScheduledAction {
    match action {
        // A command, such as "kill this broker", comes before all events of its microsecond.
        ResolvedAction::Control(control) => {
            let position = TimePosition { us, events: 0 };
            ScheduledAction::AtTime(ActionEntry { position, action: UserAction::Control(control) })
        }
        // A trial's only other action is a frame's fault. The event number serves to find the frame in this replay,
        // and does not get into the link.
        frame_fault => ScheduledAction::AtOrdinal(ordinal, frame_fault),
    }
}

/// How far the replay must be simulated before it can seek to an action at the microsecond `us`.
fn horizon_for(scheduled: &ScheduledAction, us: i64) -> TimePosition {
    match scheduled {
        ScheduledAction::AtTime(entry) => entry.position,
        // The event may be any of those in its microsecond.
        ScheduledAction::AtOrdinal(..) => TimePosition { us, events: usize::MAX },
    }
}
