//! The multiple-choice question with which a lesson asks the user to predict its result.
//!
//! The lesson does not state the correct choice. It gives an `answer` expression, such as `count(lost)`, which is
//! evaluated at the last step. So the correct choice follows the run, even after the user has changed a setting.

use serde::Serialize;

use super::text::value_text;
use crate::basics::message::{Message, message};
use crate::presentation::history::observer::Observer;
use crate::simulator::experiment::{Prediction, Presentation, Text};

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct QuestionView {
    pub text: Text,
    pub choices: Vec<Text>,
}

/// A choice without a label is shown as its value.
pub(super) fn question_view(question: &Prediction, presentation: &Presentation) -> QuestionView {
    let choices = question.choices.iter();
    let choices = choices.map(|choice| {
        choice
            .label
            .clone()
            .unwrap_or_else(|| value_text(&question.answer, &choice.value, presentation))
    });
    QuestionView { text: question.text.clone(), choices: choices.collect() }
}

/// The index of the choice whose value equals that of the question's `answer` expression.
pub(super) fn correct_choice(question: &Prediction, observer: &Observer<'_>) -> Result<usize, Message> {
    let value = question
        .answer
        .evaluate(observer)
        .ok_or_else(|| message!("narration-no-answer"))?;
    let index = question.choices.iter().position(|choice| choice.value == value);
    index.ok_or_else(|| message!("narration-answer-not-a-choice", value = value.to_string()))
}
