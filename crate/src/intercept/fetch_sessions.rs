//! Tracks the partitions of each fetch session, because an incremental Fetch lists only those that changed (KIP-227).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::log::Entry;
use crate::wire::messages::fetch::{FetchRequest, FetchResponse};
use crate::wire::{ApiKey, Uuid};

const INVALID_SESSION_ID: i32 = 0;
const INITIAL_EPOCH: i32 = 0;
/// A client need not close its session. This is the default `max.incremental.fetch.session.cache.slots` of 3 brokers.
const SESSIONS_MAX: usize = 3_000;

/// By topic id and name, of which a version has only one. Log entries share it until it changes.
pub(super) type SessionPartitions = Arc<BTreeMap<(Uuid, String), BTreeSet<i32>>>;

struct Session {
    partitions: SessionPartitions,
    /// The ordinal of its latest request.
    last_used: u64,
}

#[derive(Default)]
pub(super) struct FetchSessions {
    /// By broker and session id.
    sessions: BTreeMap<(i32, i32), Session>,
}

impl FetchSessions {
    /// The partitions of the session that a request opens or continues.
    pub fn on_request(&mut self, entry: &Entry) -> Option<SessionPartitions> {
        if entry.request.api_key() != ApiKey::FETCH {
            return None;
        }
        let request: FetchRequest = entry.request.read()?;
        let key = (entry.broker, request.session_id);
        let mut partitions = if request.session_epoch > INITIAL_EPOCH {
            Arc::clone(&self.sessions.get(&key)?.partitions)
        } else {
            self.sessions.remove(&key);
            (request.session_epoch == INITIAL_EPOCH).then(SessionPartitions::default)?
        };
        for topic in request.topics {
            let key = (topic.topic_id, topic.topic);
            for index in topic.partitions.iter().map(|partition| partition.partition) {
                if !partitions.get(&key).is_some_and(|known| known.contains(&index)) {
                    Arc::make_mut(&mut partitions).entry(key.clone()).or_default().insert(index);
                }
            }
        }
        for topic in request.forgotten_topics_data {
            let (key, partitions) = ((topic.topic_id, topic.topic), Arc::make_mut(&mut partitions));
            let Some(known) = partitions.get_mut(&key) else { continue };
            topic.partitions.iter().for_each(|index| _ = known.remove(index));
            if known.is_empty() {
                partitions.remove(&key);
            }
        }
        Some(partitions)
    }

    /// Stores the request's partitions if the broker accepted them.
    pub fn on_response(&mut self, entry: &Entry) {
        let Some(partitions) = entry.session_partitions.clone() else { return };
        let Some(FetchResponse { error_code: 0, session_id, .. }) = entry.read_response() else { return };
        if session_id != INVALID_SESSION_ID {
            self.sessions.insert((entry.broker, session_id), Session { partitions, last_used: entry.ordinal });
        }
        if self.sessions.len() > SESSIONS_MAX
            && let Some((&oldest, _)) = self.sessions.iter().min_by_key(|(_, session)| session.last_used)
        {
            self.sessions.remove(&oldest);
        }
    }
}
