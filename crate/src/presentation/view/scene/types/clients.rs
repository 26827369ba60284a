//! A client as the cluster view draws it. Each client is a box, its *card*, with its state and lists of its records.

use serde::Serialize;

use super::RecordList;
use crate::presentation::history::state::RowView;
use crate::presentation::history::status::ProcessStatus;
use crate::presentation::view::scene::gauges::Gauge;
use crate::presentation::view::scene::key_paths::KeyPath;
use crate::protocol::node::TopicPartition;
use crate::simulator::script::ClientKind;

/// A client's card. A producer leaves the consumer's fields empty, and the other way round.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ClientView {
    pub name: String,
    pub role: ClientRole,
    pub status: ProcessStatus,
    /// Whether the status is `Crashed` only because the client's Java program has exited without closing it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) was_left_open: bool,
    pub restarts: u32,
    /// The line that the client's program is executing, from 0.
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
    /// Each send to a drawn topic is in exactly one of `buffered`, `in_flight`, `acknowledged` and `failed`.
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
    /// How many of the `failed` sends were still pending when the producer went down, if any.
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
    /// How near the client is to limits such as `linger.ms`, if the lesson shows that.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) gauges: Vec<Gauge>,
    /// How the producer's keys select partitions, if the lesson shows that.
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

/// The unfinished records of a worker thread.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct ThreadView {
    pub records: RecordList,
    /// How much of the first record's processing time has passed.
    pub percent: u8,
}

/// What the requests of a real client, which is a Kafka client outside the simulator, reveal about it.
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
    /// Whether the frame is a response, and not a request.
    pub response: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum NetworkFault {
    Held,
    Lost,
}
