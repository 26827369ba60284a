//! steplog's `codecs` module as a wasm of its own, without the rest of the engine.
//!
//! The source is in `steplog`, so that its Cargo package depends on no unpublished crate.

#![cfg(target_arch = "wasm32")]
#![forbid(unsafe_code)]

#[path = "../../src/protocol/codecs/mod.rs"]
mod codecs;
#[cfg(feature = "web")]
pub mod web;

pub use codecs::{Codec, Refused, compress, decompress};
