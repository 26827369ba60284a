//! kafka-delete-records (DeleteRecordsCommand).

use super::admin::{Admin, REQUEST_TIMEOUT_MS, requests};
use super::console::{Invocation, Step, Stop};
use super::java;
use super::options::{BOOTSTRAP_SERVER, COMMAND_CONFIG, Flag, JSON, Usage};
use super::partitions_json;
use crate::basics::ordered::BTreeMap;
use crate::kafka::client::topics::display;
use crate::protocol::node::TopicPartition;
use crate::protocol::wire::messages::delete_records::DeleteRecordsResponse;

pub(crate) const USAGE: Usage = Usage {
    name: "delete-records",
    about: "Delete the records before an offset.",
    subcommands: &[],
    flags: &[
        BOOTSTRAP_SERVER,
        Flag("offset-json-file", JSON, r#"A file, or inline: {"partitions":[{"topic":"t","partition":0,"offset":1}]}"#),
        COMMAND_CONFIG,
    ],
    unsupported: &[],
};

pub(crate) fn main(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    invocation.options.required("bootstrap-server")?;
    let mut offsets: BTreeMap<TopicPartition, i64> = BTreeMap::new();
    for (partition, entry) in partitions_json::parse(invocation.text_file("offset-json-file")?).map_err(Stop::Error)? {
        offsets.insert(partition, partitions_json::integer(&entry, "offset").map_err(Stop::Error)?);
    }

    admin.console.println("Executing records delete operation");
    let partitions: Vec<_> = offsets.keys().cloned().collect();
    let results = admin.call("deleteRecords", |attempt| {
        attempt.on_leaders(&partitions, |attempt, leader, partitions| {
            let entries: Vec<_> = partitions
                .iter()
                .map(|partition| (partition, offsets[partition]))
                .collect();
            let request = requests::delete_records(&entries, REQUEST_TIMEOUT_MS);
            let response: DeleteRecordsResponse = attempt.send(Some(leader), request)?;

            let mut results = Vec::new();
            for topic in &response.topics {
                for entry in &topic.partitions {
                    let partition = TopicPartition { topic: topic.name.clone(), partition: entry.partition_index };
                    results.push((partition, entry.error_code, entry.low_watermark));
                }
            }
            Ok(results)
        })
    })?;

    admin.console.println("Records delete operation completed:");
    for (partition, result) in results {
        if let Err(exception) = &result {
            admin.console.note_error(&java::to_string(exception));
        }
        let result = result.map_or_else(
            |exception| format!("error: {}", java::to_string(&exception)),
            |offset| format!("low_watermark: {offset}"),
        );
        admin
            .console
            .println(format!("partition: {}\t{result}", display(&partition)));
    }
    Ok(())
}
