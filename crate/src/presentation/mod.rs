//! A run over time, its views, the checker of exercises, and the output of commands.

pub(crate) mod checker;
pub(crate) mod commands;
pub(crate) mod history;
pub(crate) mod session;
pub(crate) mod view;
