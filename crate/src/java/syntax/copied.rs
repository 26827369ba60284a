//! Repairs what copying from a web page does to a listing. Literals and comments stay as they are.

use super::lexer::{Ignored, closing, split};
use crate::basics::pasted::{ENTITIES, half_width, is_dash};

/// The label "copy code", which some sites join to the code itself.
const JOINED_LABEL: &str = "复制代码";
/// The labels of the copy buttons that sites put beside a listing.
const LABELS: [&str; 6] = [JOINED_LABEL, "代码解读", "一键复制", "复制", "Copy code", "Copy"];
/// Each opening quote, with those that can close it.
const QUOTES: [(&str, &[&str]); 7] = [
    ("“", &["”", "“", "\""]),
    ("”", &["”", "“", "\""]),
    ("&quot;", &["&quot;"]),
    ("&#34;", &["&#34;"]),
    ("\"\"\"", &["\"\"\""]),
    ("\"", &["\""]),
    ("'", &["'"]),
];

/// A string or character literal at the start of a text.
struct Literal<'a> {
    /// The plain quote, which takes the place of a typographic one or an entity.
    quote: &'a str,
    content: &'a str,
    /// False if the literal ends with its line or with the text, and not with a quote.
    is_closed: bool,
    /// The text after the literal.
    after: &'a str,
}

/// Replaces what our lexer ignores but javac rejects: `...` becomes a comment, and unusual spaces become plain ones.
pub(in crate::java) fn for_javac(text: &str) -> String {
    let mut plain = text.to_owned();
    let mut ignored = Vec::new();
    // After a syntax error, what was ignored before it is still replaced.
    let first_line = 1;
    split(text, first_line, &mut ignored).ok();
    // The last range comes first, so that the offsets of the others stay valid.
    for Ignored { bytes, is_ellipsis, .. } in ignored.into_iter().rev() {
        let spaces = " ".repeat(text[bytes.clone()].chars().count());
        plain.replace_range(bytes, if is_ellipsis { "/* ... */" } else { &spaces });
    }
    plain
}

/// Removes line numbers, Markdown fences and the labels of copy buttons, and replaces HTML entities and lookalike
/// characters. Returns `None` if the listing has none of these.
pub(in crate::java) fn repaired(text: &str) -> Option<String> {
    let mut all_lines: Vec<&str> = text.split('\n').collect();
    let first = all_lines.iter().position(|line| !is_page_decoration(line))?;
    let last = all_lines.iter().rposition(|line| !is_page_decoration(line))?;

    let lines = &mut all_lines[first..=last];
    lines[0] = without_label(lines[0]).unwrap_or(lines[0]);
    let code = without_line_numbers(lines).unwrap_or_else(|| lines.join("\n"));
    let fixed = with_ascii(&code);
    if fixed.trim() == text.trim() { None } else { Some(fixed) }
}

/// Whether a line before or after the code is a fence, a label, or from a column of line numbers.
fn is_page_decoration(line: &str) -> bool {
    let line = line.trim();
    let is_fence = line.starts_with("```") || line.starts_with("~~~");
    let is_label = line.eq_ignore_ascii_case("java") || LABELS.contains(&line.trim_start_matches("java").trim());
    // A line number is `12` or `12.`. A line of dots alone is not one: it stands for omitted code.
    let is_number_or_blank = line.trim_end_matches('.').chars().all(|c| c.is_ascii_digit()) && !line.starts_with('.');
    is_fence || is_label || is_number_or_blank
}

/// The first line without the language and the label that some sites join to it, as in `java复制代码int x;`.
fn without_label(code: &str) -> Option<&str> {
    code.trim_start_matches(|c: char| c.is_ascii_alphabetic() || c == ' ')
        .strip_prefix(JOINED_LABEL)
}

/// The code without its line numbers, if each line that is not blank begins with a number and these increase.
fn without_line_numbers(lines: &[&str]) -> Option<String> {
    let mut code = Vec::new();
    let mut previous_number = None;
    for line in lines
        .iter()
        .map(|line| line.trim_start())
        .filter(|line| !line.is_empty())
    {
        let after_number = line.trim_start_matches(|c: char| c.is_ascii_digit());
        let number = line[..line.len() - after_number.len()].parse::<u16>().ok()?;
        if previous_number.is_some_and(|previous| number <= previous) {
            return None;
        }
        previous_number = Some(number);

        // A separator may follow the number, and then one space. Any further spaces are the code's indentation.
        let after_separator = after_number
            .strip_prefix(" |")
            .or_else(|| after_number.strip_prefix(['.', ':', '|', '、']))
            .unwrap_or(after_number);
        code.push(after_separator.strip_prefix([' ', '\t']).unwrap_or(after_separator));
    }
    Some(code.join("\n"))
}

/// Replaces entities and lookalike characters by ASCII, and removes [`JOINED_LABEL`]. Comments and the contents of
/// literals stay as they are.
fn with_ascii(mut rest: &str) -> String {
    let mut fixed = String::new();
    while let Some(first) = rest.chars().next() {
        if let Some(length) = comment_length(rest) {
            fixed.push_str(&rest[..length]);
            rest = &rest[length..];
        } else if let Some(Literal { quote, content, is_closed, after }) = literal(rest) {
            fixed.push_str(quote);
            fixed.push_str(content);
            if is_closed {
                fixed.push_str(quote);
            }
            rest = after;
        } else if let Some((entity, meaning)) = ENTITIES.into_iter().find(|(entity, _)| rest.starts_with(entity)) {
            fixed.push_str(meaning);
            rest = &rest[entity.len()..];
        } else if let Some(after) = rest.strip_prefix(JOINED_LABEL) {
            rest = after;
        } else {
            fixed.push(if is_dash(first) { '-' } else { half_width(first) });
            rest = &rest[first.len_utf8()..];
        }
    }
    fixed
}

/// The length of the comment with which `text` begins. An unclosed comment ends with the text.
fn comment_length(text: &str) -> Option<usize> {
    let (open, close) = [("//", "\n"), ("/*", "*/")]
        .into_iter()
        .find(|(open, _)| text.starts_with(open))?;
    Some(match text[open.len()..].find(close) {
        Some(content_length) => open.len() + content_length + close.len(),
        None => text.len(),
    })
}

/// The string or character literal with which `text` begins.
fn literal(text: &str) -> Option<Literal<'_>> {
    let (open, closers) = QUOTES.into_iter().find(|(open, _)| text.starts_with(open))?;
    let is_plain = open.starts_with(['"', '\'']);
    let quote = if is_plain { open } else { "\"" };

    // Only a text block continues past the end of its line.
    let is_text_block = open == "\"\"\"";
    let ends = if is_text_block { closers.to_vec() } else { [closers, &["\n"]].concat() };
    let after_open = &text[open.len()..];
    let content_length = closing(after_open, &ends).unwrap_or(after_open.len());
    let (content, after_content) = after_open.split_at(content_length);

    let after_close = closers.iter().find_map(|close| after_content.strip_prefix(close));
    Some(Literal { quote, content, is_closed: after_close.is_some(), after: after_close.unwrap_or(after_content) })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_page_adds_is_removed() {
        for copied in [
            "java复制代码1 f(\"a\");\n2   g(x < 1);",
            "```java\nf(\"a\");\n  g(x < 1);\n```\n",
            " 9 f(\"a\");\n10   g(x < 1);",
            "1\n2\nf(&quot;a&quot;);\n  g(x &lt; 1);\n复制代码",
            "java复制代码f（“a”）；\n  g(x < 1);复制代码\n12",
        ] {
            assert_eq!(repaired(copied).as_deref(), Some("f(\"a\");\n  g(x < 1);"), "{copied}");
        }
    }

    #[test]
    fn literals_and_comments_stay() {
        let code = "f(\"“&lt;”\u{a0}复制代码\\\"，\", '；', \"\"\"\n```\n1 （\"\"\"); // “a”\n/* ； */";
        assert_eq!(repaired(code), None);
        assert_eq!(for_javac(code), code);
        assert_eq!(repaired("f(“你好，世界”);").as_deref(), Some("f(\"你好，世界\");"));
    }
}
