//! What page and command line show: projections of a run, read-only, made when they are drawn.

pub(crate) mod action;
pub(crate) mod checker;
pub(crate) mod explanation;
mod fault;
mod file_text;
pub mod files;
pub(crate) mod flow;
mod inspect;
pub mod java_editor;
pub(crate) mod java_run;
pub(crate) mod link;
pub(crate) mod listing;
mod log_sizes;
mod narration;
pub(crate) mod new_lesson;
mod observer;
pub(crate) mod output;
mod payload;
pub(crate) mod record_table;
mod released;
pub(crate) mod report;
pub(crate) mod run;
mod scene;
pub(crate) mod scope;
mod search;
pub mod session;
mod share_frames;
mod snapshot;
pub(crate) mod state;
mod step_action;
mod step_frame;
mod story;
mod storyboard;
pub(crate) mod table;
pub(crate) mod topic_option;
mod unplayable;
mod why;

pub use action::{FrameFaultKind, Target, UserAction};
pub use explanation::Explanation;
pub use file_text::file_text;
pub use inspect::{BATCH_HEADER, Field, Inspected, RECORD_FIELDS, frame_fields};
pub use log_sizes::{BatchSizes, FieldSize};
pub(crate) use narration::Narrator;
pub use narration::{QuestionView, StepView};
pub use released::{Mark, MarkKind, WhyKind, WhyLink};
pub use scene::types::*;
pub(crate) use snapshot::Snapshot;
pub use state::{CoordinatorView, GroupView, MarkerView, MemberView, OffsetView, RowView, TransactionView};
#[doc(hidden)]
pub use step_frame::StepFrame;
pub use story::*;
#[doc(hidden)]
pub use storyboard::Shot;
pub(crate) use unplayable::RunError;
pub use unplayable::Unplayable;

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
