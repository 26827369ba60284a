//! Binds Java listings from outside an experiment's file to its clients: each listing becomes its client's program.
//!
//! A client's declared settings reach a program in two ways. They are in the `props` that are *supplied* to a listing
//! which uses that name without declaring it. And those that are *fixed* apply even to a program with its own `props`.
//!
//! A listing may also call the supplied `handle(record)`. That adds the record to the program's named *results*, which
//! the experiment's facts can check.

use serde::{Deserialize, Serialize};

use super::compiler::executable;
use crate::basics::message::{Message, message};
use crate::java::Source;
use crate::protocol::node::Duration;
use crate::simulator::experiment::{ADMIN, Experiment, Lesson};
use crate::simulator::script::QueryKind;
use crate::simulator::script::program::{HANDLED, JavaProgram, Program};

/// How long a consumer runs if nothing else stops it, since a poll loop does not end by itself. It is longer than a
/// group takes by default to remove a crashed member.
const CONSUMER_RUN: Duration = Duration::from_ms(60_000);

/// A Java listing that is to be the program of the client with this name.
#[derive(Debug, Serialize, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct ClientListing {
    pub client: String,
    /// The program, followed by the files with classes that it uses. They have been checked, and have no errors.
    pub files: Vec<Source>,
}

impl ClientListing {
    /// Whether this listing's program is also one of the further files of a listing.
    fn is_used_by_any(&self, listings: &[ClientListing]) -> bool {
        let Some(program) = self.files.first() else { return false };
        let mut used = listings.iter().flat_map(|other| other.files.iter().skip(1));
        used.any(|file| file.text == program.text)
    }
}

impl Lesson {
    /// Makes each listing the program of its client, in every variant.
    pub(crate) fn with_listings(mut self, listings: &[ClientListing]) -> Result<Lesson, Message> {
        for variant in &mut self.variants {
            for listing in listings {
                // A file that has a `main` may still be given only because another listing uses its classes.
                // It then needs no client of its own.
                let has_client = variant.experiment.client(&listing.client).is_some();
                if !has_client && listing.is_used_by_any(listings) {
                    continue;
                }

                let with_client_name = |why| Message::verbatim(&listing.client).with_detail(&why);
                variant.experiment.bind(listing).map_err(with_client_name)?;
            }
        }
        Ok(self)
    }
}

impl Experiment {
    /// Replaces the program of the listing's client with the listing.
    fn bind(&mut self, ClientListing { client: name, files }: &ClientListing) -> Result<(), Message> {
        let clients = || self.clients.iter().filter(|client| client.name != ADMIN);
        let Some(client) = clients().find(|client| client.name == *name) else {
            let names = Message::list(clients().map(|client| Message::verbatim(&client.name)).collect());
            return Err(message!("listing-unknown-client", names));
        };

        // If the client already has a Java program, the listing keeps that program's options, such as its start time.
        let mut java = self
            .java_program(name)
            .cloned()
            .unwrap_or_else(|| JavaProgram::new(Vec::new()));
        let mut files = files.clone();
        let config = self.java_config(name);
        // A listing without arguments for `main` inherits those of the program that it replaces.
        if let (Some(new), Some(old)) = (files.first_mut(), java.files.first())
            && new.arguments.is_empty()
        {
            new.arguments.clone_from(&old.arguments);
        }

        // `executable` refuses a setting that the program would ignore. Passing all as fixed turns that check off.
        let fixed = &config;
        let compiled = executable(&files, &config, fixed)
            .map_err(|errors| Message::joined(errors.into_iter().map(|error| error.message).collect(), "\n"))?;
        if !compiled.can_be_drawn_as(client.kind) {
            return Err(message!("file-java-kind", kind = client.kind.name(), found = compiled.kind.name()));
        }

        // A program that does not use the supplied `props` gets only the fixed settings. So the client's settings
        // become fixed, except for the keys that the program sets itself, which are dropped.
        if !compiled.customs.takes_config {
            java.fixed
                .extend(config.into_iter().filter(|(key, _)| !compiled.own_keys.contains(key)));
            self.keep_only_fixed_settings(name, &java);
        }

        if compiled.kind.is_consumer() && !java.is_endless && java.stop_at.is_none() {
            java.stop_at = Some(Duration(java.start_at.0.saturating_add(CONSUMER_RUN.0)));
        }

        let kept = self.handled_results(name);
        self.programs.retain(|program| program.client != *name);
        self.programs
            .push(Program { kept, ..JavaProgram { files, ..java }.into_program(name) });
        Ok(())
    }

    /// Removes the settings that are not fixed in `java` from the client `name`, and from the producer that it uses.
    fn keep_only_fixed_settings(&mut self, name: &str, java: &JavaProgram) {
        for client in &mut self.clients {
            let belongs_to_program = client.name == name || Some(&client.name) == java.producer.as_ref();
            if belongs_to_program {
                client.config.retain(|key, _| java.fixed.contains_key(key));
            }
        }
    }

    /// The results to which a listing's `handle` adds records: the lists of records that the client's present program
    /// keeps, or else the default result.
    fn handled_results(&self, client: &str) -> Vec<(String, QueryKind)> {
        let mut results = self.results_of(client).to_vec();
        results.retain(|(_, kind)| *kind == QueryKind::Records);
        if results.is_empty() {
            results.push((HANDLED.to_owned(), QueryKind::Records));
        }
        results
    }
}
