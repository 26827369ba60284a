//! kafka-groups (GroupsCommand).

use super::admin::Admin;
use super::console::{Invocation, Step, Stop, rethrow};
use super::java::{self, java_hash_map_order};
use super::options::{BOOTSTRAP_SERVER, COMMAND_CONFIG, Flag, Usage};
use super::table::{Width, row, spaced};
use crate::protocol::wire::messages::list_groups::ListedGroup;

pub(crate) const USAGE: Usage = Usage {
    name: "groups",
    about: "List groups of every type.",
    subcommands: &[],
    flags: &[
        BOOTSTRAP_SERVER,
        Flag("list", "", "List the groups."),
        Flag("group-type", "TYPE", "Only classic, consumer, share or streams groups."),
        Flag("protocol", "NAME", "Only groups with this protocol type."),
        Flag("consumer", "", "Only consumer groups, of either type."),
        Flag("share", "", "Only share groups."),
        Flag("streams", "", "Only streams groups."),
        COMMAND_CONFIG,
    ],
    unsupported: &[],
};

const TYPES: [&str; 4] = ["Classic", "Consumer", "Share", "Streams"];
const COLUMN_WIDTH_MIN: usize = 20;

pub(crate) fn main(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let options = &invocation.options;
    if !options.has("list") {
        return Err("Command must include exactly one action: --list.".into());
    }

    let mut group_type = options.value("group-type").and_then(type_name);
    if options.has("group-type") && group_type.is_none() {
        return Err("--group-type must be a valid group type.".into());
    }

    for flag in ["consumer", "share", "streams"] {
        options.forbid_together(flag, &["group-type", "protocol", "consumer", "share", "streams"])?;
    }
    // `--share` and `--streams` are short for `--group-type`.
    group_type = group_type.or(options.given_among(&["share", "streams"]).pop().and_then(type_name));

    let groups = admin.list_groups();
    let groups = rethrow(groups, |exception| {
        admin
            .console
            .println(format!("Error while executing groups command : {}", exception.message));
        Stop::error(java::stack_trace(&exception))
    })?;

    let is_selected = |group: &ListedGroup| {
        let protocol = group.protocol_type.as_str();
        group_type.is_none_or(|wanted| type_name(&group.group_type) == Some(wanted))
            && options.value("protocol").is_none_or(|wanted| protocol == wanted)
            && (!options.has("consumer") || matches!(protocol, "consumer" | ""))
    };
    let rows: Vec<_> = java_hash_map_order(groups, |group| &group.group_id)
        .into_iter()
        .filter(is_selected)
        .map(|group| row![group.group_id, type_name(&group.group_type).unwrap_or_default(), group.protocol_type])
        .collect();

    let longest_cell = rows
        .iter()
        .flatten()
        .map(String::len)
        .fold(COLUMN_WIDTH_MIN, usize::max);
    let width = Width::Fixed(longest_cell);
    let table = spaced(&[("GROUP", width), ("TYPE", width), ("PROTOCOL", width)], &rows);
    // Kafka's tool ends every row but the header with a space.
    for (index, line) in table.lines().enumerate() {
        let is_header = index == 0;
        let ending = if is_header { "" } else { " " };
        admin.console.println(format!("{line}{ending}"));
    }
    Ok(())
}

fn type_name(given: &str) -> Option<&'static str> {
    TYPES.into_iter().find(|name| name.eq_ignore_ascii_case(given))
}
