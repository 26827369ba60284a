//! An experiment in the simulator, with a console and real clients.

pub(crate) mod console;
pub(crate) mod embedded;
pub(crate) mod findings;
pub(crate) mod gateway;
pub(crate) mod simulation;
