//! The identity of a producer or a consumer in a run.

use crate::simulator::sim::ProcessId;

/// A client comes from the experiment file, from a program outside the simulation, or from a console tool. Console
/// tools run one after another in a terminal, which is one simulated process.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ClientRef {
    /// A client that the experiment declares, by its index.
    Declared(usize),
    /// A program outside the simulation. It has the id of its gateway, which is the simulated process that forwards its
    /// frames, and its index among that gateway's clients.
    Real(ProcessId, usize),
    /// The latest producer of one terminal.
    ToolProducer(ProcessId),
    /// Any producer that ran in a terminal before the latest one. The page does not draw it.
    EarlierProducer,
    /// The latest consumer of one terminal.
    ToolConsumer(ProcessId),
    /// A consumer that ran in a terminal before the latest one, by its [`super::ToolClient::number`].
    EarlierConsumer(u64),
}
