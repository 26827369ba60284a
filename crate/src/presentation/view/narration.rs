//! Finds the event of each step of a lesson while the run is computed, and fills in the step's text.
//!
//! Each step has an *anchor*: the start of the run, its end, or a condition such as `leader(t-0) == 2`. The
//! [`Narrator`] waits for the anchor of one step at a time. When that is reached, it evaluates the placeholders in the
//! step's text, and records a [`StepView`].
//!
//! A *problem* is a mistake of the lesson's author that the run reveals, such as a `check` that is false. Problems are
//! collected, and do not stop the narration.

use serde::Serialize;

use super::files;
use super::format::{format_value, with_labels};
use super::scene::{OUTPUT_LINES_MAX, RunSummary};
use super::step_action::{self, StepAction};
use super::step_frame::{self, StepFrame};
use crate::basics::message::{Message, message};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::run::RunSnapshot;
use crate::presentation::history::state::servers;
use crate::protocol::node::{EffectKind, Input, Note};
use crate::simulator::experiment::writer::expression_text;
use crate::simulator::experiment::{Anchor, FilesFocus, Fragment, NarrationStep, Prediction, Presentation, Tab, Text};
use crate::simulator::script::expression::{Expr, Observation, Operator, Value};
use crate::simulator::sim::{Event, EventKind};

/// A step of a lesson at its event.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct StepView {
    /// The last event that has happened.
    pub event: u64,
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
    /// The question that asks the reader to predict the lesson's result.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub question: Option<QuestionView>,
    /// The fault, send or join with which the step begins. The page lets the reader trigger it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) action: Option<StepAction>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct QuestionView {
    pub text: Text,
    pub choices: Vec<Text>,
}

/// Follows a run and records each step as it is reached.
#[derive(Debug, Clone, Default)]
pub(crate) struct Narrator {
    presentation: Presentation,
    /// The highest end offset of any node's metadata when the next step's condition was last evaluated. It is `None`
    /// until the first evaluation.
    last_evaluated_metadata_end: Option<i64>,
    /// The steps reached so far.
    steps: Vec<StepView>,
    /// The index of the right choice of the lesson's question.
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
        let is_reached = match self.next_step().map(|step| &step.when) {
            Some(Anchor::Start) => true,
            Some(Anchor::When(condition)) => {
                // Evaluating is costly, so it is skipped if nothing that the condition reads can have changed. Metadata
                // is compared separately, because an event's effects need not show that it has changed.
                let metadata_end = newest_metadata_end(snapshot);
                let is_metadata_unchanged = self.last_evaluated_metadata_end == metadata_end;
                if is_metadata_unchanged && is_unaffected_by_last_event(condition, snapshot) {
                    return;
                }

                let condition = condition.clone();
                self.last_evaluated_metadata_end = metadata_end;
                holds(&condition, &Observer::new(*snapshot))
            }
            Some(Anchor::End) | None => false,
        };
        if is_reached {
            self.reach(snapshot);
        }
    }

    /// Records the steps that are anchored at the end. Call this after the last event has been observed.
    pub(crate) fn finish(&mut self, snapshot: &RunSnapshot<'_>) {
        while self.next_step().is_some_and(|step| step.when == Anchor::End) {
            self.reach(snapshot);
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

    /// The index of the right choice, once the last step is reached.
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
    fn reach(&mut self, snapshot: &RunSnapshot<'_>) {
        let observer = Observer::new(*snapshot);
        let Some(step) = self.next_step() else { return };

        let mut problems = Vec::new();
        let view = self.step_view(step, &observer, &mut problems);
        self.steps.push(view);
        // The next step's condition has not been evaluated yet.
        self.last_evaluated_metadata_end = None;

        let number = self.steps.len();
        for problem in &problems {
            self.problems.push(message!("narration-step", number, problem));
        }

        if number == self.presentation.steps.len() {
            self.answer_question(&observer);
            self.outcome = Some(observer.outcome(&self.presentation));
        }
    }

    /// Builds the view of a step that has just been reached, and adds the step's problems to `problems`.
    fn step_view(&self, step: &NarrationStep, observer: &Observer<'_>, problems: &mut Vec<Message>) -> StepView {
        let snapshot = &observer.snapshot;
        if let Some(check) = &step.check {
            problems.extend(check_problem(check, observer));
        }
        if let Some(focus) = &step.files
            && let Err(problem) = files::narration::check(observer, focus)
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
        if let Some(problem) = lines_problem(&step.lines, snapshot) {
            problems.push(message!("narration-key", key = "lines", problem));
        }

        let en = fill(&step.text.en, observer, &self.presentation, "en", |text| text.en, problems);
        let zh = fill(&step.text.zh, observer, &self.presentation, "zh", |text| text.zh, problems);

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
                .map(|prediction| question_view(prediction, &self.presentation)),
            action: step_action::of(snapshot, &self.presentation, first_event),
        }
    }

    /// Finds the right choice of the lesson's question, if it has one.
    fn answer_question(&mut self, observer: &Observer<'_>) {
        let mut steps = self.presentation.steps.iter().enumerate();
        let Some((index, question)) = steps.find_map(|(index, step)| Some((index, step.question.as_ref()?))) else {
            return;
        };

        match right_choice(question, observer) {
            Ok(answer) => self.answer = Some(answer),
            Err(problem) => self
                .problems
                .push(message!("narration-step", number = index + 1, problem)),
        }
    }
}

/// Describes the first of a step's `lines` that the scene does not show. A scene keeps only the last
/// [`OUTPUT_LINES_MAX`] lines, so in a longer output every line number is a problem.
fn lines_problem(lines: &[u32], snapshot: &RunSnapshot<'_>) -> Option<Message> {
    let count = snapshot.lab.programs().output().len();
    let is_printed = |line: &&u32| count <= OUTPUT_LINES_MAX && (1..=count).contains(&(**line as usize));
    let line = lines.iter().find(|line| !is_printed(line))?;
    Some(message!("narration-no-line", line, count, max = OUTPUT_LINES_MAX))
}

fn newest_metadata_end(snapshot: &RunSnapshot<'_>) -> Option<i64> {
    servers(snapshot.lab)
        .filter_map(|(_, server)| Some(server.metadata()?.end_offset))
        .max()
}

/// Whether the last event has only moved frames or the clock, and the condition reads neither of those.
fn is_unaffected_by_last_event(condition: &Expr, snapshot: &RunSnapshot<'_>) -> bool {
    let last_event = snapshot
        .event_count
        .checked_sub(1)
        .and_then(|ordinal| snapshot.event(ordinal));
    let traffic_functions = [Observation::Now, Observation::Requests, Observation::Responses, Observation::Events];
    last_event.is_some_and(is_only_traffic) && !condition.calls(&traffic_functions)
}

/// Whether an event only moves frames or the clock. Most events do, and they cannot change a log, a group or a client.
fn is_only_traffic(event: &Event) -> bool {
    let is_traffic = |effect: &EffectKind| match effect {
        // A request with batches changes the state of its producer's sends.
        EffectKind::Note(Note::RequestSent { batches, .. }) => batches.is_empty(),
        EffectKind::Note(note) => {
            // API key 0 is Produce, which can change a log. Any other request is only traffic.
            matches!(note, Note::FollowerFetched { .. } | Note::RequestReceived { api_key: 1.., .. })
        }
        EffectKind::Send { .. } => true,
        _ => false,
    };

    let EventKind::Handled { input, effects, .. } = &event.what else { return false };
    matches!(input, Input::Bytes { .. } | Input::Written { .. } | Input::Tick)
        && effects.iter().all(|effect| is_traffic(&effect.kind))
}

/// Whether a condition is true. It stops at the first false operand of `and`, so that a cheap test can guard one that
/// reads the logs.
fn holds(condition: &Expr, observer: &Observer<'_>) -> bool {
    match condition {
        Expr::Binary(Operator::And, left, right) => holds(left, observer) && holds(right, observer),
        _ => condition.evaluate(observer) == Some(Value::Bool(true)),
    }
}

/// Describes the first false operand of a check such as `a == 1 and b > 2`, with the values that it compares.
fn check_problem(check: &Expr, observer: &Observer<'_>) -> Option<Message> {
    let value = |side: &Expr| {
        side.evaluate(observer)
            .map_or_else(|| message!("narration-no-value"), Message::verbatim)
    };

    let conjuncts = check.conjuncts();
    let (index, failed) = conjuncts
        .iter()
        .enumerate()
        .find(|(_, part)| !holds(part, observer))?;

    let part = if conjuncts.len() > 1 {
        message!("narration-check-part", number = index + 1)
    } else {
        Message::verbatim("`check`")
    };
    Some(match failed {
        Expr::Binary(_, left, right) => {
            message!(
                "narration-comparison-false",
                part,
                left = value(left),
                right = value(right),
                text = expression_text(failed)
            )
        }
        other => message!("narration-check-false", part, value = value(other)),
    })
}

/// A step's text in one language, with the value of each placeholder. `select` takes that language from a value's text.
/// A placeholder without a value is shown as `?`, and is added to `problems`.
fn fill(
    fragments: &[Fragment],
    observer: &Observer<'_>,
    presentation: &Presentation,
    language: &str,
    select: fn(Text) -> String,
    problems: &mut Vec<Message>,
) -> String {
    let mut text = String::new();
    let mut placeholder_number = 0_usize;
    for fragment in fragments {
        match fragment {
            Fragment::Text(literal) => text.push_str(literal),
            Fragment::Value(expression) => {
                placeholder_number += 1;
                if let Some(value) = expression.evaluate(observer) {
                    push_escaped(&mut text, &select(display(expression, &value, presentation)));
                } else {
                    text.push('?');
                    problems.push(message!("narration-empty-placeholder", number = placeholder_number, language));
                }
            }
        }
    }
    text
}

/// Appends `value`, with a backslash before each character that would be markup.
fn push_escaped(text: &mut String, value: &str) {
    for character in value.chars() {
        if matches!(character, '\\' | '*' | '`') {
            text.push('\\');
        }
        text.push(character);
    }
}

fn display(expression: &Expr, value: &Value, presentation: &Presentation) -> Text {
    with_labels(expression, value, presentation).unwrap_or_else(|| format_value(value))
}

fn question_view(question: &Prediction, presentation: &Presentation) -> QuestionView {
    let choices = question.choices.iter();
    let choices = choices.map(|choice| {
        choice
            .label
            .clone()
            .unwrap_or_else(|| display(&question.answer, &choice.value, presentation))
    });
    QuestionView { text: question.text.clone(), choices: choices.collect() }
}

/// The index of the choice whose value equals that of the question's `answer` expression.
fn right_choice(question: &Prediction, observer: &Observer<'_>) -> Result<usize, Message> {
    let value = question
        .answer
        .evaluate(observer)
        .ok_or_else(|| message!("narration-no-answer"))?;
    let index = question.choices.iter().position(|choice| choice.value == value);
    index.ok_or_else(|| message!("narration-answer-not-a-choice", value = value.to_string()))
}
