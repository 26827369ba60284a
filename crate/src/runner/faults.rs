//! Schedules an experiment's faults. The simulator and the real-time run modes execute the same [`FaultStep`]s.

use super::Programs;
use crate::experiment::{FaultTransition, NodeSelector, Party, Until, When};
use crate::node::{Duration, Instant};
use crate::ordered::BTreeMap;
use crate::sim::{self, ProcessId};

/// The processes of a run.
#[derive(Clone, Copy)]
pub(crate) struct ProcessIds<'a> {
    /// By node id.
    pub servers: &'a BTreeMap<i32, ProcessId>,
    /// Parallel to the experiment's clients.
    pub clients: &'a [ProcessId],
}

/// What a run mode must do at `at` for the fault with this index.
#[derive(Debug, Clone, Copy)]
pub(crate) struct FaultStep {
    pub index: usize,
    pub at: Instant,
    pub kind: FaultStepKind,
}

#[derive(Debug, Clone, Copy)]
pub(crate) enum FaultStepKind {
    Inject(sim::Fault),
    /// Start counting the frames that match.
    Arm,
    /// Call [`Programs::start_fault`], which needs the state of the run at that time.
    Start,
}

impl Programs {
    /// The steps of all faults that start at a fixed time. `now` is t = 0.
    pub(crate) fn timed_fault_steps(&mut self, now: Instant, ids: ProcessIds<'_>) -> Vec<FaultStep> {
        let mut steps = Vec::new();
        for (index, fault) in self.experiment.clone().faults.iter().enumerate() {
            let When::At(offset) = fault.begins else { continue };
            if offset == Duration::ZERO || fault.what.is_known_before() {
                steps.extend(self.start_fault(index, now + offset, ids));
            } else {
                steps.push(FaultStep { index, at: now + offset, kind: FaultStepKind::Start });
            }
        }
        steps
    }

    /// The steps of the faults whose start or end condition has become true since the last call.
    pub(crate) fn due_fault_steps(&mut self, now: Instant, ids: ProcessIds<'_>) -> Vec<FaultStep> {
        let mut steps = Vec::new();
        for (index, transition) in self.faults_due() {
            match transition {
                FaultTransition::Begins => steps.extend(self.start_fault(index, now, ids)),
                FaultTransition::Ends => steps.extend(self.end_step(index, now, ids)),
            }
        }
        steps
    }

    /// The step that starts a fault at `at`, and the one that ends it if it has a fixed duration.
    pub(crate) fn start_fault(&mut self, index: usize, at: Instant, ids: ProcessIds<'_>) -> Vec<FaultStep> {
        self.fault_target(index);
        let Some(fault) = self.experiment.faults.get(index) else { return Vec::new() };
        if fault.what.is_on_frames() {
            return vec![FaultStep { index, at, kind: FaultStepKind::Arm }];
        }
        let Some((start, _)) = self.resolve(index, ids) else { return Vec::new() };
        let mut steps = vec![FaultStep { index, at, kind: FaultStepKind::Inject(start) }];
        if let Some(Until::After(duration)) = fault.what.ends() {
            steps.extend(self.end_step(index, at + *duration, ids));
        }
        steps
    }

    fn end_step(&self, index: usize, at: Instant, ids: ProcessIds<'_>) -> Option<FaultStep> {
        Some(FaultStep { index, at, kind: FaultStepKind::Inject(self.resolve(index, ids)?.1?) })
    }

    /// The index of the first fault that has not started and that starts with `fault`.
    pub(crate) fn pending_fault(&self, fault: sim::Fault, ids: ProcessIds<'_>) -> Option<usize> {
        let mut pending = (0..self.experiment.faults.len()).filter(|index| !self.measures.fault_at.contains_key(index));
        pending.find(|index| self.resolve(*index, ids).is_some_and(|(start, _)| start == fault))
    }

    /// What starts and ends a fault. `None` while its selector is unresolved.
    fn resolve(&self, index: usize, ids: ProcessIds<'_>) -> Option<(sim::Fault, Option<sim::Fault>)> {
        let node = |selector: &NodeSelector| match selector {
            NodeSelector::Node(node) => ids.servers.get(node).copied(),
            NodeSelector::Told(_) => ids.servers.get(self.fault_targets.get(&index)?).copied(),
        };
        self.experiment.faults.get(index)?.what.start_and_end(node, |party| self.process_of(party, ids))
    }

    pub(crate) fn process_of(&self, party: &Party, ids: ProcessIds<'_>) -> Option<ProcessId> {
        match party {
            Party::Node(node) => ids.servers.get(node).copied(),
            Party::Client(name) => {
                let client = self.experiment.clients.iter().position(|client| client.name == *name)?;
                ids.clients.get(client).copied()
            }
        }
    }

    /// The node that the fault with this index affects. A selector keeps the first node that it resolves to.
    pub fn fault_target(&mut self, index: usize) -> Option<i32> {
        let selector = self.experiment.faults.get(index)?.what.node()?;
        let node = self.fault_targets.get(&index).copied().or_else(|| selector.node(&self.measures))?;
        self.fault_targets.insert(index, node);
        Some(node)
    }

    /// The indexes of the faults whose start or end condition has become true since the last call.
    pub fn faults_due(&mut self) -> Vec<(usize, FaultTransition)> {
        let (experiment, measures) = (&self.experiment, &self.measures);
        let is_due = |(index, transition): &(usize, FaultTransition)| {
            let condition = experiment.faults.get(*index).and_then(|fault| fault.condition(*transition));
            condition.is_some_and(|condition| self.tally.holds(condition, measures, None))
        };
        let (due, waiting) = self.waiting_faults.iter().copied().partition(is_due);
        self.waiting_faults = waiting;
        due
    }

    /// Records that the fault with this index has started, or has matched its frame.
    pub fn fault_began(&mut self, now: Instant, index: usize) {
        let Some(begun) = self.begun else { return };
        if self.measures.fault_at.contains_key(&index) {
            return;
        }
        self.measures.fault_at.insert(index, now.since(begun));
        if self.experiment.faults.get(index).is_some_and(|fault| fault.condition(FaultTransition::Ends).is_some()) {
            self.waiting_faults.push((index, FaultTransition::Ends));
        }
    }
}
