//! The [`ProcessStatus`] that the page shows for each node and each client, such as running, paused or crashed.

use super::Observer;
use crate::presentation::history::status::ProcessStatus;
use crate::simulator::runner::ProcessExit;
use crate::simulator::sim::ProcessState;

impl Observer<'_> {
    /// The status of a broker or controller, or `None` if the cluster has no such node.
    pub(crate) fn node_status(&self, node: i32) -> Option<ProcessStatus> {
        let world = self.snapshot.lab.world();
        let process = *self.snapshot.lab.servers().get(&node)?;
        let last_run = world.runs(process).last();
        let has_begun_serving = last_run.is_some_and(|run| run.serving_at.is_some());
        let has_exited_with_error = last_run.is_some_and(|run| run.exit_code.is_some_and(|code| code != 0));

        Some(match world.state(process) {
            ProcessState::Running if has_begun_serving => ProcessStatus::Running,
            ProcessState::Running | ProcessState::Booting => ProcessStatus::Starting,
            ProcessState::Paused => ProcessStatus::Paused,
            ProcessState::Down if has_exited_with_error => ProcessStatus::Crashed,
            ProcessState::Down => {
                let status_from_fault = self.history.last_down_status.get(&process);
                status_from_fault.copied().unwrap_or(ProcessStatus::Crashed)
            }
        })
    }

    /// How a node last went down, if it has served again since.
    pub(crate) fn recovered_from(&self, node: i32) -> Option<ProcessStatus> {
        let process = self.snapshot.lab.servers().get(&node)?;
        let has_restarted = self.snapshot.lab.world().runs(*process).len() > 1;
        let serves = matches!(self.node_status(node)?, ProcessStatus::Running | ProcessStatus::Paused);
        if !has_restarted || !serves {
            return None;
        }
        self.history.last_down_status.get(process).copied()
    }

    /// The leader of the metadata quorum, unless it is down.
    pub(crate) fn active_controller(&self) -> Option<i32> {
        self.history.quorum_leader.filter(|node| self.is_up(*node))
    }

    pub(crate) fn is_up(&self, node: i32) -> bool {
        let lab = self.snapshot.lab;
        let state = lab.servers().get(&node).map(|process| lab.world().state(*process));
        matches!(state, Some(ProcessState::Running | ProcessState::Paused))
    }

    /// The status of the experiment's client with this index. The client and the program that calls it are simulated
    /// separately. A Java program creates its clients itself, and they are idle until then.
    pub(crate) fn client_status(&self, client: usize) -> ProcessStatus {
        let lab = self.snapshot.lab;
        let programs = lab.programs();
        let is_java = programs.is_started_by_program(client);
        let process = lab.clients().get(client);
        let has_run = process.is_some_and(|process| !lab.world().runs(*process).is_empty());
        if is_java && !has_run {
            return ProcessStatus::Idle;
        }

        let client_history = self.history.clients.get(client);
        if client_history.is_some_and(|history| history.is_closed) {
            return ProcessStatus::Closed;
        }
        if self.is_client_down(client) {
            // A restarted Java program has not yet created this client again.
            let has_program_restarted = is_java && programs.lifecycle(programs.owner_of(client)).is_running;
            return if has_program_restarted { ProcessStatus::Idle } else { ProcessStatus::Crashed };
        }

        let has_started = client_history.is_some_and(|history| history.has_started);
        if has_started { ProcessStatus::Running } else { ProcessStatus::Idle }
    }

    /// Whether the client's Java program has ended with an exit code. A client that it has not closed has the status
    /// `Crashed` then, because the cluster cannot tell the difference.
    pub(crate) fn has_program_exited(&self, client: usize) -> bool {
        let programs = self.snapshot.lab.programs();
        let ending = programs.lifecycle(programs.owner_of(client)).ending;
        matches!(ending, Some(ProcessExit::Exited { code: Some(_), .. }))
    }

    fn is_client_down(&self, client: usize) -> bool {
        let lab = self.snapshot.lab;
        let process = lab.clients().get(client);
        if process.is_some_and(|process| lab.world().state(*process) == ProcessState::Down) {
            return true;
        }

        // A program's crash kills its client's process only in a later event. Normally the page draws that kill as the
        // crash, so the status must not change any earlier. But the kill may never come if the programs have ended, a
        // live run may be paused just before it, and a Java program's crash is drawn at once.
        let programs = lab.programs();
        let is_java = programs.is_started_by_program(client);
        let shows_crash_before_kill = programs.ended() || self.snapshot.is_live() || is_java;
        shows_crash_before_kill && programs.is_down(client)
    }
}
