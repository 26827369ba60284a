//! An experiment's faults: what each affects, when it starts and ends, and which [`sim::Fault`]s implement it.

use serde::{Deserialize, Serialize};

use super::Role;
use crate::protocol::node::Duration;
use crate::simulator::script::expression::Expr;
use crate::simulator::script::{Measures, Party};
use crate::simulator::sim::{self, FrameAction, ProcessId, Verb};

/// A `[[fault]]` of an experiment file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fault {
    pub begins: When,
    pub what: FaultKind,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FaultKind {
    /// A node stops, and optionally restarts.
    Down { node: NodeSelector, how: StopMode, restart: Option<Restart> },
    /// SIGSTOP, then SIGCONT.
    Pause { node: NodeSelector, ends: Until },
    /// Blocks traffic from the first party to the second, and in reverse unless `one_way` is set.
    CutLink { between: [Party; 2], one_way: bool, ends: Until },
    /// Affects one request or response.
    Frame(FrameFault),
    /// The log directory with this zero-based index fails until the node restarts.
    LogDir { node: NodeSelector, log_dir: u32 },
    /// SIGKILL for a Java program, `delay` after the fault's time or condition.
    KillClient { client: String, delay: Duration, restart: Option<Until> },
}

/// How a node stops. [`sim::Fault`] describes the effects.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum StopMode {
    /// SIGKILL, after a pause of `dying`.
    Kill {
        dying: Duration,
    },
    Shutdown,
    PowerCut {
        batches: Option<u32>,
    },
    DiskLost,
    TornWrite {
        bytes: u32,
    },
}

/// Which node a fault affects.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum NodeSelector {
    Node(i32),
    /// An expression that gives the node's id. It is evaluated when the fault starts.
    Expression(Expr),
}

/// The start or the end of a fault.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FaultTransition {
    Begins,
    /// The fault ends, or the node that it stopped restarts.
    Ends,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FrameFault {
    pub action: FrameAction,
    /// The side that opens the connection.
    pub client: Party,
    pub node: i32,
    pub listener: Role,
    pub api_key: i16,
    pub direction: Direction,
    /// Which of the matching frames is affected. The first is 1.
    pub nth: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Direction {
    Request,
    Response,
}

/// When a fault starts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum When {
    At(Duration),
    /// The fault starts as soon as the condition is true.
    Once(Expr),
}

/// When a fault ends.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Until {
    /// The fault ends this long after its start.
    After(Duration),
    /// The fault ends as soon as the condition is true.
    Once(Expr),
}

/// A new process on the existing disk.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Restart {
    pub when: Until,
    /// The time until the new process accepts connections. `--bootstrap` ignores it, because Kafka has its own start-up
    /// time.
    pub boot: Duration,
}

impl StopMode {
    fn fault(&self, process: ProcessId) -> sim::Fault {
        match *self {
            StopMode::Kill { dying } if dying > Duration::ZERO => sim::Fault::Die { process, dying },
            StopMode::Kill { .. } => sim::Fault::Kill(process),
            StopMode::Shutdown => sim::Fault::Shutdown(process),
            StopMode::PowerCut { batches } => sim::Fault::PowerCut { process, batches },
            StopMode::DiskLost => sim::Fault::DiskLost(process),
            StopMode::TornWrite { bytes } => sim::Fault::TornWrite { process, bytes },
        }
    }
}

impl NodeSelector {
    pub fn node(&self, measures: &Measures) -> Option<i32> {
        match self {
            NodeSelector::Node(node) => Some(*node),
            NodeSelector::Expression(expr) => expr.number(measures),
        }
    }
}

impl Fault {
    /// The condition that starts or ends the fault. `None` if a time does.
    pub(crate) fn condition(&self, transition: FaultTransition) -> Option<&Expr> {
        match transition {
            FaultTransition::Begins => match &self.begins {
                When::Once(condition) => Some(condition),
                When::At(_) => None,
            },
            FaultTransition::Ends => match self.what.ends()? {
                Until::Once(condition) => Some(condition),
                Until::After(_) => None,
            },
        }
    }
}

impl FaultKind {
    /// The Java program that the fault kills.
    pub(crate) fn client(&self) -> Option<&str> {
        if let FaultKind::KillClient { client, .. } = self { Some(client) } else { None }
    }

    /// The node that the fault affects. `None` for a fault on a link, a frame or a client.
    pub(crate) fn node(&self) -> Option<&NodeSelector> {
        match self {
            FaultKind::Down { node, .. } | FaultKind::Pause { node, .. } | FaultKind::LogDir { node, .. } => Some(node),
            FaultKind::CutLink { .. } | FaultKind::Frame(_) | FaultKind::KillClient { .. } => None,
        }
    }

    pub(crate) fn is_on_frames(&self) -> bool {
        matches!(self, FaultKind::Frame(_))
    }

    /// Whether the fault's target is known before the fault starts.
    ///
    /// A node that an expression selects is not known. Nor is a frame, because frames are counted only once the fault
    /// has started.
    pub fn is_known_before(&self) -> bool {
        !self.is_on_frames() && !matches!(self.node(), Some(NodeSelector::Expression(_)))
    }

    /// When the fault ends or its node restarts. `None` if never.
    pub fn ends(&self) -> Option<&Until> {
        match self {
            FaultKind::Down { restart, .. } => restart.as_ref().map(|restart| &restart.when),
            FaultKind::Pause { ends, .. } | FaultKind::CutLink { ends, .. } => Some(ends),
            FaultKind::KillClient { restart, .. } => restart.as_ref(),
            FaultKind::Frame(_) | FaultKind::LogDir { .. } => None,
        }
    }

    /// The fault's verb in an experiment file, and its numeric key with the value, if it has one.
    pub(super) fn spelling(&self) -> (Verb, Option<(&'static str, u64)>) {
        match self {
            FaultKind::Down { how, .. } => match *how {
                StopMode::Kill { dying } => (Verb::Kill, (dying > Duration::ZERO).then(|| ("dying_ms", dying.as_ms()))),
                StopMode::Shutdown => (Verb::Shutdown, None),
                StopMode::PowerCut { batches } => (Verb::PowerCut, batches.map(|count| ("batches", count.into()))),
                StopMode::TornWrite { bytes } => (Verb::PowerCut, Some(("bytes", bytes.into()))),
                StopMode::DiskLost => (Verb::DiskLost, None),
            },
            FaultKind::KillClient { .. } => (Verb::Kill, None),
            FaultKind::Pause { .. } => (Verb::Pause, None),
            FaultKind::CutLink { .. } => (Verb::CutLink, None),
            FaultKind::Frame(fault) => (fault.action.verb(), None),
            FaultKind::LogDir { log_dir, .. } => (Verb::LogDirFails, Some(("log_dir", (*log_dir).into()))),
        }
    }

    /// The simulator's faults that start and end this one.
    ///
    /// `node` and `party` look up the process of a target. Returns `None` for a fault on a frame or a client, and if a
    /// target has no process.
    pub(crate) fn start_and_end(
        &self,
        node: impl Fn(&NodeSelector) -> Option<ProcessId>,
        party: impl Fn(&Party) -> Option<ProcessId>,
    ) -> Option<(sim::Fault, Option<sim::Fault>)> {
        Some(match self {
            FaultKind::Down { node: selector, how, restart } => {
                let process = node(selector)?;
                let end = restart
                    .as_ref()
                    .map(|restart| sim::Fault::Start { process, boot: restart.boot });
                (how.fault(process), end)
            }
            FaultKind::Pause { node: selector, .. } => {
                let process = node(selector)?;
                (sim::Fault::Pause(process), Some(sim::Fault::Resume(process)))
            }
            FaultKind::CutLink { between: [one, other], one_way, .. } => {
                let between = (party(one)?, party(other)?);
                let one_way = *one_way;
                (sim::Fault::CutLink { between, one_way }, Some(sim::Fault::HealLink { between, one_way }))
            }
            FaultKind::LogDir { node: selector, log_dir } => {
                (sim::Fault::LogDirFails { process: node(selector)?, log_dir: *log_dir }, None)
            }
            FaultKind::Frame(_) | FaultKind::KillClient { .. } => return None,
        })
    }
}
