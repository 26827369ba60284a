//! DescribeConfigs and ListConfigResources: config values and their sources (`kafka.server.ConfigHelper`).
//!
//! A key can be set in several layers, such as the topic, the broker and the cluster-wide default. Its synonyms are its
//! values in those layers, in order of precedence.

use crate::kafka::broker::api::INVALID_REQUEST_TEXT;
use crate::kafka::broker::api::alter_configs::ROOT_LOGGER;
use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::kafka::controller::check_topic_name;
use crate::kafka::metadata::{
    BROKER_LOGGER_RESOURCE, BROKER_RESOURCE, CLIENT_METRICS_RESOURCE, GROUP_RESOURCE, MetadataImage, TOPIC_RESOURCE,
};
use crate::kafka::network::connections::RequestId;
use crate::protocol::config::{
    BROKER_KEYS, BrokerConfigs, CLIENT_METRICS_KEYS, ConfigSource, GROUP_KEYS, Key, QUOTA_KEYS, ServerConfig, Synonym,
    TOPIC_KEYS, broker_name_of, described_value, group_value,
};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::configs::{
    ConfigResource, DescribeConfigsRequest, DescribeConfigsResource, DescribeConfigsResourceResult,
    DescribeConfigsResponse, DescribeConfigsResult, DescribeConfigsSynonym, ListConfigResourcesRequest,
    ListConfigResourcesResponse,
};

/// A type of resource that has configs.
struct ResourceType {
    id: i8,
    /// The first version of ListConfigResources that can list this type.
    listed_since: i16,
}

const RESOURCE_TYPES: [ResourceType; 5] = [
    ResourceType { id: GROUP_RESOURCE, listed_since: 1 },
    ResourceType { id: CLIENT_METRICS_RESOURCE, listed_since: 0 },
    ResourceType { id: BROKER_LOGGER_RESOURCE, listed_since: 1 },
    ResourceType { id: BROKER_RESOURCE, listed_since: 1 },
    ResourceType { id: TOPIC_RESOURCE, listed_since: 1 },
];

/// The configs of one resource, with one entry for each key.
type Described = Vec<DescribeConfigsResourceResult>;
/// An error code and Kafka's error message.
type Rejection = (ErrorCode, String);

/// The sources from which a broker or controller describes its configuration.
pub(crate) struct Configured<'a> {
    pub config: &'a ServerConfig,
    pub image: &'a MetadataImage,
    pub log_level: &'a str,
}

impl Configured<'_> {
    pub(crate) fn describe_configs(&self, body: &DescribeConfigsRequest) -> DescribeConfigsResponse {
        // An unknown resource type fails the whole request.
        let is_known =
            |resource: &DescribeConfigsResource| RESOURCE_TYPES.iter().any(|known| known.id == resource.resource_type);
        let has_unknown_type = !body.resources.iter().all(is_known);

        let describe = |resource: &DescribeConfigsResource| {
            let described = if has_unknown_type {
                Err((ErrorCode::INVALID_REQUEST, INVALID_REQUEST_TEXT.to_string()))
            } else {
                self.describe(resource, body.include_synonyms)
            };
            let (configs, error, text) = match described {
                Ok(configs) => (configs, ErrorCode::NONE, String::new()),
                Err((error, text)) => (Vec::new(), error, text),
            };
            DescribeConfigsResult {
                error_code: error.0,
                error_message: Some(text),
                resource_type: resource.resource_type,
                resource_name: resource.resource_name.clone(),
                configs,
                ..Default::default()
            }
        };

        let results = body.resources.iter().map(describe).collect();
        DescribeConfigsResponse { results, ..Default::default() }
    }

    fn describe(&self, resource: &DescribeConfigsResource, with_synonyms: bool) -> Result<Described, Rejection> {
        let name = resource.resource_name.as_str();
        let invalid = |text: &str| Err((ErrorCode::INVALID_REQUEST, text.to_string()));
        let mut configs = match resource.resource_type {
            TOPIC_RESOURCE => {
                check_topic_name(name).map_err(|text| (ErrorCode::INVALID_TOPIC_EXCEPTION, text))?;
                if self.image.topic(name).is_none() {
                    return Err((ErrorCode::UNKNOWN_TOPIC_OR_PARTITION, String::new()));
                }
                self.describe_topic(name)
            }
            // An empty broker name stands for the cluster-wide default.
            BROKER_RESOURCE if name.is_empty() => self.describe_cluster_default(),
            BROKER_RESOURCE => {
                let node_id = self.config.node_id;
                if broker_id(name)? != node_id {
                    return invalid(&format!(
                        "Unexpected broker id, expected {node_id} or empty string, but received {name}"
                    ));
                }
                self.describe_broker()
            }
            BROKER_LOGGER_RESOURCE if name.is_empty() => return invalid("Broker id must not be empty"),
            BROKER_LOGGER_RESOURCE => {
                let node_id = self.config.node_id;
                if broker_id(name)? != node_id {
                    return invalid(&format!("Unexpected broker id, expected {node_id} but received {name}"));
                }
                vec![DescribeConfigsResourceResult {
                    name: ROOT_LOGGER.to_string(),
                    value: Some(self.log_level.to_string()),
                    config_source: ConfigSource::Logger as i8,
                    documentation: Some(String::new()),
                    ..Default::default()
                }]
            }
            CLIENT_METRICS_RESOURCE if name.is_empty() => {
                return invalid("Client metrics subscription name must not be empty");
            }
            CLIENT_METRICS_RESOURCE => self.describe_client_metrics(name),
            GROUP_RESOURCE if name.is_empty() => return invalid("Group name must not be empty"),
            // Only GROUP_RESOURCE is left, because the caller has rejected unknown types.
            _ => self.describe_group(name),
        };

        if let Some(keys) = resource.configuration_keys.as_ref().filter(|keys| !keys.is_empty()) {
            configs.retain(|config| keys.contains(&config.name));
        }
        if !with_synonyms {
            configs.iter_mut().for_each(|config| config.synonyms.clear());
        }

        Ok(configs)
    }

    fn broker_configs(&self) -> BrokerConfigs<'_> {
        self.image.broker_configs(self.config)
    }

    fn describe_client_metrics(&self, subscription: &str) -> Described {
        let overrides = self.image.configs_of(CLIENT_METRICS_RESOURCE, subscription);
        let entries = CLIENT_METRICS_KEYS.keys().map(|key| {
            let value = overrides
                .and_then(|overrides| overrides.get(key.name))
                .map(String::as_str);
            let synonyms =
                value.map(|value| synonym(key.name, &described_value(&key, value), ConfigSource::ClientMetrics));
            entry(&key, value.or(key.default), synonyms.into_iter().collect())
        });
        entries.collect()
    }

    fn describe_topic(&self, topic: &str) -> Described {
        let layers = self.image.topic_configs(topic, self.config);
        let all = layers.all().filter_map(|(name, value, source)| {
            let key = TOPIC_KEYS.find(name)?;

            let mut synonyms = Vec::new();
            if source == ConfigSource::Topic {
                synonyms.push(synonym(name, &described_value(&key, &value), ConfigSource::Topic));
            }
            if let Some(broker_name) = broker_name_of(name) {
                synonyms.extend(layers.broker.synonyms(broker_name));
            }

            Some(entry(&key, Some(&value), synonyms))
        });
        all.collect()
    }

    fn describe_broker(&self) -> Described {
        let layers = self.broker_configs();
        let keys = BROKER_KEYS.keys().filter(|key| !key.is_internal());
        let known = keys.map(|key| {
            let mut entry = entry(&key, layers.value(key.name), layers.synonyms(key.name));
            entry.read_only = !key.is_dynamic();
            entry
        });
        let mut described: Described = known.collect();

        // Keys that are set, but are not broker configs, are listed too.
        for name in layers.set_beside_the_known() {
            if !described.iter().any(|entry| entry.name == name) {
                described.push(non_broker_entry(name, layers.value(name), layers.synonyms(name)));
            }
        }
        described
    }

    fn describe_cluster_default(&self) -> Described {
        let layers = self.broker_configs();
        let set = layers.cluster.into_iter().flatten().map(|(name, value)| {
            let of_cluster = |synonym: &Synonym| synonym.source == ConfigSource::ClusterDefault;
            let synonyms: Vec<Synonym> = layers.synonyms(name).into_iter().filter(of_cluster).collect();
            match BROKER_KEYS.find(name) {
                Some(key) => {
                    let mut described = entry(&key, Some(value), synonyms);
                    // `entry` normalizes the value, and omits a sensitive one. Here a value is shown as it was set.
                    if described.value.is_some() {
                        described.value = Some(value.clone());
                    }
                    described.read_only = !key.is_dynamic();
                    described
                }
                None => non_broker_entry(name, Some(value), synonyms),
            }
        });
        set.collect()
    }

    fn describe_group(&self, group: &str) -> Described {
        let overrides = self.image.configs_of(GROUP_RESOURCE, group);
        let layers = self.broker_configs();
        let keys = GROUP_KEYS.keys().map(|key| {
            let (value, broker_name) = group_value(&key, overrides, layers);
            let overridden = overrides.and_then(|overrides| overrides.get(key.name));
            let group_synonym =
                overridden.map(|value| synonym(key.name, &described_value(&key, value), ConfigSource::Group));

            // Without an override, the value comes from the corresponding broker key, or else from the key's default.
            let fallbacks = match (broker_name, key.default) {
                (Some(name), _) => layers.synonyms(name),
                (None, Some(default)) => vec![synonym(key.name, default, ConfigSource::Default)],
                (None, None) => Vec::new(),
            };
            entry(&key, value.as_deref(), group_synonym.into_iter().chain(fallbacks).collect())
        });
        keys.collect()
    }
}

pub(crate) fn handle_describe_configs(
    metadata: &MetadataCache,
    log_level: &str,
    body: &DescribeConfigsRequest,
) -> DescribeConfigsResponse {
    let configured = Configured { config: &metadata.config, image: &metadata.image, log_level };
    configured.describe_configs(body)
}

pub(crate) fn handle_list_config_resources(
    metadata: &MetadataCache,
    request: RequestId,
    body: &ListConfigResourcesRequest,
) -> ListConfigResourcesResponse {
    let known: Vec<i8> = RESOURCE_TYPES
        .iter()
        .filter(|known| known.listed_since <= request.api_version)
        .map(|known| known.id)
        .collect();
    let mut response = ListConfigResourcesResponse::default();
    if !body.resource_types.iter().all(|kind| known.contains(kind)) {
        response.error_code = ErrorCode::UNSUPPORTED_VERSION.0;
        return response;
    }

    let wanted = |kind: &i8| body.resource_types.is_empty() || body.resource_types.contains(kind);
    for kind in known.into_iter().filter(wanted) {
        let live = || metadata.image.brokers.values().filter(|broker| !broker.fenced);
        let names: Vec<String> = match kind {
            TOPIC_RESOURCE => metadata.image.topic_ids.keys().cloned().collect(),
            BROKER_RESOURCE | BROKER_LOGGER_RESOURCE => live().map(|broker| broker.broker_id.to_string()).collect(),
            // A group or a client metrics subscription is listed if it has configs.
            _ => {
                let resources = metadata.image.configs.keys();
                let of_kind = resources.filter(|(resource_type, _)| *resource_type == kind);
                of_kind.map(|(_, name)| name.clone()).collect()
            }
        };

        response
            .config_resources
            .extend(names.into_iter().map(|resource_name| ConfigResource {
                resource_name,
                resource_type: kind,
                ..Default::default()
            }));
    }

    response
}

fn broker_id(name: &str) -> Result<i32, Rejection> {
    name.parse()
        .map_err(|_| (ErrorCode::INVALID_REQUEST, format!("Broker id must be an integer, but it is: {name}")))
}

fn synonym(name: &str, value: &str, source: ConfigSource) -> Synonym {
    Synonym { name: name.to_string(), value: value.to_string(), source }
}

/// The entry for a key. Its source is that of the first synonym, or the default.
fn entry(key: &Key, value: Option<&str>, synonyms: Vec<Synonym>) -> DescribeConfigsResourceResult {
    let is_sensitive = key.kind.is_sensitive();
    DescribeConfigsResourceResult {
        name: key.name.to_string(),
        value: if is_sensitive { None } else { value.map(|value| described_value(key, value)) },
        config_source: synonyms.first().map_or(ConfigSource::Default, |first| first.source) as i8,
        is_sensitive,
        synonyms: synonyms
            .into_iter()
            .map(|synonym| DescribeConfigsSynonym {
                name: synonym.name,
                value: if is_sensitive { None } else { Some(synonym.value) },
                source: synonym.source as i8,
                ..Default::default()
            })
            .collect(),
        config_type: key.kind as i8,
        ..Default::default()
    }
}

/// The entry for a key that is not a broker config. A throttle is described as usual. Any other key might hold a
/// password, so its value is hidden.
fn non_broker_entry(name: &str, value: Option<&str>, synonyms: Vec<Synonym>) -> DescribeConfigsResourceResult {
    if let Some(key) = QUOTA_KEYS.find(name) {
        return entry(&key, value, synonyms);
    }

    let hidden = synonyms.iter().map(|synonym| DescribeConfigsSynonym {
        name: synonym.name.clone(),
        source: synonym.source as i8,
        ..Default::default()
    });
    DescribeConfigsResourceResult {
        name: name.to_string(),
        read_only: true,
        config_source: synonyms.first().map_or(ConfigSource::Default, |first| first.source) as i8,
        is_sensitive: true,
        synonyms: hidden.collect(),
        ..Default::default()
    }
}
