//! Does what an operator would do after a fault in a run of the checker, such as restarting the program's process.
//!
//! When a fault begins, [`Trial::add_recoveries`] lists what it may need. [`Trial::schedule_due_recoveries`] then runs
//! at regular intervals, and turns each recovery into a command to the simulator once its condition holds.

use super::Trial;
use crate::presentation::checker::points::{FaultPoint, INJECTION_MARGIN};
use crate::presentation::checker::step::{InstanceId, Step, StepKind};
use crate::presentation::checker::variations::Variation;
use crate::presentation::history::state::groups;
use crate::protocol::node::{Duration, GroupState};
use crate::simulator::experiment::exercise::{ExerciseFault, LONG_FAULT_DURATION};
use crate::simulator::experiment::{ClientCommand, Control, JavaFault};

/// With [`Variation::ClientsResumeFirst`], how much earlier the Kafka clients of a paused process resume than the
/// program's threads. This is time enough for a consumer to rejoin its group.
const CLIENTS_AHEAD_BY: Duration = Duration::from_ms(1_000);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Recovery {
    /// Restart the process once it has exited, unless it restarts by itself.
    Restart,
    /// Restart the process if it exits, with any status, and has left work undone.
    RestartIfUnfinished,
    /// Shut the process down if it has skipped a failed record without committing it. The `RestartIfUnfinished` of the
    /// same fault then starts it again, so that it retries that record.
    Redeploy,
    /// Resume the paused process once another instance has done its work.
    Resume,
}

#[derive(Clone)]
pub(super) struct PendingRecovery {
    recovery: Recovery,
    fault: FaultPoint,
}

impl PendingRecovery {
    /// Whether the run must wait for this recovery. The others apply only to a program that is stuck.
    pub(super) fn is_unconditional(&self) -> bool {
        matches!(self.recovery, Recovery::Restart | Recovery::Resume)
    }
}

impl Trial {
    /// `restarts_after_error` says whether the experiment restarts the program after it exits with an error.
    pub(super) fn add_recoveries(&mut self, fault: &FaultPoint, restarts_after_error: bool) {
        let recoveries: &[Recovery] = match fault.kind {
            ExerciseFault::Shutdown => &[Recovery::Restart],
            // The rejection of a record outlasts one restart, so the program may need two.
            ExerciseFault::Reject if restarts_after_error => {
                &[Recovery::RestartIfUnfinished, Recovery::RestartIfUnfinished]
            }
            ExerciseFault::Throw => &[Recovery::RestartIfUnfinished, Recovery::Redeploy],
            ExerciseFault::Pause => &[Recovery::Resume],
            _ => &[],
        };
        for &recovery in recoveries {
            self.recoveries
                .push(PendingRecovery { recovery, fault: fault.clone() });
        }
    }

    /// Schedules the recoveries that are due, drops those that are no longer needed, and keeps the others.
    pub(super) fn schedule_due_recoveries(&mut self) {
        for PendingRecovery { recovery, fault } in std::mem::take(&mut self.recoveries) {
            // The program does not count as idle while the group is still waiting for the paused process.
            if recovery == Recovery::Resume && self.is_awaited_by_group(fault.instance) {
                self.trace.active_at = self.simulated_until;
            }

            // A recovery waits until all earlier commands have been applied.
            let are_controls_applied = self.scheduled_controls.is_empty();
            if are_controls_applied && recovery == Recovery::Restart && self.has_restarted_itself(fault.instance) {
                continue;
            }
            if are_controls_applied && self.is_due(recovery, &fault) {
                self.schedule_recovery(recovery, &fault);
            } else {
                self.recoveries.push(PendingRecovery { recovery, fault });
            }
        }
    }

    /// Whether a process that got a shutdown signal has started again: it is running, and no longer has that signal.
    fn has_restarted_itself(&self, instance: InstanceId) -> bool {
        let lifecycle = self.lab.programs().lifecycle(instance);
        lifecycle.ending.is_none() && !lifecycle.is_shutting_down
    }

    fn schedule_recovery(&mut self, recovery: Recovery, fault: &FaultPoint) {
        let name = self.name_of(fault.instance).clone();
        let mut at = self.simulated_until + INJECTION_MARGIN;
        if fault.is(Variation::ClientsResumeFirst) {
            self.schedule(at, Control::Java { name: name.clone(), fault: JavaFault::ResumeClients });
            at += CLIENTS_AHEAD_BY;
        }

        let control = match recovery {
            Recovery::Restart | Recovery::RestartIfUnfinished => {
                Control::Client { name, command: ClientCommand::Restart }
            }
            Recovery::Redeploy => Control::Client { name, command: ClientCommand::Close },
            Recovery::Resume => Control::Java { name, fault: JavaFault::Resume },
        };
        self.schedule(at, control);
    }

    fn is_due(&self, recovery: Recovery, fault: &FaultPoint) -> bool {
        let has_ended = self.lab.programs().lifecycle(fault.instance).ending.is_some();
        let is_fault_over = self.simulated_until >= fault.at + LONG_FAULT_DURATION;
        let is_stuck = || self.is_program_idle() && self.unmet().is_some();

        match recovery {
            Recovery::Restart => has_ended,
            Recovery::RestartIfUnfinished => has_ended && is_stuck(),
            Recovery::Redeploy => is_fault_over && self.has_skipped_record(fault) && is_stuck(),
            Recovery::Resume => is_fault_over || self.is_program_idle(),
        }
    }

    /// Whether a group has not given the partitions of a paused process to another member yet.
    fn is_awaited_by_group(&self, instance: InstanceId) -> bool {
        let paused = self.member_ids(&mut self.lab.programs().clients_of(instance));
        groups(&self.lab).iter().any(|group| {
            let is_rebalancing = !matches!(group.state, GroupState::Stable | GroupState::Empty);
            is_rebalancing || group.members.iter().any(|member| paused.contains(&member.id))
        })
    }

    /// Whether the program has continued past the record whose processing `fault` makes throw, without committing it.
    fn has_skipped_record(&self, fault: &FaultPoint) -> bool {
        // A process that stays alive after its `main` has thrown, or its consumer has closed, should have exited. A
        // redeploy would hide that mistake.
        let has_stopped_without_exiting = self.trace.has_zombie(&self.lab);
        if has_stopped_without_exiting {
            return false;
        }

        let is_processing = |step: &&Step| matches!(step.kind, StepKind::Handle { .. });
        let Some(call) = fault.step.as_ref().filter(is_processing) else { return false };
        let Some(failed_value) = call.items.first() else { return false };

        // Without this fault, the program has processed these values.
        let mut expected_values = fault
            .steps_without_fault
            .iter()
            .filter(is_processing)
            .flat_map(|step| &step.items);
        let has_processed_the_rest =
            expected_values.all(|value| self.trace.handled.contains(value) || self.throws_at(value));
        has_processed_the_rest && !self.trace.incidents.is_committed(failed_value)
    }

    /// Whether the run injects an exception into a call that concerns the record with this value.
    fn throws_at(&self, value: &str) -> bool {
        let throws = self.faults.iter().filter(|fault| fault.kind == ExerciseFault::Throw);
        throws
            .flat_map(|fault| &fault.step)
            .any(|step| step.concerns(Some(value)))
    }
}
