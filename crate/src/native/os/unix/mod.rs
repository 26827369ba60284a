//! Linux, macOS and the BSDs.

pub mod files;
pub mod processes;
pub mod signals;
