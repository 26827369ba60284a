//! The shell's variables: those of the terminals, and those of a subshell.

use std::cmp::Reverse;
use std::sync::Arc;

use super::Check;
use super::files::KAFKA_HOME;
use crate::basics::message::{Message, message};
use crate::basics::ordered::BTreeMap;
use crate::basics::sh::{check_length, is_name};
use crate::basics::spelling::is_typo;

const VARIABLES_MAX: usize = 64;
const UNEXPANDED_MAX: usize = 256;

/// Why a variable had no value where it was used.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Unset {
    /// No command has set it. A tutorial leaves such a value to its reader.
    LeftToReader,
    /// Its name is one typo away from one that is set.
    Misspelt,
    /// It is assigned as in `NAME=value command $NAME`, where bash expands the words first.
    AssignedInFront,
    /// It was assigned in a subshell that has ended.
    AssignedInSubshell,
    /// A new shell gets only the exported variables.
    NotExported,
    /// `sudo` removes the variables from the environment.
    RemovedBySudo,
    /// The shell in a container does not get this shell's variables.
    OutsideContainer,
}

/// A variable that had no value where it was used, and so stayed in the text as it was written.
#[derive(Debug, Clone)]
pub(super) struct UnsetVariable {
    pub name: String,
    pub reason: Unset,
}

impl UnsetVariable {
    /// Whether the user has assigned a value that does not reach the place where the variable is used.
    pub(crate) fn has_value_elsewhere(&self) -> bool {
        !matches!(self.reason, Unset::LeftToReader | Unset::Misspelt)
    }

    /// The variable's name, if the chapter expects its reader to supply the value.
    pub(crate) fn name_for_reader(&self) -> Option<String> {
        (self.reason == Unset::LeftToReader).then(|| self.name.clone())
    }

    pub(crate) fn hint(&self) -> Message {
        let name = &self.name;
        match self.reason {
            Unset::LeftToReader | Unset::Misspelt => message!("console-variable-unset", name),
            Unset::AssignedInFront => message!("console-variable-in-front", name),
            Unset::AssignedInSubshell => message!("console-variable-in-subshell", name),
            Unset::NotExported => message!("console-variable-not-exported", name),
            Unset::RemovedBySudo => message!("console-variable-behind-sudo", name),
            Unset::OutsideContainer => message!("console-variable-outside-container", name),
        }
    }
}

#[derive(Debug, Clone)]
struct Variable {
    /// The value, or why this shell does not have it.
    value: Result<Arc<str>, Unset>,
    is_exported: bool,
}

/// The variables of one shell.
#[derive(Debug, Clone, Default)]
pub(super) struct Variables(Arc<BTreeMap<String, Variable>>);

impl Variables {
    pub(crate) fn get(&self, name: &str, working_directory: &str) -> Option<String> {
        let predefined = match name {
            "KAFKA_HOME" | "HOME" => Some(KAFKA_HOME),
            "PWD" => Some(working_directory),
            "PATH" => Some("/opt/kafka/bin"),
            "HOSTNAME" => Some("localhost"),
            _ => None,
        };

        self.assigned(name).or(predefined).map(str::to_owned)
    }

    /// The value that a command has given to the variable.
    pub(crate) fn assigned(&self, name: &str) -> Option<&str> {
        self.0.get(name)?.value.as_deref().ok()
    }

    /// Why a variable that has no value lacks it.
    pub(crate) fn why_unset(&self, name: &str) -> Unset {
        let is_similar = |known: &String| self.assigned(known).is_some() && is_typo(name, known);

        match self.0.get(name) {
            Some(Variable { value: Err(reason), .. }) => *reason,
            _ if self.0.keys().any(is_similar) => Unset::Misspelt,
            _ => Unset::LeftToReader,
        }
    }

    pub(crate) fn set(&mut self, name: &str, value: &str) -> Check {
        check_length(value.len())?;
        self.declare(name)?.value = Ok(value.into());
        Ok(())
    }

    pub(crate) fn export(&mut self, name: &str) -> Check {
        self.declare(name)?.is_exported = true;
        Ok(())
    }

    pub(crate) fn unset(&mut self, name: &str) {
        Arc::make_mut(&mut self.0).remove(name);
    }

    /// Notes that a subshell has assigned the variable, which explains a later use of it in this shell.
    pub(crate) fn note_assigned_in_subshell(&mut self, name: &str) {
        if !self.0.contains_key(name)
            && let Ok(variable) = self.declare(name)
        {
            variable.value = Err(Unset::AssignedInSubshell);
        }
    }

    /// Removes the values that a new process does not get, which are those that are not exported.
    pub(crate) fn keep_exported(&mut self) {
        for variable in Arc::make_mut(&mut self.0).values_mut() {
            if variable.value.is_ok() && !variable.is_exported {
                variable.value = Err(Unset::NotExported);
            }
        }
    }

    /// Removes all values. `reason` is then the answer of `why_unset` for each variable that the user has assigned.
    pub(crate) fn withhold_all(&mut self, reason: Unset) {
        for variable in Arc::make_mut(&mut self.0).values_mut() {
            if matches!(variable.value, Ok(_) | Err(Unset::NotExported)) {
                *variable = Variable { value: Err(reason), is_exported: false };
            }
        }
    }

    /// Gives the variable the state that it has in `source`.
    pub(crate) fn copy_from(&mut self, source: &Variables, name: &str) {
        if let Some(variable) = source.0.get(name) {
            Arc::make_mut(&mut self.0).insert(name.to_owned(), variable.clone());
        }
    }

    /// The variable's entry. A new one has no value.
    fn declare(&mut self, name: &str) -> Check<&mut Variable> {
        if !is_name(name) {
            return Err(message!("console-variable-name"));
        }

        let variables = Arc::make_mut(&mut self.0);
        let is_full = |variables: &BTreeMap<_, _>| variables.len() >= VARIABLES_MAX && !variables.contains_key(name);
        if is_full(variables) {
            // An entry without a value only improves a hint, so it must not use up the limit.
            variables.retain(|_, variable| variable.value.is_ok());
        }
        if is_full(variables) {
            return Err(message!("console-variable-limit", max = VARIABLES_MAX));
        }

        let without_value = Variable { value: Err(Unset::LeftToReader), is_exported: false };
        Ok(variables.entry(name.to_owned()).or_insert(without_value))
    }
}

/// Each unset variable, by the spelling that its expansion has left in the text: `$ID`, `${order-id}` or `%ID%`.
///
/// The spelling shows where that text has since been copied, such as into other variables and into files.
#[derive(Clone, Default)]
pub(super) struct Unexpanded(Arc<BTreeMap<String, UnsetVariable>>);

impl Unexpanded {
    pub(crate) fn insert(&mut self, spelling: &str, variable: UnsetVariable) {
        let spellings = Arc::make_mut(&mut self.0);
        if spellings.len() == UNEXPANDED_MAX {
            spellings.pop_first();
        }
        spellings.insert(spelling.to_owned(), variable);
    }

    /// The first unset variable whose spelling is in `text`. Of `$ID` and `$IDS` at one position, it is the longer.
    pub(crate) fn first_in(&self, text: &str) -> Option<&UnsetVariable> {
        self.0
            .iter()
            .filter_map(|(spelling, variable)| Some((text.find(spelling)?, spelling, variable)))
            .min_by_key(|(position, spelling, _)| (*position, Reverse(spelling.len())))
            .map(|(_, _, variable)| variable)
    }
}
