//! Small parts that know nothing of Kafka.

#[cfg(any(test, all(target_arch = "wasm32", feature = "compact-maps")))]
pub(crate) mod compact;
pub(crate) mod message;
pub(crate) mod numbered;
pub(crate) mod pasted;
pub(crate) mod scrollback;
pub(crate) mod sh;
pub(crate) mod sorting;
pub(crate) mod spelling;

// Maps and sets with a deterministic iteration order.
#[cfg(all(target_arch = "wasm32", feature = "compact-maps"))]
pub(crate) use compact as ordered;
#[cfg(not(all(target_arch = "wasm32", feature = "compact-maps")))]
pub(crate) use std::collections as ordered;
