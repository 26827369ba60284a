//! Reads the parts of a word that begin with `$`, a backtick, `%` or `~`.
//!
//! A command substitution is compiled to operations that capture its output, and the word refers to that capture.
//! [`Parser::refuse`] notes syntax that the console lacks, but parsing continues, to find where the command ends.

use super::{Parsed, Parser, SyntaxError};
use crate::basics::message::message;
use crate::basics::sh::Escapes;
use crate::basics::sh::word::{Part, Word, is_name, split_name};

/// After `$`, these name a script's arguments, or the state of a real shell.
const SPECIAL_PARAMETERS: &str = "0123456789@*#$!-[";

impl Parser {
    /// Reads an expansion into `word`, and returns whether one came next. `is_quoted` is true within double quotes.
    pub(super) fn expansion(&mut self, word: &mut Word, is_quoted: bool) -> Parsed<bool> {
        let start = self.source.at;
        let part = if self.rest().starts_with("$((") {
            self.refuse("$((…))", message!("sh-use-seq"));
            self.skip_parentheses()?;
            Part::Text(String::new())
        } else if self.eat("$(") {
            // The commands compile to operations between the reserved start of the capture and its end.
            let capture = self.reserve();
            self.parenthesized_list()?;
            self.end_capture(capture);
            Part::Output { capture, is_quoted }
        } else if self.eat("`") {
            self.backticks(is_quoted)?
        } else if !is_quoted && self.eat("$'") {
            self.ansi_quoted()?
        } else if !is_quoted && self.eat("$\"") {
            // `$"…"` is a string to be translated. Without a message catalog, it is an ordinary quoted string.
            self.double_quoted(word, "\"")?;
            return Ok(true);
        } else if let Some((name, length)) = variable(self.rest()) {
            let name = name.to_owned();
            self.source.at += length;
            let nesting = self.nesting_of_variable(&name);
            Part::Variable { name, nesting, written: self.read_since(start), default: None, is_quoted }
        } else if self.eat("${") {
            self.braced_parameter(start, is_quoted)?
        } else if self.eat("$") {
            if let Some(c) = self.rest().chars().next().filter(|c| SPECIAL_PARAMETERS.contains(*c)) {
                self.refuse(&format!("${c}"), message!("sh-use-variable"));
                self.next();
            }
            Part::Text("$".to_owned())
        } else {
            return Ok(false);
        };

        self.refuse_continued_name(start);
        word.parts.push(part);
        Ok(true)
    }

    /// Refuses a variable whose name is split by a line continuation, such as `$TO\` followed by the line `PIC`.
    ///
    /// Bash would join the lines first, and read `$TOPIC`. `start` is the position of the expansion just read.
    fn refuse_continued_name(&mut self, start: usize) {
        let Some(next_line) = self.rest().strip_prefix("\\\n") else { return };
        let (continuation, _) = split_name(next_line);

        let written = &self.source.text[start..self.source.at];
        let ends_in_name = written
            .strip_prefix('$')
            .is_some_and(|name| name.is_empty() || is_name(name));
        if ends_in_name && !continuation.is_empty() {
            self.refuse(&format!("{written}\\"), message!("sh-use-variable"));
        }
    }

    fn read_since(&self, start: usize) -> String {
        self.source.text[start..self.source.at].to_owned()
    }

    /// The text up to a closing character that has no backslash before it.
    fn until_unescaped(&mut self, closer: char) -> Parsed<String> {
        let mut text = String::new();
        loop {
            match self.next().ok_or(SyntaxError::Incomplete)? {
                c if c == closer => return Ok(text),
                '\\' => {
                    text.push('\\');
                    text.extend(self.next());
                }
                c => text.push(c),
            }
        }
    }

    /// Reads the rest of a command substitution in backticks.
    fn backticks(&mut self, is_quoted: bool) -> Parsed<Part> {
        // An unclosed backtick is an error, and does not wait for more lines: it is most often pasted Markdown.
        let text = self
            .until_unescaped('`')
            .map_err(|_| SyntaxError::Invalid(message!("sh-not-closed")))?;

        // Bash removes these backslashes before it parses the commands. The console does not, so it refuses them.
        let has_escape = [r"\\", r"\$", r"\`"].iter().any(|escape| text.contains(escape));
        if has_escape || (is_quoted && text.contains("\\\"")) {
            self.refuse(&text, message!("sh-use-substitution"));
        }

        let capture = self.reserve();
        self.in_subshell(None, |parser| parser.within(text, |parser| parser.list("")))?;
        self.end_capture(capture);
        Ok(Part::Output { capture, is_quoted })
    }

    /// Reads the rest of `$'…'`.
    fn ansi_quoted(&mut self) -> Parsed<Part> {
        let written = self.until_unescaped('\'')?;
        let text = Escapes::AnsiQuotes.text(&written).unwrap_or_else(|refusal| {
            self.note_refusal(refusal);
            written
        });
        Ok(Part::Text(text))
    }

    /// Reads the rest of a `${…}` that has more than a name. Only `${NAME:-default}` is supported.
    fn braced_parameter(&mut self, start: usize, is_quoted: bool) -> Parsed<Part> {
        let name = split_name(self.rest()).0.to_owned();
        self.source.at += name.len();
        let has_default = is_name(&name) && self.eat(":-");
        let lacks_colon = is_name(&name) && !has_default && self.rest().starts_with('-');
        let default = self.nested_plain(|parser| parser.default_value(is_quoted))?;

        // Within a default, bash has special rules for escapes, quotes, `~`, braces and command substitutions. The
        // console refuses a default that has any of them.
        let written = self.read_since(start);
        let is_plain = !written.replace("${", "").contains(['\\', '\'', '`', '~', '{'])
            && !written.contains("$(")
            && !written.contains("$\"");
        if !has_default || !is_plain {
            let advice = if lacks_colon { message!("sh-use-default", name) } else { message!("sh-use-variable") };
            self.refuse(&written, advice);
        }

        let nesting = self.nesting_of_variable(&name);
        Ok(Part::Variable { name, nesting, written, default: Some(default), is_quoted })
    }

    /// Reads up to the closing brace.
    fn default_value(&mut self, is_quoted: bool) -> Parsed<Word> {
        let mut word = Word::default();
        while !self.eat("}") {
            if self.expansion(&mut word, is_quoted)? {
                continue;
            }
            match self.next().ok_or(SyntaxError::Incomplete)? {
                '"' => self.double_quoted(&mut word, "\"")?,
                // The caller refuses a default with a backslash, so the escaped character only has to be skipped.
                '\\' => {
                    self.next();
                }
                c if is_quoted => word.push(c),
                c => word.parts.push(Part::Unquoted(c.into())),
            }
        }
        Ok(word)
    }

    /// Reads a `~` that stands for the home directory, and returns whether one came next.
    ///
    /// `before` is the `Spelling::syntax` of the word up to here.
    pub(super) fn tilde(&mut self, word: &mut Word, before: &str) -> bool {
        let Some(after) = self.rest().strip_prefix('~') else { return false };

        // Bash expands `~` at the start of a word, and in an assignment after the `=` or a `:`, as in `PATH=~/a:~/b`.
        let (name, after_name) = split_name(before);
        let follows_separator = after_name == "=" || (after_name.starts_with('=') && after_name.ends_with(':'));
        let begins_value = is_name(name) && follows_separator;
        if !before.is_empty() && !begins_value {
            return false;
        }

        match after.chars().next() {
            Some(c) if c.is_ascii_alphanumeric() || "_+-".contains(c) => {
                self.refuse("~NAME", message!("sh-use-path"));
                false
            }
            // The word continues without a `/`, as in `~.bak`, so the `~` is ordinary text.
            Some(c) if !"/:".contains(c) && !self.ends_word(c) => false,
            _ => {
                self.next();
                let name = "HOME".to_owned();
                let nesting = self.nesting.clone();
                word.parts.push(Part::Variable {
                    name,
                    nesting,
                    written: "~".to_owned(),
                    default: None,
                    is_quoted: true,
                });
                true
            }
        }
    }
}

/// If `text` begins with `$NAME`, `${NAME}`, `$?` or cmd's `%NAME%`, returns the name, and the length of the whole.
fn variable(text: &str) -> Option<(&str, usize)> {
    if text.starts_with("$?") {
        Some(("?", "$?".len()))
    } else if let Some(inside) = text.strip_prefix("${") {
        braced_name(inside).map(|name| (name, "${}".len() + name.len()))
    } else if let Some(after_dollar) = text.strip_prefix('$') {
        let (name, _) = split_name(after_dollar);
        is_name(name).then_some((name, "$".len() + name.len()))
    } else {
        let (name, after) = split_name(text.strip_prefix('%')?);
        // cmd's `%NAME%` needs a name of three characters or more, so that a format such as `%k%s` stays text.
        let is_variable = name.len() >= 3 && is_name(name) && after.starts_with('%');
        is_variable.then_some((name, "%%".len() + name.len()))
    }
}

/// The name in `${NAME}`, given the text after `${`. It is `None` if the braces have more, as in `${NAME:-default}`.
///
/// A tutorial's template, such as `${topic-name}` or `${主题}`, counts as a variable too, which is never set. A
/// template does not begin with an ASCII capital.
fn braced_name(inside: &str) -> Option<&str> {
    let name_end = inside.find(|c: char| !c.is_alphanumeric() && !"_.- ".contains(c))?;
    let (name, after) = inside.split_at(name_end);
    let is_template = name.starts_with(|c: char| c.is_alphabetic() && !c.is_ascii_uppercase());
    let is_variable = after.starts_with('}') && (is_name(name) || is_template);
    is_variable.then_some(name)
}
