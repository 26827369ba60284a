//! Experiments as data: a cluster, its clients' programs, faults, and the expected facts.
//!
//! The reader compiles an `experiment.toml` into a [`Lesson`], whose variants each hold an [`Experiment`]. [`Programs`]
//! executes the clients' programs in any run mode, and collects [`Measures`]. A [`Report`] checks the facts against them.
//! [`Lab`] does all this in the simulator. Nothing here uses a socket, a file or a clock.

mod control;
mod export;
pub mod expression;
mod fault;
mod lab;
mod lesson;
mod measures;
mod member;
mod names;
mod node_command;
pub mod program;
mod question;
pub(crate) mod reader;
mod report;
mod runner;
mod schema;
mod suffix;
pub mod syntax;
mod tool_process;
mod writer;

pub(crate) use control::CONTROL_TOKEN;
pub use control::{ClientCommand, Control, ControlError, NodeCommand, Signal, Stream, Target, TransactionControl};
pub(crate) use export::Export;
pub use fault::*;
pub use lab::{
    Action, EditedFile, Lab, Setting, TerminalLine, TerminalLineKind, TerminalView, TopicSummary, WarmUpError,
};
pub(crate) use lab::{FIXED_NODE_KEYS, check_partition_count};
#[cfg(not(target_arch = "wasm32"))]
pub(crate) use lab::{RUN_MAX, WARM_UP_MAX};
pub use lesson::{
    Anchor, Bar, CellText, Challenge, Choice, ConsoleSetup, Counter, DecodeLessonError, FilesFocus, Fragment, Knob,
    KnobValue, Lesson, Narration, NarrationStep, Prediction, Presentation, Tab, UnknownChoice, Variant,
};
pub use measures::*;
pub(crate) use member::simulated_address;
pub use member::{BadConfig, ClientConfig, Member};
pub use names::Names;
pub use question::{Field, QueryKind, QueryResult, Question};
pub use report::{Judged, Ran, Report};
pub(crate) use runner::unfinished::Unfinished;
pub use runner::{DatabaseWrite, FaultTransition, Order, ProcessedRecord, Programs};
pub(crate) use runner::{FaultStep, FaultStepKind, ProcessIds};
pub use schema::*;

#[doc(hidden)]
pub use self::{
    FaultKind as Harm, FaultTransition as Turn, NodeSelector as Whom, QueryKind as Asks, QueryResult as Answer,
    RunMode as Place, StopMode as Death, WarmUpError as Cold,
};
