//! Compiles a command line to a script, by recursive descent and without a separate lexer.
//!
//! This file has the parser's state, and the small steps that all its parts share. The grammar is in the submodules,
//! from the outside in: `statements`, `commands`, `words` and `expansions`.
//!
//! The parser emits operations as it reads. If an operation depends on later text, as a jump does, the parser first
//! *reserves* its index, and fills it in afterwards.
//!
//! Two kinds of text are not ordinary syntax errors:
//!
//! - The console accepts some text that bash would not, such as typographic quotes. It records a [`Repair`] for those.
//! - The console lacks some of bash's syntax, such as `while`. It records a *refusal*: see `unsupported`.

mod blanks;
mod commands;
mod expansions;
mod inline_script;
mod redirections;
mod statements;
mod unsupported;
mod words;

use std::ops::Range;

use self::inline_script::InlineScript;
use super::repairs::{Repair, Repairs, with_edits};
use super::{Edit, InlineShell, Line, Nesting, Operation, Script, without_prompt};
use crate::basics::message::{Message, message};

/// How deeply substitutions, loops and groups may be nested.
const DEPTH_MAX: usize = 8;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum SyntaxError {
    /// The command continues on the next line.
    Incomplete,
    /// The command continues on the next line, and will be refused when it is complete.
    IncompleteUnsupported(Message),
    Invalid(Message),
}

type Parsed<T = ()> = Result<T, SyntaxError>;

/// The text that is being parsed, and the position in it.
#[derive(Default)]
struct Source {
    text: String,
    at: usize,
    /// The position of `text` in the whole line. It is `None` if the line does not contain `text` literally, as for a
    /// quoted script with escapes.
    origin: Option<usize>,
    /// The range of the current line's here-documents, which have been read already and must be skipped. It begins at
    /// the line break that ends the command.
    documents: Option<Range<usize>>,
}

#[derive(Default)]
struct Parser {
    source: Source,
    script: Script,
    /// How deeply the current construct is nested, up to [`DEPTH_MAX`].
    depth: usize,
    nesting: Nesting,
    /// Whether `)` ends a word.
    is_in_parentheses: bool,
    /// The `bash -c` whose script is being parsed. Outside such a script, it is empty.
    inline_script: InlineScript,
    repairs: Repairs,
    /// The edits for [`Line::pasted`].
    pasted: Vec<Edit>,
    /// The error for the first unsupported construct in the line. Parsing continues after it, to find where the refused
    /// command ends.
    refusal: Option<Message>,
    /// The size of the words that brace expansion has produced.
    expanded_bytes: usize,
}

pub(crate) fn parse(line: &str) -> Parsed<Line> {
    let text = without_prompt(line).replace("\r\n", "\n");
    let mut parser = Parser { source: Source { text, origin: Some(0), ..Source::default() }, ..Parser::default() };

    // Removing the prompt has also removed any indentation. If that had spaces outside of ASCII, bash would not skip
    // it.
    let is_unusual_space = |indent: &str| indent.trim().is_empty() && !indent.is_ascii();
    if line.strip_suffix(&parser.source.text).is_some_and(is_unusual_space) {
        parser.repair(Repair::Space, 0..0, "");
    }

    match (parser.list(""), parser.refusal.take()) {
        (Err(SyntaxError::Incomplete), Some(refusal)) => return Err(SyntaxError::IncompleteUnsupported(refusal)),
        (_, Some(refusal)) => return Err(SyntaxError::Invalid(refusal)),
        (parsed, None) => parsed?,
    }

    let Parser { source, script, repairs: Repairs { kinds, edits }, pasted, .. } = parser;
    let repaired = (!edits.is_empty()).then(|| with_edits(&source.text, edits.clone()));
    Ok(Line { script, repairs: kinds, edits, pasted, repaired })
}

impl Parser {
    /// Notes that bash needs `replacement` in place of a range of the current source.
    fn repair(&mut self, kind: Repair, range: Range<usize>, replacement: &str) {
        self.repairs.add(kind);
        if let Some(origin) = self.source.origin {
            self.repairs
                .edit(kind, origin + range.start..origin + range.end, replacement);
        }
    }

    /// Notes that a range of the current source belongs to the transcript, and that bash needs `replacement` there.
    fn note_pasted(&mut self, range: Range<usize>, replacement: &str) {
        if let Some(origin) = self.source.origin {
            self.pasted
                .push(Edit::new(origin + range.start..origin + range.end, replacement));
        }
    }

    /// Notes that bash needs `replacement` in place of the character that has just been read.
    fn repair_last(&mut self, kind: Repair, read: char, replacement: &str) {
        self.repair(kind, self.source.at - read.len_utf8()..self.source.at, replacement);
    }

    fn rest(&self) -> &str {
        &self.source.text[self.source.at..]
    }

    fn eat(&mut self, token: &str) -> bool {
        let is_next = self.rest().starts_with(token);
        if is_next {
            self.source.at += token.len();
        }
        is_next
    }

    /// Reads one character. At the end of a line, it also skips the here-documents that have been read ahead.
    fn next(&mut self) -> Option<char> {
        let c = self.rest().chars().next()?;
        match self
            .source
            .documents
            .take_if(|documents| documents.start == self.source.at)
        {
            Some(documents) => self.source.at = documents.end,
            None => self.source.at += c.len_utf8(),
        }
        Some(c)
    }

    /// Whether the keyword comes next as a whole word, so that `do` does not match `docker`.
    fn is_at_keyword(&self, keyword: &str) -> bool {
        let Some(after) = self.rest().strip_prefix(keyword) else { return false };
        let is_delimiter = |c: char| c.is_whitespace() || ";&|<>)".contains(c);
        // A closing parenthesis needs no delimiter after it, as in `$(pwd)/bin`.
        keyword == ")" || after.chars().next().is_none_or(is_delimiter)
    }

    /// Reads the keyword, if it comes next.
    fn keyword(&mut self, keyword: &str) -> bool {
        self.is_at_keyword(keyword) && self.eat(keyword)
    }

    /// The error for the token that comes next. At the end of the text, the command is only incomplete.
    fn unexpected<T>(&self) -> Parsed<T> {
        if self.rest().is_empty() {
            return Err(SyntaxError::Incomplete);
        }

        let token = self.rest().split_whitespace().next().unwrap_or("newline");
        Err(SyntaxError::Invalid(message!("sh-syntax-error", token)))
    }

    fn skip_separators(&mut self, separators: &[char]) -> Parsed {
        self.skip_blanks()?;
        while self.rest().starts_with(separators) {
            self.next();
            self.skip_blanks()?;
        }
        Ok(())
    }

    /// Calls `parse` one level deeper, for the inside of a construct.
    fn nested<T>(&mut self, is_in_parentheses: bool, parse: impl FnOnce(&mut Parser) -> Parsed<T>) -> Parsed<T> {
        if self.depth == DEPTH_MAX {
            return Err(SyntaxError::Invalid(message!("sh-nesting-limit", max = DEPTH_MAX)));
        }

        let outer = std::mem::replace(&mut self.is_in_parentheses, is_in_parentheses);
        self.depth += 1;
        let parsed = parse(self);
        self.depth -= 1;
        self.is_in_parentheses = outer;
        parsed
    }

    /// Calls `parse` one level deeper, where `)` ends a word.
    fn nested_in_parentheses<T>(&mut self, parse: impl FnOnce(&mut Parser) -> Parsed<T>) -> Parsed<T> {
        self.nested(/* is_in_parentheses */ true, parse)
    }

    /// Calls `parse` one level deeper, where `)` is an ordinary character.
    fn nested_plain<T>(&mut self, parse: impl FnOnce(&mut Parser) -> Parsed<T>) -> Parsed<T> {
        self.nested(/* is_in_parentheses */ false, parse)
    }

    /// Calls `parse` on text that was quoted in the line, such as the script of `bash -c`.
    ///
    /// If that text is incomplete, it is an error, because no further line can complete it.
    fn within<T>(&mut self, text: String, parse: impl FnOnce(&mut Parser) -> Parsed<T>) -> Parsed<T> {
        // The text has just been read, so its last occurrence before the position is where it is in the line.
        let origin = self
            .source
            .origin
            .and_then(|outer| Some(outer + self.source.text[..self.source.at].rfind(&text)?));

        let outer = std::mem::replace(&mut self.source, Source { text, origin, ..Source::default() });
        let parsed = self.nested_plain(parse).map_err(|error| match error {
            SyntaxError::Incomplete => SyntaxError::Invalid(message!("sh-not-closed")),
            error => error,
        });
        self.source = outer;
        parsed
    }

    /// Calls `parse` for a construct that begins at the operation `start`, and that may be a subshell.
    fn starting_at<T>(&mut self, start: usize, parse: impl FnOnce(&mut Parser) -> Parsed<T>) -> Parsed<T> {
        self.nesting.0.push(start);
        let parsed = parse(self);
        self.nesting.0.pop();
        parsed
    }

    /// Calls `parse` for the commands of a subshell.
    fn in_subshell(&mut self, inline: Option<InlineShell>, parse: impl FnOnce(&mut Parser) -> Parsed) -> Parsed {
        let start = self.script.len();
        self.script
            .push(Operation::BeginSubshell { outer: self.nesting.clone(), inline });
        self.starting_at(start, parse)
    }

    /// Appends a placeholder operation, which only jumps to the next one, and returns its index for later replacement.
    fn reserve(&mut self) -> usize {
        self.script.push(Operation::Jump(self.script.len() + 1));
        self.script.len() - 1
    }

    /// Ends a capture of standard output, which begins at the reserved operation `capture`.
    fn end_capture(&mut self, capture: usize) {
        self.script[capture] = Operation::Capture;
        self.script.push(Operation::EndCapture(capture));
    }
}
