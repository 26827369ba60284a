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
//! assert!(lab.report(RunMode::Run, /* judged */ true).ok);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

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
    BROKER_PORT, INITIAL_REBALANCE_DELAY_KEY, INTERNAL_TOPIC_KEYS, InvalidConfig, KAFKA_INITIAL_REBALANCE_DELAY,
    simulated_address,
};
pub(crate) use self::control::CONTROL_TOKEN;
pub(crate) use self::lesson::{Detail, FrameFocus};
// The names that these types had in earlier releases.
#[doc(hidden)]
pub use self::{
    FaultKind as Harm, FaultTransition as Turn, NodeSelector as Whom, QueryKind as Asks, QueryResult as Answer,
    RunMode as Place, StopMode as Death, WarmUpError as Cold,
};
pub use self::{
    config::BadConfig,
    lesson::{Lesson, UnknownChoice, Variant},
    report::{Judged, Report},
    schema::{Expected, Experiment, FactKind, RunMode, Text},
};
#[doc(hidden)]
pub use self::{
    config::ClientConfig,
    control::{
        Acknowledgement, ClientCommand, Control, ControlError, JavaFault, NodeCommand, Signal, Stream, Target,
        TransactionControl,
    },
    fault::*,
    lesson::{
        Anchor, Bar, CellText, Challenge, Choice, ConsoleSetup, Counter, DecodeLessonError, FilesFocus, Fragment, Knob,
        KnobValue, Narration, NarrationStep, Prediction, Presentation, Tab,
    },
    report::{Ran, RunVerdict},
    schema::*,
};

// These types are defined in private modules. This is their public path.
#[doc(hidden)]
pub use crate::console::{EditedFile, TerminalLine, TerminalLineKind, TerminalView};
#[doc(hidden)]
pub use crate::java::{Location as JavaLocation, Source as JavaSource};
#[doc(hidden)]
pub use crate::lab::{Action, Member, Setting, TopicSummary};
#[doc(inline)]
pub use crate::lab::{Lab, WarmUpError};
#[doc(hidden)]
pub use crate::runner::{DatabaseWrite, Order, ProcessedRecord, Programs};
#[doc(inline)]
pub use crate::script::Measures;
#[doc(hidden)]
pub use crate::script::{
    Acked, Client, ClientKind, Drained, Failure, Field, Names, Outcome, Party, QueryKind, QueryResult, Question, Sent,
    Thrown, Topic, expression, program, syntax,
};
