//! Turns a [`Journal`], the list of a reader's actions, into a run. Each call of [`Replay::advance`] does one small
//! piece of the work, so that the page stays responsive:
//!
//! 1. The warm-up starts the cluster, before t = 0.
//! 2. The run is computed up to each of the journal's actions, and takes it.
//! 3. The run is now *ready*, and can be viewed while the rest of it is computed.
//!
//! A run either has a fixed end, or is *live*, as in the playground. A live run has no end, so it is computed only up
//! to a time limit, its *horizon*. The replay moves the horizon to each action in turn, and then as the page requests.

use std::sync::Arc;

use super::challenge::ChallengeMonitor;
use super::journal::Journal;
use super::pending_actions::{PendingActions, end_of_instant};
use crate::basics::message::Message;
use crate::lab::simulation::Lab;
use crate::presentation::history::action::ActionEntry;
use crate::presentation::history::error::RunError;
use crate::presentation::history::observer::current_reason;
use crate::presentation::history::run::{ResolvedAction, Run, ScheduledAction, WarmUp};
use crate::presentation::view::narration::{Narrator, StepView};
use crate::presentation::view::scene::RunSummary;
use crate::protocol::node::Instant;
use crate::simulator::experiment::{Experiment, Lesson, Presentation};

pub(super) struct Replay {
    /// The experiment with the journal's settings.
    experiment: Arc<Experiment>,
    stage: Stage,
    extent: Extent,
    pending: PendingActions,
    /// Whether the run can be viewed. The methods under "becoming ready" decide that.
    is_ready: bool,
    /// The narrator, unless the reader has changed the run that the author wrote.
    narrator: Option<Narrator>,
    challenge_monitor: Option<ChallengeMonitor>,
}

enum Stage {
    WarmingUp(Box<WarmUp>),
    Running(Box<Run>),
}

/// How far the run is computed after its last action.
enum Extent {
    /// The run ends with its programs.
    ToEnd,
    /// The run has no end. The page moves `until_us` forward as time passes.
    Live { until_us: i64 },
}

impl Replay {
    pub(crate) fn new(lesson: &Lesson, journal: &Journal, seed: Option<u64>) -> Result<Replay, RunError> {
        Replay::with_warm_up(lesson, journal, &|experiment| WarmUp::new(experiment, seed))
    }

    /// Replays a journal after a warm-up that the caller creates, for example with native nodes.
    pub(crate) fn with_warm_up(
        lesson: &Lesson,
        journal: &Journal,
        create_warm_up: &dyn Fn(Arc<Experiment>) -> Result<WarmUp, RunError>,
    ) -> Result<Replay, RunError> {
        let mut experiment = journal.experiment(lesson).map_err(RunError::Config)?;
        let presentation = &journal.variant(lesson).presentation;
        focus_on_drawn_topics(&mut experiment, presentation);

        let experiment = Arc::new(experiment);
        let warm_up = create_warm_up(experiment.clone())?.with_console_files(&presentation.console.files);
        let pending = PendingActions::new(&journal.timed);
        Ok(Replay {
            experiment,
            stage: Stage::WarmingUp(Box::new(warm_up)),
            extent: if pending.need_live_run() { Extent::Live { until_us: 0 } } else { Extent::ToEnd },
            pending,
            is_ready: false,
            narrator: journal.is_scripted().then(|| Narrator::new(presentation)),
            challenge_monitor: presentation.challenge.as_ref().map(ChallengeMonitor::new),
        })
    }

    /// The replay of a recording of real clients. `lab` reads its inputs from that recording, so there are no actions.
    pub(crate) fn from_recording(lab: Lab) -> Replay {
        Replay {
            experiment: lab.experiment().clone(),
            stage: Stage::WarmingUp(Box::new(WarmUp::of(lab))),
            extent: Extent::Live { until_us: 0 },
            pending: PendingActions::new(&[]),
            is_ready: false,
            narrator: None,
            challenge_monitor: None,
        }
    }

    // --- computing ---

    /// Makes the run live, if it is not yet. It is computed up to its last action.
    pub(crate) fn make_live(&mut self) {
        if matches!(self.extent, Extent::ToEnd) {
            self.run_until(0);
        }
    }

    /// Makes the run live. It is computed up to its last action or up to `us`, whichever is later.
    pub(crate) fn run_until(&mut self, us: i64) {
        self.extent = Extent::Live { until_us: us };
        self.update_live_run();
    }

    /// Sets the horizon of a live run to its next action, or else to the requested time.
    fn update_live_run(&mut self) {
        let Stage::Running(run) = &mut self.stage else { return };
        let Extent::Live { until_us } = self.extent else { return };

        let horizon = self.pending.next_horizon(run).unwrap_or(end_of_instant(until_us));
        run.set_horizon(horizon);
        // The playground explains why a client made no progress even after that client has ended.
        run.track_stall_reasons(current_reason);
    }

    /// Computes one event, or takes one action.
    pub(crate) fn advance(&mut self) -> Result<(), RunError> {
        match &mut self.stage {
            Stage::WarmingUp(warm_up) => {
                if let Some(run) = warm_up.advance()? {
                    self.stage = Stage::Running(Box::new(run));
                    self.update_live_run();
                }
            }
            Stage::Running(run) => {
                extend_horizon_for_late_frame(run, &self.pending);
                match self.pending.pop_due(run) {
                    Some(action) => self.take_due_action(&action),
                    None => self.compute_event()?,
                }
            }
        }
        Ok(())
    }

    fn take_due_action(&mut self, scheduled: &ScheduledAction) {
        let Stage::Running(run) = &mut self.stage else { return };

        // A live run stops before the action's time if it needs too much memory.
        let is_out_of_reach =
            matches!(scheduled, ScheduledAction::AtTime(entry) if run.is_live() && run.end_us() < entry.position.us);
        let resolved = if is_out_of_reach { None } else { run.seek_to_action(scheduled) };
        match resolved {
            Some(action) => run.act(action),
            // The action does not apply. The later actions depend on it, so they are dropped too.
            None => self.pending.clear(),
        }

        self.update_readiness_after_action();
        self.update_live_run();
    }

    /// Computes one event of the run, and shows it to the narrator and the challenge.
    fn compute_event(&mut self) -> Result<(), RunError> {
        let Stage::Running(run) = &mut self.stage else { return Ok(()) };
        let has_advanced = run.advance();
        // Right after the warm-up or an action, the run's diagram lags behind the simulation, and cannot be read yet.
        if !run.is_diagram_current() {
            return Ok(());
        }

        match &mut self.narrator {
            Some(narrator) if has_advanced => narrator.observe(&run.latest_snapshot()),
            Some(narrator) if run.has_ended() => narrator.finish(&run.latest_snapshot()),
            _ => {}
        }
        if has_advanced && let Some(monitor) = &mut self.challenge_monitor {
            monitor.observe(run);
        }
        self.update_readiness_after_event()
    }

    /// Computes the warm-up no further than `limit`. Returns whether the warm-up is over.
    pub(crate) fn warm_up_until(&mut self, limit: Instant) -> bool {
        let Stage::WarmingUp(warm_up) = &mut self.stage else { return true };
        warm_up.advance_until(limit)
    }

    // --- becoming ready ---

    /// A live run is ready as soon as it has taken its last action. A run with a fixed end is not, because its view
    /// opens at the event in which that action takes effect, and that event is still to be computed.
    fn update_readiness_after_action(&mut self) {
        let Stage::Running(run) = &self.stage else { return };
        self.is_ready = run.is_live() && self.pending.is_empty();
    }

    /// Makes the run ready once it has no action left to wait for, and moves the view to its last action, if any.
    fn update_readiness_after_event(&mut self) -> Result<(), RunError> {
        let Stage::Running(run) = &mut self.stage else { return Ok(()) };
        let awaits_last_effect = !run.is_live() && run.awaits_action();
        if self.is_ready || !self.pending.is_empty() || awaits_last_effect {
            return Ok(());
        }

        self.is_ready = true;
        if let Some(event) = run.action_event() {
            run.seek_event(event)?;
        }
        Ok(())
    }

    // --- changing the run in place ---

    /// Takes an action at the point that the reader is viewing, and returns all actions that the run now has. The run
    /// must be ready. A live run stays ready, and pauses at that point.
    pub(crate) fn act(&mut self, action: ResolvedAction) -> Vec<ActionEntry> {
        if matches!(action, ResolvedAction::Control(_)) {
            self.make_live();
        }

        let Stage::Running(run) = &mut self.stage else { return Vec::new() };
        run.act(action);
        if let Some(monitor) = &mut self.challenge_monitor {
            monitor.discard_future(run);
        }

        self.narrator = None;
        self.extent = if run.is_live() { Extent::Live { until_us: run.position_us() } } else { Extent::ToEnd };
        let all_actions = run.journal_entries();
        self.update_readiness_after_action();
        all_actions
    }

    /// Removes an action of a live run that is ready, with everything after it, and moves to where it was taken.
    /// Returns false if that is not possible, so that the journal has to be replayed instead.
    pub(crate) fn remove_action(&mut self, index: usize) -> Result<bool, RunError> {
        let Stage::Running(run) = &mut self.stage else { return Ok(false) };
        if !self.is_ready || !run.is_live() || !run.remove_action(index)? {
            return Ok(false);
        }

        if let Some(monitor) = &mut self.challenge_monitor {
            monitor.discard_future(run);
        }
        self.extent = Extent::Live { until_us: run.position_us() };
        Ok(true)
    }

    /// The newest state, and the instant up to which it has been computed. A change to it cannot be replayed.
    pub(crate) fn latest_lab_mut(&mut self) -> (&mut Lab, Instant) {
        match &mut self.stage {
            Stage::WarmingUp(warm_up) => warm_up.latest_lab_mut(),
            Stage::Running(run) => run.latest_lab_mut(),
        }
    }

    // --- results ---

    /// The experiment. Once a live run is ready, it includes the nodes and clients that the reader has added.
    pub(crate) fn experiment(&self) -> &Experiment {
        match self.run() {
            Some(run) if run.is_live() => run.lab().experiment(),
            _ => &self.experiment,
        }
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
    pub(crate) fn solved_ordinal(&self) -> Option<u64> {
        self.challenge_monitor.as_ref()?.solved_ordinal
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

/// Gives a live run that has reached its horizon more time, if its next action is a fault on a frame that may be late.
///
/// A share link from an earlier release names a frame by its send time, but today's clients may make extra requests
/// first. That delay is known only as those requests are computed, so the action's horizon must be calculated again.
fn extend_horizon_for_late_frame(run: &mut Run, pending: &PendingActions) {
    let is_at_horizon = run.is_live() && run.is_fully_computed();
    if is_at_horizon && let Some(horizon) = pending.next_horizon(run) {
        run.set_horizon(horizon);
    }
}

/// Adds the topics that the lesson draws to the experiment's `focus`, because the run's history records only those.
fn focus_on_drawn_topics(experiment: &mut Experiment, presentation: &Presentation) {
    let focus = &mut experiment.focus.topics;
    // An empty list already means all topics.
    if !focus.is_empty() {
        let topics_of_steps = presentation.steps.iter().flat_map(|step| &step.topics);
        focus.extend(presentation.topics.iter().chain(topics_of_steps).cloned());
    }
}
