//! Continues a passed run of a consumer with a backlog of about 200 generated records.
//!
//! Some programs commit too early only after many records, or once a minute. So the backlog is sent in two parts, with
//! a pause of over a minute between them. Because its records are generated, a correct program may be unable to read
//! them, or to finish them within the limits. That makes the check incomplete, and does not fail it.

use std::sync::Arc;

use super::{CoverageGap, Problem, Trial};
use crate::basics::ordered::BTreeMap;
use crate::presentation::checker::backlog::{Backlog, FIRST_PART_RECORDS};
use crate::presentation::checker::points::INJECTION_MARGIN;
use crate::presentation::checker::requirements::Unmet;
use crate::presentation::checker::step::Step;
use crate::protocol::node::{Duration, Instant};
use crate::simulator::experiment::Control;
use crate::simulator::experiment::exercise::Exercise;

/// A longer processing time per record is shortened to this, so that a backlog adds little to the time of a check.
const PROCESSING_TIME_MAX: Duration = Duration::from_ms(300);
/// The idle time between the two parts. A program that commits once a minute then does so at the next record.
const PAUSE: Duration = Duration::from_ms(65_000);

pub(in crate::presentation::checker) struct BacklogStart {
    /// The run without faults. It has no requirements, because it only lists the steps at which to inject crashes.
    pub trial: Trial,
    /// The exercise for the runs with those crashes. Its requirements include the backlog's records.
    pub exercise_for_faults: Exercise,
}

#[derive(Clone)]
pub(super) struct ScheduledBacklog {
    pub last_send_at: Instant,
    first_value: String,
    /// An example of how the program has processed the exercise's own records, such as a database write.
    processing_step: Option<Step>,
}

impl Trial {
    /// Copies this run, which has passed, and schedules a backlog in the copy. Returns `None` if the program has
    /// exited, or needs no backlog.
    pub(in crate::presentation::checker) fn with_backlog(&self) -> Option<BacklogStart> {
        if self.has_exited() {
            return None;
        }

        let producer = self.unused_name("Producer");
        let Backlog { sends, first_value, exercise } = Backlog::new(&self.lab, &self.trace, &self.exercise, &producer)?;
        let without_requirements = Exercise { requirements: Vec::new(), ..Exercise::clone(&self.exercise) };
        let mut trial = self.with_faults(Vec::new(), Arc::new(without_requirements), self.awaits_exit);

        let last_send_at = trial.schedule_backlog(producer, sends);
        let processing_step = most_frequent_processing_step(&self.trace.steps).cloned();
        trial.backlog = Some(ScheduledBacklog { last_send_at, first_value, processing_step });
        trial.trace.has_backlog = true;
        Some(BacklogStart { trial, exercise_for_faults: exercise })
    }

    /// Schedules a new producer and its sends, and returns the instant of the last send.
    fn schedule_backlog(&mut self, producer: String, sends: Vec<Control>) -> Instant {
        let mut at = self.now() + INJECTION_MARGIN;
        let processing_time = self.limit_processing_time(at);
        self.schedule(at, Control::AddProducer { name: producer, config: BTreeMap::new() });

        // The pause begins when the program has had the time to process the first part.
        let between_parts = Duration(processing_time.0 * FIRST_PART_RECORDS as u64) + PAUSE;
        for (index, send) in sends.into_iter().enumerate() {
            at += if index == FIRST_PART_RECORDS { between_parts } else { INJECTION_MARGIN };
            self.schedule(at, send);
        }
        at
    }

    /// Limits how long `handle`, the exercise's method for processing a record, takes from `at` on. Returns that time.
    fn limit_processing_time(&mut self, at: Instant) -> Duration {
        let programs = self.lab.programs();
        let caller = self
            .trace
            .instances()
            .find(|instance| programs.calls_handle(*instance));
        let processing_time = caller
            .and_then(|instance| programs.processing_time(instance))
            .unwrap_or_default();
        if processing_time <= PROCESSING_TIME_MAX {
            return processing_time;
        }

        let client = self.exercise.client.clone();
        self.schedule(at, Control::ProcessingTime { client, ms: PROCESSING_TIME_MAX.as_ms() as u32 });
        PROCESSING_TIME_MAX
    }

    /// In a run with a backlog, only an unmet requirement proves a mistake. Any other problem becomes a coverage gap.
    pub(crate) fn unmet_or_unfinished_backlog(&self, problem: Problem) -> Problem {
        let Some(backlog) = &self.backlog else { return problem };
        match problem {
            Problem::Unmet(Unmet::Requirement { .. }) => problem,
            _ => Problem::Incomplete(CoverageGap::UnfinishedBacklog(backlog.first_value.clone())),
        }
    }

    /// Returns a gap if the program has processed no record since the backlog's last send. Only the run without faults
    /// needs this test, because it has no requirements that would notice.
    pub(super) fn unfinished_backlog(&self) -> Option<CoverageGap> {
        if !self.faults.is_empty() || self.trace.has_unrecorded_steps {
            return None;
        }

        let backlog = self.backlog.as_ref()?;
        let example = backlog.processing_step.as_ref()?;
        let mut steps_after_last_send = self
            .trace
            .steps
            .iter()
            .rev()
            .take_while(|step| step.at > backlog.last_send_at);
        if steps_after_last_send.any(|step| step.is_same_operation(example)) {
            return None;
        }
        Some(CoverageGap::UnfinishedBacklog(backlog.first_value.clone()))
    }
}

/// An example of the call that the program most often makes with a record, such as a database write.
fn most_frequent_processing_step(steps: &[Step]) -> Option<&Step> {
    let calls = steps
        .iter()
        .filter(|step| !step.kind.is_request() && !step.items.is_empty());
    calls.max_by_key(|step| steps.iter().filter(|other| other.is_same_operation(step)).count())
}
