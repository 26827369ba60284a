//! Runs nodes as child processes, one `steplog broker` each.
//!
//! [`NodeProcess`] starts, signals and awaits a node. [`Ports`] and [`TemporaryDirectory`] provide its resources.

mod directory;
mod ports;
mod process;
pub mod topology;

pub use directory::TemporaryDirectory;
pub use ports::{HOST, Ports, choose_port};
pub use process::{NodeProcess, ProcessEvent};
