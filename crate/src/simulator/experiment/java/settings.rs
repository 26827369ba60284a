//! Extracts the client settings from a listing that only configures a client, so that they can be shown with Kafka's
//! defaults.
//!
//! [`listed_settings`] finds them among the listing's [`Reference`]s, which are its resolved uses of variables and
//! methods. `call.calls("a b")` is true for a call of the method `a` or `b`, and an argument is `Some` if it is a
//! constant. [`ClientKeys`] has the keys and defaults with which the settings are compared.

use serde::Serialize;

use super::Config;
use super::customary::client_kind;
use crate::basics::message::{Message, message};
use crate::basics::spelling::nearest_within;
use crate::java::{Reference, Source, last_argument};
use crate::kafka::client::ConfigError;
use crate::kafka::client::config::KnownKey;
use crate::protocol::node::Address;
use crate::simulator::script::ClientKind;

/// The most settings that are shown for one listing.
const SHOWN_MAX: usize = 40;

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct ListedSetting {
    pub key: String,
    /// The value if it is a constant, or else the code that computes it.
    pub value: String,
    pub default: Message,
    #[serde(rename = "isKnown")]
    is_known: bool,
}

/// The keys that the producer, the consumer and the admin client know.
pub(super) struct ClientKeys {
    by_kind: [(ClientKind, Vec<KnownKey>); 3],
}

impl ClientKeys {
    pub(crate) fn new() -> ClientKeys {
        let kinds = [ClientKind::Producer, ClientKind::Consumer, ClientKind::Admin];
        ClientKeys { by_kind: kinds.map(|kind| (kind, kind.known_keys())) }
    }

    fn kinds(&self) -> impl Iterator<Item = ClientKind> {
        self.by_kind.iter().map(|(kind, _)| *kind)
    }

    pub(crate) fn find(&self, kind: ClientKind, key: &str) -> Option<&KnownKey> {
        let (_, keys) = self.by_kind.iter().find(|(known_kind, _)| *known_kind == kind)?;
        keys.iter().find(|known| known.name == key)
    }

    fn all(&self) -> impl Iterator<Item = &KnownKey> {
        self.by_kind.iter().flat_map(|(_, keys)| keys)
    }

    pub(crate) fn is_known(&self, key: &str) -> bool {
        self.all().any(|known| known.name == key)
    }

    /// A key's default, from the first kind of client that knows the key: the producer, the consumer, the admin client.
    pub(crate) fn default_of(&self, key: &str) -> Option<String> {
        self.all().find(|known| known.name == key)?.default.clone()
    }

    fn nearest(&self, key: &str) -> Option<&str> {
        let distance_max = 2;
        nearest_within(key, self.all().map(|known| known.name), distance_max)
    }

    /// A message with the exception that a client would throw for these settings, if it would throw one.
    ///
    /// The client is the first kind that knows all the keys. Unknown keys, and keys that name classes, are ignored.
    fn rejection(&self, mut config: Config) -> Option<Message> {
        config.retain(|key, _| self.is_known(key) && !key.ends_with("serializer") && !key.contains(".class"));
        let kind = self
            .kinds()
            .find(|kind| config.keys().all(|key| self.find(*kind, key).is_some()))?;

        if let Some(Err(why)) = config
            .get("bootstrap.servers")
            .map(|list| Address::check_brokers(list))
        {
            return Some(why);
        }

        // A listing may leave out the required keys, which is not a mistake.
        config.insert("bootstrap.servers".into(), "localhost:9092".into());
        if kind.is_consumer() {
            config.insert("group.id".into(), "my-group".into());
        }
        let ConfigError::Thrown(exception) = kind.config_error(&config)? else { return None };
        Some(message!("fragment-invalid-settings", client = kind.name(), exception = exception.to_string()))
    }

    /// A key's default, for display. If the clients' defaults differ, it lists each client with its own.
    fn describe_default(&self, key: &str) -> Message {
        let mut defaults = Vec::new();
        for kind in self.kinds() {
            let Some(known) = self.find(kind, key) else { continue };
            let text = match &known.default {
                Some(default) if !default.is_empty() => Message::verbatim(default),
                _ => message!("fragment-no-default"),
            };
            defaults.push((kind.name(), text));
        }

        let Some((_, first)) = defaults.first() else {
            return message!("fragment-unknown-key").suggesting(key, self.nearest(key));
        };
        if defaults.iter().all(|(_, other)| other == first) {
            return first.clone();
        }
        Message::list(
            defaults
                .iter()
                .map(|(kind, text)| Message::verbatim(kind).with_detail(text))
                .collect(),
        )
    }
}

/// The constant key that a call puts in a map.
pub(super) fn set_key(call: &Reference) -> Option<&str> {
    let is_put = call.calls("put setProperty") && call.owner.starts_with("java.util.");
    if !is_put {
        return None;
    }
    call.arguments.first()?.as_deref()
}

/// The client settings of a listing that only prepares a client. Adds to `mistakes` why the client would refuse them.
///
/// The list is empty if the listing has something else to show: it prints, or works with a client.
pub(super) fn listed_settings(
    source: &Source,
    references: &[Reference],
    mistakes: &mut Vec<Message>,
) -> Vec<ListedSetting> {
    let last_line = source.last_line();
    // Only the first source counts, without the code that is added after its last line.
    let in_listing = references
        .iter()
        .filter(|call| call.source == 0 && call.at.line <= last_line);
    let all_puts = in_listing
        .clone()
        .filter_map(|call| Some(Put { key: set_key(call)?, call }));
    let mut puts = Vec::from_iter(all_puts.take(SHOWN_MAX));
    if puts.is_empty() || in_listing.clone().any(has_visible_effect) {
        return Vec::new();
    }

    let keys = ClientKeys::new();
    keep_client_maps(&mut puts, &keys);

    mistakes.extend(keys.rejection(constants_of_first_map(&puts)));
    puts.iter()
        .filter_map(|put| listed_setting(source, put, &keys))
        .collect()
}

/// Keeps only the puts into `props`, and into maps with at least one client key. Another map may hold a topic's
/// configuration, or data.
fn keep_client_maps(puts: &mut Vec<Put<'_>>, keys: &ClientKeys) {
    let mut client_maps = vec![Some("props")];
    for put in puts.iter() {
        if keys.is_known(put.key) {
            client_maps.push(put.map_name());
        }
    }
    puts.retain(|put| client_maps.contains(&put.map_name()));
}

/// A call that puts a constant key in a map.
struct Put<'a> {
    key: &'a str,
    call: &'a Reference,
}

impl<'a> Put<'a> {
    /// The variable on which the call is made, if it is made on one.
    fn map_name(&self) -> Option<&'a str> {
        self.call.receiver.as_deref()
    }
}

/// The settings with constant values in the map that is filled first. Only that map is validated.
fn constants_of_first_map(puts: &[Put<'_>]) -> Config {
    let mut config = Config::new();
    let Some(first) = puts.first() else { return config };
    for put in puts {
        if put.map_name() == first.map_name()
            && let Some(Some(value)) = put.call.arguments.last()
        {
            config.insert(put.key.to_string(), value.clone());
        }
    }
    config
}

/// Whether the call prints, or does more with a client than to prepare or close it.
fn has_visible_effect(call: &Reference) -> bool {
    let is_preparation = call.is_constructor() || call.calls("create subscribe assign initTransactions close");
    call.owner == "java.io.PrintStream" || (client_kind(&call.owner).is_some() && !is_preparation)
}

/// The setting that a put makes. `None` if its value is no constant, and its code cannot be found in the text.
fn listed_setting(source: &Source, &Put { key, call }: &Put<'_>, keys: &ClientKeys) -> Option<ListedSetting> {
    let constant = call.arguments.last()?.as_deref();
    let value = constant.or_else(|| last_argument(&source.text, call.at))?;
    // Kafka's logs hide these too.
    let value = if key.ends_with("password") || key.ends_with("jaas.config") { "[hidden]" } else { value };

    Some(ListedSetting {
        key: key.to_string(),
        value: value.to_owned(),
        default: keys.describe_default(key),
        is_known: keys.is_known(key),
    })
}
