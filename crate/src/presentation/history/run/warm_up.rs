//! The warm-up of an experiment: the simulated cluster's startup. It ends at t = 0, where the experiment's programs
//! begin, and yields the [`Run`].
//!
//! There are two clocks. An [`Instant`] is the simulator's time, which counts from the start of the warm-up. The time
//! t, which the reader sees, counts from its end.

use std::sync::Arc;

use super::Run;
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::{Lab, WARM_UP_MAX};
use crate::presentation::history::error::RunError;
use crate::protocol::node::Instant;
use crate::simulator::experiment::Experiment;
use crate::simulator::sim::Event;

/// A warm-up in progress. Either call [`WarmUp::finish`], or call [`WarmUp::advance`] until it returns the run.
pub(crate) struct WarmUp {
    /// The whole simulation.
    lab: Lab,
    events: Vec<Event>,
    /// The last limit of [`WarmUp::advance_until`].
    computed_until: Instant,
}

impl WarmUp {
    /// Creates the experiment's simulation. `seed` replaces the experiment's own seed.
    pub(crate) fn new(experiment: Arc<Experiment>, seed: Option<u64>) -> Result<WarmUp, RunError> {
        Ok(WarmUp::of(Lab::new(experiment, seed).map_err(RunError::Config)?))
    }

    /// Starts from a lab that has had no event yet.
    pub(crate) fn of(lab: Lab) -> WarmUp {
        WarmUp { lab, events: Vec::new(), computed_until: Instant::ZERO }
    }

    pub(crate) fn with_console_files(mut self, files: &BTreeMap<String, String>) -> WarmUp {
        self.lab.set_console_files(files);
        self
    }

    /// Simulates up to t = 0.
    pub(crate) fn finish(mut self) -> Result<Run, RunError> {
        loop {
            if let Some(run) = self.advance()? {
                return Ok(run);
            }
        }
    }

    /// Simulates up to `limit`, for a host that runs in real time. Returns whether the warm-up has completed, failed or
    /// timed out, in which case [`WarmUp::advance`] gives the result.
    pub(crate) fn advance_until(&mut self, limit: Instant) -> bool {
        let is_over = |lab: &Lab| lab.begun().is_some() || !lab.programs().measures().failures.is_empty();
        while !is_over(&self.lab) && self.lab.step_until(limit, &mut self.events) {}
        self.computed_until = limit;
        is_over(&self.lab) || limit > Instant::ZERO + WARM_UP_MAX
    }

    /// The simulation, and the instant up to which it has been computed, for a host that feeds in real clients.
    pub(crate) fn latest_lab_mut(&mut self) -> (&mut Lab, Instant) {
        (&mut self.lab, self.computed_until)
    }

    /// Simulates one event. At t = 0 it returns the run, and must not be called again.
    pub(crate) fn advance(&mut self) -> Result<Option<Run>, RunError> {
        let was_warming_up = self.lab.step_warm_up(&mut self.events).map_err(RunError::WarmUp)?;
        if was_warming_up {
            return Ok(None);
        }
        Ok(Some(Run::new(&self.lab, std::mem::take(&mut self.events))))
    }
}
