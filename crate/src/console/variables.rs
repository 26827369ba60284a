//! The shell's variables.

use std::sync::Arc;

use super::Check;
use super::files::KAFKA_HOME;
use crate::message::message;
use crate::ordered::BTreeMap;
use crate::sh::{check_length, is_name, split_name};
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

#[derive(Clone, Default)]
pub(super) struct Variables {
    values: Arc<BTreeMap<String, Arc<str>>>,
    /// The variables that had no value, and so were left in the text as `$NAME`. That text may since have been copied
    /// into other variables and into files.
    unexpanded: Arc<BTreeMap<String, Unset>>,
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

    pub fn note_unexpanded(&mut self, name: &str, reason: Unset) {
        let unexpanded = Arc::make_mut(&mut self.unexpanded);
        if unexpanded.len() == UNEXPANDED_MAX {
            unexpanded.pop_first();
        }
        unexpanded.insert(name.to_owned(), reason);
    }

    /// The first `$NAME` or `${NAME}` in `text` that was left unexpanded because it had no value.
    pub fn unexpanded_in<'t>(&self, text: &'t str) -> Option<(&'t str, Unset)> {
        text.split('$').skip(1).find_map(|after_dollar| {
            let (name, _) = split_name(after_dollar.trim_start_matches('{'));
            Some((name, *self.unexpanded.get(name)?))
        })
    }

    pub fn unset(&mut self, name: &str) {
        Arc::make_mut(&mut self.values).remove(name);
    }
}
