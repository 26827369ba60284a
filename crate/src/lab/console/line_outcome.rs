//! What a terminal's latest command line has done, as data. A chapter's blocks are judged by this, not by their output.

use serde::Serialize;

use crate::basics::message::Message;
use crate::basics::sh::{Edit, Repair};
use crate::kafka::tools::{RunningConsumer, ToolActivity};
use crate::simulator::experiment::KAFKA_INITIAL_REBALANCE_DELAY;

/// How many failures are kept for one line, which may be a long loop.
const FAILURES_MAX: usize = 8;

#[derive(Debug, Clone, Default, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct LineOutcome {
    /// Whether the line is running, and is not waiting for input.
    pub(super) is_busy: bool,
    /// Whether the line has a command that is neither a comment nor an installation step.
    pub(super) has_run: bool,
    /// Whether no command of the line could change a cluster, if it ran on its author's machine.
    pub(super) is_harmless: bool,
    /// Why the line has not changed the cluster as it would there, although the console has accepted it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) left_out: Option<Message>,
    /// Whether the line has read a file in place of one that does not exist. That is right only if the author's working
    /// directory is the one that the console has guessed.
    pub(super) has_guessed_file: bool,
    /// What is left out if another command follows. A tool with `&` sets it, because that command waits for the tool.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) left_out_if_continued: Option<Message>,
    /// The commands that have failed. As with `set -o pipefail`, one in front of a pipe counts. One in front of `||`
    /// does not, nor does Ctrl-C.
    pub(super) failures: Vec<CommandFailure>,
    /// The kinds of mistake in the line that the console has accepted, and that bash would not.
    pub(super) repairs: Vec<Repair>,
    /// The changes to the line's text that fix those mistakes, and that its failed commands need for Kafka 4. They may
    /// overlap.
    pub(super) edits: Vec<Edit>,
    /// The whole line with its `repairs`, as bash needs it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) repaired: Option<String>,
    /// The first other command that the console has offered in place of a command that failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) correction: Option<String>,
    pub(super) sent: u64,
    /// How many records the line's consumers have received, if it has started any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) received: Option<u64>,
    /// Whether a simulated performance test has used fewer records or less time than requested.
    pub(super) is_reduced: bool,
    /// Whether a consumer has received records, although its timeout is over before a Kafka with default settings
    /// assigns the partitions of a new group.
    pub(super) relies_on_early_assignment: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) consumer: Option<RunningConsumer>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(super) struct CommandFailure {
    /// The command as it was written.
    pub command: String,
    pub status: i32,
    /// A line of an error after which a tool has continued. `status` is 0 then.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    /// The feature that the console does not support, if that is why the command failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limit: Option<Message>,
}

impl CommandFailure {
    pub(crate) fn exit(command: &str, status: i32) -> CommandFailure {
        CommandFailure { command: command.to_owned(), status, error: None, limit: None }
    }
}

impl LineOutcome {
    pub(super) fn begin_command(&mut self) {
        self.left_out = self.left_out.take().or(self.left_out_if_continued.take());
    }

    pub(super) fn add_failure(&mut self, failure: CommandFailure) {
        if self.failures.len() < FAILURES_MAX && !self.failures.contains(&failure) {
            self.failures.push(failure);
        }
    }

    pub(super) fn add_repair(&mut self, repair: Repair) {
        if !self.repairs.contains(&repair) {
            self.repairs.push(repair);
        }
    }

    /// A loop may fail in the same command many times, so each position gets only its first edit.
    pub(super) fn add_edits(&mut self, edits: Vec<Edit>) {
        for edit in edits {
            if self.edits.iter().all(|other| other.start != edit.start) {
                self.edits.push(edit);
            }
        }
    }

    pub(super) fn add_tool(&mut self, command: &str, activity: &ToolActivity) {
        self.sent += activity.sent;
        self.is_reduced |= activity.is_reduced;
        if let Some(received) = activity.received {
            *self.received.get_or_insert(0) += received;

            let timeout = activity.classic_group_timeout;
            let gives_up_early = timeout.is_some_and(|timeout| timeout <= KAFKA_INITIAL_REBALANCE_DELAY);
            self.relies_on_early_assignment |= received > 0 && gives_up_early;
        }
        if activity.error.is_some() {
            self.add_failure(CommandFailure { error: activity.error.clone(), ..CommandFailure::exit(command, 0) });
        }
    }
}
