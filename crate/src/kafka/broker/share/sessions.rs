//! Share sessions: the partitions that a member fetches from this broker, and the order of its requests
//! (`ShareSessionCache`).

use std::sync::Arc;

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::broker::replica::PartitionKey;
use crate::protocol::node::ConnId;
use crate::protocol::wire::messages::share::fetch::{PartitionData, ShareFetchRequest};
use crate::protocol::wire::{ErrorCode, REQUEST_ELEMENTS_MAX};

/// The session epochs of a request that opens a session, and of one that closes it.
pub(super) const INITIAL_EPOCH: i32 = 0;
pub(super) const FINAL_EPOCH: i32 = -1;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct SessionKey {
    pub group: Arc<str>,
    pub member: Arc<str>,
}

#[derive(Clone)]
pub(super) struct Session {
    /// The connection that opened it. The session ends with it.
    conn: ConnId,
    /// The epoch of the latest request.
    pub epoch: i32,
    /// The member's partitions. Those that returned records most recently come last.
    pub partitions: Vec<PartitionKey>,
    /// New and failed partitions, whose next result is sent even if it is empty.
    unreported: BTreeSet<PartitionKey>,
}

impl Session {
    /// Adds the request's partitions, and removes those that it forgets.
    pub(crate) fn update(&mut self, body: &ShareFetchRequest) -> Result<(), ErrorCode> {
        let mut keys = BTreeSet::new();
        keys.extend(self.partitions.iter().copied());

        for topic in &body.topics {
            for partition in &topic.partitions {
                let key = (topic.topic_id, partition.partition_index);
                if !keys.insert(key) {
                    continue;
                }
                if keys.len() > REQUEST_ELEMENTS_MAX {
                    return Err(ErrorCode::INVALID_REQUEST);
                }
                self.partitions.push(key);
                // The response to the opening request lists every partition anyway.
                if self.epoch != INITIAL_EPOCH {
                    self.unreported.insert(key);
                }
            }
        }

        if self.epoch != INITIAL_EPOCH {
            for topic in &body.forgotten_topics_data {
                for index in &topic.partitions {
                    keys.remove(&(topic.topic_id, *index));
                    self.unreported.remove(&(topic.topic_id, *index));
                }
            }
        }
        self.partitions.retain(|key| keys.contains(key));
        Ok(())
    }

    /// Returns whether the response must include a partition's result, and updates the session to match. A partition
    /// that returned records moves to the end of the read order.
    pub(crate) fn report(&mut self, key: PartitionKey, data: &PartitionData) -> bool {
        if self.epoch == INITIAL_EPOCH {
            return true;
        }

        if data.error_code != ErrorCode::NONE.0 {
            self.unreported.insert(key);
            return true;
        }

        let has_records = !data.acquired_records.is_empty();
        if has_records {
            self.partitions.retain(|other| *other != key);
            self.partitions.push(key);
        }

        let was_unreported = self.unreported.remove(&key);
        was_unreported || has_records
    }
}

#[derive(Clone, Default)]
pub(super) struct Sessions {
    pub open: BTreeMap<SessionKey, Session>,
    /// The groups for which each connection has ever opened a session.
    groups: BTreeMap<ConnId, BTreeSet<String>>,
}

impl Sessions {
    /// Replaces the member's session, if it has one. Its records stay acquired.
    pub(crate) fn create(
        &mut self,
        key: &SessionKey,
        conn: ConnId,
        sessions_max: usize,
    ) -> Result<&mut Session, ErrorCode> {
        self.open.remove(key);
        if self.open.len() >= sessions_max {
            return Err(ErrorCode::SHARE_SESSION_LIMIT_REACHED);
        }

        self.groups
            .entry(conn)
            .or_default()
            .insert(key.group.as_ref().to_owned());
        Ok(self.open.entry(key.clone()).or_insert(Session {
            conn,
            epoch: INITIAL_EPOCH,
            partitions: Vec::new(),
            unreported: BTreeSet::new(),
        }))
    }

    /// Accepts the next or the final request of a session.
    pub(crate) fn advance(&mut self, key: &SessionKey, epoch: i32) -> Result<&mut Session, ErrorCode> {
        let session = self.open.get_mut(key).ok_or(ErrorCode::SHARE_SESSION_NOT_FOUND)?;
        let next_epoch = session.epoch.checked_add(1).unwrap_or(1);
        if epoch != FINAL_EPOCH && epoch != next_epoch {
            return Err(ErrorCode::INVALID_SHARE_SESSION_EPOCH);
        }
        session.epoch = epoch;
        Ok(session)
    }

    pub(crate) fn opened_by(&self, conn: ConnId) -> Vec<SessionKey> {
        self.open
            .iter()
            .filter(|(_, session)| session.conn == conn)
            .map(|(key, _)| key.clone())
            .collect()
    }

    /// Forgets a closed connection. Returns those of its groups that have no session left.
    pub(crate) fn remove_connection(&mut self, conn: ConnId) -> BTreeSet<String> {
        let mut groups = self.groups.remove(&conn).unwrap_or_default();
        for key in self.open.keys() {
            groups.remove(&*key.group);
        }
        groups
    }
}
