//! The end of `steplog run`'s report on a lesson: the values of its counters, and the text of its last narration step.
//! A *counter* is a value that the lesson shows beside its views, such as the number of lost records.

use crate::presentation::commands::explanation::Explanation;
use crate::presentation::view::scene::{CounterView, ReadingValue, SceneOptions};
use crate::simulator::experiment::Variant;
use crate::simulator::script::Measures;

#[derive(Debug, Default)]
pub(crate) struct LessonConclusion {
    /// Each counter as `label: value`.
    pub counters: Vec<String>,
    pub last_step: Option<String>,
}

impl LessonConclusion {
    /// The conclusion of a simulated run. It plays the lesson a second time, as the page does, because the narration
    /// needs the run's events, which `steplog run` does not keep.
    pub(crate) fn simulated(variant: &Variant, seed: Option<u64>) -> LessonConclusion {
        let presentation = &variant.presentation;
        if presentation.steps.is_empty() && presentation.counters.is_empty() {
            return LessonConclusion::default();
        }

        // Only the counters are read, so the smallest scene suffices.
        let options = SceneOptions::new(1, 1);
        let Ok(Explanation { steps, end, .. }) = Explanation::with_seed(variant, seed, &options) else {
            return LessonConclusion::default();
        };

        let reached_last_step = steps.len() == presentation.steps.len();
        let last = if reached_last_step { steps.last() } else { None };
        // The counters are read at the last step. If the run has not reached one, they are read at its end.
        let counters = &last.map_or(&end, |(_, scene)| scene).counters;
        LessonConclusion {
            counters: counters.iter().map(counter).collect(),
            last_step: last.map(|(step, _)| without_markup(&step.text.en)),
        }
    }

    /// The conclusion of a run in real time, which has only the counters that its clients can measure. A counter's `is`
    /// is its expression. Narration and the other counters read the state of the nodes.
    pub(crate) fn measured(variant: &Variant, measures: &Measures) -> LessonConclusion {
        let counters = variant.presentation.counters.iter();
        let counters =
            counters.filter_map(|counter| Some(format!("{}: {}", counter.label.en, counter.is.value(measures)?)));
        LessonConclusion { counters: counters.collect(), last_step: None }
    }
}

fn counter(CounterView { label, value, .. }: &CounterView) -> String {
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
