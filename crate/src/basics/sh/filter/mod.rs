//! Filters: the commands that can read a pipe, such as `grep`, `head` and `sort`.
//!
//! A filter takes its input in pieces, so it can process the output of a consumer that never ends.

mod grep;
mod options;
mod pattern;
mod sort;

use std::collections::VecDeque;

use self::grep::Grep;
use self::options::{Options, parse_options};
use self::sort::{SortKey, sorted};
use super::{check_length, unsupported};
use crate::basics::message::{Message, message};

/// Each filter's name, its options without a value, its options with one, and its usage for an error. A usage ends
/// in `...` if the real program reads several files as one. The others would print each file's name.
pub(crate) const FILTERS: [(&str, &str, &str, &str); 10] = [
    ("cat", "", "", "cat [FILE]..."),
    ("less", "", "", "less [FILE]..."),
    ("more", "", "", "more [FILE]..."),
    ("grep", "cEFinoqvw", "Ae", "grep [-cEFinoqvw] [-A LINES] PATTERN [FILE]"),
    ("egrep", "cinoqvw", "Ae", "egrep [-cinoqvw] [-A LINES] PATTERN [FILE]"),
    ("head", "", "n", "head [-n LINES] [FILE]"),
    ("tail", "", "n", "tail [-n [+]LINES] [FILE]"),
    ("wc", "clw", "", "wc [-clw] [FILE]"),
    ("sort", "nru", "kt", "sort [-nru] [-t SEPARATOR] [-k FIELD] [FILE]..."),
    ("uniq", "cd", "", "uniq [-cd] [FILE]"),
];

/// A kind of filter, with the state that only that kind has.
#[derive(Debug, Clone, Default)]
enum Kind {
    /// `cat`, `less` and `more`.
    #[default]
    Copy,
    Grep(Grep),
    /// `head`, with the number of lines to print.
    Head(usize),
    /// `tail -n +N`, with the number of the first line to print.
    From(usize),
    /// `tail`, with the number of lines to print.
    Tail(usize),
    /// `wc`.
    Count {
        words: usize,
        bytes: usize,
        file: Option<String>,
    },
    Sort(SortKey),
    /// `uniq`, with the number of times that the current line has occurred in a row.
    Unique(usize),
}

/// A running filter. The default one copies its input.
#[derive(Debug, Clone, Default)]
pub(crate) struct Filter {
    kind: Kind,
    options: Options,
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
    pub(crate) fn new(name: &str, args: &[String]) -> Option<Result<(Filter, Vec<String>), Message>> {
        let (_, switches, with_value, usage) = FILTERS.into_iter().find(|(known, ..)| *known == name)?;

        if let Some((options, mut operands)) = parse_options(args, switches, with_value)
            && let Some(kind) = Kind::new(name, &options, &mut operands)
            && let Some(files) = files_among(operands, usage.ends_with("..."))
        {
            return Some(kind.map(|kind| (Filter { kind, options, ..Filter::default() }, files)));
        }
        Some(Err(message!("sh-only", usage)))
    }

    /// Takes a piece of input, and returns the output for it.
    pub(crate) fn write(&mut self, input: &str) -> Result<String, Message> {
        if matches!(self.kind, Kind::Copy) {
            return Ok(input.to_owned());
        }

        // How many lines GNU grep prints before it notices binary input depends on its buffer.
        if matches!(self.kind, Kind::Grep(_)) && input.contains('\0') {
            return Err(unsupported("grep BINARY", message!("sh-use-text-input")));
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
    pub(crate) fn has_ended(&self) -> bool {
        match &self.kind {
            Kind::Head(count) => self.lines >= *count,
            Kind::Grep(grep) => grep.matches > 0 && self.has('q'),
            _ => false,
        }
    }

    /// Ends the input. Returns the rest of the output, and the exit code.
    pub(crate) fn finish(mut self) -> (String, i32) {
        let unfinished_line = std::mem::take(&mut self.partial);
        let mut output = String::new();
        if !unfinished_line.is_empty() {
            self.take_line(&unfinished_line, &mut output);
        }

        match self.kind {
            Kind::Grep(Grep { matches, .. }) if self.has('c') && !self.has('q') => output += &format!("{matches}\n"),
            Kind::Tail(_) => output.extend(self.held.iter().map(String::as_str)),
            Kind::Count { words, bytes, ref file } => {
                // `wc` counts line breaks, which an unfinished last line lacks.
                let lines = if unfinished_line.is_empty() { self.lines } else { self.lines - 1 };
                output = self.counts([('l', lines), ('w', words), ('c', bytes)], file.as_deref());
            }
            Kind::Sort(key) => output = sorted(&self.held, key, &self.options),
            Kind::Unique(count) => self.print_repeated(count, &mut output),
            _ => {}
        }

        // `grep` fails if nothing has matched.
        let status = if matches!(self.kind, Kind::Grep(Grep { matches: 0, .. })) { 1 } else { 0 };
        (output, status)
    }

    /// Formats the output of `wc`. `counts` pairs each option's letter with its count. Without options, all are
    /// printed.
    fn counts(&self, counts: [(char, usize); 3], file: Option<&str>) -> String {
        // `wc` pads its columns unless it prints only one. No count of a file can be wider than its size.
        let [.., (_, bytes)] = counts;
        let width = match file {
            _ if self.options.len() == 1 => 0,
            Some(name) if name != "-" => bytes.to_string().len(),
            _ => 7,
        };

        let mut columns = Vec::new();
        for (option, count) in counts {
            if self.options.is_empty() || self.has(option) {
                columns.push(format!("{count:>width$}"));
            }
        }
        columns.extend(file.map(str::to_owned));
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

    /// Takes one line with its line break, which only the last line of the input may lack.
    fn take_line(&mut self, line: &str, output: &mut String) {
        let text = line.strip_suffix('\n').unwrap_or(line);
        self.lines += 1;

        match &mut self.kind {
            Kind::Head(count) if self.lines > *count => {}
            Kind::From(first) if self.lines < *first => {}
            Kind::Copy | Kind::Head(_) | Kind::From(_) => *output += line,
            Kind::Grep(grep) => grep.take_line(text, self.lines, &self.options, output),
            &mut Kind::Tail(count) => self.hold(line, count),
            Kind::Count { words, bytes, .. } => {
                *words += text.split_whitespace().count();
                *bytes += line.len();
            }
            Kind::Sort(_) => self.hold(&format!("{text}\n"), usize::MAX),
            Kind::Unique(count) if self.held.front().is_some_and(|held| held == text) => *count += 1,
            // A different line ends the repeats of the held one, and takes its place.
            Kind::Unique(count) => {
                let previous_count = std::mem::replace(count, 1);
                self.print_repeated(previous_count, output);
                self.hold(text, 1);
            }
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
}

/// The files to read in place of the input, which `-` names. Returns `None` if the filter cannot read all of them.
fn files_among(operands: Vec<String>, joins_files: bool) -> Option<Vec<String>> {
    match operands.as_slice() {
        [only] if only == "-" => Some(Vec::new()),
        [_, _, ..] if !joins_files || operands.iter().any(|operand| operand == "-") => None,
        _ => Some(operands),
    }
}

impl Kind {
    /// Returns `None` if an option has an invalid value. `grep` takes its pattern out of `operands`, and
    /// fails if that is invalid.
    fn new(name: &str, options: &Options, operands: &mut Vec<String>) -> Option<Result<Kind, Message>> {
        let lines = options.get(&'n').map_or("10", String::as_str);
        Some(Ok(match name {
            "grep" | "egrep" => return Some(Grep::new(name, options, operands)?.map(Kind::Grep)),
            "head" => Kind::Head(lines.parse().ok()?),
            "tail" if lines.starts_with('+') => Kind::From(lines.parse().ok()?),
            "tail" => Kind::Tail(lines.parse().ok()?),
            "wc" => Kind::Count { words: 0, bytes: 0, file: operands.first().cloned() },
            "sort" => Kind::Sort(SortKey::parse(options.get(&'k').map_or("1", String::as_str))?),
            "uniq" => Kind::Unique(0),
            _ => Kind::Copy,
        }))
    }
}
