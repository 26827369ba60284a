//! An expression's value as text, for narration and for counters.

use crate::basics::message::{Language, Message, message};
use crate::simulator::experiment::{Presentation, Text};
use crate::simulator::script::expression::{Expr, GroupObservation, Observation, Value};

/// A longer list is written as its first and last item.
const LIST_ITEMS_MAX: usize = 7;

/// The value of `expression` with the lesson's labels in place of client names. Only a group's list of members is
/// labelled, so this returns `None` for any other expression, and if no member has a label.
pub(super) fn with_labels(expression: &Expr, value: &Value, presentation: &Presentation) -> Option<Text> {
    let names = match value {
        Value::Texts(names) => names.as_slice(),
        Value::Text(name) => std::slice::from_ref(name),
        _ => return None,
    };

    let has_label = names.iter().any(|name| presentation.label(name).is_some());
    if !has_label || !expression.calls(&[Observation::Group(GroupObservation::Members)]) {
        return None;
    }

    let format = |language: Language| {
        let label = |name: &String| {
            presentation
                .label(name)
                .map_or(name.as_str(), |label| language.of(label))
                .to_owned()
        };
        format_value(&Value::Texts(names.iter().map(label).collect()))
    };
    Some(Text { en: format(Language::English).en, zh: format(Language::Chinese).zh })
}

/// A value as it reads in a sentence.
pub(super) fn format_value(value: &Value) -> Text {
    let items = match value {
        Value::List(numbers) => numbers.iter().map(i64::to_string).collect(),
        Value::Texts(texts) => texts.clone(),
        other => vec![other.to_string()],
    };

    let message = match items.as_slice() {
        [] => message!("narration-empty-list"),
        [first, .., last] if items.len() > LIST_ITEMS_MAX => Message::verbatim(format!("{first} … {last}")),
        items => Message::list(items.iter().map(Message::verbatim).collect()),
    };
    Text { en: message.text(Language::English), zh: message.text(Language::Chinese) }
}
