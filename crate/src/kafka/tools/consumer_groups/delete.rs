//! `kafka-consumer-groups --delete` and `--delete-offsets`.

use super::reset::listed_partitions;
use super::{GroupKind, MISSING, print_error};
use crate::basics::ordered::BTreeSet;
use crate::basics::sorting::SharedSort;
use crate::kafka::client::topics::indexes_by_topic;
use crate::kafka::tools::admin::{Admin, PartitionResults, check, result, retry_if_possible};
use crate::kafka::tools::console::{Step, catch};
use crate::kafka::tools::java::{self, java_hash_map_order};
use crate::kafka::tools::options::Options;
use crate::kafka::tools::table::{Width, join, row, spaced};
use crate::protocol::node::{Exception, TopicPartition};
use crate::protocol::wire::messages::delete_groups::{DeleteGroupsRequest, DeleteGroupsResponse};
use crate::protocol::wire::messages::offset_delete::{
    OffsetDeleteRequest, OffsetDeleteRequestPartition, OffsetDeleteRequestTopic, OffsetDeleteResponse,
};

/// Deletes the groups in `ids`, and prints the result. `refused` has the other selected groups, which the tool itself
/// has refused to delete, each with its error.
pub(crate) fn delete_groups(
    kind: GroupKind,
    ids: &[String],
    refused: Vec<(String, Option<Exception>)>,
    admin: &mut Admin<'_>,
) -> Step<()> {
    let call = if kind == GroupKind::Share { "deleteShareGroups" } else { "deleteConsumerGroups" };
    // Each group's id, with its error if it was not deleted.
    let mut results = refused;
    results.extend(admin.call(call, |attempt| {
        let mut results = Vec::new();
        for (coordinator, groups_names) in attempt.group_coordinators(ids)? {
            let request = DeleteGroupsRequest { groups_names, ..Default::default() };
            let response: DeleteGroupsResponse = attempt.send(Some(&coordinator), request)?;
            for group in response.results {
                retry_if_possible(group.error_code)?;
                results.push((group.group_id, result(group.error_code, None).err()));
            }
        }
        Ok(results)
    })?);

    let kind = kind.name();
    let results = java_hash_map_order(results, |(id, _)| id);
    let successes = results.iter().filter(|(_, failure)| failure.is_none());
    let deleted = join(successes.map(|(id, _)| format!("'{id}'")), ", ");

    if results.iter().all(|(_, failure)| failure.is_none()) {
        admin
            .console
            .println(format!("Deletion of requested {kind} groups ({deleted}) was successful."));
        return Ok(());
    }

    print_error(admin.console, &format!("Deletion of some {kind} groups failed:"));
    for (id, failure) in &results {
        let Some(failure) = failure else { continue };
        admin
            .console
            .println(format!("* Group '{id}' could not be deleted due to: {}", java::to_string(failure)));
    }
    if !deleted.is_empty() {
        admin
            .console
            .println(format!("\nThese {kind} groups were deleted successfully: {deleted}"));
    }
    Ok(())
}

pub(crate) fn delete_offsets(options: &Options, admin: &mut Admin<'_>) -> Step<()> {
    let group = options.required("group")?;
    let mut partitions = BTreeSet::new();
    let mut results = PartitionResults::new();

    for topic in options.values("topic") {
        match listed_partitions(topic)? {
            Some(listed) => partitions.extend(listed),
            None => match catch(admin.describe_topics(&[topic]))? {
                Ok(topics) => partitions.extend(topics.iter().flat_map(|topic| topic.topic_partitions())),
                Err(exception) => {
                    // The partitions of a missing topic are unknown. −1 is printed as a dash.
                    results.insert(TopicPartition { topic: topic.to_owned(), partition: -1 }, Err(exception));
                }
            },
        }
    }

    match catch(offset_delete(admin, group, &partitions))? {
        Ok(deleted) => {
            if deleted.values().all(Result::is_ok) {
                admin
                    .console
                    .println(format!("Request succeeded for deleting offsets from group {group}."));
            } else {
                print_error(admin.console, "Encountered some partition-level error, see the follow-up details.");
            }
            results.extend(deleted);
        }
        Err(exception) => {
            print_error(admin.console, &exception.message);
            for partition in partitions {
                results.insert(partition, Err(exception.clone()));
            }
        }
    }

    print_deleted_offsets(results, admin);
    Ok(())
}

/// Prints a table with the result for each partition.
fn print_deleted_offsets(results: PartitionResults<()>, admin: &mut Admin<'_>) {
    let mut rows = Vec::new();
    for (TopicPartition { topic, partition }, result) in results {
        let status = match result {
            Ok(()) => "Successful".to_owned(),
            Err(exception) => {
                let error = java::to_string(&exception);
                admin.console.note_error(&error);
                format!("Error: {error}")
            }
        };
        let partition = if partition < 0 { MISSING.to_owned() } else { partition.to_string() };
        rows.push(row![topic, partition, status]);
    }

    // Rows are sorted as text, by the topic followed by the partition.
    rows.shared_sort_by_key(|row| row[..2].concat());
    let columns = [("TOPIC", Width::AtLeast(15)), ("PARTITION", Width::Fixed(10)), ("STATUS", Width::Fixed(15))];
    admin.console.println(format!("\n{}", spaced(&columns, &rows)));
}

fn offset_delete(
    admin: &mut Admin<'_>,
    group: &str,
    partitions: &BTreeSet<TopicPartition>,
) -> Step<PartitionResults<()>> {
    admin.call("deleteConsumerGroupOffsets", |attempt| {
        let topics = indexes_by_topic(partitions, |name, indexes| {
            let entries = indexes
                .into_iter()
                .map(|partition_index| OffsetDeleteRequestPartition { partition_index, ..Default::default() });
            OffsetDeleteRequestTopic { name, partitions: entries.collect(), ..Default::default() }
        });

        let coordinator = attempt.group_coordinator(group)?;
        let request = OffsetDeleteRequest { group_id: group.to_owned(), topics, ..Default::default() };
        let response: OffsetDeleteResponse = attempt.send(Some(&coordinator), request)?;
        check(response.error_code, None)?;

        let mut results = PartitionResults::new();
        for topic in &response.topics {
            for entry in &topic.partitions {
                let partition = TopicPartition { topic: topic.name.clone(), partition: entry.partition_index };
                results.insert(partition, result(entry.error_code, None));
            }
        }
        Ok(results)
    })
}
