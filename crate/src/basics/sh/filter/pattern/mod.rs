//! The patterns of GNU grep, in a UTF-8 locale.
//!
//! `regex_lite` cannot stand in for them. Its classes know only ASCII, and it prefers the first alternative where POSIX
//! prefers the longest match. So `syntax` compiles a pattern to an automaton, and this file runs it (Thompson's
//! construction, and Pike's simulation).

mod syntax;

use std::ops::Range;

pub(super) use self::syntax::Syntax;
use crate::basics::message::{Message, message};
use crate::basics::sh::unsupported;

/// One state of the automaton. Distances are relative, so that a repetition can copy the states of its operand.
#[derive(Debug, Clone)]
enum State {
    Read(Set),
    /// Continues if the test holds for the characters before and after the position.
    Assert(fn(Option<char>, Option<char>) -> bool),
    /// Continues both with the next state and with the one at this distance.
    Fork(isize),
    Jump(isize),
}

/// The characters that one character of the text may be.
#[derive(Debug, Clone, Default)]
struct Set {
    ranges: Vec<(char, char)>,
    classes: Vec<fn(char) -> bool>,
    is_negated: bool,
}

impl Set {
    fn matches(&self, c: char, ignores_case: bool) -> bool {
        let fold = |c| if ignores_case { uppercase(c) } else { c };
        let is_in_range = |(first, last): &(char, char)| (fold(*first)..=fold(*last)).contains(&fold(c));
        (self.ranges.iter().any(is_in_range) || self.classes.iter().any(|class| class(c))) != self.is_negated
    }
}

/// Like C's `towupper`, by which grep compares letters. It keeps `ß`, whose capital is two letters.
fn uppercase(c: char) -> char {
    let mut capital = c.to_uppercase();
    if capital.len() == 1 { capital.next().unwrap_or(c) } else { c }
}

/// The class `alpha` of glibc. It also has the decimal digits outside ASCII, such as `１`, but no number such as `①`.
fn is_letter(c: char) -> bool {
    c.is_alphabetic() || (c.is_numeric() && matches!(c, '\u{660}'..='\u{1fff}' | '\u{a620}'..='\u{ff19}'))
}

fn is_letter_or_digit(c: char) -> bool {
    is_letter(c) || c.is_ascii_digit()
}

fn is_word(c: char) -> bool {
    is_letter_or_digit(c) || c == '_'
}

/// The options of grep that decide what a pattern matches.
#[derive(Clone, Copy)]
pub(super) struct Rules {
    pub syntax: Syntax,
    pub ignores_case: bool,
    /// Whether a match must have no letter, digit or underscore beside it.
    pub needs_whole_words: bool,
}

#[derive(Debug, Clone)]
pub(super) struct Pattern {
    /// The automaton has matched when it has passed the last state.
    states: Vec<State>,
    ignores_case: bool,
}

/// Whether some path through the automaton reads no character.
fn may_match_nothing(states: &[State]) -> bool {
    // Only a repetition leads backwards, and to a state that has been reached. So one pass is enough.
    let mut is_reached = vec![false; states.len() + 1];
    is_reached[0] = true;
    for (index, state) in states.iter().enumerate() {
        if !is_reached[index] {
            continue;
        }
        if let State::Assert(_) | State::Fork(_) = state {
            is_reached[index + 1] = true;
        }
        if let State::Fork(distance) | State::Jump(distance) = state {
            is_reached[index.saturating_add_signed(*distance)] = true;
        }
    }
    is_reached[states.len()]
}

impl Pattern {
    /// Fails if grep would refuse the pattern, or if the console lacks a part of it.
    pub(crate) fn new(text: &str, rules: Rules) -> Result<Pattern, Message> {
        let mut states = syntax::compile(text, rules)?;
        if rules.needs_whole_words {
            // GNU's search for a whole word finds only some of the empty matches.
            if may_match_nothing(&states) {
                return Err(unsupported(text, message!("sh-use-word-pattern")));
            }
            states.insert(0, State::Assert(|before, _| !before.is_some_and(is_word)));
            states.push(State::Assert(|_, after| !after.is_some_and(is_word)));
        }
        Ok(Pattern { states, ignores_case: rules.ignores_case })
    }

    /// The longest of the matches that begin first, at the byte `from` or later.
    pub(crate) fn find(&self, line: &str, from: usize) -> Option<Range<usize>> {
        let mut best: Option<Range<usize>> = None;
        // Each thread is a state and the start of its match. The earliest start comes first, and so wins a state.
        let mut threads = Vec::new();
        let mut visited_at = vec![None; self.states.len() + 1];
        let mut at = from;

        loop {
            let before = line[..at].chars().next_back();
            let after = line[at..].chars().next();
            if best.is_none() {
                threads.push((0, at));
            }

            let mut pending = std::mem::take(&mut threads);
            pending.reverse();
            while let Some((index, start)) = pending.pop() {
                let is_outdone = best.as_ref().is_some_and(|best| best.start < start);
                if is_outdone || visited_at[index].replace(at) == Some(at) {
                    continue;
                }

                match self.states.get(index) {
                    None => best = Some(start..at),
                    Some(State::Read(set)) if after.is_some_and(|c| set.matches(c, self.ignores_case)) => {
                        threads.push((index + 1, start));
                    }
                    Some(State::Assert(holds)) if holds(before, after) => pending.push((index + 1, start)),
                    Some(State::Read(_) | State::Assert(_)) => {}
                    Some(State::Fork(distance)) => {
                        pending.extend([(index + 1, start), (index.saturating_add_signed(*distance), start)]);
                    }
                    Some(State::Jump(distance)) => pending.push((index.saturating_add_signed(*distance), start)),
                }
            }

            match after {
                Some(c) if best.is_none() || !threads.is_empty() => at += c.len_utf8(),
                _ => return best,
            }
        }
    }

    /// The matches that `-o` prints. They do not overlap, and none is empty.
    pub(crate) fn all_in<'a>(&self, line: &'a str) -> Vec<&'a str> {
        let mut matches = Vec::new();
        let mut from = 0;
        while let Some(found) = self.find(line, from) {
            let Some(first) = line[found.start..].chars().next() else { break };
            from = found.end.max(found.start + first.len_utf8());
            if !found.is_empty() {
                matches.push(&line[found]);
            }
        }
        matches
    }
}
