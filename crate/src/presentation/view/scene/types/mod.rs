//! [`Scene`], the data that the cluster view draws at one instant, with its nodes and counters. The submodules have its
//! partitions, clients and records. The page's TypeScript types are generated from these types.

mod clients;
mod options;
mod partitions;
mod records;

use serde::Serialize;

pub use self::clients::*;
pub use self::options::*;
pub use self::partitions::*;
pub use self::records::*;
use super::quorum::VoterView;
use super::reasons::WaitReason;
use crate::presentation::history::state::{GroupView, RowView, TransactionView};
use crate::presentation::history::status::ProcessStatus;
use crate::simulator::experiment::Text;

/// Everything that the cluster view draws at one point of a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct Scene {
    pub nodes: Vec<NodeView>,
    pub partitions: Vec<PartitionView>,
    /// The clients that are drawn.
    pub clients: Vec<ClientView>,
    /// The two ends of each cut link. An end is a node id or a client's name.
    pub cut_links: Vec<(String, String)>,
    pub groups: Vec<GroupView>,
    pub transactions: Vec<TransactionView>,
    /// The transactional ids whose producer has begun its next transaction. `beginTransaction()` sends no request, so
    /// their state is still that of the previous one.
    pub(crate) begun_transactions: Vec<String>,
    /// The rows of the simulated database that programs can write to.
    pub database: Vec<RowView>,
    /// The most recent lines that programs have printed.
    pub output: Vec<OutputLine>,
    pub counters: Vec<CounterView>,
    /// The bars of the Chart tab.
    pub bars: Vec<CounterView>,
    pub totals: Totals,
    /// The quorum's voters. This list and `lag_charts` are empty unless the lesson shows them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) voters: Vec<VoterView>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) lag_charts: Vec<LagChart>,
    /// What the clients and logs wait for. Only a run without a fixed end, as in the playground, has these.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) reasons: Vec<WaitReason>,
}

/// A broker, a controller, or a node with both roles.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct NodeView {
    pub id: i32,
    pub broker: bool,
    pub controller: bool,
    pub active_controller: bool,
    pub status: ProcessStatus,
    /// Whether the node is in a controlled shutdown, during which it still runs.
    pub is_shutting_down: bool,
    /// How the node last went down, once it serves again. A pause does not count.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recovered_from: Option<ProcessStatus>,
    /// The session of a broker that has stopped sending heartbeats, until the broker is fenced. Only a run without a
    /// fixed end, as in the playground, shows it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expiring_session: Option<ExpiringSession>,
    /// How many of its next Produce responses the user has chosen to lose.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) responses_to_lose: Option<usize>,
}

/// A broker's session at the active controller.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ExpiringSession {
    /// When the controller fences the broker, unless a heartbeat arrives.
    pub until_us: u64,
    /// `broker.session.timeout.ms`.
    pub timeout_ms: u64,
}

/// A line that a client's program has printed, with its time in microseconds since t = 0.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct OutputLine {
    pub us: u64,
    pub text: String,
}

/// A group's recent lag over time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct LagChart {
    pub group: String,
    /// The samples, oldest first, as (microseconds since t = 0, lag).
    pub points: Vec<(i64, i64)>,
}

/// The counters and totals of a run, for comparing it with another.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct RunSummary {
    pub counters: Vec<CounterView>,
    pub totals: Totals,
}

/// The current value of a counter or a bar. A lesson defines each by a label and an expression.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct CounterView {
    pub label: Text,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<ReadingValue>,
    /// The value with labels in place of client names, if it has any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub labeled: Option<Text>,
    pub unit: String,
    /// Whether to highlight the value as a problem: the lesson flags the counter with `alarm`, and it is above zero.
    pub alarm: bool,
}

/// The value of a [`CounterView`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(untagged)]
pub enum ReadingValue {
    Number(i64),
    Text(String),
}

/// Counts of records. Those of sends cover all producers; those of consumption cover the drawn consumers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct Totals {
    pub sent: usize,
    pub acknowledged: usize,
    /// Whether any send had acks=0. `acknowledged` then includes sends that were only reported as sent.
    pub(crate) has_acks_zero: bool,
    pub failed: usize,
    /// The records in the leaders' logs, including duplicates but not transaction markers.
    pub in_log: usize,
    /// The records that retention, compaction or DeleteRecords has removed. Only a cluster that serves real clients has
    /// this count.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) deleted: Option<usize>,
    /// The records that were acknowledged, but are not in the leader's log.
    pub lost: usize,
    pub lost_with_acks_all: usize,
    pub duplicates: usize,
    pub received: usize,
    pub processed: usize,
    /// The records below a committed offset that were never processed.
    pub skipped: usize,
    /// How many of the `processed` records had been processed before.
    pub repeated: usize,
    /// The records that were deleted before they were read.
    pub(crate) missed: usize,
    /// The total lag of all groups, once any of them has committed an offset.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lag: Option<i64>,
    /// Whether `lag` leaves out a partition that has records but no committed offset, or whose end is not known.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) is_lag_partial: bool,
}
