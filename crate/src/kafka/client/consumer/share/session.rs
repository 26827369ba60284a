//! The share session with one node (Kafka's ShareSessionHandler). It has at most one request in flight.

use super::acquisition::Source;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::share::fetch::{AcknowledgementBatch, FetchPartition, FetchTopic, ForgottenTopic};

const INITIAL_EPOCH: i32 = 0;
pub(super) const FINAL_EPOCH: i32 = -1;

#[derive(Debug, Clone, Default)]
pub(super) struct Session {
    pub node: i32,
    /// The epoch of the request in flight, or else of the next request.
    pub epoch: i32,
    pub partitions: Vec<Source>,
    pub in_flight: bool,
    /// The end of the backoff after an error.
    pub not_before_ms: i64,
}

impl Session {
    pub(crate) fn is_open(&self) -> bool {
        self.epoch != INITIAL_EPOCH
    }

    /// The next ShareFetch opens a new session.
    pub(crate) fn reset(&mut self) {
        self.epoch = INITIAL_EPOCH;
        self.partitions.clear();
    }

    /// Advances or resets the session after a response. `error` is the response's top-level error.
    pub(crate) fn on_response(&mut self, error: ErrorCode) {
        self.in_flight = false;
        match error {
            ErrorCode::SHARE_SESSION_NOT_FOUND
            | ErrorCode::INVALID_SHARE_SESSION_EPOCH
            | ErrorCode::SHARE_SESSION_LIMIT_REACHED
            | ErrorCode::NETWORK_EXCEPTION
            | ErrorCode::UNSUPPORTED_VERSION => self.reset(),
            _ if self.epoch == FINAL_EPOCH => self.reset(),
            // The epoch wraps to 1, because 0 opens a new session.
            _ => self.epoch = self.epoch.checked_add(1).unwrap_or(1),
        }
    }

    /// Replaces the session's partitions. `topics` is the request so far, with the partitions that have
    /// acknowledgements. This adds the new partitions to it, and returns the partitions that the broker must forget.
    pub(crate) fn update(&mut self, partitions: Vec<Source>, topics: &mut Vec<FetchTopic>) -> Vec<ForgottenTopic> {
        // Unless it forgets them, the broker keeps the old partitions, and adds any that the request names only to
        // acknowledge records.
        let mut kept_by_broker = topics.clone();
        for source in &self.partitions {
            add_partition(&mut kept_by_broker, source, Vec::new());
        }

        let added = partitions.iter().filter(|source| !self.partitions.contains(source));
        for source in added {
            add_partition(topics, source, Vec::new());
        }
        self.partitions = partitions;

        let forgotten = kept_by_broker.into_iter().map(|topic| {
            let topic_id = topic.topic_id;
            let indexes = topic.partitions.iter().map(|partition| partition.partition_index);
            let is_unwanted = |index: &i32| {
                !self
                    .partitions
                    .iter()
                    .any(|wanted| wanted.is_partition(topic_id, *index))
            };
            ForgottenTopic { topic_id, partitions: indexes.filter(is_unwanted).collect(), ..Default::default() }
        });
        forgotten.filter(|topic| !topic.partitions.is_empty()).collect()
    }
}

/// The session with a node, which is added on first use.
pub(super) fn session_with(sessions: &mut Vec<Session>, node: i32) -> &mut Session {
    let index = sessions
        .iter()
        .position(|session| session.node == node)
        .unwrap_or(sessions.len());
    if index == sessions.len() {
        sessions.push(Session { node, ..Session::default() });
    }
    &mut sessions[index]
}

/// Adds a partition to a request. Returns false if the request already has it.
pub(super) fn add_partition(
    topics: &mut Vec<FetchTopic>,
    source: &Source,
    acknowledgement_batches: Vec<AcknowledgementBatch>,
) -> bool {
    let topic_id = source.topic_id;
    let partition_index = source.partition.partition;
    let partition = FetchPartition { partition_index, acknowledgement_batches, ..Default::default() };

    let Some(topic) = topics.iter_mut().find(|topic| topic.topic_id == topic_id) else {
        topics.push(FetchTopic { topic_id, partitions: vec![partition], ..Default::default() });
        return true;
    };
    if topic
        .partitions
        .iter()
        .any(|known| known.partition_index == partition_index)
    {
        return false;
    }
    topic.partitions.push(partition);
    true
}
