//! Regular expressions in the syntax of RE2/J, which Kafka's brokers use.
//!
//! The crate regex-lite does the matching, but it reads hyphens, braces, escapes and repetitions differently. So a
//! [`Translator`] reads the pattern once from left to right, checks it by RE2/J's rules, and writes an equivalent one
//! in which every literal and class is an explicit set of characters. For example, `a+` becomes `[\x{61}-\x{61}]{1,}`.
//!
//! Case folding and Unicode classes cover only ASCII, which is all that a topic's name can contain.

mod sets;
#[cfg(test)]
mod tests;

use regex_lite::Regex;

use self::sets::CharacterSet;
use crate::basics::ordered::BTreeSet;

/// The error is RE2/J's description of the mistake, which Kafka quotes in its response.
type Parsed<T> = Result<T, &'static str>;

const INVALID_RANGE: &str = "invalid character class range";
const INVALID_ESCAPE: &str = "invalid escape sequence";
const INVALID_NAME: &str = "invalid named capture";
const INVALID_FLAGS: &str = "invalid or unsupported Perl syntax";
const REPEATS_MAX: u32 = 1_000;

/// Compiles a pattern that must match a whole name.
pub(crate) fn compile(pattern: &str) -> Parsed<Regex> {
    let mut translator = Translator { rest: pattern, ..Translator::default() };
    while !translator.rest.is_empty() {
        translator.translate_next()?;
    }

    if !translator.outer_flags.is_empty() {
        return Err("missing closing )");
    }
    Regex::new(&format!("^(?:{})$", translator.output)).map_err(|_| "expression too large")
}

#[derive(Clone, Copy, Default)]
struct Flags {
    ignores_case: bool,
    is_multiline: bool,
    dot_matches_newline: bool,
}

/// How often a repetition operator repeats its operand.
#[derive(Clone, Copy)]
struct Repetition {
    min: u32,
    /// `None` if there is no upper limit.
    max: Option<u32>,
}

impl Repetition {
    /// Reads `{n}`, `{n,}` or `{n,m}` from the start of `text`, and returns it with the text after it.
    fn in_braces(text: &str) -> Option<(Repetition, &str)> {
        let (min, after_min) = leading_count(text.strip_prefix('{')?)?;
        if let Some(rest) = after_min.strip_prefix('}') {
            return Some((Repetition { min, max: Some(min) }, rest));
        }
        if let Some(rest) = after_min.strip_prefix(",}") {
            return Some((Repetition { min, max: None }, rest));
        }

        let (max, after_max) = leading_count(after_min.strip_prefix(',')?)?;
        Some((Repetition { min, max: Some(max) }, after_max.strip_prefix('}')?))
    }
}

#[derive(Default)]
struct Translator<'a> {
    /// The part of the pattern that has not been read yet.
    rest: &'a str,
    output: String,
    flags: Flags,
    /// The flags that apply again after each open group, outermost first.
    outer_flags: Vec<Flags>,
    group_names: BTreeSet<&'a str>,
    /// Whether the output ends with something that can be repeated.
    has_operand: bool,
    /// Whether a repetition operator is an error here, because it would follow another, as in `a**`, or a literal `{`.
    follows_repetition: bool,
}

impl<'a> Translator<'a> {
    /// Skips `prefix` if the pattern continues with it, and returns whether it did.
    fn skip(&mut self, prefix: &str) -> bool {
        let Some(rest) = self.rest.strip_prefix(prefix) else { return false };
        self.rest = rest;
        true
    }

    fn take_char(&mut self) -> Option<char> {
        let next = self.rest.chars().next()?;
        self.rest = &self.rest[next.len_utf8()..];
        Some(next)
    }

    /// Takes the text before `end`, and skips `end` too. Without an `end`, it takes nothing.
    fn take_until(&mut self, end: &str) -> Option<&'a str> {
        let (taken, rest) = self.rest.split_once(end)?;
        self.rest = rest;
        Some(taken)
    }

    /// Reads the next element of the pattern, and appends its translation to the output.
    fn translate_next(&mut self) -> Parsed<()> {
        if let Some(repetition) = self.take_repetition()? {
            return self.add_repetition(repetition);
        }
        // RE2/J refuses to repeat a brace, even if that is a literal.
        self.follows_repetition = self.rest.starts_with('{');

        if self.skip("(") {
            self.open_group()?;
        } else if self.skip(")") {
            self.flags = self.outer_flags.pop().ok_or("regexp/syntax: internal error")?;
            self.add_operand(")");
        } else if self.skip("|") {
            self.output.push('|');
            self.has_operand = false;
        } else if self.skip(r"\Q") {
            let quoted = self
                .take_until(r"\E")
                .unwrap_or_else(|| std::mem::take(&mut self.rest));
            for literal in quoted.chars() {
                self.add_literal(literal.into());
            }
        } else if let Some(operand) = self.take_dot_or_anchor() {
            self.add_operand(operand);
        } else if self.skip("[") {
            let set = self.take_bracketed_set()?;
            self.add_operand(&set.to_pattern());
        } else if let Some(set) = self.take_escaped_set()? {
            self.add_operand(&set.to_pattern());
        } else {
            let literal = self.take_literal()?;
            self.add_literal(literal);
        }
        Ok(())
    }

    fn add_operand(&mut self, operand: &str) {
        self.output.push_str(operand);
        self.has_operand = true;
    }

    fn add_literal(&mut self, literal: u32) {
        self.add_operand(&self.folded(CharacterSet::range(literal, literal)).to_pattern());
    }

    /// Adds the other case of each letter to the set, if the flag `i` is on.
    fn folded(&self, set: CharacterSet) -> CharacterSet {
        if self.flags.ignores_case { set.with_both_cases() } else { set }
    }

    fn take_dot_or_anchor(&mut self) -> Option<&'static str> {
        let translations = [
            (".", if self.flags.dot_matches_newline { "(?s:.)" } else { "." }),
            ("^", if self.flags.is_multiline { "(?m:^)" } else { "(?:^)" }),
            ("$", if self.flags.is_multiline { "(?m:$)" } else { "(?:$)" }),
            (r"\A", "(?:^)"),
            (r"\z", "(?:$)"),
            (r"\b", r"(?:\b)"),
            (r"\B", r"(?:\B)"),
        ];
        for (written, translation) in translations {
            if self.skip(written) {
                return Some(translation);
            }
        }
        None
    }

    /// Reads a repetition operator, if there is one. A brace that does not begin one is a literal.
    fn take_repetition(&mut self) -> Parsed<Option<Repetition>> {
        let operators = [
            ("*", Repetition { min: 0, max: None }),
            ("+", Repetition { min: 1, max: None }),
            ("?", Repetition { min: 0, max: Some(1) }),
        ];
        for (operator, repetition) in operators {
            if self.skip(operator) {
                return Ok(Some(repetition));
            }
        }

        let Some((repetition, rest)) = Repetition::in_braces(self.rest) else { return Ok(None) };
        let highest_count = repetition.max.unwrap_or(repetition.min);
        if highest_count < repetition.min || highest_count > REPEATS_MAX {
            return Err("invalid repeat count");
        }
        self.rest = rest;
        Ok(Some(repetition))
    }

    fn add_repetition(&mut self, Repetition { min, max }: Repetition) -> Parsed<()> {
        // A further `?` makes the repetition lazy. It is dropped, because that does not change which whole names match.
        self.skip("?");
        if self.follows_repetition {
            return Err("invalid nested repetition operator");
        }
        if !self.has_operand {
            return Err("missing argument to repetition operator");
        }

        let max = max.map(|max| max.to_string()).unwrap_or_default();
        self.output.push_str(&format!("{{{min},{max}}}"));
        self.follows_repetition = true;
        Ok(())
    }

    /// Reads what follows a `(`. That can also be flags for the rest of the enclosing group, as in `(?i)`.
    fn open_group(&mut self) -> Parsed<()> {
        let outer = self.flags;
        if self.skip("?P<") || self.skip("?<") {
            let name = self.take_until(">").ok_or(INVALID_NAME)?;
            if name.is_empty() || !name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_') {
                return Err(INVALID_NAME);
            }
            if !self.group_names.insert(name) {
                return Err("duplicate capture group name");
            }
        } else if self.skip("?") {
            let end_of_flags = self.take_flags()?;
            if end_of_flags == ')' {
                // Flags alone, as in `(?i)`, open no group.
                return Ok(());
            }
        }

        self.outer_flags.push(outer);
        self.output.push_str("(?:");
        self.has_operand = false;
        Ok(())
    }

    /// Reads and applies flags, and returns the `:` or `)` that ends them.
    fn take_flags(&mut self) -> Parsed<char> {
        let mut is_on = true;
        let mut previous = '?';
        loop {
            let next = self.take_char().ok_or(INVALID_FLAGS)?;
            match next {
                'i' => self.flags.ignores_case = is_on,
                'm' => self.flags.is_multiline = is_on,
                's' => self.flags.dot_matches_newline = is_on,
                // This flag only makes repetitions lazy.
                'U' => {}
                '-' if is_on => is_on = false,
                ':' | ')' if previous != '-' => return Ok(next),
                _ => return Err(INVALID_FLAGS),
            }
            previous = next;
        }
    }

    /// Reads what follows a `[`. A `]` in the first place is a literal, and so is a hyphen that forms no range.
    fn take_bracketed_set(&mut self) -> Parsed<CharacterSet> {
        let is_negated = self.skip("^");
        let mut set = self.take_set_member()?;
        while !self.skip("]") {
            set.add(self.take_set_member()?);
        }
        Ok(if is_negated { set.negated() } else { set })
    }

    /// Reads one member of a bracketed set: `[:alpha:]`, a class such as `\d`, a range such as `a-z`, or a character.
    fn take_set_member(&mut self) -> Parsed<CharacterSet> {
        if self.rest.starts_with("[:")
            && let Some(opening_and_name) = self.take_until(":]")
        {
            let name = opening_and_name.strip_prefix("[:").ok_or(INVALID_RANGE)?;
            return self.named_set(name, CharacterSet::posix);
        }
        if let Some(set) = self.take_escaped_set()? {
            return Ok(set);
        }

        let first = self.take_literal()?;
        let is_range = !self.rest.starts_with("-]") && self.skip("-");
        let last = if is_range { self.take_literal()? } else { first };
        if last < first {
            return Err(INVALID_RANGE);
        }
        Ok(self.folded(CharacterSet::range(first, last)))
    }

    /// Finds a class by its name. A `^` before the name negates it.
    fn named_set(&self, name: &str, find: fn(&str) -> Option<CharacterSet>) -> Parsed<CharacterSet> {
        let negated_name = name.strip_prefix('^');
        let name = negated_name.unwrap_or(name);
        let mut set = find(name).ok_or(INVALID_RANGE)?;

        if name == "Ll" && self.flags.ignores_case {
            // With the flag `i`, RE2/J adds only K and S to the lowercase letters, and not the whole alphabet.
            set.add(CharacterSet::of_pairs("KKSS"));
        } else {
            set = self.folded(set);
        }
        Ok(if negated_name.is_some() { set.negated() } else { set })
    }

    /// Reads a class such as `\d` or `\p{Lu}`. A capital letter negates it.
    fn take_escaped_set(&mut self) -> Parsed<Option<CharacterSet>> {
        let &[b'\\', letter, ..] = self.rest.as_bytes() else { return Ok(None) };
        if !b"dswp".contains(&letter.to_ascii_lowercase()) {
            return Ok(None);
        }
        self.rest = &self.rest[2..];

        let set = match CharacterSet::perl(letter.to_ascii_lowercase()) {
            Some(set) => set,
            // The remaining letter is `p`. The name of its class is in braces, or is one character as in `\pL`.
            None if self.skip("{") => {
                let name = self.take_until("}").ok_or(INVALID_RANGE)?;
                self.named_set(name, CharacterSet::unicode)?
            }
            None => {
                let name = self.take_char().ok_or(INVALID_RANGE)?;
                self.named_set(&name.to_string(), CharacterSet::unicode)?
            }
        };
        Ok(Some(if letter.is_ascii_uppercase() { set.negated() } else { set }))
    }

    /// Reads a character or an escape, and returns its code point. If the pattern has ended, we must be inside an
    /// unclosed `[`, because no other caller reads at the end.
    fn take_literal(&mut self) -> Parsed<u32> {
        let first = self.take_char().ok_or("missing closing ]")?;
        if first != '\\' {
            return Ok(first.into());
        }

        let digits = self
            .rest
            .bytes()
            .take(3)
            .take_while(|byte| (b'0'..=b'7').contains(byte))
            .count();
        // Up to three octal digits are a code point. A single digit other than 0 would be a backreference, and is
        // rejected below.
        if digits > 1 || self.rest.starts_with('0') {
            let (octal, rest) = self.rest.split_at(digits);
            self.rest = rest;
            return u32::from_str_radix(octal, 8).map_err(|_| INVALID_ESCAPE);
        }

        let literal = match self.take_char().ok_or("trailing backslash at end of expression")? {
            'x' => return self.take_hexadecimal().ok_or(INVALID_ESCAPE),
            'a' => '\x07',
            'f' => '\x0c',
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            'v' => '\x0b',
            other if other.is_ascii_alphanumeric() => return Err(INVALID_ESCAPE),
            other => other,
        };
        Ok(literal.into())
    }

    /// Reads two digits, or any number of them in braces.
    fn take_hexadecimal(&mut self) -> Option<u32> {
        let digits = if self.skip("{") {
            self.take_until("}")?
        } else {
            let (digits, rest) = self.rest.split_at_checked(2)?;
            self.rest = rest;
            digits
        };
        let code_point = u32::from_str_radix(digits, 16).ok()?;
        let is_valid = !digits.starts_with('+') && code_point <= char::MAX.into();
        is_valid.then_some(code_point)
    }
}

/// The number at the start of `text`, and the text after it. A number with a leading zero is not a count.
fn leading_count(text: &str) -> Option<(u32, &str)> {
    let (digits, rest) = text.split_at(text.bytes().take_while(u8::is_ascii_digit).count());
    if digits.is_empty() || (digits.len() > 1 && digits.starts_with('0')) {
        return None;
    }
    Some((digits.parse().unwrap_or(u32::MAX), rest))
}
