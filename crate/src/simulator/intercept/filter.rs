//! Selects requests, for a fault or from the log.

use std::str::FromStr;

use super::TopicNames;
use super::log::Entry;
use super::pairs::{self, Pairs};
use super::resources::{ResourceType, Resources, topic_name};
use crate::basics::message::{Message, message};
use crate::basics::spelling::excerpt;
use crate::kafka::network::error_injection::Partitions;
use crate::protocol::wire::ApiKey;
use crate::protocol::wire::api::{self, ListenerKind};

pub(super) const KEYS: [&str; 6] = ["api", "topic", "partition", "group", "clientId", "broker"];

/// Conditions that a request must all meet. The default matches every request.
///
/// It parses from text such as `api=Produce topic=orders`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[must_use]
pub struct RequestFilter {
    pub(super) api: Option<ApiKey>,
    pub(super) topic: Option<String>,
    pub(super) partition: Option<i32>,
    pub(super) group: Option<String>,
    pub(super) client_id: Option<String>,
    pub(super) broker: Option<i32>,
}

impl RequestFilter {
    /// Matches only requests of this API.
    pub fn api(self, api: ApiKey) -> Self {
        Self { api: Some(api), ..self }
    }

    /// Matches only requests that refer to this topic: by name, by id or through their fetch or share session.
    pub fn topic(self, topic: &str) -> Self {
        Self { topic: Some(topic.to_owned()), ..self }
    }

    /// Matches only requests that refer to this partition: of [`topic`](Self::topic), or else of any topic.
    pub fn partition(self, partition: i32) -> Self {
        Self { partition: Some(partition), ..self }
    }

    /// Matches only requests that contain this group id. A Fetch request has none.
    pub fn group(self, group: &str) -> Self {
        Self { group: Some(group.to_owned()), ..self }
    }

    /// Matches only requests with this `client.id`.
    pub fn client_id(self, client_id: &str) -> Self {
        Self { client_id: Some(client_id.to_owned()), ..self }
    }

    /// Matches only requests to the broker with this node id.
    pub fn broker(self, broker: i32) -> Self {
        Self { broker: Some(broker), ..self }
    }

    pub(crate) fn from_pairs(pairs: &Pairs) -> Result<Self, Message> {
        pairs::check_keys(pairs, &KEYS)?;
        let filter = Self::read(pairs)?;
        filter.validate()?;
        Ok(filter)
    }

    /// Reads the filter's keys, and ignores all others.
    pub(super) fn read(pairs: &Pairs) -> Result<Self, Message> {
        Ok(Self {
            api: pairs.get("api").map(|name| api_named(name)).transpose()?,
            topic: pairs.get("topic").cloned(),
            partition: pairs::number(pairs, "partition")?.map(u32::cast_signed),
            group: pairs.get("group").cloned(),
            client_id: pairs.get("clientId").cloned(),
            broker: pairs::number(pairs, "broker")?.map(u32::cast_signed),
        })
    }

    /// Fails if no valid request can match.
    pub(crate) fn validate(&self) -> Result<(), Message> {
        let is_legal = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
        if let Some(topic) = &self.topic
            && (topic.is_empty() || !topic.bytes().all(is_legal))
        {
            return Err(message!("intercept-invalid-topic", topic = excerpt(topic)));
        }

        if let Some(partition @ ..0) = self.partition {
            return Err(pairs::invalid_number("partition", &partition.to_string()));
        }

        let Some(api) = self.api else { return Ok(()) };
        let name = api.name();
        if api.api().and_then(|api| api.served(ListenerKind::Broker)).is_none() {
            return Err(message!("intercept-unserved-api", name));
        }

        // Each given key must be something that the API's requests can name. Metadata is an exception for `partition`,
        // because its response lists partitions.
        for (key, is_given, resource) in [
            ("topic", self.topic.is_some(), ResourceType::Topic),
            ("partition", self.partition.is_some() && api != ApiKey::METADATA, ResourceType::Partition),
            ("group", self.group.is_some(), ResourceType::Group),
        ] {
            if is_given && !resource.occurs_in(api) {
                return Err(message!("intercept-absent-resource", name, key));
            }
        }
        Ok(())
    }

    /// Checks the conditions that need no decoding.
    pub(super) fn matches_header(&self, entry: &Entry) -> bool {
        self.api.is_none_or(|api| api == entry.request.api_key())
            && self.broker.is_none_or(|broker| broker == entry.broker)
            && self
                .client_id
                .as_ref()
                .is_none_or(|client_id| client_id == entry.request.client_id())
    }

    /// The request's topics and partitions that match. `None` if the request does not match.
    pub(super) fn select(&self, resources: &Resources, topic_names: TopicNames<'_>) -> Option<Partitions> {
        let mut selected = Partitions::default();
        for (topic, indexes) in &resources.topics.0 {
            if let Some(name) = &self.topic
                && *name != topic_name(topic, topic_names)
            {
                continue;
            }
            let Some(index) = self.partition else {
                selected.0.insert(topic.clone(), indexes.clone());
                continue;
            };
            // A Metadata request lists no partitions. Only its response does.
            if indexes.contains(&index) || self.api == Some(ApiKey::METADATA) {
                selected.insert(topic, index);
            }
        }

        // A filter without a topic and a partition also matches a request that has no topics.
        let needs_topic = self.topic.is_some() || self.partition.is_some();
        if needs_topic && selected.is_empty() {
            return None;
        }

        let matches_group = self
            .group
            .as_ref()
            .is_none_or(|group| resources.groups.contains(group));
        matches_group.then_some(selected)
    }
}

impl FromStr for RequestFilter {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        pairs::parse(text)
            .and_then(|pairs| Self::from_pairs(&pairs))
            .map_err(|error| error.to_string())
    }
}

fn api_named(name: &str) -> Result<ApiKey, Message> {
    if let Some(api) = api::all().iter().find(|api| api.name == name) {
        return Ok(api.key);
    }

    let names: Vec<&str> = api::all().iter().map(|api| api.name).collect();
    let problem = pairs::with_hint(message!("intercept-unknown-api", name = excerpt(name)), name, &names);
    Err(message!("intercept-with-api-examples", problem))
}
