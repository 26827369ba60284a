//! Decides when a run is over, and whether it has passed.
//!
//! After each event, [`Trial::check_limits`] fails a run that cannot be finished. At regular intervals,
//! [`Trial::review`] evaluates the requirements. A run passes as soon as it meets them and is idle. It fails only at
//! its deadline, because an unmet requirement may still be met until then.
//!
//! The program is *quiet* when it has done nothing for a while. The run is *idle* when, in addition, nothing else is
//! expected to happen, such as a restart or a rebalance.
//!
//! A run's `points` are its faults. A *backlog* is a large number of further records, which the last runs of a check
//! send in two parts. A *gap* is something that the check could not try, which makes its verdict incomplete.

use super::faults::Recovery;
use super::{CoverageGap, Problem, Trial, TrialStatus};
use crate::basics::message::{Message, message};
use crate::presentation::checker::backlog::is_same_work;
use crate::presentation::checker::requirements::{Unmet, first_unmet};
use crate::presentation::history::state::groups;
use crate::protocol::node::{Duration, GroupState, Instant};
use crate::simulator::experiment::exercise::Requirement;
use crate::simulator::runner::{ProcessExit, ProgramStatus};
use crate::simulator::sim::Replayable;

/// The program is quiet once it has done nothing for this long.
const QUIET_AFTER: Duration = Duration::from_ms(2_000);
/// How long a run may continue after its last fault. It is longer than Kafka's default session timeout, and than its
/// default transaction timeout plus the interval at which that is checked.
pub(in crate::presentation::checker) const DURATION_MAX: Duration = Duration::from_ms(120_000);
/// How many events a run may have. A backlog, and each fault that lasts, raise the limit by twice this number.
const EVENTS_MAX: u64 = 100_000;

impl Trial {
    /// Fails a run that cannot be finished.
    pub(super) fn check_limits(&self) -> TrialStatus {
        if let Some(why) = self.stop_reason() {
            let race = self.instances().find_map(|instance| instance.race.cloned());
            return TrialStatus::Failed(race.map_or(Problem::Stopped(why), Problem::Race));
        }
        if let Some(value) = self.frame_faults.endless_retry() {
            return TrialStatus::Failed(Problem::EndlessRetry(value.clone()));
        }

        let long_faults = self
            .points
            .iter()
            .filter(|point| point.duration_max() > Duration::ZERO);
        let extensions = long_faults.count() + usize::from(self.backlog.is_some());
        let events_max = EVENTS_MAX * (1 + 2 * extensions as u64);
        if self.lab.next_ordinal() - self.first_ordinal > events_max {
            return TrialStatus::Failed(Problem::TooManyEvents(self.unmet()));
        }
        TrialStatus::Running
    }

    /// Why the interpreter cannot continue the program, if it cannot.
    fn stop_reason(&self) -> Option<Message> {
        let programs = self.lab.programs();
        let reason_of_instance = self.trace.owners().find_map(|owner| match programs.lifecycle(owner) {
            ProgramStatus { ending: Some(ProcessExit::Stopped { why, at: None }), .. } => Some(why.clone()),
            ProgramStatus { ending: Some(ProcessExit::Stopped { .. }), .. } => programs.failure(owner),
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
    pub(super) fn review(&self) -> TrialStatus {
        let is_idle = self.is_idle();
        let is_past_deadline = self.reached >= self.deadline();
        if !is_idle && !is_past_deadline {
            return TrialStatus::Running;
        }

        let has_touched_no_item = self.trace.steps.iter().all(|step| step.items.is_empty());
        let have_all_faults_begun = self.begun_points == self.points.len();
        let problem = match self.unmet() {
            Some(unmet) => Problem::Unmet(unmet),
            None if is_idle && has_touched_no_item => Problem::NoSteps,
            None if let Some(gap) = self.unfinished_backlog() => Problem::Incomplete(gap),
            None if is_idle && have_all_faults_begun => return TrialStatus::Passed,
            None => Problem::NeverIdle,
        };
        // Before the deadline no problem is final, because an idle program may still become active again.
        if is_past_deadline { TrialStatus::Failed(problem) } else { TrialStatus::Running }
    }

    /// The gap if this is the run without faults of a backlog, and the program has not done its usual work on any
    /// record since the backlog's last record was sent.
    fn unfinished_backlog(&self) -> Option<CoverageGap> {
        let backlog = self.backlog.as_ref()?;
        let work = backlog.work.as_ref()?;
        let mut second_part = self
            .trace
            .steps
            .iter()
            .rev()
            .take_while(|step| step.at > backlog.ends);
        let has_worked = self.trace.has_unrecorded_steps || second_part.any(|step| is_same_work(step, work));
        if has_worked || !self.points.is_empty() {
            return None;
        }
        Some(CoverageGap::UnfinishedBacklog(backlog.first_value.clone()))
    }

    /// What this run, which has passed, leaves untried.
    pub(crate) fn gap(&self) -> Option<CoverageGap> {
        if self.points.is_empty() && self.trace.has_unrecorded_steps {
            return Some(CoverageGap::TooManySteps);
        }
        let send = self.trace.send_outside_transaction.as_ref()?;
        Some(CoverageGap::SendOutsideTransaction(send.line))
    }

    /// The instant at which a run that has not passed fails.
    fn deadline(&self) -> Instant {
        let fault_ends = self.points.iter().map(|point| point.at + point.duration_max());
        // A slow program may work on a backlog for as long as its steps are recorded.
        let last_step_at = self.trace.steps.last().map(|step| step.at).unwrap_or_default();
        let backlog_ends = self.backlog.as_ref().map(|backlog| backlog.ends.max(last_step_at));
        let latest = fault_ends.chain(self.lab.begun()).chain(backlog_ends).max();
        latest.unwrap_or_default() + DURATION_MAX
    }

    /// The first requirement that applies to this run, and that the program does not meet now.
    pub(super) fn unmet(&self) -> Option<Unmet> {
        let requirements = self.exercise.requirements.iter();
        first_unmet(requirements.filter(|requirement| !self.is_waived(requirement)), &self.lab, &self.trace)
    }

    /// Whether a fault of this run, or an exit with an error, exempts the program from the requirement.
    fn is_waived(&self, requirement: &Requirement) -> bool {
        let begun = &self.points[..self.begun_points];
        if begun.iter().any(|point| point.is_one_of(&requirement.without_faults)) {
            return true;
        }
        requirement.unless_error && self.instances().any(|instance| instance.last_error.is_some())
    }

    /// Whether nothing more is expected to happen, in the program or around it.
    fn is_idle(&self) -> bool {
        let is_recovering = self
            .recoveries
            .iter()
            .any(|(recovery, _)| matches!(recovery, Recovery::Restart | Recovery::Resume));
        let may_be_sleeping = self.awaits_exit && !self.has_exited() && self.reached < self.deadline();
        if is_recovering || may_be_sleeping {
            return false;
        }

        self.is_quiet() && self.is_cluster_stable()
    }

    /// Whether the program has done nothing for `QUIET_AFTER` and is processing no record, and no command to the
    /// simulator is still planned.
    pub(super) fn is_quiet(&self) -> bool {
        self.reached >= self.trace.active_at + QUIET_AFTER && !self.trace.is_handling() && self.planned.is_empty()
    }

    /// Whether the other programs have ended, no group is rebalancing, and none waits for a member that has crashed.
    /// The groups do not matter once the program under test has exited.
    fn is_cluster_stable(&self) -> bool {
        let is_tested = |name: &str| self.trace.owners().any(|owner| self.name_of(owner) == name);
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
