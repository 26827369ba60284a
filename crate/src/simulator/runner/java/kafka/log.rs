//! A client's log events as slf4j-simple prints them.

use serde::Serialize;

use crate::protocol::node::LogEvent;

/// Indexes into slf4j's levels.
const INFO: i32 = 2;
const WARN: i32 = 3;

/// What Kafka's client adds to each line.
#[derive(Debug, Clone, Default)]
pub(super) struct LogContext {
    /// The lowest level that is printed.
    pub threshold: i32,
    /// Such as `Producer clientId=producer-1`.
    pub client: String,
    /// The name of the client's background thread.
    pub own_thread: String,
    /// The name of the last thread that has called the client.
    pub application_thread: String,
}

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct ClientLogLine {
    /// The thread, level, logger and client.
    pub prefix: String,
    pub text: String,
    pub is_warning: bool,
}

impl LogContext {
    /// The line for an event. `None` if its level is below the threshold.
    pub(crate) fn line(&self, event: &LogEvent) -> Option<ClientLogLine> {
        let (level, name) = if event.is_warning { (WARN, "WARN") } else { (INFO, "INFO") };
        if level < self.threshold {
            return None;
        }

        let thread = if event.is_in_application_thread { &self.application_thread } else { &self.own_thread };
        let context = if event.has_context { format!("[{}] ", self.client) } else { String::new() };
        Some(ClientLogLine {
            prefix: format!("[{thread}] {name} org.apache.kafka.clients.{} - {context}", event.logger),
            text: event.text.clone(),
            is_warning: event.is_warning,
        })
    }
}
