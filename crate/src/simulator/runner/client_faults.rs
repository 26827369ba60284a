//! The faults that kill a Java program, and may restart it. The runner applies them itself, right after the program
//! step that makes one due, so that they affect the same line in every run mode.

use super::process::AfterBoot;
use super::recorder::Recorder;
use super::{Order, Programs};
use crate::protocol::node::Instant;
use crate::simulator::experiment::{Experiment, FaultKind, Until, When};

#[derive(Debug, Clone, Copy)]
enum Phase {
    /// The fault waits for its condition to begin.
    Waiting,
    KillsAt(Instant),
    /// The program was killed at this time, and waits for its restart.
    DownSince(Instant),
}

/// A fault that is not over yet.
#[derive(Debug, Clone)]
struct PendingFault {
    /// The fault's index in the experiment.
    index: usize,
    phase: Phase,
}

#[derive(Debug, Clone, Default)]
pub(super) struct ClientFaults {
    pending: Vec<PendingFault>,
}

/// What a fault does to its program when it is due.
#[derive(Clone, Copy, PartialEq)]
enum Step {
    Kill,
    Restart,
}

impl ClientFaults {
    pub(crate) fn new(experiment: &Experiment, begun: Instant) -> ClientFaults {
        let mut pending = Vec::new();
        for (index, fault) in experiment.faults.iter().enumerate() {
            let FaultKind::KillClient { delay, .. } = &fault.what else { continue };
            let phase = match &fault.begins {
                When::At(at) => Phase::KillsAt(begun + *at + *delay),
                When::Once(_) => Phase::Waiting,
            };
            pending.push(PendingFault { index, phase });
        }
        ClientFaults { pending }
    }

    pub(crate) fn next_timeout(&self, experiment: &Experiment) -> Option<Instant> {
        let timeout = |fault: &PendingFault| match (fault.phase, experiment.faults[fault.index].what.ends()) {
            (Phase::KillsAt(at), _) => Some(at),
            (Phase::DownSince(at), Some(Until::After(after))) => Some(at + *after),
            _ => None,
        };
        self.pending.iter().filter_map(timeout).min()
    }

    /// Advances the first fault that is due. Returns its index, and the step that the caller must apply.
    fn take_due(&mut self, now: Instant, experiment: &Experiment, recorder: &Recorder) -> Option<(usize, Step)> {
        for position in 0..self.pending.len() {
            let PendingFault { index, phase } = &mut self.pending[position];
            let index = *index;
            let fault = &experiment.faults[index];
            let FaultKind::KillClient { delay, restart, .. } = &fault.what else { continue };

            if let Phase::Waiting = phase
                && let When::Once(condition) = &fault.begins
                && recorder.holds(condition, None)
            {
                *phase = Phase::KillsAt(now + *delay);
            }

            let step = match (*phase, restart) {
                (Phase::KillsAt(at), _) if at <= now => Step::Kill,
                (Phase::DownSince(at), Some(Until::After(after))) if at + *after <= now => Step::Restart,
                (Phase::DownSince(_), Some(Until::Once(condition))) if recorder.holds(condition, None) => Step::Restart,
                _ => continue,
            };

            let is_over = step == Step::Restart || restart.is_none();
            if is_over {
                self.pending.remove(position);
            } else {
                *phase = Phase::DownSince(now);
            }
            return Some((index, step));
        }
        None
    }
}

impl Programs {
    /// Kills and restarts the programs whose faults are due.
    pub(super) fn apply_client_faults(&mut self, now: Instant, out: &mut Vec<Order>) {
        while let Some((index, step)) = self.client_faults.take_due(now, &self.experiment, &self.recorder) {
            let FaultKind::KillClient { client, restart, .. } = &self.experiment.faults[index].what else { continue };
            let will_restart = restart.is_some();
            let Some(owner) = self.experiment.clients.iter().position(|known| known.name == *client) else { continue };

            if step == Step::Kill {
                self.kill(owner, out);
                self.recorder.fault_began(now, index);
                if will_restart {
                    // Mark the process as starting, so that it does not count as ended while it is down.
                    self.processes[owner].begin_after_boot(AfterBoot::RunProgram);
                }
            } else if !self.processes[owner].is_running() {
                // The step is a restart. It is skipped if the reader has restarted the program already.
                self.processes[owner].begin_program();
            }
        }
    }
}
