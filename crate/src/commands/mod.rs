//! The commands that the binary and the npm package share. In: experiments and options. Out: the text to print and an
//! exit status. Each of the two does its own I/O.

pub(crate) mod explanation;
pub(crate) mod file_text;
pub(crate) mod grade;
pub(crate) mod java_run;
pub(crate) mod listing;
pub(crate) mod new_lesson;
pub(crate) mod output;
pub(crate) mod report;
mod search;
pub(crate) mod table;
pub(crate) mod topic_option;
