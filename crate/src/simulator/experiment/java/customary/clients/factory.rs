//! Generates the Java method that creates a supplied client, which is one that a fragment uses without creating it.
//!
//! The method also adds what the fragment relies on and does not do itself. For a fragment that polls and commits, but
//! never subscribes, the result is like this:
//!
//! ```java
//! static KafkaConsumer<String, String> customaryKafkaConsumer(Map<?, ?> changes) {
//!     Properties config = customaryProperties();
//!     config.put("enable.auto.commit", "false");
//!     config.put("metadata.max.age.ms", "1000");
//!     config.putAll(changes);
//!     KafkaConsumer<String, String> consumer = new KafkaConsumer<>(config);
//!     consumer.subscribe(…);
//!     return consumer;
//! }
//! ```
//!
//! `changes` are the settings that the fragment has prepared. In this file, `all` is every supplied client of the
//! fragment, and `methods` is a list of names that are separated by spaces.

use super::opening::Opening;
use super::{Client, Fragment, client_kind};
use crate::java::Reference;
use crate::simulator::experiment::java::customary::put;
use crate::simulator::experiment::java::customary::topics::{ALL_TOPICS, ReadableTopics, TOPICS_METHOD};
use crate::simulator::script::ClientKind;

/// Java that polls until the consumer has partitions, and seeks back before the records that it got on the way. It
/// gives up if no topic exists.
const AWAIT_ASSIGNMENT: &str = "    for (int i = 0; i < 100 && CONSUMER.assignment().isEmpty(); i++) {
        var early = CONSUMER.poll(Duration.ofMillis(100));
        for (var one : early.partitions()) CONSUMER.seek(one, early.records(one).get(0).offset());
    }
";

impl Fragment<'_> {
    /// The Java method that creates the client. `opening` says which variable has the fragment's settings, if any.
    pub(super) fn factory(&self, client: &Client<'_>, all: &[Client<'_>], opening: Option<Opening<'_>>) -> String {
        let Client { name, type_name, creation, .. } = client;
        let factory = client.factory_name();
        let base = self.base_settings(opening);
        let puts = self.implied_settings(client, all);
        let preparation = self.implied_calls(client, all);
        format!(
            "static {type_name} {factory}(Map<?, ?> changes) {{\n    Properties config = {base};\n{puts}    \
             config.putAll(changes);\n    {type_name} {name} = {creation};\n{preparation}    return {name};\n}}"
        )
    }

    /// A Java expression for the settings from which the factory starts.
    ///
    /// Those are normally the defaults. But the supplied `props` already have the defaults. If the fragment removes a
    /// key from them, the factory must start empty, or it would restore that key.
    fn base_settings(&self, opening: Option<Opening<'_>>) -> &'static str {
        let gets_props = opening.is_some_and(|opening| opening.variable == "props");
        let are_props_supplied = self.declaring_part("props").is_none();
        let is_removal = |call: &&Reference| call.calls("remove") && call.receiver.as_deref() == Some("props");
        if gets_props && are_props_supplied && self.references.iter().any(is_removal) {
            "new Properties()"
        } else {
            "customaryProperties()"
        }
    }

    /// The Java statements that put the settings which the fragment's calls rely on.
    fn implied_settings(&self, client: &Client<'_>, all: &[Client<'_>]) -> String {
        let calls = |methods| self.may_call(client, all, methods);

        let transactional_id = self.transactional_id(client);
        let mut settings = Vec::new();
        if client.kind == ClientKind::Producer && calls("initTransactions beginTransaction") {
            settings.push(("transactional.id", transactional_id.as_str()));
        }
        if client.kind == ClientKind::Consumer && calls("commitSync commitAsync sendOffsetsToTransaction") {
            settings.push(("enable.auto.commit", "false"));
        }
        if self.needs_subscription(client, all) {
            // By default, a pattern finds a new topic only after five minutes.
            settings.push(("metadata.max.age.ms", "1000"));
        }

        // The experiment's own settings take precedence over those above.
        settings.retain(|(key, _)| !self.config.contains_key(*key));
        settings
            .iter()
            .map(|(key, value)| put("config", key, value))
            .collect()
    }

    /// The id of a supplied transactional producer. On a cluster that may be shared, it begins with the group id of the
    /// run, so that it fences nobody else's producer.
    fn transactional_id(&self, client: &Client<'_>) -> String {
        let id = if client.name == "producer" { "my-transactional-id" } else { client.name };
        match (self.topics, self.config.get("group.id")) {
            (ReadableTopics::Only(_), Some(group)) => format!("{group}.{id}"),
            _ => id.to_owned(),
        }
    }

    /// The Java statements that make the first calls on the new client, where the fragment leaves them out.
    fn implied_calls(&self, client: &Client<'_>, all: &[Client<'_>]) -> String {
        let name = client.name;
        let calls = |methods| self.may_call(client, all, methods);

        if client.kind == ClientKind::Producer && calls("beginTransaction") && !calls("initTransactions") {
            return format!("    {name}.initTransactions();\n");
        }
        if !self.needs_subscription(client, all) {
            return String::new();
        }

        let mut statements = match self.topics {
            ReadableTopics::All => format!("    {name}.subscribe({ALL_TOPICS});\n"),
            ReadableTopics::Only(_) => format!("    {name}.subscribe({TOPICS_METHOD}());\n"),
        };
        if self.seeks_before_poll() {
            statements += &AWAIT_ASSIGNMENT.replace("CONSUMER", name);
        }
        statements
    }

    /// Whether the fragment may call one of these methods on the client.
    ///
    /// A call on a parameter or any other variable counts, unless that variable is another supplied client.
    fn may_call(&self, client: &Client<'_>, all: &[Client<'_>], methods: &str) -> bool {
        let is_on_other_client = |call: &Reference| {
            let mut others = all
                .iter()
                .filter(|other| other.kind == client.kind && other.name != client.name);
            others.any(|other| call.receiver.as_deref() == Some(other.name))
        };
        self.references
            .iter()
            .any(|call| call.calls(methods) && client_kind(&call.owner).is_some() && !is_on_other_client(call))
    }

    /// Whether the client is a consumer that the fragment neither subscribes nor assigns.
    pub(super) fn needs_subscription(&self, client: &Client<'_>, all: &[Client<'_>]) -> bool {
        client.kind == ClientKind::Consumer && !self.may_call(client, all, "subscribe assign")
    }

    /// Whether a top-level statement calls `seek` or a similar method, which needs an assigned partition, before the
    /// fragment has polled.
    fn seeks_before_poll(&self) -> bool {
        let first_part_calling = |methods| {
            let calls = self
                .references
                .iter()
                .filter(|call| call.calls(methods) && client_kind(&call.owner).is_some());
            calls.map(|call| self.outline.part_at(call.at)).min()
        };

        let Some(seek) = first_part_calling("seek seekToBeginning seekToEnd position") else { return false };
        self.outline.parts[seek].is_statement() && first_part_calling("poll assignment").is_none_or(|poll| poll > seek)
    }
}
