//! End-to-end tests of the built binary, with real processes, sockets and signals.

#![cfg(unix)] // tests/platforms covers Windows.
#![allow(clippy::disallowed_types, clippy::disallowed_methods)] // Real processes need the system clock.

mod broker_process;
mod clients;
mod cluster;
mod compatibility;
mod configuration;
mod data_races;
mod decode;
mod documentation;
mod dump_log;
mod errors;
mod experiment_inputs;
mod explain;
mod foreign_files;
mod frame_faults;
mod java_command;
mod java_run;
mod knobs;
mod limits;
mod log_sizes;
mod logging;
mod malformed_requests;
mod new_command;
mod pasted_text;
mod pipelined_produce;
mod request_faults;
mod run_command;
mod run_modes;
mod server_files;
#[cfg(target_os = "linux")]
mod server_scripts;
mod startup_checks;
#[path = "../support/mod.rs"]
mod support;
mod testing;
mod tools;
mod trace_command;
mod user_files;
mod verdicts;
