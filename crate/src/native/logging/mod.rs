//! The server's log: `tracing` events on stderr.
//!
//! The core does no logging. [`LoggedServer`] wraps it and derives log lines from its inputs, effects and metadata.
//!
//! Text that a client or a file supplies goes into a `&str` field, never into the message: both formats quote and escape
//! fields.

mod framing;
mod metadata;
mod notes;
mod progress;
mod requests;
mod server;
mod throttle;
mod writer;

use std::ffi::OsString;

use clap::ValueEnum;
use tracing::level_filters::LevelFilter;
use tracing::warn;
use tracing_subscriber::filter::Targets;
use tracing_subscriber::prelude::*;

pub(super) use self::server::LoggedServer;
pub(super) use self::throttle::Throttle;
pub(super) use self::writer::flush;
use super::server_settings::{UnknownKey, is_removed};
use crate::basics::pasted::Pasted;
use crate::protocol::config::ServerConfig;

// The targets that `RUST_LOG` selects.
pub(super) const SERVER: &str = "steplog::server";
pub(super) const CONFIG: &str = "steplog::config";
pub(super) const CONTROLLER: &str = "steplog::controller";
const REPLICATION: &str = "steplog::replication";
pub(super) const STORAGE: &str = "steplog::storage";
const GROUP: &str = "steplog::group";
const TRANSACTION: &str = "steplog::transaction";
pub(super) const NETWORK: &str = "steplog::network";
const REQUEST: &str = "steplog::request";
/// The span that names the node in every line.
const NODE: &str = "steplog::node";

#[derive(Debug, Clone, Copy, clap::Args)]
pub(super) struct Options {
    #[arg(long, ignore_case = true)]
    log_level: Option<Level>,
    #[arg(long, ignore_case = true)]
    log_format: Format,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum Level {
    Off,
    Error,
    Warn,
    Info,
    Debug,
    Trace,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Format {
    Text,
    Json,
}

impl Options {
    /// The options for the nodes of an experiment, whose report is the only expected output.
    pub(crate) const ERRORS_ONLY: Options = Options { log_level: Some(Level::Error), log_format: Format::Text };

    /// Starts logging for this process.
    pub(crate) fn install(self) {
        let directives = match self.log_level {
            Some(level) => name_of(&level),
            None => std::env::var("RUST_LOG")
                .ok()
                .filter(|text| !text.trim().is_empty())
                .unwrap_or("info".to_owned()),
        };
        let parsed = directives.parse::<Targets>();
        let targets = parsed.as_ref().cloned().unwrap_or_default();
        let default = targets.default_level().unwrap_or(LevelFilter::INFO);
        // The node's span is at the error level. It is always enabled, so that every line names the node.
        let targets = targets.with_default(default).with_target(NODE, LevelFilter::ERROR);

        let layer = tracing_subscriber::fmt::layer().with_writer(writer::start);
        let layer = match self.log_format {
            Format::Text => layer.boxed(),
            Format::Json => layer.json().flatten_event(true).with_span_list(false).boxed(),
        };

        // It fails only if a program that embeds us has its own subscriber, which then gets the events.
        let _ = tracing_subscriber::registry().with(layer).with(targets).try_init();
        if let Err(error) = parsed {
            warn!(target: CONFIG, error = error.to_string(), "Ignoring RUST_LOG: expected LEVEL or TARGET=LEVEL,...");
        }
    }

    /// These options as arguments for a child process.
    pub(crate) fn arguments(self) -> impl Iterator<Item = OsString> {
        let mut arguments = Vec::new();
        if let Some(level) = self.log_level {
            arguments.push(format!("--log-level={}", name_of(&level)));
        }
        arguments.push(format!("--log-format={}", name_of(&self.log_format)));
        arguments.into_iter().map(OsString::from)
    }
}

fn name_of(value: &impl ValueEnum) -> String {
    value
        .to_possible_value()
        .map(|value| value.get_name().to_owned())
        .unwrap_or_default()
}

/// While the guard lives, the lines of this thread name the node.
pub(super) fn enter_node(id: i32) -> tracing::span::EnteredSpan {
    tracing::error_span!(target: NODE, "node", id).entered()
}

/// Warns about keys that are accepted and ignored. Values are left out, since they may be secrets.
pub(super) fn warn_about_ignored_keys(config: &ServerConfig, unknown: &[UnknownKey]) {
    for UnknownKey { key, source, suggestion } in unknown {
        let key = key.as_str();
        let origin = source.to_string();
        match suggestion {
            _ if is_removed(key) => {
                warn!(target: CONFIG, key, origin, "Ignoring a configuration key that was removed in Kafka 4.0");
            }
            _ if let Some(pasted) = Pasted::find(key) => {
                warn!(target: CONFIG, key, origin, "Ignoring an unknown configuration key. It has {pasted}");
            }
            Some(suggestion) => {
                warn!(target: CONFIG, key, origin, "Ignoring an unknown configuration key. Did you mean {suggestion}?");
            }
            None if key.starts_with("listener.name.") => {
                warn!(target: CONFIG, key, origin, "Ignoring a per-listener configuration key");
            }
            None => warn!(target: CONFIG, key, origin, "Ignoring an unknown configuration key"),
        }
    }

    for (key, value) in config.all_given() {
        if let Some(pasted) = Pasted::find(value) {
            warn!(target: CONFIG, key, "The value of a configuration key has {pasted}");
        }
    }

    for path in config.log_dirs.iter().filter(|path| path.contains(" #")) {
        warn!(target: CONFIG, path = path.as_str(), "The # in log.dirs is part of the path. A comment must be on a line of its own");
    }

    let keys = config.without_effect();
    if !keys.is_empty() {
        warn!(target: CONFIG, keys = keys.join(", "), "These configuration keys have no effect in steplog");
    }
}
