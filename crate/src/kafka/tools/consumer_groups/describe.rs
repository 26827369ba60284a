//! `kafka-consumer-groups --describe`.

use super::calls::{self, Group, Member, Offsets};
use super::{GroupKind, MISSING, as_runtime_exception, print_error, selected_groups};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::basics::sorting::SharedSort;
use crate::kafka::client::topics::indexes_by_topic;
use crate::kafka::tools::admin::{Admin, LATEST, PartitionResults};
use crate::kafka::tools::console::{Console, Step, rethrow};
use crate::kafka::tools::java;
use crate::kafka::tools::options::Options;
use crate::kafka::tools::table::Width::{AtLeast, Fixed};
use crate::kafka::tools::table::{Column, join, row, table_of_shown_columns};
use crate::protocol::node::{ClusterNode, TopicPartition};

pub(crate) fn describe(options: &Options, admin: &mut Admin<'_>) -> Step<()> {
    let ids = selected_groups(GroupKind::Consumer, options, admin)?;
    let mut groups = BTreeMap::new();
    for (id, group) in
        rethrow(calls::describe_groups(admin, &ids), |exception| java::execution_exception(exception).into())?
    {
        groups.insert(id, group.map_err(java::execution_exception)?);
    }

    let verbose = options.has("verbose");
    if options.has("members") {
        for (id, group) in &groups {
            print_members(id, group, verbose, admin.console);
        }
    } else if options.has("state") {
        for (id, group) in &groups {
            print_state(id, group, verbose, admin.console);
        }
    } else {
        describe_offsets(&ids, &groups, verbose, admin)?;
    }
    Ok(())
}

/// Fetches the groups' committed offsets and their partitions' log end offsets, and prints a table for each group.
fn describe_offsets(
    ids: &[String],
    groups: &BTreeMap<String, Group>,
    verbose: bool,
    admin: &mut Admin<'_>,
) -> Step<()> {
    let mut committed = rethrow(calls::committed_offsets(admin, ids), as_runtime_exception)?;
    let assigned = groups
        .values()
        .flat_map(|group| &group.members)
        .flat_map(|member| &member.assignment);
    let partitions: BTreeSet<_> = assigned
        .chain(committed.values().flat_map(Offsets::keys))
        .cloned()
        .collect();
    let ends = rethrow(admin.list_offsets(&Vec::from_iter(partitions), LATEST), as_runtime_exception)?;

    for (id, group) in groups {
        print_offsets(id, group, &committed.remove(id).unwrap_or_default(), &ends, verbose, admin.console);
    }
    Ok(())
}

/// Prints a remark about any state but Stable.
fn report_state(id: &str, group: &Group, console: &mut Console) {
    match group.state.as_str() {
        "Dead" => print_error(console, &format!("Consumer group '{id}' does not exist.")),
        "Empty" => console.eprintln(format!("\nConsumer group '{id}' has no active members.")),
        "Stable" => {}
        _ => console.eprintln(format!("\nWarning: Consumer group '{id}' is rebalancing.")),
    }
}

fn exists(group: &Group) -> bool {
    group.state != "Dead"
}

/// The text of a table cell, which is a dash if there is no value.
pub(crate) fn cell(value: Option<impl ToString>) -> String {
    value.map_or_else(|| MISSING.to_owned(), |value| value.to_string())
}

fn print_offsets(
    id: &str,
    group: &Group,
    committed: &Offsets,
    ends: &PartitionResults<i64>,
    verbose: bool,
    console: &mut Console,
) {
    let row = |partition: &TopicPartition, member: Option<&Member>| {
        let offset = committed.get(partition).map(|committed| committed.offset);
        let end = ends.get(partition).and_then(|end| end.clone().ok());
        row![
            id,
            partition.topic,
            partition.partition,
            cell(committed.get(partition).and_then(|committed| committed.leader_epoch)),
            cell(offset),
            cell(end),
            cell(offset.zip(end).map(|(offset, end)| end.saturating_sub(offset))),
            cell(member.map(|member| &member.id)),
            cell(member.map(|member| &member.host)),
            cell(member.map(|member| &member.client_id)),
        ]
    };

    // The members with the most partitions come first, and the partitions that only have an offset come last.
    let mut members: Vec<&Member> = group.members.iter().collect();
    members.shared_sort_by_key(|member| std::cmp::Reverse(member.assignment.len()));
    let assigned: BTreeSet<_> = members.iter().flat_map(|member| &member.assignment).collect();
    let mut rows = Vec::new();
    for member in &members {
        rows.extend(member.assignment.iter().map(|partition| row(partition, Some(member))));
    }
    for partition in committed.keys().filter(|partition| !assigned.contains(partition)) {
        rows.push(row(partition, None));
    }

    let columns = [
        Column::new("GROUP", AtLeast(15)),
        Column::new("TOPIC", AtLeast(15)),
        Column::new("PARTITION", Fixed(10)),
        Column::new("LEADER-EPOCH", Fixed(15)).shown_if(verbose),
        Column::new("CURRENT-OFFSET", Fixed(15)),
        Column::new("LOG-END-OFFSET", Fixed(15)),
        Column::new("LAG", Fixed(15)),
        Column::new("CONSUMER-ID", AtLeast(15)),
        Column::new("HOST", AtLeast(15)),
        Column::new("CLIENT-ID", Fixed(0)),
    ];
    report_state(id, group, console);
    if exists(group) && !rows.is_empty() {
        console.println(table_of_shown_columns(&columns, rows));
    }
}

pub(crate) fn coordinator_text(ClusterNode { id, address, .. }: &ClusterNode) -> String {
    format!("{}:{}  ({id})", address.host, address.port)
}

pub(crate) fn assignment_text(partitions: &[TopicPartition]) -> Option<String> {
    let topics = indexes_by_topic(partitions, |topic, indexes| format!("{topic}:{}", join(indexes, ",")));
    (!topics.is_empty()).then(|| topics.join(";"))
}

fn print_members(id: &str, group: &Group, verbose: bool, console: &mut Console) {
    report_state(id, group, console);

    let any = |test: fn(&Member) -> bool| group.members.iter().any(test);
    // A migrating group has members of both the classic and the consumer protocol.
    let is_migrating = any(|member| member.upgraded == Some(true)) && any(|member| member.upgraded == Some(false));
    let columns = [
        Column::new("GROUP", AtLeast(15)),
        Column::new("CONSUMER-ID", AtLeast(15)),
        Column::new("GROUP-INSTANCE-ID", AtLeast(17)).shown_if(any(|member| !member.instance_id.is_empty())),
        Column::new("HOST", AtLeast(15)),
        Column::new("CLIENT-ID", AtLeast(15)),
        // Kafka prints a space after this column even if it is the last.
        Column::new("#PARTITIONS", Fixed(if verbose { 15 } else { 16 })),
        Column::new("CURRENT-EPOCH", Fixed(15)).shown_if(verbose),
        Column::new("CURRENT-ASSIGNMENT", AtLeast(20)).shown_if(verbose),
        Column::new("TARGET-EPOCH", Fixed(15)).shown_if(verbose),
        Column::new("TARGET-ASSIGNMENT", AtLeast(20)).shown_if(verbose),
        Column::new("UPGRADED", Fixed(0)).shown_if(verbose && is_migrating),
    ];

    let rows = group.members.iter().map(|member| {
        row![
            id,
            member.id,
            member.instance_id,
            member.host,
            member.client_id,
            member.assignment.len(),
            cell(member.epoch),
            cell(assignment_text(&member.assignment)),
            cell(group.target_epoch),
            cell(assignment_text(&member.target_assignment)),
            cell(member.upgraded),
        ]
    });
    console.println(table_of_shown_columns(&columns, rows.collect()));
}

fn print_state(id: &str, group: &Group, verbose: bool, console: &mut Console) {
    let columns = [
        Column::new("GROUP", AtLeast(15)),
        Column::new("COORDINATOR (ID)", AtLeast(25)),
        Column::new("ASSIGNMENT-STRATEGY", Fixed(20)),
        Column::new("STATE", Fixed(20)),
        Column::new("GROUP-EPOCH", Fixed(15)).shown_if(verbose),
        Column::new("TARGET-ASSIGNMENT-EPOCH", Fixed(25)).shown_if(verbose),
        Column::new("#MEMBERS", Fixed(0)),
    ];

    let coordinator = coordinator_text(&group.coordinator);
    let assignor = cell(Some(&group.assignor).filter(|assignor| !assignor.is_empty()));
    let row =
        row![id, coordinator, assignor, group.state, cell(group.epoch), cell(group.target_epoch), group.members.len()];
    report_state(id, group, console);
    if exists(group) {
        console.println(table_of_shown_columns(&columns, vec![row]));
    }
}
