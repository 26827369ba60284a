//! The codecs' wasm for `npm start`. See `engine.rs`.

#[cfg(target_arch = "wasm32")]
use steplog_codecs as _;
