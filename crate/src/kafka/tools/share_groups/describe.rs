//! `kafka-share-groups --describe`.

use super::calls;
use crate::basics::ordered::BTreeSet;
use crate::kafka::client::admin::assigned_partitions;
use crate::kafka::client::admin::share::ShareOffset;
use crate::kafka::tools::admin::Admin;
use crate::kafka::tools::console::{Step, rethrow};
use crate::kafka::tools::consumer_groups::describe::{assignment_text, cell, coordinator_text};
use crate::kafka::tools::consumer_groups::{GroupKind, as_runtime_exception, selected_groups};
use crate::kafka::tools::java;
use crate::kafka::tools::options::Options;
use crate::kafka::tools::table::Width::{AtLeast, Fixed};
use crate::kafka::tools::table::{Column, row, table_of_shown_columns};
use crate::protocol::node::ClusterNode;
use crate::protocol::wire::messages::share::describe::DescribedGroup;

pub(crate) fn describe(options: &Options, admin: &mut Admin<'_>) -> Step<()> {
    let mut groups = Vec::new();
    for id in BTreeSet::from_iter(selected_groups(GroupKind::Share, options, admin)?) {
        groups
            .push(rethrow(calls::describe_group(admin, &id), |exception| java::execution_exception(exception).into())?);
    }

    let verbose = options.has("verbose");
    for (coordinator, group) in groups {
        let id = &group.group_id;
        if !options.has("members") && !options.has("state") {
            let offsets = rethrow(calls::list_offsets(admin, id), as_runtime_exception)?;
            admin.console.println(offsets_table(id, &offsets, verbose));
            continue;
        }

        if group.group_state == "Empty" {
            admin
                .console
                .eprintln(format!("\nShare group '{id}' has no active members."));
        }
        if options.has("state") {
            admin.console.println(state_table(&coordinator, &group, verbose));
        } else if !group.members.is_empty() {
            admin.console.println(members_table(group, verbose));
        }
    }
    Ok(())
}

fn offsets_table(id: &str, offsets: &[ShareOffset], verbose: bool) -> String {
    if offsets.is_empty() {
        return format!("\nShare group '{id}' has no offset information.");
    }

    let columns = [
        Column::new("GROUP", AtLeast(15)),
        Column::new("TOPIC", AtLeast(15)),
        Column::new("PARTITION", Fixed(10)),
        Column::new("LEADER-EPOCH", Fixed(13)).shown_if(verbose),
        Column::new("START-OFFSET", Fixed(13)),
        Column::new("LAG", Fixed(0)),
    ];

    let rows = offsets
        .iter()
        .map(|&ShareOffset { ref partition, start_offset, leader_epoch, lag }| {
            // A negative value is unknown. Without a start offset, the other columns are unknown too.
            let known = |value: i64| cell((start_offset >= 0 && value >= 0).then_some(value));
            row![id, partition.topic, partition.partition, known(leader_epoch.into()), known(start_offset), known(lag)]
        });
    table_of_shown_columns(&columns, rows.collect())
}

fn state_table(coordinator: &ClusterNode, group: &DescribedGroup, verbose: bool) -> String {
    let columns = [
        Column::new("GROUP", AtLeast(15)),
        Column::new("COORDINATOR (ID)", AtLeast(25)),
        Column::new("STATE", Fixed(15)),
        Column::new("GROUP-EPOCH", Fixed(12)).shown_if(verbose),
        Column::new("ASSIGNMENT-EPOCH", Fixed(17)).shown_if(verbose),
        Column::new("#MEMBERS", Fixed(0)),
    ];

    let DescribedGroup { group_id, group_state, group_epoch, assignment_epoch, members, .. } = group;
    let row = row![group_id, coordinator_text(coordinator), group_state, group_epoch, assignment_epoch, members.len()];
    table_of_shown_columns(&columns, vec![row])
}

fn members_table(group: DescribedGroup, verbose: bool) -> String {
    let columns = [
        Column::new("GROUP", AtLeast(15)),
        Column::new("CONSUMER-ID", AtLeast(15)),
        Column::new("HOST", AtLeast(15)),
        Column::new("CLIENT-ID", AtLeast(15)),
        Column::new("#PARTITIONS", Fixed(12)),
        Column::new("MEMBER-EPOCH", Fixed(13)).shown_if(verbose),
        Column::new("ASSIGNMENT", Fixed(0)),
    ];

    let mut rows: Vec<Vec<String>> = Vec::new();
    for member in group.members {
        let partitions = assigned_partitions(member.assignment);
        let row = row![
            group.group_id,
            member.member_id,
            member.client_host,
            member.client_id,
            partitions.len(),
            member.member_epoch,
            assignment_text(&partitions).unwrap_or_default(),
        ];
        // Keep the rows sorted.
        rows.insert(rows.partition_point(|other| *other < row), row);
    }
    table_of_shown_columns(&columns, rows)
}
