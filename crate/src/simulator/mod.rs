//! The simulator, the experiment file, and the programs of its clients.

pub(crate) mod experiment;
pub(crate) mod intercept;
pub(crate) mod runner;
pub(crate) mod script;
pub(crate) mod sim;
