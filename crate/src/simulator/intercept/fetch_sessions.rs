//! Tracks the partitions of fetch sessions (KIP-227) and share sessions, whose requests list only those that changed.

use std::sync::Arc;

use super::log::Entry;
use crate::basics::ordered::BTreeMap;
use crate::kafka::network::error_injection::Partitions;
use crate::protocol::wire::messages::fetch::{FetchRequest, FetchResponse};
use crate::protocol::wire::messages::share::fetch::{ShareFetchRequest, ShareFetchResponse};
use crate::protocol::wire::{ApiKey, Uuid};

const INVALID_SESSION_ID: i32 = 0;
const INITIAL_EPOCH: i32 = 0;
/// The most sessions that are tracked. A limit is needed because a client need not close its session. It equals the
/// default `max.incremental.fetch.session.cache.slots` of 3 brokers together.
const SESSIONS_MAX: usize = 3_000;

/// A session's partitions, which log entries share until they change.
pub(super) type SessionPartitions = Arc<Partitions>;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum SessionId {
    Fetch(i32),
    Share { group_id: Option<String>, member_id: Option<String> },
}

struct Session {
    partitions: SessionPartitions,
    /// The ordinal of its latest request.
    last_used: u64,
}

#[derive(Default)]
pub(super) struct FetchSessions {
    /// The sessions, by broker and session id.
    sessions: BTreeMap<(i32, SessionId), Session>,
}

impl FetchSessions {
    /// The partitions of the session that a request opens or continues.
    pub(crate) fn on_request(&mut self, entry: &Entry) -> Option<SessionPartitions> {
        match entry.request.api_key() {
            ApiKey::FETCH => self.on_fetch(entry.broker, entry.request.read()?),
            ApiKey::SHARE_FETCH => self.on_share_fetch(entry.broker, entry.request.read()?),
            _ => None,
        }
    }

    fn on_fetch(&mut self, broker: i32, request: FetchRequest) -> Option<SessionPartitions> {
        let mut partitions = self.resume(&(broker, SessionId::Fetch(request.session_id)), request.session_epoch)?;
        for topic in request.topics {
            let key = (topic.topic_id, topic.topic);
            for partition in &topic.partitions {
                add(&mut partitions, &key, partition.partition);
            }
        }

        for topic in request.forgotten_topics_data {
            forget(&mut partitions, &(topic.topic_id, topic.topic), &topic.partitions);
        }
        Some(partitions)
    }

    fn on_share_fetch(&mut self, broker: i32, request: ShareFetchRequest) -> Option<SessionPartitions> {
        let id = SessionId::Share { group_id: request.group_id, member_id: request.member_id };
        let mut partitions = self.resume(&(broker, id), request.share_session_epoch)?;
        for topic in request.topics {
            let key = (topic.topic_id, String::new());
            for partition in &topic.partitions {
                add(&mut partitions, &key, partition.partition_index);
            }
        }

        for topic in request.forgotten_topics_data {
            forget(&mut partitions, &(topic.topic_id, String::new()), &topic.partitions);
        }
        Some(partitions)
    }

    /// The session's partitions before a request with this epoch. A positive epoch continues the session, 0 starts it
    /// anew, and -1 closes it or uses none. The result is `None` in the last case, and for an unknown session.
    fn resume(&mut self, key: &(i32, SessionId), epoch: i32) -> Option<SessionPartitions> {
        if epoch > INITIAL_EPOCH {
            return Some(Arc::clone(&self.sessions.get(key)?.partitions));
        }
        self.sessions.remove(key);
        (epoch == INITIAL_EPOCH).then(SessionPartitions::default)
    }

    /// Stores the request's partitions if the broker accepted them.
    pub(crate) fn on_response(&mut self, entry: &Entry) {
        let Some(partitions) = entry.session_partitions.clone() else { return };
        let Some(id) = accepted_session(entry) else { return };

        self.sessions
            .insert((entry.broker, id), Session { partitions, last_used: entry.ordinal });
        if self.sessions.len() > SESSIONS_MAX
            && let Some((oldest, _)) = self.sessions.iter().min_by_key(|(_, session)| session.last_used)
        {
            self.sessions.remove(&oldest.clone());
        }
    }
}

fn accepted_session(entry: &Entry) -> Option<SessionId> {
    if entry.request.api_key() == ApiKey::FETCH {
        let FetchResponse { error_code, session_id, .. } = entry.read_response()?;
        return (error_code == 0 && session_id != INVALID_SESSION_ID).then_some(SessionId::Fetch(session_id));
    }
    let ShareFetchRequest { group_id, member_id, .. } = entry.request.read()?;
    let ShareFetchResponse { error_code, .. } = entry.read_response()?;
    (error_code == 0).then_some(SessionId::Share { group_id, member_id })
}

fn add(partitions: &mut SessionPartitions, topic: &(Uuid, String), index: i32) {
    // Check first, because `make_mut` copies partitions that log entries share.
    if !partitions.0.get(topic).is_some_and(|known| known.contains(&index)) {
        Arc::make_mut(partitions).insert(topic, index);
    }
}

fn forget(partitions: &mut SessionPartitions, topic: &(Uuid, String), indexes: &[i32]) {
    for index in indexes {
        Arc::make_mut(partitions).remove(topic, *index);
    }
}
