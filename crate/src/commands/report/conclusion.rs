//! How a lesson ends: its counters and the text of its last step.

use crate::commands::explanation::Explanation;
use crate::experiment::Variant;
use crate::script::Measures;
use crate::view::scene::{Reading, ReadingValue, SceneOptions};

#[derive(Debug, Default)]
pub struct Conclusion {
    /// As `label: value`.
    pub counters: Vec<String>,
    pub last_step: Option<String>,
}

impl Conclusion {
    /// Plays the lesson as the page does, which needs the events that `steplog run` does not keep.
    pub fn simulated(variant: &Variant, seed: Option<u64>) -> Conclusion {
        let presentation = &variant.presentation;
        if presentation.steps.is_empty() && presentation.counters.is_empty() {
            return Conclusion::default();
        }
        let Ok(Explanation { steps, end, .. }) = Explanation::with_seed(variant, seed, &SceneOptions::new(1, 1)) else {
            return Conclusion::default();
        };
        let last = steps.last().filter(|_| steps.len() == presentation.steps.len());
        let counters = &last.map_or(&end, |(_, scene)| scene).counters;
        Conclusion {
            counters: counters.iter().map(counter).collect(),
            last_step: last.map(|(step, _)| without_markup(&step.text.en)),
        }
    }

    /// Narration and most counters read the state of the nodes. A run in real time has only what its clients measured.
    pub fn measured(variant: &Variant, measures: &Measures) -> Conclusion {
        let counters = variant.presentation.counters.iter();
        let counters =
            counters.filter_map(|counter| Some(format!("{}: {}", counter.label.en, counter.is.value(measures)?)));
        Conclusion { counters: counters.collect(), last_step: None }
    }
}

fn counter(Reading { label, value, .. }: &Reading) -> String {
    match value {
        Some(ReadingValue::Number(number)) => format!("{}: {number}", label.en),
        Some(ReadingValue::Text(text)) => format!("{}: {text}", label.en),
        None => format!("{}: –", label.en),
    }
}

fn without_markup(text: &str) -> String {
    let mut plain = String::new();
    let mut characters = text.chars().peekable();
    while let Some(c) = characters.next() {
        match c {
            '\\' => plain.push(
                characters
                    .next_if(|next| matches!(next, '\\' | '*' | '`'))
                    .unwrap_or(c),
            ),
            '*' if characters.next_if_eq(&'*').is_some() => {}
            '`' => {}
            _ => plain.push(c),
        }
    }
    plain
}
