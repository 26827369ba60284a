//! Filters: the commands that can read a pipe, such as `grep`, `head` and `sort`.
//!
//! A filter takes its input in pieces, so it can process the output of a consumer that never ends.

use std::collections::VecDeque;

use regex_lite::Regex;

use super::check_length;
use crate::message::{Message, message};
use crate::ordered::BTreeMap;

/// Each filter's name, its options without a value, its options with one, and its usage for an error.
pub const FILTERS: [(&str, &str, &str, &str); 10] = [
    ("cat", "", "", "cat [FILE]..."),
    ("less", "", "", "less [FILE]..."),
    ("more", "", "", "more [FILE]..."),
    ("grep", "cEFinoqvw", "Ae", "grep [-cEFinoqvw] [-A LINES] PATTERN [FILE]"),
    ("egrep", "cinoqvw", "Ae", "egrep [-cinoqvw] [-A LINES] PATTERN [FILE]"),
    ("head", "", "n", "head [-n LINES] [FILE]"),
    ("tail", "", "n", "tail [-n [+]LINES] [FILE]"),
    ("wc", "clw", "", "wc [-clw] [FILE]"),
    ("sort", "nru", "kt", "sort [-nru] [-t SEPARATOR] [-k FIELD] [FILE]"),
    ("uniq", "cd", "", "uniq [-cd] [FILE]"),
];

#[derive(Debug, Clone, Default)]
enum Kind {
    #[default]
    Copy,
    Grep {
        pattern: Regex,
        matches: usize,
        /// How many lines are to be printed, from the current one on: the value of `-A` plus one at a match, and one
        /// less at each other line.
        lines_to_print: usize,
    },
    /// `head`, with the number of lines to print.
    Head(usize),
    /// `tail -n +N`, with the number of the first line to print.
    From(usize),
    /// `tail`, with the number of lines to print.
    Tail(usize),
    /// `wc`.
    Count { words: usize, bytes: usize },
    /// The key consists of the fields `first` to `last`, counted from 1.
    Sort { first: usize, last: usize },
    /// `uniq`, with the number of times that the current line has occurred in a row.
    Unique(usize),
}

/// A running filter. The default one copies its input.
#[derive(Debug, Clone, Default)]
pub struct Filter {
    kind: Kind,
    options: BTreeMap<char, String>,
    /// The start of a line that has no line break yet.
    partial: String,
    /// The number of lines read so far.
    lines: usize,
    /// The lines that `tail`, `sort` or `uniq` has not printed yet.
    held: VecDeque<String>,
    held_bytes: usize,
}

impl Filter {
    /// The filter of this name, if there is one, and the files that it reads in place of its input.
    pub fn new(name: &str, args: &[String]) -> Option<Result<(Filter, Vec<String>), Message>> {
        let (_, switches, with_value, usage) = FILTERS.into_iter().find(|(known, ..)| *known == name)?;

        if let Some((options, mut operands)) = parse_options(args, switches, with_value)
            && let Some(kind) = Kind::new(name, &options, &mut operands)
        {
            return Some(Ok((Filter { kind, options, ..Filter::default() }, operands)));
        }
        Some(Err(message!("sh-only", usage)))
    }

    /// Takes a piece of input, and returns the output for it.
    pub fn write(&mut self, input: &str) -> Result<String, Message> {
        if matches!(self.kind, Kind::Copy) {
            return Ok(input.to_owned());
        }

        let mut output = String::new();
        for piece in input.split_inclusive('\n') {
            self.partial += piece;
            if piece.ends_with('\n') {
                let line = std::mem::take(&mut self.partial);
                self.take_line(&line, &mut output);
            }
            check_length(self.held_bytes + self.partial.len())?;
        }
        Ok(output)
    }

    /// Whether the filter needs no more input.
    pub fn has_ended(&self) -> bool {
        match self.kind {
            Kind::Head(count) => self.lines >= count,
            Kind::Grep { matches, .. } => matches > 0 && self.has('q'),
            _ => false,
        }
    }

    /// Ends the input. Returns the rest of the output, and the exit code.
    pub fn finish(mut self) -> (String, i32) {
        let line = std::mem::take(&mut self.partial);
        let mut output = String::new();
        if !line.is_empty() {
            self.take_line(&line, &mut output);
        }

        match self.kind {
            Kind::Grep { matches, .. } if self.has('c') => output += &format!("{matches}\n"),
            Kind::Tail(_) => output.extend(self.held.iter().map(String::as_str)),
            Kind::Count { words, bytes } => {
                // `wc` counts line breaks, which an unfinished last line lacks.
                let lines = if line.is_empty() { self.lines } else { self.lines - 1 };
                output = self.counts([('l', lines), ('w', words), ('c', bytes)]);
            }
            Kind::Sort { first, last } => output = self.sorted(first, last),
            Kind::Unique(count) => self.print_repeated(count, &mut output),
            _ => {}
        }

        let status = if matches!(self.kind, Kind::Grep { matches: 0, .. }) { 1 } else { 0 };
        (output, status)
    }

    /// Formats the output of `wc`. `counts` pairs each option's letter with its count. Without options, all are
    /// printed.
    fn counts(&self, counts: [(char, usize); 3]) -> String {
        // `wc` pads its columns unless it prints only one.
        let width = if self.options.len() == 1 { 0 } else { 7 };

        let mut columns = Vec::new();
        for (option, count) in counts {
            if self.options.is_empty() || self.has(option) {
                columns.push(format!("{count:>width$}"));
            }
        }
        columns.join(" ") + "\n"
    }

    fn has(&self, option: char) -> bool {
        self.options.contains_key(&option)
    }

    /// Keeps a line, and drops the oldest ones beyond `most`.
    fn hold(&mut self, line: &str, most: usize) {
        self.held.push_back(line.to_owned());
        self.held_bytes += line.len();
        while self.held.len() > most {
            self.held_bytes -= self.held.pop_front().map_or(0, |line| line.len());
        }
    }

    fn take_line(&mut self, line: &str, output: &mut String) {
        let text = line.strip_suffix('\n').unwrap_or(line);
        self.lines += 1;

        match &mut self.kind {
            Kind::Head(count) if self.lines > *count => {}
            Kind::From(first) if self.lines < *first => {}
            Kind::Copy | Kind::Head(_) | Kind::From(_) => *output += line,
            Kind::Grep { .. } => self.grep(text, output),
            &mut Kind::Tail(count) => self.hold(line, count),
            Kind::Count { words, bytes } => {
                *words += text.split_whitespace().count();
                *bytes += line.len();
            }
            Kind::Sort { .. } => self.hold(&format!("{text}\n"), usize::MAX),
            Kind::Unique(count) if self.held.front().is_some_and(|held| held == text) => *count += 1,
            Kind::Unique(count) => {
                let count = std::mem::replace(count, 1);
                self.print_repeated(count, output);
                self.hold(text, 1);
            }
        }
    }

    fn grep(&mut self, text: &str, output: &mut String) {
        let inverts = self.has('v');
        let only_matches = self.has('o');
        let has_numbers = self.has('n');
        let is_quiet = self.has('c') || self.has('q');
        let lines_after = self.options.get(&'A').and_then(|count| count.parse::<usize>().ok());
        let Kind::Grep { pattern, matches, lines_to_print } = &mut self.kind else { return };

        let is_match = pattern.is_match(text) != inverts;
        if is_match {
            // With `-A`, a line of `--` separates two groups of lines that are not adjacent.
            let follows_gap = *matches > 0 && *lines_to_print == 0;
            if follows_gap && lines_after.is_some() && !is_quiet {
                *output += "--\n";
            }
            *matches += 1;
            *lines_to_print = lines_after.unwrap_or(0).saturating_add(1);
        } else {
            *lines_to_print = lines_to_print.saturating_sub(1);
        }
        if is_quiet || *lines_to_print == 0 {
            return;
        }

        let separator = if is_match { ':' } else { '-' };
        let number = if has_numbers { format!("{}{separator}", self.lines) } else { String::new() };
        if only_matches {
            for found in pattern.find_iter(text).filter(|found| !found.is_empty()) {
                *output += &format!("{number}{}\n", found.as_str());
            }
        } else {
            *output += &format!("{number}{text}\n");
        }
    }

    /// Prints the line that `uniq` holds, which has come `count` times.
    fn print_repeated(&self, count: usize, output: &mut String) {
        let Some(line) = self.held.front() else { return };
        if self.has('d') && count <= 1 {
            return;
        }

        if self.has('c') {
            *output += &format!("{count:>7} ");
        }
        *output += &format!("{line}\n");
    }

    /// The held lines, sorted by the fields `first` to `last`. Text is compared by bytes, as in the C locale.
    fn sorted(&self, first: usize, last: usize) -> String {
        let is_numeric = self.has('n') || self.options.get(&'k').is_some_and(|field| field.contains('n'));

        let mut by_key: BTreeMap<(i64, String), Vec<&str>> = BTreeMap::new();
        for line in &self.held {
            let fields = self.sort_fields(line.trim_end_matches('\n'));
            let key = Vec::from_iter(fields.into_iter().take(last).skip(first - 1)).join(" ");
            // One map serves both orders: the unused half of its key is the same for all lines.
            let key = if is_numeric { (leading_number(&key), String::new()) } else { (0, key) };

            // Lines with equal keys are ordered by their whole text. With `-u`, only the first of them is kept.
            let equal = by_key.entry(key).or_default();
            if equal.is_empty() || !self.has('u') {
                equal.insert(equal.partition_point(|other| *other <= line.as_str()), line);
            }
        }

        let lines = by_key.into_values().flatten();
        if self.has('r') { lines.rev().collect() } else { lines.collect() }
    }

    /// The fields of a line. Without `-k`, the whole line is one field.
    fn sort_fields<'a>(&self, text: &'a str) -> Vec<&'a str> {
        if !self.has('k') {
            return vec![text];
        }

        match self.options.get(&'t') {
            Some(separator) => text.split(separator).collect(),
            None => text.split_whitespace().collect(),
        }
    }
}

impl Kind {
    /// Returns `None` if an option has an invalid value. `grep` takes its pattern out of `operands`.
    fn new(name: &str, options: &BTreeMap<char, String>, operands: &mut Vec<String>) -> Option<Kind> {
        let lines = options.get(&'n').map_or("10", String::as_str);
        Some(match name {
            "grep" | "egrep" => Kind::grep(name, options, operands)?,
            "head" => Kind::Head(lines.parse().ok()?),
            "tail" if lines.starts_with('+') => Kind::From(lines.parse().ok()?),
            "tail" => Kind::Tail(lines.parse().ok()?),
            "wc" => Kind::Count { words: 0, bytes: 0 },
            "sort" => Kind::sort(options.get(&'k').map_or("1", String::as_str))?,
            "uniq" => Kind::Unique(0),
            _ => Kind::Copy,
        })
    }

    fn grep(name: &str, options: &BTreeMap<char, String>, operands: &mut Vec<String>) -> Option<Kind> {
        if options.get(&'A').is_some_and(|count| count.parse::<usize>().is_err()) {
            return None;
        }
        let given = match options.get(&'e') {
            Some(pattern) => pattern.clone(),
            None if operands.is_empty() => return None,
            None => operands.remove(0),
        };

        let has = |option| options.contains_key(&option);
        let pattern = if has('F') {
            regex_lite::escape(&given)
        } else if has('E') || name == "egrep" {
            given
        } else {
            extended(&given)
        };

        let case = if has('i') { "(?i)" } else { "" };
        let edge = if has('w') { r"\b" } else { "" };
        let pattern = Regex::new(&format!("{case}{edge}(?:{pattern}){edge}")).ok()?;
        Some(Kind::Grep { pattern, matches: 0, lines_to_print: 0 })
    }

    /// Parses the value of `-k`, such as `2`, `2,3` or `2n`.
    fn sort(key: &str) -> Option<Kind> {
        let key = key.replace('n', "");
        let (first, last) = match key.split_once(',') {
            Some((first, last)) => (first.parse().ok()?, last.parse().ok()?),
            None => (key.parse().ok()?, usize::MAX),
        };
        (first > 0).then_some(Kind::Sort { first, last })
    }
}

/// The options by letter, and the other arguments. Returns `None` for an unknown option, or a second value for one.
fn parse_options(args: &[String], switches: &str, with_value: &str) -> Option<(BTreeMap<char, String>, Vec<String>)> {
    let mut options = BTreeMap::new();
    let mut operands = Vec::new();
    // Options for color and buffering are ignored, and so is `-`, which names standard input.
    let mut args = args
        .iter()
        .filter(|arg| !arg.starts_with("--color") && *arg != "--line-buffered" && *arg != "-");

    while let Some(arg) = args.next() {
        let Some(letters) = arg.strip_prefix('-') else {
            operands.push(arg.clone());
            continue;
        };
        // `head -5` means `head -n5`.
        let letters = if letters.parse::<usize>().is_ok() { format!("n{letters}") } else { letters.to_owned() };

        for (index, letter) in letters.char_indices() {
            if switches.contains(letter) {
                options.insert(letter, String::new());
                continue;
            }
            if !with_value.contains(letter) {
                return None;
            }

            let attached = &letters[index + letter.len_utf8()..];
            let value = if attached.is_empty() { args.next()? } else { attached };
            let is_repeated = options.insert(letter, value.to_owned()).is_some();
            if is_repeated {
                return None;
            }
            break;
        }
    }
    Some((options, operands))
}

/// Converts a basic regular expression to an extended one: `a\|b+` becomes `a|b\+`.
///
/// The characters `+?(){}|` are operators with a backslash in a basic expression, and without one in an extended one.
fn extended(basic: &str) -> String {
    let mut pattern = String::new();
    let mut chars = basic.chars().peekable();
    let is_swapped = |c: &char| "+?(){}|".contains(*c);
    while let Some(c) = chars.next() {
        match c {
            '\\' if chars.peek().is_some_and(is_swapped) => pattern.extend(chars.next()),
            '\\' => pattern.extend([c].into_iter().chain(chars.next())),
            c if is_swapped(&c) => pattern.extend(['\\', c]),
            c => pattern.push(c),
        }
    }
    pattern
}

fn leading_number(text: &str) -> i64 {
    let text = text.trim_start();
    let after_digits = text
        .strip_prefix('-')
        .unwrap_or(text)
        .trim_start_matches(|c: char| c.is_ascii_digit());
    text[..text.len() - after_digits.len()].parse().unwrap_or(0)
}
