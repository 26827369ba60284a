//! The simulator, driven through its public API with toy nodes: links, faults and determinism.

mod determinism;
mod faults;
mod frame_faults;
mod links;
mod silence;
mod toy;
