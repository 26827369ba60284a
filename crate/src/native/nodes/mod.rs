//! Runs nodes as child processes, one `steplog broker` each.
//!
//! [`NodeProcess`] starts, signals and awaits a node. [`Ports`] and [`TemporaryDirectory`] provide its resources.
//! `topology`, `leadership` and `wait` also serve the nodes that `testing` runs on threads.

mod directory;
pub(crate) mod leadership;
mod ports;
mod process;
pub(crate) mod topology;
pub(crate) mod wait;

pub(crate) use directory::{TemporaryDirectory, check_data_directory};
pub(crate) use ports::{ClientAccess, Ports, choose_port};
pub(crate) use process::{NodeProcess, ProcessEvent};
