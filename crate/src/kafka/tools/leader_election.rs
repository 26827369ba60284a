//! kafka-leader-election (LeaderElectionCommand).

use super::admin::{Admin, REQUEST_TIMEOUT_MS, check, requests, result};
use super::console::{Invocation, Step, Stop};
use super::java::{self, java_hash_map_order};
use super::options::{BOOTSTRAP_SERVER, COMMAND_CONFIG, Flag, JSON, PROPERTIES, Usage};
use super::partitions_json;
use super::table::join;
use crate::kafka::client::topics::display;
use crate::protocol::node::TopicPartition;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::elect_leaders::{ElectLeadersResponse, PartitionResult};

pub(crate) const USAGE: Usage = Usage {
    name: "leader-election",
    about: "Elect the preferred or an unclean leader.",
    subcommands: &[],
    flags: &[
        BOOTSTRAP_SERVER,
        Flag("election-type", "TYPE", "preferred or unclean. Required."),
        Flag("topic", "NAME", "The topic."),
        Flag("partition", "N", "The partition. Required with --topic."),
        Flag("all-topic-partitions", "", "Every eligible partition."),
        Flag("path-to-json-file", JSON, r#"A file, or inline: {"partitions":[{"topic":"t","partition":0}]}"#),
        COMMAND_CONFIG,
        Flag("admin.config", PROPERTIES, ""),
    ],
    unsupported: &[],
};

const SCOPES: [&str; 3] = ["topic", "all-topic-partitions", "path-to-json-file"];

pub(crate) fn main(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let options = &invocation.options;
    let missing = ["bootstrap-server", "election-type"]
        .into_iter()
        .filter(|flag| !options.has(flag));
    let missing = join(missing, ", ");
    if !missing.is_empty() {
        return Err(format!("Missing required option(s): {missing}").into());
    }

    let type_name = options.required("election-type")?.to_ascii_uppercase();
    let unclean = match type_name.as_str() {
        "PREFERRED" => false,
        "UNCLEAN" => true,
        _ => return Err("The value of --election-type must be preferred or unclean".into()),
    };

    let partitions = scope(invocation)?;
    if invocation.uses_deprecated("admin.config", "command-config")? {
        admin.console.println(
            "Option --admin.config has been deprecated and will be removed in a future version. Use --command-config instead.",
        );
    }

    let request = requests::elect_leaders(partitions.as_deref(), unclean, REQUEST_TIMEOUT_MS);
    let results = admin.call("electLeaders", |attempt| {
        let response: ElectLeadersResponse = attempt.send(None, request.clone())?;
        check(response.error_code, None)?;

        let mut results = Vec::new();
        for topic in response.replica_election_results {
            for entry in topic.partition_result {
                results.push((TopicPartition { topic: topic.topic.clone(), partition: entry.partition_id }, entry));
            }
        }
        Ok(results)
    })?;

    report(&results, &type_name, admin)
}

/// Prints the results: first the successes, then the failures. Fails if there is a failure.
fn report(results: &[(TopicPartition, PartitionResult)], type_name: &str, admin: &mut Admin<'_>) -> Step<()> {
    let results_with = |test: &dyn Fn(ErrorCode) -> bool| {
        let matching = results.iter().filter(|(_, entry)| test(ErrorCode(entry.error_code)));
        java_hash_map_order(matching, |(partition, _)| partition)
    };

    let elected = format!("Successfully completed leader election ({type_name})");
    let successes = [(ErrorCode::NONE, &*elected), (ErrorCode::ELECTION_NOT_NEEDED, "Valid replica already elected")];
    for (code, text) in successes {
        let results = results_with(&|error| error == code);
        if !results.is_empty() {
            let partitions = join(results.iter().map(|(partition, _)| display(partition)), ", ");
            admin.console.println(format!("{text} for partitions {partitions}"));
        }
    }

    let failed = results_with(&|error| error.is_error() && error != ErrorCode::ELECTION_NOT_NEEDED);
    for (partition, entry) in &failed {
        if let Err(exception) = result(entry.error_code, entry.error_message.as_deref()) {
            let partition = display(partition);
            let exception = java::to_string(&exception);
            admin.console.println(format!(
                "Error completing leader election ({type_name}) for partition: {partition}: {exception}"
            ));
        }
    }

    if failed.is_empty() {
        Ok(())
    } else {
        Err(Stop::error(format!("{} replica(s) could not be elected", failed.len())))
    }
}

/// The partitions to elect leaders for. `None` stands for all partitions.
fn scope(invocation: &Invocation) -> Step<Option<Vec<TopicPartition>>> {
    let options = &invocation.options;
    match (&options.given_among(&SCOPES)[..], options.number("partition")?) {
        (["topic"], Some(partition)) => {
            Ok(Some(vec![TopicPartition { topic: options.required("topic")?.to_owned(), partition }]))
        }
        (["topic"], None) => Err("Missing required option(s): partition".into()),
        ([_], Some(_)) => Err("Option partition is only allowed if topic is used".into()),
        (["all-topic-partitions"], None) => Ok(None),
        ([file_flag], None) => {
            let partitions = partitions_json::parse(invocation.text_file(file_flag)?).map_err(Stop::Error)?;
            Ok(Some(partitions.into_keys().collect()))
        }
        _ => Err(format!("One and only one of the following options is required: {}", SCOPES.join(", ")).into()),
    }
}
