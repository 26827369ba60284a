//! A server's configuration from its sources: defaults for a single node, `server.properties`, the environment and the
//! command line. Remembers where each key was set, so that errors and warnings can say where to fix it.
//!
//! [`Sources::load`] has three steps. It reads all sources into one map, removes the keys that Kafka does not define,
//! and validates the rest together with the defaults. *Pasted characters* are those that slip in when text is copied
//! from a page, such as a full-width `＝`. An error lists them, because they may be its cause.

mod environment;
mod limits;
mod listeners;
mod security;
mod windows_paths;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use self::environment::Environment;
pub(super) use self::limits::{DynamicLimits, is_listener_limit, shell_limits, sockets_max};
pub(super) use self::listeners::{advertise_chosen_ports, is_wildcard};
use super::text;
use crate::basics::pasted::Pasted;
use crate::protocol::config::{BROKER_KEYS, ConfigError, ServerConfig, broker_name_of, is_small_segment, properties};
use crate::protocol::node::Address;

/// The most notes about pasted characters in one error. A file that was pasted as a whole may have them in every line.
const NOTES_MAX: usize = 5;

/// Why the configuration cannot be used. The text says where, and how to fix it.
#[derive(Debug)]
pub enum SettingsError {
    Unreadable { file: PathBuf, error: std::io::Error },
    Malformed { file: PathBuf, error: properties::MalformedEscape },
    NotKeyValue { argument: String },
    Refused { origin: Option<Origin>, error: ConfigError },
}

impl std::fmt::Display for SettingsError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            SettingsError::Unreadable { file, error } => write!(f, "cannot read {}: {error}", file.display()),
            SettingsError::Malformed { file, error } => write!(f, "{}: {error}", file.display()),
            SettingsError::NotKeyValue { argument } => {
                write!(f, "invalid setting `{argument}`: expected KEY=VALUE, e.g. --set num.partitions=3")
            }
            SettingsError::Refused { origin, error } => {
                if let Some(origin) = origin {
                    write!(f, "{origin}: ")?;
                }
                write!(f, "{error}{}", advice(error).unwrap_or_default())
            }
        }
    }
}

impl std::error::Error for SettingsError {}

/// What to do about an error, where Kafka's text does not say.
fn advice(error: &ConfigError) -> Option<String> {
    let ConfigError::Invalid { key, value, .. } = error else { return None };
    if is_small_segment(key, value) {
        return Some(format!(". For smaller segments, set the topic configuration internal.segment.bytes={value}."));
    }
    value
        .contains(" #")
        .then(|| ". A comment must be on a line of its own.".to_owned())
}

/// Where a key was set.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Origin {
    File {
        file: PathBuf,
        line: usize,
    },
    /// `--set`
    Argument,
}

impl std::fmt::Display for Origin {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Origin::File { file, line } => write!(f, "{}, line {line}", file.display()),
            Origin::Argument => f.write_str("--set"),
        }
    }
}

/// An [`Origin`], or a source that only the command line has. `Origin` is public and exhaustive, so it cannot grow.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Source {
    Origin(Origin),
    /// `--override`
    Override,
    Environment {
        variable: String,
    },
}

impl std::fmt::Display for Source {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Source::Origin(origin) => write!(f, "{origin}"),
            Source::Override => f.write_str("--override"),
            Source::Environment { variable } => write!(f, "${variable}"),
        }
    }
}

/// An error, with its source if that is not an [`Origin`].
#[derive(Debug)]
pub(super) struct SourceError {
    source: Option<Source>,
    error: Box<SettingsError>,
    /// Where a file or a variable has pasted characters, which may be the cause.
    note: Option<String>,
}

impl SourceError {
    /// The error for a configuration that failed validation. `source` is where the offending key was set.
    fn refused(error: ConfigError, source: Option<Source>, note: Option<String>) -> SourceError {
        // The public error can hold only an `Origin`. Any other source goes into the `SourceError` around it.
        match source {
            Some(Source::Origin(origin)) => {
                let error = Box::new(SettingsError::Refused { origin: Some(origin), error });
                SourceError { source: None, error, note }
            }
            _ => SourceError { source, error: Box::new(SettingsError::Refused { origin: None, error }), note },
        }
    }
}

impl From<SettingsError> for SourceError {
    fn from(error: SettingsError) -> SourceError {
        SourceError { source: None, error: Box::new(error), note: None }
    }
}

impl std::fmt::Display for SourceError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if let Some(source) = &self.source {
            write!(f, "{source}: ")?;
        }
        write!(f, "{}", self.error)?;
        if let Some(note) = &self.note {
            write!(f, "\nnote: {note}")?;
        }
        Ok(())
    }
}

/// The sources of a configuration. A later field overrides an earlier one.
#[derive(Debug, Default)]
pub(super) struct Sources<'a> {
    pub file: Option<&'a Path>,
    /// Variables with their values. Those that name no key are skipped.
    pub environment: &'a [(String, String)],
    /// The `KEY=VALUE` arguments of `--override`.
    pub overrides: &'a [String],
    /// The `KEY=VALUE` arguments of `--set`. Only here is a misspelled key an error: Kafka ignores it in the other
    /// sources.
    pub set: &'a [String],
}

/// A key that Kafka 4.3 does not define, and that is ignored as Kafka ignores it.
#[derive(Debug)]
pub(super) struct UnknownKey {
    pub key: String,
    pub source: Source,
    pub suggestion: Option<&'static str>,
}

/// Whether Kafka 4.0 removed this broker key.
pub(super) fn is_removed(key: &str) -> bool {
    const REMOVED: [&str; 12] = [
        "auto.include.jmx.reporter",
        "broker.id.generation.enable",
        "control.plane.listener.name",
        "controlled.shutdown.max.retries",
        "controlled.shutdown.retry.backoff.ms",
        "delegation.token.master.key",
        "inter.broker.protocol.version",
        "log.message.downconversion.enable",
        "log.message.format.version",
        "log.message.timestamp.difference.max.ms",
        "offsets.commit.required.acks",
        "reserved.broker.max.id",
    ];
    REMOVED.contains(&key) || key.starts_with("zookeeper.") || key.starts_with("password.encoder.")
}

/// The value and the source of each key that was set.
type Given = BTreeMap<String, (String, Source)>;

/// Reads the file, if there is one, applies the `KEY=VALUE` arguments, and validates the result. Unknown keys are ignored,
/// except for a misspelled argument.
pub fn load(file: Option<&Path>, arguments: &[String]) -> Result<ServerConfig, SettingsError> {
    Sources { file, set: arguments, ..Sources::default() }
        .load()
        .map(|(config, _)| config)
        .map_err(|failure| *failure.error)
}

impl Sources<'_> {
    /// Returns the configuration, and the unknown keys that it ignores.
    pub(crate) fn load(&self) -> Result<(ServerConfig, Vec<UnknownKey>), SourceError> {
        let given = self.read()?;
        let mut known = given.clone();
        let unknown = remove_unknown(&mut known)?;

        let mut config = validate(&known).map_err(|error| {
            let source = key_of(&error)
                .and_then(|key| known.get(key))
                .map(|(_, source)| source.clone());
            // The unknown keys are searched too, because a pasted character makes a key unknown.
            SourceError::refused(error, source, pasted_characters(&given))
        })?;

        let is_formatted = Path::new(&config.metadata_log_dir).join("meta.properties").exists();
        config.cluster_id = Environment(self.environment)
            .cluster_id(is_formatted)
            .map(str::to_owned);
        Ok((config, unknown))
    }

    fn read(&self) -> Result<Given, SettingsError> {
        let mut given = Given::new();
        if let Some(file) = self.file {
            let text = std::fs::read(file).and_then(|bytes| text::decode_properties(&bytes));
            let text = text.map_err(|error| SettingsError::Unreadable { file: file.to_owned(), error })?;
            let properties =
                properties::parse(&text).map_err(|error| SettingsError::Malformed { file: file.to_owned(), error })?;
            for property in properties {
                let origin = Origin::File { file: file.to_owned(), line: property.line };
                given.insert(property.key, (property.value, Source::Origin(origin)));
            }
        }

        Environment(self.environment).apply(&mut given, self.file.is_some());
        for (arguments, source) in [(self.overrides, Source::Override), (self.set, Source::Origin(Origin::Argument))] {
            for argument in arguments {
                let (key, value) = split_argument(argument)?;
                given.insert(key, (value, source.clone()));
            }
        }
        Ok(given)
    }
}

/// Splits `KEY=VALUE`.
pub(super) fn split_argument(argument: &str) -> Result<(String, String), SettingsError> {
    match argument.split_once('=') {
        Some((key, value)) if !key.trim().is_empty() => Ok((key.trim().to_owned(), value.to_owned())),
        _ => Err(SettingsError::NotKeyValue { argument: argument.to_owned() }),
    }
}

/// A line for each entry that has pasted characters. The command line reports those of its arguments itself.
fn pasted_characters(given: &Given) -> Option<String> {
    let mut notes = Vec::new();
    for (key, (value, source)) in given {
        if matches!(source, Source::Override | Source::Origin(Origin::Argument)) {
            continue;
        }
        if let Some(pasted) = Pasted::find(key) {
            notes.push(format!("{source}: the key has {pasted}"));
        } else if let Some(pasted) = Pasted::find(value.trim()) {
            notes.push(format!("{source}: the value of {key} has {pasted}"));
        }
    }

    notes.truncate(NOTES_MAX);
    (!notes.is_empty()).then(|| notes.join("\nnote: "))
}

/// Removes the keys that Kafka does not define, and returns them. A misspelled key of `--set` is an error.
fn remove_unknown(given: &mut Given) -> Result<Vec<UnknownKey>, SettingsError> {
    let mut unknown = Vec::new();
    let is_unknown = |key: &str| BROKER_KEYS.find(key).is_none() && !is_listener_limit(key);
    for (key, (_, source)) in given.extract_if(.., |key, _| is_unknown(key)) {
        let normalized = key.to_lowercase().replace(['_', '-'], ".");
        let suggestion = broker_name_of(&normalized).or_else(|| BROKER_KEYS.nearest(&normalized));

        if let Some(nearest) = suggestion
            && source == Source::Origin(Origin::Argument)
            && !is_removed(&key)
        {
            let error = ConfigError::Unknown { key, nearest };
            return Err(SettingsError::Refused { origin: Some(Origin::Argument), error });
        }
        unknown.push(UnknownKey { key, source, suggestion });
    }
    Ok(unknown)
}

fn validate(given: &Given) -> Result<ServerConfig, ConfigError> {
    let mut keys = with_defaults(given);
    // The limits of single listeners are not among Kafka's fixed keys, so they are checked separately.
    let listener_limits = keys.extract_if(.., |key, _| is_listener_limit(key)).collect();

    security::reject_unsupported(&keys)?;
    if cfg!(windows) {
        windows_paths::check(&keys)?;
    }

    let mut config = ServerConfig::from_properties(&keys)?;
    limits::check_and_store(&mut config, listener_limits)?;
    let has_user_controller_names = given.contains_key("controller.listener.names");
    listeners::check_protocols(&config, has_user_controller_names)?;
    listeners::check_routable(&config, &keys)?;
    listeners::advertise_host_name(&mut config, &gethostname::gethostname().to_string_lossy());
    Ok(config)
}

/// Adds defaults, on loopback, for the keys that Kafka requires of a single node.
fn with_defaults(given: &Given) -> BTreeMap<String, String> {
    let value = |key: &str| given.get(key).map(|(value, _)| value.trim());
    let node_id = value("node.id")
        .or(value("broker.id"))
        .and_then(|id| id.parse().ok())
        .unwrap_or(1);
    let default_listener = Address { host: "127.0.0.1".to_owned(), port: 9092 };
    let mut keys = ServerConfig::standalone_properties(node_id, &default_listener);

    let is_controller = value("process.roles").is_none_or(|roles| roles.contains("controller"));
    if !is_controller {
        keys.insert("listeners".to_owned(), format!("PLAINTEXT://{default_listener}"));
    }
    if value("controller.quorum.voters").is_some() || !is_controller {
        // The node may be part of a cluster, so internal topics get Kafka's default replication.
        keys.retain(|key, _| !key.ends_with(".replication.factor") && !key.ends_with(".min.isr"));
    } else {
        // A development broker serves its first consumer at once.
        keys.insert("group.initial.rebalance.delay.ms".to_owned(), "0".to_owned());
    }

    keys.extend(given.iter().map(|(key, (value, _))| (key.clone(), value.clone())));
    // If the user has set only the client listener, add the default controller listener back.
    if let Some(listeners) = keys.get_mut("listeners")
        && is_controller
        && value("controller.listener.names").is_none()
        && !listeners.to_ascii_uppercase().contains("CONTROLLER://")
    {
        listeners.push_str(",CONTROLLER://127.0.0.1:0");
    }
    keys
}

fn key_of(error: &ConfigError) -> Option<&str> {
    match error {
        ConfigError::Invalid { key, .. } | ConfigError::Unknown { key, .. } => Some(key),
        ConfigError::Missing { .. } | ConfigError::Conflict(_) | ConfigError::NotYet(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn arguments(arguments: &[&str]) -> Result<ServerConfig, SettingsError> {
        load(
            None,
            &arguments
                .iter()
                .map(|argument| (*argument).to_owned())
                .collect::<Vec<_>>(),
        )
    }

    #[test]
    fn without_a_file_a_single_node_listens_on_loopback() {
        let config = arguments(&[]).unwrap();
        assert_eq!(config.listeners[0].address, Address { host: "127.0.0.1".into(), port: 9092 });
    }

    #[test]
    fn the_clients_listener_can_be_moved_without_naming_the_controllers() {
        let config = arguments(&["listeners=PLAINTEXT://127.0.0.1:0", "node.id=7"]).unwrap();
        assert_eq!((config.node_id, config.listeners.len(), config.listeners[0].address.port), (7, 1, 0));
    }

    #[test]
    fn a_node_that_knows_its_voters_has_kafkas_own_defaults() {
        let key = "offsets.topic.replication.factor";
        assert_eq!(arguments(&[]).unwrap().value(key), Some("1"));
        let voters = "controller.quorum.voters=1@127.0.0.1:9093,2@127.0.0.1:9095";
        assert_eq!(arguments(&[voters]).unwrap().value(key), Some("3"));
    }

    #[test]
    fn an_argument_wins_over_the_file_and_an_error_says_where_to_fix_it() {
        let directory = tempfile::tempdir().unwrap();
        let file = directory.path().join("server.properties");
        std::fs::write(&file, "# one\nnum.partitions=3\nnum.io.threads=0\n").unwrap();
        let error = load(Some(&file), &[]).unwrap_err().to_string();
        let expected = format!(
            "{}, line 3: Invalid value 0 for configuration num.io.threads: Value must be at least 1",
            file.display()
        );
        assert_eq!(error, expected);
        std::fs::write(&file, "num.partitions=3\n").unwrap();
        assert_eq!(
            load(Some(&file), &["num.partitions=5".to_owned()])
                .unwrap()
                .num_partitions,
            5
        );
    }

    #[test]
    fn an_error_names_an_override_as_its_source() {
        let overrides = ["num.io.threads=0".to_owned()];
        let error = Sources { overrides: &overrides, ..Sources::default() }
            .load()
            .unwrap_err()
            .to_string();
        assert!(error.starts_with("--override: Invalid value 0"), "{error}");
    }

    #[test]
    fn an_argument_without_an_equals_sign_is_explained() {
        let error = arguments(&["num.partitions"]).unwrap_err().to_string();
        assert_eq!(error, "invalid setting `num.partitions`: expected KEY=VALUE, e.g. --set num.partitions=3");
    }
}
