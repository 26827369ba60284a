//! The topics that a supplied consumer reads if its listing neither subscribes nor assigns.

use crate::basics::ordered::BTreeSet;
use crate::java::Reference;
use crate::simulator::script::program::string_literal;

pub(crate) const TOPICS_METHOD: &str = "customaryTopics";
pub(crate) const ALL_TOPICS: &str = r#"Pattern.compile(".*")"#;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum ReadableTopics {
    /// The cluster was started for the lab or chapter, so it has no other topics.
    All,
    /// The cluster may be shared, as with `--bootstrap` or a file for a JVM.
    Only(BTreeSet<String>),
}

/// The Java method that returns the topics to read.
///
/// It returns a pattern, because a subscription by name would create a topic that a program has yet to create.
pub(crate) fn topics_method(topics: &ReadableTopics) -> String {
    let statement = match topics {
        ReadableTopics::All => format!("return {ALL_TOPICS};"),
        ReadableTopics::Only(names) if names.is_empty() => {
            r#"throw new IllegalStateException("Name the topics to read here: return Pattern.compile(\"orders\");");"#
                .to_owned()
        }
        ReadableTopics::Only(names) => {
            let pattern = Vec::from_iter(names.iter().map(|name| escaped(name))).join("|");
            format!("return Pattern.compile({});", string_literal(&pattern))
        }
    };
    format!("static Pattern {TOPICS_METHOD}() {{\n    {statement}\n}}")
}

/// Escapes a name for a regular expression. A program may name an invalid topic, such as `.*`.
fn escaped(name: &str) -> String {
    let mut pattern = String::new();
    for character in name.chars() {
        if r"\.+*?()|[]{}^$".contains(character) {
            pattern.push('\\');
        }
        pattern.push(character);
    }
    pattern
}

/// The topics that a program names as constants in its records, partitions and new topics.
pub(crate) fn named_topics(references: &[Reference]) -> BTreeSet<String> {
    let takes_topic = |call: &&Reference| {
        let class = call.owner.strip_prefix("org.apache.kafka.");
        call.is_constructor()
            && matches!(
                class,
                Some("clients.producer.ProducerRecord" | "clients.admin.NewTopic" | "common.TopicPartition")
            )
    };
    references
        .iter()
        .filter(takes_topic)
        .filter_map(|call| call.arguments.first()?.clone())
        .collect()
}
