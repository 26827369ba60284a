//! Recognizes a broker's settings in a text, such as an excerpt of `server.properties` in a chapter.

use super::key::BROKER_KEYS;
use super::properties::{self, Property};

/// The beginnings of the keys that concern only the machine, or that a client has too.
const OTHER_KEYS: &str = "background. compression. config. connections.max.idle. fetch.max. log.dir metadata.log.dir metric \
                          num.io. num.network. num.recovery. request. sasl. security.providers socket. ssl.";

/// The first key to which a line of the text gives another value than a broker's default.
pub(crate) fn broker_setting_in(text: &str) -> Option<&'static str> {
    // The lines are parsed separately, because the text may be anything.
    let mut properties = text.lines().flat_map(properties::parse).flatten();
    properties.find_map(changed_key)
}

/// Whether a word is the key of a broker's setting that can change what a cluster does.
pub(crate) fn is_cluster_setting(word: &str) -> bool {
    BROKER_KEYS.find(word).is_some() && !OTHER_KEYS.split(' ').any(|start| word.starts_with(start))
}

fn changed_key(Property { key, value, .. }: Property) -> Option<&'static str> {
    let key = BROKER_KEYS.find(&key)?;
    let value = value.split('#').next().unwrap_or_default().trim();

    // A value with several words is prose, or the output of `kafka-configs`.
    let is_value = !value.is_empty() && !value.contains(' ');
    (is_value && is_cluster_setting(key.name) && key.default != Some(value)).then_some(key.name)
}

#[cfg(test)]
mod tests {
    use super::broker_setting_in;

    #[test]
    fn only_a_changed_setting_of_a_broker_counts() {
        let harmless =
            "log.dirs=D:\\users\nlog.retention.hours=168\nacks=1\ncompression.type=lz4\n# num.partitions=3\n";
        assert_eq!(broker_setting_in(harmless), None);
        assert_eq!(broker_setting_in("  min.insync.replicas=2 sensitive=false synonyms={}"), None);

        let changed = format!("{harmless}min.insync.replicas = 2 # of three");
        assert_eq!(broker_setting_in(&changed), Some("min.insync.replicas"));
    }
}
