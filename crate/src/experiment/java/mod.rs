//! An experiment's programs in Java: those that are written in it, and the translation of the others.

mod compiler;
mod customs;

#[cfg(not(target_arch = "wasm32"))]
pub(crate) use self::compiler::library_classes;
pub(crate) use self::compiler::{Compilation, compile, completions, executable, kind_of};
use super::Experiment;
use crate::script::program::{JavaListing, JavaProgram, Surroundings};

impl Experiment {
    /// A client's script in Java. `None` for an unknown client, a raw client, or a client without a script.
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

    /// `None` unless the client's program is written in Java.
    pub(crate) fn java_program(&self, client: &str) -> Option<&JavaProgram> {
        self.program_of(client)?.java_source()
    }

    pub(crate) fn has_java(&self) -> bool {
        self.programs.iter().any(|program| program.java_source().is_some())
    }
}
