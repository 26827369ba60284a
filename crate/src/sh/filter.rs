//! The commands that can read a pipe. Each takes its input in pieces, so it can follow a consumer that never ends.

use std::collections::VecDeque;

use regex_lite::Regex;

use super::check_length;
use crate::message::{Message, message};
use crate::ordered::BTreeMap;

/// Name, options without a value, options with one, and the usage for an error.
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
    /// `context` counts the lines after a match that are still to be printed.
    Grep {
        pattern: Regex,
        matches: usize,
        context: usize,
    },
    Head(usize),
    /// `tail -n +N`.
    From(usize),
    Tail(usize),
    Count {
        words: usize,
        bytes: usize,
    },
    Sort {
        fields: (usize, usize),
    },
    /// How often the held line has come.
    Unique(usize),
}

/// The default copies its input.
#[derive(Debug, Clone, Default)]
pub struct Filter {
    kind: Kind,
    options: BTreeMap<char, String>,
    /// The start of a line that has no line break yet.
    partial: String,
    lines: usize,
    held: VecDeque<String>,
    held_bytes: usize,
}

impl Filter {
    /// `None` if `name` is no filter. Also returns the files that it reads in place of its input.
    pub fn new(name: &str, args: &[String]) -> Option<Result<(Filter, Vec<String>), Message>> {
        let (_, switches, with_value, usage) = FILTERS.into_iter().find(|(known, ..)| *known == name)?;
        let parsed = parse_options(args, switches, with_value).and_then(|(options, mut operands)| {
            let kind = Kind::new(name, &options, &mut operands)?;
            Some((Filter { kind, options, ..Filter::default() }, operands))
        });
        Some(parsed.ok_or_else(|| message!("sh-only", usage)))
    }

    /// Returns the output.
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

    /// Whether it reads no more.
    pub fn has_ended(&self) -> bool {
        match self.kind {
            Kind::Head(count) => self.lines >= count,
            Kind::Grep { matches, .. } => matches > 0 && self.has('q'),
            _ => false,
        }
    }

    /// The rest of the output, and the exit code.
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
                let counts = [('l', self.lines - usize::from(!line.is_empty())), ('w', words), ('c', bytes)];
                let counts = counts
                    .iter()
                    .filter(|(option, _)| self.options.is_empty() || self.has(*option));
                let width = if self.options.len() == 1 { 0 } else { 7 };
                output = counts
                    .map(|(_, count)| format!("{count:>width$}"))
                    .collect::<Vec<_>>()
                    .join(" ")
                    + "\n";
            }
            Kind::Sort { fields } => output = self.sorted(fields),
            Kind::Unique(count) => self.print_repeated(count, &mut output),
            _ => {}
        }
        (output, i32::from(matches!(self.kind, Kind::Grep { matches: 0, .. })))
    }

    fn has(&self, option: char) -> bool {
        self.options.contains_key(&option)
    }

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
                (*words, *bytes) = (*words + text.split_whitespace().count(), *bytes + line.len())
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
        let [inverts, only_matches, has_numbers] = ['v', 'o', 'n'].map(|option| self.has(option));
        let is_quiet = self.has('c') || self.has('q');
        let after = self.options.get(&'A').and_then(|count| count.parse::<usize>().ok());
        let Kind::Grep { pattern, matches, context } = &mut self.kind else { return };
        let is_match = pattern.is_match(text) != inverts;
        // `context` is one more than the lines to print, so that 0 means that a line has been left out.
        if is_match && after.is_some() && *matches > 0 && *context == 0 && !is_quiet {
            *output += "--\n";
        }
        *matches += usize::from(is_match);
        *context = if is_match { after.unwrap_or(0).saturating_add(1) } else { context.saturating_sub(1) };
        if is_quiet || *context == 0 {
            return;
        }
        let number =
            if has_numbers { format!("{}{}", self.lines, if is_match { ':' } else { '-' }) } else { String::new() };
        let found = pattern
            .find_iter(text)
            .map(|found| found.as_str())
            .filter(|found| !found.is_empty());
        for text in if only_matches { found.collect() } else { vec![text] } {
            *output += &format!("{number}{text}\n");
        }
    }

    fn print_repeated(&self, count: usize, output: &mut String) {
        let Some(line) = self.held.front().filter(|_| count > 1 || !self.has('d')) else { return };
        *output += &if self.has('c') { format!("{count:>7} {line}\n") } else { format!("{line}\n") };
    }

    /// By bytes, as in the C locale.
    fn sorted(&self, (first, last): (usize, usize)) -> String {
        let mut by_key: BTreeMap<(i64, String), Vec<&str>> = BTreeMap::new();
        for line in &self.held {
            let text = line.trim_end_matches('\n');
            let fields: Vec<&str> = match self.options.get(&'t') {
                _ if !self.has('k') => vec![text],
                Some(separator) => text.split(separator).collect(),
                None => text.split_whitespace().collect(),
            };
            let key = fields
                .into_iter()
                .take(last)
                .skip(first - 1)
                .collect::<Vec<_>>()
                .join(" ");
            let key = match self.has('n') || self.options.get(&'k').is_some_and(|field| field.contains('n')) {
                true => (leading_number(&key), String::new()),
                false => (0, key),
            };
            let equal = by_key.entry(key).or_default();
            if equal.is_empty() || !self.has('u') {
                equal.insert(equal.partition_point(|other| *other <= line.as_str()), line);
            }
        }
        let lines = by_key.into_values().flatten();
        if self.has('r') { lines.rev().collect() } else { lines.collect() }
    }
}

impl Kind {
    fn new(name: &str, options: &BTreeMap<char, String>, operands: &mut Vec<String>) -> Option<Kind> {
        let lines = options.get(&'n').map_or("10", String::as_str);
        Some(match name {
            "grep" | "egrep" => {
                let given = options
                    .get(&'e')
                    .cloned()
                    .or_else(|| (!operands.is_empty()).then(|| operands.remove(0)))?;
                let has = |option| options.contains_key(&option);
                let pattern = match name == "egrep" || has('E') {
                    _ if has('F') => regex_lite::escape(&given),
                    true => given,
                    false => extended(&given),
                };
                let case = if has('i') { "(?i)" } else { "" };
                let edge = if has('w') { r"\b" } else { "" };
                options
                    .get(&'A')
                    .map_or(Some(0), |count| count.parse::<usize>().ok())?;
                Kind::Grep {
                    pattern: Regex::new(&format!("{case}{edge}(?:{pattern}){edge}")).ok()?,
                    matches: 0,
                    context: 0,
                }
            }
            "head" => Kind::Head(lines.parse().ok()?),
            "tail" if lines.starts_with('+') => Kind::From(lines.parse().ok()?),
            "tail" => Kind::Tail(lines.parse().ok()?),
            "wc" => Kind::Count { words: 0, bytes: 0 },
            "sort" => {
                let key = options.get(&'k').map_or("1".to_owned(), |key| key.replace('n', ""));
                let (first, last) = key
                    .split_once(',')
                    .map_or((&*key, None), |(first, last)| (first, Some(last)));
                let last = last.map_or(Some(usize::MAX), |last| last.parse().ok())?;
                Kind::Sort { fields: (first.parse().ok().filter(|first| *first > 0)?, last) }
            }
            "uniq" => Kind::Unique(0),
            _ => Kind::Copy,
        })
    }
}

/// The options by letter, and the other arguments. `None` for an unknown option.
fn parse_options(args: &[String], switches: &str, with_value: &str) -> Option<(BTreeMap<char, String>, Vec<String>)> {
    let mut options = BTreeMap::new();
    let mut operands = Vec::new();
    let mut args = args
        .iter()
        .filter(|arg| !arg.starts_with("--color") && *arg != "--line-buffered" && *arg != "-");
    while let Some(arg) = args.next() {
        let Some(letters) = arg.strip_prefix('-') else {
            operands.push(arg.clone());
            continue;
        };
        // `head -5`.
        let letters = if letters.parse::<usize>().is_ok() { format!("n{letters}") } else { letters.to_owned() };
        for (index, letter) in letters.char_indices() {
            if switches.contains(letter) {
                options.insert(letter, String::new());
                continue;
            }
            let attached = Some(&letters[index + letter.len_utf8()..]).filter(|value| !value.is_empty());
            let value = attached
                .or_else(|| args.next().map(String::as_str))
                .filter(|_| with_value.contains(letter))?;
            if options.insert(letter, value.to_owned()).is_some() {
                return None;
            }
            break;
        }
    }
    Some((options, operands))
}

/// A basic regular expression as an extended one, in which the backslash has the opposite meaning for some characters.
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
    let sign = usize::from(text.starts_with('-'));
    let end = text[sign..]
        .find(|c: char| !c.is_ascii_digit())
        .map_or(text.len(), |end| sign + end);
    text[..end].parse().unwrap_or(0)
}
