//! The end of `steplog run`'s report on a lesson: the values of its counters, and the text of its last narration step.
//! A *counter* is a value that the lesson shows beside its views, such as the number of lost records.

use super::diagnostics::{FinishedRun, StopReason};
use crate::presentation::commands::explanation::Explanation;
use crate::presentation::view::scene::{CounterView, ReadingValue, SceneOptions};
use crate::simulator::experiment::{RunMode, Variant};
use crate::simulator::script::Measures;

#[derive(Debug, Default)]
pub(super) struct LessonConclusion {
    /// Each counter as `label: value`.
    pub counters: Vec<String>,
    pub last_step: Option<String>,
}

impl LessonConclusion {
    /// The conclusion is empty if the run was stopped before its programs ended. `seed` is the value of `--seed`.
    pub(super) fn of(run: &FinishedRun<'_>, seed: Option<u64>) -> LessonConclusion {
        if run.stop_reason != StopReason::ProgramsEnded {
            return LessonConclusion::default();
        }
        match run.report.place {
            RunMode::Page | RunMode::Run => LessonConclusion::of_simulated_run(run.variant, seed),
            RunMode::Real | RunMode::Bootstrap => LessonConclusion::of_real_run(run.variant, run.measures),
        }
    }

    /// Plays the lesson a second time, because the narration needs the run's events, which `steplog run` does not keep.
    fn of_simulated_run(variant: &Variant, seed: Option<u64>) -> LessonConclusion {
        let presentation = &variant.presentation;
        if presentation.steps.is_empty() && presentation.counters.is_empty() {
            return LessonConclusion::default();
        }

        // Only the counters are read, so the smallest scene suffices.
        let options = SceneOptions::new(1, 1);
        let Ok(Explanation { steps, end, .. }) = Explanation::play(variant, seed, &options) else {
            return LessonConclusion::default();
        };

        let reached_last_step = steps.len() == presentation.steps.len();
        let last = if reached_last_step { steps.last() } else { None };
        // The counters are read at the last step. If the run has not reached one, they are read at its end.
        let scene = last.map_or(&end, |(_, scene)| scene);
        LessonConclusion {
            counters: scene.counters.iter().map(format_counter).collect(),
            last_step: last.map(|(step, _)| without_markup(&step.text.en)),
        }
    }

    /// A run on a real cluster has only the counters that its clients can measure. The narration and the other counters
    /// read the state of the nodes, which only the simulator exposes.
    fn of_real_run(variant: &Variant, measures: &Measures) -> LessonConclusion {
        let counters = variant.presentation.counters.iter().filter_map(|counter| {
            let expression = &counter.is;
            Some(format!("{}: {}", counter.label.en, expression.value(measures)?))
        });
        LessonConclusion { counters: counters.collect(), last_step: None }
    }
}

fn format_counter(CounterView { label, value, .. }: &CounterView) -> String {
    match value {
        Some(ReadingValue::Number(number)) => format!("{}: {number}", label.en),
        Some(ReadingValue::Text(text)) => format!("{}: {text}", label.en),
        None => format!("{}: –", label.en),
    }
}

/// Removes `**` and backticks from narration, and resolves its backslash escapes.
fn without_markup(text: &str) -> String {
    let mut plain = String::new();
    let mut characters = text.chars().peekable();
    while let Some(c) = characters.next() {
        match c {
            '\\' => {
                let escaped = characters.next_if(|next| matches!(next, '\\' | '*' | '`'));
                plain.push(escaped.unwrap_or(c));
            }
            '*' if characters.next_if_eq(&'*').is_some() => {}
            '`' => {}
            _ => plain.push(c),
        }
    }
    plain
}
