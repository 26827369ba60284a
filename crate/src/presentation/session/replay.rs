//! Turns a *journal*, the list of a reader's actions, into a run. It computes one event at a time: first the *warm-up*,
//! which starts the cluster before t = 0, then the journal's actions, then the rest of the run.
//!
//! The run is *ready*, and can be viewed, once all the journal's actions have been taken. Computing continues after
//! that, to the end of the run.
//!
//! A *live* run has no end. It is computed only up to its *horizon*, which is first the position of each action in
//! turn, and then the time that the page asks for.
//!
//! A [`ScheduledAction`] is an action with its position. The position is normally a time. Only the share links of
//! release 0.1.0, which are called version 1, place an action by an event's ordinal.

use std::sync::Arc;

use super::challenge::SolutionWatch;
use super::journal::Journal;
use crate::basics::message::Message;
use crate::lab::simulation::Lab;
use crate::presentation::history::action::{ActionEntry, TimePosition, UserAction};
use crate::presentation::history::error::RunError;
use crate::presentation::history::observer::current_reason;
use crate::presentation::history::run::{ResolvedAction, Run, ScheduledAction, WarmUp};
use crate::presentation::view::narration::{Narrator, StepView};
use crate::presentation::view::scene::RunSummary;
use crate::protocol::node::Instant;
use crate::simulator::experiment::{Experiment, Lesson, Presentation};

/// The longest run that a version 1 link can refer to.
const VERSION_1_RUN_US_MAX: i64 = 600_000_000;

pub(super) struct Replay {
    /// The experiment with the journal's settings.
    experiment: Arc<Experiment>,
    stage: Stage,
    /// The actions still to take, the next one last.
    remaining: Vec<ScheduledAction>,
    /// Whether every action has been taken, and the reader's view has moved to the last of them.
    is_ready: bool,
    /// The narrator. Only a *scripted* run has one, which is a run that the reader has changed by nothing but knobs.
    narrator: Option<Narrator>,
    /// The search for the event at which the lesson's challenge is solved, if it has a challenge.
    solution: Option<SolutionWatch>,
    /// How far to compute after the last action, if the run is live.
    horizon_us: Option<i64>,
}

enum Stage {
    WarmingUp(Box<WarmUp>),
    Running(Box<Run>),
}

/// Whether an action can be taken only in a live run.
fn needs_live_run(scheduled: &ScheduledAction) -> bool {
    matches!(scheduled, ScheduledAction::AtTime(ActionEntry { action: UserAction::Control(_), .. }))
}

/// The position after all events of an instant.
fn end_of_instant(us: i64) -> TimePosition {
    TimePosition { us, events: usize::MAX }
}

/// How far a live run may be computed before it takes this action.
fn horizon_for(scheduled: &ScheduledAction, run: &Run) -> TimePosition {
    let ScheduledAction::AtTime(ActionEntry { position, action }) = scheduled else {
        // An ordinal does not say at what time the action happens.
        return end_of_instant(VERSION_1_RUN_US_MAX);
    };
    let affects_frame = matches!(action, UserAction::FrameFault { .. } | UserAction::FrameError { .. });
    // The action names its frame by the time at which it was sent when the link was made. In this run, the frame may be
    // sent up to `drift_us` later, so look further ahead.
    if affects_frame && let Some(drift_us) = run.frame_drift_us() {
        return end_of_instant(position.us + drift_us);
    }
    *position
}

/// Whether the run has been computed far enough to take this action.
fn is_due(scheduled: &ScheduledAction, run: &Run) -> bool {
    match scheduled {
        // A live run has its horizon at the next action, so that action is due once the run is computed.
        ScheduledAction::AtTime(_) if run.is_live() => run.is_fully_computed(),
        _ => run.has_reached(scheduled),
    }
}

impl Replay {
    pub(crate) fn new(lesson: &Lesson, journal: &Journal, seed: Option<u64>) -> Result<Replay, RunError> {
        Replay::after(lesson, journal, &|experiment| WarmUp::new(experiment, seed))
    }

    /// Replays a journal after a warm-up that the caller creates, for example with native nodes.
    pub(crate) fn after(
        lesson: &Lesson,
        journal: &Journal,
        warm_up: &dyn Fn(Arc<Experiment>) -> Result<WarmUp, RunError>,
    ) -> Result<Replay, RunError> {
        let mut experiment = journal.experiment(lesson).map_err(RunError::Config)?;
        let presentation = &journal.variant(lesson).presentation;

        // The run's history records only the topics that the experiment lists as its `focus`, so add those that the
        // narration draws. An empty list already means all topics.
        if !experiment.focus.topics.is_empty() {
            let of_steps = presentation.steps.iter().flat_map(|step| &step.topics);
            experiment
                .focus
                .topics
                .extend(presentation.topics.iter().chain(of_steps).cloned());
        }

        let experiment = Arc::new(experiment);
        let warm_up = warm_up(experiment.clone())?.with_console_files(&presentation.console.files);
        Ok(Replay {
            stage: Stage::WarmingUp(Box::new(warm_up)),
            experiment,
            remaining: journal.timed.iter().rev().cloned().collect(),
            is_ready: false,
            narrator: journal.is_scripted().then(|| Narrator::new(presentation)),
            solution: presentation.challenge.as_ref().map(SolutionWatch::new),
            // A live run starts with its horizon at t = 0.
            horizon_us: journal.timed.iter().any(needs_live_run).then_some(0),
        })
    }

    /// The replay of a recording of real clients. `lab` reads its inputs from that recording, so there are no actions.
    pub(crate) fn of_host(lab: Lab) -> Replay {
        Replay {
            experiment: lab.experiment().clone(),
            stage: Stage::WarmingUp(Box::new(WarmUp::of(lab))),
            remaining: Vec::new(),
            is_ready: false,
            narrator: None,
            solution: None,
            horizon_us: Some(0),
        }
    }

    /// The experiment. Once a live run is ready, it includes what the reader has added up to the position.
    pub(crate) fn experiment(&self) -> &Experiment {
        match self.run() {
            Some(run) if run.is_live() => run.lab().experiment(),
            _ => &self.experiment,
        }
    }

    /// Makes the run live, if it is not yet. It is computed up to its last action.
    pub(crate) fn make_live(&mut self) {
        if self.horizon_us.is_none() {
            self.run_until(0);
        }
    }

    /// Makes the run live. It is computed up to its last action or up to `us`, whichever is later.
    pub(crate) fn run_until(&mut self, us: i64) {
        self.horizon_us = Some(us);
        self.update_horizon();
    }

    /// Sets a live run's horizon to its next action, or else to `horizon_us`. So the run never has to go back to take
    /// an action.
    fn update_horizon(&mut self) {
        let Stage::Running(run) = &mut self.stage else { return };
        let Some(us) = self.horizon_us else { return };

        let horizon = match self.remaining.last() {
            Some(next) => horizon_for(next, run),
            None => end_of_instant(us),
        };
        run.set_horizon(horizon);
        // A live run also remembers why each client made no progress, to explain that after the client has ended.
        run.track_stall_reasons(current_reason);
    }

    /// The newest state, and the instant up to which it has been computed. A change to it cannot be replayed.
    pub(crate) fn latest_lab_mut(&mut self) -> (&mut Lab, Instant) {
        match &mut self.stage {
            Stage::WarmingUp(warm_up) => warm_up.latest_lab_mut(),
            Stage::Running(run) => run.latest_lab_mut(),
        }
    }

    /// Computes the warm-up no further than `limit`. Returns whether it has succeeded or failed.
    pub(crate) fn warm_up_until(&mut self, limit: Instant) -> bool {
        let Stage::WarmingUp(warm_up) = &mut self.stage else { return true };
        warm_up.advance_until(limit)
    }

    /// Computes one event, or takes one action.
    pub(crate) fn advance(&mut self) -> Result<(), RunError> {
        match &mut self.stage {
            Stage::WarmingUp(warm_up) => {
                if let Some(run) = warm_up.advance()? {
                    self.stage = Stage::Running(Box::new(run));
                    self.update_horizon();
                }
            }
            Stage::Running(run) => {
                // The estimate of how late an action's frame can be grows with the computed frames, so renew the
                // horizon.
                if let Some(next) = self.remaining.last()
                    && run.is_live()
                    && run.is_fully_computed()
                {
                    run.set_horizon(horizon_for(next, run));
                }

                match self.remaining.pop_if(|next| is_due(next, run)) {
                    Some(next) => self.take_due_action(&next),
                    None => self.compute_event()?,
                }
            }
        }
        Ok(())
    }

    fn take_due_action(&mut self, scheduled: &ScheduledAction) {
        let Stage::Running(run) = &mut self.stage else { return };

        // A live run does not reach its horizon if it exceeds a limit first.
        let is_out_of_reach =
            matches!(scheduled, ScheduledAction::AtTime(entry) if run.is_live() && run.end_us() < entry.position.us);
        let located = if is_out_of_reach { None } else { run.seek_to_action(scheduled) };
        match located {
            Some(intervention) => run.act(intervention),
            // The action does not apply. The later actions depend on it, so they are dropped too.
            None => self.remaining.clear(),
        }

        // A live run is ready at once. Any other run becomes ready in `compute_event`, after the action's event.
        self.is_ready = run.is_live() && self.remaining.is_empty();
        self.update_horizon();
    }

    /// Computes one event of the run, and shows it to the narrator.
    fn compute_event(&mut self) -> Result<(), RunError> {
        let Stage::Running(run) = &mut self.stage else { return Ok(()) };
        let has_advanced = run.advance();
        // Right after the warm-up or an action, the run's history is behind the simulation, and must catch up first.
        if !run.is_diagram_current() {
            return Ok(());
        }
        match &mut self.narrator {
            Some(narrator) if has_advanced => narrator.observe(&run.latest_snapshot()),
            Some(narrator) if run.has_ended() => narrator.finish(&run.latest_snapshot()),
            _ => {}
        }
        if has_advanced && let Some(solution) = &mut self.solution {
            solution.observe(run);
        }

        // The run becomes ready once the last action has had its event. The position then moves to that event.
        let has_taken_all_actions = self.remaining.is_empty() && (run.is_live() || !run.awaits_action());
        if !self.is_ready && has_taken_all_actions {
            self.is_ready = true;
            if let Some(event) = run.action_event() {
                run.seek_event(event)?;
            }
        }
        Ok(())
    }

    /// Acts at the position of a run that is ready, and returns the actions that it now has. A live run stays ready,
    /// with its horizon at the position.
    pub(crate) fn act(&mut self, intervention: ResolvedAction) -> Vec<ActionEntry> {
        if matches!(intervention, ResolvedAction::Control(_)) {
            self.make_live();
        }

        let Stage::Running(run) = &mut self.stage else { return Vec::new() };
        run.act(intervention);
        if let Some(solution) = &mut self.solution {
            solution.discard_future(run);
        }
        self.is_ready = run.is_live();
        self.narrator = None;
        self.horizon_us = run.is_live().then(|| run.position_us());
        run.journal_entries()
    }

    /// Removes an action of a live run that is ready, with everything after it, and moves to where it was taken.
    /// Returns the remaining actions, or `None` if the journal has to be replayed instead.
    pub(crate) fn remove_action(&mut self, index: usize) -> Result<Option<Vec<ActionEntry>>, RunError> {
        let Stage::Running(run) = &mut self.stage else { return Ok(None) };
        if !self.is_ready || !run.is_live() || !run.remove_action(index)? {
            return Ok(None);
        }
        if let Some(solution) = &mut self.solution {
            solution.discard_future(run);
        }

        let us = run.position_us();
        let entries = run.journal_entries();
        self.horizon_us = Some(us);
        Ok(Some(entries))
    }

    /// The run, once it is ready.
    pub(crate) fn run(&self) -> Option<&Run> {
        match &self.stage {
            Stage::Running(run) if self.is_ready => Some(run),
            _ => None,
        }
    }

    pub(crate) fn run_mut(&mut self) -> Option<&mut Run> {
        match &mut self.stage {
            Stage::Running(run) if self.is_ready => Some(run),
            _ => None,
        }
    }

    pub(crate) fn is_done(&self) -> bool {
        self.run().is_some_and(Run::is_fully_computed)
    }

    /// How many events had happened when the lesson's challenge was first found solved.
    pub(crate) fn solved_at(&self) -> Option<u64> {
        self.solution.as_ref()?.solved_at
    }

    /// The narration steps reached so far.
    pub(crate) fn steps(&self) -> &[StepView] {
        self.narrator.as_ref().map_or(&[], Narrator::steps)
    }

    /// The index of the right choice for the narration's question, once it is known.
    pub(crate) fn answer(&self) -> Option<usize> {
        self.narrator.as_ref()?.answer()
    }

    /// The mistakes in the narration that this run has shown so far.
    pub(crate) fn problems(&self) -> &[Message] {
        self.narrator.as_ref().map_or(&[], Narrator::problems)
    }

    /// The outcome at the last narration step, or else at the end. It is `None` until the run has got there.
    pub(crate) fn outcome(&self, presentation: &Presentation) -> Option<RunSummary> {
        if let Some(narrator) = &self.narrator
            && let Some(outcome) = narrator.outcome()
        {
            return Some(outcome.clone());
        }

        let run = self.run()?;
        run.has_ended().then(|| run.latest_snapshot().outcome(presentation))
    }
}
