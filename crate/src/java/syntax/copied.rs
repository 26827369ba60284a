//! Repairs what copying from a web page does to a listing. Literals and comments stay as they are.

use super::lexer::{Ignored, closing, split};
use crate::pasted::{ENTITIES, half_width, is_dash};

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

/// Replaces what our lexer ignores but javac rejects: `...` becomes a comment, and unusual spaces become plain ones.
pub(in crate::java) fn for_javac(text: &str) -> String {
    let mut plain = text.to_owned();
    let mut ignored = Vec::new();
    // After a syntax error, what was ignored before it is still replaced.
    split(text, 1, &mut ignored).ok();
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
    let mut lines: Vec<&str> = text.split('\n').collect();
    let first = lines.iter().position(|line| !is_page_decoration(line))?;
    let last = lines.iter().rposition(|line| !is_page_decoration(line))?;
    lines.truncate(last + 1);

    let lines = &mut lines[first..];
    lines[0] = without_label(lines[0]).unwrap_or(lines[0]);
    let code = without_line_numbers(lines).unwrap_or_else(|| lines.join("\n"));
    let fixed = with_ascii(&code);
    (fixed.trim() != text.trim()).then_some(fixed)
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
    let mut last = None;
    for line in lines
        .iter()
        .map(|line| line.trim_start())
        .filter(|line| !line.is_empty())
    {
        let rest = line.trim_start_matches(|c: char| c.is_ascii_digit());
        let number = line[..line.len() - rest.len()].parse::<u16>().ok()?;
        if last.is_some_and(|last| number <= last) {
            return None;
        }
        last = Some(number);

        let rest = rest
            .strip_prefix(" |")
            .or_else(|| rest.strip_prefix(['.', ':', '|', '、']))
            .unwrap_or(rest);
        code.push(rest.strip_prefix([' ', '\t']).unwrap_or(rest));
    }
    Some(code.join("\n"))
}

/// Replaces entities and lookalike characters by ASCII, outside comments and the contents of literals.
fn with_ascii(mut rest: &str) -> String {
    let mut fixed = String::new();
    while let Some(first) = rest.chars().next() {
        let comment = [("//", "\n"), ("/*", "*/")]
            .into_iter()
            .find(|(open, _)| rest.starts_with(open));
        if let Some((_, close)) = comment {
            let end = rest[2..].find(close).map_or(rest.len(), |at| 2 + at + close.len());
            fixed.push_str(&rest[..end]);
            rest = &rest[end..];
        } else if let Some((parts, after)) = literal(rest) {
            fixed.extend(parts);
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

/// Splits off the string or character literal with which `text` begins, and returns it with the text after it.
///
/// The literal is returned as its opening quote, content and closing quote, with plain quotes in place of typographic
/// ones and entities. An unclosed literal ends with its line, and has an empty closing quote.
fn literal(text: &str) -> Option<([&str; 3], &str)> {
    let (open, closers) = QUOTES.into_iter().find(|(open, _)| text.starts_with(open))?;
    let rest = &text[open.len()..];
    let quote = if open.starts_with(['"', '\'']) { open } else { "\"" };
    let is_text_block = open == "\"\"\"";
    let ends = if is_text_block { closers.to_vec() } else { [closers, &["\n"]].concat() };

    let (content, rest) = rest.split_at(closing(rest, &ends).unwrap_or(rest.len()));
    Some(match closers.iter().find_map(|close| rest.strip_prefix(close)) {
        Some(after) => ([quote, content, quote], after),
        None => ([quote, content, ""], rest),
    })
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
