//! An experiment's programs in Java: those that are written in Java, and the translation of scripts into it.
//!
//! A Java program may use the *customary* names, such as `props`, `consumer` and `handle`, without declaring them.
//! Their declarations are then *supplied*, and the `props` have the settings that the experiment declares for the
//! client. A program that does not use them gets only its *fixed* settings.
//!
//! A program belongs to one declared client. It can also name a second declared client as its `producer`.

mod answer;
mod binding;
mod calls;
mod compiler;
mod customary;
mod demos;
mod library;
mod limits;
mod listing;
mod scheduled;
mod settings;
#[cfg(target_arch = "wasm32")]
mod setup;
mod supply;

use std::sync::Arc;

pub(crate) use self::binding::ClientListing;
use self::compiler::compile;
pub(crate) use self::compiler::completions;
#[cfg(not(target_arch = "wasm32"))]
pub(crate) use self::compiler::library_classes;
pub(crate) use self::compiler::{Compilation, executable, jvm_files};
#[cfg(target_arch = "wasm32")]
pub(crate) use self::library::prepare_library;
pub use self::listing::JavaCheck;
pub(crate) use self::listing::used_sources;
pub(crate) use self::scheduled::{generate_scheduled_bytecode, schedule_generation};
#[cfg(target_arch = "wasm32")]
pub use self::setup::DividedSetup;
pub(crate) use self::supply::first_line;
use super::Experiment;
use crate::basics::message::{Message, message};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::java::{CompileError, Source};
use crate::simulator::script::program::{JavaListing, JavaProgram, Program, Surroundings};
use crate::simulator::script::{Client, QueryKind};

type Config = BTreeMap<String, String>;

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

    /// The client's program, if it is written in Java.
    pub(crate) fn java_program(&self, client: &str) -> Option<&JavaProgram> {
        self.program_of(client)?.source().java()
    }

    /// The named results that a client's program keeps for facts. A Java program's `handle` adds its records to one of
    /// them in each run of the program.
    pub(crate) fn results_of(&self, client: &str) -> &[(String, QueryKind)] {
        self.program_of(client).map_or(&[], |program| &program.kept)
    }

    /// The customary `props` of a client's Java program: its settings, and those of the producer that it uses.
    pub(crate) fn java_config(&self, client: &str) -> BTreeMap<String, String> {
        let producer = self
            .java_program(client)
            .and_then(|program| program.producer.as_deref());

        let mut config = BTreeMap::new();
        if let Some(producer) = producer.and_then(|name| self.client(name)) {
            config.extend(producer.config.clone());
        }
        // The client's own settings override those of its producer.
        if let Some(client) = self.client(client) {
            config.extend(client.config.clone());
        }
        config
    }

    /// A client's Java program as files that javac accepts. `None` unless it is written in Java.
    pub(crate) fn jvm_files(&self, client: &str) -> Option<Vec<Source>> {
        let program = self.java_program(client)?;
        Some(jvm_files(&program.files, &program.with_fixed(&self.java_config(client)), self.own_topics()))
    }

    /// The client's compiled program, if it is written in Java and has no errors.
    fn compiled(&self, client: &str) -> Option<Arc<Compilation>> {
        compile(&self.java_program(client)?.files, &self.java_config(client)).ok()
    }

    /// The topics that the experiment declares, and those that its programs name.
    pub(crate) fn own_topics(&self) -> BTreeSet<String> {
        let mut topics = BTreeSet::from_iter(self.topics.iter().map(|topic| topic.name.clone()));
        for program in &self.programs {
            topics.extend(program.written_topics().map(str::to_owned));
            if let Some(compilation) = self.compiled(&program.client) {
                topics.extend(compilation.named_topics.clone());
            }
        }
        topics
    }

    /// Fails if a supplied consumer would have no topic to read on a shared cluster.
    pub(crate) fn check_consumer_topics(&self) -> Result<(), Message> {
        let takes_topics = |client: &&Client| {
            self.compiled(&client.name)
                .is_some_and(|compilation| compilation.customs.takes_topics)
        };
        match self.clients.iter().find(takes_topics) {
            Some(client) if self.own_topics().is_empty() => Err(message!("run-java-no-topics", name = client.name)),
            _ => Ok(()),
        }
    }

    /// The Java program that creates a declared client: the client's own program, or one that has it as its producer.
    pub(crate) fn java_program_of_client_mut(&mut self, client: &str) -> Option<&mut JavaProgram> {
        self.programs.iter_mut().find_map(|program| {
            let is_own = program.client == client;
            program
                .java_mut()
                .filter(|java| is_own || java.producer.as_deref() == Some(client))
        })
    }

    /// A client's `config`, with the fixed settings of its Java program.
    pub(crate) fn declared_config(&self, client: &Client) -> BTreeMap<String, String> {
        match self.java_program(&client.name) {
            Some(java) => java.with_fixed(&client.config),
            None => client.config.clone(),
        }
    }

    /// Replaces the text of a client's Java program.
    pub(crate) fn replace_java(&mut self, client: &str, text: &str) -> Result<(), Vec<CompileError>> {
        let config = self.java_config(client);
        let not_java = || CompileError::at_start(message!("control-not-java", name = client));
        let program = self
            .programs
            .iter_mut()
            .find(|program| program.client == client)
            .ok_or_else(not_java)?;
        let mut java = program.source().java().ok_or_else(not_java)?.clone();

        // The first file is the program, and the others have classes for it.
        text.clone_into(&mut java.files[0].text);
        // If the new text does not use the supplied `props`, the declared settings no longer reach its clients.
        if !compile(&java.files, &config)?.customs.takes_config {
            for declared in &mut self.clients {
                if declared.name == client || Some(&declared.name) == java.producer.as_ref() {
                    declared.config.clear();
                }
            }
        }

        *program = Program { kept: std::mem::take(&mut program.kept), ..java.into_program(client) };
        Ok(())
    }

    pub(crate) fn has_java(&self) -> bool {
        self.programs.iter().any(|program| program.source().java().is_some())
    }
}
