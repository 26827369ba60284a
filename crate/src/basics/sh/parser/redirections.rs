//! Reads redirections and here-documents.

use super::words::{Role, WrittenWord};
use super::{Parsed, Parser, Source, SyntaxError};
use crate::basics::message::message;
use crate::basics::sh::{Command, Redirection, Repair, Stream, Word};

/// What an interactive shell prints before each line of a here-document.
const SECOND_PROMPT: &str = "> ";

/// The position of the first line break after `start` that no backslash continues.
fn end_of_command_line(text: &str, start: usize) -> Option<usize> {
    let mut breaks = text[start..].match_indices('\n').map(|(index, _)| start + index);
    breaks.find(|index| !text[..*index].trim_end().ends_with('\\'))
}

impl Parser {
    /// Reads a redirection into `command`, and returns whether one came next.
    pub(super) fn redirection(&mut self, command: &mut Command) -> Parsed<bool> {
        self.skip_blanks()?;
        // The `<` of a placeholder such as `<topic>` begins a word.
        if self.placeholder().is_some() {
            return Ok(false);
        }

        // `2>&1` and `>&2` are treated as appending to `/dev/stdout` and `/dev/stderr`.
        let output = |stream, path, appends| Redirection::Output { stream, path, appends };
        let redirection = if self.eat("2>&1") {
            output(Stream::Stderr, Word::text("/dev/stdout"), /* appends */ true)
        } else if self.eat(">&2") || self.eat("1>&2") {
            output(Stream::Stdout, Word::text("/dev/stderr"), /* appends */ true)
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
            let next = operators
                .into_iter()
                .find(|(operator, _)| self.rest().starts_with(operator));
            let Some((operator, stream)) = next else { return Ok(false) };
            self.source.at += operator.len();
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

    /// Reads the marker of a here-document, and its body from the lines after this one.
    fn here_document(&mut self) -> Parsed<Word> {
        let strips_tabs = self.eat("-");
        let marker = self.operand(Role::Text)?.word;
        let end_marker = marker.unexpanded().unwrap_or_default();
        let body = self.document_body(&end_marker, strips_tabs)?;

        // Quotes in the marker, as in `<<'EOF'`, turn off expansions in the body.
        let is_quoted = marker.source != end_marker;
        if is_quoted { Ok(Word::text(&body)) } else { self.within(body, Parser::document) }
    }

    /// Reads ahead to the line with `end_marker`, and returns the text before it. `strips_tabs` is true after `<<-`.
    ///
    /// The parser stays in the command's line. `Source::documents` makes it skip the body when that line ends.
    fn document_body(&mut self, end_marker: &str, strips_tabs: bool) -> Parsed<String> {
        // The body follows the command's line, or an earlier here-document of that line.
        let Source { text, at, documents, .. } = &mut self.source;
        let command_end = end_of_command_line(text, *at).ok_or(SyntaxError::Incomplete)?;
        let body_start = documents.as_ref().map_or(command_end + 1, |earlier| earlier.end);
        let mut lines = text[body_start..].split_inclusive('\n');

        let mut body_lines = Vec::new();
        let mut body_end = body_start;
        let marker_line = loop {
            let line = lines.next().ok_or(SyntaxError::Incomplete)?;
            if line.trim_start_matches(SECOND_PROMPT).trim() == end_marker {
                break line;
            }
            body_end += line.len();
            body_lines.push(if strips_tabs { line.trim_start_matches('\t') } else { line });
        };
        *documents = Some(command_end..body_end + marker_line.len());

        // A document that was copied from a terminal has a prompt before each line, including the last.
        let has_prompts = marker_line.starts_with(SECOND_PROMPT);
        let mut body = String::new();
        for line in body_lines {
            body += if has_prompts { line.strip_prefix(SECOND_PROMPT).unwrap_or(line) } else { line };
        }

        // Bash accepts no white space around the marker, except for the tabs that `<<-` strips.
        let written = marker_line.trim_end_matches('\n');
        let as_bash_reads = if strips_tabs { written.trim_start_matches('\t') } else { written };
        if !has_prompts && as_bash_reads != end_marker {
            let range = body_end..body_end + written.len();
            self.repair(Repair::EndMarker, range, end_marker);
        } else if has_prompts {
            let range = body_start..body_end + written.len();
            self.note_pasted(range, &format!("{body}{end_marker}"));
        }
        Ok(body)
    }
}

impl Redirection {
    pub(crate) fn is_input(&self) -> bool {
        !matches!(self, Redirection::Output { .. })
    }
}
