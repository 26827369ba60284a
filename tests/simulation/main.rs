//! Tests of the simulator, and of clusters, experiments and views that run in it.

#![cfg(not(target_arch = "wasm32"))]

mod application_programs;
mod clients;
mod conditions;
mod embedded;
mod exercise_files;
mod experiment_format;
mod experiment_language;
mod experiments;
mod experiments_run;
mod findings;
mod frame_faults;
mod java;
mod java_clients;
mod late_requests;
mod lesson_files;
mod partition_errors;
mod playground;
mod process;
mod recording;
mod replication;
mod request_faults;
mod runs;
mod share_programs;
mod sim;
mod socket_limits;
#[path = "../support/mod.rs"]
mod support;
mod tools;
mod view;

use std::sync::LazyLock;

use steplog::experiment::Lesson;

/// Reads them once, because compiling their Java takes seconds.
fn all_lessons() -> Vec<Lesson> {
    static LESSONS: LazyLock<Vec<Lesson>> = LazyLock::new(|| steplog::native::experiment::all_lessons().unwrap());
    LESSONS.clone()
}
