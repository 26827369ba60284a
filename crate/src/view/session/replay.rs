//! Turns a journal into a live run, one event at a time: the warm-up, the journal's actions, then the rest of the run.

use std::sync::Arc;

use super::journal::Journal;
use crate::experiment::{Experiment, Lesson, Presentation};
use crate::view::action::Entry;
use crate::view::run::{Intervention, Placement, Run, WarmUp};
use crate::view::{Narrator, Outcome, StepView, Unplayable};

pub(super) struct Replay {
    /// With the journal's settings.
    experiment: Arc<Experiment>,
    stage: Stage,
    /// The actions still to take, the next one last.
    remaining: Vec<Placement>,
    /// Whether every action has been taken and the position is set.
    is_ready: bool,
    /// Only for a scripted run.
    narrator: Option<Narrator>,
}

enum Stage {
    WarmingUp(Box<WarmUp>),
    Running(Box<Run>),
}

impl Replay {
    pub fn new(lesson: &Lesson, journal: &Journal, seed: Option<u64>) -> Result<Replay, Unplayable> {
        let mut experiment = journal.experiment(lesson).map_err(Unplayable::Config)?;
        let presentation = &journal.variant(lesson).presentation;
        // The story covers only topics in focus. An empty list means all.
        if !experiment.focus.topics.is_empty() {
            let of_steps = presentation.steps.iter().flat_map(|step| &step.topics);
            experiment.focus.topics.extend(presentation.topics.iter().chain(of_steps).cloned());
        }
        let experiment = Arc::new(experiment);
        Ok(Replay {
            stage: Stage::WarmingUp(Box::new(WarmUp::new(experiment.clone(), seed)?)),
            experiment,
            remaining: journal.timed.iter().rev().cloned().collect(),
            is_ready: false,
            narrator: journal.is_scripted().then(|| Narrator::new(presentation)),
        })
    }

    pub fn experiment(&self) -> &Experiment {
        &self.experiment
    }

    /// Computes one event, or takes one action.
    pub fn advance(&mut self) -> Result<(), Unplayable> {
        let run = match &mut self.stage {
            Stage::Running(run) => run,
            Stage::WarmingUp(warm_up) => {
                if let Some(run) = warm_up.advance()? {
                    self.stage = Stage::Running(Box::new(run));
                }
                return Ok(());
            }
        };
        if let Some(next) = self.remaining.pop_if(|next| run.has_reached(next)) {
            match run.locate(&next) {
                Some(intervention) => run.act(intervention),
                // Later actions depend on this one.
                None => self.remaining.clear(),
            }
            return Ok(());
        }
        let has_advanced = run.advance();
        if !run.is_story_current() {
            return Ok(());
        }
        match &mut self.narrator {
            Some(narrator) if has_advanced => narrator.observe(&run.frontier_snapshot()),
            Some(narrator) => narrator.finish(&run.frontier_snapshot()),
            None => {}
        }
        if !self.is_ready && self.remaining.is_empty() && !run.awaits_action() {
            self.is_ready = true;
            if let Some(event) = run.action_event() {
                run.seek_event(event)?;
            }
        }
        Ok(())
    }

    /// Acts at the position of a run that is ready, and returns the actions that it now has.
    pub fn act(&mut self, intervention: Intervention) -> Vec<Entry> {
        let Stage::Running(run) = &mut self.stage else { return Vec::new() };
        run.act(intervention);
        (self.is_ready, self.narrator) = (false, None);
        run.entries()
    }

    /// `None` until it is ready.
    pub fn run(&self) -> Option<&Run> {
        match &self.stage {
            Stage::Running(run) if self.is_ready => Some(run),
            _ => None,
        }
    }

    pub fn run_mut(&mut self) -> Option<&mut Run> {
        match &mut self.stage {
            Stage::Running(run) if self.is_ready => Some(run),
            _ => None,
        }
    }

    pub fn is_done(&self) -> bool {
        self.run().is_some_and(Run::has_ended)
    }

    /// The narration steps reached so far.
    pub fn steps(&self) -> &[StepView] {
        self.narrator.as_ref().map_or(&[], Narrator::steps)
    }

    /// The index of the right choice for the narration's question, once it is known.
    pub fn answer(&self) -> Option<usize> {
        self.narrator.as_ref()?.answer()
    }

    /// The mistakes in the narration that this run has shown so far.
    pub fn problems(&self) -> Vec<String> {
        self.narrator.as_ref().map(Narrator::problems).unwrap_or_default()
    }

    /// At the last narration step, or else at the end. `None` until the run has got there.
    pub fn outcome(&self, presentation: &Presentation) -> Option<Outcome> {
        let narrated = self.narrator.as_ref().and_then(|narrator| narrator.outcome().cloned());
        narrated.or_else(|| Some(self.run().filter(|run| run.has_ended())?.frontier_snapshot().outcome(presentation)))
    }
}
