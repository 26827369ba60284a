//! Combines ranges of delivery states (Kafka's `PersisterStateBatchCombiner`).
//!
//! Where ranges overlap, the higher delivery count wins, and then the later state. The result therefore does not depend
//! on the order of writes. It is sorted, has no overlaps, and nothing before the start offset.
//!
//! For example, offsets 0-9 with one delivery and offsets 5-14 with two combine to 0-4 with one and 5-14 with two.

use crate::protocol::wire::messages::share::state::StateBatch;

/// Combines batches that may be in any order. Like a merge sort, it combines each half and merges the two.
pub(super) fn combine(batches: &[StateBatch], start_offset: i64) -> Vec<StateBatch> {
    match batches {
        [only] if only.first_offset > only.last_offset => Vec::new(),
        [] | [_] => merge(batches, &[], start_offset),
        _ => {
            let (left, right) = batches.split_at(batches.len() / 2);
            merge(&combine(left, start_offset), &combine(right, start_offset), start_offset)
        }
    }
}

/// Combines two results of [`combine`].
pub(super) fn merge(left: &[StateBatch], right: &[StateBatch], start_offset: i64) -> Vec<StateBatch> {
    let mut sides = [left.iter().peekable(), right.iter().peekable()];
    let mut merged: Vec<StateBatch> = Vec::new();
    let mut next_offset = Some(start_offset);
    while let Some(from) = next_offset {
        // The first batch of each side that reaches `from`.
        let heads = sides.each_mut().map(|side| {
            while side.next_if(|batch| batch.last_offset < from).is_some() {}
            side.peek().copied()
        });
        let Some(range) = next_range(heads, from) else { break };

        next_offset = range.last_offset.checked_add(1);
        match merged.last_mut() {
            // The range directly follows the previous one and has the same count and state, so the two are joined.
            Some(last) if range.first_offset == from && priority(last) == priority(&range) => {
                last.last_offset = range.last_offset;
            }
            _ => merged.push(range),
        }
    }

    debug_assert!(merged.first().is_none_or(|first| first.first_offset >= start_offset), "nothing precedes the start");
    debug_assert!(merged.is_sorted_by(|one, next| one.last_offset < next.first_offset), "ranges are disjoint");
    merged
}

/// The next range of the result. `heads` has the current batch of each side. The range starts at the first offset from
/// `from` on that one of them covers. It ends where one of them ends, or just before the other begins. Its count and
/// state are those of the covering batch with the higher priority.
fn next_range(heads: [Option<&StateBatch>; 2], from: i64) -> Option<StateBatch> {
    let heads = || heads.into_iter().flatten();
    let first_offset = heads().map(|batch| batch.first_offset).min()?.max(from);
    let has_begun = |batch: &StateBatch| batch.first_offset <= first_offset;
    let ends = heads().map(|batch| if has_begun(batch) { batch.last_offset } else { batch.first_offset - 1 });
    let winner = heads()
        .filter(|batch| has_begun(batch))
        .max_by_key(|batch| priority(batch))?;
    Some(StateBatch { first_offset, last_offset: ends.min()?, unknown_tags: Default::default(), ..*winner })
}

fn priority(batch: &StateBatch) -> (i16, i8) {
    (batch.delivery_count, batch.delivery_state)
}
