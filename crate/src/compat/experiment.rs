//! The errors of an experiment as English strings.

use crate::experiment::{BadConfig, ControlError, Experiment};
use crate::message::Message;

impl Experiment {
    /// Validates the configuration of every node and client.
    pub fn check_configs(&self) -> Result<(), BadConfig> {
        Ok(self.validate_configs()?)
    }
}

impl From<String> for ControlError {
    fn from(message: String) -> ControlError {
        Message::verbatim(message).into()
    }
}
