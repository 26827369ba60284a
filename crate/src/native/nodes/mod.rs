//! Runs nodes as child processes, one `steplog broker` each.
//!
//! [`NodeProcess`] starts, signals and awaits a node. [`Ports`] and [`TemporaryDirectory`] provide its resources.
//! `topology`, `leadership` and `wait` also serve the nodes that `testing` runs on threads.

mod directory;
pub mod leadership;
mod ports;
mod process;
pub mod topology;
pub mod wait;

pub use directory::{TemporaryDirectory, check_data_directory};
pub use ports::{ClientAccess, Ports, choose_port};
pub use process::{NodeProcess, ProcessEvent};
