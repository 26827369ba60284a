//! Experiments as data: a cluster, its clients' programs, faults, and the expected facts.
//!
//! An `experiment.toml` compiles to a [`Lesson`], whose variants each hold an [`Experiment`]. [`Lab`] runs one in the
//! simulator and collects [`Measures`], against which a [`Report`] checks the facts.
//!
//! ```
//! use steplog::experiment::{Lab, RunMode};
//! use steplog::sim::NoTrace;
//!
//! let mut lab = Lab::new(steplog::native::experiment::find("hello")?.into(), None)?;
//! lab.warm_up(&mut NoTrace)?;
//! lab.run(None, &mut NoTrace);
//! assert!(lab.report(RunMode::Run, true).ok);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod control;
mod export;
#[doc(hidden)]
pub mod expression;
mod fault;
pub(crate) mod host;
mod lab;
mod lesson;
mod measures;
mod member;
mod names;
mod node_command;
#[doc(hidden)]
pub mod program;
mod question;
pub(crate) mod reader;
pub(crate) mod real_client;
mod report;
mod runner;
mod schema;
mod suffix;
#[doc(hidden)]
pub mod syntax;
mod tool_process;
mod writer;

pub(crate) use control::CONTROL_TOKEN;
pub(crate) use export::Export;
pub(crate) use lab::RUN_MAX;
#[cfg(not(target_arch = "wasm32"))]
pub(crate) use lab::WARM_UP_MAX;
pub(crate) use lab::{FIXED_NODE_KEYS, check_partition_count};
pub(crate) use member::simulated_address;
pub(crate) use runner::unfinished::Unfinished;
pub(crate) use runner::{FaultStep, FaultStepKind, ProcessIds};

pub use self::{
    lab::{Lab, WarmUpError},
    lesson::{Lesson, UnknownChoice, Variant},
    measures::Measures,
    member::BadConfig,
    report::{Judged, Report},
    schema::{Expected, Experiment, FactKind, RunMode, Text},
};

pub(crate) use self::lesson::FrameFocus;
#[doc(hidden)]
pub use self::{
    FaultKind as Harm, FaultTransition as Turn, NodeSelector as Whom, QueryKind as Asks, QueryResult as Answer,
    RunMode as Place, StopMode as Death, WarmUpError as Cold,
};
#[doc(hidden)]
pub use self::{
    control::{
        Acknowledgement, ClientCommand, Control, ControlError, NodeCommand, Signal, Stream, Target, TransactionControl,
    },
    fault::*,
    lab::{Action, EditedFile, Setting, TerminalLine, TerminalLineKind, TerminalView, TopicSummary},
    lesson::{
        Anchor, Bar, CellText, Challenge, Choice, ConsoleSetup, Counter, DecodeLessonError, FilesFocus, Fragment, Knob,
        KnobValue, Narration, NarrationStep, Prediction, Presentation, Tab,
    },
    measures::*,
    member::{ClientConfig, Member},
    names::Names,
    question::{Field, QueryKind, QueryResult, Question},
    report::Ran,
    runner::{DatabaseWrite, FaultTransition, Order, ProcessedRecord, Programs},
    schema::*,
};
