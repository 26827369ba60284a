//! Fills the placeholders in the text of a lesson's step with values from the run. For example, "Broker {leader(t-0)}
//! leads" becomes "Broker 2 leads".

use crate::basics::message::{Language, Message, message};
use crate::presentation::history::observer::Observer;
use crate::presentation::view::format::{format_member_labels, format_value};
use crate::simulator::experiment::{Fragment, Presentation, Text};
use crate::simulator::script::expression::{Expr, Value};

/// Joins the `fragments` of a step's text in one language. A placeholder without a value is shown as `?`, and is added
/// to `problems`, the mistakes that are reported to the lesson's author.
pub(super) fn fill_placeholders(
    fragments: &[Fragment],
    language: Language,
    observer: &Observer<'_>,
    presentation: &Presentation,
    problems: &mut Vec<Message>,
) -> String {
    let language_code = match language {
        Language::English => "en",
        Language::Chinese => "zh",
    };

    let mut text = String::new();
    let mut placeholder_number = 0_usize;
    for fragment in fragments {
        match fragment {
            Fragment::Text(literal) => text.push_str(literal),
            Fragment::Value(expression) => {
                placeholder_number += 1;
                if let Some(value) = expression.evaluate(observer) {
                    push_escaped(&mut text, language.of(&value_text(expression, &value, presentation)));
                } else {
                    text.push('?');
                    problems.push(message!(
                        "narration-empty-placeholder",
                        number = placeholder_number,
                        language = language_code
                    ));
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

/// The value of `expression` as it reads in a sentence, with the lesson's labels for the members of a group.
pub(super) fn value_text(expression: &Expr, value: &Value, presentation: &Presentation) -> Text {
    format_member_labels(expression, value, presentation).unwrap_or_else(|| format_value(value))
}
