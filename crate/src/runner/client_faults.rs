//! The faults that kill a Java program. The runner applies them itself, right after the step that makes one due, so
//! they hit the same line in every run mode.

use super::recorder::Recorder;
use super::{Order, Programs};
use crate::experiment::{Experiment, FaultKind, Until, When};
use crate::node::Instant;

#[derive(Debug, Clone, Copy)]
enum Phase {
    Waiting,
    KillsAt(Instant),
    DownSince(Instant),
}

/// Each fault's index and phase, until it is over.
#[derive(Debug, Clone, Default)]
pub(super) struct ClientFaults(Vec<(usize, Phase)>);

impl ClientFaults {
    pub fn new(experiment: &Experiment, begun: Instant) -> ClientFaults {
        let phases =
            experiment
                .faults
                .iter()
                .enumerate()
                .filter_map(|(index, fault)| match (&fault.what, &fault.begins) {
                    (FaultKind::KillClient { delay, .. }, When::At(at)) => {
                        Some((index, Phase::KillsAt(begun + *at + *delay)))
                    }
                    (FaultKind::KillClient { .. }, When::Once(_)) => Some((index, Phase::Waiting)),
                    _ => None,
                });
        ClientFaults(phases.collect())
    }

    pub fn next_timeout(&self, experiment: &Experiment) -> Option<Instant> {
        let timeouts =
            self.0
                .iter()
                .filter_map(|&(index, phase)| match (phase, experiment.faults[index].what.ends()) {
                    (Phase::KillsAt(at), _) => Some(at),
                    (Phase::DownSince(at), Some(Until::After(after))) => Some(at + *after),
                    _ => None,
                });
        timeouts.min()
    }

    /// The index of a fault that is due, and whether it restarts its program.
    fn take_due(&mut self, now: Instant, experiment: &Experiment, recorder: &Recorder) -> Option<(usize, bool)> {
        for position in 0..self.0.len() {
            let (index, phase) = &mut self.0[position];
            let (index, fault) = (*index, &experiment.faults[*index]);
            let FaultKind::KillClient { delay, restart, .. } = &fault.what else { continue };
            if matches!((*phase, &fault.begins), (Phase::Waiting, When::Once(when)) if recorder.holds(when, None)) {
                *phase = Phase::KillsAt(now + *delay);
            }
            let restarts = match (*phase, restart) {
                (Phase::KillsAt(at), _) if at <= now => false,
                (Phase::DownSince(at), Some(Until::After(after))) if at + *after <= now => true,
                (Phase::DownSince(_), Some(Until::Once(when))) if recorder.holds(when, None) => true,
                _ => continue,
            };
            *phase = Phase::DownSince(now);
            if restarts || restart.is_none() {
                self.0.remove(position);
            }
            return Some((index, restarts));
        }
        None
    }
}

impl Programs {
    pub(super) fn apply_client_faults(&mut self, now: Instant, out: &mut Vec<Order>) {
        while let Some((index, restarts)) = self.client_faults.take_due(now, &self.experiment, &self.recorder) {
            let FaultKind::KillClient { client, restart, .. } = &self.experiment.faults[index].what else { continue };
            let will_restart = restart.is_some();
            let Some(owner) = self.experiment.clients.iter().position(|known| known.name == *client) else { continue };
            if !restarts {
                self.kill(owner, out);
                self.recorder.fault_began(now, index);
                if will_restart {
                    self.processes[owner].begin_after_boot(true);
                }
            } else if !self.processes[owner].is_running() {
                self.processes[owner].begin(true);
            }
        }
    }
}
