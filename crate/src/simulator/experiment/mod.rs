//! Experiments as data: a cluster, its clients' programs, faults, and the expected facts.
//!
//! An `experiment.toml` compiles to a [`Lesson`], whose variants each hold an [`Experiment`]. `Lab` runs one in the
//! simulator and collects `Measures`, against which a [`Report`] checks the facts.

mod config;
mod control;
pub(crate) mod copy;
pub(crate) mod exercise;
mod fault;
pub(crate) mod fault_points;
pub(crate) mod java;
mod lesson;
pub(crate) mod reader;
mod report;
mod schema;
pub(crate) mod writer;

pub(crate) use self::config::{
    BROKER_PORT, ClientConfig, INITIAL_REBALANCE_DELAY_KEY, INTERNAL_TOPIC_KEYS, KAFKA_INITIAL_REBALANCE_DELAY,
    simulated_address,
};
pub(crate) use self::control::CONTROL_TOKEN;
pub use self::control::{
    Acknowledgement, ClientCommand, Control, ControlError, JavaFault, NodeCommand, Signal, Stream, Target,
    TransactionControl,
};
pub use self::fault::*;
pub use self::lesson::{
    Anchor, Bar, CellText, Challenge, Choice, ConsoleSetup, Counter, FilesFocus, Fragment, Knob, KnobValue, Narration,
    NarrationStep, Prediction, Presentation, Tab,
};
pub(crate) use self::lesson::{Detail, FrameFocus};
pub use self::report::{Ran, RunVerdict};
pub use self::schema::*;
pub use self::{
    config::BadConfig,
    lesson::{Lesson, UnknownChoice, Variant},
    report::{Judged, Report},
    schema::{Expected, Experiment, FactKind, RunMode, Text},
};
