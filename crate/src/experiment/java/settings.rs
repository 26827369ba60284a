//! The client settings in a listing, beside Kafka's defaults.

use serde::Serialize;

use super::Config;
use super::customary::client_kind;
use crate::client::ConfigError;
use crate::client::config::KnownKey;
use crate::experiment::ClientKind;
use crate::java::{Reference, Source, last_argument};
use crate::message::{Message, message};
use crate::spelling::nearest_within;

const SHOWN_MAX: usize = 40;

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct ListedSetting {
    pub key: String,
    /// A constant, or else the code.
    pub value: String,
    pub default: Message,
    #[serde(rename = "isKnown")]
    is_known: bool,
}

pub(super) struct ClientKeys([(ClientKind, Vec<KnownKey>); 3]);

impl ClientKeys {
    pub fn new() -> ClientKeys {
        ClientKeys(
            [ClientKind::Producer, ClientKind::Consumer, ClientKind::Admin].map(|kind| (kind, kind.known_keys())),
        )
    }

    pub fn find(&self, kind: ClientKind, key: &str) -> Option<&KnownKey> {
        self.0
            .iter()
            .find(|(of, _)| *of == kind)?
            .1
            .iter()
            .find(|known| known.name == key)
    }

    fn all(&self) -> impl Iterator<Item = &KnownKey> {
        self.0.iter().flat_map(|(_, keys)| keys)
    }

    pub fn is_known(&self, key: &str) -> bool {
        self.all().any(|known| known.name == key)
    }

    /// The producer's, if the clients differ.
    pub fn default_of(&self, key: &str) -> Option<String> {
        self.all().find(|known| known.name == key)?.default.clone()
    }

    fn nearest(&self, key: &str) -> Option<&str> {
        nearest_within(key, self.all().map(|known| known.name), 2)
    }

    /// What the client that has these keys would throw.
    fn rejection(&self, mut config: Config) -> Option<Message> {
        config.retain(|key, _| self.is_known(key) && !key.ends_with("serializer") && !key.contains(".class"));
        let kind = self
            .0
            .iter()
            .map(|(kind, _)| *kind)
            .find(|kind| config.keys().all(|key| self.find(*kind, key).is_some()))?;
        config.insert("bootstrap.servers".into(), "localhost:9092".into());
        config.extend(kind.is_consumer().then(|| ("group.id".into(), "my-group".into())));
        let ConfigError::Thrown(exception) = kind.config_error(&config)? else { return None };
        Some(message!("fragment-invalid-settings", client = kind.name(), exception = exception.to_string()))
    }

    /// It names the clients if they differ.
    fn describe_default(&self, key: &str) -> Message {
        let text = |known: &KnownKey| {
            known
                .default
                .as_ref()
                .filter(|it| !it.is_empty())
                .map_or_else(|| message!("fragment-no-default"), Message::verbatim)
        };
        let defaults = Vec::from_iter(
            self.0
                .iter()
                .filter_map(|(kind, _)| Some((kind.name(), text(self.find(*kind, key)?)))),
        );
        match defaults.first() {
            None => message!("fragment-unknown-key").suggesting(key, self.nearest(key)),
            Some((_, first)) if defaults.iter().all(|(_, other)| other == first) => first.clone(),
            Some(_) => Message::list(
                defaults
                    .iter()
                    .map(|(kind, text)| Message::verbatim(kind).with_detail(text))
                    .collect(),
            ),
        }
    }
}

/// The constant key that a call puts in a map.
pub(super) fn set_key(call: &Reference) -> Option<&str> {
    call.arguments
        .first()
        .filter(|_| call.calls("put setProperty") && call.owner.starts_with("java.util."))?
        .as_deref()
}

/// Empty if the listing has something else to show: it prints, or works with a client. `mistakes` gets invalid values.
pub(super) fn listed_settings(
    source: &Source,
    references: &[Reference],
    mistakes: &mut Vec<Message>,
) -> Vec<ListedSetting> {
    let last_line = source.last_line();
    let own = references
        .iter()
        .filter(|it| it.source == 0 && it.at.line <= last_line);
    let works = |it: &Reference| {
        let is_preparation = it.is_constructor() || it.calls("create subscribe assign initTransactions close");
        it.owner == "java.io.PrintStream" || (client_kind(&it.owner).is_some() && !is_preparation)
    };
    let calls = Vec::from_iter(
        own.clone()
            .filter_map(|call| Some((set_key(call)?, call)))
            .take(SHOWN_MAX),
    );
    if calls.is_empty() || own.clone().any(works) {
        return Vec::new();
    }
    let keys = ClientKeys::new();
    // A map without any client's key may be a topic's configuration, or data.
    let is_for_client = |call: &Reference| {
        call.receiver.as_deref() == Some("props")
            || calls
                .iter()
                .any(|(key, other)| other.receiver == call.receiver && keys.is_known(key))
    };
    let first = calls
        .iter()
        .find(|(_, call)| is_for_client(call))
        .map(|(_, call)| &call.receiver);
    let of_first = calls.iter().filter(|(_, call)| Some(&call.receiver) == first);
    mistakes.extend(
        keys.rejection(
            of_first
                .filter_map(|(key, call)| Some((key.to_string(), call.arguments.last()?.clone()?)))
                .collect(),
        ),
    );
    let setting = |(key, call): &(&str, &Reference)| {
        let value = call
            .arguments
            .last()?
            .as_deref()
            .or_else(|| last_argument(&source.text, call.at))?;
        // Kafka's logs hide these too.
        let value = if key.ends_with("password") || key.ends_with("jaas.config") { "[hidden]" } else { value };
        Some(ListedSetting {
            key: key.to_string(),
            value: value.to_owned(),
            default: keys.describe_default(key),
            is_known: keys.is_known(key),
        })
    };
    calls
        .iter()
        .filter(|(_, call)| is_for_client(call))
        .filter_map(setting)
        .collect()
}
