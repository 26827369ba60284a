//! `kafka-consumer-groups --reset-offsets` (OffsetsUtils).
//!
//! The *scope* is the partitions to reset, and the *scenario* is the flag that says where to, such as `--to-earliest`.
//! From those the tool makes a *plan* for each inactive group, which has the new offset of each partition. It prints
//! the plans, and commits them only with `--execute`.

use super::{GroupKind, as_runtime_exception, calls, csv, print_error, selected_groups};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::client::config::consumer::duration_ms;
use crate::kafka::client::topics::display;
use crate::kafka::tools::admin::{Admin, EARLIEST, LATEST};
use crate::kafka::tools::console::{Invocation, Step, Stop, rethrow};
use crate::kafka::tools::datetime;
use crate::kafka::tools::java::java_hash_map_order;
use crate::kafka::tools::options::Options;
use crate::kafka::tools::table::{Width, join, row, spaced};
use crate::protocol::node::{Exception, TopicPartition};

/// The flags that say where the offsets are reset to. Kafka calls each a scenario.
pub(crate) const SCENARIOS: [&str; 8] =
    ["to-offset", "to-datetime", "by-duration", "to-earliest", "to-latest", "to-current", "shift-by", "from-file"];
pub(crate) const BOTH_MODES: &str = "Option [reset-offsets] only accepts one of [execute] and [dry-run]";

const NO_LEADER: i32 = -1;
/// The result of ListOffsets if no record has the timestamp or a later one.
const NO_OFFSET: i64 = -1;

/// The new offset of each partition.
pub(crate) type Plan = BTreeMap<TopicPartition, i64>;

pub(crate) fn reset(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let options = &invocation.options;
    let scenario = validate(options, admin)?;
    let ids = selected_groups(GroupKind::Consumer, options, admin)?;
    let groups = rethrow(calls::describe_groups(admin, &ids), as_runtime_exception)?;

    let mut rows = Vec::new();
    for (id, group) in java_hash_map_order(groups, |(id, _)| id) {
        let state = match group {
            Ok(group) => group.state,
            // A group that does not exist yet can be given offsets, like one in the state Dead.
            Err(exception) if exception.class == "GroupIdNotFoundException" => "Dead".to_owned(),
            Err(exception) => return Err(as_runtime_exception(exception)),
        };
        let is_inactive = state == "Empty" || state == "Dead";
        if !is_inactive {
            let message = format!(
                "Assignments can only be reset if the group '{id}' is inactive, but the current state is {state}."
            );
            print_error(admin.console, &message);
            continue;
        }

        let plan = plan_for_group(invocation, scenario, &id, admin)?;
        if options.has("execute") && !plan.is_empty() {
            calls::alter_offsets(admin, &id, &plan)?;
        }
        rows.extend(plan_rows(&id, plan));
    }

    // If there is no group at all, the CSV form prints an empty line, in place of a table with only its headings.
    if options.has("export") || ids.is_empty() {
        // The CSV leaves out the group, which is the first column, if the command names only one.
        let first_column = if names_one_group(options) { 1 } else { 0 };
        admin
            .console
            .println(join(rows.iter().map(|row| csv::line(&row[first_column..])), ""));
    } else {
        admin.console.println(plan_table(&rows));
    }
    Ok(())
}

/// Whether the command names exactly one group. A CSV file then has no column for the group.
fn names_one_group(options: &Options) -> bool {
    options.values("group").len() == 1
}

pub(crate) fn plan_rows(group: &str, plan: Plan) -> Vec<Vec<String>> {
    let plan = java_hash_map_order(plan, |(partition, _)| partition);
    plan.iter()
        .map(|(partition, offset)| row![group, partition.topic, partition.partition, offset])
        .collect()
}

pub(crate) fn plan_table(rows: &[Vec<String>]) -> String {
    let columns = [
        ("GROUP", Width::AtLeast(15)),
        ("TOPIC", Width::AtLeast(15)),
        ("PARTITION", Width::Fixed(10)),
        ("NEW-OFFSET", Width::Fixed(0)),
    ];
    format!("\n{}", spaced(&columns, rows))
}

/// Checks the flags, and returns the scenario.
fn validate(options: &Options, admin: &mut Admin<'_>) -> Step<&'static str> {
    match options.given_among(&["execute", "dry-run"]).len() {
        0 => admin.console.eprintln(
            "WARN: No action will be performed as the --execute option is missing. In version 5.0, this command will \
             require either --dry-run or --execute to be specified. You should add the --dry-run option explicitly if \
             you are scripting this command and want to keep the current default behavior without prompting.",
        ),
        1 => {}
        _ => return Err(BOTH_MODES.into()),
    }

    let Some(&scenario) = options.given_among(&SCENARIOS).first() else {
        return Err(format!(
            "Option '[reset-offsets]' requires one of the following scenarios: [[{}]]",
            SCENARIOS.join("], [")
        )
        .into());
    };

    options.forbid_together(scenario, &SCENARIOS)?;
    if options.given_among(&["all-topics", "topic", "from-file"]).is_empty() {
        return Err("One of the reset scopes should be defined: --all-topics, --topic.".into());
    }
    Ok(scenario)
}

/// Computes one group's new offsets.
fn plan_for_group(invocation: &Invocation, scenario: &str, group: &str, admin: &mut Admin<'_>) -> Step<Plan> {
    let options = &invocation.options;
    if scenario == "from-file" {
        let text = invocation.text_file("from-file")?;
        let plan = csv::plan(text, group, names_one_group(options)).map_err(Stop::Error)?;
        if plan.is_empty() {
            print_error(admin.console, &format!("No reset plan for group {group} found"));
        }
        return clamp_to_log(plan, admin);
    }

    let committed = rethrow(calls::committed_offsets(admin, &[group.to_owned()]), as_runtime_exception)?
        .remove(group)
        .unwrap_or_default();
    // `--all-topics` means the partitions for which the group has committed offsets.
    let partitions = if options.has("all-topics") {
        let no_topic_arguments = [];
        scope(committed.keys().cloned().collect(), &no_topic_arguments, admin)?
    } else {
        scope(BTreeSet::new(), &options.values("topic"), admin)?
    };

    match scenario {
        "to-current" => {
            // A partition without a committed offset is reset to its log end.
            let mut plan = list_offsets(&partitions, LATEST, admin)?;
            for (partition, offset) in &mut plan {
                if let Some(current) = committed.get(partition) {
                    *offset = current.offset;
                }
            }
            Ok(plan)
        }
        "to-offset" => {
            let offset: i64 = options.required_number(scenario)?;
            clamp_to_log(partitions.into_iter().map(|partition| (partition, offset)).collect(), admin)
        }
        "shift-by" => {
            let shift = options.required_number(scenario)?;
            let mut plan = Plan::new();
            for partition in partitions {
                let Some(current) = committed.get(&partition) else {
                    let name = display(&partition);
                    return Err(format!(
                        "Cannot shift offset for partition {name} since there is no current committed offset"
                    )
                    .into());
                };
                plan.insert(partition, current.offset.saturating_add(shift));
            }
            clamp_to_log(plan, admin)
        }
        _ => plan_from_log(options, scenario, &partitions, admin),
    }
}

/// The plan of a scenario that names an end of the log or a time.
pub(crate) fn plan_from_log(
    options: &Options,
    scenario: &str,
    partitions: &[TopicPartition],
    admin: &mut Admin<'_>,
) -> Step<Plan> {
    match scenario {
        "to-earliest" => list_offsets(partitions, EARLIEST, admin),
        "to-latest" => list_offsets(partitions, LATEST, admin),
        _ => {
            let timestamp = timestamp(options, scenario, admin)?;
            // A negative timestamp would be taken for a special value such as `LATEST`.
            offsets_at_time(partitions, timestamp.max(0), admin)
        }
    }
}

/// The time that `--to-datetime` or `--by-duration` names.
fn timestamp(options: &Options, scenario: &str, admin: &mut Admin<'_>) -> Step<i64> {
    let text = options.required(scenario)?;
    let invalid = |format: &str| {
        Stop::from(format!("Cannot parse argument '{text}' of option {scenario}. The format is {format}."))
    };
    if scenario == "to-datetime" {
        return datetime::parse(text).ok_or_else(|| invalid("YYYY-MM-DDThh:mm:ss.sss"));
    }

    let now = admin.wall_ms()?;
    let ago = duration_ms(text).ok_or_else(|| invalid("PnDTnHnMnS"))?;
    Ok(now.saturating_sub(ago))
}

/// The partitions of `--topic NAME:0,1`, or `None` for `--topic NAME`.
pub(crate) fn listed_partitions(argument: &str) -> Result<Option<Vec<TopicPartition>>, String> {
    let Some((topic, list)) = argument.split_once(':') else { return Ok(None) };
    let partitions = list.split(',').map(|index| match index.parse() {
        Ok(partition) => Ok(TopicPartition { topic: topic.to_owned(), partition }),
        Err(_) => Err(format!("Invalid partition '{index}' specified in topic arg '{argument}''")),
    });
    partitions.collect::<Result<_, _>>().map(Some)
}

/// Adds the partitions of the `--topic` arguments to `partitions`. Fails unless all exist and have a leader.
pub(crate) fn scope(
    mut partitions: BTreeSet<TopicPartition>,
    arguments: &[&str],
    admin: &mut Admin<'_>,
) -> Step<Vec<TopicPartition>> {
    let mut whole_topics = Vec::new();
    for &argument in arguments {
        match listed_partitions(argument)? {
            Some(listed) => partitions.extend(listed),
            None => whole_topics.push(argument),
        }
    }

    let names: Vec<&str> = partitions
        .iter()
        .map(|partition| &*partition.topic)
        .chain(whole_topics.iter().copied())
        .collect();
    let mut leaders = BTreeMap::new();
    for topic in admin.describe_topics(&names)? {
        let leader_ids = topic.partitions.iter().map(|partition| partition.leader_id);
        leaders.extend(topic.topic_partitions().zip(leader_ids));
        if whole_topics.contains(&&*topic.name) {
            partitions.extend(topic.topic_partitions());
        }
    }

    let missing = partitions.iter().filter(|partition| !leaders.contains_key(partition));
    reject_partitions(missing.collect(), "UnknownTopicOrPartitionException", "do not exist")?;
    let leaderless = partitions
        .iter()
        .filter(|partition| leaders.get(partition) == Some(&NO_LEADER));
    reject_partitions(leaderless.collect(), "LeaderNotAvailableException", "have no leader")?;
    Ok(partitions.into_iter().collect())
}

/// Fails with an exception of this class that lists the partitions, unless there are none.
fn reject_partitions(partitions: Vec<&TopicPartition>, class: &'static str, problem: &str) -> Step<()> {
    if partitions.is_empty() {
        return Ok(());
    }
    let names = join(partitions.into_iter().map(display), ",");
    Err(Exception::new(class, format!("The partitions \"{names}\" {problem}")).into())
}

/// Each partition's offset for a timestamp, which may also be `EARLIEST` or `LATEST`.
fn list_offsets(partitions: &[TopicPartition], timestamp: i64, admin: &mut Admin<'_>) -> Step<Plan> {
    let results = rethrow(admin.list_offsets(partitions, timestamp), as_runtime_exception)?;
    results
        .into_iter()
        .map(|(partition, offset)| Ok((partition, offset.map_err(as_runtime_exception)?)))
        .collect()
}

/// The offset of each partition's first record from `timestamp` on, or else its log end offset.
fn offsets_at_time(partitions: &[TopicPartition], timestamp: i64, admin: &mut Admin<'_>) -> Step<Plan> {
    let mut plan = list_offsets(partitions, timestamp, admin)?;
    let without_record = partitions
        .iter()
        .filter(|partition| plan.get(partition) == Some(&NO_OFFSET));
    let without_record = java_hash_map_order(without_record.cloned(), |partition| partition);

    for TopicPartition { topic, partition } in &without_record {
        admin.console.println(format!(
            "\nWarn: Partition {partition} from topic {topic} is empty. Falling back to latest known offset."
        ));
    }
    plan.extend(list_offsets(&without_record, LATEST, admin)?);
    Ok(plan)
}

/// Moves offsets that lie outside the log to its nearest end.
fn clamp_to_log(mut plan: Plan, admin: &mut Admin<'_>) -> Step<Plan> {
    let partitions: Vec<_> = plan.keys().cloned().collect();
    let starts = list_offsets(&partitions, EARLIEST, admin)?;
    let ends = list_offsets(&partitions, LATEST, admin)?;

    for (partition, offset) in &mut plan {
        let start = starts[partition];
        let end = ends[partition];
        let (limit, comparison) = if *offset > end {
            (end, "higher than latest")
        } else if *offset < start {
            (start, "lower than earliest")
        } else {
            continue;
        };

        let partition = display(partition);
        let message = format!(
            "New offset ({offset}) is {comparison} offset for topic partition {partition}. Value will be set to {limit}"
        );
        admin.console.log("WARN", "tools.OffsetsUtils", message);
        *offset = limit;
    }
    Ok(plan)
}
