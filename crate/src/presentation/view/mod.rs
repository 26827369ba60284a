//! Read-only projections of a run, computed when they are drawn. In: a run or a snapshot of it. Out: plain data.
//!
//! A *scene* is the cluster at one position, as the page draws it. `scene` builds it.

mod expressions;
pub(crate) mod files;
pub(crate) mod flow;
mod format;
pub(crate) mod inspect;
pub(crate) mod java_editor;
pub(crate) mod log_sizes;
pub(crate) mod narration;
pub(crate) mod record_table;
pub(crate) mod safe_integer;
pub(crate) mod scene;
pub(crate) mod scope;
pub(crate) mod sequence;
mod step_action;
pub(crate) mod step_frame;
pub(crate) mod why;
