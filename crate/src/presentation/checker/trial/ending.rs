//! Decides when one run of a program under test is over, and whether it has passed.
//!
//! After each event, [`Trial::check_limits`] fails a run that cannot be finished. At regular intervals,
//! [`Trial::evaluate`] tests the exercise's requirements. A run passes as soon as it meets them and has settled, which
//! means that the program is idle and no restart or rebalance is pending. It fails only at its deadline, because an
//! unmet requirement may still be met until then.

use super::recovery::PendingRecovery;
use super::{CoverageGap, Problem, Trial, TrialStatus};
use crate::basics::message::{Message, message};
use crate::presentation::checker::requirements::{Unmet, first_unmet};
use crate::presentation::history::state::groups;
use crate::protocol::node::{Duration, GroupState, Instant};
use crate::simulator::experiment::exercise::Requirement;
use crate::simulator::runner::{ProcessExit, ProgramStatus};
use crate::simulator::sim::Replayable;

/// The program is idle if, for this long, it has not received, handled or sent a record, or written to its database,
/// and no process has ended or restarted.
const IDLE_AFTER: Duration = Duration::from_ms(2_000);
/// How long a run may continue after its last fault. It is longer than Kafka's default session timeout, and than its
/// default transaction timeout plus the interval at which that is checked.
pub(in crate::presentation::checker) const SETTLE_TIMEOUT: Duration = Duration::from_ms(120_000);
/// How many events any run may have.
const EVENTS_BASE: u64 = 100_000;
/// How many further events a run may have for each fault that lasts, and for a backlog of generated records.
const EVENTS_PER_EXTENSION: u64 = 200_000;

impl Trial {
    /// Fails a run that cannot be finished.
    pub(super) fn check_limits(&self) -> TrialStatus {
        if let Some(why) = self.stop_reason() {
            let race = self.instance_statuses().find_map(|status| status.race.cloned());
            return TrialStatus::Failed(race.map_or(Problem::Stopped(why), Problem::Race));
        }
        if let Some(value) = self.frame_faults.endless_retry() {
            return TrialStatus::Failed(Problem::EndlessRetry(value.clone()));
        }

        let long_faults = self
            .faults
            .iter()
            .filter(|fault| fault.duration_max() > Duration::ZERO);
        let extensions = long_faults.count() + usize::from(self.backlog.is_some());
        let events_max = EVENTS_BASE + extensions as u64 * EVENTS_PER_EXTENSION;
        if self.lab.next_ordinal() - self.first_ordinal > events_max {
            return TrialStatus::Failed(Problem::TooManyEvents(self.unmet()));
        }
        TrialStatus::Running
    }

    /// Why the interpreter cannot continue the program, if it cannot.
    fn stop_reason(&self) -> Option<Message> {
        let programs = self.lab.programs();
        let reason_of_instance = self
            .trace
            .instances()
            .find_map(|instance| match programs.lifecycle(instance) {
                ProgramStatus { ending: Some(ProcessExit::Stopped { why, at: None }), .. } => Some(why.clone()),
                // The program has stopped at a known source location, which `failure` adds to the reason.
                ProgramStatus { ending: Some(ProcessExit::Stopped { .. }), .. } => programs.failure(instance),
                // The program only computes, and never waits.
                ProgramStatus { busy_notice: Some(_), .. } => Some(message!("check-busy")),
                _ => None,
            });

        // The run as a whole can also exceed a limit, which stops all its programs.
        if reason_of_instance.is_none() && programs.is_stopped() {
            return programs.failure_messages().last().cloned();
        }
        reason_of_instance
    }

    /// Decides whether the run is over.
    pub(super) fn evaluate(&self) -> TrialStatus {
        let is_settled = self.is_settled();
        let is_past_deadline = self.simulated_until >= self.deadline();
        if !is_settled && !is_past_deadline {
            return TrialStatus::Running;
        }

        match self.current_problem(is_settled) {
            None => TrialStatus::Passed,
            Some(problem) if is_past_deadline => TrialStatus::Failed(problem),
            // Before the deadline no problem is final, because an idle program may still become active again.
            Some(_) => TrialStatus::Running,
        }
    }

    /// Why the run cannot pass now, if it cannot.
    fn current_problem(&self, is_settled: bool) -> Option<Problem> {
        if let Some(unmet) = self.unmet() {
            return Some(Problem::Unmet(unmet));
        }

        let has_touched_no_record = self.trace.steps.iter().all(|step| step.items.is_empty());
        if is_settled && has_touched_no_record {
            return Some(Problem::NoSteps);
        }
        if let Some(gap) = self.unfinished_backlog() {
            return Some(Problem::Incomplete(gap));
        }

        let have_all_faults_begun = self.faults_begun == self.faults.len();
        if is_settled && have_all_faults_begun { None } else { Some(Problem::NeverIdle) }
    }

    /// What this run, which has passed, leaves untried.
    pub(crate) fn coverage_gap(&self) -> Option<CoverageGap> {
        if self.faults.is_empty() && self.trace.has_unrecorded_steps {
            return Some(CoverageGap::TooManySteps);
        }
        let send = self.trace.send_outside_transaction.as_ref()?;
        Some(CoverageGap::SendOutsideTransaction(send.line))
    }

    /// The instant at which a run that has not passed fails.
    fn deadline(&self) -> Instant {
        let run_start = self.lab.begun();
        let fault_ends = self.faults.iter().map(|fault| fault.at + fault.duration_max());
        // A slow program may work on a backlog for as long as its steps are recorded.
        let last_step_at = self.trace.steps.last().map(|step| step.at).unwrap_or_default();
        let backlog_end = self
            .backlog
            .as_ref()
            .map(|backlog| backlog.last_send_at.max(last_step_at));

        let latest = fault_ends.chain(run_start).chain(backlog_end).max();
        latest.unwrap_or_default() + SETTLE_TIMEOUT
    }

    /// The first requirement that applies to this run, and that the program does not meet now.
    pub(super) fn unmet(&self) -> Option<Unmet> {
        let requirements = self.exercise.requirements.iter();
        first_unmet(requirements.filter(|requirement| !self.is_waived(requirement)), &self.lab, &self.trace)
    }

    /// Whether a fault of this run, or an exit with an error, exempts the program from the requirement.
    fn is_waived(&self, requirement: &Requirement) -> bool {
        let begun = &self.faults[..self.faults_begun];
        if begun
            .iter()
            .any(|fault| fault.counts_as_any_of(&requirement.without_faults))
        {
            return true;
        }
        requirement.unless_error && self.instance_statuses().any(|status| status.last_error.is_some())
    }

    /// Whether nothing more is expected to happen, in the program or around it.
    fn is_settled(&self) -> bool {
        // The restart after a shutdown and the resumption after a pause always come. Other recoveries, such as a
        // redeploy, come only if the program is stuck, so the run does not wait for them.
        let is_recovering = self.recoveries.iter().any(PendingRecovery::is_unconditional);
        // A program that should exit, but has not yet, may only look idle, such as in a `Thread.sleep` between sends.
        let may_be_sleeping = self.awaits_exit && !self.has_exited() && self.simulated_until < self.deadline();
        if is_recovering || may_be_sleeping {
            return false;
        }

        self.is_program_idle() && self.is_cluster_stable()
    }

    /// Whether the program has done nothing for `IDLE_AFTER` and is processing no record, and no command to the
    /// simulator is still scheduled.
    pub(super) fn is_program_idle(&self) -> bool {
        self.simulated_until >= self.trace.active_at + IDLE_AFTER
            && !self.trace.is_handling()
            && self.scheduled_controls.is_empty()
    }

    /// Whether the other programs have ended, no group is rebalancing, and none waits for a member that has crashed.
    /// The groups do not matter once the program under test has exited.
    fn is_cluster_stable(&self) -> bool {
        let is_tested = |name: &str| self.trace.instances().any(|instance| self.name_of(instance) == name);
        let unfinished = self.lab.programs().unfinished();
        let is_other_program_running = unfinished.iter().any(|program| !is_tested(&program.client));
        if is_other_program_running {
            return false;
        }
        if self.has_exited() {
            return true;
        }

        let live_members = self.member_ids(&mut (0..self.lab.clients().len()));
        groups(&self.lab).iter().all(|group| {
            let is_stable = matches!(group.state, GroupState::Stable | GroupState::Empty);
            let are_all_live = group.members.iter().all(|member| live_members.contains(&member.id));
            is_stable && (group.is_share_group() || are_all_live)
        })
    }

    /// The group member ids of those `clients` that are open consumers.
    pub(super) fn member_ids(&self, clients: &mut dyn Iterator<Item = usize>) -> Vec<String> {
        let open = clients.filter(|client| self.lab.programs().is_open(*client));
        open.filter_map(|client| self.lab.consumer_state(client)?.member_id)
            .collect()
    }
}
