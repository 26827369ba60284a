//! The last round of a consumer's check. It continues a run that has passed with a backlog of about 200 generated
//! records, first without faults. If the program commits such a record before it has finished it, further runs crash
//! the program there, and the exercise's requirements show whether the record is lost.
//!
//! Some requirements hold only for the exercise's own records. For example, "the total is 3" is violated by any
//! backlog, even without a crash. The round drops such a requirement. A crash that passes then proves nothing, because
//! the dropped requirement might have noticed the lost record, so the check ends as incomplete.

use std::sync::Arc;

use super::Round;
use crate::presentation::checker::requirements::first_unmet;
use crate::presentation::checker::round_kind::RoundKind;
use crate::presentation::checker::trial::{BacklogStart, CoverageGap, Trial};
use crate::simulator::experiment::exercise::{ExerciseFault, Requirement};

impl Round {
    /// The `Backlog` round that continues this round's run without faults, which has just passed. Returns `None` if a
    /// backlog cannot show a mistake.
    pub(crate) fn with_backlog(&self) -> Option<Round> {
        if !self.exercise.faults.contains(&ExerciseFault::Crash) {
            return None;
        }

        let BacklogStart { trial, exercise_for_faults } = self.trial.with_backlog()?;
        let experiment = Arc::clone(&self.experiment);
        let exercise = Arc::new(exercise_for_faults);
        Some(Round::starting_with(trial, RoundKind::Backlog, experiment, exercise, self.knob_setting.clone()))
    }

    /// Adapts the planned crashes and the requirements to the backlog, after its run without faults has ended.
    pub(super) fn restrict_to_backlog(&mut self) {
        // The records before the backlog have had their crashes in an earlier round.
        let backlog_start = self.snapshots.start();
        self.untried.retain(|crash| crash.begins_after(backlog_start));

        self.drop_requirements_unmet_by_backlog();
    }

    fn drop_requirements_unmet_by_backlog(&mut self) {
        let Trial { lab, trace, .. } = &self.trial;
        let requirements = &mut Arc::make_mut(&mut self.exercise).requirements;
        let is_unmet =
            |requirement: &mut Requirement| first_unmet(std::iter::once(&*requirement), lab, trace).is_some();

        for Requirement { without_faults: waived_for_faults, .. } in requirements.extract_if(.., is_unmet) {
            // The crashes would not have been checked against a requirement that is waived for them anyway.
            if !waived_for_faults.contains(&ExerciseFault::Crash) {
                self.has_dropped_requirement = true;
            }
        }
    }

    /// The reason why a crash that has passed proves nothing, if the round has dropped a requirement for it.
    pub(super) fn dropped_requirement_gap(&self) -> Option<CoverageGap> {
        self.has_dropped_requirement
            .then_some(CoverageGap::BacklogRequirementDropped)
    }
}
