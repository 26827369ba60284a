//! Our own nodes as child processes of this one: `steplog broker`, a process each.
//!
//! [`NodeProcess`] starts, signals and awaits one; [`Ports`] and [`TemporaryDirectory`] are what nodes need besides.

mod directory;
mod ports;
mod process;
pub mod topology;

pub use directory::TemporaryDirectory;
pub use ports::{HOST, Ports, choose_port};
pub use process::{Life, NodeProcess};
