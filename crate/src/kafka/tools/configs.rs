//! kafka-configs (ConfigCommand), for topics, brokers, groups and client metrics.
//!
//! The thing that has a configuration is an *entity*, with a type such as `topics`, and a name. A command alters one
//! entity. It describes one, or all of a type if it gives no name.

use super::admin::{Admin, check};
use super::console::{Invocation, Properties, Step, Stop, rethrow};
use super::java::{self, java_hash_map_order};
use super::options::{BOOTSTRAP_SERVER, COMMAND_CONFIG, Flag, Options, PROPERTIES, Usage};
use super::table::join;
use crate::basics::message::message;
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::metadata::{BROKER_RESOURCE, CLIENT_METRICS_RESOURCE, GROUP_RESOURCE, TOPIC_RESOURCE};
use crate::protocol::config::ConfigSource;
use crate::protocol::wire::messages::configs::{
    DescribeConfigsResourceResult, ListConfigResourcesRequest, ListConfigResourcesResponse,
};

pub(crate) const USAGE: Usage = Usage {
    name: "configs",
    about: "Describe or alter the configuration of a topic, broker or group.",
    subcommands: &[],
    flags: &[
        BOOTSTRAP_SERVER,
        Flag("describe", "", "Show the dynamic configuration."),
        Flag("all", "", "With --describe: include static and default values."),
        Flag("alter", "", "Change the configuration."),
        Flag("add-config", "K1=V1,K2=[A,B]", "The keys to set."),
        Flag("add-config-file", PROPERTIES, "The keys to set."),
        Flag("delete-config", "K1,K2...", "The keys to remove."),
        Flag("entity-type", "TYPE...", "topics, brokers, groups or client-metrics."),
        Flag("entity-name", "NAME...", "The topic, broker id or group."),
        Flag("entity-default", "", "The defaults for all brokers."),
        Flag("topic", "NAME", "Short for --entity-type topics --entity-name NAME."),
        Flag("broker", "ID", "The same for a broker."),
        Flag("group", "ID", "The same for a group."),
        Flag("client-metrics", "NAME", "The same for a metrics subscription."),
        Flag("broker-defaults", "", "Short for --entity-type brokers --entity-default."),
        COMMAND_CONFIG,
    ],
    unsupported: &[
        "bootstrap-controller",
        "client",
        "client-defaults",
        "user",
        "user-defaults",
        "ip",
        "ip-defaults",
        "broker-logger",
    ],
};

/// The entity name under which Kafka keeps the defaults for all brokers.
const DEFAULT_ENTITY: &str = "";

/// Kafka's name of each [`ConfigSource`], by its id.
const SOURCES: [&str; 9] = [
    "UNKNOWN",
    "DYNAMIC_TOPIC_CONFIG",
    "DYNAMIC_BROKER_CONFIG",
    "DYNAMIC_DEFAULT_BROKER_CONFIG",
    "STATIC_BROKER_CONFIG",
    "DEFAULT_CONFIG",
    "DYNAMIC_BROKER_LOGGER_CONFIG",
    "DYNAMIC_CLIENT_METRICS_CONFIG",
    "DYNAMIC_GROUP_CONFIG",
];

struct EntityType {
    /// The value of `--entity-type`.
    name: &'static str,
    /// The flag that names one entity of this type, such as `--topic`.
    flag: &'static str,
    resource_type: i8,
    /// The source of a value that is set on the entity itself.
    source: ConfigSource,
}

static ENTITY_TYPES: [EntityType; 4] = [
    EntityType { name: "topics", flag: "topic", resource_type: TOPIC_RESOURCE, source: ConfigSource::Topic },
    EntityType { name: "brokers", flag: "broker", resource_type: BROKER_RESOURCE, source: ConfigSource::Broker },
    EntityType { name: "groups", flag: "group", resource_type: GROUP_RESOURCE, source: ConfigSource::Group },
    EntityType {
        name: "client-metrics",
        flag: "client-metrics",
        resource_type: CLIENT_METRICS_RESOURCE,
        source: ConfigSource::ClientMetrics,
    },
];

impl EntityType {
    fn singular(&self) -> &'static str {
        self.name.trim_end_matches('s')
    }

    /// The broker that must handle requests about this entity. It is `None` if any broker can.
    fn broker(&self, name: &str) -> Option<i32> {
        if self.resource_type == BROKER_RESOURCE { name.parse().ok() } else { None }
    }
}

pub(crate) fn main(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let options = &invocation.options;
    if options.given_among(&["alter", "describe"]).len() != 1 {
        return Err("Command must include exactly one action: --describe, --alter".into());
    }
    options.forbid_together("describe", &["add-config", "add-config-file", "delete-config"])?;
    let (entity_type, name) = entity(options)?;

    let result = if options.has("describe") {
        describe(entity_type, name, options.has("all"), admin)
    } else if let Some(name) = name {
        alter(entity_type, name, invocation, admin)
    } else if entity_type.resource_type == BROKER_RESOURCE {
        Err("An entity-name or default entity must be specified with --alter of users, clients, brokers or ips".into())
    } else {
        Err(format!("An entity name must be specified with --alter of {}", entity_type.name).into())
    };
    rethrow(result, |exception| {
        let args = invocation.args.join(" ");
        let trace = java::stack_trace(&java::execution_exception(exception));
        Stop::error(format!("Error while executing config command with args '{args}'\n{trace}"))
    })
}

/// An entity as the command line gives it.
#[derive(Clone, Copy)]
struct GivenEntity<'a> {
    type_name: &'a str,
    name: Option<&'a str>,
}

/// All the entities on the command line.
fn given_entities(options: &Options) -> Step<Vec<GivenEntity<'_>>> {
    // An entity is named either by a specific flag (`--topic t`) or by generic ones (`--entity-type topics
    // --entity-name t`).
    let mut entities = Vec::new();
    for entity_type in &ENTITY_TYPES {
        if let Some(name) = options.value(entity_type.flag) {
            entities.push(GivenEntity { type_name: entity_type.name, name: Some(name) });
        }
    }
    if options.has("broker-defaults") {
        entities.push(GivenEntity { type_name: "brokers", name: Some(DEFAULT_ENTITY) });
    }

    let has_generic_flag = !options
        .given_among(&["entity-type", "entity-name", "entity-default"])
        .is_empty();
    if !entities.is_empty() && has_generic_flag {
        return Err("--entity-{type,name,default} should not be used in conjunction with specific entity flags".into());
    }

    let name = match options.values("entity-name").first() {
        Some(name) => Some(*name),
        None if options.has("entity-default") => Some(DEFAULT_ENTITY),
        None => None,
    };
    for type_name in options.values("entity-type") {
        entities.push(GivenEntity { type_name, name });
    }
    Ok(entities)
}

/// Whether two entities are a user and a client, which together name a quota in Kafka.
fn is_quota(first: GivenEntity<'_>, second: GivenEntity<'_>) -> bool {
    matches!((first.type_name, second.type_name), ("users", "clients") | ("clients", "users"))
}

/// The type and the name of the one entity that the command is about.
fn entity(options: &Options) -> Step<(&'static EntityType, Option<&str>)> {
    let GivenEntity { type_name, name } = match given_entities(options)?[..] {
        [] => return Err("At least one entity type must be specified".into()),
        [only] => only,
        // Kafka accepts this pair, so its error is that steplog does not support the first type.
        [first, second] if is_quota(first, second) => first,
        [first, second] if first.type_name == second.type_name => {
            return Err(format!("Duplicate entity type(s) specified: {}", first.type_name).into());
        }
        _ => return Err("Only 'users' and 'clients' entity types may be specified together".into()),
    };
    let Some(entity_type) = ENTITY_TYPES.iter().find(|known| known.name == type_name) else {
        let supported = join(ENTITY_TYPES.iter().map(|known| known.name), ", ");
        return Err(message!("tool-unsupported-entity-type", type_name, supported).into());
    };

    options.forbid_together("entity-name", &["entity-default"])?;
    if options.values("entity-name").len() > 1 && options.has("alter") {
        return Err("An entity name must be specified for every entity type".into());
    }

    let is_broker = entity_type.resource_type == BROKER_RESOURCE;
    match name {
        Some(DEFAULT_ENTITY) if is_broker => Ok((entity_type, name)),
        Some(DEFAULT_ENTITY) => Err(format!("--entity-default must not be specified with {type_name}").into()),
        Some(id) if is_broker && entity_type.broker(id).is_none() => {
            Err(format!("The entity name for brokers must be a valid integer broker id, but it is: {id}").into())
        }
        _ => Ok((entity_type, name)),
    }
}

/// Splits at the commas that are not inside brackets. The text may end with a comma.
fn split_outside_brackets(text: &str) -> Vec<&str> {
    let mut parts = Vec::new();
    let mut start = 0;
    let mut in_brackets = false;
    for (index, c) in text.char_indices() {
        match c {
            '[' => in_brackets = true,
            ']' => in_brackets = false,
            ',' if !in_brackets => {
                parts.push(&text[start..index]);
                start = index + 1;
            }
            _ => {}
        }
    }

    if start < text.len() {
        parts.push(&text[start..]);
    }
    parts
}

/// Parses `k1=v1,k2=[a,b]`.
fn parse_additions(text: &str) -> Result<Properties, String> {
    let pairs = split_outside_brackets(text).into_iter().map(|pair| {
        // A value may contain `=` only if it has brackets.
        let (key, value) = pair
            .split_once('=')
            .filter(|(_, value)| value.contains('[') || !value.contains('='))?;
        Some((key.trim().to_owned(), value.replace(['[', ']'], "").trim().to_owned()))
    });
    pairs.collect::<Option<_>>().ok_or_else(|| {
        "requirement failed: Invalid entity config: all configs to be added must be in the format \"key=val\" or  \
         \"key=[val1,val2]\" to group values which contain commas."
            .to_owned()
    })
}

fn alter(entity_type: &EntityType, name: &str, invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let options = &invocation.options;
    if options
        .given_among(&["add-config", "add-config-file", "delete-config"])
        .is_empty()
    {
        return Err(
            "At least one of --add-config, --add-config-file, or --delete-config must be specified with --alter".into(),
        );
    }

    let additions = match options.value("add-config") {
        Some(_) if options.has("add-config-file") => {
            return Err("Only one of --add-config or --add-config-file must be specified".into());
        }
        Some(text) => parse_additions(text)?,
        None => invocation.properties(&["add-config-file"], &[])?,
    };

    let deletions = options
        .values("delete-config")
        .into_iter()
        .flat_map(|list| list.split(','));
    let additions = additions
        .iter()
        .map(|(key, value)| (key.as_str(), Some(value.as_str())));
    let changes: Vec<_> = deletions.map(|key| (key.trim(), None)).chain(additions).collect();

    admin.alter_configs(entity_type.broker(name), entity_type.resource_type, name, &changes)?;
    admin.console.println(match name {
        DEFAULT_ENTITY => format!("Completed updating default config for {} in the cluster.", entity_type.name),
        _ => format!("Completed updating config for {} {name}.", entity_type.singular()),
    });
    Ok(())
}

/// The names of all entities of a type. For brokers, [`DEFAULT_ENTITY`] is among them.
fn existing_names(resource_type: i8, admin: &mut Admin<'_>) -> Step<Vec<String>> {
    match resource_type {
        BROKER_RESOURCE => {
            let ids = admin.brokers()?.into_keys().map(|id| id.to_string());
            Ok(ids.chain([DEFAULT_ENTITY.to_owned()]).collect())
        }
        TOPIC_RESOURCE => {
            Ok(java_hash_map_order(admin.list_topics()?.into_iter().map(|topic| topic.name), |name| name))
        }
        GROUP_RESOURCE => {
            // A group without members or offsets is not listed, but exists if it has a configuration.
            let mut names: BTreeSet<String> = admin.list_groups()?.into_iter().map(|group| group.group_id).collect();
            names.extend(configured_names(resource_type, admin)?);
            Ok(names.into_iter().collect())
        }
        _ => Ok(configured_names(resource_type, admin)?.into_iter().collect()),
    }
}

/// The names of the entities of a type that have a configuration.
fn configured_names(resource_type: i8, admin: &mut Admin<'_>) -> Step<BTreeSet<String>> {
    let configured: Vec<String> = admin.call("listConfigResources", |attempt| {
        let request = ListConfigResourcesRequest { resource_types: vec![resource_type], ..Default::default() };
        let response: ListConfigResourcesResponse = attempt.send_if_supported(None, request)?.unwrap_or_default();
        check(response.error_code, None)?;
        Ok(response
            .config_resources
            .into_iter()
            .map(|resource| resource.resource_name)
            .collect())
    })?;
    Ok(configured.into_iter().collect())
}

/// Prints the configuration of the named entity, or else of all entities of the type. Only the values that are set on
/// the entity itself are printed, unless `shows_all` (`--all`) is set.
fn describe(entity_type: &EntityType, name: Option<&str>, shows_all: bool, admin: &mut Admin<'_>) -> Step<()> {
    let resource_type = entity_type.resource_type;
    let singular = entity_type.singular();
    if !shows_all && let Some(name) = name {
        let exists = existing_names(resource_type, admin)?
            .iter()
            .any(|existing| existing == name);
        if !exists {
            let notice = format!("The {singular} '{name}' doesn't exist and doesn't have dynamic config.");
            admin.console.println(notice);
            return Ok(());
        }
    }

    let names = match name {
        Some(name) => vec![name.to_owned()],
        None => existing_names(resource_type, admin)?,
    };

    // Each broker describes only itself. All entities of another type are in one request.
    let names_per_request = if resource_type == BROKER_RESOURCE { 1 } else { usize::MAX };
    let mut configs = BTreeMap::new();
    for requested in names.chunks(names_per_request) {
        let broker = entity_type.broker(&requested[0]);
        configs.extend(admin.describe_configs(broker, resource_type, requested, /* include_synonyms */ true)?);
    }

    for name in names {
        admin.console.println(match name.as_str() {
            DEFAULT_ENTITY => format!("Default configs for {} in the cluster are:", entity_type.name),
            _ => format!("{} configs for {singular} {name} are:", if shows_all { "All" } else { "Dynamic" }),
        });

        let own_source = if name == DEFAULT_ENTITY { ConfigSource::ClusterDefault } else { entity_type.source };
        let entries = configs
            .get(&name)
            .into_iter()
            .flatten()
            .filter(|entry| shows_all || entry.config_source == own_source as i8);
        let by_name: BTreeMap<_, _> = entries.map(|entry| (&entry.name, entry)).collect();
        for entry in by_name.values() {
            admin.console.println(entry_line(entry));
        }
    }
    Ok(())
}

fn entry_line(entry: &DescribeConfigsResourceResult) -> String {
    let pair = |name: &str, value: &Option<String>| format!("{name}={}", value.as_deref().unwrap_or("null"));
    let synonyms = entry.synonyms.iter().map(|synonym| {
        let source = usize::try_from(synonym.source)
            .ok()
            .and_then(|id| SOURCES.get(id))
            .unwrap_or(&SOURCES[0]);
        format!("{source}:{}", pair(&synonym.name, &synonym.value))
    });
    format!(
        "  {} sensitive={} synonyms={{{}}}",
        pair(&entry.name, &entry.value),
        entry.is_sensitive,
        join(synonyms, ", ")
    )
}
