//! The patterns of GNU grep, in a UTF-8 locale.
//!
//! `regex_lite` cannot stand in for them. Its classes know only ASCII, and it prefers the first alternative where POSIX
//! prefers the longest match. So `syntax` compiles a pattern to an automaton, and this file runs it (Thompson's
//! construction, and Pike's simulation).

mod syntax;

use std::ops::Range;

pub(super) use self::syntax::Syntax;
use crate::message::Message;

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
        let has = |c: char| {
            self.ranges.iter().any(|(first, last)| (*first..=*last).contains(&c))
                || self.classes.iter().any(|class| class(c))
        };
        let has_other_case = || c.to_lowercase().take(1).chain(c.to_uppercase().take(1)).any(has);
        (has(c) || (ignores_case && has_other_case())) != self.is_negated
    }
}

fn is_word(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}

#[derive(Debug, Clone)]
pub(super) struct Pattern {
    /// The automaton has matched when it has passed the last state.
    states: Vec<State>,
    pub ignores_case: bool,
}

impl Pattern {
    /// Fails if grep would refuse the pattern, or if the console lacks a part of it.
    pub fn new(text: &str, syntax: Syntax) -> Result<Pattern, Message> {
        Ok(Pattern { states: syntax::compile(text, syntax)?, ignores_case: false })
    }

    /// Makes the pattern match only where no letter, digit or underscore is beside it, as `-w` does.
    pub fn require_whole_words(&mut self) {
        self.states
            .insert(0, State::Assert(|before, _| !before.is_some_and(is_word)));
        self.states
            .push(State::Assert(|_, after| !after.is_some_and(is_word)));
    }

    /// The longest of the matches that begin first, at the byte `from` or later.
    pub fn find(&self, line: &str, from: usize) -> Option<Range<usize>> {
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
    pub fn all_in<'a>(&self, line: &'a str) -> Vec<&'a str> {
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
