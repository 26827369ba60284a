//! Splits Java source into tokens.
//!
//! Listings in tutorials have some text that javac rejects, and that is skipped here: unusual spaces, and an ellipsis
//! in place of omitted code. An offset counts bytes, and a [`Position`] counts characters.

use std::ops::Range;

use super::tree::{Constant, Position};
use super::{Parsed, SyntaxError};
use crate::basics::message::{Message, message};
use crate::basics::pasted::is_invisible;
use crate::java::bytecode::{Primitive, Value};

/// The symbols of several characters, the longest first.
///
/// `>` is always a token of its own, because it also closes type arguments.
const SYMBOLS: &str = "... <<= -> :: ++ -- && || == != <= << += -= *= /= %= &= |= ^=";
const SINGLE_SYMBOLS: &str = "(){}[];,.@=><!~?:+-*/&|^%";

#[derive(Debug)]
pub(crate) struct Token<'a> {
    pub at: Position,
    /// The offset of the token's first byte in the source.
    pub start: usize,
    /// The token's text, which is empty for the end of the source.
    pub text: &'a str,
    pub kind: TokenKind,
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum TokenKind {
    Word,
    Symbol,
    Constant(Constant),
}

pub(crate) fn tokens(source: &str, line: u32) -> Parsed<Vec<Token<'_>>> {
    split(source, line, &mut Vec::new())
}

/// Text between tokens that javac rejects: a space that is not ASCII, or dots in place of a statement or member.
pub(crate) struct Ignored {
    pub at: Position,
    pub bytes: Range<usize>,
    pub is_ellipsis: bool,
}

/// Splits a source that begins on `line` into tokens, and adds to `ignored` what it skips although javac would not.
pub(crate) fn split<'a>(source: &'a str, line: u32, ignored: &mut Vec<Ignored>) -> Parsed<Vec<Token<'a>>> {
    let mut lexer = Lexer { rest: source, at: Position { line, column: 1 } };
    check_unicode_escapes(source, lexer.at)?;

    let mut tokens: Vec<Token<'_>> = Vec::new();
    loop {
        lexer.skip_blanks()?;
        let at = lexer.at;
        let rest = lexer.rest;
        let start = source.len() - lexer.rest.len();
        if rest.is_empty() {
            tokens.push(Token { at, start, text: "", kind: TokenKind::Symbol });
            return Ok(tokens);
        }

        // An elided value, as in `Properties props = ...;`.
        if rest.starts_with("...;") && tokens.last().is_some_and(|last| last.text == "=") {
            ignore_declaration(&mut tokens, ignored, start + "...;".len());
            lexer.advance("...;".len());
            continue;
        }

        // Dots stand for omitted code only where a statement or member can begin. Elsewhere they may be varargs.
        let is_ellipsis = begins_ellipsis(rest) && tokens.last().is_none_or(ends_statement);
        // Skip all the dots of such an ellipsis, or else any unusual spaces.
        let is_skipped_char = if is_ellipsis { is_dot } else { is_unusual_space };
        let ignored_length = rest.len() - rest.trim_start_matches(is_skipped_char).len();
        if ignored_length > 0 {
            ignored.push(Ignored { at, bytes: start..start + ignored_length, is_ellipsis });
            lexer.advance(ignored_length);
            continue;
        }

        let is_negated = tokens.last().is_some_and(|last| last.text == "-");
        let (length, kind) = next_token(rest, is_negated).map_err(|message| SyntaxError { at, message })?;
        lexer.advance(length);
        tokens.push(Token { at, start, text: &rest[..length], kind });
    }
}

fn is_dot(c: char) -> bool {
    ".。…⋯·".contains(c)
}

fn is_unusual_space(c: char) -> bool {
    !c.is_ascii() && (c.is_whitespace() || is_invisible(c))
}

fn ends_statement(token: &Token<'_>) -> bool {
    matches!(token.text, ";" | "{" | "}")
}

/// Moves the unfinished declaration at the end of `tokens` to `ignored`. It ends before the byte `end`.
///
/// In `Properties props = ...;` the value is elided. The whole declaration is dropped, so that the variable can be
/// supplied like any other that the listing lacks.
fn ignore_declaration(tokens: &mut Vec<Token<'_>>, ignored: &mut Vec<Ignored>, end: usize) {
    let first = tokens
        .iter()
        .rposition(ends_statement)
        .map_or(0, |previous| previous + 1);
    let Token { at, start, .. } = tokens[first];
    tokens.truncate(first);

    // The new range covers whatever was ignored inside the declaration.
    ignored.truncate(ignored.partition_point(|earlier| earlier.bytes.start < start));
    ignored.push(Ignored { at, bytes: start..end, is_ellipsis: true });
}

/// Refuses the Unicode escapes of a line break and a backslash.
///
/// Java decodes these before it splits the source, so they end a comment or begin an escape sequence.
fn check_unicode_escapes(source: &str, begins_at: Position) -> Parsed<()> {
    for (start, _) in source.match_indices("\\u00") {
        let Some(escape) = source.get(start..start + r"\u00XX".len()) else { continue };
        let last_digits = &escape[r"\u00".len()..];
        let is_escaped = source[..start].ends_with('\\');
        // These are the codes of LF, CR and the backslash.
        if !is_escaped && matches!(&*last_digits.to_lowercase(), "0a" | "0d" | "5c") {
            let message = message!("java-unsupported", what = format!("`{escape}`"));
            return Err(SyntaxError { at: begins_at.after(&source[..start]), message });
        }
    }
    Ok(())
}

struct Lexer<'a> {
    rest: &'a str,
    at: Position,
}

impl Lexer<'_> {
    fn advance(&mut self, length: usize) {
        self.at = self.at.after(&self.rest[..length]);
        self.rest = &self.rest[length..];
    }

    /// Skips ASCII white space and comments.
    fn skip_blanks(&mut self) -> Parsed<()> {
        loop {
            let unclosed = || SyntaxError { at: self.at, message: message!("java-unclosed", what = "/*") };
            let length = match self.rest.as_bytes() {
                [b' ' | b'\t' | b'\n' | b'\r' | 0x0c, ..] => 1,
                [b'/', b'/', ..] => self.rest.find(['\n', '\r']).unwrap_or(self.rest.len()),
                [b'/', b'*', ..] => self.rest["/*".len()..].find("*/").ok_or_else(unclosed)? + "/**/".len(),
                _ => return Ok(()),
            };
            self.advance(length);
        }
    }
}

fn begins_ellipsis(rest: &str) -> bool {
    ["...", "…", "⋯", "。。", "··"]
        .iter()
        .any(|dots| rest.starts_with(dots))
}

pub(crate) fn is_word(c: char) -> bool {
    c.is_alphanumeric() || c == '_' || c == '$'
}

/// The length and kind of the token with which `rest` begins. `is_negated` tells whether a minus sign precedes it.
fn next_token(rest: &str, is_negated: bool) -> Result<(usize, TokenKind), Message> {
    let first = rest.chars().next().unwrap_or_default();
    let (length, constant) = match rest.as_bytes() {
        [b'0'..=b'9', ..] | [b'.', b'0'..=b'9', ..] => number(rest, is_negated)?,
        [b'"', b'"', b'"', ..] => text_block(rest)?,
        [b'"' | b'\'', ..] => quoted(rest, first)?,
        _ if is_word(first) => return Ok((rest.find(|c| !is_word(c)).unwrap_or(rest.len()), TokenKind::Word)),
        // A symbol can be longer than one character only if its second character is one of these.
        [_, second, ..] if SINGLE_SYMBOLS.contains(first) && b".<>:+-&|=".contains(second) => {
            let symbol = SYMBOLS.split(' ').find(|symbol| rest.starts_with(symbol));
            return Ok((symbol.map_or(1, str::len), TokenKind::Symbol));
        }
        _ if SINGLE_SYMBOLS.contains(first) => return Ok((1, TokenKind::Symbol)),
        _ if begins_ellipsis(rest) => return Err(message!("java-ellipsis")),
        _ => return Err(message!("java-illegal-character", found = first, code = format!("U+{:04X}", first as u32))),
    };
    Ok((length, TokenKind::Constant(constant)))
}

/// The length and value of the number with which `rest` begins.
///
/// `is_negated` tells whether a minus sign precedes it. `2147483648` is valid only there, as in `-2147483648`.
fn number(rest: &str, is_negated: bool) -> Result<(usize, Constant), Message> {
    let is_hex = rest.starts_with("0x") || rest.starts_with("0X");
    // The sign of an exponent, as in `1e-3`, belongs to the number.
    let is_sign = |offset: usize, c| matches!(c, '+' | '-') && !is_hex && rest[..offset].ends_with(['e', 'E']);
    let end = rest
        .char_indices()
        .find(|&(offset, c)| !(c.is_ascii_alphanumeric() || "_.".contains(c) || is_sign(offset, c)));
    let written = &rest[..end.map_or(rest.len(), |(offset, _)| offset)];

    let text = written.replace('_', "").to_ascii_lowercase();
    let is_floating = !is_hex && text.contains(['.', 'e', 'f', 'd']);
    let constant = if is_floating { floating(&text) } else { integer(&text, is_negated) };
    let constant =
        constant.ok_or_else(|| message!("java-invalid-number", number = crate::basics::spelling::excerpt(written)))?;
    Ok((written.len(), constant))
}

fn floating(text: &str) -> Option<Constant> {
    if let Some(digits) = text.strip_suffix('f') {
        let number: f32 = digits.parse().ok()?;
        return number
            .is_finite()
            .then(|| Constant::Number(Primitive::Float, number.into()));
    }

    let number: f64 = text.strip_suffix('d').unwrap_or(text).parse().ok()?;
    number
        .is_finite()
        .then(|| Constant::Number(Primitive::Double, number.into()))
}

fn integer(text: &str, is_negated: bool) -> Option<Constant> {
    let (text, bits) = text.strip_suffix('l').map_or((text, 32), |digits| (digits, 64));
    let (digits, radix) = match text.as_bytes() {
        [b'0', b'x', ..] => (&text[2..], 16),
        [b'0', b'b', ..] => (&text[2..], 2),
        [b'0', _, ..] => (&text[1..], 8),
        _ => (text, 10),
    };

    let sign_bit: u128 = 1 << (bits - 1);
    // The limit is exclusive.
    let limit = match radix {
        10 if is_negated => sign_bit + 1,
        10 => sign_bit,
        // In the other radixes a literal may set the sign bit: `0xFFFFFFFF` is -1.
        _ => 2 * sign_bit,
    };
    let number = u128::from_str_radix(digits, radix)
        .ok()
        .filter(|number| *number < limit)?;
    Some(match bits {
        32 => Constant::Number(Primitive::Int, Value::Int(number as i32)),
        _ => Constant::Number(Primitive::Long, Value::Long(number as i64)),
    })
}

/// Where a delimiter first stands in `text` without a backslash before it.
pub(crate) fn closing(text: &str, delimiters: &[&str]) -> Option<usize> {
    let mut is_escaped = false;
    for (offset, c) in text.char_indices() {
        if !is_escaped
            && delimiters
                .iter()
                .any(|delimiter| text[offset..].starts_with(delimiter))
        {
            return Some(offset);
        }
        is_escaped = !is_escaped && c == '\\';
    }
    None
}

/// The length and value of the string or character literal with which `rest` begins.
fn quoted(rest: &str, quote: char) -> Result<(usize, Constant), Message> {
    let (opening, after_opening) = rest.split_at(1);
    let content = closing(after_opening, &[opening])
        .map(|end| &after_opening[..end])
        .filter(|content| !content.contains(['\n', '\r']))
        .ok_or_else(|| message!("java-unclosed", what = quote))?;

    let constant = match (quote, unescape(content)?) {
        ('"', units) => Constant::Text(units),
        (_, units) if units.len() == 1 => Constant::Number(Primitive::Char, Value::Int(units[0].into())),
        _ => return Err(message!("java-invalid-char")),
    };
    Ok((content.len() + 2 * opening.len(), constant))
}

/// The length and value of the text block with which `rest` begins.
fn text_block(rest: &str) -> Result<(usize, Constant), Message> {
    const QUOTES: &str = "\"\"\"";

    let unclosed = || message!("java-unclosed", what = QUOTES);
    let after_opening = &rest[QUOTES.len()..];
    let end = closing(after_opening, &[QUOTES]).ok_or_else(unclosed)?;
    // The content begins on the line after the opening quotes.
    let (_, content) = after_opening[..end]
        .split_once('\n')
        .filter(|(first, _)| first.trim().is_empty())
        .ok_or_else(unclosed)?;

    let lines: Vec<&str> = content.split('\n').collect();
    // The line of the closing quotes counts for the indentation even if it is blank (JLS 3.10.6).
    let significant = lines
        .iter()
        .enumerate()
        .filter(|(index, line)| index + 1 == lines.len() || !line.trim().is_empty());
    let indent = significant
        .map(|(_, line)| line.len() - line.trim_ascii_start().len())
        .min()
        .unwrap_or(0);

    let lines: Vec<&str> = lines
        .iter()
        .map(|line| line.get(indent..).unwrap_or("").trim_ascii_end())
        .collect();
    // Escapes come last, so `\s` keeps a space at the end of a line.
    Ok((end + 2 * QUOTES.len(), Constant::Text(unescape(&lines.join("\n"))?)))
}

/// Decodes the escape sequences of a literal, and returns its text in UTF-16.
fn unescape(mut text: &str) -> Result<Vec<u16>, Message> {
    let mut units = Vec::new();
    while let Some((before, escape)) = text.split_once('\\') {
        units.extend(before.encode_utf16());
        let first = escape.chars().next().unwrap_or(' ');
        let invalid = || message!("java-invalid-escape", found = first);

        // `length` is that of the escape sequence after its backslash.
        let (length, unit) = match first {
            // A backslash at the end of a line joins it to the next.
            '\n' => (1, None),
            'u' => {
                // Java allows any number of `u`s before the four digits. `from_str_radix` would also accept a sign.
                let start = escape.len() - escape.trim_start_matches('u').len();
                let digits = escape.get(start..start + 4).filter(|digits| !digits.starts_with('+'));
                let unit = digits
                    .and_then(|digits| u16::from_str_radix(digits, 16).ok())
                    .ok_or_else(invalid)?;
                (start + 4, Some(unit))
            }
            // The largest octal escape is `\377`, so `\477` is two characters.
            '0'..='7' => {
                let length = escape
                    .bytes()
                    .take(if first < '4' { 3 } else { 2 })
                    .take_while(|digit| matches!(digit, b'0'..=b'7'))
                    .count();
                (length, u16::from_str_radix(&escape[..length], 8).ok())
            }
            'n' => (1, Some(b'\n'.into())),
            't' => (1, Some(b'\t'.into())),
            'r' => (1, Some(b'\r'.into())),
            'b' => (1, Some(0x08)),
            'f' => (1, Some(0x0c)),
            's' => (1, Some(b' '.into())),
            '"' | '\'' | '\\' => (1, Some(first as u16)),
            _ => return Err(invalid()),
        };

        units.extend(unit);
        text = &escape[length..];
    }
    units.extend(text.encode_utf16());
    Ok(units)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn literal(source: &str) -> Option<Constant> {
        let mut tokens = tokens(source, 1).ok()?.into_iter();
        tokens.find_map(|token| if let TokenKind::Constant(constant) = token.kind { Some(constant) } else { None })
    }

    #[test]
    fn the_longest_symbol_wins_except_for_closing_angles() {
        let texts: Vec<_> = tokens("a+++b<<=c>>d", 1)
            .unwrap()
            .iter()
            .map(|token| token.text)
            .collect();
        assert_eq!(texts, ["a", "++", "+", "b", "<<=", "c", ">", ">", "d", ""]);
    }

    #[test]
    fn columns_count_characters() {
        assert_eq!(tokens("// a\n/* 中文 */ x", 1).unwrap()[0].at, Position { line: 2, column: 10 });
    }

    #[test]
    fn a_number_has_the_type_and_radix_of_its_form() {
        for (source, of, value) in [
            ("010", Primitive::Int, Value::Int(8)),
            ("0b1_01", Primitive::Int, Value::Int(5)),
            ("0xFFFFFFFF", Primitive::Int, Value::Int(-1)),
            ("0x1e+1", Primitive::Int, Value::Int(30)),
            ("-2147483648", Primitive::Int, Value::Int(i32::MIN)),
            ("2147483648L", Primitive::Long, Value::Long(1 << 31)),
            ("010f", Primitive::Float, 10_f32.into()),
            (".5e+1", Primitive::Double, 5.0.into()),
        ] {
            assert_eq!(literal(source), Some(Constant::Number(of, value)), "{source}");
        }
    }

    #[test]
    fn escapes_and_the_indentation_of_text_blocks_are_removed() {
        for (source, text) in
            [(r#""\101\477\uu0041\s\\""#, "A'7A \\"), ("\"\"\"\n   a \n    b\\\n  c\n  \"\"\"", " a\n  bc\n")]
        {
            assert_eq!(literal(source), Some(Constant::Text(text.encode_utf16().collect())), "{source}");
        }
    }

    #[test]
    fn a_malformed_literal_is_an_error() {
        for source in ["2147483648", "0x100000000", "09", "1e39f", "''", "'ab'", r#""\d""#, "\"a\nb\"", r#""""a""""#] {
            assert!(tokens(source, 1).is_err(), "{source}");
        }
    }
}
