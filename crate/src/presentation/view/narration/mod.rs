//! Finds the event at which each step of a lesson happens, while the run is computed.
//!
//! Each step has an [`Anchor`]: the start of the run, its end, or a condition such as `leader(t-0) == 2`. The
//! [`Narrator`] waits for the anchor of one step at a time. When that is reached, it evaluates the placeholders in the
//! step's text, and records a [`StepView`].
//!
//! A *problem* is a mistake of the lesson's author that the run reveals, such as a `check` that is false. Problems are
//! collected, and do not stop the narration.

mod condition;
mod problems;
mod question;
mod text;

use serde::Serialize;

use self::condition::ConditionWatcher;
use self::problems::{check_problem, lines_problem};
use self::question::{QuestionView, correct_choice, question_view};
use self::text::fill_placeholders;
use super::files;
use super::scene::RunSummary;
use super::step_action::{self, StepAction};
use super::step_frame::{self, StepFrame};
use crate::basics::message::{Language, Message, message};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::run::RunSnapshot;
use crate::simulator::experiment::{Anchor, FilesFocus, NarrationStep, Presentation, Tab, Text};

/// A step of a lesson at its event.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct StepView {
    /// The last event that has happened.
    pub event: u64,
    /// The time in microseconds since t = 0.
    pub us: u64,
    /// The text, with `**bold**` and `` `code` `` markup. Markup characters in values are escaped with a backslash.
    pub text: Text,
    /// The tab that the step opens.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub view: Option<Tab>,
    /// What the step selects in the Files tab.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub files: Option<FilesFocus>,
    /// The request or response whose fields the step shows.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub frame: Option<StepFrame>,
    /// The numbers, from 1, of the lines of the programs' output that the step is about.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) lines: Vec<u32>,
    /// The topics to draw, as this or an earlier step has set them. An empty list means the lesson's topics.
    pub topics: Vec<String>,
    /// The question that asks the user to predict the lesson's result.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub question: Option<QuestionView>,
    /// The fault, send or join with which the step begins. The page lets the user trigger it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) action: Option<StepAction>,
}

/// Follows a run and records each step as it is reached.
#[derive(Debug, Clone, Default)]
pub(crate) struct Narrator {
    /// The lesson, which has the steps.
    presentation: Presentation,
    /// Watches the condition of the next step.
    watcher: ConditionWatcher,
    /// The steps reached so far.
    steps: Vec<StepView>,
    /// The index of the correct choice of the lesson's question.
    answer: Option<usize>,
    outcome: Option<RunSummary>,
    problems: Vec<Message>,
}

impl Narrator {
    pub(crate) fn new(presentation: &Presentation) -> Narrator {
        Narrator { presentation: presentation.clone(), ..Narrator::default() }
    }

    /// Records the next step if the run has reached it. Call this at t = 0 and after each event.
    pub(crate) fn observe(&mut self, snapshot: &RunSnapshot<'_>) {
        let Some(next_step) = self.presentation.steps.get(self.steps.len()) else { return };
        let is_reached = match &next_step.when {
            Anchor::Start => true,
            Anchor::When(condition) => self.watcher.has_become_true(condition, snapshot),
            Anchor::End => false,
        };
        if is_reached {
            self.record_next_step(snapshot);
        }
    }

    /// Records the steps that are anchored at the end. Call this after the last event has been observed.
    pub(crate) fn finish(&mut self, snapshot: &RunSnapshot<'_>) {
        while self.next_step().is_some_and(|step| step.when == Anchor::End) {
            self.record_next_step(snapshot);
        }

        if self.next_step().is_some() {
            let problem = message!("narration-never-reached");
            self.problems
                .push(message!("narration-step", number = self.steps.len() + 1, problem));
        }

        if self.outcome.is_none() {
            self.outcome = Some(snapshot.outcome(&self.presentation));
        }
    }

    /// The steps reached so far.
    pub(crate) fn steps(&self) -> &[StepView] {
        &self.steps
    }

    /// The index of the correct choice, once the last step is reached.
    pub(crate) fn answer(&self) -> Option<usize> {
        self.answer
    }

    /// The lesson's counters and record totals at the last step, or at the end of a run that does not reach that step.
    pub(crate) fn outcome(&self) -> Option<&RunSummary> {
        self.outcome.as_ref()
    }

    /// The mistakes in the lesson that this run has shown so far.
    pub(crate) fn problems(&self) -> &[Message] {
        &self.problems
    }

    fn next_step(&self) -> Option<&NarrationStep> {
        self.presentation.steps.get(self.steps.len())
    }

    /// Records the next step at this snapshot, with the problems that it shows.
    fn record_next_step(&mut self, snapshot: &RunSnapshot<'_>) {
        let observer = Observer::new(*snapshot);
        let Some(step) = self.next_step() else { return };

        let mut problems = Vec::new();
        let view = self.step_view(step, &observer, &mut problems);
        self.steps.push(view);
        self.watcher = ConditionWatcher::default();

        let number = self.steps.len();
        for problem in &problems {
            self.problems.push(message!("narration-step", number, problem));
        }

        if number == self.presentation.steps.len() {
            self.find_correct_choice(&observer);
            self.outcome = Some(observer.outcome(&self.presentation));
        }
    }

    /// Builds the view of a step that has just been reached, and adds the step's problems to `problems`.
    fn step_view(&self, step: &NarrationStep, observer: &Observer<'_>, problems: &mut Vec<Message>) -> StepView {
        let snapshot = &observer.snapshot;
        let frame = resolve_step_keys(step, observer, problems);
        let en = fill_placeholders(&step.text.en, Language::English, observer, &self.presentation, problems);
        let zh = fill_placeholders(&step.text.zh, Language::Chinese, observer, &self.presentation, problems);

        let previous = self.steps.last();
        let topics = match previous {
            Some(previous) if step.topics.is_empty() => &previous.topics,
            _ => &step.topics,
        };
        let first_event = previous.map_or(snapshot.history.warm_up_events, |previous| previous.event + 1);
        StepView {
            event: snapshot.event_count.saturating_sub(1),
            us: snapshot.lab.elapsed().0,
            text: Text { en, zh },
            view: step.view,
            files: step.files.clone(),
            frame,
            lines: step.lines.clone(),
            topics: topics.clone(),
            question: step
                .question
                .as_ref()
                .map(|question| question_view(question, &self.presentation)),
            action: step_action::find_action(snapshot, &self.presentation, first_event),
        }
    }

    /// Finds the correct choice of the lesson's question, if it has one.
    fn find_correct_choice(&mut self, observer: &Observer<'_>) {
        let mut steps = self.presentation.steps.iter().enumerate();
        let Some((index, question)) = steps.find_map(|(index, step)| Some((index, step.question.as_ref()?))) else {
            return;
        };

        match correct_choice(question, observer) {
            Ok(answer) => self.answer = Some(answer),
            Err(problem) => self
                .problems
                .push(message!("narration-step", number = index + 1, problem)),
        }
    }
}

/// Checks a step's `check`, `files`, `frame` and `lines` keys against the run, and adds their mistakes to `problems`.
/// Returns the frame that the `frame` key selects.
fn resolve_step_keys(step: &NarrationStep, observer: &Observer<'_>, problems: &mut Vec<Message>) -> Option<StepFrame> {
    if let Some(check) = &step.check {
        problems.extend(check_problem(check, observer));
    }
    if let Some(focus) = &step.files
        && let Err(problem) = files::narration::check_focus(observer, focus)
    {
        problems.push(message!("narration-key", key = "files", problem));
    }

    let mut frame = None;
    if let Some(focus) = &step.frame {
        match step_frame::select(observer, focus) {
            Ok(selected) => frame = Some(selected),
            Err(problem) => problems.push(message!("narration-key", key = "frame", problem)),
        }
    }

    if let Some(problem) = lines_problem(&step.lines, &observer.snapshot) {
        problems.push(message!("narration-key", key = "lines", problem));
    }
    frame
}
