//! The deterministic simulator: the shell that the web page and `steplog run` use.
//!
//! It owns the virtual clock, the event queue, the links and the processes. Its inputs are machines ([`Machine`]: a
//! server with its disk, or a client), commands and faults. Its outputs are replies and a trace of events. Each
//! [`World::step`] handles exactly one event. The same setup, seed and interventions give the same trace on every
//! platform.
//!
//! | Module | Contents |
//! |---|---|
//! | `world` | processes, clock and the step function |
//! | `effects` | execution of a node's effects |
//! | `network` | TCP handshakes, delivery, resets and data loss |
//! | `link` | one TCP connection: buffers, window, order, bandwidth |
//! | `fault` | process, disk and link faults |
//! | `verb` | the names of faults |
//! | `outages` | network partitions, powered-off hosts and retransmission |
//! | `frame_fault` | faults on one frame: hold, cut before, cut after, send again |
//! | `trap` | injects a frame fault into the n-th matching frame |
//! | `process` | the state of a process and the history of its runs |
//! | `machine` | the interface to the node in a process |
//! | `queue` | scheduled items, ordered by time and insertion order |
//! | `trace` | events and their store |
//! | `hash` | the trace hash |
//! | `frames` | frames reconstructed from a trace |
//! | `provenance` | the direct causes of an event |
//! | `invariants` | the invariant checker |
//! | `replay` | the interface for replaying from a keyframe |

mod effects;
mod event_size;
mod fault;
mod frame_fault;
mod frames;
mod hash;
mod invariants;
mod link;
mod machine;
mod network;
mod outages;
mod partition_model;
mod process;
mod provenance;
mod queue;
mod replay;
mod trace;
mod trap;
mod verb;
mod world;

pub(crate) use link::peer_of;
pub use trace::{NoTrace, Trace};

pub use self::fault::*;
pub use self::frame_fault::{FrameAction, FrameId};
pub use self::frames::*;
pub use self::hash::TraceHash;
pub(crate) use self::invariants::{InvariantViolation, Invariants, Violation};
pub use self::link::LinkSpec;
pub use self::machine::*;
pub use self::process::{ProcessId, ProcessRun, ProcessSpec, ProcessState};
pub use self::provenance::*;
pub use self::replay::{ReplayDiverged, Replayable};
pub use self::trace::*;
pub use self::trap::Trap;
pub(crate) use self::verb::Verb;
pub use self::world::*;
