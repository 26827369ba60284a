//! Decides which variables a word sees, and which shell an assignment changes.
//!
//! A subshell begins with a copy of the variables around it, and its assignments end with it. The script of `bash -c`
//! is a subshell that begins with less: only the environment that the words before `bash` let through.

use super::Check;
use super::job::Shell;
use super::variables::{Unset, UnsetVariable, Variables};
use crate::basics::sh::{InlineShell, Nesting, Scope};
use crate::kafka::tools::command_line::EnvironmentChange;

impl Shell<'_> {
    /// The key in `Job::subshells` of the innermost subshell. It is `None` in the terminal's own shell.
    fn subshell_at(&self, nesting: &Nesting) -> Option<usize> {
        nesting
            .innermost_first()
            .find(|start| self.job.subshells.contains_key(start))
    }

    pub(crate) fn variables(&self, nesting: &Nesting) -> &Variables {
        self.subshell_at(nesting)
            .and_then(|start| self.job.subshells.get(&start))
            .unwrap_or(&self.console.variables)
    }

    pub(crate) fn variables_mut(&mut self, nesting: &Nesting) -> &mut Variables {
        self.subshell_at(nesting)
            .and_then(|start| self.job.subshells.get_mut(&start))
            .unwrap_or(&mut self.console.variables)
    }

    pub(crate) fn assign(&mut self, nesting: &Nesting, name: &str, value: &str) -> Check {
        self.variables_mut(nesting).set(name, value)?;
        if self.subshell_at(nesting).is_some() {
            self.console.variables.note_assigned_in_subshell(name);
        }
        Ok(())
    }

    /// Runs `export`, whose arguments are `NAME` or `NAME=value`.
    pub(crate) fn export(&mut self, nesting: &Nesting, args: &[String]) -> Check {
        for arg in args.iter().filter(|arg| !arg.starts_with('-')) {
            let name = match arg.split_once('=') {
                Some((name, value)) => {
                    self.assign(nesting, name, value)?;
                    name
                }
                None => arg,
            };
            self.variables_mut(nesting).export(name)?;
        }
        Ok(())
    }

    /// Gives the subshell whose operations begin at `start` its variables.
    pub(crate) fn begin_subshell(&mut self, start: usize, outer: &Nesting, inline: Option<&InlineShell>) -> Check {
        let variables = match inline {
            Some(inline) => self.environment_of(inline, outer)?,
            None => self.variables(outer).clone(),
        };
        self.job.subshells.insert(start, variables);
        Ok(())
    }

    /// The variables with which the script of `bash -c` begins.
    fn environment_of(&mut self, inline: &InlineShell, outer: &Nesting) -> Check<Variables> {
        let mut variables = self.variables(outer).clone();
        variables.keep_exported();

        for (name, word) in &inline.assignments {
            variables.set(name, &word.value(self)?)?;
            variables.export(name)?;
        }

        let launcher: Vec<String> = self
            .expand(&inline.launcher)?
            .into_iter()
            .map(|field| field.value)
            .collect();
        // The environment of the last container command, from which `-e NAME` takes its value.
        let mut outside_container = Variables::default();
        for change in EnvironmentChange::all_in(&launcher) {
            match change {
                EnvironmentChange::Sudo => variables.withhold_all(Unset::RemovedBySudo),
                EnvironmentChange::Container => {
                    outside_container = variables.clone();
                    variables.withhold_all(Unset::OutsideContainer);
                }
                EnvironmentChange::Forward { name } => variables.copy_from(&outside_container, name),
                EnvironmentChange::Set { name, value } => {
                    variables.set(name, value)?;
                    variables.export(name)?;
                }
            }
        }
        Ok(variables)
    }
}

impl Scope for Shell<'_> {
    fn variable(&self, name: &str, nesting: &Nesting) -> Option<String> {
        if name == "?" {
            return Some(self.job.status.to_string());
        }
        self.variables(nesting).get(name, self.console.files.directory())
    }

    fn output(&self, capture: usize) -> &str {
        self.job.outputs.get(&capture).map_or("", String::as_str)
    }

    /// Remembers why the variable has no value, and prints a hint. Its `spelling`, such as `${ID}`, stays in the text.
    fn note_unset(&mut self, name: &str, nesting: &Nesting, spelling: &str) {
        let reason = if self.job.assigned_in_front.iter().any(|assigned| assigned == name) {
            Unset::AssignedInFront
        } else {
            self.variables(nesting).why_unset(name)
        };

        if reason == Unset::LeftToReader
            && let Some(line) = &mut self.console.dry_line
        {
            line.note_unset(name);
        }

        let variable = UnsetVariable { name: name.to_owned(), reason };
        self.hint(&variable.hint());
        self.console.unexpanded.insert(spelling, variable);
    }
}
