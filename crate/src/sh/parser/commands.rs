//! Parses a simple command: its assignments, its arguments and its redirections.

use super::blanks::starts_with_option;
use super::words::Role;
use super::{Parsed, Parser};
use crate::message::message;
use crate::sh::Command;
use crate::sh::word::{Part, Word, is_name, split_name};

/// The commands whose arguments are text. Typographic dashes stay in those arguments, except in short options.
const TEXT_COMMANDS: [&str; 3] = ["echo", "printf", "grep"];

/// Whether any word so far is one of the [`TEXT_COMMANDS`], as in `docker exec NAME echo`.
fn has_text_command(words: &[Word]) -> bool {
    words.iter().any(|word| TEXT_COMMANDS.contains(&&*word.source))
}

impl Parser {
    /// Parses assignments, words and redirections, up to the next operator.
    pub(super) fn simple_command(&mut self) -> Parsed<Command> {
        let start = self.source.at;
        let mut command = Command::default();
        let mut end = start;
        loop {
            // `// text` is a comment after other commands, but an argument of `echo`, `printf` and `grep`.
            if has_text_command(&command.words) && self.skip_to_slashes() {
                command.words.push(self.adjacent_word(Role::Text)?.word);
                continue;
            }
            if self.redirection(&mut command)? {
                continue;
            }

            if command.words.is_empty() && self.is_at_assignment()? {
                command.assignments.push(self.assignment()?);
            } else if !self.argument(&mut command.words)? {
                break;
            }
            // The command's `source` ends before its first redirection, so a correction that replaces it keeps them.
            if command.redirections.is_empty() {
                end = self.source.at;
            }
        }

        if self.source.at == start {
            return self.unexpected();
        }

        command.source = self.source.text[start..end].to_owned();
        command.range = self.source.origin.map(|origin| origin + start..origin + end);
        // Within `docker exec NAME bash -c "…"`, each command gets the words before `bash`.
        if !command.words.is_empty() {
            command.words.splice(..0, self.inline_script.prefix.iter().cloned());
            command
                .inherited_variables
                .clone_from(&self.inline_script.inherited_variables);
        }
        Ok(command)
    }

    /// Whether `NAME=` comes next. An array and `+=` are refused.
    fn is_at_assignment(&mut self) -> Parsed<bool> {
        let (name, after) = split_name(self.rest());
        if !is_name(name) {
            return Ok(false);
        }
        if after.starts_with("=(") || after.starts_with("+=") {
            let written = format!("{name}{}…", &after[..2]);
            self.refuse(&written, message!("sh-use-assignment"));
            self.skip_array()?;
            return Ok(false);
        }
        Ok(after.starts_with('='))
    }

    fn assignment(&mut self) -> Parsed<(String, Word)> {
        let name = split_name(self.rest()).0.to_owned();
        let mut value = self.adjacent_word(Role::Text)?.word;
        // The word was read with its `NAME=`, which is not part of the value.
        if let Some(Part::Text(text)) = value.parts.first_mut() {
            text.drain(..=name.len());
        }
        Ok((name, value))
    }

    /// Reads the next word, repairs its dashes, expands its braces, and adds the results to `words`.
    ///
    /// Returns false at the end of the command.
    fn argument(&mut self, words: &mut Vec<Word>) -> Parsed<bool> {
        let is_text = has_text_command(words);
        let is_export = words.first().is_some_and(|first| first.source == "export");
        let role = if is_text || is_export { Role::Text } else { Role::Argument };
        let Some(mut written) = self.written_word(role)? else { return Ok(false) };

        let source = &written.word.source;
        let (name, after) = split_name(source);
        let is_short_option = starts_with_option(source) && source.chars().count() <= 3;
        let repairs_dashes = !is_text || is_short_option;
        written.word.is_declaration = is_export && is_name(name) && after.starts_with('=');
        // The parser's `with_hyphens` also records the repair, which needs the word's position in the line.
        if repairs_dashes {
            written.word = self.with_hyphens(&written.word);
        }

        let previous_word = words.last().map_or("", |last| &last.source);
        if !is_text && written.is_template(previous_word) {
            words.push(self.keep_braces(written));
            return Ok(true);
        }

        let declaration = written.word.is_declaration.then(|| written.word.source.clone());
        let expanded = self.expand_braces(written)?;
        // In `export A={x,y}$B`, bash splits the value of `$B`, unlike in other declarations. The console refuses that.
        if let Some(source) = declaration
            && expanded.len() > 1
        {
            self.refuse(&source, message!("sh-use-words"));
        }

        // Brace expansion parses its words anew from the original spelling, so their dashes need repairing again.
        for word in expanded {
            words.push(if repairs_dashes { word.with_hyphens() } else { word });
        }
        Ok(true)
    }
}
