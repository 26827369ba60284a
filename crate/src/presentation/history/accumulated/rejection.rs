//! A batch that a leader did not append because of its sequence number: it was a duplicate, or out of order.

use serde::Serialize;

use super::frames::{produce_request, received_frame};
use crate::presentation::history::event_log::EventLog;
use crate::protocol::node::Note;
use crate::protocol::record::Batch;
use crate::protocol::wire::ErrorCode;
use crate::simulator::sim::Event;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct SequenceRejection {
    /// The sequence number of the batch's first record.
    pub sequence: i32,
    /// The offset of the batch that it repeats. `None` if it was out of order.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub duplicate_of: Option<i64>,
}

impl SequenceRejection {
    /// The rejection that a broker's note reports in `event`, or `None` if the note is about something else.
    ///
    /// The note has no sequence number, so that is read from the Produce request that has arrived in the event. The
    /// batch is found there by its partition index alone. So the result is also `None` if the request has that index in
    /// several topics, such as `orders-0` and `invoices-0`.
    pub(super) fn of(note: &Note, event: &Event, event_log: &EventLog) -> Option<SequenceRejection> {
        let (partition, duplicate_of) = match note {
            Note::DuplicateBatch { partition, base_offset } => (partition, Some(*base_offset)),
            Note::Refused { partition, error_code }
                if ErrorCode(*error_code) == ErrorCode::OUT_OF_ORDER_SEQUENCE_NUMBER =>
            {
                (partition, None)
            }
            _ => return None,
        };

        let frame = received_frame(event, event_log)?;
        let request = produce_request(event_log.event(frame.ordinal)?, frame)?;

        let batches = request.topic_data.into_iter().flat_map(|topic| topic.partition_data);
        let mut matching = batches.filter(|data| data.index == partition.partition);
        let data = matching.next()?;
        if matching.next().is_some() {
            return None;
        }

        let records = data.records?.to_bytes().ok()?;
        Some(SequenceRejection { sequence: Batch::new(records).ok()?.base_sequence(), duplicate_of })
    }
}
