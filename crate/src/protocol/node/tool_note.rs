//! The notes in which a console tool reports what it does with its client. The views cannot see a tool's client calls
//! otherwise, because they happen inside the tool.

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::{CallId, ConsumerRecord};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum ToolNote {
    ProducerCreated {
        acks: i16,
    },
    ConsumerCreated {
        group: Option<String>,
        is_share: bool,
        is_read_committed: bool,
    },
    Sent {
        call: CallId,
        topic: String,
        key: Option<Bytes>,
        value: Option<Bytes>,
        partition: Option<i32>,
    },
    SendFailed(CallId),
    /// The last of the records that [`super::Note::RecordsPolled`] has counted.
    Polled(Vec<ConsumerRecord>),
}
