//! The data that the page and `steplog explain` draw. Each module reads a run, or a snapshot of one, and returns plain
//! serializable values. Nothing here changes the run.
//!
//! | Module                      | What it computes                                                    |
//! |-----------------------------|---------------------------------------------------------------------|
//! | `scene`                     | the cluster view: nodes, partitions and clients at one instant      |
//! | `sequence`, `scope`         | the sequence diagram, and its filter by topic, group and client     |
//! | `flow`                      | which clients write and read each topic                             |
//! | `record_table`              | the newest records, or those that a search finds                    |
//! | `why`                       | why a record was lost or duplicated                                 |
//! | `files`                     | the files in a partition's directory                                |
//! | `inspect`, `log_sizes`      | the fields of a frame or a batch, and their sizes                   |
//! | `narration`                 | the steps of a lesson, with their texts                             |
//! | `step_action`, `step_frame` | the action that begins a step, and the frame that it shows          |
//! | `expressions`, `format`     | the values in those texts, such as `leader(t-0)`                    |
//! | `java_editor`               | errors and completions for the Java editor                          |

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
