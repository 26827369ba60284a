//! Validation of config changes (`ConfigurationControlManager`, `ControllerConfigurationValidator`).

use crate::basics::ordered::BTreeMap;
use crate::kafka::metadata::{
    BROKER_RESOURCE, CLIENT_METRICS_RESOURCE, GROUP_RESOURCE, MetadataImage, MetadataRecord, MetadataVersion,
    TOPIC_RESOURCE,
};
use crate::protocol::config::{ServerConfig, check_client_metrics, check_group_configs, check_topic_configs};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::metadata_records::ConfigRecord;

use super::requests::ApiError;
use super::topics::check_topic_name;

pub(super) const MIN_INSYNC_REPLICAS: &str = "min.insync.replicas";
/// The longest config value. Records can hold longer strings, but the responses that return the value cannot.
const VALUE_BYTES_MAX: usize = i16::MAX as usize;

/// A config resource: its type and name.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Resource<'a> {
    pub kind: i8,
    pub name: &'a str,
}

/// New values by key; `None` deletes.
pub(super) type Changes = Vec<(String, Option<String>)>;

/// The state that a config change is validated against.
pub(crate) struct ConfigControl<'a> {
    pub image: &'a MetadataImage,
    pub server: &'a ServerConfig,
}

impl ConfigControl<'_> {
    pub(super) fn current(&self, resource: Resource<'_>) -> Option<&BTreeMap<String, String>> {
        self.image.configs_of(resource.kind, resource.name)
    }

    /// Validates changes to a resource that must exist, and returns their records.
    pub(super) fn records_for_existing(
        &self,
        resource: Resource<'_>,
        changes: Changes,
    ) -> Result<Vec<MetadataRecord>, ApiError> {
        let records = self.records_for(resource, changes)?;
        self.check_existence(resource)?;
        Ok(records)
    }

    /// Validates the changes and returns their records. The resource need not exist, as when a request creates a topic.
    pub(super) fn records_for(
        &self,
        resource: Resource<'_>,
        changes: Changes,
    ) -> Result<Vec<MetadataRecord>, ApiError> {
        let invalid_config = |text: String| Err((ErrorCode::INVALID_CONFIG, Some(text)));
        let current = self.current(resource);
        // The resource's whole configuration after the changes.
        let mut all = current.cloned().unwrap_or_default();
        let mut records = Vec::new();
        for (name, value) in changes {
            let before = current.and_then(|configs| configs.get(&name));
            // A broker config is written even if it is unchanged, because that makes the broker reload its files.
            if before == value.as_ref() && resource.kind != BROKER_RESOURCE {
                continue;
            }

            // ELR requires one value of `min.insync.replicas` for all brokers. The empty name stands for the cluster.
            let is_broker_min_isr = name == MIN_INSYNC_REPLICAS && resource.kind == BROKER_RESOURCE;
            if self.image.is_elr_enabled() && is_broker_min_isr {
                if !resource.name.is_empty() {
                    return invalid_config(format!("Broker-level {name} cannot be altered while ELR is enabled."));
                }
                if value.is_none() {
                    return invalid_config(format!("Cluster-level {name} cannot be removed while ELR is enabled."));
                }
            }

            let is_cordoning = name == "cordoned.log.dirs" && resource.kind == BROKER_RESOURCE;
            if is_cordoning && self.image.metadata_version() < MetadataVersion::CORDONED_LOG_DIRS {
                return invalid_config(format!(
                    "The {name} configuration value cannot be set because it requires metadata.version >= 4.3-IV0"
                ));
            }

            match &value {
                None => all.remove(&name),
                Some(value) if value.len() > VALUE_BYTES_MAX => {
                    return invalid_config(format!(
                        "The configuration value cannot be added because it exceeds the maximum value size of \
                         {VALUE_BYTES_MAX} bytes."
                    ));
                }
                Some(value) => all.insert(name.clone(), value.clone()),
            };
            records.push(MetadataRecord::from(ConfigRecord {
                resource_type: resource.kind,
                resource_name: resource.name.to_string(),
                name,
                value,
                ..Default::default()
            }));
        }

        self.check_rules(resource, &all)?;
        Ok(records)
    }

    /// Validates a resource's name and its whole configuration (`ControllerConfigurationValidator`).
    fn check_rules(&self, resource: Resource<'_>, all: &BTreeMap<String, String>) -> Result<(), ApiError> {
        let invalid_request = |text: &str| Err((ErrorCode::INVALID_REQUEST, Some(text.to_string())));
        let invalid = |error: &dyn ToString| (ErrorCode::INVALID_CONFIG, Some(error.to_string()));
        let broker = self.image.broker_configs(self.server);
        match resource.kind {
            TOPIC_RESOURCE if resource.name.is_empty() => invalid_request("Default topic resources are not allowed."),
            TOPIC_RESOURCE => {
                check_topic_name(resource.name).map_err(|text| (ErrorCode::INVALID_TOPIC_EXCEPTION, Some(text)))?;
                check_topic_configs(all, broker).map_err(|error| invalid(&error))
            }
            BROKER_RESOURCE if resource.name.is_empty() => Ok(()),
            BROKER_RESOURCE => match resource.name.parse::<i32>() {
                Err(_) => invalid_request("Unable to parse broker name as a base 10 number."),
                Ok(id) if id < 0 => invalid_request("Invalid negative broker ID."),
                Ok(_) => Ok(()),
            },
            CLIENT_METRICS_RESOURCE => {
                check_client_metrics(resource.name, all).map_err(|(error, text)| (error, Some(text)))
            }
            GROUP_RESOURCE if resource.name.is_empty() => invalid_request("Default group resources are not allowed."),
            GROUP_RESOURCE => check_group_configs(all, broker).map_err(|error| invalid(&error)),
            _ => invalid_request("Unknown resource type UNKNOWN"),
        }
    }

    fn check_existence(&self, resource: Resource<'_>) -> Result<(), ApiError> {
        match resource.kind {
            TOPIC_RESOURCE if self.image.topic(resource.name).is_none() => {
                let text = format!("The topic '{}' does not exist.", resource.name);
                Err((ErrorCode::UNKNOWN_TOPIC_OR_PARTITION, Some(text)))
            }
            BROKER_RESOURCE if !resource.name.is_empty() => {
                let known = resource
                    .name
                    .parse()
                    .is_ok_and(|id: i32| self.image.brokers.contains_key(&id));
                let text = || Some(format!("No broker with id {} found.", resource.name));
                if known { Ok(()) } else { Err((ErrorCode::BROKER_ID_NOT_REGISTERED, text())) }
            }
            _ => Ok(()),
        }
    }
}
