//! An experiment's programs as Java.

use super::Experiment;
use crate::script::program::{JavaListing, Surroundings};

impl Experiment {
    /// A client's program in Java. `None` for an unknown client, a raw client, or a client without a program.
    pub fn java(&self, client: &str) -> Option<JavaListing> {
        let broker_configs: Vec<_> = self.brokers().map(|node| &node.config).collect();
        let surroundings = Surroundings {
            name: &self.name,
            title: &self.title.en,
            broker_configs: &broker_configs,
            topics: &self.topics,
            clients: &self.clients,
            programs: &self.programs,
            has_faults: !self.faults.is_empty(),
        };
        surroundings.java(client)
    }
}
