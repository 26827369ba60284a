//! Linux, macOS and the BSDs.

pub(crate) mod files;
pub(crate) mod processes;
pub(crate) mod signals;
