//! Checks and applies the acknowledgements of one partition (`SharePartition.acknowledge`).
//!
//! An acknowledgement batch covers a range of offsets. It has either one type, such as accept or release, for the whole
//! range, or one type for each offset. Type 0 marks a gap: an offset that has no record.

use super::partition::{SharePartition, push_state};
use super::ranges::{Lock, PendingChange, Range};
use crate::kafka::coordinator::ApiError;
use crate::protocol::config::ShareConfig;
use crate::protocol::node::{AcknowledgeType, EventId, Outbox, RecordState, TransitionCause};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::share::fetch::AcknowledgementBatch;
use crate::protocol::wire::messages::share::state::StateBatch;

/// The code of the acknowledgement type that marks a gap.
const GAP: i8 = 0;
/// All other types.
const TYPES: [AcknowledgeType; 4] =
    [AcknowledgeType::Accept, AcknowledgeType::Release, AcknowledgeType::Reject, AcknowledgeType::Renew];

/// The request that acknowledges.
pub(super) struct Acknowledger<'a> {
    pub config: &'a ShareConfig,
    /// The member that acknowledges, and the expiry that a renewed lock gets.
    pub lock: Lock,
    /// Identifies the write that will store the changes.
    pub token: u64,
    pub event: EventId,
}

/// Whether the batches ascend, and each has either one type or one for each offset. All types must be known, and Renew
/// is allowed only with `is_renew_ack`.
pub(super) fn is_well_formed(batches: &[AcknowledgementBatch], is_renew_ack: bool) -> bool {
    let type_max = if is_renew_ack { AcknowledgeType::Renew } else { AcknowledgeType::Reject } as i8;
    let mut previous_last = -1;
    for AcknowledgementBatch { first_offset, last_offset, acknowledge_types: types, .. } in batches {
        let is_ascending = previous_last <= *first_offset && first_offset <= last_offset;
        let has_type_per_offset = last_offset.checked_sub(*first_offset) == Some(types.len() as i64 - 1);
        let are_types_known = types.iter().all(|code| (GAP..=type_max).contains(code));
        if !(is_ascending && (types.len() == 1 || has_type_per_offset) && are_types_known) {
            return false;
        }
        previous_last = *last_offset;
    }
    true
}

impl SharePartition {
    /// Marks the changes that the batches request as pending, and returns the states to write. The batches must be well
    /// formed. An error discards all pending changes, but renewals remain, because they take effect at once.
    pub(crate) fn acknowledge(
        &mut self,
        out: &mut Outbox<'_>,
        by: &Acknowledger<'_>,
        batches: &[AcknowledgementBatch],
    ) -> Result<Vec<StateBatch>, ApiError> {
        let mut states = Vec::new();
        for batch in batches {
            if let Err(error) = self.acknowledge_batch(out, by, batch, &mut states) {
                self.roll_back(by.token, out.at().now.mono);
                return Err(error);
            }
        }
        Ok(states)
    }

    /// Handles one batch, and adds the states that must be written to `states`.
    fn acknowledge_batch(
        &mut self,
        out: &mut Outbox<'_>,
        by: &Acknowledger<'_>,
        batch: &AcknowledgementBatch,
        states: &mut Vec<StateBatch>,
    ) -> Result<(), ApiError> {
        // The records before the start offset are finished, so a late acknowledgement of them succeeds without effect.
        if batch.last_offset < self.ranges.start_offset {
            return Ok(());
        }
        self.check_in_flight(batch)?;

        let is_per_offset = batch.acknowledge_types.len() > 1;
        let mut first = batch.first_offset;
        // Consecutive offsets of one type are handled together: `[accept, accept, release]` is two runs.
        for run in batch.acknowledge_types.chunk_by(i8::eq) {
            let last = if is_per_offset { first + run.len() as i64 - 1 } else { batch.last_offset };
            let ranges = self.ranges.at_or_after(first);
            for range in ranges.iter().take_while(|range| range.first <= last) {
                check_holder(range, &by.lock.member)?;
            }

            // A gap is not among `TYPES`, so its kind is `None`.
            let kind = TYPES.into_iter().find(|kind| run.first() == Some(&(*kind as i8)));
            let cause = kind.map_or(TransitionCause::Gap, TransitionCause::Acknowledged);
            for range in self.ranges.isolate(first, last) {
                // After an acknowledgement of single offsets, Kafka tracks the batch by offset (see `check_holder`).
                range.batch.is_split |= is_per_offset;

                // A renewal changes only the lock, which is not stored. So it needs no write.
                if kind == Some(AcknowledgeType::Renew) {
                    if !by.config.is_renew_enabled {
                        return invalid_state("Renewing acquisition locks is not enabled for the group.");
                    }
                    self.name
                        .transition(out, range, RecordState::Acquired, Some(by.lock.clone()), cause);
                    continue;
                }

                let state = match kind {
                    Some(AcknowledgeType::Accept) => RecordState::Acknowledged,
                    Some(AcknowledgeType::Release) => range.released_state(by.config.delivery_count_limit),
                    // The records were rejected, or are a gap.
                    _ => RecordState::Archived,
                };
                range.pending = Some(PendingChange { token: by.token, state, cause, event: by.event });
                push_state(states, range);
            }
            first = last + 1;
        }
        Ok(())
    }

    /// Checks that the batch starts at or after the first range in flight, and does not end after the last.
    fn check_in_flight(&self, batch: &AcknowledgementBatch) -> Result<(), ApiError> {
        let first_range = self.ranges.floor(batch.first_offset.max(self.ranges.start_offset));
        let last_range = self.ranges.floor(batch.last_offset);
        let (Some(_), Some(last_range)) = (first_range, last_range) else {
            return invalid_state("Batch record not found. The request batch offsets are not found in the cache.");
        };
        if batch.last_offset <= last_range.last {
            return Ok(());
        }

        let which = if batch.first_offset > last_range.last { "first" } else { "last" };
        let message = format!("Batch record not found. The {which} offset in request is past acquired records.");
        Err((ErrorCode::INVALID_REQUEST, Some(message)))
    }
}

/// Checks that `member` has the lock on a range. Kafka's message names an offset if the range's in-flight batch is
/// tracked offset by offset, and otherwise the batch.
fn check_holder(range: &Range, member: &str) -> Result<(), ApiError> {
    let is_split = range.batch.is_split;
    let message = match range.active_lock() {
        Some(lock) if *lock.member == *member => return Ok(()),
        Some(_) if is_split => "Member is not the owner of offset",
        Some(_) => "Member is not the owner of batch record",
        None if is_split => "The offset cannot be acknowledged. The offset is not acquired.",
        None => "The batch cannot be acknowledged. The batch is not in the acquired state.",
    };
    invalid_state(message)
}

fn invalid_state(message: &str) -> Result<(), ApiError> {
    Err((ErrorCode::INVALID_RECORD_STATE, Some(message.to_owned())))
}
