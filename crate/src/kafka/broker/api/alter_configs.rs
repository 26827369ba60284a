//! The broker's part of AlterConfigs and IncrementalAlterConfigs: handles log levels, validates the other resources and
//! forwards them to the controller (`kafka.server.ConfigAdminManager`, `RuntimeLoggerManager`).
//!
//! AlterConfigs replaces all configs of a resource, and IncrementalAlterConfigs changes single keys. Both take these
//! steps:
//!
//! 1. The broker checks each resource. It decides the outcome itself if the resource is invalid or is a logger.
//! 2. It forwards the request to the controller, with only the undecided resources.
//! 3. `configs_altered` fills in the controller's outcomes, and responds to the client.

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::broker::controller_client::{ControllerCall, ControllerClient};
use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::kafka::controller::{APPEND, DELETE, SET, SUBTRACT, changed_list};
use crate::kafka::metadata::{
    BROKER_LOGGER_RESOURCE, BROKER_RESOURCE, CLIENT_METRICS_RESOURCE, GROUP_RESOURCE, TOPIC_RESOURCE,
};
use crate::kafka::network::Context;
use crate::kafka::network::connections::{Connections, RequestId};
use crate::kafka::network::controller_channel::{ControllerResponse, encode_controller_request};
use crate::protocol::config::{BROKER_KEYS, Type, check_broker_change};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::configs::{
    AlterConfigsRequest, AlterConfigsResource, AlterConfigsResourceResponse, AlterConfigsResponse,
    IncrementalAlterConfigsRequest, IncrementalAlterConfigsResource, IncrementalAlterConfigsResponse,
    IncrementalAlterableConfig,
};
use crate::protocol::wire::schema::Message;

/// The only logger, named like Kafka's root logger.
pub(crate) const ROOT_LOGGER: &str = "root";
/// The log level until a request changes it.
pub(crate) const DEFAULT_LOG_LEVEL: &str = "INFO";
const LOG_LEVELS: [&str; 6] = ["DEBUG", "ERROR", "FATAL", "INFO", "TRACE", "WARN"];

/// A request that waits for the controller's response.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct AlterConfigsCall {
    request: RequestId,
    is_incremental: bool,
    /// One result for each resource of the request. A resource without an outcome was forwarded to the controller.
    results: Vec<ResourceResult>,
}

/// The result for one resource.
#[derive(Debug, Clone, PartialEq)]
struct ResourceResult {
    resource_type: i8,
    resource_name: String,
    outcome: Option<Outcome>,
}

/// An error code and Kafka's error message.
type Outcome = (ErrorCode, Option<String>);
/// An outcome that is an error.
type Rejection = Outcome;

const SUCCESS: Outcome = (ErrorCode::NONE, None);

fn invalid_request<T>(text: impl Into<String>) -> Result<T, Rejection> {
    Err((ErrorCode::INVALID_REQUEST, Some(text.into())))
}

fn invalid_config<T>(text: String) -> Result<T, Rejection> {
    Err((ErrorCode::INVALID_CONFIG, Some(text)))
}

/// The parts of the broker that AlterConfigs and IncrementalAlterConfigs need.
pub(crate) struct ConfigsHandler<'a> {
    pub metadata: &'a MetadataCache,
    pub controller: &'a mut ControllerClient,
    pub connections: &'a mut Connections,
    pub log_level: &'a mut String,
}

impl ConfigsHandler<'_> {
    pub(crate) fn handle_incremental(
        &mut self,
        cx: &mut Context<'_>,
        request: RequestId,
        mut body: IncrementalAlterConfigsRequest,
    ) {
        let validate_only = body.validate_only;
        let results = decide_locally(
            &mut body.resources,
            |resource| (resource.resource_type, resource.resource_name.clone()),
            |resource| incremental_outcome(self.metadata, self.log_level, resource, validate_only),
        );
        self.forward_remaining(cx, AlterConfigsCall { request, is_incremental: true, results }, &body);
    }

    pub(crate) fn handle_replacement(
        &mut self,
        cx: &mut Context<'_>,
        request: RequestId,
        mut body: AlterConfigsRequest,
    ) {
        let results = decide_locally(
            &mut body.resources,
            |resource| (resource.resource_type, resource.resource_name.clone()),
            |resource| check_replacement(self.metadata, resource).err(),
        );
        self.forward_remaining(cx, AlterConfigsCall { request, is_incremental: false, results }, &body);
    }

    /// Forwards `rest`, the request with only the undecided resources, to the controller. If the broker has decided all
    /// resources, responds at once.
    fn forward_remaining<M: Message>(&mut self, cx: &mut Context<'_>, call: AlterConfigsCall, rest: &M) {
        let has_remaining = call.results.iter().any(|result| result.outcome.is_none());
        if has_remaining && let Some(frame) = encode_controller_request(self.metadata.config.node_id, rest) {
            let cause = call.request.cause;
            self.controller
                .forward(frame, ControllerCall::AlterConfigs(call), cause, cx.now());
        } else {
            send_response(self.connections, cx, call, &[]);
        }
    }
}

/// Responds to the client once the controller has responded to the forwarded resources.
pub(crate) fn configs_altered(
    connections: &mut Connections,
    cx: &mut Context<'_>,
    call: AlterConfigsCall,
    response: &ControllerResponse,
) {
    let controller_results = if call.is_incremental {
        response
            .read()
            .map(|body: IncrementalAlterConfigsResponse| body.responses)
    } else {
        response.read().map(|body: AlterConfigsResponse| body.responses)
    };
    send_response(connections, cx, call, &controller_results.unwrap_or_default());
}

/// Fills in the missing outcomes from the controller's results. Both lists are in request order.
fn send_response(
    connections: &mut Connections,
    cx: &mut Context<'_>,
    call: AlterConfigsCall,
    controller_results: &[AlterConfigsResourceResponse],
) {
    let mut controller_results = controller_results.iter();
    let responses = call.results.into_iter().map(|result| {
        let (error, error_message) = result.outcome.unwrap_or_else(|| match controller_results.next() {
            Some(response) => (ErrorCode(response.error_code), response.error_message.clone()),
            None => (ErrorCode::REQUEST_TIMED_OUT, None),
        });
        AlterConfigsResourceResponse {
            error_code: error.0,
            error_message,
            resource_type: result.resource_type,
            resource_name: result.resource_name,
            ..Default::default()
        }
    });

    let responses = responses.collect();
    if call.is_incremental {
        connections.respond(cx, call.request, &IncrementalAlterConfigsResponse { responses, ..Default::default() });
    } else {
        connections.respond(cx, call.request, &AlterConfigsResponse { responses, ..Default::default() });
    }
}

/// Checks one resource of an incremental request, and applies a change of the log level. Returns the outcome if the
/// broker decides it, or `None` if the resource must be forwarded to the controller.
fn incremental_outcome(
    metadata: &MetadataCache,
    log_level: &mut String,
    resource: &IncrementalAlterConfigsResource,
    validate_only: bool,
) -> Option<Outcome> {
    let names = resource.configs.iter().map(|config| config.name.as_str());
    let nulls = resource
        .configs
        .iter()
        .filter(|config| config.config_operation != DELETE && config.value.is_none());
    if let Err(rejection) = check_names(names, nulls.map(|config| config.name.as_str())) {
        return Some(rejection);
    }

    let checked = match resource.resource_type {
        BROKER_LOGGER_RESOURCE => {
            // Log levels are local, so nothing is forwarded.
            let altered = alter_loggers(metadata, log_level, resource, validate_only);
            return Some(altered.err().unwrap_or(SUCCESS));
        }
        BROKER_RESOURCE => check_incremental_broker_change(metadata, resource),
        TOPIC_RESOURCE | CLIENT_METRICS_RESOURCE | GROUP_RESOURCE => Ok(()),
        other => invalid_request(format!("Unknown resource type {other}")),
    };
    checked.err()
}

fn check_incremental_broker_change(
    metadata: &MetadataCache,
    resource: &IncrementalAlterConfigsResource,
) -> Result<(), Rejection> {
    check_node_name(metadata, &resource.resource_name)?;

    let current = metadata.image.configs_of(BROKER_RESOURCE, &resource.resource_name);
    let mut proposed = current.cloned().unwrap_or_default();
    for change in &resource.configs {
        apply_change(&mut proposed, change)?;
    }

    check_broker_configs(metadata, &resource.resource_name, &proposed)
}

fn check_replacement(metadata: &MetadataCache, resource: &AlterConfigsResource) -> Result<(), Rejection> {
    let names = resource.configs.iter().map(|config| config.name.as_str());
    let nulls = resource.configs.iter().filter(|config| config.value.is_none());
    check_names(names, nulls.map(|config| config.name.as_str()))?;

    match resource.resource_type {
        BROKER_RESOURCE => {
            check_node_name(metadata, &resource.resource_name)?;
            let proposed = resource.configs.iter();
            let proposed = proposed.map(|config| (config.name.clone(), config.value.clone().unwrap_or_default()));
            check_broker_configs(metadata, &resource.resource_name, &proposed.collect())
        }
        TOPIC_RESOURCE | CLIENT_METRICS_RESOURCE | GROUP_RESOURCE => Ok(()),
        other => invalid_request(format!("Unknown resource type {other}")),
    }
}

/// Validates against this broker's configuration, which the controller does not have.
fn check_broker_configs(
    metadata: &MetadataCache,
    broker: &str,
    proposed: &BTreeMap<String, String>,
) -> Result<(), Rejection> {
    // An empty resource name stands for the cluster-wide default.
    let is_per_broker = !broker.is_empty();
    check_broker_change(proposed, is_per_broker, metadata.image.broker_configs(&metadata.config))
        .or_else(|error| invalid_request(error.to_string()))
}

/// The name must be this broker's id, or empty for the cluster-wide default.
fn check_node_name(metadata: &MetadataCache, name: &str) -> Result<(), Rejection> {
    if name.is_empty() {
        return Ok(());
    }

    let node_id = metadata.config.node_id;
    match name.parse::<i32>() {
        Err(_) => invalid_request(format!("Node id must be an integer, but it is: {name}")),
        Ok(id) if id != node_id => {
            invalid_request(format!("Unexpected broker id, expected {node_id}, but received {name}"))
        }
        Ok(_) => Ok(()),
    }
}

fn alter_loggers(
    metadata: &MetadataCache,
    log_level: &mut String,
    resource: &IncrementalAlterConfigsResource,
    validate_only: bool,
) -> Result<(), Rejection> {
    let node_id = metadata.config.node_id;
    match resource.resource_name.parse::<i32>() {
        Err(_) => return invalid_request(format!("Node id must be an integer, but it is: {}", resource.resource_name)),
        Ok(id) if id != node_id => {
            return invalid_request(format!("Unexpected node id. Expected {node_id}, but received {id}"));
        }
        Ok(_) => {}
    }

    let mut level = None;
    for change in &resource.configs {
        let logger = change.name.as_str();
        let value = change.value.as_deref().unwrap_or_default();
        let is_known = logger == ROOT_LOGGER;
        match change.config_operation {
            SET | DELETE if !is_known => return invalid_config(format!("Logger {logger} does not exist!")),
            SET if !LOG_LEVELS.contains(&value) => {
                return invalid_config(format!(
                    "Cannot set the log level of {logger} to {value} as it is not a supported log level. Valid \
                     log levels are {}",
                    LOG_LEVELS.join(", ")
                ));
            }
            SET => level = Some(value.to_string()),
            DELETE => return invalid_request("Removing the log level of the root logger is not allowed"),
            APPEND => return invalid_request("APPEND operation is not allowed for the BROKER_LOGGER resource"),
            SUBTRACT => return invalid_request("SUBTRACT operation is not allowed for the BROKER_LOGGER resource"),
            // For an unknown operation, Kafka fails internally on a null value and returns UNKNOWN_SERVER_ERROR.
            _ => return Err((ErrorCode::UNKNOWN_SERVER_ERROR, None)),
        }
    }

    if !validate_only && let Some(level) = level {
        *log_level = level;
    }
    Ok(())
}

/// Returns one result for each resource, and leaves in `resources` only those that must be forwarded to the controller.
/// `outcome_of` gives a resource's outcome, or `None` if only the controller can decide.
fn decide_locally<R>(
    resources: &mut Vec<R>,
    type_and_name: impl Fn(&R) -> (i8, String),
    mut outcome_of: impl FnMut(&R) -> Option<Outcome>,
) -> Vec<ResourceResult> {
    let mut seen = BTreeSet::new();
    let mut duplicates = BTreeSet::new();
    for resource in resources.iter() {
        let is_first = seen.insert(type_and_name(resource));
        if !is_first {
            duplicates.insert(type_and_name(resource));
        }
    }

    let mut results = Vec::new();
    for resource in std::mem::take(resources) {
        let key = type_and_name(&resource);
        let outcome = if duplicates.contains(&key) {
            Some((ErrorCode::INVALID_REQUEST, Some("Each resource must appear at most once.".to_owned())))
        } else {
            outcome_of(&resource)
        };
        if outcome.is_none() {
            resources.push(resource);
        }

        let (resource_type, resource_name) = key;
        results.push(ResourceResult { resource_type, resource_name, outcome });
    }
    results
}

/// Rejects a resource that lists a config key twice, or has keys without a value, which are named in `nulls`.
fn check_names<'a>(
    mut names: impl Iterator<Item = &'a str>,
    nulls: impl Iterator<Item = &'a str>,
) -> Result<(), Rejection> {
    let mut seen = BTreeSet::new();
    if !names.all(|name| seen.insert(name)) {
        return invalid_request("Error due to duplicate config keys");
    }

    let nulls: Vec<&str> = nulls.collect();
    match nulls.as_slice() {
        [] => Ok(()),
        _ => invalid_request(format!("Null value not supported for : {}", nulls.join(", "))),
    }
}

/// Applies one change to the `proposed` configuration (`ConfigAdminManager.prepareIncrementalConfigs`).
fn apply_change(proposed: &mut BTreeMap<String, String>, change: &IncrementalAlterableConfig) -> Result<(), Rejection> {
    let name = change.name.as_str();
    let given = change.value.as_deref().unwrap_or_default();
    let operation = match change.config_operation {
        SET => {
            proposed.insert(name.to_string(), given.to_string());
            return Ok(());
        }
        DELETE => {
            proposed.remove(name);
            return Ok(());
        }
        APPEND => "append",
        SUBTRACT => "subtract",
        other => return invalid_request(format!("Unknown operations type {other}")),
    };

    let Some(key) = BROKER_KEYS.find(name) else {
        return invalid_config(format!("Unknown config name: {name}"));
    };
    if key.kind != Type::List {
        return invalid_config(format!("Config value {operation} is not allowed for config key: {name}"));
    }

    let current = proposed
        .get(name)
        .map(String::as_str)
        .or(key.default)
        .unwrap_or_default();
    proposed.insert(name.to_string(), changed_list(current, given, change.config_operation));
    Ok(())
}
