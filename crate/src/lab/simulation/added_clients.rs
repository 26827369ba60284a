//! The settings and programs of the clients that the reader adds during a run.

use crate::basics::message::Message;
use crate::basics::ordered::BTreeMap;
use crate::java::{CompileError, Source};
use crate::lab::console::Check;
use crate::protocol::config::GROUP_KEYS;
use crate::simulator::experiment::Acknowledgement;
use crate::simulator::experiment::java::executable;
use crate::simulator::script::Names;
use crate::simulator::script::program::Program;
use crate::simulator::script::{Client, ClientKind};

pub(super) const ACKNOWLEDGEMENT_MODE: &str = "share.acknowledgement.mode";

/// The loop of every added consumer's program.
const POLL_LOOP: &str = "\
repeat forever:
  poll 500 ms
  for each record:
    handle";

/// The lines that end the body of [`POLL_LOOP`] if the consumer commits manually. They begin with a line break.
const MANUAL_COMMIT: &str = r#"
  commit_sync
    on error: print "{class}: {message}""#;

impl Client {
    pub(super) fn group_member(name: &str, group: &str, config: &BTreeMap<String, String>) -> Client {
        let mut config = config.clone();
        config.insert("group.id".to_owned(), group.to_owned());
        Client { name: name.to_owned(), kind: ClientKind::Consumer, config }
    }

    pub(super) fn for_java(name: &str, files: &[Source]) -> Check<Client> {
        let no_settings = BTreeMap::new();
        let kind = java_kind(files, &no_settings, &no_settings)?;
        Ok(Client { name: name.to_owned(), kind, config: no_settings })
    }

    /// A share consumer, and the settings in `config` that belong to its group instead.
    pub(super) fn share_member(
        name: &str,
        group: &str,
        acknowledgement: Acknowledgement,
        config: &BTreeMap<String, String>,
    ) -> (Client, Vec<(String, String)>) {
        let mut client = Client { kind: ClientKind::ShareConsumer, ..Client::group_member(name, group, config) };

        let group_keys = config.keys().filter(|key| GROUP_KEYS.find(key).is_some());
        let of_group = group_keys
            .filter_map(|key| Some((key.clone(), client.config.remove(key)?)))
            .collect();

        let mode = if acknowledgement == Acknowledgement::Implicit { "implicit" } else { "explicit" };
        client.config.insert(ACKNOWLEDGEMENT_MODE.to_owned(), mode.to_owned());
        (client, of_group)
    }
}

/// Compiles a Java program, and returns the kind of client that the views show it as. The error lists its compile
/// errors. `config` and `fixed` are passed to [`executable`].
pub(super) fn java_kind(
    files: &[Source],
    config: &BTreeMap<String, String>,
    fixed: &BTreeMap<String, String>,
) -> Check<ClientKind> {
    let locate = |CompileError { source, line, message, .. }| {
        Message::verbatim(format!("{}:{line}", files[source].name)).with_detail(&message)
    };
    match executable(files, config, fixed) {
        Ok(code) => Ok(code.kind),
        Err(errors) => Err(Message::joined(errors.into_iter().map(locate).collect(), "\n")),
    }
}

impl Acknowledgement {
    /// The text of an added share consumer's program.
    pub(super) fn source(self, topics: &[String]) -> String {
        let source = consumer_source(topics, &BTreeMap::new());
        if self == Acknowledgement::Implicit {
            return source;
        }

        // The line is indented like `handle`, so that it runs for each record.
        format!("{source}\n    acknowledge({})", self.name())
    }
}

pub(super) fn commits_manually(config: &BTreeMap<String, String>) -> bool {
    config
        .get("enable.auto.commit")
        .is_some_and(|value| value.trim().eq_ignore_ascii_case("false"))
}

/// The text of an added consumer's program. It commits after each poll unless the client does that by itself.
pub(super) fn consumer_source(topics: &[String], config: &BTreeMap<String, String>) -> String {
    let commit = if commits_manually(config) { MANUAL_COMMIT } else { "" };
    format!("subscribe({})\n{POLL_LOOP}{commit}", topics.join(", "))
}

/// Whether the program is the generated `source`, so that a control may replace it. An experiment file can have such a
/// program too. Equal steps would not suffice, because the replacement would discard an author's comments and layout.
pub(super) fn is_unedited(program: &Program, source: &str) -> bool {
    program.lines.join("\n") == source
}

/// Parses the generated `source` of an added consumer.
pub(super) fn consumer_program(name: &str, kind: ClientKind, topics: &[String], source: &str) -> Check<Program> {
    // The parser needs a number of partitions for each topic. These programs name no partition, so 1 will do.
    let names = Names { topics: topics.iter().map(|topic| (topic.as_str(), 1)).collect(), ..Names::default() };
    Program::parse(name, kind, source, &names).map_err(|error| error.message)
}
