//! AlterConfigs and IncrementalAlterConfigs (`ConfigurationControlManager`).

use crate::basics::ordered::BTreeMap;
use crate::kafka::metadata::{BROKER_RESOURCE, MetadataRecord, TOPIC_RESOURCE};
use crate::protocol::config::{BROKER_KEYS, TOPIC_KEYS, Table, Type};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::configs::{
    AlterConfigsRequest, AlterConfigsResourceResponse, IncrementalAlterConfigsRequest, IncrementalAlterableConfig,
};
use crate::protocol::wire::messages::metadata_records::ClearElrRecord;

use super::configs::{Changes, ConfigControl, MIN_INSYNC_REPLICAS, Resource};
use super::requests::ApiError;

/// The operations of IncrementalAlterConfigs (`AlterConfigOp.OpType`).
pub(crate) const SET: i8 = 0;
pub(crate) const DELETE: i8 = 1;
pub(crate) const APPEND: i8 = 2;
pub(crate) const SUBTRACT: i8 = 3;

impl ConfigControl<'_> {
    /// IncrementalAlterConfigs: changes individual keys. Returns the responses and the records to commit before them.
    pub(crate) fn alter(
        &self,
        request: &IncrementalAlterConfigsRequest,
    ) -> (Vec<AlterConfigsResourceResponse>, Vec<MetadataRecord>) {
        let resources = request.resources.iter().map(|resource| {
            let target = Resource { kind: resource.resource_type, name: &resource.resource_name };
            let changes = resource.configs.iter().map(|change| self.new_value(target, change));
            (target, changes.collect())
        });
        self.apply(resources, request.validate_only)
    }

    /// AlterConfigs: replaces whole configurations, deleting the keys that the request omits.
    pub(crate) fn replace(
        &self,
        request: &AlterConfigsRequest,
    ) -> (Vec<AlterConfigsResourceResponse>, Vec<MetadataRecord>) {
        let resources = request.resources.iter().map(|resource| {
            let target = Resource { kind: resource.resource_type, name: &resource.resource_name };
            let mut changes: Changes = resource
                .configs
                .iter()
                .map(|config| (config.name.clone(), config.value.clone()))
                .collect();

            for name in self.current(target).into_iter().flat_map(BTreeMap::keys) {
                let is_omitted = !resource.configs.iter().any(|config| config.name == *name);
                if is_omitted {
                    changes.push((name.clone(), None));
                }
            }
            (target, Ok(changes))
        });
        self.apply(resources, request.validate_only)
    }

    /// Validates the changes of each resource. A resource with an error produces no records, and does not affect the
    /// other resources.
    fn apply<'r>(
        &self,
        resources: impl Iterator<Item = (Resource<'r>, Result<Changes, ApiError>)>,
        validate_only: bool,
    ) -> (Vec<AlterConfigsResourceResponse>, Vec<MetadataRecord>) {
        let mut records = Vec::new();
        let mut responses = Vec::new();
        for (resource, changes) in resources {
            let validated = changes.and_then(|changes| self.records_for_existing(resource, changes));
            let (error, error_message) = match validated {
                Ok(more) => {
                    records.extend(more);
                    (ErrorCode::NONE, None)
                }
                Err(refusal) => refusal,
            };
            responses.push(AlterConfigsResourceResponse {
                error_code: error.0,
                error_message,
                resource_type: resource.kind,
                resource_name: resource.name.to_string(),
                ..Default::default()
            });
        }

        records.extend(self.cleared_elr(&records));
        if validate_only {
            records.clear();
        }

        (responses, records)
    }

    /// The name of the key and its value after the operation. The value is `None` if the key is deleted.
    fn new_value(
        &self,
        resource: Resource<'_>,
        change: &IncrementalAlterableConfig,
    ) -> Result<(String, Option<String>), ApiError> {
        let name = change.name.clone();
        let given = change.value.as_deref().unwrap_or_default();
        let operation = match change.config_operation {
            SET => return Ok((name, change.value.clone())),
            DELETE => return Ok((name, None)),
            APPEND => "APPEND",
            SUBTRACT => "SUBTRACT",
            // Kafka throws a NullPointerException for an unknown operation.
            _ => return Err((ErrorCode::UNKNOWN_SERVER_ERROR, None)),
        };

        let table: Option<Table> = match resource.kind {
            TOPIC_RESOURCE => Some(TOPIC_KEYS),
            BROKER_RESOURCE => Some(BROKER_KEYS),
            _ => None,
        };
        let Some(key) = table
            .and_then(|table| table.find(&name))
            .filter(|key| key.kind == Type::List)
        else {
            let text = format!("Can't {operation} to key {name} because its type is not LIST.");
            return Err((ErrorCode::INVALID_CONFIG, Some(text)));
        };

        let current = self
            .current(resource)
            .and_then(|configs| configs.get(&name))
            .map(String::as_str);
        let current = current.or(key.default).unwrap_or_default();
        Ok((name, Some(changed_list(current, given, change.config_operation))))
    }

    /// Clears the ELR when `min.insync.replicas` changes, because its guarantee depends on the old value (KIP-966).
    fn cleared_elr(&self, records: &[MetadataRecord]) -> Vec<MetadataRecord> {
        if !self.image.is_elr_enabled() {
            return Vec::new();
        }

        let cleared = records.iter().filter_map(|record| match record {
            MetadataRecord::Config(config) if config.name == MIN_INSYNC_REPLICAS => {
                let topic_name = match config.resource_type {
                    TOPIC_RESOURCE => config.resource_name.clone(),
                    // The empty name clears the ELR of every topic.
                    _ => String::new(),
                };
                Some(ClearElrRecord { topic_name, ..Default::default() }.into())
            }
            _ => None,
        });
        cleared.collect()
    }
}

/// Applies [`APPEND`] or [`SUBTRACT`] to a comma-separated list. For example, appending `b,c` to `a,b` gives `a,b,c`.
pub(crate) fn changed_list(current: &str, given: &str, operation: i8) -> String {
    let mut elements: Vec<&str> = current.split(',').filter(|element| !element.is_empty()).collect();
    for element in given.split(',') {
        let position = elements.iter().position(|existing| *existing == element);
        match (operation, position) {
            (APPEND, None) => elements.push(element),
            (SUBTRACT, Some(position)) => {
                elements.remove(position);
            }
            _ => {}
        }
    }
    elements.join(",")
}
