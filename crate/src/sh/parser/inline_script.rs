//! Compiles an inline script, which is the script of `bash -c SCRIPT`.
//!
//! The console starts no second shell. It compiles the script in place, and puts the words before `bash` in front of
//! each of its commands. So `docker exec kafka bash -c "a; b"` runs `docker exec kafka a` and `docker exec kafka b`.

use super::{Parsed, Parser};
use crate::message::message;
use crate::sh::word::{Part, Word, split_name};
use crate::sh::{Command, base_name};

/// What the commands within `docker exec NAME bash -c "…"` have in common.
#[derive(Default)]
pub(super) struct InlineScript {
    /// The words before `bash`.
    pub prefix: Vec<Word>,
    /// The variables that the script uses but does not set.
    pub inherited_variables: Vec<String>,
}

impl Parser {
    /// If the command ends in `bash -c SCRIPT`, compiles that script to operations and returns true.
    ///
    /// The caller then uses only the command's redirections.
    pub(super) fn inline_script(&mut self, command: &mut Command) -> Parsed<bool> {
        let [prefix @ .., shell, flag, script_word] = command.words.as_slice() else { return Ok(false) };
        let is_shell = ["bash", "sh", "zsh"].contains(&base_name(&shell.source));
        if !is_shell || !matches!(flag.unexpanded().as_deref(), Some("-c" | "-lc")) {
            return Ok(false);
        }

        let mut script = String::new();
        for part in &script_word.parts {
            // The text of a script that has a command substitution is not known yet, so it cannot be compiled.
            let Some(written) = part.written() else { return Ok(false) };
            if let Part::Variable { name, .. } = part
                && hides_variable(&script, name)
            {
                self.refuse(&format!("bash -c \"… {written} …\""), message!("sh-use-single-quotes"));
            }
            script += written;
        }

        let inherited_variables = inherited_variables(&script, script_word, prefix);
        let inner = InlineScript { prefix: prefix.to_vec(), inherited_variables };
        let outer = std::mem::replace(&mut self.inline_script, inner);
        self.within(script, |parser| parser.list(""))?;
        self.inline_script = outer;
        Ok(true)
    }
}

/// Whether the console and bash would give different values to the variable `name`, if it follows the text `script`.
///
/// Bash expands a variable in `bash -c "…"` before it parses the script, and the console when it runs the script.
/// The results differ if the script up to there has opened single quotes, or has set the variable.
fn hides_variable(script: &str, name: &str) -> bool {
    let is_in_single_quotes = script.matches('\'').count() % 2 == 1;
    is_in_single_quotes || sets_variable(script, name)
}

/// Whether the script has `NAME=value`, also after `export`, or a loop `for NAME`.
fn sets_variable(script: &str, name: &str) -> bool {
    script.split([';', '&', '\n']).any(|statement| {
        let command = statement
            .trim_start()
            .trim_start_matches("do ")
            .trim_start_matches("export ");
        let (first, after) = split_name(command);
        let (second, _) = split_name(after.trim_start());

        // A script that ends at the `=` has not set the variable yet. That is the text before `$A` in `A=$A`.
        let is_assignment = first == name && after.starts_with('=') && after.len() > 1;
        is_assignment || (first == "for" && second == name)
    })
}

/// The variables that the script of `bash -c` expects in its environment. `word` is the script as it is written, and
/// `prefix` the words before `bash`.
fn inherited_variables(script: &str, word: &Word, prefix: &[Word]) -> Vec<String> {
    let mut names = Vec::new();
    for part in &word.parts {
        // The outer shell expands a `Part::Variable` itself.
        let Part::Text(text) = part else { continue };

        for after_dollar in text.split('$').skip(1) {
            let (name, _) = split_name(after_dollar.trim_start_matches('{'));
            // The words before `bash` may pass the variable, as in `docker exec -e NAME=…`.
            let is_passed = prefix
                .iter()
                .any(|word| word.source.split(['=', '"', '\'']).any(|piece| piece == name));
            if !is_passed && !sets_variable(script, name) {
                names.push(name.to_owned());
            }
        }
    }
    names
}
