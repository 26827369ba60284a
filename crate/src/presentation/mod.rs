//! Turns a simulated run into what a user sees. `history` records the run so that it can be rewound, `view` derives the
//! data that the page draws, and `session` is the page's handle on both. `checker` tests answers to exercises, and
//! `commands` produces the output of the command line.

pub(crate) mod checker;
pub(crate) mod commands;
pub(crate) mod history;
pub(crate) mod session;
pub(crate) mod view;
