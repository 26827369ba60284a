//! `grep` and `egrep`.

use super::options::Options;
use super::pattern::{Pattern, Rules, Syntax};
use crate::basics::message::Message;

/// A running `grep`.
#[derive(Debug, Clone)]
pub(super) struct Grep {
    pattern: Pattern,
    /// The number of lines that have matched so far.
    pub matches: usize,
    /// How many lines are to be printed, from the current one on: the value of `-A` plus one at a match, and one less
    /// at each other line.
    lines_to_print: usize,
}

impl Grep {
    /// Takes the pattern from `-e`, or else out of `operands`. Returns `None` if there is none, or if `-A` is invalid.
    pub(crate) fn new(name: &str, options: &Options, operands: &mut Vec<String>) -> Option<Result<Grep, Message>> {
        if options.get(&'A').is_some_and(|count| count.parse::<usize>().is_err()) {
            return None;
        }
        let given = match options.get(&'e') {
            Some(pattern) => pattern.clone(),
            None if operands.is_empty() => return None,
            None => operands.remove(0),
        };

        let has = |option| options.contains_key(&option);
        let syntax = match (has('F'), has('E') || name == "egrep") {
            (true, true) => return None,
            (true, false) => Syntax::Fixed,
            (false, true) => Syntax::Extended,
            (false, false) => Syntax::Basic,
        };

        let rules = Rules { syntax, ignores_case: has('i'), needs_whole_words: has('w') };
        Some(Pattern::new(&given, rules).map(|pattern| Grep { pattern, matches: 0, lines_to_print: 0 }))
    }

    /// Takes the line with this number, without its line break, and appends what it prints to `output`.
    pub(crate) fn take_line(&mut self, text: &str, line_number: usize, options: &Options, output: &mut String) {
        let has = |option| options.contains_key(&option);
        let inverts = has('v');
        let only_matches = has('o');
        let has_numbers = has('n');
        let is_quiet = has('c') || has('q');
        let lines_after = options.get(&'A').and_then(|count| count.parse::<usize>().ok());

        let is_match = self.pattern.find(text, 0).is_some() != inverts;
        if is_match {
            // With `-A`, a line of `--` separates two groups of lines that are not adjacent.
            let follows_gap = self.matches > 0 && self.lines_to_print == 0;
            if follows_gap && lines_after.is_some() && !is_quiet {
                *output += "--\n";
            }
            self.matches += 1;
            self.lines_to_print = lines_after.unwrap_or(0).saturating_add(1);
        } else {
            self.lines_to_print = self.lines_to_print.saturating_sub(1);
        }
        if is_quiet || self.lines_to_print == 0 {
            return;
        }

        let separator = if is_match { ':' } else { '-' };
        let number = if has_numbers { format!("{line_number}{separator}") } else { String::new() };
        if only_matches {
            for found in self.pattern.all_in(text) {
                *output += &format!("{number}{found}\n");
            }
        } else {
            *output += &format!("{number}{text}\n");
        }
    }
}
