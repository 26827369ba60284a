//! Parses a simple command: its assignments, its arguments and its redirections.
//!
//! An argument gets two corrections for text that was copied from a web page. Its typographic dashes become hyphens, as
//! in `–topic`. And the braces of a *template* such as `--topic {a,b}` are kept, and not expanded. The arguments of a
//! *text command* are exempt from both, because there such characters are usually meant.

use super::blanks::starts_with_option;
use super::words::{Role, WrittenWord};
use super::{Parsed, Parser};
use crate::basics::message::message;
use crate::basics::sh::Command;
use crate::basics::sh::word::{Part, Word, is_name, split_name};

/// The commands whose arguments are text. Typographic dashes stay in those arguments, except in short options.
const TEXT_COMMANDS: [&str; 3] = ["echo", "printf", "grep"];

/// Whether any word so far is one of the [`TEXT_COMMANDS`], as in `docker exec NAME echo`.
fn has_text_command(words: &[Word]) -> bool {
    words.iter().any(|word| TEXT_COMMANDS.contains(&&*word.source))
}

/// Whether the word is an option of up to three characters, such as `-n` or `-ne`.
fn is_short_option(source: &str) -> bool {
    starts_with_option(source) && source.chars().count() <= 3
}

/// Whether the word has the form `NAME=VALUE`.
fn is_name_and_value(source: &str) -> bool {
    let (name, after) = split_name(source);
    is_name(name) && after.starts_with('=')
}

impl Parser {
    /// Parses assignments, words and redirections, up to the next operator.
    pub(super) fn simple_command(&mut self) -> Parsed<Command> {
        let start = self.source.at;
        let mut command = Command { nesting: self.nesting.clone(), ..Command::default() };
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
            } else {
                let has_read = self.argument(&mut command.words)?;
                if !has_read {
                    break;
                }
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

        written.word.is_declaration = is_export && is_name_and_value(&written.word.source);
        let repairs_dashes = !is_text || is_short_option(&written.word.source);
        if repairs_dashes {
            // The parser's `with_hyphens` also records the repair, which needs the word's position in the line.
            written.word = self.with_hyphens(&written.word);
        }

        let previous_word = words.last().map_or("", |last| &last.source);
        if !is_text && written.is_template(previous_word) {
            words.push(self.keep_braces(written));
            return Ok(true);
        }

        // Brace expansion parses its words anew from the original spelling, so their dashes need repairing again.
        for word in self.expand_argument(written)? {
            words.push(if repairs_dashes { word.with_hyphens() } else { word });
        }
        Ok(true)
    }

    /// Expands the braces of an argument, and refuses a declaration that becomes several words.
    ///
    /// In `export A={x,y}$B`, bash splits the value of `$B`, unlike in other declarations. The console does not.
    fn expand_argument(&mut self, written: WrittenWord) -> Parsed<Vec<Word>> {
        if !written.word.is_declaration {
            return self.expand_braces(written);
        }

        let source = written.word.source.clone();
        let expanded = self.expand_braces(written)?;
        if expanded.len() > 1 {
            self.refuse(&source, message!("sh-use-words"));
        }
        Ok(expanded)
    }
}
