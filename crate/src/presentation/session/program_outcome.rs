//! The outcome of a Java program, without its output. The page uses it to decide when a code block of a chapter has
//! finished, and whether the block has succeeded.

use serde::Serialize;

use super::JavaState;
use crate::basics::message::{Message, ids};
use crate::lab::simulation::Lab;

/// What a Java program has done since its last start.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ProgramOutcome {
    /// Whether the program is running, or how it has ended.
    state: JavaState,
    /// Whether the program has stopped at something that the interpreter lacks.
    is_unsupported: bool,
    /// How many sends the program has begun, whatever their result.
    sends: u64,
    /// How many of the sends have succeeded.
    sent: u64,
    /// How many records the program has received, or `None` before its first poll has returned.
    #[serde(skip_serializing_if = "Option::is_none")]
    received: Option<u64>,
    /// The size of the program's standard output.
    printed_bytes: usize,
    has_consumer: bool,
    /// Whether the result would differ with Kafka's default `group.initial.rebalance.delay.ms`, under which a new group
    /// gets its partitions later.
    relies_on_early_assignment: bool,
    /// The groups of the program's consumers.
    groups: Vec<String>,
    /// The exceptions that the program has printed, or that have ended a task. It may have handled them.
    exceptions: Vec<String>,
    /// What has gone wrong, whatever its exit status.
    problems: Vec<Message>,
    /// Where the simulator differs from a real cluster for this program.
    notices: Vec<Message>,
}

impl ProgramOutcome {
    /// The outcome of the program with this name, if `lab` has one.
    pub(super) fn new(lab: &Lab, name: &str) -> Option<ProgramOutcome> {
        let clients = &lab.experiment().clients;
        let index = clients.iter().position(|client| client.name == name)?;
        let activity = lab.programs().inspect_java(index)?.activity;

        let group_of = |client: usize| lab.config_of(clients.get(client)?).remove("group.id");
        let state = JavaState::of(&lab.programs().lifecycle(index));
        Some(ProgramOutcome {
            is_unsupported: matches!(&state, JavaState::Stopped { why, .. } if why.has_any(ids!["java-unsupported"])),
            state,
            sends: activity.sends,
            sent: activity.sent,
            received: activity.received,
            printed_bytes: activity.printed_bytes,
            has_consumer: !activity.consumers.is_empty(),
            relies_on_early_assignment: activity.relies_on_early_assignment(),
            groups: activity
                .consumers
                .iter()
                .filter_map(|(client, _)| group_of(*client))
                .collect(),
            exceptions: activity.exceptions.clone(),
            problems: activity.problems(),
            notices: activity.notices(),
        })
    }
}
