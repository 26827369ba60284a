//! kafka-share-groups (ShareGroupCommand). What it has in common with kafka-consumer-groups is in that module.

mod calls;
mod describe;
mod offsets;

use super::admin::Admin;
use super::console::{Invocation, Step};
use super::consumer_groups::{self, GroupKind, delete, name_filter, reset, selected_groups};
use super::options::{BOOTSTRAP_SERVER, COMMAND_CONFIG, Flag, Options, Usage};
use super::table::{Width, row, spaced};
use crate::protocol::node::Exception;

pub(crate) const USAGE: Usage = Usage {
    name: "share-groups",
    about: "List, describe or delete share groups, or reset their offsets.",
    subcommands: &[],
    flags: &[
        BOOTSTRAP_SERVER,
        Flag("list", "", "List groups."),
        Flag("describe", "", "Show start offsets and lag."),
        Flag("reset-offsets", "", "Change the start offsets of a group without members."),
        Flag("delete", "", "Delete groups."),
        Flag("delete-offsets", "", "Delete a group's offsets for --topic."),
        Flag("group", "ID...", "The group."),
        Flag("all-groups", "", "All groups."),
        Flag("members", "", "With --describe: show the members."),
        Flag("offsets", "", "With --describe: show the offsets. The default."),
        Flag("state", "[STATES]", "Show the state. With --list, filter by it."),
        Flag("verbose", "", "With --describe: add epochs."),
        Flag("topic", "NAME[:0,1]...", "The partitions to reset, or the topics to delete offsets of."),
        Flag("all-topics", "", "Reset every topic of the group."),
        Flag("to-earliest", "", "Reset to the log start."),
        Flag("to-latest", "", "Reset to the log end."),
        Flag("to-datetime", "TIME", "Reset to YYYY-MM-DDThh:mm:ss.sss."),
        Flag("dry-run", "", "Only show the new offsets."),
        Flag("execute", "", "Store the new offsets."),
        Flag("timeout", "MS", "The timeout of each call. Default: 30000."),
        COMMAND_CONFIG,
    ],
    unsupported: &[],
};

const ACTIONS: [&str; 5] = ["list", "describe", "delete", "reset-offsets", "delete-offsets"];
const SCENARIOS: [&str; 3] = ["to-datetime", "to-earliest", "to-latest"];
const STATES: [&str; 3] = ["Dead", "Empty", "Stable"];

pub(crate) fn main(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let options = &invocation.options;
    admin.timeout_ms = Some(options.number("timeout")?.unwrap_or(30_000));

    let result = match validate(options)? {
        "list" => list(options, admin),
        "describe" => describe::describe(options, admin),
        "delete" => delete_groups(options, admin),
        "reset-offsets" => offsets::reset(options, validate_reset(options)?, admin),
        _ => offsets::delete(options, admin),
    };
    consumer_groups::report_failure(GroupKind::Share, result, admin.console)
}

/// Checks the flags, and returns the action.
fn validate(options: &Options) -> Step<&'static str> {
    options.required("bootstrap-server")?;
    let [action] = options.given_among(&ACTIONS)[..] else {
        return Err(format!("Command must include exactly one action: --{}.", ACTIONS.join(", --")).into());
    };

    let problem = match (action, options.given_among(&["group", "all-groups"]).len()) {
        ("describe", 0) => "takes one of these options: [all-groups], [group]",
        ("delete", 0) => "takes the options [group] or [all-groups]",
        ("delete", 2) => "takes either [group] or [all-groups], not both.",
        ("delete", _) if options.has("topic") => "does not take the option: [topic]",
        _ => return consumer_groups::check_flags(action, options).map(|()| action),
    };
    Err(format!("Option [{action}] {problem}").into())
}

/// Checks the flags of `--reset-offsets`, and returns the scenario.
fn validate_reset(options: &Options) -> Result<&'static str, String> {
    options
        .forbid_together("execute", &["dry-run"])
        .map_err(|_| reset::BOTH_MODES)?;

    let lacks = |flags: &[&str]| options.given_among(flags).is_empty();
    let takes = |needed: &str| format!("Option [reset-offsets] takes {needed}");
    if lacks(&["execute", "dry-run"]) {
        return Err(takes("the option: [execute] or [dry-run]"));
    }
    if lacks(&["group"]) {
        return Err(takes("the option: [group]"));
    }
    if options.values("group").len() > 1 {
        return Err(takes("only one [group]"));
    }
    if lacks(&["all-topics", "topic"]) {
        return Err(takes("one of these options: [all-topics], [topic]"));
    }

    let Some(&scenario) = options.given_among(&SCENARIOS).first() else {
        return Err(takes("one of these options: [to-datetime], [to-earliest], [to-latest]"));
    };
    options.forbid_together(scenario, &SCENARIOS)?;
    Ok(scenario)
}

fn list(options: &Options, admin: &mut Admin<'_>) -> Step<()> {
    let states = name_filter(options, "state", &STATES, "state")?;
    let mut groups = GroupKind::Share.list(admin)?;
    groups.retain(|group| states.is_empty() || states.contains(&group.group_state.as_str()));

    if options.has("state") {
        let rows: Vec<_> = groups
            .iter()
            .map(|group| row![group.group_id, group.group_state])
            .collect();
        admin
            .console
            .println(spaced(&[("GROUP", Width::AtLeast(15)), ("STATE", Width::Fixed(0))], &rows));
    } else {
        for group in &groups {
            admin.console.println(&group.group_id);
        }
    }
    Ok(())
}

/// Deletes the selected groups that are empty share groups. The DeleteGroups request would delete a group of any type,
/// so the tool refuses the others itself.
fn delete_groups(options: &Options, admin: &mut Admin<'_>) -> Step<()> {
    let selected = selected_groups(GroupKind::Share, options, admin)?;
    let groups = GroupKind::Share.list(admin)?;

    let mut ids = Vec::new();
    let mut refused = Vec::new();
    for id in selected {
        match groups.iter().find(|group| group.group_id == id) {
            Some(group) if group.group_state == "Empty" => ids.push(id),
            Some(_) => {
                let refusal = Exception::new("GroupNotEmptyException", format!("Share group '{id}' is not EMPTY."));
                refused.push((id, Some(refusal)));
            }
            None => {
                let refusal = Exception::new("IllegalArgumentException", format!("Group '{id}' is not a share group."));
                refused.push((id, Some(refusal)));
            }
        }
    }

    delete::delete_groups(GroupKind::Share, &ids, refused, admin)
}
