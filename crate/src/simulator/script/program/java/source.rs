//! Java source text: literals, comments, indentation and line wrapping.
//!
//! A script is translated into two texts: the complete program, and the shorter *listing* that the page shows. Both are
//! made from one list of [`Line`]s.

use crate::simulator::script::syntax::is_word;

const COLUMNS: usize = 80;

/// The first column at which a line may be broken. An earlier break would leave too little on the first line.
const BREAK_COLUMN_MIN: usize = 28;

/// A line is not broken after these commas, so that type arguments and a lambda's parameters stay together.
const UNBROKEN: [&str; 4] = ["<String, ", "<TopicPartition, ", "(metadata, ", "(offsets, "];

/// One line of Java. [`layout`] indents it.
#[derive(Default)]
pub(super) struct Line {
    pub text: String,
    /// The index of the program's line that this one belongs to.
    pub of: Option<u32>,
    /// Whether the listing has this line. The complete program has every line.
    pub shown: bool,
    /// The line only prepares for its statement, so another line is highlighted if there is one.
    pub is_preamble: bool,
}

/// A Java string literal.
pub(crate) fn string(text: &str) -> String {
    let mut literal = String::from('"');
    for c in text.chars() {
        match c {
            '"' | '\\' => literal.extend(['\\', c]),
            // Octal, because javac turns a Unicode escape into a line break before it reads the literal.
            _ if c.is_control() => literal += &format!("\\{:03o}", c as u32),
            _ => literal.push(c),
        }
    }
    literal + "\""
}

pub(super) fn number(value: i64) -> String {
    if i32::try_from(value).is_ok() { value.to_string() } else { format!("{value}L") }
}

/// A line comment. Backslashes are doubled, because javac reads Unicode escapes in comments too.
pub(super) fn comment(text: &str) -> String {
    format!("// {}", text.replace('\\', "\\\\").replace(char::is_control, " ").trim())
}

/// The ASCII letters and digits of a name: `by-hand` becomes `ByHand`.
pub(super) fn pascal_case(name: &str) -> String {
    let mut joined = String::new();
    for part in name.split(|c: char| !c.is_ascii_alphanumeric()) {
        let mut letters = part.chars();
        joined.extend(letters.next().map(|first| first.to_ascii_uppercase()));
        joined.extend(letters);
    }
    joined.trim_start_matches(|c: char| c.is_ascii_digit()).to_string()
}

/// A variable's name at a depth of nesting: `i`, `i2`, `i3`. Java does not let a local variable hide another one.
pub(super) fn nested(name: &str, depth: usize) -> String {
    if depth > 1 { format!("{name}{depth}") } else { name.to_string() }
}

pub(super) fn list(items: &mut dyn Iterator<Item = String>) -> String {
    items.collect::<Vec<_>>().join(", ")
}

pub(super) fn partition(topic: &str, partition: i32) -> String {
    format!("new TopicPartition({}, {partition})", string(topic))
}

/// The line without its comment, and with `"` in place of each byte that is in a string literal or is not ASCII. So a
/// search for punctuation finds only code, and byte positions stay valid for the original line.
///
/// For example, `f("a, b"); // c` becomes `f(""""""); `.
fn masked_code(line: &str) -> String {
    let mut code = String::new();
    let mut is_in_string = false;
    // Whether the previous byte is a backslash that escapes this one.
    let mut is_escaped = false;
    for byte in line.bytes() {
        if byte == b'"' && !is_escaped {
            is_in_string = !is_in_string;
        }
        is_escaped = is_in_string && byte == b'\\' && !is_escaped;
        code.push(if is_in_string || !byte.is_ascii() { '"' } else { char::from(byte) });
    }
    code.truncate(code.find("//").unwrap_or(code.len()));
    code
}

/// Adds the identifiers that `text` uses.
pub(super) fn collect_identifiers(text: &str, found: &mut Vec<String>) {
    for line in text.lines() {
        for word in masked_code(line).split(|c| !is_word(c)) {
            if !found.iter().any(|known| known == word) {
                found.push(word.to_string());
            }
        }
    }
}

/// Indents the lines by their braces and wraps the long ones.
pub(super) fn layout(lines: &mut dyn Iterator<Item = &Line>) -> Vec<Line> {
    let mut laid_out = Vec::new();
    let mut depth = 0_usize;
    for line in lines {
        if line.text.starts_with('}') {
            depth = depth.saturating_sub(1);
        }

        let indent = "    ".repeat(depth);
        let mut text = format!("{indent}{}", line.text);
        while let Some((first, rest)) = break_position(&text).and_then(|at| text.split_at_checked(at)) {
            laid_out.push(Line { text: first.trim_end().to_string(), ..*line });
            text = format!("{indent}        {}", rest.trim_start());
        }
        laid_out.push(Line { text: text.trim_end().to_string(), ..*line });

        if masked_code(&line.text).ends_with('{') {
            depth += 1;
        }
    }
    laid_out
}

/// Where to break a line, or `None` if it fits or cannot be broken.
///
/// Each possible position has a cost: its [`break_penalty`], plus 2 for each pair of parentheses around it. The
/// cheapest position within [`COLUMNS`] wins, and among equals the last. If there is none, the first position past that
/// width is taken.
fn break_position(line: &str) -> Option<usize> {
    let code = masked_code(line);
    if code.len() <= COLUMNS {
        return None;
    }

    // The first line must keep at least one character after its indentation.
    let indent = code.len() - code.trim_start().len();
    let earliest_break = BREAK_COLUMN_MIN.max(indent + 1);
    let mut open_parentheses = 0;
    let mut best_position = None;
    let mut least_cost = i32::MAX;
    for position in 0..code.len() {
        if position > COLUMNS && best_position.is_some() {
            break;
        }

        let (before, after) = code.split_at_checked(position)?;
        if before.ends_with('(') {
            open_parentheses += 1;
        } else if before.ends_with(')') {
            open_parentheses -= 1;
        }

        let Some(penalty) = break_penalty(before, after, open_parentheses) else { continue };
        let cost = 2 * open_parentheses + penalty;
        if position >= earliest_break && cost <= least_cost {
            best_position = Some(position);
            least_cost = cost;
        }
    }
    best_position
}

/// How bad a line break between `before` and `after` looks, from 0 for the best. `None` if none is allowed there.
fn break_penalty(before: &str, after: &str, open_parentheses: i32) -> Option<i32> {
    let follows_comma = before.ends_with(", ") && !UNBROKEN.iter().any(|start| before.ends_with(start));
    // As in `if (…) statement`.
    let follows_head = open_parentheses == 0 && before.ends_with(") ") && after != "{";

    match after.as_bytes() {
        // Before `&&` or `||`.
        [b'&' | b'|', b'&' | b'|', ..] => Some(0),
        _ if follows_comma || follows_head || after.starts_with("implements ") => Some(0),
        // Before a `+`, or a part of `? :`.
        [b'+' | b'?' | b':', b' ', ..] if before.ends_with(' ') => Some(1),
        // Between the calls of a chain.
        [b'.', ..] if before.ends_with(')') && !before.ends_with("getClass()") => Some(1),
        // Before the first argument of a call.
        [next, ..] if before.ends_with('(') && *next != b')' => Some(3),
        _ => None,
    }
}
