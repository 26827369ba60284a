//! A simulated process and the history of its runs.

use super::queue::Item;
use super::trace::Cause;
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{Duration, EventId, Instant, ListenerId, Rng};

/// Identifies a process. Processes are numbered from 0 in the order in which they were added.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
pub struct ProcessId(pub u32);

/// The configuration of a process.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProcessSpec {
    /// Must be unique, because the process's random seeds are derived from it.
    pub name: String,
    /// The host name that other processes connect to. Several processes may share one.
    pub host: String,
    /// Added to the world's wall clock.
    pub wall_offset_ms: i64,
    /// How long an fsync takes.
    pub flush_delay: Duration,
}

impl ProcessSpec {
    /// A process whose host name is `name`, with no clock skew and an fsync time of 1 ms.
    pub fn named(name: &str) -> ProcessSpec {
        ProcessSpec {
            name: name.to_owned(),
            host: name.to_owned(),
            wall_offset_ms: 0,
            flush_delay: Duration::from_ms(1),
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ProcessState {
    /// Never started, killed, or exited.
    Down,
    /// Spawned, but its node does not exist yet and it has no listeners.
    Booting,
    Running,
    /// Paused by SIGSTOP. Its kernel still accepts connections and data.
    Paused,
}

/// The timestamps and exit code of one run of a process.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ProcessRun {
    pub spawned_at: Instant,
    /// When the node was created, after the boot time.
    pub started_at: Option<Instant>,
    /// When the node first emitted [`crate::protocol::node::Note::Serving`].
    pub serving_at: Option<Instant>,
    pub dead_at: Option<Instant>,
    /// The exit code, if the process exited rather than being killed.
    pub exit_code: Option<i32>,
}

#[derive(Debug, Clone)]
pub(super) struct Process<M> {
    pub spec: ProcessSpec,
    pub machine: M,
    pub state: ProcessState,
    pub runs: Vec<ProcessRun>,
    /// The bound listeners, by port.
    pub listeners: BTreeMap<u16, ListenerId>,
    pub timer: Timer,
    /// The items that became due while the process was paused, in order.
    pub stalled: Vec<(Item, Option<Cause>)>,
    pub powered_off: bool,
    /// Whether a controlled shutdown has been requested.
    pub shutting_down: bool,
    /// The boot time of a start that is deferred until the process exits.
    pub next_boot: Option<Duration>,
}

/// The timer of a process. When its deadline is postponed, the queued tick is not removed. A tick that comes up too
/// early is requeued without an event.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Timer {
    /// The node's current deadline, and the event that set it.
    pub wanted: Option<(Instant, EventId)>,
    /// The earliest tick in the queue.
    pub queued: Option<Instant>,
}

impl<M> Process<M> {
    pub(crate) fn new(spec: ProcessSpec, machine: M) -> Process<M> {
        Process {
            spec,
            machine,
            state: ProcessState::Down,
            runs: Vec::new(),
            listeners: BTreeMap::new(),
            timer: Timer::default(),
            stalled: Vec::new(),
            powered_off: false,
            shutting_down: false,
            next_boot: None,
        }
    }

    /// The number of the current or latest run, from 1; 0 if the process was never started.
    pub(crate) fn run_number(&self) -> u32 {
        self.runs.len() as u32
    }

    /// Ends the current run and discards its listeners, pending items and timer.
    pub(crate) fn go_down(&mut self, now: Instant) {
        self.state = ProcessState::Down;
        self.listeners.clear();
        self.stalled.clear();
        self.shutting_down = false;
        self.timer = Timer::default();
        if let Some(latest) = self.runs.last_mut() {
            latest.dead_at = Some(now);
        }
    }

    pub(crate) fn is_alive(&self) -> bool {
        matches!(self.state, ProcessState::Running | ProcessState::Paused)
    }
}

/// The random generator for one direction of a link. It is derived from the process names, so it does not depend on
/// process ids or on traffic over other links.
pub(super) fn link_rng<M>(rng: &Rng, processes: &[Process<M>], (from, to): (ProcessId, ProcessId)) -> Rng {
    let name = |id: ProcessId| {
        processes
            .get(id.0 as usize)
            .map_or("", |process| process.spec.name.as_str())
    };
    rng.fork("link").fork(name(from)).fork(name(to))
}
