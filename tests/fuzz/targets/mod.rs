//! The fuzz targets. Each one panics if an input makes steplog panic or breaks a property.
//!
//! This is the library of the cargo-fuzz crate, and a module of `tests/core`, which runs the targets on their seeds and on
//! the inputs that once failed. Both run in the repository's root.

mod batches;
mod expressions;
mod frames;
mod input;
mod java;
mod lesson;
mod programs;
mod properties;
mod seeds;
mod segments;
mod server;

pub struct Target {
    pub name: &'static str,
    pub run: fn(&[u8]),
    /// The first corpus, from recordings of Apache Kafka and from the experiments.
    pub seeds: fn() -> Vec<Vec<u8>>,
    /// Words that mutation would rarely find.
    pub words: fn() -> Vec<Vec<u8>>,
}

pub const TARGETS: [Target; 7] = [
    frames::TARGET,
    batches::TARGET,
    segments::TARGET,
    properties::TARGET,
    programs::TARGET,
    expressions::TARGET,
    java::TARGET,
];
