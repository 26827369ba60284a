//! Formats the value of a lesson's expression in English and Chinese, for a step's text or a counter.

use crate::basics::message::{Language, Message, message};
use crate::simulator::experiment::{Presentation, Text};
use crate::simulator::script::expression::{Expr, GroupObservation, Observation, Value};

/// A longer list is written as its first and last item.
const LIST_ITEMS_MAX: usize = 7;

/// Formats the result of `members(group)` with each client's name replaced by the label that the lesson gives it.
/// Returns `None` for any other expression, and if no member has a label.
pub(super) fn format_member_labels(expression: &Expr, value: &Value, presentation: &Presentation) -> Option<Text> {
    let names = match value {
        Value::Texts(names) => names.as_slice(),
        Value::Text(name) => std::slice::from_ref(name),
        _ => return None,
    };

    let has_label = names.iter().any(|name| presentation.label(name).is_some());
    if !has_label || !expression.calls(&[Observation::Group(GroupObservation::Members)]) {
        return None;
    }

    let text_in = |language: Language| {
        let label_or_name = |name: &String| match presentation.label(name) {
            Some(label) => language.of(label).to_owned(),
            None => name.clone(),
        };
        let labels = Value::Texts(names.iter().map(label_or_name).collect());
        value_message(&labels).text(language)
    };
    Some(Text { en: text_in(Language::English), zh: text_in(Language::Chinese) })
}

/// A value as it reads in a sentence.
pub(super) fn format_value(value: &Value) -> Text {
    let message = value_message(value);
    Text { en: message.text(Language::English), zh: message.text(Language::Chinese) }
}

fn value_message(value: &Value) -> Message {
    let items = match value {
        Value::List(numbers) => numbers.iter().map(i64::to_string).collect(),
        Value::Texts(texts) => texts.clone(),
        other => vec![other.to_string()],
    };

    match items.as_slice() {
        [] => message!("narration-empty-list"),
        [first, .., last] if items.len() > LIST_ITEMS_MAX => Message::verbatim(format!("{first} … {last}")),
        items => Message::list(items.iter().map(Message::verbatim).collect()),
    }
}
