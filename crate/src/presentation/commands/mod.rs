//! The commands that the native binary and the npm package share, such as `steplog run` and `steplog grade`. A command
//! returns the text to print and an exit status, and its caller does the I/O.
//!
//! Both callers build their argument parsers from two JSON files in this directory (see `native/cli/options.rs` and
//! `www/src/bin/options.ts`). `commands.json` has every command's name and summary. `options.json` has the arguments
//! and options of each command that the npm package has. An option there inherits the keys of the option with the same
//! name under `common`. These are the keys of an option:
//!
//! | key | meaning |
//! |---|---|
//! | `value` | the placeholder of its value. Without one, it is a flag |
//! | `multiple` | it collects the values of its repetitions. Without this key, the last value counts |
//! | `default` | its value if it is absent |
//! | `implied` | its value if it is given without one |
//! | `required` | for an argument: it must be given |
//! | `conflicts`, `requires` | the names of other options or arguments |
//! | `only` | `native` or `npm` |
//! | `help` | its description |
//! | `short`, `values` | in the npm package's own commands: its letter, and a description of each value |

mod answer_check;
pub(crate) mod cluster_command;
pub(crate) mod explanation;
pub(crate) mod file_text;
pub(crate) mod grade;
mod grade_report;
pub(crate) mod input_kind;
mod java_experiment;
pub(crate) mod java_files;
pub(crate) mod java_options;
pub(crate) mod java_run;
pub(crate) mod listing;
pub(crate) mod new_lesson;
pub(crate) mod output;
pub(crate) mod report;
mod search;
pub(crate) mod submissions;
pub(crate) mod table;
pub(crate) mod topic_option;
