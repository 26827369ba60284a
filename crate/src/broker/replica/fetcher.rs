//! What a follower asks of one leader: partitions, the session that spares repeating them, and when to ask
//! (`AbstractFetcherThread`, `RemoteLeaderEndPoint`, `FetchSessionHandler`).
//!
//! One request is under way at a time. Where a partition's log ends is not kept here: the log knows.

use crate::node::{Duration, Instant};
use crate::ordered::{BTreeMap, BTreeSet};
use crate::wire::ErrorCode;
use crate::wire::messages::fetch::{FetchPartition, FetchRequest, FetchResponse, FetchTopic, ForgottenTopic};

use super::partition::PartitionKey;

/// `FetchMetadata.INITIAL_EPOCH`: asks for a new session.
const INITIAL_EPOCH: i32 = 0;
const NO_SESSION: i32 = 0;

/// A request under way.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum LeaderRequest {
    Fetch,
    /// ListOffsets, for a partition whose offset the leader does not have.
    Offset {
        key: PartitionKey,
        leader_epoch: i32,
        timestamp: i64,
    },
}

/// How a partition goes on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Next {
    Fetch,
    /// After `replica.fetch.backoff.ms`.
    Later,
    /// The offset at this timestamp of ListOffsets is needed first.
    LookUp(i64),
    /// Not before the metadata has news of it.
    Never,
}

#[derive(Debug, Clone)]
struct Followed {
    leader_epoch: i32,
    delayed_until: Option<Instant>,
    /// What the session knows of it.
    in_session: Option<FetchPartition>,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Fetcher {
    partitions: BTreeMap<PartitionKey, Followed>,
    /// Partitions of which the session may have to hear something.
    changed: BTreeSet<PartitionKey>,
    delayed: BTreeSet<(Instant, PartitionKey)>,
    lookups: BTreeMap<PartitionKey, i64>,
    /// Partitions that the session is to drop.
    forgotten: BTreeSet<PartitionKey>,
    session_id: i32,
    session_epoch: i32,
    in_flight: Option<(u64, LeaderRequest)>,
    /// There was nothing to ask; unless something new comes, the next look is then.
    idle_until: Option<Instant>,
}

impl Fetcher {
    pub fn is_empty(&self) -> bool {
        self.partitions.is_empty()
    }

    pub fn follows(&self, key: PartitionKey) -> bool {
        self.partitions.contains_key(&key)
    }

    pub fn next_timeout(&self) -> Option<Instant> {
        self.idle_until.filter(|_| self.in_flight.is_none())
    }

    pub fn can_send(&self, now: Instant) -> bool {
        self.in_flight.is_none() && self.idle_until.is_none_or(|due| due <= now)
    }

    pub fn add(&mut self, key: PartitionKey, leader_epoch: i32) {
        self.remove(key);
        self.partitions.insert(key, Followed { leader_epoch, delayed_until: None, in_session: None });
        self.changed.insert(key);
        self.idle_until = None;
    }

    pub fn remove(&mut self, key: PartitionKey) {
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

    /// The epoch in which a partition was asked about, if the answer still counts: not if it was taken up anew since.
    pub fn requested_epoch(&self, key: PartitionKey, log_end_offset: i64) -> Option<i32> {
        let followed = self.partitions.get(&key).filter(|followed| followed.delayed_until.is_none())?;
        let in_session = followed.in_session.as_ref().filter(|in_session| in_session.fetch_offset == log_end_offset)?;
        Some(in_session.current_leader_epoch)
    }

    /// The same for an offset that was looked up.
    pub fn is_followed_in(&self, key: PartitionKey, leader_epoch: i32) -> bool {
        self.partitions.get(&key).is_some_and(|followed| followed.leader_epoch == leader_epoch)
    }

    pub fn schedule(&mut self, key: PartitionKey, next: Next, now: Instant, backoff: Duration) {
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

    /// The leader could not be asked, or gave no answer.
    pub fn failed(&mut self, now: Instant, backoff: Duration) {
        self.session_epoch = INITIAL_EPOCH;
        self.idle_until = Some(now + backoff);
        let keys: Vec<PartitionKey> = self.partitions.keys().copied().collect();
        for key in keys {
            self.delay(key, now + backoff);
        }
    }

    /// An offset that has to be looked up before anything else is asked.
    pub fn next_lookup(&mut self) -> Option<LeaderRequest> {
        let (key, timestamp) = self.lookups.pop_first()?;
        let leader_epoch = self.partitions.get(&key)?.leader_epoch;
        Some(LeaderRequest::Offset { key, leader_epoch, timestamp })
    }

    /// The next Fetch, without the settings; `position` gives a partition's ends. `None` if there is nothing to ask.
    pub fn next_fetch(
        &mut self,
        now: Instant,
        backoff: Duration,
        position: impl Fn(PartitionKey, i32) -> Option<FetchPartition>,
    ) -> Option<FetchRequest> {
        while let Some((due, key)) = self.delayed.first().copied().filter(|(due, _)| *due <= now) {
            self.delayed.remove(&(due, key));
            if let Some(followed) = self.partitions.get_mut(&key) {
                followed.delayed_until = None;
                self.changed.insert(key);
            }
        }
        let is_full = self.session_epoch == INITIAL_EPOCH;
        if is_full {
            self.forgotten.clear();
            self.partitions.values_mut().for_each(|followed| followed.in_session = None);
            self.changed = self.partitions.keys().copied().collect();
        }
        let mut body =
            FetchRequest { session_id: self.session_id, session_epoch: self.session_epoch, ..Default::default() };
        for key in std::mem::take(&mut self.changed) {
            let Some(followed) = self.partitions.get_mut(&key) else { continue };
            if followed.delayed_until.is_some() {
                if followed.in_session.take().is_some() {
                    self.forgotten.insert(key);
                }
                continue;
            }
            let Some(wanted) = position(key, followed.leader_epoch) else { continue };
            if followed.in_session.as_ref() != Some(&wanted) {
                followed.in_session = Some(wanted.clone());
                // What the session knows of it is replaced.
                self.forgotten.remove(&key);
                match body.topics.last_mut() {
                    Some(last) if last.topic_id == key.0 => last.partitions.push(wanted),
                    _ => {
                        body.topics.push(FetchTopic { topic_id: key.0, partitions: vec![wanted], ..Default::default() })
                    }
                }
            }
        }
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
        let follows_something = self.partitions.values().any(|followed| followed.in_session.is_some());
        if !follows_something && body.forgotten_topics_data.is_empty() {
            self.idle_until = Some(now + backoff);
            return None;
        }
        Some(body)
    }

    pub fn sent(&mut self, number: u64, request: LeaderRequest) {
        self.idle_until = None;
        self.in_flight = Some((number, request));
    }

    pub fn take_in_flight(&mut self, number: u64) -> Option<LeaderRequest> {
        self.in_flight.take_if(|(request, _)| *request == number).map(|(_, request)| request)
    }

    /// Keeps up with the session; false if the answer carries nothing.
    pub fn update_session(&mut self, response: &FetchResponse) -> bool {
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
            _ => self.session_epoch.checked_add(1).unwrap_or(1),
        };
        self.session_id = response.session_id;
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::Uuid;

    /// Or the leader would answer every fetch at once, with an error about it.
    #[test]
    fn the_session_forgets_a_partition_that_is_taken_up_anew_and_given_up_between_two_fetches() {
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
