//! The data of a scene. The page's TypeScript types are generated from these.
//!
//! A client is drawn as a *card* with lists of records, whose items are *chips*. A log is drawn in *columns*, each of
//! which is a *cell* with one record or a *gap* that stands for several. A record can have a *mark*, such as lost or
//! duplicate.
//!
//! A *live* run has no fixed end, as in the playground. A *real* client is a Kafka client outside the simulator.

use serde::{Deserialize, Serialize};

use super::gauges::Gauge;
use super::key_paths::KeyPath;
use super::quorum::VoterView;
use super::reasons::WaitReason;
use super::shares::ShareView;
use crate::presentation::history::accumulated::SequenceRejection;
use crate::presentation::history::state::{GroupView, RowView, TransactionView};
use crate::presentation::history::status::{ProcessStatus, RecordStatus};
use crate::protocol::node::TopicPartition;
use crate::simulator::experiment::Text;
use crate::simulator::script::ClientKind;

/// How much a scene shows.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct SceneOptions {
    /// The most columns of a partition, including gaps.
    pub columns: usize,
    /// The most items of a [`RecordList`].
    pub chips: usize,
    /// The topics to draw. An empty list means the lesson's topics, or all topics in a live run.
    #[serde(default)]
    pub topics: Vec<String>,
    /// A gap that the reader has opened.
    #[serde(default)]
    pub around: Option<OpenedGap>,
    /// Whether partitions have no columns, so that many replicas can be drawn without their records.
    #[serde(default)]
    pub(crate) without_cells: bool,
    /// Whether a client that its program has closed and replaced has a card too.
    #[serde(default)]
    pub(crate) with_replaced_clients: bool,
    /// The names of the clients to draw, if not all.
    #[serde(default)]
    pub(crate) cards: Option<Vec<String>>,
    /// A console tool that has ended is drawn only if it started at this time or later.
    #[serde(default)]
    pub(crate) tools_since_us: Option<i64>,
    /// Whether the scene includes layouts for fewer columns and chips.
    #[serde(skip)]
    pub(crate) is_narrowable: bool,
}

/// The first offset of an opened gap. The records from there on get cells.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct OpenedGap {
    /// A [`PartitionView::index`].
    pub partition: usize,
    pub offset: i64,
}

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
    /// What the clients and logs of a live run wait for.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) reasons: Vec<WaitReason>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct LagChart {
    pub group: String,
    /// The newest instants in microseconds, each with its lag.
    pub points: Vec<(i64, i64)>,
}

/// The offset that a consumer reads next.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct PositionView {
    pub client: String,
    pub offset: i64,
}

/// The unfinished records of a worker thread.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct ThreadView {
    pub records: RecordList,
    /// How much of the first record's time has passed.
    pub percent: u8,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct OutputLine {
    pub us: u64,
    pub text: String,
}

/// The result of a run, for comparing it with another.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct RunSummary {
    pub counters: Vec<CounterView>,
    pub totals: Totals,
}

/// The current value of a counter or a bar.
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
    /// The broker's session in a live run, while the broker is not running or its heartbeat is overdue, and it is not
    /// fenced yet.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expiring_session: Option<ExpiringSession>,
    /// How many of its next Produce responses the reader has chosen to lose.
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

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct PartitionView {
    /// The partition's index, which is the same as in the sequence view. A partition that the sequence view does not
    /// list gets a higher one.
    pub index: usize,
    pub topic: String,
    pub partition: i32,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub leader: Option<i32>,
    pub leader_epoch: i32,
    pub isr: Vec<i32>,
    pub elr: Vec<i32>,
    pub min_isr: usize,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reassignment: Option<ReassignmentView>,
    /// The columns ascend from the lowest log start offset or missed record to the highest log end offset of all
    /// replicas.
    pub columns: Vec<Column>,
    /// The last stable offset, once the log has transactional data.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_stable_offset: Option<i64>,
    pub replicas: Vec<ReplicaView>,
    /// The share groups that have fetched from the partition.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub shares: Vec<ShareView>,
    /// The positions of the drawn consumers that read the partition.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) positions: Vec<PositionView>,
    /// The last batch that the leader rejected for its sequence number, if the lesson shows sequence numbers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) rejection: Option<SequenceRejection>,
    /// The layouts with fewer columns, which the page uses on a narrow screen without the engine. There is one for each
    /// smaller number of columns, from 4 up. It lists the indices of the `columns` that then start a cell or a gap.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub narrower: Option<Vec<Vec<usize>>>,
}

/// The brokers that join a partition, and those that leave it once the others are in sync.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct ReassignmentView {
    pub adding: Vec<i32>,
    pub removing: Vec<i32>,
}

/// A range of offsets. One offset is a cell; more are a gap.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct Column {
    pub from: i64,
    /// The offset after the column's last.
    pub to: i64,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ReplicaView {
    pub node: i32,
    pub log_start: i64,
    pub log_end: i64,
    pub high_watermark: i64,
    /// Whether the replica has deleted records from its end as a follower, and appended none since.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) is_truncated: bool,
    /// Whether the replica has been replaced as the leader, and its broker has not learned that.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) is_stale_leader: bool,
    /// The first offset that a power cut would lose, if the lesson shows it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) flushed_offset: Option<i64>,
    /// Parallel to the columns. `None` for a gap, or an offset that this replica lacks.
    pub cells: Vec<Option<RecordView>>,
    /// Parallel to the columns: the mark that all of this replica's records in a gap share.
    pub gap_marks: Vec<Option<RecordStatus>>,
}

#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct RecordView {
    /// The number of the `send()` call that has produced the record.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub record: Option<usize>,
    /// The key, without size padding and cut to 40 characters.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// The value, cut like the key. A JSON object is cut to 160 bytes instead.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub partition: Option<TopicPartition>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub offset: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mark: Option<RecordStatus>,
    /// The record's batch, which only the cells of a log have.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub batch: Option<BatchView>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct BatchView {
    pub base_offset: i64,
    pub count: i32,
    pub bytes: u64,
    pub codec: &'static str,
    pub leader_epoch: i32,
    pub producer_id: i64,
    pub producer_epoch: i16,
    /// The sequence number of this record, not of the batch's first. It is −1 without idempotence.
    pub sequence: i32,
}

/// A list of records, shortened with gaps.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct RecordList {
    /// How many records the items stand for.
    pub total: usize,
    pub items: Vec<ListItem>,
    /// The layouts with fewer items, in the form of [`PartitionView::narrower`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub narrower: Option<Vec<Vec<usize>>>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(untagged)]
pub enum ListItem {
    Record {
        record: Box<RecordView>,
    },
    Gap {
        /// How many records the item stands for.
        gap: usize,
        #[serde(skip_serializing_if = "Option::is_none")]
        mark: Option<RecordStatus>,
    },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum ClientRole {
    Producer,
    Consumer,
    Admin,
    Raw,
    ShareConsumer,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ClientView {
    pub name: String,
    pub role: ClientRole,
    pub status: ProcessStatus,
    pub restarts: u32,
    /// The line of the client's program, from 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub line: Option<u32>,
    /// Whether the client's last call has not returned.
    pub blocked: bool,
    /// The client whose program drives this one: a consumer that uses this producer, or the Java program that has
    /// created this client.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub owner: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub acks: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub group: Option<String>,
    /// Whether the client is a member of `group`. While the coordinator is down, a client that has joined and not
    /// closed counts as one.
    pub(crate) is_member: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub transactional_id: Option<String>,
    /// The producer id and epoch, if the lesson shows sequence numbers, or the epochs of a transactional producer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) producer_id_and_epoch: Option<(i64, i16)>,
    pub read_committed: bool,
    /// Each send to a drawn topic is in exactly one of this list and the next three.
    pub buffered: RecordList,
    pub in_flight: RecordList,
    pub acknowledged: RecordList,
    /// Includes sends that had no callback because the producer crashed and restarted.
    pub failed: RecordList,
    /// The records of drawn topics that `poll()` has returned.
    pub received: RecordList,
    /// How many records of any topic `poll()` has returned to it more than once, if any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) received_again: Option<usize>,
    /// How many of the `failed` sends only had no result when the producer went down, if any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) abandoned: Option<usize>,
    /// Whether the client has sent any record with `acks=0`, which no broker acknowledges.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) has_acks_zero: bool,
    /// The records that the client has processed, if its program has a `handle` statement. Skipped records are listed
    /// in place.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub processed: Option<RecordList>,
    /// The client's first worker threads.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) threads: Vec<ThreadView>,
    /// The client's gauges. This list and `key_paths` are empty unless the lesson shows them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) gauges: Vec<Gauge>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) key_paths: Vec<KeyPath>,
    pub assignment: Vec<TopicPartition>,
    /// The database rows that the client's program has written but not committed.
    pub uncommitted_rows: Vec<RowView>,
    /// The last exception or retried error, until the next success.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub network: Option<FrameFaultView>,
    /// The details of a real client, whose `received` records are those that it has fetched.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub real: Option<RealClientView>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct RealClientView {
    pub client_id: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub producer_id: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub member_id: Option<String>,
    pub committed: Vec<CommittedView>,
    /// How many times the client has retried a record.
    pub(crate) retries: usize,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct CommittedView {
    pub partition: TopicPartition,
    pub offset: i64,
}

/// A frame of a client that is held now, or was lost and has not been retried successfully.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct FrameFaultView {
    pub fault: NetworkFault,
    pub api: &'static str,
    pub response: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum NetworkFault {
    Held,
    Lost,
}

impl SceneOptions {
    pub fn new(columns: usize, chips: usize) -> SceneOptions {
        SceneOptions {
            columns,
            chips,
            topics: Vec::new(),
            around: None,
            without_cells: false,
            with_replaced_clients: false,
            cards: None,
            tools_since_us: None,
            is_narrowable: false,
        }
    }

    pub(super) fn has_card(&self, name: &str) -> bool {
        self.cards
            .as_ref()
            .is_none_or(|cards| cards.iter().any(|card| card == name))
    }
}

impl OpenedGap {
    pub fn new(partition: usize, offset: i64) -> OpenedGap {
        OpenedGap { partition, offset }
    }
}

impl From<ClientKind> for ClientRole {
    fn from(kind: ClientKind) -> ClientRole {
        match kind {
            ClientKind::Producer => ClientRole::Producer,
            ClientKind::Consumer => ClientRole::Consumer,
            ClientKind::Admin => ClientRole::Admin,
            ClientKind::Raw => ClientRole::Raw,
            ClientKind::ShareConsumer => ClientRole::ShareConsumer,
        }
    }
}
