//! The shell's variables.

use std::cmp::Reverse;
use std::sync::Arc;

use super::Check;
use super::files::KAFKA_HOME;
use crate::message::message;
use crate::ordered::BTreeMap;
use crate::sh::{check_length, is_name};
use crate::spelling::is_typo;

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
    pub fn has_value_elsewhere(&self) -> bool {
        matches!(self.reason, Unset::AssignedInFront | Unset::OutsideContainer)
    }

    /// The variable's name, if the chapter expects its reader to supply the value.
    pub fn name_for_reader(&self) -> Option<String> {
        (self.reason == Unset::LeftToReader).then(|| self.name.clone())
    }
}

#[derive(Clone, Default)]
pub(super) struct Variables {
    values: Arc<BTreeMap<String, Arc<str>>>,
    /// Each unset variable, by the spelling that its expansion has left in the text: `$ID`, `${order-id}` or `%ID%`.
    /// The spelling shows where that text has since been copied, such as into other variables and into files.
    unexpanded: Arc<BTreeMap<String, UnsetVariable>>,
}

impl Variables {
    pub fn get(&self, name: &str, working_directory: &str) -> Option<String> {
        let predefined = match name {
            "KAFKA_HOME" | "HOME" => Some(KAFKA_HOME),
            "PWD" => Some(working_directory),
            "PATH" => Some("/opt/kafka/bin"),
            "HOSTNAME" => Some("localhost"),
            _ => None,
        };

        self.values
            .get(name)
            .map(|value| &**value)
            .or(predefined)
            .map(str::to_owned)
    }

    pub fn set(&mut self, name: &str, value: &str) -> Check {
        check_length(value.len())?;
        if !is_name(name) {
            return Err(message!("console-variable-name"));
        }
        if self.values.len() == VARIABLES_MAX && !self.is_assigned(name) {
            return Err(message!("console-variable-limit", max = VARIABLES_MAX));
        }

        Arc::make_mut(&mut self.values).insert(name.to_owned(), value.into());
        Ok(())
    }

    pub fn is_assigned(&self, name: &str) -> bool {
        self.values.contains_key(name)
    }

    pub fn has_similar(&self, name: &str) -> bool {
        self.values.keys().any(|known| is_typo(name, known))
    }

    pub fn note_unexpanded(&mut self, spelling: &str, variable: UnsetVariable) {
        let unexpanded = Arc::make_mut(&mut self.unexpanded);
        if unexpanded.len() == UNEXPANDED_MAX {
            unexpanded.pop_first();
        }
        unexpanded.insert(spelling.to_owned(), variable);
    }

    /// The first unset variable whose spelling is in `text`. Of `$ID` and `$IDS` at one position, it is the longer.
    pub fn unexpanded_in(&self, text: &str) -> Option<&UnsetVariable> {
        self.unexpanded
            .iter()
            .filter_map(|(spelling, variable)| Some((text.find(spelling)?, spelling, variable)))
            .min_by_key(|(position, spelling, _)| (*position, Reverse(spelling.len())))
            .map(|(_, _, variable)| variable)
    }

    pub fn unset(&mut self, name: &str) {
        Arc::make_mut(&mut self.values).remove(name);
    }
}
