//! kafka-reassign-partitions (ReassignPartitionsCommand).
//!
//! A *plan* is the JSON file that lists the target replicas of some partitions. `--generate` proposes one, `--execute`
//! starts it, and `--verify` and `--cancel` take the same file. A reassignment is *active* until the controller has
//! completed it. If the plan also names a replica's log directory, that is a *move* within a broker (`log_dirs`).

mod generate;
mod log_dirs;
mod plan;
mod throttles;

pub(crate) use self::generate::PROPOSED_HEADING;

use self::log_dirs::Locations;
use self::plan::Assignment;
use super::admin::{Admin, REQUEST_TIMEOUT_MS, check, requests, result};
use super::console::{Invocation, Step, Stop, rethrow};
use super::java;
use super::options::{BOOTSTRAP_SERVER, COMMAND_CONFIG, Flag, JSON, Options, Usage};
use super::table::join;
use crate::basics::ordered::BTreeSet;
use crate::kafka::client::topics::display;
use crate::protocol::node::Exception;
use crate::protocol::wire::messages::reassignments::{
    AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse,
};

pub(crate) const USAGE: Usage = Usage {
    name: "reassign-partitions",
    about: "Move replicas, or change the replication factor.",
    subcommands: &[],
    flags: &[
        BOOTSTRAP_SERVER,
        Flag("generate", "", "Propose a plan."),
        Flag("execute", "", "Start a plan."),
        Flag("verify", "", "Show a plan's progress. Removes the throttles once it is complete."),
        Flag("cancel", "", "Cancel a plan."),
        Flag("list", "", "List the active reassignments."),
        Flag(PLAN_FLAG, JSON, r#"A file, or inline: {"partitions":[{"topic":"t","partition":0,"replicas":[1,2]}]}"#),
        Flag(TOPICS_FLAG, JSON, r#"With --generate: {"topics":[{"topic":"t"}]}"#),
        Flag("broker-list", "1,2", "With --generate: the target brokers."),
        Flag("disable-rack-aware", "", "With --generate: ignore racks."),
        Flag("additional", "", "Execute although a reassignment is active."),
        Flag(KEEP_FACTOR_FLAG, "", "Reject a change of the replication factor."),
        Flag("throttle", "BYTES", "Set the rate per second between brokers."),
        Flag(LOG_DIR_THROTTLE_FLAG, "BYTES", "The same between log directories."),
        Flag("preserve-throttles", "", "With --verify or --cancel: keep the throttles."),
        Flag("timeout", "MS", "How long to wait for a move between log directories to start."),
        COMMAND_CONFIG,
    ],
    unsupported: &["bootstrap-controller"],
};

// The names of the longer flags.
const PLAN_FLAG: &str = "reassignment-json-file";
const TOPICS_FLAG: &str = "topics-to-move-json-file";
const KEEP_FACTOR_FLAG: &str = "disallow-replication-factor-change";
const LOG_DIR_THROTTLE_FLAG: &str = "replica-alter-log-dirs-throttle";

/// One of the tool's actions, with the other flags that it takes.
struct Action {
    flag: &'static str,
    required: &'static [&'static str],
    optional: &'static [&'static str],
    run: super::admin::Main,
}

static ACTIONS: [Action; 5] = [
    Action {
        flag: "generate",
        required: &[TOPICS_FLAG, "broker-list"],
        optional: &["disable-rack-aware"],
        run: generate::generate,
    },
    Action {
        flag: "execute",
        required: &[PLAN_FLAG],
        optional: &["additional", "throttle", LOG_DIR_THROTTLE_FLAG, "timeout", KEEP_FACTOR_FLAG],
        run: execute,
    },
    Action { flag: "verify", required: &[PLAN_FLAG], optional: &["preserve-throttles"], run: verify },
    Action { flag: "cancel", required: &[PLAN_FLAG], optional: &["preserve-throttles", "timeout"], run: cancel },
    Action { flag: "list", required: &[], optional: &[], run: list },
];

pub(crate) fn main(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let outcome = (action(&invocation.options)?.run)(invocation, admin);
    rethrow(outcome, |exception| {
        // Kafka's tool throws exceptions with these prefixes itself. Any other comes from the admin client through a
        // future, and so is wrapped in an ExecutionException.
        let is_thrown_by_tool = ["Admin", "NumberFormat", "InvalidReplicationFactor"]
            .iter()
            .any(|prefix| exception.class.starts_with(prefix));
        let exception = if is_thrown_by_tool { exception } else { java::execution_exception(exception) };
        fail(format!("Error: {}\n{}\n", exception.message, java::stack_trace(&exception)), admin)
    })
}

fn action(options: &Options) -> Step<&'static Action> {
    let mut given = ACTIONS.iter().filter(|action| options.has(action.flag));
    let (Some(action), None) = (given.next(), given.next()) else {
        return Err("Command must include exactly one action: --generate, --execute, --verify, --cancel, --list".into());
    };
    if !options.has("bootstrap-server") {
        return Err("Please specify either --bootstrap-server or --bootstrap-controller".into());
    }

    for flag in action.required {
        options.require(flag)?;
    }
    let flags_of_all_actions = ACTIONS
        .iter()
        .flat_map(|other| other.required.iter().chain(other.optional));
    for flag in flags_of_all_actions {
        if options.has(flag) && !action.required.contains(flag) && !action.optional.contains(flag) {
            return Err(format!("Option \"[{flag}]\" can't be used with action \"[{}]\"", action.flag).into());
        }
    }
    Ok(action)
}

/// Prints an error on stdout, as Kafka's tool does, and returns the `Stop` for it.
fn fail(message: String, admin: &mut Admin<'_>) -> Stop {
    admin.console.println(message);
    Stop::Reported
}

fn command_failed(message: String) -> Exception {
    Exception::new("AdminCommandFailedException", message)
}

fn not_found(message: String) -> Stop {
    Stop::Throw(Exception::new("UnknownTopicOrPartitionException", message))
}

/// The ending of a noun that is counted.
fn plural(count: usize) -> &'static str {
    if count == 1 { "" } else { "s" }
}

fn partition_names(plan: &[Assignment]) -> String {
    join(plan.iter().map(|target| display(&target.partition)), ",")
}

/// The replicas of every partition of the topics, sorted. Fails if a topic does not exist.
fn current_assignment(topics: &BTreeSet<String>, admin: &mut Admin<'_>) -> Step<Vec<Assignment>> {
    let mut all = cluster_assignment(admin)?;
    all.retain(|current| topics.contains(&current.partition.topic));

    let exists = |topic: &String| all.iter().any(|current| current.partition.topic == *topic);
    match topics.iter().find(|topic| !exists(topic)) {
        Some(topic) => Err(not_found(format!("Topic {topic} not found."))),
        None => Ok(all),
    }
}

/// The replicas of every partition, sorted.
fn cluster_assignment(admin: &mut Admin<'_>) -> Step<Vec<Assignment>> {
    let mut all = Vec::new();
    for topic in admin.list_topics()? {
        for (partition, entry) in topic.topic_partitions().zip(&topic.partitions) {
            all.push(Assignment::new(partition, entry.replica_nodes.clone()));
        }
    }
    Ok(all)
}

fn list(_: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let active = admin.list_reassignments()?;
    if active.is_empty() {
        admin.console.println("No partition reassignments found.");
        return Ok(());
    }
    admin.console.println("Current partition reassignments:");

    for (partition, entry) in &active {
        let mut line = format!("{}:", display(partition));
        let lists = [("replicas", &entry.replicas), ("adding", &entry.adding), ("removing", &entry.removing)];
        for (label, ids) in lists.into_iter().filter(|(_, ids)| !ids.is_empty()) {
            line += &format!(" {label}: {}.", join(ids, ","));
        }
        admin.console.println(line);
    }
    Ok(())
}

fn execute(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let options = &invocation.options;
    // A negative rate means no throttle.
    let rate = |flag| options.number::<i64>(flag).map(|rate| rate.filter(|rate| *rate >= 0));
    let broker_rate = rate("throttle")?;
    let log_dir_rate = rate(LOG_DIR_THROTTLE_FLAG)?;
    let timeout_ms = options.number("timeout")?;

    let plan = plan::parse(invocation.text_file(PLAN_FLAG)?)?;
    plan::check_executable(&plan)?;

    let active = admin.list_reassignments()?;
    if !active.is_empty() && !options.has("additional") {
        let message = "Cannot execute because there is an existing partition assignment.  Use --additional to override \
                       this and create a new partition assignment in addition to the existing one. The --additional \
                       flag can also be used to change the throttle by resubmitting the current reassignment.";
        return Err(fail(message.to_owned(), admin));
    }

    let current = rollback_plan(&plan, admin)?;
    admin.console.println(format!(
        "Current partition replica assignment\n\n{}\n\nSave this to use as the --{PLAN_FLAG} option during rollback",
        plan::to_json(&current)
    ));

    let moves = log_dirs::moves(&plan);
    if broker_rate.is_some() || log_dir_rate.is_some() {
        admin.console.println(
            "Warning: You must run --verify periodically, until the reassignment completes, to ensure the throttle is \
             removed.",
        );
    }
    if let Some(rate) = broker_rate {
        throttles::set_between_brokers(rate, &plan, &current, &active, admin)?;
    }
    if let Some(rate) = log_dir_rate {
        throttles::set_between_log_dirs(rate, &moves, admin)?;
    }

    let allow_replication_factor_change = !options.has(KEEP_FACTOR_FLAG);
    let errors = alter_reassignments(&plan, allow_replication_factor_change, admin)?;
    if !errors.is_empty() {
        return Err(fail(format!("Error reassigning partition(s):\n{}", errors.join("\n")), admin));
    }
    admin.console.println(format!(
        "Successfully started partition reassignment{} for {}",
        plural(plan.len()),
        partition_names(&plan)
    ));
    log_dirs::start(&moves, timeout_ms, admin)
}

/// Where the plan's partitions are now, in the plan's order. Fails if it names an unknown broker or partition.
fn rollback_plan(plan: &[Assignment], admin: &mut Admin<'_>) -> Step<Vec<Assignment>> {
    let brokers = admin.brokers()?;
    let mut replicas = plan.iter().flat_map(|target| &target.replicas);
    if let Some(id) = replicas.find(|id| !brokers.contains_key(id)) {
        return Err(command_failed(format!("Unknown broker id {id}")).into());
    }

    let mut current = current_assignment(&plan::topics(plan), admin)?;
    current.retain(|current| plan::find(plan, &current.partition).is_some());
    let missing = plan
        .iter()
        .filter(|target| plan::find(&current, &target.partition).is_none());
    let missing = join(missing.map(|target| display(&target.partition)), ", ");
    if !missing.is_empty() {
        return Err(not_found(format!("Unable to find partition: {missing}")));
    }

    log_dirs::set_current_log_dirs(&mut current, admin)?;
    Ok(current)
}

/// Starts each reassignment, or cancels it if its list of replicas is empty. Returns a line for each rejected
/// partition.
fn alter_reassignments(
    plan: &[Assignment],
    allow_replication_factor_change: bool,
    admin: &mut Admin<'_>,
) -> Step<Vec<String>> {
    let targets = plan
        .iter()
        .map(|target| (&target.partition, (!target.replicas.is_empty()).then_some(&target.replicas)));
    let request = requests::reassign(&targets.collect::<Vec<_>>(), REQUEST_TIMEOUT_MS);
    let request = AlterPartitionReassignmentsRequest { allow_replication_factor_change, ..request };

    admin.call("alterPartitionReassignments", |attempt| {
        let response: AlterPartitionReassignmentsResponse = attempt.send(None, request.clone())?;
        check(response.error_code, response.error_message.as_deref())?;

        let mut errors = Vec::new();
        for topic in &response.responses {
            for entry in &topic.partitions {
                if let Err(exception) = result(entry.error_code, entry.error_message.as_deref()) {
                    errors.push(format!("{}-{}: {}", topic.name, entry.partition_index, exception.message));
                }
            }
        }
        Ok(errors)
    })
}

fn verify(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let plan = plan::parse(invocation.text_file(PLAN_FLAG)?)?;
    let active = admin.list_reassignments()?;
    let current = cluster_assignment(admin)?;

    admin.console.println("Status of partition reassignment:");
    for target in &plan {
        let name = display(&target.partition);
        let replicas = plan::find(&current, &target.partition).map_or(&[][..], |current| &current.replicas);
        let status = if active.contains_key(&target.partition) {
            format!("Reassignment of partition {name} is still in progress.")
        } else if replicas == target.replicas {
            format!("Reassignment of partition {name} is completed.")
        } else {
            format!(
                "There is no active reassignment of partition {name}, but replica set is {} rather than {}.",
                join(replicas, ","),
                join(&target.replicas, ",")
            )
        };
        admin.console.println(status);
    }

    let moves = log_dirs::moves(&plan);
    let locations = Locations::describe(&log_dirs::brokers(&moves), admin)?;
    admin
        .console
        .println(join(moves.iter().map(|planned| locations.status(planned)), "\n"));

    let is_done = active.is_empty()
        && moves
            .iter()
            .all(|planned| locations.exists_and_is_not_moving(planned));
    if is_done && !invocation.options.has("preserve-throttles") {
        throttles::clear(&plan, admin)?;
    }
    Ok(())
}

fn cancel(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let timeout_ms = invocation.options.number("timeout")?;
    let plan = plan::parse(invocation.text_file(PLAN_FLAG)?)?;
    cancel_reassignments(&plan, admin)?;

    let moves = log_dirs::moves(&plan);
    let reversals = Locations::describe(&log_dirs::brokers(&moves), admin)?.reversals(&moves);
    if reversals.is_empty() {
        // Kafka prints no line break here.
        admin
            .console
            .write("None of the specified partition moves are active.".into());
    }
    log_dirs::start(&reversals, timeout_ms, admin)?;

    if !invocation.options.has("preserve-throttles") {
        throttles::clear(&plan, admin)?;
    }
    Ok(())
}

/// Cancels the reassignments between brokers that are active for the plan's partitions.
fn cancel_reassignments(plan: &[Assignment], admin: &mut Admin<'_>) -> Step<()> {
    let active = admin.list_reassignments()?;

    // An empty list of replicas cancels a reassignment.
    let mut cancellations = Vec::new();
    for target in plan {
        if active.contains_key(&target.partition) {
            cancellations.push(Assignment::new(target.partition.clone(), Vec::new()));
        }
    }
    if cancellations.is_empty() {
        admin
            .console
            .println("None of the specified partition reassignments are active.");
        return Ok(());
    }

    let errors = alter_reassignments(&cancellations, /* allow_replication_factor_change */ true, admin)?;
    if !errors.is_empty() {
        let ending = plural(errors.len());
        let errors = errors.join("\n");
        return Err(fail(format!("Error cancelling partition reassignment{ending} for:\n{errors}"), admin));
    }

    let ending = plural(cancellations.len());
    let names = partition_names(&cancellations);
    admin
        .console
        .println(format!("Successfully cancelled partition reassignment{ending} for: {names}"));
    Ok(())
}
