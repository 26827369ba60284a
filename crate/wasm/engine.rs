//! The engine's wasm for `npm start`. As an example, it links the same compiled library as `wasm-pack test` does.

#[cfg(target_arch = "wasm32")]
use steplog as _;
