//! Broker keys in `KAFKA_*` environment variables, as the `apache/kafka` image reads them (`KafkaDockerWrapper`).

/// Variables of the image and its JVM, without the prefix.
const NOT_KEYS: [&str; 13] = [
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
];

/// The key that a variable sets: `_` stands for `.`, `__` for `_` and `___` for `-`. Bitnami's prefix is `KAFKA_CFG_`.
pub(super) fn key_of(variable: &str) -> Option<String> {
    let name = variable.strip_prefix("KAFKA_CFG_").or_else(|| variable.strip_prefix("KAFKA_"))?;
    let key = name.to_lowercase().replace('_', ".").replace("...", "-").replace("..", "_");
    (!NOT_KEYS.contains(&name)).then_some(key)
}

/// The image's default for `listeners`: the advertised names and ports, on every interface.
pub(super) fn listeners_for(advertised: &str) -> String {
    let on_every_interface = |entry: &str| match (entry.split_once("://"), entry.rsplit_once(':')) {
        (Some((name, _)), Some((_, port))) => format!("{name}://:{port}"),
        _ => entry.to_owned(),
    };
    advertised.split(',').map(on_every_interface).collect::<Vec<_>>().join(",")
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
