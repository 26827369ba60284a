//! Reads redirections and here-documents.

use super::words::{Role, WrittenWord};
use super::{Parsed, Parser, Source, SyntaxError};
use crate::message::message;
use crate::sh::{Command, Redirection, Repair, Stream, Word};

impl Parser {
    /// Whether one came next.
    pub(super) fn redirection(&mut self, command: &mut Command) -> Parsed<bool> {
        self.skip_blanks()?;
        let output = |stream, path, appends| Redirection::Output { stream, path, appends };
        let redirection = if self.placeholder().is_some() {
            return Ok(false);
        } else if self.eat("2>&1") {
            output(Stream::Stderr, Word::text("/dev/stdout"), true)
        } else if self.eat(">&2") || self.eat("1>&2") {
            output(Stream::Stdout, Word::text("/dev/stderr"), true)
        } else if self.eat("<<<") {
            let mut word = self.operand(Role::Text)?.word;
            word.push('\n');
            Redirection::Text(word)
        } else if self.eat("<<") {
            Redirection::Text(self.here_document()?)
        } else if self.unsupported_redirection()? {
            return Ok(true);
        } else if self.eat("<") || self.eat("0<") {
            Redirection::Input(self.path()?)
        } else {
            let operators =
                [("&>", Stream::Both), ("2>", Stream::Stderr), ("1>", Stream::Stdout), (">", Stream::Stdout)];
            let Some((_, stream)) = operators.into_iter().find(|(operator, _)| self.eat(operator)) else {
                return Ok(false);
            };
            let appends = self.eat(">");
            output(stream, self.path()?, appends)
        };
        command.redirections.push(redirection);
        Ok(true)
    }

    fn operand(&mut self, role: Role) -> Parsed<WrittenWord> {
        self.written_word(role)?
            .ok_or_else(|| SyntaxError::Invalid(message!("sh-missing-file-name")))
    }

    fn path(&mut self) -> Parsed<Word> {
        let written = self.operand(Role::Argument)?;
        let word = self.keep_braces(written);
        Ok(self.with_hyphens(&word))
    }

    /// Reads ahead to the lines after this one.
    fn here_document(&mut self) -> Parsed<Word> {
        let strips_tabs = self.eat("-");
        let marker = self.operand(Role::Text)?.word;
        let end = marker.unexpanded().unwrap_or_default();
        let Source { text, at, documents, .. } = &mut self.source;
        let mut breaks = text[*at..].match_indices('\n').map(|(index, _)| *at + index);
        let line_end = breaks
            .find(|index| !text[..*index].trim_end().ends_with('\\'))
            .ok_or(SyntaxError::Incomplete)?;
        let mut lines = text[documents.clone().map_or(line_end + 1, |earlier| earlier.end)..].split_inclusive('\n');
        let mut position = text.len() - lines.clone().map(str::len).sum::<usize>();
        let mut body = Vec::new();
        let last = loop {
            let line = lines.next().ok_or(SyntaxError::Incomplete)?;
            position += line.len();
            if line.trim_start_matches("> ").trim() == end {
                break line;
            }
            body.push(if strips_tabs { line.trim_start_matches('\t') } else { line });
        };
        // An interactive shell's second prompt.
        let has_prompts = last.starts_with("> ");
        let written = last.trim_end_matches('\n');
        let is_exact = has_prompts || written.trim_start_matches(|c| strips_tabs && c == '\t') == end;
        let written = position - last.len()..position - last.len() + written.len();
        let body = body
            .into_iter()
            .map(|line| line.strip_prefix("> ").filter(|_| has_prompts).unwrap_or(line));
        let body: String = body.collect();
        *documents = Some(line_end..position);
        if !is_exact {
            self.repair(Repair::EndMarker, written, &end);
        }
        if marker.source == end { self.within(body, Parser::document) } else { Ok(Word::text(&body)) }
    }
}

impl Redirection {
    pub(super) fn is_input(&self) -> bool {
        !matches!(self, Redirection::Output { .. })
    }
}
