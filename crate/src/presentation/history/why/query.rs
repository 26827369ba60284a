//! The question that the reader asks about a record on the page, such as "Why was it lost?".

use serde::Deserialize;

use crate::protocol::node::TopicPartition;

/// The record that the reader has asked about. A field that it shares with
/// [`RecordView`](crate::presentation::view::scene::RecordView), the record as the page draws it, means the same.
#[derive(Debug, Clone, PartialEq, Eq, Default, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(default)]
pub struct WhyQuery {
    /// The id of the `send` call that made the record.
    pub record: Option<usize>,
    pub partition: Option<TopicPartition>,
    pub offset: Option<i64>,
    pub value: Option<String>,
    /// What is to be explained. Without one, the explanation tells what has become of the record.
    pub anomaly: Option<Anomaly>,
    /// The client that lists the record. Consumers can repeat or skip the same record for different reasons.
    pub client: Option<String>,
    /// The group of that client, or the share group whose state of the record is meant.
    pub group: Option<String>,
}

/// The values of [`RecordStatus`](crate::presentation::history::status::RecordStatus) that have a cause.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum Anomaly {
    Lost,
    Duplicate,
    Reordered,
    Skipped,
    Missed,
}
