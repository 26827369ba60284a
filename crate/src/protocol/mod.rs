//! What nodes and shells share: inputs, effects, the disk, the wire format and the configuration.

#[cfg(not(target_arch = "wasm32"))]
pub(crate) mod codecs;
pub(crate) mod config;
pub(crate) mod disk;
pub(crate) mod node;
pub(crate) mod record;
pub mod wire;
