//! Broker keys in `KAFKA_*` environment variables, as the images of Apache (`KafkaDockerWrapper`), Confluent and Bitnami
//! read them.

use super::{Given, Source};

const BITNAMI_PREFIX: &str = "KAFKA_CFG_";

/// Variables that configure the images or their JVMs, and are not broker keys. The prefix `KAFKA_` is left out.
const NOT_KEYS: [&str; 21] = [
    "VERSION",
    "HEAP_OPTS",
    "LOG4J_OPTS",
    "OPTS",
    "JMX_OPTS",
    "JMX_PORT",
    "JMX_HOSTNAME",
    "JVM_PERFORMANCE_OPTS",
    "GC_LOG_OPTS",
    "LOG4J_ROOT_LOGLEVEL",
    "LOG4J_LOGGERS",
    "TOOLS_LOG4J_LOGLEVEL",
    "HOME",
    "CLUSTER_ID",
    "KRAFT_CLUSTER_ID",
    "KRAFT_VERSION",
    "ENABLE_KRAFT",
    "INITIAL_CONTROLLERS",
    "SKIP_KRAFT_STORAGE_INIT",
    "CLIENT_LISTENER_NAME",
    "MOUNTED_CONF_DIR",
];

/// Older variables that Bitnami's image still reads.
const BITNAMI_ALIASES: [(&str, &str); 3] = [
    ("KAFKA_LOGS_DIRS", "log.dirs"),
    ("KAFKA_SEGMENT_BYTES", "log.segment.bytes"),
    ("KAFKA_MAX_MESSAGE_BYTES", "message.max.bytes"),
];

/// Bitnami's image applies the variables to Kafka's stock `server.properties`. These are its values that differ from
/// Kafka's defaults and have an effect here.
const BITNAMI_DEFAULTS: [(&str, &str); 5] = [
    ("offsets.topic.replication.factor", "1"),
    ("transaction.state.log.replication.factor", "1"),
    ("transaction.state.log.min.isr", "1"),
    ("share.coordinator.state.topic.replication.factor", "1"),
    ("share.coordinator.state.topic.min.isr", "1"),
];

/// Variables with their values.
#[derive(Debug, Clone, Copy)]
pub(super) struct Environment<'a>(pub &'a [(String, String)]);

impl<'a> Environment<'a> {
    /// Adds the keys that the variables set to `given`, where they override those of the file. Also adds the defaults
    /// that the images would.
    pub(crate) fn apply(self, given: &mut Given, has_file: bool) {
        if self.is_bitnami() && !has_file {
            for (key, value) in BITNAMI_DEFAULTS {
                given.insert(key.to_owned(), (value.to_owned(), source_of("KAFKA_CFG_*")));
            }
        }
        self.set_keys(given);
        self.derive_missing_keys(given);
    }

    /// Whether the variables are written for Bitnami's image.
    fn is_bitnami(self) -> bool {
        self.0.iter().any(|(name, _)| name.starts_with(BITNAMI_PREFIX))
    }

    fn set_keys(self, given: &mut Given) {
        let is_bitnami = self.is_bitnami();
        // As in Bitnami's image, `KAFKA_X` wins over `KAFKA_CFG_X`, so it is applied later.
        let (of_bitnami, others): (Vec<_>, Vec<_>) =
            self.0.iter().partition(|(name, _)| name.starts_with(BITNAMI_PREFIX));
        for (variable, value) in of_bitnami.into_iter().chain(others) {
            let key = match BITNAMI_ALIASES.iter().find(|(alias, _)| alias == variable) {
                Some((_, key)) if is_bitnami => Some((*key).to_owned()),
                _ => key_of(variable),
            };
            if let Some(key) = key {
                given.insert(key, (value.clone(), source_of(variable)));
            }
        }
    }

    /// Gives `controller.quorum.voters` and `listeners` a default from other variables, unless they are set.
    fn derive_missing_keys(self, given: &mut Given) {
        let variable = "KAFKA_INITIAL_CONTROLLERS";
        if let Some(controllers) = self.get(variable) {
            given
                .entry("controller.quorum.voters".to_owned())
                .or_insert((voters_for(controllers), source_of(variable)));
        }

        // `listeners` is derived only from a variable's `advertised.listeners`, and not from the file's.
        if let Some((advertised, source @ Source::Environment { .. })) = given.get("advertised.listeners").cloned() {
            given
                .entry("listeners".to_owned())
                .or_insert((listeners_for(&advertised), source));
        }
    }

    /// The cluster id that the variables give. `CLUSTER_ID` always counts. Bitnami's two variables are ignored if the
    /// directory is formatted already, because its image then keeps the directory's id.
    pub(crate) fn cluster_id(self, is_formatted: bool) -> Option<&'a str> {
        match self.get("CLUSTER_ID") {
            Some(id) => Some(id),
            None if is_formatted => None,
            None => self.get("KAFKA_CLUSTER_ID").or(self.get("KAFKA_KRAFT_CLUSTER_ID")),
        }
    }

    /// The value of a variable, unless it is unset or empty.
    fn get(self, variable: &str) -> Option<&'a str> {
        self.0
            .iter()
            .find(|(name, value)| name == variable && !value.is_empty())
            .map(|(_, value)| value.as_str())
    }
}

fn source_of(variable: &str) -> Source {
    Source::Environment { variable: variable.to_owned() }
}

/// The key that a variable sets: `_` stands for `.`, `__` for `_` and `___` for `-`.
fn key_of(variable: &str) -> Option<String> {
    let name = variable
        .strip_prefix(BITNAMI_PREFIX)
        .or_else(|| variable.strip_prefix("KAFKA_"))?;
    let key = name
        .to_lowercase()
        .replace('_', ".")
        .replace("...", "-")
        .replace("..", "_");
    (!NOT_KEYS.contains(&name)).then_some(key)
}

/// Turns the first voters of a dynamic quorum, each `ID@HOST:PORT:DIRECTORY`, into static voters, each `ID@HOST:PORT`.
fn voters_for(controllers: &str) -> String {
    let voters = controllers
        .split(',')
        .map(|entry| entry.rsplit_once(':').map_or(entry, |(voter, _)| voter));
    voters.collect::<Vec<_>>().join(",")
}

/// The image's default for `listeners`: the advertised names and ports, on every interface.
fn listeners_for(advertised: &str) -> String {
    let on_every_interface = |entry: &str| match (entry.split_once("://"), entry.rsplit_once(':')) {
        (Some((name, _)), Some((_, port))) => format!("{name}://:{port}"),
        _ => entry.to_owned(),
    };
    advertised
        .split(',')
        .map(on_every_interface)
        .collect::<Vec<_>>()
        .join(",")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn variables_are_named_as_in_the_image() {
        for (variable, key) in [
            ("KAFKA_TEST_CONFIG", Some("test.config")),
            ("KAFKA_TEST__CONFIG", Some("test_config")),
            ("KAFKA_TEST___CONFIG", Some("test-config")),
            ("KAFKA_CFG_NODE_ID", Some("node.id")),
            ("KAFKA_HEAP_OPTS", None),
            ("PATH", None),
        ] {
            assert_eq!(key_of(variable).as_deref(), key);
        }
    }

    #[test]
    fn listeners_default_to_the_advertised_ports() {
        assert_eq!(listeners_for("A://localhost:9092,B://[::1]:9094"), "A://:9092,B://:9094");
    }
}
