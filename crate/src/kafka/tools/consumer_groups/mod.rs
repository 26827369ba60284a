//! kafka-consumer-groups (ConsumerGroupCommand), and the parts of it that kafka-share-groups uses too.

mod calls;
mod csv;
pub(crate) mod delete;
pub(crate) mod describe;
pub(crate) mod reset;

use super::admin::Admin;
use super::console::{Console, Invocation, Step, Stop, catch, rethrow};
use super::java::{self, java_hash_map_order};
use super::options::{BOOTSTRAP_SERVER, COMMAND_CONFIG, CSV, Flag, Options, Usage};
use super::table::{Width, join, row, spaced};
use crate::basics::ordered::BTreeSet;
use crate::protocol::node::{Exception, re2};
use crate::protocol::wire::messages::list_groups::ListedGroup;

pub(crate) const USAGE: Usage = Usage {
    name: "consumer-groups",
    about: "List, describe or delete consumer groups, or reset their offsets.",
    subcommands: &[],
    flags: &[
        BOOTSTRAP_SERVER,
        Flag("list", "", "List groups."),
        Flag("describe", "", "Show offsets and lag."),
        Flag("reset-offsets", "", "Change the offsets of a group without members."),
        Flag("delete", "", "Delete groups."),
        Flag("delete-offsets", "", "Delete a group's offsets for --topic."),
        Flag("validate-regex", "REGEX", "Check a subscription pattern."),
        Flag("group", "ID...", "The group."),
        Flag("all-groups", "", "All groups."),
        Flag("members", "", "With --describe: show the members."),
        Flag("offsets", "", "With --describe: show the offsets. The default."),
        Flag("state", "[STATES]", "Show the state. With --list, filter by it."),
        Flag("type", "[TYPES]", "With --list: show the type, or filter by it."),
        Flag("verbose", "", "With --describe: add epochs and assignments."),
        Flag("topic", "NAME[:0,1]...", "The partitions to reset or delete."),
        Flag("all-topics", "", "Reset every topic of the group."),
        Flag("to-earliest", "", "Reset to the log start."),
        Flag("to-latest", "", "Reset to the log end."),
        Flag("to-current", "", "Reset to the committed offset."),
        Flag("to-offset", "N", "Reset to this offset."),
        Flag("shift-by", "N", "Add this to the committed offset."),
        Flag("to-datetime", "TIME", "Reset to YYYY-MM-DDThh:mm:ss.sss."),
        Flag("by-duration", "PnDTnHnMnS", "Reset to this long ago."),
        Flag("from-file", CSV, "Reset to the offsets that --export printed."),
        Flag("dry-run", "", "Only show the new offsets. The default."),
        Flag("execute", "", "Commit the new offsets."),
        Flag("export", "", "Print the new offsets as CSV."),
        Flag("timeout", "MS", "The timeout of each call. Default: 30000."),
        COMMAND_CONFIG,
    ],
    unsupported: &[],
};

const ACTIONS: [&str; 6] = ["list", "describe", "delete", "reset-offsets", "delete-offsets", "validate-regex"];
const STATES: [&str; 7] =
    ["Dead", "CompletingRebalance", "Empty", "Stable", "Assigning", "Reconciling", "PreparingRebalance"];
const TYPES: [&str; 2] = ["Consumer", "Classic"];
/// What a table shows in place of a value that does not exist.
const MISSING: &str = "-";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum GroupKind {
    Consumer,
    Share,
}

impl GroupKind {
    /// The protocol type, and the word in messages.
    fn name(self) -> &'static str {
        match self {
            GroupKind::Consumer => "consumer",
            GroupKind::Share => "share",
        }
    }

    pub(crate) fn list(self, admin: &mut Admin<'_>) -> Step<Vec<ListedGroup>> {
        let mut groups = rethrow(admin.list_groups(), as_runtime_exception)?;
        // A consumer group that only stores offsets has no protocol type.
        groups.retain(|group| {
            group.protocol_type == self.name() || (group.protocol_type.is_empty() && self == GroupKind::Consumer)
        });
        Ok(java_hash_map_order(groups, |group| &group.group_id))
    }
}

pub(crate) fn main(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let options = &invocation.options;
    admin.timeout_ms = Some(options.number("timeout")?.unwrap_or(30_000));

    let result = match validate(options)? {
        "list" => list(options, admin),
        "describe" => describe::describe(options, admin),
        "delete" => selected_groups(GroupKind::Consumer, options, admin)
            .and_then(|ids| delete::delete_groups(GroupKind::Consumer, &ids, Vec::new(), admin)),
        "reset-offsets" => reset::reset(invocation, admin),
        "delete-offsets" => delete::delete_offsets(options, admin),
        _ => {
            let regex = options.required("validate-regex")?;
            let verdict = re2::compile(regex).map_or_else(|error| format!("invalid: {error}"), |_| "valid".to_owned());
            admin
                .console
                .println(format!("The regular expression `{regex}` is {verdict}."));
            Ok(())
        }
    };
    report_failure(GroupKind::Consumer, result, admin.console)
}

/// Prints an exception, and succeeds. Kafka's tools exit with 0 after one.
pub(crate) fn report_failure(kind: GroupKind, result: Step<()>, console: &mut Console) -> Step<()> {
    if let Err(exception) = catch(result)? {
        print_error(console, &format!("Executing {} group command failed due to {}", kind.name(), exception.message));
        console.eprintln(java::stack_trace(&exception));
    }
    Ok(())
}

/// Checks the flags, and returns the action.
fn validate(options: &Options) -> Step<&'static str> {
    if !options.has("validate-regex") {
        options.required("bootstrap-server")?;
    }
    let [action] = options.given_among(&ACTIONS)[..] else {
        return Err(format!("Command must include exactly one action: --{}", ACTIONS.join(", --")).into());
    };

    if matches!(action, "describe" | "delete" | "reset-offsets") && !options.has("group") && !options.has("all-groups")
    {
        return Err(format!("Option [{action}] takes one of these options: [group], [all-groups]").into());
    }
    if action == "delete" && options.has("topic") {
        return Err("The consumer does not support topic-specific offset deletion from a consumer group.".into());
    }
    check_flags(action, options)?;
    Ok(action)
}

/// Fails on flags that conflict, or that belong to another action.
pub(crate) fn check_flags(action: &str, options: &Options) -> Step<()> {
    match action {
        "describe" if options.given_among(&["members", "offsets", "state"]).len() > 1 => {
            return Err("Option [describe] takes at most one of these options: [members], [offsets], [state]".into());
        }
        "describe" if options.value("state").is_some() => {
            return Err("Option [describe] does not take a value for [state]".into());
        }
        "delete-offsets" if options.values("group").len() != 1 || !options.has("topic") => {
            return Err("Option [delete-offsets] takes the following options: [group], [topic]".into());
        }
        _ => {}
    }

    // Flags, and the only actions that take them.
    let only_with: [(&[&str], &[&str]); 7] = [
        (&["group"], &["describe", "delete", "reset-offsets", "delete-offsets"]),
        (&["topic"], &["reset-offsets", "delete-offsets"]),
        (&["members", "offsets", "verbose"], &["describe"]),
        (&["state"], &["describe", "list"]),
        (&["type"], &["list"]),
        (&["all-topics", "dry-run", "export"], &["reset-offsets"]),
        (&reset::SCENARIOS, &["reset-offsets"]),
    ];
    for (flags, _) in only_with.iter().filter(|(_, actions)| !actions.contains(&action)) {
        for flag in *flags {
            options.forbid_together(flag, &[action])?;
        }
    }

    options.forbid_together("group", &["all-groups"])?;
    Ok(())
}

pub(crate) fn print_error(console: &mut Console, message: &str) {
    console.note_error(message);
    console.println(format!("\nError: {message}"));
}

/// Wraps an admin call's exception as Kafka's tool does when it rethrows it as a `RuntimeException`.
pub(crate) fn as_runtime_exception(exception: Exception) -> Stop {
    Stop::Throw(java::wrap("RuntimeException", java::execution_exception(exception)))
}

/// The groups that `--group` or `--all-groups` selects.
pub(crate) fn selected_groups(kind: GroupKind, options: &Options, admin: &mut Admin<'_>) -> Step<Vec<String>> {
    if options.has("all-groups") {
        return Ok(kind.list(admin)?.into_iter().map(|group| group.group_id).collect());
    }
    let groups: BTreeSet<&str> = options.values("group").into_iter().collect();
    Ok(groups.into_iter().map(str::to_owned).collect())
}

/// Kafka's spelling of a state or type.
fn canonical(known: &[&'static str], name: &str) -> Option<&'static str> {
    known
        .iter()
        .copied()
        .find(|known| known.eq_ignore_ascii_case(name.trim()))
}

/// The states or types that a flag lists, as in `--state stable,empty`. `label` is their name in the error message.
pub(crate) fn name_filter(
    options: &Options,
    flag: &str,
    known: &[&'static str],
    label: &str,
) -> Result<Vec<&'static str>, String> {
    let list = options.value(flag).unwrap_or_default();
    let names: Option<Vec<_>> = list
        .split_terminator(',')
        .map(|name| canonical(known, name))
        .collect();
    names.ok_or_else(|| format!("Invalid {label} list '{list}'. Valid {flag}s are: {}", join(known, ", ")))
}

fn list(options: &Options, admin: &mut Admin<'_>) -> Step<()> {
    let states = name_filter(options, "state", &STATES, "state")?;
    let types = name_filter(options, "type", &TYPES, "types")?;

    let mut rows = Vec::new();
    for group in GroupKind::Consumer.list(admin)? {
        let state = canonical(&STATES, &group.group_state).unwrap_or("Unknown");
        let group_type = canonical(&TYPES, &group.group_type).unwrap_or("Unknown");
        let is_selected =
            (states.is_empty() || states.contains(&state)) && (types.is_empty() || types.contains(&group_type));
        if !is_selected {
            continue;
        }

        let mut row = row![group.group_id];
        if options.has("type") {
            row.push(group_type.to_owned());
        }
        if options.has("state") {
            row.push(state.to_owned());
        }
        rows.push(row);
    }

    // The first column is 10 characters wider than the longest id, and at least 25 wide. Java counts in UTF-16.
    let longest_id = rows
        .iter()
        .map(|row| row[0].encode_utf16().count())
        .fold(15, usize::max);
    let mut columns = vec![("GROUP", Width::Fixed(longest_id + 10))];
    if options.has("type") {
        columns.push(("TYPE", Width::Fixed(20)));
    }
    if options.has("state") {
        columns.push(("STATE", Width::Fixed(20)));
    }

    // Without `--type` and `--state`, the output is only the ids, without a header.
    if columns.len() > 1 {
        admin.console.println(spaced(&columns, &rows));
    } else {
        for row in &rows {
            admin.console.println(&row[0]);
        }
    }
    Ok(())
}
