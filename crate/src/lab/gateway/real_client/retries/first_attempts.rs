//! Remembers the newest records that a real producer has sent for the first time, as opposed to retries.
//!
//! They show whether the application itself sends equal records. They also have the records that went to other brokers
//! *in parallel* with a failed request, which kafkajs repeats when it partitions a send again. A record's [`Origin`] is
//! the request that it was in, and its [`Content`] is a pair of hashes.

use std::collections::VecDeque;

use super::{Content, Origin, SentRecord};
use crate::basics::ordered::BTreeMap;

/// How many first attempts are remembered.
const RECENT_RECORDS: usize = 1_024;
/// How many of the newest first attempts are compared with a new one, to see if the application sends equal records.
const COMPARED_RECORDS: usize = 64;

#[derive(Clone, Default)]
pub(super) struct FirstAttempts {
    /// The records, newest first.
    records: VecDeque<(SentRecord, Origin)>,
    /// How many records have ever been added. A record's *ordinal* is this count just after it was added.
    added_count: u64,
    /// The ordinal of the newest record with each content that occurs in `records`.
    newest_ordinals: BTreeMap<Content, u64>,
    /// The origin of the record that was evicted last.
    last_evicted: Option<Origin>,
    /// The origin of the last evicted record on another connection than that of `last_evicted`. A parallel request is
    /// on another connection than the failed one, and at least one of these two origins always is.
    last_evicted_elsewhere: Option<Origin>,
}

impl FirstAttempts {
    pub(crate) fn add(&mut self, record: SentRecord, origin: Origin) {
        if self.records.len() == RECENT_RECORDS {
            self.evict_oldest();
        }

        self.added_count += 1;
        self.newest_ordinals.insert(record.content, self.added_count);
        self.records.push_front((record, origin));
    }

    fn evict_oldest(&mut self) {
        let Some((record, origin)) = self.records.pop_back() else { return };

        // The evicted record's own position is now `records.len()`, so a lower one is that of a newer, equal record.
        let has_newer_equal = self
            .position(record.content)
            .is_some_and(|position| position < self.records.len());
        if !has_newer_equal {
            self.newest_ordinals.remove(&record.content);
        }

        self.last_evicted_elsewhere = self.evicted_origins().find(|other| other.conn != origin.conn);
        self.last_evicted = Some(origin);
    }

    fn evicted_origins(&self) -> impl Iterator<Item = Origin> + use<> {
        [self.last_evicted, self.last_evicted_elsewhere].into_iter().flatten()
    }

    /// The position in `records` of the newest record with this content.
    fn position(&self, content: Content) -> Option<usize> {
        let ordinal = self.newest_ordinals.get(&content)?;
        Some((self.added_count - ordinal) as usize)
    }

    /// The newest record with this content.
    pub(crate) fn find(&self, content: Content) -> Option<&(SentRecord, Origin)> {
        self.records.get(self.position(content)?)
    }

    /// Whether one of the newest [`COMPARED_RECORDS`] has this content.
    pub(crate) fn has_just_sent(&self, content: Content) -> bool {
        self.position(content)
            .is_some_and(|position| position < COMPARED_RECORDS)
    }

    /// Whether one of the newest [`COMPARED_RECORDS`] has this hash of a key and value.
    pub(crate) fn has_just_sent_payload(&self, payload: u64) -> bool {
        let mut compared = self.records.iter().take(COMPARED_RECORDS);
        compared.any(|(record, _)| record.content.payload == payload)
    }

    /// Whether records may have been evicted that went to another broker at the time of this request.
    pub(crate) fn has_evicted_parallel_to(&self, request: Origin) -> bool {
        self.evicted_origins().any(|origin| {
            // Records are evicted oldest first. So if one from after the request is gone, so are those from the time of
            // the request, and the origin is compared as if it had that time.
            let sent_at = origin.sent_at.min(request.sent_at);
            Origin { sent_at, ..origin }.is_parallel_to(request)
        })
    }
}
