//! What a tool has done, as data for whoever runs it.

use serde::Serialize;

use crate::protocol::node::Duration;

#[derive(Debug, Clone, Default)]
pub(crate) struct ToolActivity {
    /// A line of the first error after which Kafka's tool still exits with 0.
    pub error: Option<String>,
    /// A simulated performance test has used fewer records or less time than requested, to stay within its limits.
    pub is_reduced: bool,
    pub sent: u64,
    /// How many records the tool has received, if it is a consumer.
    pub received: Option<u64>,
    /// How long the tool waits for a record before it ends, if it has such a limit and joins a classic group.
    pub classic_group_timeout: Option<Duration>,
}

/// A tool that is waiting for records to print.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct RunningConsumer {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub group: Option<String>,
    /// Whether the tool runs until Ctrl-C.
    pub is_endless: bool,
    /// After how many more records the tool ends, if it has such a limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub records_left: Option<u64>,
    /// Whether the tool can print any key and value, because it has no deserializer for another format than text.
    pub reads_text: bool,
    /// What it would print on standard error if it ended now.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub closing_line: Option<String>,
}
