//! A follower's fetch state for one leader: the partitions, the incremental fetch session and backoffs
//! (`AbstractFetcherThread`, `RemoteLeaderEndPoint`, `FetchSessionHandler`).
//!
//! At most one request is in flight. Fetch offsets are read from the logs for each request.
//!
//! In a fetch *session*, the leader remembers each partition's fetch parameters. The first request is *full*, and lists
//! all partitions. Later ones list only the partitions that have changed, and those to remove, which the protocol calls
//! *forgotten*. A partition that backs off after an error is *delayed*, and leaves the session until its backoff ends.

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::protocol::node::{Duration, Instant};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::fetch::{FetchPartition, FetchRequest, FetchResponse, FetchTopic, ForgottenTopic};

use super::partition::PartitionKey;

/// `FetchMetadata.INITIAL_EPOCH`: requests a new session.
const INITIAL_EPOCH: i32 = 0;
const NO_SESSION: i32 = 0;

/// The kind of request that is in flight.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum LeaderRequest {
    Fetch,
    /// ListOffsets, after OFFSET_OUT_OF_RANGE.
    Offset {
        key: PartitionKey,
        leader_epoch: i32,
        timestamp: i64,
    },
}

/// The next action for a partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Next {
    Fetch,
    /// Fetch after `replica.fetch.backoff.ms`.
    Later,
    /// First send ListOffsets with this timestamp.
    LookUp(i64),
    /// Stop fetching until a metadata update adds the partition again.
    Never,
}

#[derive(Debug, Clone)]
struct PartitionFetchState {
    leader_epoch: i32,
    delayed_until: Option<Instant>,
    /// The partition's fetch parameters as last sent in the session.
    in_session: Option<FetchPartition>,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Fetcher {
    partitions: BTreeMap<PartitionKey, PartitionFetchState>,
    /// Partitions whose fetch parameters may differ from the session's.
    changed: BTreeSet<PartitionKey>,
    /// The partitions that are backing off, by the time at which they are fetched again.
    delayed: BTreeSet<(Instant, PartitionKey)>,
    /// The partitions that need a ListOffsets request, with the timestamp to look up.
    lookups: BTreeMap<PartitionKey, i64>,
    /// Partitions to remove from the session.
    forgotten: BTreeSet<PartitionKey>,
    session_id: i32,
    session_epoch: i32,
    /// The request in flight, with the number that identifies its response.
    in_flight: Option<(u64, LeaderRequest)>,
    /// No request is sent before this time, unless a partition is added.
    idle_until: Option<Instant>,
}

impl Fetcher {
    pub(crate) fn is_empty(&self) -> bool {
        self.partitions.is_empty()
    }

    pub(crate) fn follows(&self, key: PartitionKey) -> bool {
        self.partitions.contains_key(&key)
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        if self.in_flight.is_some() { None } else { self.idle_until }
    }

    pub(crate) fn can_send(&self, now: Instant) -> bool {
        self.in_flight.is_none() && self.idle_until.is_none_or(|due| due <= now)
    }

    pub(crate) fn add(&mut self, key: PartitionKey, leader_epoch: i32) {
        self.remove(key);
        self.partitions
            .insert(key, PartitionFetchState { leader_epoch, delayed_until: None, in_session: None });
        self.changed.insert(key);
        self.idle_until = None;
    }

    pub(crate) fn remove(&mut self, key: PartitionKey) {
        let Some(followed) = self.partitions.remove(&key) else { return };
        if followed.in_session.is_some() {
            self.forgotten.insert(key);
        }
        if let Some(due) = followed.delayed_until {
            self.delayed.remove(&(due, key));
        }
        self.lookups.remove(&key);
        self.changed.remove(&key);
    }

    /// The leader epoch with which a partition was fetched. `None` if the response is stale: the partition was since
    /// removed, added again or delayed, or its log end offset changed.
    pub(crate) fn requested_epoch(&self, key: PartitionKey, log_end_offset: i64) -> Option<i32> {
        let followed = self
            .partitions
            .get(&key)
            .filter(|followed| followed.delayed_until.is_none())?;
        let in_session = followed
            .in_session
            .as_ref()
            .filter(|in_session| in_session.fetch_offset == log_end_offset)?;
        Some(in_session.current_leader_epoch)
    }

    /// Whether the partition is still fetched in `leader_epoch`. If not, a ListOffsets response is stale.
    pub(crate) fn is_followed_in(&self, key: PartitionKey, leader_epoch: i32) -> bool {
        self.partitions
            .get(&key)
            .is_some_and(|followed| followed.leader_epoch == leader_epoch)
    }

    pub(crate) fn schedule(&mut self, key: PartitionKey, next: Next, now: Instant, backoff: Duration) {
        match next {
            Next::Fetch => {
                self.changed.insert(key);
            }
            Next::Later => self.delay(key, now + backoff),
            Next::LookUp(timestamp) => {
                self.lookups.insert(key, timestamp);
            }
            Next::Never => self.remove(key),
        }
    }

    fn delay(&mut self, key: PartitionKey, until: Instant) {
        if let Some(followed) = self.partitions.get_mut(&key)
            && followed.delayed_until.is_none()
        {
            followed.delayed_until = Some(until);
            self.delayed.insert((until, key));
            self.changed.insert(key);
        }
    }

    /// Resets the session and backs off, after a request failed or could not be sent.
    pub(crate) fn failed(&mut self, now: Instant, backoff: Duration) {
        self.session_epoch = INITIAL_EPOCH;
        self.idle_until = Some(now + backoff);
        let keys: Vec<PartitionKey> = self.partitions.keys().copied().collect();
        for key in keys {
            self.delay(key, now + backoff);
        }
    }

    /// The next pending ListOffsets request. These are sent before any fetch.
    pub(crate) fn next_lookup(&mut self) -> Option<LeaderRequest> {
        let (key, timestamp) = self.lookups.pop_first()?;
        let leader_epoch = self.partitions.get(&key)?.leader_epoch;
        Some(LeaderRequest::Offset { key, leader_epoch, timestamp })
    }

    /// Builds the next Fetch request, without the configured limits. If there is nothing to fetch, backs off and returns
    /// `None`. `position` returns the fetch parameters for a partition and leader epoch.
    pub(crate) fn next_fetch(
        &mut self,
        now: Instant,
        backoff: Duration,
        position: impl Fn(PartitionKey, i32) -> Option<FetchPartition>,
    ) -> Option<FetchRequest> {
        self.end_backoffs(now);
        if self.session_epoch == INITIAL_EPOCH {
            self.prepare_full_request();
        }

        let mut body =
            FetchRequest { session_id: self.session_id, session_epoch: self.session_epoch, ..Default::default() };
        self.add_changed_partitions(&mut body, position);
        self.add_forgotten_partitions(&mut body);

        let has_session_partitions = self.partitions.values().any(|followed| followed.in_session.is_some());
        if !has_session_partitions && body.forgotten_topics_data.is_empty() {
            self.idle_until = Some(now + backoff);
            return None;
        }
        Some(body)
    }

    /// Resumes the delayed partitions whose backoff has ended.
    fn end_backoffs(&mut self, now: Instant) {
        while let Some(&(due, key)) = self.delayed.first()
            && due <= now
        {
            self.delayed.remove(&(due, key));
            if let Some(followed) = self.partitions.get_mut(&key) {
                followed.delayed_until = None;
                self.changed.insert(key);
            }
        }
    }

    /// Marks every partition as changed, because a full request opens a new session, which starts empty.
    fn prepare_full_request(&mut self) {
        self.forgotten.clear();
        for followed in self.partitions.values_mut() {
            followed.in_session = None;
        }
        self.changed = self.partitions.keys().copied().collect();
    }

    /// Adds the partitions whose fetch parameters differ from the session's. A delayed partition leaves the session.
    fn add_changed_partitions(
        &mut self,
        body: &mut FetchRequest,
        position: impl Fn(PartitionKey, i32) -> Option<FetchPartition>,
    ) {
        for key in std::mem::take(&mut self.changed) {
            let Some(followed) = self.partitions.get_mut(&key) else { continue };
            if followed.delayed_until.is_some() {
                if followed.in_session.take().is_some() {
                    self.forgotten.insert(key);
                }
                continue;
            }

            let Some(wanted) = position(key, followed.leader_epoch) else { continue };
            if followed.in_session.as_ref() == Some(&wanted) {
                continue;
            }

            followed.in_session = Some(wanted.clone());
            // The new parameters replace the session's entry, so it must not be removed.
            self.forgotten.remove(&key);
            let (topic_id, _) = key;
            match body.topics.last_mut() {
                Some(last) if last.topic_id == topic_id => last.partitions.push(wanted),
                _ => body
                    .topics
                    .push(FetchTopic { topic_id, partitions: vec![wanted], ..Default::default() }),
            }
        }
    }

    fn add_forgotten_partitions(&mut self, body: &mut FetchRequest) {
        for (topic_id, partition) in std::mem::take(&mut self.forgotten) {
            match body.forgotten_topics_data.last_mut() {
                Some(last) if last.topic_id == topic_id => last.partitions.push(partition),
                _ => body.forgotten_topics_data.push(ForgottenTopic {
                    topic_id,
                    partitions: vec![partition],
                    ..Default::default()
                }),
            }
        }
    }

    pub(crate) fn sent(&mut self, number: u64, request: LeaderRequest) {
        self.idle_until = None;
        debug_assert!(self.in_flight.is_none(), "one request per leader at a time");
        self.in_flight = Some((number, request));
    }

    pub(crate) fn take_in_flight(&mut self, number: u64) -> Option<LeaderRequest> {
        self.in_flight
            .take_if(|(sent_number, _)| *sent_number == number)
            .map(|(_, request)| request)
    }

    /// Updates the session id and epoch from a response. Returns false if the response has a top-level error.
    pub(crate) fn update_session(&mut self, response: &FetchResponse) -> bool {
        if response.error_code != ErrorCode::NONE.0 {
            // The next request opens a new session, and closes this one if the leader still has it.
            self.session_epoch = INITIAL_EPOCH;
            if response.error_code == ErrorCode::FETCH_SESSION_ID_NOT_FOUND.0 {
                self.session_id = NO_SESSION;
            }
            return false;
        }

        self.session_epoch = match response.session_id {
            NO_SESSION => INITIAL_EPOCH,
            // The epoch wraps to 1, because 0 would request a new session.
            _ => self.session_epoch.checked_add(1).unwrap_or(1),
        };
        self.session_id = response.session_id;
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::wire::Uuid;

    /// Otherwise the leader would respond to every fetch immediately, with an error for that partition.
    #[test]
    fn a_partition_that_is_added_again_and_removed_between_fetches_leaves_the_session() {
        let mut fetcher = Fetcher { session_id: 7, session_epoch: 1, ..Default::default() };
        let forgotten = |fetcher: &mut Fetcher| {
            let fetch = fetcher.next_fetch(Instant(0), Duration::ZERO, |_, _| Some(FetchPartition::default()));
            fetch.map(|fetch| fetch.forgotten_topics_data.len())
        };
        let key = (Uuid([1; 16]), 0);
        for leader_epoch in [0, 1] {
            fetcher.add(key, leader_epoch);
            assert_eq!(forgotten(&mut fetcher), Some(0));
        }
        fetcher.add(key, 2);
        fetcher.remove(key);
        assert_eq!(forgotten(&mut fetcher), Some(1));
    }
}
