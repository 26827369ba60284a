//! The lab's released functions whose errors have only an English text.

use crate::experiment::{BadConfig, Client, Experiment, ServerNode};
use crate::lab::{Lab, Member, Setting};

impl Member {
    pub fn server(experiment: &Experiment, node: &ServerNode) -> Result<Member, BadConfig> {
        Ok(Member::for_node(experiment, node)?)
    }

    pub fn client(experiment: &Experiment, client: &Client) -> Result<Member, BadConfig> {
        Ok(Member::for_client(experiment, client)?)
    }
}

impl Lab {
    /// Validates a setting. The error has Kafka's message.
    pub fn check(&self, setting: &Setting) -> Result<(), BadConfig> {
        Ok(self.check_setting(setting)?)
    }
}
