//! The simulation state (processes, links, clock and queue) and the step function.
//!
//! Everything that will happen is an [`Item`] in one queue, ordered by time. [`World::step`] executes items until one
//! of them produces an [`Event`]. Most events *feed* an input to a node: the node handles it, and its effects are
//! executed, which queues further items. Some items, such as an ACK, change the state without an event.
//!
//! Each event has an *ordinal*, which is its number in the simulation. Its `cause` is the event that scheduled it, and
//! `earlier` has any further causes. It is added to the world's hash, and passed to the caller's [`Trace`].
//!
//! A process has a [`Machine`], which is its node and its disk. Each start of a process begins a new *run*. The other
//! files of `sim` implement more of [`World`]: effects, TCP and faults.

use super::hash::TraceHash;
use super::link::{Connection, LinkSpec, opposite};
use super::outages::Outages;
use super::process::{Process, ProcessId, ProcessRun, ProcessSpec, ProcessState};
use super::queue::{Entry, Item, Queue, QueuedCommand};
use super::trace::{Cause, Event, EventKind, Trace};
use super::trap::Traps;
use super::{Fault, Machine};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{At, CallId, Causes, Command, Effect, EventId, Input, Instant, Now, Reply, Rng};

/// 2026-01-01T00:00:00Z, the default wall-clock time at the start of a simulation.
pub(crate) const EPOCH_MS: i64 = 1_767_225_600_000;

/// The initial parameters of a world. Together with the processes and the interventions, they determine the trace.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WorldSetup {
    pub seed: u64,
    /// Milliseconds since the Unix epoch at [`Instant::ZERO`].
    pub epoch_ms: i64,
    /// The properties of every link.
    pub link: LinkSpec,
}

impl WorldSetup {
    pub fn seeded(seed: u64) -> WorldSetup {
        WorldSetup { seed, epoch_ms: EPOCH_MS, link: LinkSpec::default() }
    }
}

/// The result of one step for the runner. Further details are in the trace.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Stepped {
    pub event: EventId,
    pub at: Instant,
    /// The replies to commands that this event produced.
    pub replies: Vec<(ProcessId, CallId, Reply)>,
    pub change: Option<Change>,
}

/// A state change that a runner can wait for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Change {
    /// A fault was injected. [`World::runs`] and [`World::state`] return the resulting state.
    Fault(Fault),
    Booted(ProcessId),
    /// The process reported that it is serving.
    Serving(ProcessId),
    /// The process exited.
    Exited {
        process: ProcessId,
        code: i32,
    },
    /// The command will get no reply, because its process is not running.
    CommandLost {
        process: ProcessId,
        call: CallId,
    },
    /// See [`World::wake`].
    Woke(u64),
    /// See [`World::program_line`].
    Line {
        program: u32,
        line: u32,
    },
}

#[derive(Debug, Clone)]
pub struct World<M> {
    pub(super) setup: WorldSetup,
    pub(super) rng: Rng,
    pub(super) now: Instant,
    /// The branch of the timeline that new events belong to.
    branch: u32,
    next_ordinal: u64,
    hash: TraceHash,
    /// Whether `hash` covers the inputs and effects of nodes. See `skip_hashing`.
    hashes_inputs: bool,
    pub(super) queue: Queue,
    pub(super) processes: Vec<Process<M>>,
    /// One generator per link direction, created on first use.
    pub(super) link_rngs: BTreeMap<(ProcessId, ProcessId), Rng>,
    pub(super) connections: BTreeMap<u64, Connection>,
    pub(super) next_connection: u64,
    pub(super) traps: Traps,
    pub(super) outages: Outages,
    /// Whether a paused process refuses connections, which a real one does not.
    pub(super) refuses_while_paused: bool,
    /// A reusable effect buffer, which avoids an allocation per step.
    scratch: Vec<Effect>,
}

impl<M: Machine> World<M> {
    pub fn new(setup: WorldSetup) -> World<M> {
        World {
            setup,
            rng: Rng::new(setup.seed),
            now: Instant::ZERO,
            branch: 0,
            next_ordinal: 0,
            hash: TraceHash::default(),
            hashes_inputs: true,
            queue: Queue::default(),
            processes: Vec::new(),
            link_rngs: BTreeMap::new(),
            connections: BTreeMap::new(),
            next_connection: 0,
            traps: Traps::default(),
            outages: Outages::default(),
            refuses_while_paused: false,
            scratch: Vec::new(),
        }
    }

    /// Adds a process. It is down until [`Fault::Start`].
    pub fn add(&mut self, spec: ProcessSpec, machine: M) -> ProcessId {
        let id = ProcessId(self.processes.len() as u32);
        self.processes.push(Process::new(spec, machine));
        id
    }

    /// Leaves inputs and effects out of the trace hash, which speeds up a run that is never replayed or compared.
    pub(crate) fn skip_hashing(&mut self) {
        self.hashes_inputs = false;
    }

    /// Makes every wall clock jump. Timers are not affected.
    pub(crate) fn set_epoch_ms(&mut self, epoch_ms: i64) {
        self.setup.epoch_ms = epoch_ms;
    }

    // --- interventions ---
    // Each is scheduled at `at`, or now if `at` has passed, after the items already queued for that instant.

    /// Schedules a command. [`World::step`] returns its replies, or [`Change::CommandLost`] if the process is not
    /// running.
    pub fn command(
        &mut self,
        at: Instant,
        process: ProcessId,
        call: CallId,
        command: Command,
        because: Option<Causes>,
    ) {
        let (cause, earlier) = split_causes(because);
        let queued = QueuedCommand { process, call, command, earlier };
        self.queue
            .push(at.max(self.now), cause, Item::Command(Box::new(queued)));
    }

    pub fn fault(&mut self, at: Instant, fault: Fault, because: Option<Causes>) {
        let (cause, earlier) = split_causes(because);
        self.queue
            .push(at.max(self.now), cause, Item::Fault { fault, earlier });
    }

    /// Sets a timer for a program. It produces [`Change::Woke`] with this token.
    pub fn wake(&mut self, at: Instant, token: u64, because: Option<Causes>) {
        let (cause, earlier) = split_causes(because);
        self.queue
            .push(at.max(self.now), cause, Item::Wake { token, earlier });
    }

    /// Schedules a [`Change::Line`] at the current time, recording that a client program moves to this line. The
    /// commands of that line should have this event as their cause.
    pub fn program_line(&mut self, program: u32, line: u32, because: Option<Causes>) {
        let (cause, earlier) = split_causes(because);
        self.queue
            .push(self.now, cause, Item::Line { program, line, earlier });
    }

    /// Assigns subsequent events to this branch.
    pub fn set_branch(&mut self, branch: u32) {
        self.branch = branch;
    }

    // --- stepping ---

    /// Handles the next event. Returns `None` if there are no more events.
    pub fn step(&mut self, trace: &mut dyn Trace) -> Option<Stepped> {
        self.step_until(Instant(u64::MAX), trace)
    }

    /// Handles the next event if it happens at `limit` or before.
    pub fn step_until(&mut self, limit: Instant, trace: &mut dyn Trace) -> Option<Stepped> {
        self.step_within(limit, u64::MAX, trace)
    }

    /// How many items of the queue have been executed, including those that caused no event.
    pub(crate) fn executed(&self) -> u64 {
        self.queue.popped()
    }

    /// Handles the next event like [`World::step_until`], but stops when [`World::executed`] reaches `executed_max`.
    pub(crate) fn step_within(&mut self, limit: Instant, executed_max: u64, trace: &mut dyn Trace) -> Option<Stepped> {
        while self.executed() < executed_max
            && let Some(entry) = self.queue.pop_until(limit)
        {
            self.now = entry.at;
            if let Some(stepped) = self.execute(entry, trace) {
                return Some(stepped);
            }
        }
        None
    }

    /// Executes a queue entry. Returns `None` if it produces no event, like an ACK or a stale item.
    fn execute(&mut self, entry: Entry, trace: &mut dyn Trace) -> Option<Stepped> {
        // Each `defer_if_…` returns `None` if it has set the item aside, to be queued again later.
        let Entry { cause, item, .. } = entry;
        let item = self.defer_if_unreachable(item, cause)?;
        let item = self.defer_if_paused(item, cause)?;
        if self.is_stale(&item) {
            return None;
        }

        match item {
            Item::Input { process, input, .. } => Some(self.feed(process, *input, cause, Vec::new(), trace)),
            Item::Slice { process, token, .. } => {
                Some(self.feed(process, Input::Slice(token), cause, Vec::new(), trace))
            }
            Item::Tick { process, .. } => self.tick(process, trace),
            Item::Command(queued) => {
                let QueuedCommand { process, call, command, earlier } = *queued;
                if self.state(process) == ProcessState::Running {
                    return Some(self.feed(process, Input::Command(call, command), cause, earlier, trace));
                }
                let mut stepped = self.record_event(cause, earlier, EventKind::CommandLost { process, call }, trace);
                stepped.change = Some(Change::CommandLost { process, call });
                Some(stepped)
            }
            // The process has closed the connection since it wrote.
            Item::Written { process, conn, .. } if self.own_end(process, conn).is_none() => None,
            Item::Written { process, conn, up_to, .. } => {
                Some(self.feed(process, Input::Written { conn, up_to }, cause, Vec::new(), trace))
            }
            Item::Syn { connection } => self.syn(connection, cause, trace),
            Item::SynAck { connection } => self.syn_ack(connection, cause, trace),
            Item::Arrive { connection, side } => self.arrive(connection, side, trace),
            Item::Read { connection, side } => self.read(connection, side, trace),
            Item::Acknowledge { connection, side } => {
                self.pump(connection, side);
                None
            }
            Item::Release { connection, side } => {
                self.release(connection, side);
                None
            }
            Item::CloseCutConnection { connection } => {
                self.close_cut_connection(connection, cause);
                None
            }
            Item::Retransmit { connection, side } => {
                self.retransmit(connection, side, cause);
                None
            }
            Item::Reset { connection, side } => self.reset(connection, side, cause, trace),
            Item::Lost { conn, write, len, place, why } => {
                Some(self.record_event(cause, Vec::new(), EventKind::Lost { conn, write, len, place, why }, trace))
            }
            Item::Fault { fault, earlier } => Some(self.inject_fault(fault, cause, earlier, trace)),
            Item::Boot { process, run } => self.boot(process, run, cause, trace),
            Item::Wake { token, earlier } => {
                let mut stepped = self.record_event(cause, earlier, EventKind::Woke { token }, trace);
                stepped.change = Some(Change::Woke(token));
                Some(stepped)
            }
            Item::Line { program, line, earlier } => {
                let mut stepped = self.record_event(cause, earlier, EventKind::Line { program, line }, trace);
                stepped.change = Some(Change::Line { program, line });
                Some(stepped)
            }
        }
    }

    /// Whether the item is an input for a run of a process that has ended.
    fn is_stale(&self, item: &Item) -> bool {
        match item {
            Item::Input { process, run, .. }
            | Item::Slice { process, run, .. }
            | Item::Tick { process, run }
            | Item::Written { process, run, .. } => !self.is_current_run(*process, *run),
            _ => false,
        }
    }

    /// Defers the item until its process resumes if that process is paused; otherwise returns it. Handshakes and
    /// arrivals are never deferred, because the kernel handles them.
    fn defer_if_paused(&mut self, item: Item, cause: Option<Cause>) -> Option<Item> {
        let process = match &item {
            Item::Input { process, .. }
            | Item::Written { process, .. }
            | Item::Slice { process, .. }
            | Item::Tick { process, .. } => Some(*process),
            Item::Command(queued) => Some(queued.process),
            Item::Read { connection, side } => self.end(*connection, opposite(*side)).map(|end| end.process),
            Item::Reset { connection, side } => self.end(*connection, *side).map(|end| end.process),
            _ => None,
        };

        match process {
            Some(process) if self.state(process) == ProcessState::Paused => {
                self.process_mut(process)?.stalled.push((item, cause));
                None
            }
            _ => Some(item),
        }
    }

    /// Delivers an input, or defers it if the process is paused.
    pub(super) fn feed_or_stall(
        &mut self,
        process: ProcessId,
        input: Input,
        cause: Option<Cause>,
        trace: &mut dyn Trace,
    ) -> Option<Stepped> {
        if self.state(process) == ProcessState::Running {
            return Some(self.feed(process, input, cause, Vec::new(), trace));
        }

        let owner = self.process_mut(process)?;
        let run = owner.run_number();
        owner
            .stalled
            .push((Item::Input { process, run, input: Box::new(input) }, cause));
        None
    }

    /// Calls [`crate::protocol::node::Node::handle`] once, executes the effects and records the event.
    pub(super) fn feed(
        &mut self,
        process: ProcessId,
        input: Input,
        cause: Option<Cause>,
        earlier: Vec<EventId>,
        trace: &mut dyn Trace,
    ) -> Stepped {
        let id = self.next_id();
        let mut stepped = Stepped { event: id, at: self.now, replies: Vec::new(), change: None };
        self.hash.begin(self.now, cause, &earlier);
        if self.hashes_inputs {
            self.hash.handled(process.0, &input);
        }

        let mut effects = std::mem::take(&mut self.scratch);
        effects.clear();
        // The node consumes the input, so the trace needs a copy.
        let input_copy = trace.keeps().then(|| input.clone());
        let now = self.clock(process);
        if let Some(owner) = self.processes.get_mut(process.0 as usize) {
            owner.machine.handle(At { event: id, now }, input, &mut effects);
        }
        if self.hashes_inputs {
            self.hash.effects(&effects);
        }

        for (index, effect) in effects.iter().enumerate() {
            let effect_cause = Cause { event: id, effect: Some(index as u32) };
            self.execute_effect(process, &effect.kind, effect_cause, &mut stepped);
        }
        self.set_timer(process, id);

        // The effects go to the trace. If it keeps nothing, their buffer is reused.
        match input_copy {
            Some(input) => {
                let what = EventKind::Handled { process, input, effects };
                trace.event(Event { id, at: self.now, cause, earlier, what });
            }
            None => self.scratch = effects,
        }
        stepped
    }

    /// Records an event that no node handles.
    pub(super) fn record_event(
        &mut self,
        cause: Option<Cause>,
        earlier: Vec<EventId>,
        what: EventKind,
        trace: &mut dyn Trace,
    ) -> Stepped {
        let id = self.next_id();
        self.hash.begin(self.now, cause, &earlier);
        self.hash.event_kind(&what);
        if trace.keeps() {
            trace.event(Event { id, at: self.now, cause, earlier, what });
        }
        Stepped { event: id, at: self.now, replies: Vec::new(), change: None }
    }

    fn next_id(&mut self) -> EventId {
        let id = EventId { branch: self.branch, ordinal: self.next_ordinal };
        self.next_ordinal += 1;
        id
    }

    // --- timers ---

    /// Delivers a tick if the process's deadline has come, and otherwise requeues it.
    fn tick(&mut self, process: ProcessId, trace: &mut dyn Trace) -> Option<Stepped> {
        let now = self.now;
        let timer = &mut self.process_mut(process)?.timer;
        // The earliest queued tick is the one that has just left the queue.
        if timer.queued.is_some_and(|queued| queued <= now) {
            timer.queued = None;
        }

        let (deadline, set_by) = timer.wanted?;
        if deadline > now {
            self.queue_tick(process);
            return None;
        }
        Some(self.feed(process, Input::Tick, Some(set_by.into()), Vec::new(), trace))
    }

    /// Asks the node for its deadline after `event`, and makes sure that a tick is queued for it.
    fn set_timer(&mut self, process: ProcessId, event: EventId) {
        let Some(owner) = self.process_mut(process) else { return };
        if owner.state != ProcessState::Running {
            return;
        }

        let deadline = owner.machine.next_timeout();
        // An unchanged future deadline keeps the event that first set it as the cause of its tick.
        let has_changed = deadline != owner.timer.wanted.map(|(at, _)| at);
        let is_due = deadline.is_some_and(|at| at <= self.now);
        if has_changed || is_due {
            self.processes[process.0 as usize].timer.wanted = deadline.map(|at| (at, event));
        }
        self.queue_tick(process);
    }

    /// Queues a tick for the process's deadline, unless one is already queued for that time or earlier.
    fn queue_tick(&mut self, process: ProcessId) {
        let now = self.now;
        let Some(owner) = self.process_mut(process) else { return };
        let Some((deadline, _)) = owner.timer.wanted else { return };
        let at = deadline.max(now);
        if owner.timer.queued.is_some_and(|queued| queued <= at) {
            return;
        }

        owner.timer.queued = Some(at);
        let run = owner.run_number();
        self.queue.push(at, None, Item::Tick { process, run });
    }

    // --- queries ---

    pub fn now(&self) -> Instant {
        self.now
    }

    /// Both clocks as this process sees them.
    pub fn clock(&self, process: ProcessId) -> Now {
        let offset_ms = self.process(process).map_or(0, |process| process.spec.wall_offset_ms);
        let passed_ms = i64::try_from(self.now.0 / 1000).unwrap_or(i64::MAX);
        let wall_ms = self
            .setup
            .epoch_ms
            .saturating_add(passed_ms)
            .saturating_add(offset_ms);
        Now { mono: self.now, wall_ms }
    }

    /// The time of the next queued item. No event occurs earlier.
    pub fn next_at(&self) -> Option<Instant> {
        self.queue.next_at()
    }

    /// The ordinal of the next event, which equals the number of events so far.
    pub fn next_ordinal(&self) -> u64 {
        self.next_ordinal
    }

    /// The hash of every event so far.
    pub fn trace_hash(&self) -> TraceHash {
        self.hash
    }

    /// A hash of the trace so far and of the pending state. Equal histories have equal state hashes, so a mismatch
    /// shows that a replay has diverged.
    pub fn state_hash(&self) -> u64 {
        let mut hash = self.hash;
        hash.word(self.now.0);
        hash.word(self.next_ordinal);

        // The sum is independent of the heap's iteration order, which is unspecified.
        let queue_hash = self.queue.keys().fold(0u64, |sum, (at, ordinal)| {
            let mut key_hash = TraceHash::default();
            key_hash.word(at.0);
            key_hash.word(ordinal);
            sum.wrapping_add(key_hash.value())
        });
        hash.word(queue_hash);
        let (cuts, undelivered) = self.outages.len();
        hash.word(cuts << 32 | undelivered);

        for process in &self.processes {
            hash.word(process.state as u64);
            hash.word(u64::from(process.run_number()));
            hash.word(process.machine.next_timeout().map_or(u64::MAX, |at| at.0));
        }

        for (number, connection) in &self.connections {
            hash.word(*number);
            for (end, pipe) in connection.ends.iter().zip(&connection.pipes) {
                hash.word(u64::from(end.open) | u64::from(end.reads_paused) << 1 | u64::from(end.reading) << 2);
                hash.word(pipe.waiting.len() as u64);
                hash.word(pipe.unsent.len() as u64);
                hash.word(pipe.in_flight.len() as u64);
                hash.word(pipe.unread.len() as u64);
                hash.word(u64::from(pipe.hold.is_some()) | u64::from(pipe.cut.is_some()) << 1);
            }
        }
        hash.value()
    }

    pub fn process_ids(&self) -> impl Iterator<Item = ProcessId> + use<M> {
        (0..self.processes.len() as u32).map(ProcessId)
    }

    pub fn find(&self, name: &str) -> Option<ProcessId> {
        self.process_ids()
            .find(|id| self.process(*id).is_some_and(|process| process.spec.name == name))
    }

    pub fn spec(&self, process: ProcessId) -> Option<&ProcessSpec> {
        self.process(process).map(|process| &process.spec)
    }

    /// Read-only access to the machine, whether or not its process is running.
    pub fn machine(&self, process: ProcessId) -> Option<&M> {
        self.process(process).map(|process| &process.machine)
    }

    /// Gives access to a machine, to exchange data with it between steps. A replay must make the same changes.
    pub(crate) fn machine_mut(&mut self, process: ProcessId) -> Option<&mut M> {
        self.process_mut(process).map(|process| &mut process.machine)
    }

    /// Replaces the machine of a process that is not running.
    pub(crate) fn replace_machine(&mut self, process: ProcessId, machine: M) {
        if let Some(process) = self.process_mut(process) {
            process.machine = machine;
        }
    }

    /// The state of a process, which is [`ProcessState::Down`] for one that was never added.
    pub fn state(&self, process: ProcessId) -> ProcessState {
        self.process(process)
            .map_or(ProcessState::Down, |process| process.state)
    }

    /// Whether a controlled shutdown of the process is in progress.
    pub(crate) fn is_shutting_down(&self, process: ProcessId) -> bool {
        self.process(process).is_some_and(|process| process.shutting_down)
    }

    /// All runs of the process, oldest first.
    pub fn runs(&self, process: ProcessId) -> &[ProcessRun] {
        self.process(process).map_or(&[], |process| &process.runs)
    }

    pub(super) fn process(&self, process: ProcessId) -> Option<&Process<M>> {
        self.processes.get(process.0 as usize)
    }

    pub(super) fn process_mut(&mut self, process: ProcessId) -> Option<&mut Process<M>> {
        self.processes.get_mut(process.0 as usize)
    }

    /// Whether the process is running or paused, and `run` is its current run.
    pub(super) fn is_current_run(&self, process: ProcessId, run: u32) -> bool {
        self.process(process)
            .is_some_and(|process| process.is_alive() && process.run_number() == run)
    }
}

/// Splits causes into the one that schedules an item, and the additional ones.
fn split_causes(because: Option<Causes>) -> (Option<Cause>, Vec<EventId>) {
    match because {
        None => (None, Vec::new()),
        Some(Causes { now, earlier }) => (Some(now.into()), earlier),
    }
}
