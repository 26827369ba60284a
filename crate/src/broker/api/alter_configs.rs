//! The broker's part of AlterConfigs and IncrementalAlterConfigs: handles log levels, validates the other resources and
//! forwards them to the controller (`kafka.server.ConfigAdminManager`, `RuntimeLoggerManager`).

use crate::broker::controller_client::{ControllerCall, ControllerClient};
use crate::broker::metadata_cache::MetadataCache;
use crate::config::{BROKER_KEYS, Type, check_broker_change};
use crate::controller::{APPEND, DELETE, SET, SUBTRACT, changed_list};
use crate::metadata::{
    BROKER_LOGGER_RESOURCE, BROKER_RESOURCE, CLIENT_METRICS_RESOURCE, GROUP_RESOURCE, TOPIC_RESOURCE,
};
use crate::network::Context;
use crate::network::connections::{Connections, RequestId};
use crate::network::controller_channel::{ControllerResponse, encode_controller_request};
use crate::ordered::{BTreeMap, BTreeSet};
use crate::wire::ErrorCode;
use crate::wire::messages::configs::{
    AlterConfigsRequest, AlterConfigsResource, AlterConfigsResourceResponse, AlterConfigsResponse,
    IncrementalAlterConfigsRequest, IncrementalAlterConfigsResource, IncrementalAlterConfigsResponse,
    IncrementalAlterableConfig,
};
use crate::wire::schema::Message;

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
type Rejection = Outcome;

fn invalid<T>(text: impl Into<String>) -> Result<T, Rejection> {
    Err((ErrorCode::INVALID_REQUEST, Some(text.into())))
}

/// The parts of the broker that AlterConfigs and IncrementalAlterConfigs need.
pub(crate) struct ConfigsHandler<'a> {
    pub metadata: &'a MetadataCache,
    pub controller: &'a mut ControllerClient,
    pub connections: &'a mut Connections,
    pub log_level: &'a mut String,
}

impl ConfigsHandler<'_> {
    pub fn handle_incremental(
        &mut self,
        cx: &mut Context<'_>,
        request: RequestId,
        mut body: IncrementalAlterConfigsRequest,
    ) {
        let validate_only = body.validate_only;
        let results = check_each(
            &mut body.resources,
            |resource| (resource.resource_type, &resource.resource_name),
            |resource| preprocess(self.metadata, self.log_level, resource, validate_only),
        );
        self.forward_remaining(cx, AlterConfigsCall { request, is_incremental: true, results }, &body);
    }

    pub fn handle_replacement(&mut self, cx: &mut Context<'_>, request: RequestId, mut body: AlterConfigsRequest) {
        let results = check_each(
            &mut body.resources,
            |resource| (resource.resource_type, &resource.resource_name),
            |resource| preprocess_replacement(self.metadata, resource).err(),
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

/// The outcome if the broker decides it, or `None` if the resource must be forwarded to the controller.
fn preprocess(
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
            return Some(altered.err().unwrap_or((ErrorCode::NONE, None)));
        }
        BROKER_RESOURCE => check_incremental_broker_change(metadata, resource),
        TOPIC_RESOURCE | CLIENT_METRICS_RESOURCE | GROUP_RESOURCE => Ok(()),
        other => invalid(format!("Unknown resource type {other}")),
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
        propose(&mut proposed, change)?;
    }

    check_broker_configs(metadata, &resource.resource_name, &proposed)
}

fn preprocess_replacement(metadata: &MetadataCache, resource: &AlterConfigsResource) -> Result<(), Rejection> {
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
        other => invalid(format!("Unknown resource type {other}")),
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
        .or_else(|error| invalid(error.to_string()))
}

/// The name must be this broker's id, or empty for the cluster-wide default.
fn check_node_name(metadata: &MetadataCache, name: &str) -> Result<(), Rejection> {
    let node_id = metadata.config.node_id;
    match name.parse::<i32>() {
        _ if name.is_empty() => Ok(()),
        Err(_) => invalid(format!("Node id must be an integer, but it is: {name}")),
        Ok(id) if id != node_id => invalid(format!("Unexpected broker id, expected {node_id}, but received {name}")),
        Ok(_) => Ok(()),
    }
}

fn alter_loggers(
    metadata: &MetadataCache,
    log_level: &mut String,
    resource: &IncrementalAlterConfigsResource,
    validate_only: bool,
) -> Result<(), Rejection> {
    let config = |text: String| Err((ErrorCode::INVALID_CONFIG, Some(text)));
    let node_id = metadata.config.node_id;
    match resource.resource_name.parse::<i32>() {
        Err(_) => return invalid(format!("Node id must be an integer, but it is: {}", resource.resource_name)),
        Ok(id) if id != node_id => {
            return invalid(format!("Unexpected node id. Expected {node_id}, but received {id}"));
        }
        Ok(_) => {}
    }

    let mut level = None;
    for change in &resource.configs {
        let logger = change.name.as_str();
        let value = change.value.as_deref().unwrap_or_default();
        let is_known = logger == ROOT_LOGGER;
        match change.config_operation {
            SET | DELETE if !is_known => return config(format!("Logger {logger} does not exist!")),
            SET if !LOG_LEVELS.contains(&value) => {
                return config(format!(
                    "Cannot set the log level of {logger} to {value} as it is not a supported log level. Valid \
                     log levels are {}",
                    LOG_LEVELS.join(", ")
                ));
            }
            SET => level = Some(value.to_string()),
            DELETE => return invalid("Removing the log level of the root logger is not allowed"),
            APPEND => return invalid("APPEND operation is not allowed for the BROKER_LOGGER resource"),
            SUBTRACT => return invalid("SUBTRACT operation is not allowed for the BROKER_LOGGER resource"),
            // For an unknown operation, Kafka fails internally on a null value and returns UNKNOWN_SERVER_ERROR.
            _ => return Err((ErrorCode::UNKNOWN_SERVER_ERROR, None)),
        }
    }

    if !validate_only && let Some(level) = level {
        *log_level = level;
    }
    Ok(())
}

/// Returns one result for each resource, and retains in `resources` those that must be forwarded to the controller.
/// `key` gives a resource's type and name. `check` gives its outcome, or `None` if only the controller can decide.
fn check_each<R>(
    resources: &mut Vec<R>,
    key: impl Fn(&R) -> (i8, &String),
    mut check: impl FnMut(&R) -> Option<Outcome>,
) -> Vec<ResourceResult> {
    let mut seen = BTreeSet::new();
    let duplicates: BTreeSet<(i8, String)> = resources
        .iter()
        .map(|resource| owned(key(resource)))
        .filter(|key| !seen.insert(key.clone()))
        .collect();

    let mut results = Vec::new();
    resources.retain(|resource| {
        let key = owned(key(resource));
        let outcome = if duplicates.contains(&key) {
            Some((ErrorCode::INVALID_REQUEST, Some("Each resource must appear at most once.".to_owned())))
        } else {
            check(resource)
        };
        let must_forward = outcome.is_none();
        results.push(ResourceResult { resource_type: key.0, resource_name: key.1, outcome });
        must_forward
    });

    results
}

fn owned((resource_type, resource_name): (i8, &String)) -> (i8, String) {
    (resource_type, resource_name.clone())
}

/// Rejects a resource that lists a config key twice, or has keys without a value, which are named in `nulls`.
fn check_names<'a>(
    mut names: impl Iterator<Item = &'a str>,
    nulls: impl Iterator<Item = &'a str>,
) -> Result<(), Rejection> {
    let mut seen = BTreeSet::new();
    if !names.all(|name| seen.insert(name)) {
        return invalid("Error due to duplicate config keys");
    }

    let nulls: Vec<&str> = nulls.collect();
    match nulls.as_slice() {
        [] => Ok(()),
        _ => invalid(format!("Null value not supported for : {}", nulls.join(", "))),
    }
}

/// Applies one change to the `proposed` configuration (`ConfigAdminManager.prepareIncrementalConfigs`).
fn propose(proposed: &mut BTreeMap<String, String>, change: &IncrementalAlterableConfig) -> Result<(), Rejection> {
    let config = |text: String| Err((ErrorCode::INVALID_CONFIG, Some(text)));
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
        other => return invalid(format!("Unknown operations type {other}")),
    };

    let Some(key) = BROKER_KEYS.find(name) else {
        return config(format!("Unknown config name: {name}"));
    };
    if key.kind != Type::List {
        return config(format!("Config value {operation} is not allowed for config key: {name}"));
    }

    let current = proposed
        .get(name)
        .map(String::as_str)
        .or(key.default)
        .unwrap_or_default();
    proposed.insert(name.to_string(), changed_list(current, given, change.config_operation));
    Ok(())
}
