//! A run over time. It takes an experiment and a reader's actions, and provides the run's events as rows and its state
//! at any position. A *position* is a point between two events.
//!
//! Each part imports only from those above it.
//!
//! | part | contents |
//! |---|---|
//! | `error`, `action` | a run's errors, and what a reader can do to it |
//! | `status`, `why_kind`, `fault` | status enums, and how faults are displayed |
//! | `state` | what the simulation holds now: groups, transactions, logs and the database |
//! | `event_log` | the events, with the keyframes and actions that replay them |
//! | `diagram` | the events as the rows of a sequence diagram: lanes, frames, marks and records |
//! | `accumulated` | state accumulated from the events, such as the result of each send |
//! | `run` | computes `event_log`, `diagram` and `accumulated` one event at a time, and has a position in them |
//! | `observer` | the logs and the consumers' progress at one position |
//! | `why` | the causes of a record's state |

pub(crate) mod accumulated;
pub(crate) mod action;
pub(crate) mod diagram;
pub(crate) mod error;
pub(crate) mod event_log;
pub(crate) mod fault;
pub(crate) mod observer;
pub(crate) mod run;
pub(crate) mod state;
pub(crate) mod status;
pub(crate) mod why;
pub(crate) mod why_kind;
