//! Admin calls about share groups.

use crate::kafka::client::admin::share::{self, ShareOffset};
use crate::kafka::client::topics::{by_topic, display_all};
use crate::kafka::tools::admin::{Admin, check};
use crate::kafka::tools::console::Step;
use crate::kafka::tools::consumer_groups::reset::Plan;
use crate::protocol::node::{ClusterNode, TopicPartition};
use crate::protocol::wire::messages::share::describe::DescribedGroup;
use crate::protocol::wire::messages::share::offsets::{
    AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsRequestPartition, AlterShareGroupOffsetsRequestTopic,
    AlterShareGroupOffsetsResponse, DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsRequestTopic,
    DeleteShareGroupOffsetsResponse, DeleteShareGroupOffsetsResponseTopic,
};

/// Describes a group, and returns it with its coordinator.
pub(crate) fn describe_group(admin: &mut Admin<'_>, group: &str) -> Step<(ClusterNode, DescribedGroup)> {
    admin.call("describeShareGroups", |attempt| {
        let coordinator = attempt.group_coordinator(group)?;
        share::describe(attempt, &coordinator, group).map(|described| (coordinator, described))
    })
}

pub(crate) fn list_offsets(admin: &mut Admin<'_>, group: &str) -> Step<Vec<ShareOffset>> {
    admin.call("describeShareGroupOffsets", |attempt| {
        let coordinator = attempt.group_coordinator(group)?;
        share::list_offsets(attempt, &coordinator, group)
    })
}

pub(crate) fn alter_offsets(admin: &mut Admin<'_>, group: &str, plan: &Plan) -> Step<()> {
    let entries = plan.iter().map(|(partition, &start_offset)| {
        let partition_index = partition.partition;
        (partition, AlterShareGroupOffsetsRequestPartition { partition_index, start_offset, ..Default::default() })
    });
    let topics = by_topic(entries, |topic_name, partitions| AlterShareGroupOffsetsRequestTopic {
        topic_name,
        partitions,
        ..Default::default()
    });
    let request = AlterShareGroupOffsetsRequest { group_id: group.to_owned(), topics, ..Default::default() };

    admin.call("alterShareGroupOffsets", |attempt| {
        let coordinator = attempt.group_coordinator(group)?;
        let response: AlterShareGroupOffsetsResponse = attempt.send(Some(&coordinator), request.clone())?;

        // An error of the whole request fails every partition.
        let mut error_code = response.error_code;
        let mut failed: Vec<_> = if error_code == 0 { Vec::new() } else { plan.keys().cloned().collect() };
        for topic in &response.responses {
            for entry in topic.partitions.iter().filter(|entry| entry.error_code != 0) {
                error_code = entry.error_code;
                failed.push(TopicPartition { topic: topic.topic_name.clone(), partition: entry.partition_index });
            }
        }

        let message = format!("Failed altering group offsets for the following partitions: {}", display_all(&failed));
        check(error_code, Some(&message))
    })
}

pub(crate) fn delete_offsets(
    admin: &mut Admin<'_>,
    group: &str,
    topics: &[&str],
) -> Step<Vec<DeleteShareGroupOffsetsResponseTopic>> {
    let topic =
        |&name: &&str| DeleteShareGroupOffsetsRequestTopic { topic_name: name.to_owned(), ..Default::default() };
    let topics = topics.iter().map(topic).collect();
    let request = DeleteShareGroupOffsetsRequest { group_id: group.to_owned(), topics, ..Default::default() };

    admin.call("deleteShareGroupOffsets", |attempt| {
        let coordinator = attempt.group_coordinator(group)?;
        let response: DeleteShareGroupOffsetsResponse = attempt.send(Some(&coordinator), request.clone())?;
        check(response.error_code, response.error_message.as_deref())?;
        Ok(response.responses)
    })
}
