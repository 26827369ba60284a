//! Compiles an inline script, which is the script of `bash -c SCRIPT`.
//!
//! The console starts no second shell. It compiles the script in place, and puts the words before `bash` in front of
//! each of its commands. So `docker exec kafka bash -c "a; b"` runs `docker exec kafka a` and `docker exec kafka b`.

use super::{Parsed, Parser};
use crate::basics::message::message;
use crate::basics::sh::word::{Part, Word, split_name};
use crate::basics::sh::{Command, InlineShell, Nesting, base_name};

/// What the commands within `docker exec NAME bash -c "…"` have in common.
#[derive(Default)]
pub(super) struct InlineScript {
    /// The words before `bash`.
    pub prefix: Vec<Word>,
    /// The variables that the outer shell expands before it starts the script, such as `A` in `bash -c "echo $A"`.
    outer_variables: Vec<(String, Nesting)>,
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
        let mut outer_variables = Vec::new();
        for part in &script_word.parts {
            // The text of a script that has a command substitution is not known yet, so it cannot be compiled.
            let Some(written) = part.written() else { return Ok(false) };
            if let Part::Variable { name, nesting, .. } = part {
                if hides_variable(&script, name) || passes_unexpanded(script_word, name) {
                    self.refuse(&format!("bash -c \"… {written} …\""), message!("sh-use-single-quotes"));
                }
                outer_variables.push((name.clone(), nesting.clone()));
            }
            script += written;
        }

        // The prefix begins with that of the script around this one, whose shell has been started already.
        let launcher = prefix
            .get(self.inline_script.prefix.len()..)
            .unwrap_or_default()
            .to_vec();
        let start_of = |word: &Word| Some(word.range.as_ref()?.start);
        let launcher_range = launcher
            .first()
            .and_then(|first| Some(start_of(first)?..start_of(shell)?));
        let shell = InlineShell { assignments: std::mem::take(&mut command.assignments), launcher, launcher_range };

        let inner = InlineScript { prefix: prefix.to_vec(), outer_variables };
        let outer = std::mem::replace(&mut self.inline_script, inner);
        self.in_subshell(Some(shell), |parser| parser.within(script, |parser| parser.list("")))?;
        self.inline_script = outer;
        Ok(true)
    }

    /// The position of the shell that expands a variable which has just been read.
    pub(super) fn nesting_of_variable(&self, name: &str) -> Nesting {
        let outer = self
            .inline_script
            .outer_variables
            .iter()
            .find(|(outer_name, _)| outer_name == name);
        outer.map_or(&self.nesting, |(_, nesting)| nesting).clone()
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

/// Whether the word leaves `$NAME` for the inner shell to expand, as `"\$NAME"` does.
///
/// The console tells the two shells' variables apart by name, so a script cannot have one name in both forms.
fn passes_unexpanded(script_word: &Word, name: &str) -> bool {
    let is_use = |after_dollar: &str| split_name(after_dollar.trim_start_matches('{')).0 == name;
    script_word
        .parts
        .iter()
        .any(|part| matches!(part, Part::Text(text) if text.split('$').skip(1).any(is_use)))
}
