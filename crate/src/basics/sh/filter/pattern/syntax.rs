//! Compiles POSIX's basic and extended regular expressions, with GNU's additions such as `\w` and `\<`.
//!
//! Unlike in Perl and Java, `\d` is the letter d, a backslash in brackets is itself, and `a+?` is `(a+)?`.

use super::{Rules, Set, State, is_letter, is_letter_or_digit, is_word};
use crate::basics::message::{Message, message};
use crate::basics::sh::unsupported;

/// The limit for the size of an automaton. Each repetition, as in `a{500}`, is a copy of its operand.
const STATES_MAX: usize = 2_000;
const DEPTH_MAX: usize = 20;

/// The characters that are operators with a backslash in a basic expression, and without one in an extended one.
const SWAPPED: &str = "+?(){|";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Syntax {
    Basic,
    Extended,
    /// `grep -F`, in which no character is special.
    Fixed,
}

type Compiled<T = Vec<State>> = Result<T, Message>;

/// As in grep, each line of the text is a pattern of its own.
pub(super) fn compile(text: &str, Rules { syntax, ignores_case, .. }: Rules) -> Compiled {
    let mut states = None;
    for line in text.split('\n') {
        let mut parser = Parser { whole: line, rest: line, syntax, ignores_case, depth: 0 };
        let next = match syntax {
            Syntax::Fixed => line.chars().map(literal).collect(),
            _ => parser.alternatives()?,
        };
        states = Some(match states {
            Some(earlier) => parser.either(earlier, next)?,
            None => parser.within_limit(next)?,
        });
    }
    Ok(states.unwrap_or_default())
}

fn literal(c: char) -> State {
    State::Read(Set { ranges: vec![(c, c)], ..Set::default() })
}

fn is_space(c: char) -> bool {
    c.is_whitespace() && !"\u{85}\u{a0}\u{2007}\u{202f}".contains(c)
}

/// The class of `[[:NAME:]]`.
fn class_named(name: &str) -> Option<fn(char) -> bool> {
    Some(match name {
        "alnum" => is_letter_or_digit,
        "alpha" => is_letter,
        "blank" => |c| is_space(c) && !('\n'..='\r').contains(&c),
        "cntrl" => char::is_control,
        "digit" => |c| c.is_ascii_digit(),
        "graph" => |c| !c.is_control() && !is_space(c),
        "lower" => char::is_lowercase,
        "print" => |c| !c.is_control(),
        "punct" => |c| !c.is_control() && !is_space(c) && !is_letter_or_digit(c),
        "space" => is_space,
        "upper" => char::is_uppercase,
        "xdigit" => |c| c.is_ascii_hexdigit(),
        _ => return None,
    })
}

/// The meaning of a backslash and the character `c`, if that is neither an operator nor a digit.
fn escape(c: char) -> State {
    let class = |class| State::Read(Set { classes: vec![class], is_negated: c.is_uppercase(), ..Set::default() });
    match c {
        'w' | 'W' => class(is_word),
        's' | 'S' => class(is_space),
        'b' => State::Assert(|before, after| before.is_some_and(is_word) != after.is_some_and(is_word)),
        'B' => State::Assert(|before, after| before.is_some_and(is_word) == after.is_some_and(is_word)),
        '<' => State::Assert(|before, after| !before.is_some_and(is_word) && after.is_some_and(is_word)),
        '>' => State::Assert(|before, after| before.is_some_and(is_word) && !after.is_some_and(is_word)),
        '`' => LINE_START,
        '\'' => LINE_END,
        c => literal(c),
    }
}

const LINE_START: State = State::Assert(|before, _| before.is_none());
const LINE_END: State = State::Assert(|_, after| after.is_none());

/// How often an operand is repeated.
struct Count {
    min: usize,
    max: Option<usize>,
}

struct Parser<'a> {
    whole: &'a str,
    rest: &'a str,
    syntax: Syntax,
    ignores_case: bool,
    /// The number of open groups.
    depth: usize,
}

impl Parser<'_> {
    fn invalid<T>(&self) -> Compiled<T> {
        Err(message!("sh-invalid-pattern", pattern = self.whole))
    }

    fn unsupported<T>(&self) -> Compiled<T> {
        Err(unsupported(self.whole, message!("sh-use-simpler-pattern")))
    }

    fn within_limit(&self, states: Vec<State>) -> Compiled {
        if states.len() > STATES_MAX { self.unsupported() } else { Ok(states) }
    }

    fn next(&mut self) -> Option<char> {
        let c = self.rest.chars().next()?;
        self.rest = &self.rest[c.len_utf8()..];
        Some(c)
    }

    fn eat(&mut self, text: &str) -> bool {
        let after = self.rest.strip_prefix(text);
        self.rest = after.unwrap_or(self.rest);
        after.is_some()
    }

    /// What precedes one of the [`SWAPPED`] characters if it is an operator.
    fn operator_prefix(&self) -> &'static str {
        if self.syntax == Syntax::Basic { "\\" } else { "" }
    }

    fn is_at_operator(&self, operator: char) -> bool {
        let after_prefix = self.rest.strip_prefix(self.operator_prefix());
        after_prefix.is_some_and(|text| text.starts_with(operator))
    }

    fn eat_operator(&mut self, operator: char) -> bool {
        let is_next = self.is_at_operator(operator);
        if is_next {
            self.rest = &self.rest[self.operator_prefix().len() + 1..];
        }
        is_next
    }

    fn is_at_end_of_sequence(&self) -> bool {
        self.rest.is_empty() || self.is_at_operator('|') || (self.depth > 0 && self.is_at_operator(')'))
    }

    fn either(&self, first: Vec<State>, second: Vec<State>) -> Compiled {
        let mut states = vec![State::Fork(first.len().cast_signed() + 2)];
        states.extend(first);
        states.push(State::Jump(second.len().cast_signed() + 1));
        states.extend(second);
        self.within_limit(states)
    }

    fn alternatives(&mut self) -> Compiled {
        let mut states = self.sequence()?;
        while self.eat_operator('|') {
            let next = self.sequence()?;
            states = self.either(states, next)?;
        }
        Ok(states)
    }

    fn sequence(&mut self) -> Compiled {
        let mut states = Vec::new();
        if self.syntax == Syntax::Basic && self.eat("^") {
            states.push(LINE_START);
        }
        // With nothing to repeat, `*` and `\{` are ordinary characters in a basic expression. An extended one ignores `*`.
        if self.syntax == Syntax::Extended && self.depth == 0 {
            self.eat("*");
        } else if self.syntax == Syntax::Basic && self.eat("*") {
            states.extend(self.repeated(vec![literal('*')])?);
        } else if self.syntax == Syntax::Basic && self.eat_operator('{') {
            states.extend(self.repeated(vec![literal('{')])?);
        }

        // POSIX does not define a repetition or a brace with nothing to repeat, and an anchor counts as nothing. GNU's
        // result depends on its other options.
        let mut has_operand = matches!(states.last(), Some(State::Read(_) | State::Jump(_)));
        while !self.is_at_end_of_sequence() {
            if !has_operand && self.is_at_operator('{') {
                return self.unsupported();
            }

            let operand = self.operand()?;
            has_operand = !matches!(operand[..], [State::Assert(_)]);
            states.extend(if has_operand { self.repeated(operand)? } else { operand });
            states = self.within_limit(states)?;
        }
        Ok(states)
    }

    fn operand(&mut self) -> Compiled {
        if self.count()?.is_some() {
            return self.unsupported();
        }
        if self.eat_operator('(') {
            return self.group();
        }

        let is_extended = self.syntax == Syntax::Extended;
        let state = match self.next() {
            Some('.') => State::Read(Set { is_negated: true, ..Set::default() }),
            Some('[') => State::Read(self.brackets()?),
            Some('^') if is_extended => LINE_START,
            Some('$') if is_extended || self.is_at_end_of_sequence() => LINE_END,
            Some('\\') => match self.next() {
                // This is a back-reference.
                Some('1'..='9') => return self.unsupported(),
                Some(c) if is_extended || !SWAPPED.contains(c) => escape(c),
                _ => return self.invalid(),
            },
            Some(c) => literal(c),
            None => return self.invalid(),
        };
        Ok(vec![state])
    }

    fn group(&mut self) -> Compiled {
        if self.depth == DEPTH_MAX {
            return self.unsupported();
        }

        self.depth += 1;
        let states = self.alternatives()?;
        self.depth -= 1;
        if self.eat_operator(')') { Ok(states) } else { self.invalid() }
    }

    /// Applies the repetitions that come next to `operand`.
    fn repeated(&mut self, mut operand: Vec<State>) -> Compiled {
        while let Some(Count { min, max }) = self.count()? {
            let length = operand.len().cast_signed();
            if max.unwrap_or(min).saturating_mul(operand.len() + 1) > STATES_MAX {
                return self.unsupported();
            }

            let mut states = Vec::new();
            for copy in 0..max.unwrap_or(min) {
                if copy >= min {
                    states.push(State::Fork(length + 1));
                }
                states.extend_from_slice(&operand);
            }
            if max.is_none() {
                states.push(State::Fork(length + 2));
                states.extend(operand);
                states.push(State::Jump(-length - 1));
            }
            operand = self.within_limit(states)?;
        }
        Ok(operand)
    }

    /// Reads a repetition such as `*` or `{2,5}`, if one comes next.
    fn count(&mut self) -> Compiled<Option<Count>> {
        Ok(if self.eat("*") {
            Some(Count { min: 0, max: None })
        } else if self.eat_operator('+') {
            Some(Count { min: 1, max: None })
        } else if self.eat_operator('?') {
            Some(Count { min: 0, max: Some(1) })
        } else {
            self.interval()?
        })
    }

    /// Reads `{2}`, `{2,}`, `{,5}` or `{2,5}`. Any other brace is left unread.
    fn interval(&mut self) -> Compiled<Option<Count>> {
        let start = self.rest;
        if !self.eat_operator('{') {
            return Ok(None);
        }

        let min = self.number();
        let has_comma = self.eat(",");
        let max = if has_comma { self.number() } else { min };
        if !self.eat_operator('}') {
            self.rest = start;
            return Ok(None);
        }

        let is_empty = min.is_none() && !has_comma;
        let min = min.unwrap_or(0);
        if is_empty || max.is_some_and(|max| max < min) { self.invalid() } else { Ok(Some(Count { min, max })) }
    }

    fn number(&mut self) -> Option<usize> {
        let length = self.rest.bytes().take_while(u8::is_ascii_digit).count();
        let (digits, rest) = self.rest.split_at(length);
        self.rest = rest;
        (length > 0).then(|| digits.parse().unwrap_or(usize::MAX))
    }

    /// Reads the rest of `[…]`. A `]` that comes first is a member, and so is a `-` that comes first or last.
    fn brackets(&mut self) -> Compiled<Set> {
        let mut set = Set { is_negated: self.eat("^"), ..Set::default() };
        let members = self.rest;

        while self.rest.len() == members.len() || !self.eat("]") {
            if self.eat("[:") {
                let Some((name, rest)) = self.rest.split_once(":]") else { return self.invalid() };
                let has_both_cases = self.ignores_case && matches!(name, "upper" | "lower");
                let Some(class) = class_named(if has_both_cases { "alpha" } else { name }) else {
                    return self.invalid();
                };
                set.classes.push(class);
                self.rest = rest;
            } else {
                let first = self.member()?;
                let is_range = !self.rest.starts_with("-]") && self.eat("-");
                let last = if is_range { self.member()? } else { first };
                if is_range && !self.is_portable_range(first, last) {
                    return self.unsupported();
                }
                if last < first {
                    return self.invalid();
                }
                set.ranges.push((first, last));
            }

            // A class or a range cannot begin another range, as in `[a-c-e]`.
            if self.rest.starts_with('-') && !self.rest.starts_with("-]") {
                return self.invalid();
            }
        }

        // GNU takes `[:digit:]` for a mistake, because it lacks the outer brackets.
        let written = &members[..members.len() - self.rest.len()];
        let is_bare_class = written.starts_with(':') && written.ends_with(":]") && written.len() > "::]".len();
        if is_bare_class { self.invalid() } else { Ok(set) }
    }

    /// Whether the range has one meaning in GNU grep. Outside ASCII, its meaning depends on the locale's collation. With
    /// `-i`, that of a range such as `A-z` depends on the other options.
    fn is_portable_range(&self, first: char, last: char) -> bool {
        let is_within = |class: fn(&char) -> bool| class(&first) && class(&last);
        let has_one_case = is_within(char::is_ascii_lowercase) || is_within(char::is_ascii_uppercase);
        let has_letter = || (first.min(last)..=first.max(last)).any(|c| c.is_ascii_alphabetic());
        is_within(char::is_ascii) && (!self.ignores_case || has_one_case || !has_letter())
    }

    fn member(&mut self) -> Compiled<char> {
        // `[.a.]` and `[=a=]` depend on the locale's collation.
        if self.rest.starts_with("[.") || self.rest.starts_with("[=") {
            return self.unsupported();
        }
        self.next().map_or_else(|| self.invalid(), Ok)
    }
}
