//! Schedules an experiment's faults. The simulator and the real-time run modes execute the same [`FaultStep`]s.
//!
//! A fault of the experiment, such as "pause the leader for a second", is named by its index. It has two *transitions*:
//! it begins, and it may end. Each happens at a fixed time, or when a condition becomes true. The schedule then turns
//! it into steps, most of which inject one of the simulator's faults ([`sim::Fault`]), here a stop and a continue.
//!
//! A fault names its node with a *selector*, which is a node id or an expression such as `leader(t-0)`. The node that
//! the selector resolves to is the fault's *target*.

use super::Programs;
use super::recorder::Recorder;
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{Duration, Instant};
use crate::simulator::experiment::{Experiment, FaultTransition, NodeSelector, Until, When};
use crate::simulator::script::Party;
use crate::simulator::sim::{self, ProcessId};

/// The processes of a run.
#[derive(Clone, Copy)]
pub(crate) struct ProcessIds<'a> {
    /// The process of each server, by node id.
    pub servers: &'a BTreeMap<i32, ProcessId>,
    /// The process of each client, in the order of the experiment's clients.
    pub clients: &'a [ProcessId],
}

impl ProcessIds<'_> {
    pub(super) fn of(self, party: &Party, experiment: &Experiment) -> Option<ProcessId> {
        match party {
            Party::Node(node) => self.servers.get(node).copied(),
            Party::Client(name) => {
                let index = experiment.clients.iter().position(|client| client.name == *name)?;
                self.clients.get(index).copied()
            }
        }
    }
}

/// What the schedule reads to turn a fault into steps.
#[derive(Clone, Copy)]
pub(super) struct RunState<'a> {
    pub experiment: &'a Experiment,
    pub recorder: &'a Recorder,
    pub ids: ProcessIds<'a>,
}

/// The simulator's faults that start and end one fault of the experiment.
struct ResolvedFault {
    start: sim::Fault,
    end: Option<sim::Fault>,
}

impl RunState<'_> {
    /// Resolves the experiment's fault with this index. `None` if its selector is an expression and there is no
    /// `target` yet.
    fn resolve(self, index: usize, target: Option<i32>) -> Option<ResolvedFault> {
        let node = |selector: &NodeSelector| match selector {
            NodeSelector::Node(node) => self.ids.servers.get(node).copied(),
            // The selector is an expression.
            NodeSelector::Expression(_) => self.ids.servers.get(&target?).copied(),
        };
        let fault = self.experiment.faults.get(index)?;
        let (start, end) = fault
            .what
            .start_and_end(node, |party| self.ids.of(party, self.experiment))?;
        Some(ResolvedFault { start, end })
    }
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
    /// The fault affects frames: start counting the frames that match it.
    Arm,
    /// Call [`super::Programs::start_fault`], which needs the state of the run at that time.
    Start,
}

#[derive(Debug, Clone, Default)]
pub(super) struct FaultSchedule {
    /// The indexes of the faults whose start or end waits for a condition.
    waiting: Vec<(usize, FaultTransition)>,
    /// The [`Recorder::revision`] at which those conditions were last evaluated.
    checked_revision: Option<u64>,
    /// The node that each fault's selector resolved to, by the fault's index.
    targets: BTreeMap<usize, i32>,
}

impl FaultSchedule {
    pub(crate) fn begin(&mut self, experiment: &Experiment) {
        for index in 0..experiment.faults.len() {
            self.wait_for(index, FaultTransition::Begins, experiment);
        }
    }

    /// Watches the transition's condition, if it has one.
    pub(crate) fn wait_for(&mut self, index: usize, transition: FaultTransition, experiment: &Experiment) {
        let Some(fault) = experiment.faults.get(index) else { return };

        // `ClientFaults` watches the conditions of faults that kill a client.
        if fault.what.client().is_none() && fault.condition(transition).is_some() {
            self.waiting.push((index, transition));
            self.checked_revision = None;
        }
    }

    /// Removes and returns the transitions whose conditions now hold.
    pub(crate) fn take_due(&mut self, experiment: &Experiment, recorder: &Recorder) -> Vec<(usize, FaultTransition)> {
        // A condition can change only when the measures do, and most events change none of them.
        if self.checked_revision == Some(recorder.revision()) {
            return Vec::new();
        }
        self.checked_revision = Some(recorder.revision());

        let due = self.waiting.extract_if(.., |(index, transition)| {
            let condition = experiment
                .faults
                .get(*index)
                .and_then(|fault| fault.condition(*transition));
            condition.is_some_and(|condition| recorder.holds(condition, None))
        });
        due.collect()
    }

    /// The steps of the faults that begin at a fixed time after `now`.
    pub(crate) fn timed_steps(&mut self, now: Instant, run: RunState<'_>) -> Vec<FaultStep> {
        let mut steps = Vec::new();
        for (index, fault) in run.experiment.faults.iter().enumerate() {
            let When::At(offset) = fault.begins else { continue };
            // A fault whose target depends on the state of the run can be resolved only when it begins. With no offset,
            // that is now.
            if offset == Duration::ZERO || fault.what.is_known_before() {
                steps.extend(self.start(index, now + offset, run));
            } else {
                steps.push(FaultStep { index, at: now + offset, kind: FaultStepKind::Start });
            }
        }
        steps
    }

    /// The steps of the faults whose condition to begin or end now holds.
    pub(crate) fn due_steps(&mut self, now: Instant, run: RunState<'_>) -> Vec<FaultStep> {
        let mut steps = Vec::new();
        for (index, transition) in self.take_due(run.experiment, run.recorder) {
            match transition {
                FaultTransition::Begins => steps.extend(self.start(index, now, run)),
                FaultTransition::Ends => {
                    if let Some(ResolvedFault { end: Some(end), .. }) = run.resolve(index, self.target(index)) {
                        steps.push(FaultStep { index, at: now, kind: FaultStepKind::Inject(end) });
                    }
                }
            }
        }
        steps
    }

    /// The steps that start a fault at `at`, and that end it if it has a fixed duration.
    pub(crate) fn start(&mut self, index: usize, at: Instant, run: RunState<'_>) -> Vec<FaultStep> {
        let Some(fault) = run.experiment.faults.get(index) else { return Vec::new() };
        if fault.what.is_on_frames() {
            return vec![FaultStep { index, at, kind: FaultStepKind::Arm }];
        }

        let target = self.select_target(index, run.experiment, run.recorder);
        let Some(ResolvedFault { start, end }) = run.resolve(index, target) else { return Vec::new() };

        let mut steps = vec![FaultStep { index, at, kind: FaultStepKind::Inject(start) }];
        if let (Some(Until::After(duration)), Some(end)) = (fault.what.ends(), end) {
            steps.push(FaultStep { index, at: at + *duration, kind: FaultStepKind::Inject(end) });
        }
        steps
    }

    /// Finds the fault of the experiment that has not begun yet and whose first step injects `fault`. Returns its
    /// index.
    pub(crate) fn pending(&self, fault: sim::Fault, run: RunState<'_>) -> Option<usize> {
        (0..run.experiment.faults.len()).find(|index| {
            if run.recorder.measures().fault_at.contains_key(index) {
                return false;
            }
            let resolved = run.resolve(*index, self.target(*index));
            resolved.is_some_and(|resolved| resolved.start == fault)
        })
    }

    /// Resolves the fault's node selector. A selector keeps the first node that it resolves to, so that the fault ends
    /// where it started.
    fn select_target(&mut self, index: usize, experiment: &Experiment, recorder: &Recorder) -> Option<i32> {
        let selector = experiment.faults.get(index)?.what.node()?;
        let node = self.target(index).or_else(|| selector.node(recorder.measures()))?;
        self.targets.insert(index, node);
        Some(node)
    }

    fn target(&self, index: usize) -> Option<i32> {
        self.targets.get(&index).copied()
    }
}

/// The methods through which a run mode uses the schedule.
impl Programs {
    /// The steps of all faults that start at a fixed time. `now` is t = 0.
    pub(crate) fn timed_fault_steps(&mut self, now: Instant, ids: ProcessIds<'_>) -> Vec<FaultStep> {
        self.faults
            .timed_steps(now, RunState { experiment: &self.experiment, recorder: &self.recorder, ids })
    }

    /// The steps of the faults whose start or end condition has become true since the last call.
    pub(crate) fn due_fault_steps(&mut self, now: Instant, ids: ProcessIds<'_>) -> Vec<FaultStep> {
        self.faults
            .due_steps(now, RunState { experiment: &self.experiment, recorder: &self.recorder, ids })
    }

    /// The step that starts a fault at `at`, and the one that ends it if it has a fixed duration.
    pub(crate) fn start_fault(&mut self, index: usize, at: Instant, ids: ProcessIds<'_>) -> Vec<FaultStep> {
        self.faults
            .start(index, at, RunState { experiment: &self.experiment, recorder: &self.recorder, ids })
    }

    /// The index of the first fault that has not started and that starts with `fault`.
    pub(crate) fn pending_fault(&self, fault: sim::Fault, ids: ProcessIds<'_>) -> Option<usize> {
        self.faults
            .pending(fault, RunState { experiment: &self.experiment, recorder: &self.recorder, ids })
    }

    pub(crate) fn process_of(&self, party: &Party, ids: ProcessIds<'_>) -> Option<ProcessId> {
        ids.of(party, &self.experiment)
    }

    /// The indexes of the faults whose start or end condition has become true since the last call.
    pub fn faults_due(&mut self) -> Vec<(usize, FaultTransition)> {
        self.faults.take_due(&self.experiment, &self.recorder)
    }

    /// Records that the fault with this index has started, or has matched its frame.
    pub fn fault_began(&mut self, now: Instant, index: usize) {
        if self.recorder.fault_began(now, index) {
            self.faults.wait_for(index, FaultTransition::Ends, &self.experiment);
        }
    }
}
