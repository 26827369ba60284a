//! Translates the errors of the `toml` crate, which has only English texts. An error that is not listed stays English.

use super::source::Source;
use crate::basics::message::{Message, message};
use crate::basics::pasted::Pasted;

const INVALID_KEY: &str = "invalid unquoted key, expected letters, numbers, `-`, `_`";

/// Reports the first error of each line. Further ones usually follow from it.
pub(super) fn report(source: Source<'_>, errors: &[toml::de::Error]) {
    let mut lines = Vec::new();
    for original in errors {
        let mut error = source.error_at(original.span().map_or(0, |span| span.start), translate(original.message()));
        if lines.contains(&error.line) {
            continue;
        }
        lines.push(error.line);

        if let Some(pasted) = find_lookalike(source.text.lines().nth(error.line as usize - 1).unwrap_or("")) {
            error.message = message!("file-line-has", message = error.message, pasted);
        } else if original.message() == INVALID_KEY {
            error.message = error.message.with_detail(&message!("toml-quote-key"));
        }
        source.report(error);
    }
}

/// Full-width or typographic punctuation outside strings and comments.
fn find_lookalike(line: &str) -> Option<Pasted> {
    // Splitting at the quotes gives pieces that are alternately outside and inside a string. Escapes are ignored.
    let outside_strings = line.split(['"', '\'']).step_by(2).flat_map(str::chars);
    Pasted::find_lookalike(outside_strings.take_while(|c| *c != '#'))
}

fn translate(text: &str) -> Message {
    match text {
        INVALID_KEY => message!("toml-invalid-key"),
        "string values must be quoted, expected literal string" => message!("toml-unquoted-string"),
        "duplicate key" => message!("toml-duplicate-key"),
        "key with no value" => message!("toml-key-with-no-value"),
        "missing value" => message!("toml-missing-value"),
        "missing value for key" => message!("toml-missing-value-for-key"),
        "missing opening quote" => message!("toml-missing-opening-quote"),
        "missing escaped value" => message!("toml-missing-escaped-value"),
        "missing comma between array elements" => message!("toml-missing-comma-in-array"),
        "missing comma between key-value pairs" => message!("toml-missing-comma-in-table"),
        "missing assignment between key-value pairs" => message!("toml-missing-assignment-in-table"),
        "extra assignment between key-value pairs" => message!("toml-extra-assignment-in-table"),
        "missing key for inline table element" => message!("toml-missing-key"),
        "missing array opening" => message!("toml-missing-array-opening"),
        "missing inline table opening" => message!("toml-missing-inline-table-opening"),
        "missing table open" => message!("toml-missing-table-open"),
        "extra `=`" => message!("toml-extra-equals"),
        "extra comma in array" => message!("toml-extra-comma-in-array"),
        "extra comma in inline table" => message!("toml-extra-comma-in-inline-table"),
        "invalid inline table element" => message!("toml-invalid-inline-table-element"),
        "invalid key-value pair" => message!("toml-invalid-key-value-pair"),
        "invalid value" => message!("toml-invalid-value"),
        "invalid boolean" => message!("toml-invalid-boolean"),
        "invalid float" => message!("toml-invalid-float"),
        "basic string, literal string" => message!("toml-basic-string-literal-string"),
        "invalid basic string" => message!("toml-invalid-basic-string"),
        "invalid literal string" => message!("toml-invalid-literal-string"),
        "invalid multi-line basic string" => message!("toml-invalid-multi-line-basic-string"),
        "invalid multi-line literal string" => message!("toml-invalid-multi-line-literal-string"),
        "invalid comment character" => message!("toml-invalid-comment-character"),
        "keys cannot be multi-line basic strings" => message!("toml-key-is-multi-line-basic"),
        "keys cannot be multi-line literal strings" => message!("toml-key-is-multi-line-literal"),
        "unquoted keys cannot be empty" => message!("toml-unquoted-keys-cannot-be-empty"),
        "unclosed array" => message!("toml-unclosed-array"),
        "unclosed array table" => message!("toml-unclosed-array-table"),
        "unclosed inline table" => message!("toml-unclosed-inline-table"),
        "unclosed table" => message!("toml-unclosed-table"),
        "unexpected `=` in array" => message!("toml-unexpected-equals-in-array"),
        "unexpected content" => message!("toml-unexpected-content"),
        "unexpected key or value" => message!("toml-unexpected-key-or-value"),
        "unexpected leading zero" => message!("toml-unexpected-leading-zero"),
        "too few unicode value digits" => message!("toml-too-few-unicode-value-digits"),
        "newline" => message!("toml-newline"),
        "newline, `#`" => message!("toml-newline-or-comment"),
        "nothing" => message!("toml-nothing"),
        "value" => message!("toml-value"),
        "key" => message!("toml-key"),
        "digits" => message!("toml-digits"),
        "printable characters" => message!("toml-printable-characters"),
        "unicode hexadecimal value" => message!("toml-unicode-hexadecimal-value"),
        _ => translate_parts(text).unwrap_or_else(|| Message::verbatim(text)),
    }
}

/// Translates the two errors that the `toml` crate assembles from parts: "…, expected …" and "cannot extend value of
/// type … with a dotted key".
fn translate_parts(text: &str) -> Option<Message> {
    if let Some((problem, expected)) = text.split_once(", expected ") {
        return Some(message!("toml-expected", problem = translate(problem), expected = translate(expected)));
    }
    let kind = text
        .strip_prefix("cannot extend value of type ")?
        .strip_suffix(" with a dotted key")?;
    Some(message!("toml-cannot-extend", kind))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::basics::message::Language;

    #[test]
    fn the_parsers_errors_keep_their_english_and_have_a_translation() {
        for (text, chinese) in [
            ("a = 1\na = 2", "键重复了"),
            ("a = b", "字符串必须加引号"),
            ("[a", "表头没有闭合，这里应该是 `]`"),
            ("键 = 1", "不带引号的键只能包含英文字母、数字、`-` 和 `_`"),
            ("a = 1\na.b = 2", "不能用带点的键扩展 integer 类型的值"),
        ] {
            let error = toml::de::DeTable::parse(text).unwrap_err();
            let message = translate(error.message());
            assert_eq!(message.text(Language::English), error.message());
            assert_eq!(message.text(Language::Chinese), chinese);
        }
    }
}
