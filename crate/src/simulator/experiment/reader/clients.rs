//! Reads each `[[client]]` of an experiment file, with its program.
//!
//! A program is either Java, or a *script* in the experiment's own language, under the key `program`. A script can use
//! names that another script declares. So scripts take three passes: [`Reader::clients`] collects their texts,
//! [`Reader::parse_scripts`] parses them once all [`Names`] are known, and [`Reader::check_scripts`] checks them
//! against the whole experiment.
//!
//! A [`Section`] is one TOML table. Its `given` reads an optional key, and `checked` a required one. Both report an
//! error and return `None`, so that reading continues. An [`At`] is a value with its `byte` position in the file.

use super::limits::{self, CLIENTS_MAX};
use super::scenario::Reader;
use super::section::{Section, without_positions};
use super::settings::Settings;
use super::source::At;
use super::{java, references};
use crate::basics::message::message;
use crate::simulator::experiment::{ADMIN, Experiment, ServerNode, Text};
use crate::simulator::script::Names;
use crate::simulator::script::expression::Expr;
use crate::simulator::script::program::{self, Program};
use crate::simulator::script::{Client, ClientKind, Topic};

const KINDS: [(&str, ClientKind); 5] = [
    (ClientKind::Producer.name(), ClientKind::Producer),
    (ClientKind::Consumer.name(), ClientKind::Consumer),
    (ClientKind::ShareConsumer.name(), ClientKind::ShareConsumer),
    (ClientKind::Admin.name(), ClientKind::Admin),
    (ClientKind::Raw.name(), ClientKind::Raw),
];

/// The clients of a file.
#[derive(Default)]
pub(super) struct Clients<'a> {
    /// The clients that have a name and a known kind.
    pub valid: Vec<Client>,
    /// The names of all clients, so that an error in a client does not make every use of its name an error.
    names: Vec<&'a str>,
    pub labels: Vec<(String, Text)>,
    scripts: Vec<Script<'a>>,
    pub java_programs: Vec<Program>,
    /// The names of the results to which the Java programs add records, from their `handle_as`.
    pub java_results: Vec<At<&'a str>>,
    /// The producers that Java programs name in their `use`.
    pub used_producers: Vec<At<&'a str>>,
}

/// The `program` of a client.
struct Script<'a> {
    /// The client's name and kind, if both could be read.
    client: Option<(&'a str, ClientKind)>,
    text: At<&'a str>,
}

impl<'a> Clients<'a> {
    /// The names that a script can use, including those that any of the scripts declares.
    pub(crate) fn declared_names<'n>(&self, topics: &'n [Topic], nodes: &[ServerNode], fault_count: usize) -> Names<'n>
    where
        'a: 'n,
    {
        let topics = topics
            .iter()
            .map(|topic| (topic.name.as_str(), topic.partitions))
            .collect();
        // A script can create topics, and can label a line so that `reached(label)` refers to it.
        let mut declarations = program::Declarations { topics, ..program::Declarations::default() };
        for script in &self.scripts {
            declarations.read(script.text.value);
        }

        let mut names = Names {
            clients: self.names.clone(),
            topics: declarations.topics,
            nodes: nodes.iter().map(|node| node.id).collect(),
            faults: fault_count,
            labels: declarations.labels,
            ..Names::default()
        };
        // A script also declares the names of the results that it keeps.
        for script in &self.scripts {
            names.declare(script.text.value);
        }
        names
    }
}

impl<'a> Reader<'a> {
    /// Reads all clients. Their Kafka settings are added to `settings`, which validates them later.
    pub(super) fn clients(&self, root: &mut Section<'a>, settings: &mut Settings) -> Clients<'a> {
        let sections = root.sections("client", "[[client]]");
        if let Some(extra) = sections.get(CLIENTS_MAX) {
            let message = message!("file-too-many-clients", count = sections.len(), max = CLIENTS_MAX);
            self.source.report(extra.error(message));
        }

        let mut clients = Clients::default();
        for section in sections.into_iter().take(CLIENTS_MAX) {
            self.add_client(section, &mut clients, settings);
        }
        clients
    }

    fn add_client(&self, mut section: Section<'a>, clients: &mut Clients<'a>, settings: &mut Settings) {
        let name = self.client_name(&mut section, &clients.names);
        clients.names.extend(name);

        let label = section.given("label", Section::localized);
        if let (Some(name), Some(label)) = (name, label) {
            if label.en.is_empty() || label.zh.is_empty() {
                self.source
                    .report_at(section.byte_of("label"), message!("file-empty-client-label"));
            }
            clients.labels.push((name.to_string(), label));
        }

        let kind = section.checked("kind", |section, key| section.word(key, &KINDS));
        let config = section.config("config");
        if let Some(setting) = config.get("bootstrap.servers") {
            self.source
                .report_at(setting.byte, message!("file-sets-bootstrap-servers"));
        }

        let name_and_kind = name.zip(kind);
        if let Some(text) = section.given("program", Section::text) {
            clients.scripts.push(Script { client: name_and_kind, text });
        }
        let client =
            name_and_kind.map(|(name, kind)| Client { name: name.into(), kind, config: without_positions(&config) });
        if let Some(program) = java::read(self.source, &mut section, client.as_ref(), &mut clients.java_results) {
            clients.java_programs.push(program);
        }
        // `java::read` has already reported a `use` that is not a string.
        if let Ok(Some(producer)) = section.optional("use", Section::text)
            && !producer.value.is_empty()
        {
            clients.used_producers.push(producer);
        }

        if let Some(client) = client {
            clients.valid.push(client);
            settings.clients.push(At { value: config, byte: section.byte });
        }
        section.finish();
    }

    /// Reads a client's `name`. A name that is empty, reserved or `taken` is reported, but still returned.
    fn client_name(&self, section: &mut Section<'a>, taken: &[&str]) -> Option<&'a str> {
        let name = section.checked("name", Section::text)?.value;
        let problem = match name {
            "" => message!("file-empty-client-name"),
            ADMIN => message!("file-reserved-client-name", name = ADMIN),
            _ if taken.contains(&name) => message!("file-duplicate-client", name),
            _ => return Some(name),
        };
        self.source.report_at(section.byte_of("name"), problem);
        Some(name)
    }

    /// Parses the scripts. Returns the programs of the valid clients, and the text of each.
    pub(super) fn parse_scripts(&self, clients: &Clients<'a>, names: &Names<'_>) -> (Vec<Program>, Vec<At<&'a str>>) {
        let mut programs = Vec::new();
        let mut texts = Vec::new();
        for &Script { client, text } in &clients.scripts {
            let Some((client, kind)) = client else {
                self.report_script_without_client(text, names);
                continue;
            };

            let parsed = program::parse_all(client, kind, text.value.trim_end(), names);
            for warning in &parsed.warnings {
                self.source.warn(self.source.error_in_string(text, warning));
            }
            for error in &parsed.errors {
                self.source.report(self.source.error_in_string(text, error));
            }
            programs.push(parsed.program);
            texts.push(text);
        }
        (programs, texts)
    }

    /// Reports the errors of a script whose client lacks a name or a kind.
    ///
    /// The script is parsed for each kind of client, and the kind with the fewest errors is assumed.
    fn report_script_without_client(&self, text: At<&str>, names: &Names<'_>) {
        let no_name = "";
        let errors_by_kind =
            KINDS.map(|(_, kind)| program::parse_all(no_name, kind, text.value.trim_end(), names).errors);
        let fewest = errors_by_kind.into_iter().min_by_key(Vec::len).unwrap_or_default();
        for error in &fewest {
            self.source.report(self.source.error_in_string(text, error));
        }
    }

    /// Warns of each condition in a script that cannot become true.
    fn warn_of_impossible_conditions(&self, experiment: &Experiment, program: &Program, text: At<&str>) {
        for step in &program.steps {
            let Some(condition) = step.what.condition() else { continue };
            // A constant condition, as in `repeat until false`, is intentional, and gets no warning.
            if matches!(condition, Expr::Value(_)) {
                continue;
            }
            if let Some(warning) = condition.never_holds(&experiment.programs) {
                self.source
                    .warn(self.source.error_in_string(text, &program.error_at(step, warning)));
            }
        }
    }

    /// Makes the checks of the scripts that need the whole experiment. `texts` are those of its first programs, which
    /// are the scripts.
    pub(super) fn check_scripts(&self, experiment: &Experiment, texts: &[At<&str>]) {
        let programs = || experiment.programs.iter().zip(texts);
        for (program, text) in programs() {
            for error in references::check(experiment, program) {
                self.source.report(self.source.error_in_string(*text, &error));
            }
            self.warn_of_impossible_conditions(experiment, program, *text);
        }

        // The limit on data is for all scripts together. Only the first script that exceeds it is reported.
        let mut total_bytes = 0;
        for (program, text) in programs() {
            if let Err(error) = limits::add_data(experiment, program, &mut total_bytes) {
                self.source.report(self.source.error_in_string(*text, &error));
                break;
            }
        }
    }
}
