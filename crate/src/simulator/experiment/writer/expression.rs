//! Writes expressions, names, strings and durations as text that the script parsers can read back.

use crate::protocol::node::Duration;
use crate::simulator::script::expression::{
    AnswerField, BatchField, Expr, FUNCTIONS, Ids, Operator, SendState, Texts, Value,
};
use crate::simulator::script::syntax::is_name;

/// Writes a string literal. A text with special characters goes in backticks, with escapes, so that a `{` in it does
/// not begin a placeholder.
pub(crate) fn quoted(text: &str) -> String {
    if !text.contains(['"', '\\', '{', '\n', '\r']) {
        return format!("\"{text}\"");
    }

    let mut quoted = String::from('`');
    for c in text.chars() {
        match c {
            '`' | '\\' | '{' => quoted.extend(['\\', c]),
            '\n' => quoted += "\\n",
            '\r' => quoted += "\\r",
            c => quoted.push(c),
        }
    }
    quoted + "`"
}

/// A name or a value, in quotes only if it needs them.
pub(crate) fn word(text: &str) -> String {
    // Without quotes, these could be read as keywords. Only the prefix is tested, so `nodes` is quoted too.
    let begins_with_keyword = ["null", "partition", "timestamp", "header", "node"]
        .iter()
        .any(|keyword| text.starts_with(keyword));
    if text.is_empty() || begins_with_keyword || !text.chars().all(is_name) { quoted(text) } else { text.to_owned() }
}

pub(crate) fn duration(duration: Duration) -> String {
    match duration.0 {
        us if us.is_multiple_of(1_000_000) => format!("{} s", us / 1_000_000),
        us if us.is_multiple_of(1_000) => format!("{} ms", us / 1_000),
        us => format!("{}.{} ms", us / 1_000, format!("{:03}", us % 1_000).trim_end_matches('0')),
    }
}

/// Writes a value. `quote` writes a string, as TOML or as an expression needs it.
pub(super) fn literal(value: &Value, quote: fn(&str) -> String) -> String {
    match value {
        Value::Int(number) => number.to_string(),
        Value::Bool(truth) => truth.to_string(),
        Value::Text(text) => quote(text),
        Value::List(numbers) => super::list(numbers),
        Value::Texts(texts) => super::list(texts.iter().map(|text| quote(text))),
    }
}

fn name_in<T: PartialEq>(table: &[(&'static str, T)], wanted: &T) -> &'static str {
    table
        .iter()
        .find(|(_, known)| known == wanted)
        .map_or("", |(name, _)| name)
}

/// How tightly an operator binds. A later variant binds tighter.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
enum Precedence {
    Or,
    And,
    Not,
    Comparison,
    Sum,
    Product,
    /// An expression without an operator.
    Atom,
}

/// An operator's spelling and precedence.
fn operator(operator: Operator) -> (&'static str, Precedence) {
    match operator {
        Operator::Or => ("or", Precedence::Or),
        Operator::And => ("and", Precedence::And),
        Operator::Equal => ("==", Precedence::Comparison),
        Operator::NotEqual => ("!=", Precedence::Comparison),
        Operator::Less => ("<", Precedence::Comparison),
        Operator::LessOrEqual => ("<=", Precedence::Comparison),
        Operator::Greater => (">", Precedence::Comparison),
        Operator::GreaterOrEqual => (">=", Precedence::Comparison),
        Operator::Add => ("+", Precedence::Sum),
        Operator::Subtract => ("-", Precedence::Sum),
        Operator::Multiply => ("*", Precedence::Product),
        Operator::DivideDown => ("//", Precedence::Product),
    }
}

fn precedence_of(expr: &Expr) -> Precedence {
    match expr {
        Expr::Not(_) => Precedence::Not,
        Expr::Binary(binary, ..) => {
            let (_, precedence) = operator(*binary);
            precedence
        }
        _ => Precedence::Atom,
    }
}

fn operand(expr: &Expr, needs_parentheses: bool) -> String {
    if needs_parentheses { format!("({})", expression(expr)) } else { expression(expr) }
}

/// Writes an expression of a fact or a fault.
///
/// Facts and faults cannot read the cluster, the simulator or a record. The kinds of expression that do are therefore
/// not supported, and give an empty string.
pub(crate) fn expression(expr: &Expr) -> String {
    let of_topic = |topic: &Option<String>| match topic {
        Some(topic) => format!("({})", quoted(topic)),
        None => String::new(),
    };

    match expr {
        Expr::Value(value) => literal(value, quoted),
        Expr::Ids(ids) => name_in(&Ids::ALL, ids).to_owned(),
        Expr::Texts(texts) => name_in(&Texts::ALL, texts).to_owned(),
        Expr::Batch(field, topic) => format!("batch.{}{}", name_in(&BatchField::ALL, field), of_topic(topic)),
        Expr::Codecs(topic) => format!("batch.codec{}", of_topic(topic)),
        Expr::Answers(name, field) => format!("{name}.{}", name_in(&AnswerField::ALL, field)),
        Expr::Counter(name) => name.clone(),
        Expr::Kept(name, field) => format!("{name}.{}", field.name()),
        Expr::Rows(table) => format!("rows({table})"),
        Expr::Keys(table) => format!("keys({table})"),
        Expr::Fate(fate, client, n) => format!("{}({}, {n})", name_in(&SendState::ALL, fate), word(client)),
        Expr::Reached(label) => format!("reached({label})"),
        Expr::ReachedAt(label) => format!("reached_at({label})"),
        Expr::DeadAt(node) => format!("dead_at({})", expression(node)),
        Expr::ServingAt(node) => format!("serving_at({})", expression(node)),
        // The file numbers faults from 1.
        Expr::FaultAt(index) => format!("fault_at({})", index + 1),
        Expr::Ended(client) => format!("ended({})", word(client)),
        Expr::Said(ids, text) => format!("said({}, {})", expression(ids), quoted(text)),
        Expr::By(ids, client) => format!("by({}, {})", expression(ids), word(client)),
        Expr::Call(function, arguments) => {
            let name = FUNCTIONS
                .iter()
                .find(|(_, known, ..)| known == function)
                .map_or("", |(name, ..)| *name);
            format!("{name}({})", arguments.iter().map(expression).collect::<Vec<_>>().join(", "))
        }
        Expr::Not(negated) => format!("not {}", operand(negated, precedence_of(negated) < Precedence::Not)),
        Expr::Binary(binary, left, right) => {
            let (spelling, precedence) = operator(*binary);
            let left = operand(left, precedence_of(left) < precedence);
            // Operators associate to the left, so a right operand of equal precedence needs parentheses: `a - (b - c)`.
            let right = operand(right, precedence_of(right) <= precedence);
            format!("{left} {spelling} {right}")
        }
        Expr::Asked(..) | Expr::Observed(..) | Expr::Record(_) | Expr::Null | Expr::Joined(_) => String::new(),
    }
}
