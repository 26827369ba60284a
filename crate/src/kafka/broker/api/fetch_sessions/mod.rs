//! Incremental fetch sessions (KIP-227; `org.apache.kafka.server.FetchManager`, `FetchSessionCacheShard`). The broker
//! caches each client's partitions, so that requests and responses carry only the partitions that changed.
//!
//! A client opens a session with a *full* request, which lists all its partitions. Its later requests are
//! *incremental*: they have the session's id and the next epoch, and list only changes. Each fetch makes two calls:
//!
//! 1. [`FetchSessions::begin`] applies the request to its session, and returns all the partitions to read.
//! 2. [`FetchSessions::finish`] gets the results. For a full request, it creates the session if there is a free slot
//!    or another session can be evicted. For an incremental one, it removes the results that the client already has.

#[cfg(test)]
mod tests;

use std::sync::Arc;

use crate::basics::ordered::BTreeMap;
use crate::kafka::metadata::MetadataImage;
use crate::protocol::node::{Duration, Instant, Rng};
use crate::protocol::wire::messages::fetch::{FetchPartition, FetchRequest, PartitionData};
use crate::protocol::wire::{ErrorCode, Uuid};

use super::fetch::FIRST_BY_ID;

/// The session id in a message that belongs to no session.
const INVALID_SESSION_ID: i32 = 0;
/// The epoch of a full request that asks for a new session.
const INITIAL_EPOCH: i32 = 0;
/// The epoch of a full request that asks for no session.
const FINAL_EPOCH: i32 = -1;
/// A cached offset that differs from every real one, so that the next response includes the partition.
const UNKNOWN_OFFSET: i64 = -1;

/// The cache is split into shards, each with its own id range and share of the slots (KAFKA-9401). Fewer slots than
/// shards means no sessions at all, as in Kafka.
const SHARDS: i32 = 8;
const IDS_PER_SHARD: i32 = i32::MAX / SHARDS;
/// A session that is older than this, or unused for longer, can be evicted
/// (`MIN_INCREMENTAL_FETCH_SESSION_EVICTION_MS`).
const EVICTION_AGE: Duration = Duration::from_ms(120_000);

/// A partition that is to be read.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct RequestedPartition {
    /// Empty in versions that use topic ids.
    pub topic: String,
    /// Zero in versions that use topic names.
    pub topic_id: Uuid,
    /// The name that `topic_id` had when the broker first knew it. A session keeps it after the topic is deleted.
    pub resolved_name: Option<Arc<str>>,
    pub fetch: FetchPartition,
}

impl RequestedPartition {
    fn key(&self) -> CachedKey {
        (self.topic.clone(), self.topic_id, self.fetch.partition)
    }

    fn resolve_name(&mut self, image: &MetadataImage) {
        if self.resolved_name.is_none() {
            self.resolved_name = image
                .topic_by_id(self.topic_id)
                .map(|topic| topic.name.as_str().into());
        }
    }
}

/// A topic's name and id, and a partition index.
type CachedKey = (String, Uuid, i32);

/// The kind of client that has a session. When slots run out, a follower takes precedence: Kafka calls its session
/// privileged.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum SessionOwner {
    Consumer,
    Follower,
}

/// How a Fetch request relates to a session.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FetchContext {
    /// A full response, without a session.
    Sessionless,
    /// A full response. A session is created if a slot is available.
    Full { owner: SessionOwner, uses_topic_ids: bool },
    /// Only changed partitions are returned, provided that the session is still in this epoch.
    Incremental { session_id: i32, epoch: i32 },
}

/// A session's partition, with the offsets that were last sent to the client.
#[derive(Debug, Clone)]
struct CachedPartition {
    requested: RequestedPartition,
    high_watermark: i64,
    log_start_offset: i64,
}

#[derive(Debug, Clone)]
struct FetchSession {
    owner: SessionOwner,
    uses_topic_ids: bool,
    /// The epoch that the next request must have.
    epoch: i32,
    created: Instant,
    last_used: Instant,
    /// The number of partitions at the last use.
    size: usize,
    /// Whether the session was older than [`EVICTION_AGE`] at its last use, so that a larger session can evict it.
    was_old: bool,
    /// The partitions by position in the read order. One that returned records moves to the end, so none is starved.
    partitions: BTreeMap<u64, CachedPartition>,
    /// Each partition's key in `partitions`.
    positions: BTreeMap<CachedKey, u64>,
    next_position: u64,
}

impl FetchSession {
    fn new(owner: SessionOwner, uses_topic_ids: bool, now: Instant) -> FetchSession {
        FetchSession {
            owner,
            uses_topic_ids,
            epoch: next_epoch(INITIAL_EPOCH),
            created: now,
            last_used: now,
            size: 0,
            was_old: false,
            partitions: BTreeMap::new(),
            positions: BTreeMap::new(),
            next_position: 0,
        }
    }

    /// The session's rank for eviction: followers rank above consumers, and then larger sessions above smaller ones.
    fn rank(&self) -> (SessionOwner, usize) {
        (self.owner, self.size)
    }

    fn get_mut(&mut self, key: &CachedKey) -> Option<&mut CachedPartition> {
        self.partitions.get_mut(self.positions.get(key)?)
    }

    /// Adds a partition at the end of the read order.
    fn add(&mut self, cached: CachedPartition) {
        self.positions.insert(cached.requested.key(), self.next_position);
        self.partitions.insert(self.next_position, cached);
        self.next_position += 1;
    }

    fn remove(&mut self, key: &CachedKey) -> Option<CachedPartition> {
        self.partitions.remove(&self.positions.remove(key)?)
    }

    /// Applies an incremental request: adds or updates its partitions, and removes those that it lists as forgotten.
    fn update(&mut self, requested: Vec<RequestedPartition>, body: &FetchRequest) {
        for requested in requested {
            match self.get_mut(&requested.key()) {
                Some(cached) => cached.requested.fetch = requested.fetch,
                None => self.add(CachedPartition {
                    requested,
                    high_watermark: UNKNOWN_OFFSET,
                    log_start_offset: UNKNOWN_OFFSET,
                }),
            }
        }
        for topic in &body.forgotten_topics_data {
            for partition in &topic.partitions {
                self.remove(&(topic.topic.clone(), topic.topic_id, *partition));
            }
        }
    }

    fn touch(&mut self, now: Instant) {
        self.last_used = now;
        self.size = self.partitions.len();
        self.was_old = now.since(self.created) > EVICTION_AGE;
    }

    /// Caches the offsets of a partition's result. Returns whether the response must include that result
    /// (`maybeUpdateResponseData`).
    fn record_result(&mut self, key: &CachedKey, data: &PartitionData) -> bool {
        let Some(cached) = self.get_mut(key) else { return false };

        let has_records = data
            .records
            .as_ref()
            .is_some_and(|records| records.size_in_bytes() > 0);
        let failed = data.error_code != ErrorCode::NONE.0;
        let diverges = data.diverging_epoch.epoch >= 0;
        let is_redirected = data.preferred_read_replica >= 0;
        let offsets_changed =
            cached.high_watermark != data.high_watermark || cached.log_start_offset != data.log_start_offset;

        // After an error, the client must get the partition again as soon as the error has cleared.
        cached.high_watermark = if failed { UNKNOWN_OFFSET } else { data.high_watermark };
        cached.log_start_offset = data.log_start_offset;
        if has_records {
            self.move_to_end(key);
        }

        has_records || failed || diverges || offsets_changed || is_redirected
    }

    fn move_to_end(&mut self, key: &CachedKey) {
        if let Some(cached) = self.remove(key) {
            self.add(cached);
        }
    }
}

/// The sessions of one broker, by id.
#[derive(Debug, Clone)]
pub(crate) struct FetchSessions {
    sessions: BTreeMap<i32, FetchSession>,
    slots_per_shard: usize,
    /// The shard of the latest attempt to create a session. Shards are used round-robin.
    shard: i32,
    rng: Rng,
}

impl FetchSessions {
    /// Creates a cache with `max.incremental.fetch.session.cache.slots` slots.
    pub(crate) fn new(slots: usize, rng: Rng) -> FetchSessions {
        FetchSessions { sessions: BTreeMap::new(), slots_per_shard: slots / SHARDS as usize, shard: SHARDS - 1, rng }
    }

    /// Applies a request to its session. Returns the fetch context and the partitions to read.
    pub(crate) fn begin(
        &mut self,
        version: i16,
        body: &mut FetchRequest,
        image: &MetadataImage,
        owner: SessionOwner,
        now: Instant,
    ) -> Result<(FetchContext, Vec<RequestedPartition>), ErrorCode> {
        let uses_topic_ids = version >= FIRST_BY_ID;
        let mut requested = take_requested(body);
        for partition in &mut requested {
            partition.resolve_name(image);
        }

        let session_id = body.session_id;
        let epoch = body.session_epoch;
        if epoch == INITIAL_EPOCH || epoch == FINAL_EPOCH {
            // A full request closes the session that it names.
            self.sessions.remove(&session_id);
            let context = if epoch == FINAL_EPOCH {
                FetchContext::Sessionless
            } else {
                FetchContext::Full { owner, uses_topic_ids }
            };
            return Ok((context, requested));
        }

        let session = self
            .sessions
            .get_mut(&session_id)
            .ok_or(ErrorCode::FETCH_SESSION_ID_NOT_FOUND)?;
        if session.epoch != epoch {
            return Err(ErrorCode::INVALID_FETCH_SESSION_EPOCH);
        }
        if session.uses_topic_ids != uses_topic_ids {
            return Err(ErrorCode::FETCH_SESSION_TOPIC_ID_ERROR);
        }

        session.update(requested.clone(), body);
        if session.partitions.is_empty() {
            // The request has removed the last partition, which closes the session.
            self.sessions.remove(&session_id);
            return Ok((FetchContext::Sessionless, requested));
        }

        session.touch(now);
        session.epoch = next_epoch(epoch);
        for cached in session.partitions.values_mut() {
            cached.requested.resolve_name(image);
        }

        let all = session
            .partitions
            .values()
            .map(|cached| cached.requested.clone())
            .collect();
        Ok((FetchContext::Incremental { session_id, epoch: session.epoch }, all))
    }

    /// Creates or updates the session, and removes from `read` the partitions that the response omits. Returns the
    /// session id and top-level error. Each entry of `read` has its index in `requested`.
    pub(crate) fn finish(
        &mut self,
        context: FetchContext,
        requested: &[RequestedPartition],
        read: &mut Vec<(usize, PartitionData)>,
        now: Instant,
    ) -> (i32, ErrorCode) {
        match context {
            FetchContext::Sessionless => (INVALID_SESSION_ID, ErrorCode::NONE),
            FetchContext::Full { owner, uses_topic_ids } => {
                self.shard = (self.shard + 1) % SHARDS;
                let has_room = self.make_room(owner, read.len(), now);
                if !has_room {
                    return (INVALID_SESSION_ID, ErrorCode::NONE);
                }

                let mut session = FetchSession::new(owner, uses_topic_ids, now);
                for (index, data) in read.iter() {
                    let Some(partition) = requested.get(*index) else { continue };
                    session.add(CachedPartition {
                        requested: partition.clone(),
                        high_watermark: data.high_watermark,
                        log_start_offset: data.log_start_offset,
                    });
                }
                session.touch(now);

                let id = self.new_id();
                self.sessions.insert(id, session);
                (id, ErrorCode::NONE)
            }
            FetchContext::Incremental { session_id, epoch } => {
                // A session that was evicted during the fetch still gets this response. Its next request fails.
                let Some(session) = self.sessions.get_mut(&session_id) else { return (session_id, ErrorCode::NONE) };

                if session.epoch != epoch {
                    read.clear();
                    return (session_id, ErrorCode::INVALID_FETCH_SESSION_EPOCH);
                }

                read.retain(|(index, data)| {
                    let Some(partition) = requested.get(*index) else { return false };
                    session.record_result(&partition.key(), data)
                });
                (session_id, ErrorCode::NONE)
            }
        }
    }

    /// The session ids that belong to the current shard.
    fn ids_of_shard(&self) -> std::ops::Range<i32> {
        let first = self.shard * IDS_PER_SHARD;
        first.max(INVALID_SESSION_ID + 1)..first + IDS_PER_SHARD
    }

    fn new_id(&mut self) -> i32 {
        let ids = self.ids_of_shard();
        loop {
            let id = ids.start + self.rng.below(u64::from((ids.end - ids.start).unsigned_abs())) as i32;
            if !self.sessions.contains_key(&id) {
                return id;
            }
        }
    }

    /// Evicts a session if the current shard is full. Returns whether the shard now has a slot for a new session of
    /// `size` partitions (`tryEvict`).
    fn make_room(&mut self, owner: SessionOwner, size: usize, now: Instant) -> bool {
        if self.sessions_of_shard().count() < self.slots_per_shard {
            return true;
        }

        let evicted = self
            .stale_session(now)
            .or_else(|| self.outranked_session(owner, size));
        let Some(id) = evicted else { return false };
        self.sessions.remove(&id);
        true
    }

    fn sessions_of_shard(&self) -> impl Iterator<Item = (&i32, &FetchSession)> {
        self.sessions.range(self.ids_of_shard())
    }

    /// The id of the shard's least recently used session, if that has been unused for longer than [`EVICTION_AGE`].
    fn stale_session(&self, now: Instant) -> Option<i32> {
        let (id, session) = self
            .sessions_of_shard()
            .min_by_key(|(id, session)| (session.last_used, **id))?;
        (now.since(session.last_used) > EVICTION_AGE).then_some(*id)
    }

    /// The id of the shard's lowest-ranked evictable session, if a new session of this owner and size outranks it.
    fn outranked_session(&self, owner: SessionOwner, size: usize) -> Option<i32> {
        // Any session can evict an old one. A follower can also evict a consumer's session of any age.
        let is_evictable = |session: &FetchSession| {
            session.was_old || (owner == SessionOwner::Follower && session.owner == SessionOwner::Consumer)
        };
        let (id, lowest) = self
            .sessions_of_shard()
            .filter(|(_, session)| is_evictable(session))
            .min_by_key(|(id, session)| (session.rank(), **id))?;
        ((owner, size) > lowest.rank()).then_some(*id)
    }
}

/// Wraps from 2147483647 to 1, because 0 requests a new session.
fn next_epoch(epoch: i32) -> i32 {
    epoch.checked_add(1).unwrap_or(1)
}

/// Takes the partitions out of a request, in order. A duplicate keeps its first position and its last parameters.
fn take_requested(body: &mut FetchRequest) -> Vec<RequestedPartition> {
    let mut positions: BTreeMap<CachedKey, usize> = BTreeMap::new();
    let mut all: Vec<RequestedPartition> = Vec::new();
    for topic in std::mem::take(&mut body.topics) {
        for fetch in topic.partitions {
            let requested =
                RequestedPartition { topic: topic.topic.clone(), topic_id: topic.topic_id, resolved_name: None, fetch };
            let position = *positions.entry(requested.key()).or_insert(all.len());
            match all.get_mut(position) {
                Some(duplicate) => *duplicate = requested,
                None => all.push(requested),
            }
        }
    }
    all
}
