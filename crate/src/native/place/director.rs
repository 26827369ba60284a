//! Drives an experiment's programs on the machine's clock and gives its faults at their instants.

use std::collections::VecDeque;

use tokio::sync::mpsc;

use super::clients::{Answer, Clients};
use super::progress::Progress;
use super::{Action, Cluster, NodeEvent, PlaceError, Ran, Seen};
use crate::experiment::{Death, Fault, FaultKind, Order, Programs, Turn, Unfinished, Until, When};
use crate::native::os::StopSignals;
use crate::native::proxy::{Met, Proxies};
use crate::native::shell::Clock;
use crate::node::{Duration, Instant};

/// A cluster that has not warmed up by then never will.
const WARM_UP_MAX: Duration = Duration::from_ms(60_000);

/// The time limit of a run without `until`.
const RUN_MAX: Duration = Duration::from_ms(600_000);

/// How a run mode interprets a fault's instants.
#[derive(Debug, Clone, Copy)]
pub struct Timing {
    /// Whether a start is given after the node's `boot` has passed, or at once because the node boots by itself.
    pub boot_is_ours: bool,
}

/// One thing that a fault asks for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Step {
    /// To the node that the fault affects.
    Act(Action),
    /// From now on frames are counted.
    Count,
    CutLink,
    MendLink,
}

pub struct Director {
    programs: Programs,
    seed: u64,
    clock: Clock,
    timing: Timing,
    /// What is still to be done, in order: when since t = 0, for which fault by its index, and what.
    schedule: VecDeque<(Duration, usize, Step)>,
    orders: Vec<Order>,
}

impl Director {
    pub fn new(programs: Programs, seed: u64, clock: Clock, timing: Timing) -> Director {
        let mut director = Director { programs, seed, clock, timing, schedule: VecDeque::new(), orders: Vec::new() };
        let faults = director.programs.experiment().faults.iter().enumerate();
        let at = faults.filter_map(|(index, fault)| match &fault.begins {
            When::At(at) => Some((index, *at)),
            When::Once(_) => None,
        });
        for (index, at) in at.collect::<Vec<_>>() {
            director.plan(index, at);
        }
        director
    }

    /// Plans a fault, by its index, that begins at this span since t = 0.
    fn plan(&mut self, index: usize, at: Duration) {
        let Some(fault) = self.programs.experiment().faults.get(index) else { return };
        let mut steps = steps_of(fault);
        if let (Some(Until::After(after)), Some((delay, ends))) = (fault.what.ends(), end_of(fault, self.timing)) {
            steps.push((*after + delay, ends));
        }
        self.add(index, at, steps);
    }

    /// Plans what ends a fault whose condition for that has come true.
    fn plan_end(&mut self, index: usize, at: Duration) {
        let end = self.programs.experiment().faults.get(index).and_then(|fault| end_of(fault, self.timing));
        self.add(index, at, end.into_iter().collect());
    }

    fn add(&mut self, index: usize, at: Duration, steps: Vec<(Duration, Step)>) {
        self.schedule.extend(steps.into_iter().map(|(after, step)| (at + after, index, step)));
        self.schedule.make_contiguous().sort();
    }

    pub async fn run(
        mut self,
        cluster: &mut impl Cluster,
        mut proxies: Proxies,
        events: &mut mpsc::UnboundedReceiver<NodeEvent>,
        until: Option<Duration>,
        progress: &Progress,
    ) -> Result<(Ran, Vec<Unfinished>), PlaceError> {
        let mut clients = Clients::start(&self.programs, cluster.bootstrap_servers(), &proxies, self.seed, self.clock)?;
        self.programs.warm_up(&mut self.orders);
        let warm_up_limit = self.clock.now().mono + WARM_UP_MAX;
        while !self.programs.is_warm() {
            progress.update(&self.programs, self.clock.now().mono);
            self.step(&mut clients, &mut proxies, cluster, events, warm_up_limit).await?;
            if let Some(failure) = self.programs.measures().failures.first() {
                return Err(PlaceError::Failed(format!("{}: {}", failure.client, failure.what)));
            }
            if self.clock.now().mono >= warm_up_limit {
                return Err(PlaceError::Failed("the topics were not ready within 60 s".to_owned()));
            }
        }
        let begun = self.clock.now().mono;
        self.programs.begin(begun, &mut self.orders);
        let limit = begun + until.unwrap_or(RUN_MAX);
        while !self.programs.ended() && self.clock.now().mono < limit {
            let refresh = progress.update(&self.programs, self.clock.now().mono).unwrap_or(limit);
            self.step(&mut clients, &mut proxies, cluster, events, limit.min(refresh)).await?;
            self.programs.enforce_limits();
        }
        let elapsed = self.clock.now().mono.since(begun);
        let remarks = cluster.remarks(self.programs.measures())?;
        let ran = Ran { measures: self.programs.measures().clone(), elapsed, ended: self.programs.ended(), remarks };
        Ok((ran, self.programs.unfinished()))
    }

    /// Gives what is ordered and due, then waits for one thing to happen.
    async fn step(
        &mut self,
        clients: &mut Clients,
        proxies: &mut Proxies,
        cluster: &mut impl Cluster,
        events: &mut mpsc::UnboundedReceiver<NodeEvent>,
        limit: Instant,
    ) -> Result<(), PlaceError> {
        if let Some(begun) = self.programs.begun() {
            let now = self.clock.now().mono.since(begun);
            for (index, turn) in self.programs.faults_due() {
                match turn {
                    Turn::Begins => self.plan(index, now),
                    Turn::Ends => self.plan_end(index, now),
                }
            }
        }
        self.give_faults(cluster, proxies);
        for order in self.orders.drain(..) {
            clients.give(order, &self.programs, proxies)?;
        }
        let wake = [self.programs.next_timeout(), self.next_fault(), Some(limit)].into_iter().flatten().min();
        let deadline = self.clock.deadline(wake.unwrap_or(limit));
        tokio::select! {
            answer = clients.answers.recv() => {
                let Some(Answer { at, client, call, reply }) = answer else {
                    return Err(PlaceError::Failed("all client threads have exited".to_owned()));
                };
                self.programs.reply(at, client, call, &reply, &mut self.orders);
            }
            Some(event) = events.recv() => {
                cluster.saw(&event);
                match event.seen {
                    Seen::Died => self.programs.node_died(event.at, event.node),
                    Seen::Serves => self.programs.node_serves(event.at, event.node),
                    Seen::Broken(error) => return Err(error),
                }
                // A program may wait for it.
                self.programs.tick(event.at, &mut self.orders);
            }
            Some(Met { at, index }) = proxies.met.recv() => self.programs.fault_began(at, index),
            () = tokio::time::sleep_until(deadline) => {
                self.programs.tick(self.clock.now().mono, &mut self.orders);
            }
        }
        Ok(())
    }

    fn next_fault(&self) -> Option<Instant> {
        let (at, ..) = self.schedule.front()?;
        Some(self.programs.begun()? + *at)
    }

    fn give_faults(&mut self, cluster: &mut impl Cluster, proxies: &Proxies) {
        let now = self.clock.now().mono;
        while self.next_fault().is_some_and(|due| due <= now) {
            match self.schedule.pop_front() {
                Some((_, index, Step::Act(action))) => {
                    if let Some(node) = self.programs.whom(index) {
                        self.programs.fault_began(now, index);
                        cluster.act(node, action);
                    }
                }
                Some((_, index, Step::Count)) => proxies.arm(index),
                Some((_, index, step @ (Step::CutLink | Step::MendLink))) => {
                    self.programs.fault_began(now, index);
                    let fault = self.programs.experiment().faults.get(index);
                    if let Some(FaultKind::CutLink { between, one_way, .. }) = fault.map(|fault| &fault.what) {
                        proxies.silences.set(between, *one_way, step == Step::CutLink);
                    }
                }
                None => return,
            }
        }
    }
}

/// What a fault requires of a run mode, each so long after it began.
fn steps_of(fault: &Fault) -> Vec<(Duration, Step)> {
    let at_once = |action| vec![(Duration::ZERO, Step::Act(action))];
    match &fault.what {
        FaultKind::Down { how, .. } => match how {
            Death::Kill { dying: Duration::ZERO } => at_once(Action::Kill),
            Death::Kill { dying } => vec![(Duration::ZERO, Step::Act(Action::Stop)), (*dying, Step::Act(Action::Kill))],
            Death::Shutdown => at_once(Action::Terminate),
            Death::PowerCut { batches } => at_once(Action::PowerCut { batches: *batches }),
            // The run modes refuse it.
            Death::TornWrite { .. } => Vec::new(),
            Death::DiskLost => at_once(Action::LoseDisk),
        },
        FaultKind::Pause { .. } => at_once(Action::Stop),
        FaultKind::CutLink { .. } => vec![(Duration::ZERO, Step::CutLink)],
        FaultKind::Frame(_) => vec![(Duration::ZERO, Step::Count)],
        // Both run modes reject it.
        FaultKind::LogDir { .. } => Vec::new(),
    }
}

/// What ends a fault, so long after it is to end.
fn end_of(fault: &Fault, timing: Timing) -> Option<(Duration, Step)> {
    match &fault.what {
        FaultKind::Down { restart, .. } => {
            let boot = restart.as_ref()?.boot;
            Some((if timing.boot_is_ours { boot } else { Duration::ZERO }, Step::Act(Action::Start)))
        }
        FaultKind::Pause { .. } => Some((Duration::ZERO, Step::Act(Action::Continue))),
        FaultKind::CutLink { .. } => Some((Duration::ZERO, Step::MendLink)),
        FaultKind::Frame(_) | FaultKind::LogDir { .. } => None,
    }
}

/// What the experiment's faults ask for, each once.
pub fn actions_of<'a>(faults: impl Iterator<Item = &'a Fault>, timing: Timing) -> Vec<Action> {
    let acted = |(_, step)| match step {
        Step::Act(action) => Some(action),
        Step::Count | Step::CutLink | Step::MendLink => None,
    };
    let steps = faults.flat_map(|fault| steps_of(fault).into_iter().chain(end_of(fault, timing)));
    let mut actions: Vec<Action> = steps.filter_map(acted).collect();
    actions.sort();
    actions.dedup_by_key(|action| action.name());
    actions
}

/// Ends a run when the user asks for it, so that what it started can be cleaned up.
pub async fn unless_interrupted<T>(run: impl Future<Output = Result<T, PlaceError>>) -> Result<T, PlaceError> {
    let mut signals =
        StopSignals::install().map_err(|error| PlaceError::failed("cannot install signal handlers", error))?;
    tokio::select! {
        ran = run => ran,
        _ = signals.next() => Err(PlaceError::Interrupted),
    }
}
