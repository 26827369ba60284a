//! What page and command line show: projections of a run, read-only, made when they are drawn.
//!
//! | file | one idea |
//! |---|---|
//! | `story` | a run as rows, built event by event: lanes, frames, marks, records |
//! | `quantity` | names for the numbers of marks, links and violations |
//! | `fault` | how each fault is shown |
//! | `run` | one history, computed event by event, and a position in it |
//! | `action` | what a reader can do |
//! | `session` | a lesson in the page: a journal of actions and one run, computed in slices |
//! | `unplayable` | the errors of a run |
//! | `state` | groups, transactions and application state at a position |
//! | `snapshot` | a run between two events, read-only |
//! | `observer` | what is true at a snapshot: logs, the outcome of each send, the values of narration expressions |
//! | `scene` | what the cluster view draws |
//! | `narration` | finds the event of each step of a lesson, and fills in its text |
//! | `storyboard` | the scenes that lead from one step to the next, with the messages and waits between them |
//! | `explanation` | a lesson played to its end, and the text of `steplog explain` |
//! | `report` | the report of `steplog run`, as text or JSON |
//! | `output` | what these two commands print, and their exit status |
//! | `table` | the command line's tables |
//! | `inspect` | the bytes of a frame or segment beside their fields |
//! | `files` | a partition's directory: segments, indexes and lookups |
//! | `file_text` | a log's batches as dump-log prints them, and their bytes |
//! | `log_sizes` | how many bytes of a batch each of its fields takes |
//! | `link` | a reader's actions as the text of a share link, and back |
//! | `why` | why a record's fate is what it is |

pub(crate) mod action;
pub(crate) mod explanation;
mod fault;
mod file_text;
pub mod files;
mod inspect;
pub(crate) mod link;
mod log_sizes;
mod narration;
mod observer;
pub(crate) mod output;
mod quantity;
pub(crate) mod report;
pub(crate) mod run;
mod scene;
pub mod session;
mod snapshot;
pub(crate) mod state;
mod story;
mod storyboard;
pub(crate) mod table;
mod unplayable;
mod why;

pub use action::{FrameFaultKind, Target, UserAction};
pub use explanation::Explanation;
pub use file_text::file_text;
pub use inspect::{BATCH_HEADER, Field, Inspected, frame_fields};
pub use log_sizes::{BatchSizes, FieldSize, RECORD_FIELDS};
pub(crate) use narration::Narrator;
pub use narration::{QuestionView, StepView};
pub use scene::types::*;
pub(crate) use snapshot::Snapshot;
pub use state::{CoordinatorView, GroupView, MarkerView, MemberView, OffsetView, RowView, TransactionView};
pub use story::*;
#[doc(hidden)]
pub use storyboard::Shot;
pub use unplayable::Unplayable;
pub use why::{WhyKind, WhyLink};

#[doc(hidden)]
pub use self::ViewerAction as Deed;
#[doc(hidden)]
pub use crate::compat::difference::Difference;
#[doc(hidden)]
pub use crate::compat::state::{ApplicationView, ProcessedView, StateView, TransactionalLogView};
#[doc(hidden)]
pub use crate::compat::story::RecordState;
#[doc(hidden)]
pub use crate::compat::viewer::{Acted, BranchShown, Viewer, ViewerAction};
