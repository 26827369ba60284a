//! kafka-topics (TopicCommand).

mod describe;

use super::admin::{Admin, Attempted, REQUEST_TIMEOUT_MS, Topic, TopicFilter, requests, result, retry_if_possible};
use super::console::{Invocation, Step, Stop, catch, rethrow};
use super::java;
use super::options::{BOOTSTRAP_SERVER, COMMAND_CONFIG, Flag, Options, Usage};
use super::table::join;
use crate::basics::ordered::BTreeMap;
use crate::kafka::client::exceptions::illegal_argument;
use crate::protocol::node::{Exception, NewTopic};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::create_partitions::{
    CreatePartitionsAssignment, CreatePartitionsRequest, CreatePartitionsResponse, CreatePartitionsTopic,
};
use crate::protocol::wire::messages::create_topics::CreateTopicsResponse;
use crate::protocol::wire::messages::delete_topics::DeleteTopicsResponse;

pub(crate) const USAGE: Usage = Usage {
    name: "topics",
    about: "Create, list, describe, alter or delete topics.",
    subcommands: &[],
    flags: &[
        BOOTSTRAP_SERVER,
        Flag("create", "", "Create a topic."),
        Flag("list", "", "List topics."),
        Flag("describe", "", "Show leaders, replicas and configuration."),
        Flag("alter", "", "Add partitions."),
        Flag("delete", "", "Delete topics."),
        Flag("topic", "NAME", "The topic. A regular expression, except with --create."),
        Flag("topic-id", "ID", "The topic to describe."),
        Flag("partitions", "N", "The number of partitions."),
        Flag("replication-factor", "N", "The number of replicas of each partition."),
        Flag("replica-assignment", "1:2,2:3", "The brokers of each partition."),
        Flag("config", "KEY=VALUE...", "Configuration of the new topic."),
        Flag("if-exists", "", "Do not fail if the topic does not exist."),
        Flag("if-not-exists", "", "Do not fail if the topic exists."),
        Flag("exclude-internal", "", "Leave out internal topics."),
        Flag("under-replicated-partitions", "", "Only partitions with replicas outside the ISR."),
        Flag("unavailable-partitions", "", "Only partitions without a leader."),
        Flag("under-min-isr-partitions", "", "Only partitions below min.insync.replicas."),
        Flag("at-min-isr-partitions", "", "Only partitions at min.insync.replicas."),
        Flag("topics-with-overrides", "", "Only topics with non-default configuration."),
        Flag("partition-size-limit-per-response", "N", "Partitions per response."),
        COMMAND_CONFIG,
        Flag("delete-config", "KEY...", ""),
    ],
    unsupported: &[],
};

const ACTIONS: [&str; 5] = ["alter", "create", "describe", "list", "delete"];

pub(crate) fn main(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let options = &invocation.options;
    if options.has("delete-config") {
        admin.console.eprintln(
            "delete-config option is no longer supported and deprecated since version 4.0. The config will be fully \
             removed in future releases.",
        );
    }

    let result = match validate(options)? {
        "create" => create(options, admin),
        "list" => list(options, admin),
        "describe" => describe::describe(options, admin),
        "alter" => alter(options, admin),
        _ => delete(options, admin),
    };

    rethrow(result, |exception| {
        admin
            .console
            .println(format!("Error while executing topic command : {}", exception.message));
        admin
            .console
            .log("ERROR", "tools.TopicCommand", java::stack_trace(&exception) + "\n");
        Stop::Reported
    })
}

/// Checks the flags, and returns the action.
fn validate(options: &Options) -> Step<&'static str> {
    let [action] = options.given_among(&ACTIONS)[..] else {
        return Err("Command must include exactly one action: --list, --describe, --create, --alter or --delete".into());
    };

    if !options.has("bootstrap-server") {
        return Err("--bootstrap-server must be specified".into());
    }
    if action == "describe" && options.has("if-exists") && options.given_among(&["topic", "topic-id"]).is_empty() {
        return Err("--topic or --topic-id is required to describe a topic".into());
    }
    if !matches!(action, "list" | "describe") {
        options.required("topic")?;
    }
    if action == "alter" && options.has("config") {
        return Err(
            "Option combination \"[[bootstrap-server], [config]]\" can't be used with option \"[alter]\" (To alter \
                    topic configurations, the kafka-configs tool can be used.)"
                .into(),
        );
    }

    // Flags, and the only actions that take them.
    let only_with: [(&[&str], &[&str]); 6] = [
        (&["config", "replication-factor", "if-not-exists"], &["create"]),
        (&["partitions", "replica-assignment"], &["alter", "create"]),
        (&describe::FILTERS, &["describe"]),
        (&["topics-with-overrides", "topic-id", "partition-size-limit-per-response"], &["describe"]),
        (&["if-exists"], &["alter", "delete", "describe"]),
        (&["exclude-internal"], &["list", "describe"]),
    ];
    for (flags, _) in only_with.iter().filter(|(_, actions)| !actions.contains(&action)) {
        for flag in *flags {
            options.forbid_together(flag, &[action])?;
        }
    }

    if action == "create" {
        options.forbid_together("replica-assignment", &["partitions", "replication-factor"])?;
    }
    options.forbid_together("topics-with-overrides", &describe::FILTERS)?;
    Ok(action)
}

fn list(options: &Options, admin: &mut Admin<'_>) -> Step<()> {
    let topics = matching_topics(options, admin)?;
    admin
        .console
        .println(join(topics.iter().map(|topic| &topic.name), "\n"));
    Ok(())
}

fn matching_topics(options: &Options, admin: &mut Admin<'_>) -> Step<Vec<Topic>> {
    let filter = TopicFilter::new(options.value("topic"))?;
    let mut topics = admin.list_topics()?;
    topics.retain(|topic| filter.matches(&topic.name) && !(topic.is_internal && options.has("exclude-internal")));
    Ok(topics)
}

/// The topics that match. Fails if `--topic` matches none, unless `--if-exists` is given.
fn existing_topics(options: &Options, admin: &mut Admin<'_>) -> Step<Vec<Topic>> {
    let topics = matching_topics(options, admin)?;
    match options.value("topic") {
        Some(name) if topics.is_empty() && !name.is_empty() && !options.has("if-exists") => {
            Err(illegal_argument(format!("Topic '{name}' does not exist as expected")).into())
        }
        _ => Ok(topics),
    }
}

fn replica_assignment(options: &Options) -> Result<Vec<Vec<i32>>, Exception> {
    let text = options.value("replica-assignment").unwrap_or_default();

    let mut assignment: Vec<Vec<i32>> = Vec::new();
    for (index, list) in text.split_terminator(',').enumerate() {
        let mut brokers = Vec::new();
        for id in list.split(':').map(str::trim) {
            let id = java::parse_int(id)?;
            if brokers.contains(&id) {
                let message = format!("Partition replica lists may not contain duplicate entries: {id}");
                return Err(Exception::new("AdminCommandFailedException", message));
            }
            brokers.push(id);
        }

        if assignment.first().is_some_and(|first| first.len() != brokers.len()) {
            let message = format!("Partition {index} has different replication factor: {brokers:?}");
            return Err(Exception::new("AdminOperationException", message));
        }
        assignment.push(brokers);
    }
    Ok(assignment)
}

fn topic_configs(options: &Options) -> Result<Vec<(String, String)>, Exception> {
    let mut configs = BTreeMap::new();
    for pair in options.values("config") {
        let Some((name, value)) = pair
            .split_once('=')
            .filter(|(_, value)| !value.is_empty() && !value.contains('='))
        else {
            return Err(illegal_argument(
                "requirement failed: Invalid topic config: all configs to be added must be in the format \"key=val\".",
            ));
        };
        configs.insert(name.trim().to_owned(), value.trim().to_owned());
    }
    Ok(configs.into_iter().collect())
}

/// Checks the controller's result for a topic. Only NOT_CONTROLLER is retried. Any other error is final even if it is
/// retriable, because the controller may have carried out the request.
fn check_topic_result(error_code: i16, message: Option<&str>) -> Attempted<()> {
    if ErrorCode(error_code) == ErrorCode::NOT_CONTROLLER {
        retry_if_possible(error_code)?;
    }
    Ok(result(error_code, message)?)
}

fn create(options: &Options, admin: &mut Admin<'_>) -> Step<()> {
    let name = options.required("topic")?;
    let assignment = replica_assignment(options)?;
    let configs = topic_configs(options)?;

    if name.contains(['.', '_']) {
        admin.console.println(
            "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could collide. \
             To avoid issues it is best to use either, but not both.",
        );
    }

    // −1 asks for the broker's default.
    let replication_factor = match options.number::<i32>("replication-factor")?.map(i16::try_from) {
        None => -1,
        Some(Ok(factor @ 1..)) => factor,
        Some(_) => return Err(illegal_argument("The replication factor must be between 1 and 32767 inclusive").into()),
    };
    let partitions = match options.number("partitions")? {
        Some(..1) => return Err(illegal_argument("The partitions must be greater than 0").into()),
        count => count.unwrap_or(-1),
    };

    let topics = [NewTopic { name: name.to_owned(), partitions, replication_factor, assignment, configs }];
    let created = admin.call("createTopics", |attempt| {
        let request = requests::create_topics(&topics, REQUEST_TIMEOUT_MS);
        let response: CreateTopicsResponse = attempt.send(None, request)?;
        response
            .topics
            .iter()
            .try_for_each(|topic| check_topic_result(topic.error_code, topic.error_message.as_deref()))
    });

    match catch(created)? {
        Ok(()) => admin.console.println(format!("Created topic {name}.")),
        Err(exception) if exception.class == "TopicExistsException" && options.has("if-not-exists") => {}
        Err(exception) => return Err(exception.into()),
    }
    Ok(())
}

fn alter(options: &Options, admin: &mut Admin<'_>) -> Step<()> {
    let count = options.required_number("partitions")?;
    let assignment = replica_assignment(options)?;

    let topics = existing_topics(options, admin)?.into_iter().map(|topic| {
        // `--replica-assignment` lists all partitions, but the request has only the new ones.
        let new = assignment.iter().skip(topic.partitions.len());
        let new = new.map(|brokers| CreatePartitionsAssignment { broker_ids: brokers.clone(), ..Default::default() });
        let assignments = (!assignment.is_empty()).then(|| new.collect());
        CreatePartitionsTopic { name: topic.name, count, assignments, ..Default::default() }
    });
    let request =
        CreatePartitionsRequest { topics: topics.collect(), timeout_ms: REQUEST_TIMEOUT_MS, ..Default::default() };
    if request.topics.is_empty() {
        return Ok(());
    }

    admin.call("createPartitions", |attempt| {
        let response: CreatePartitionsResponse = attempt.send(None, request.clone())?;
        response
            .results
            .iter()
            .try_for_each(|topic| check_topic_result(topic.error_code, topic.error_message.as_deref()))
    })
}

fn delete(options: &Options, admin: &mut Admin<'_>) -> Step<()> {
    let names: Vec<String> = existing_topics(options, admin)?
        .into_iter()
        .map(|topic| topic.name)
        .collect();
    if names.is_empty() {
        return Ok(());
    }

    admin.call("deleteTopics", |attempt| {
        let response: DeleteTopicsResponse = attempt.send(None, requests::delete_topics(&names, REQUEST_TIMEOUT_MS))?;
        response
            .responses
            .iter()
            .try_for_each(|topic| check_topic_result(topic.error_code, topic.error_message.as_deref()))
    })
}
