//! A record as the page draws it, in a log or on a client's card, and the shortened lists of records on such a card.

use serde::Serialize;

use crate::presentation::history::status::RecordStatus;
use crate::protocol::node::TopicPartition;
use crate::protocol::record::payload::{display_text, value_text};

#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct RecordView {
    /// The id of the `send()` call that has produced the record. Sends are numbered from 0.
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
    /// What is notable about the record, such as that it is lost or a duplicate.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mark: Option<RecordStatus>,
    /// The record's batch, which only the cells of a log have.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub batch: Option<BatchView>,
}

impl RecordView {
    /// A view with only the key and the value.
    pub(crate) fn with_payload(key: Option<&[u8]>, value: Option<&[u8]>) -> RecordView {
        RecordView { key: key.map(display_text), value: value.map(value_text), ..RecordView::default() }
    }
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

/// A list of records, in which a *gap* replaces each range of records that does not fit.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct RecordList {
    /// How many records the items stand for.
    pub total: usize,
    pub items: Vec<ListItem>,
    /// Layouts for narrow screens, one for each smaller number of items from 4 up. A layout lists the indices of the
    /// `items` that remain. For example, `[0, 1, 3, 4]` merges item 2 into item 1, which gives one gap.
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
        /// The status that all those records have, if they have the same.
        #[serde(skip_serializing_if = "Option::is_none")]
        mark: Option<RecordStatus>,
    },
}
