//! Incremental fetch sessions (KIP-227; org.apache.kafka.clients.FetchSessionHandler). After an initial full fetch,
//! requests and responses contain only the partitions that changed.

use crate::basics::ordered::BTreeMap;
use crate::protocol::node::TopicPartition;
use crate::protocol::wire::messages::fetch::{FetchPartition, FetchTopic, ForgottenTopic};
use crate::protocol::wire::{ErrorCode, Uuid};

const INVALID_SESSION_ID: i32 = 0;
const INITIAL_EPOCH: i32 = 0;

/// The fetch parameters of one partition.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct PartitionRequest {
    pub topic_id: Uuid,
    pub fetch: FetchPartition,
}

/// The client's copy of the session with one node. A request with `INITIAL_EPOCH` is a full fetch: it closes the
/// session `id`, if that is valid, and asks for a new one.
#[derive(Debug, Clone, Default)]
pub(super) struct FetchSession {
    id: i32,
    epoch: i32,
    /// The partitions of the last request, including those that it omitted as unchanged.
    partitions: BTreeMap<TopicPartition, PartitionRequest>,
    topic_names: BTreeMap<Uuid, String>,
}

/// The session-dependent fields of the next Fetch request.
#[derive(Debug, Clone)]
pub(super) struct NextFetch {
    pub session_id: i32,
    pub session_epoch: i32,
    pub topics: Vec<FetchTopic>,
    pub forgotten: Vec<ForgottenTopic>,
    /// Some topic has no id, so the request must use a version with topic names.
    pub by_name: bool,
}

impl FetchSession {
    /// Whether requests are full fetches, which list all partitions, rather than incremental ones.
    fn is_full(&self) -> bool {
        self.epoch == INITIAL_EPOCH || self.id == INVALID_SESSION_ID
    }

    /// Builds the next request for exactly these partitions, in this order.
    pub(crate) fn next(&mut self, requested: Vec<(TopicPartition, PartitionRequest)>) -> NextFetch {
        let by_name = requested.iter().any(|(_, request)| request.topic_id.is_zero());
        self.topic_names.clear();
        for (partition, request) in &requested {
            self.topic_names
                .entry(request.topic_id)
                .or_insert_with(|| partition.topic.clone());
        }

        let mut to_send = requested.clone();
        let next_partitions: BTreeMap<TopicPartition, PartitionRequest> = requested.into_iter().collect();
        let mut forgotten = Vec::new();
        if !self.is_full() {
            forgotten = self.removed_from(&next_partitions);
            to_send.retain(|(partition, request)| self.partitions.get(partition) != Some(request));
        }

        self.partitions = next_partitions;
        NextFetch { session_id: self.id, session_epoch: self.epoch, topics: by_topic(to_send), forgotten, by_name }
    }

    /// The session's partitions that are not in `next_partitions`, and that the broker must therefore forget.
    fn removed_from(&self, next_partitions: &BTreeMap<TopicPartition, PartitionRequest>) -> Vec<ForgottenTopic> {
        let mut forgotten = Vec::new();
        for (partition, old) in &self.partitions {
            // A recreated topic has a new id, so the old partition must be removed from the session.
            let new = next_partitions.get(partition);
            if new.is_none_or(|new| new.topic_id != old.topic_id) {
                forgotten.push(ForgottenTopic {
                    topic: partition.topic.clone(),
                    topic_id: old.topic_id,
                    partitions: vec![partition.partition],
                    ..Default::default()
                });
            }
        }
        forgotten
    }

    /// Resolves a partition in a response. `None` if it is not in the session.
    pub(crate) fn partition(&self, topic: &str, topic_id: Uuid, index: i32) -> Option<TopicPartition> {
        let topic = if topic_id.is_zero() { topic } else { self.topic_names.get(&topic_id)? };
        let partition = TopicPartition { topic: topic.to_owned(), partition: index };
        self.partitions.contains_key(&partition).then_some(partition)
    }

    pub(crate) fn fetch_offset(&self, partition: &TopicPartition) -> Option<i64> {
        self.partitions
            .get(partition)
            .map(|requested| requested.fetch.fetch_offset)
    }

    /// Updates the session from a response. Returns false if the response must be discarded, in which case the next
    /// request is a full fetch. `returned` has the response's partitions, with `None` for any not in the session.
    pub(crate) fn handle_response(
        &mut self,
        error: ErrorCode,
        session_id: i32,
        returned: &[Option<TopicPartition>],
    ) -> bool {
        if error.is_error() {
            if error == ErrorCode::FETCH_SESSION_ID_NOT_FOUND {
                self.id = INVALID_SESSION_ID;
            }
            self.epoch = INITIAL_EPOCH;
            return false;
        }

        if self.is_full() {
            self.handle_full_response(session_id, returned)
        } else {
            self.handle_incremental_response(session_id, returned)
        }
    }

    /// A full response must list exactly the requested partitions. It may create a session.
    fn handle_full_response(&mut self, session_id: i32, returned: &[Option<TopicPartition>]) -> bool {
        // The request has closed the previous session, if there was one.
        self.forget_session();

        if has_unknown_partition(returned) || returned.len() != self.partitions.len() {
            return false;
        }
        if session_id != INVALID_SESSION_ID {
            self.id = session_id;
            self.epoch = INITIAL_EPOCH + 1;
        }
        true
    }

    /// An incremental response may omit partitions, but must not name one that is not in the session.
    fn handle_incremental_response(&mut self, session_id: i32, returned: &[Option<TopicPartition>]) -> bool {
        if has_unknown_partition(returned) {
            self.epoch = INITIAL_EPOCH;
            return false;
        }

        if session_id == INVALID_SESSION_ID {
            // The broker has closed the session.
            self.forget_session();
        } else {
            // The epoch wraps to 1, because 0 requests a new session.
            self.epoch = self.epoch.checked_add(1).unwrap_or(1);
        }
        true
    }

    /// Makes the next request a full fetch that has no session to close.
    fn forget_session(&mut self) {
        self.id = INVALID_SESSION_ID;
        self.epoch = INITIAL_EPOCH;
    }

    /// Handles a failed request. The broker may or may not have advanced the epoch, so the next request closes the
    /// session and creates a new one.
    pub(crate) fn failed(&mut self) {
        self.epoch = INITIAL_EPOCH;
    }
}

fn has_unknown_partition(returned: &[Option<TopicPartition>]) -> bool {
    returned.iter().any(Option::is_none)
}

/// Groups consecutive partitions of the same topic, preserving the fetch order.
fn by_topic(partitions: Vec<(TopicPartition, PartitionRequest)>) -> Vec<FetchTopic> {
    let mut topics: Vec<FetchTopic> = Vec::new();
    for (partition, requested) in partitions {
        match topics.last_mut() {
            Some(topic) if topic.topic == partition.topic => topic.partitions.push(requested.fetch),
            _ => topics.push(FetchTopic {
                topic: partition.topic,
                topic_id: requested.topic_id,
                partitions: vec![requested.fetch],
                ..Default::default()
            }),
        }
    }
    topics
}

#[cfg(test)]
mod tests {
    use super::*;

    fn requested(partition: i32, offset: i64) -> (TopicPartition, PartitionRequest) {
        let fetch = FetchPartition { partition, fetch_offset: offset, ..Default::default() };
        let at = TopicPartition { topic: "t".to_owned(), partition };
        (at, PartitionRequest { topic_id: Uuid([7; 16]), fetch })
    }

    fn sent(next: &NextFetch) -> Vec<i32> {
        next.topics
            .iter()
            .flat_map(|topic| &topic.partitions)
            .map(|p| p.partition)
            .collect()
    }

    #[test]
    fn incremental_fetch_sends_changed_and_forgotten_partitions() {
        let mut session = FetchSession::default();
        let first = session.next(vec![requested(0, 0), requested(1, 0)]);
        assert_eq!((first.session_id, first.session_epoch, sent(&first)), (0, 0, vec![0, 1]));
        let both = [session.partition("", Uuid([7; 16]), 0), session.partition("", Uuid([7; 16]), 1)];
        assert!(session.handle_response(ErrorCode::NONE, 99, &both));

        let second = session.next(vec![requested(0, 5), requested(1, 0)]);
        assert_eq!((second.session_id, second.session_epoch, sent(&second)), (99, 1, vec![0]));
        assert!(session.handle_response(ErrorCode::NONE, 99, &[]));

        let third = session.next(vec![requested(1, 0)]);
        assert_eq!((third.session_epoch, sent(&third)), (2, vec![]));
        assert_eq!(
            third
                .forgotten
                .iter()
                .map(|f| f.partitions.clone())
                .collect::<Vec<_>>(),
            vec![vec![0]]
        );
    }

    #[test]
    fn unknown_session_or_lost_response_causes_a_full_fetch() {
        let mut session = FetchSession::default();
        session.next(vec![requested(0, 0)]);
        assert!(session.handle_response(ErrorCode::NONE, 99, &[session.partition("", Uuid([7; 16]), 0)]));

        session.next(vec![requested(0, 0)]);
        session.failed();
        let closing = session.next(vec![requested(0, 0)]);
        assert_eq!((closing.session_id, closing.session_epoch, sent(&closing)), (99, 0, vec![0]));

        assert!(!session.handle_response(ErrorCode::FETCH_SESSION_ID_NOT_FOUND, 0, &[]));
        let fresh = session.next(vec![requested(0, 0)]);
        assert_eq!((fresh.session_id, fresh.session_epoch, sent(&fresh)), (0, 0, vec![0]));
    }

    #[test]
    fn every_fetch_is_full_if_the_broker_creates_no_session() {
        let mut session = FetchSession::default();
        for offset in 0..3 {
            let next = session.next(vec![requested(0, offset)]);
            assert_eq!((next.session_id, next.session_epoch, sent(&next)), (0, 0, vec![0]));
            assert!(session.handle_response(ErrorCode::NONE, 0, &[session.partition("", Uuid([7; 16]), 0)]));
        }
    }
}
