//! Incremental fetch sessions (KIP-227; `org.apache.kafka.server.FetchManager`, `FetchSessionCacheShard`). The broker
//! caches each client's partitions, so that requests and responses carry only the partitions that changed.
//!
//! In: a Fetch request's session id, epoch and partitions, and later the read results. Out: the partitions to read, and
//! which of them to include in the response.

use std::sync::Arc;

use crate::metadata::MetadataImage;
use crate::node::{Duration, Instant, Rng};
use crate::ordered::BTreeMap;
use crate::wire::messages::fetch::{FetchPartition, FetchRequest, PartitionData};
use crate::wire::{ErrorCode, Uuid};

use super::fetch::FIRST_BY_ID;

/// The special ids and epochs of `FetchMetadata`. The initial epoch requests a new session; the final epoch, none.
const INVALID_SESSION_ID: i32 = 0;
const INITIAL_EPOCH: i32 = 0;
const FINAL_EPOCH: i32 = -1;

/// The cache is split into shards, each with its own id range and share of the slots (KAFKA-9401). Fewer slots than
/// shards means no sessions at all, as in Kafka.
const SHARDS: i32 = 8;
const IDS_PER_SHARD: i32 = i32::MAX / SHARDS;
/// A session that is older than this, or unused for longer, can be evicted
/// (`MIN_INCREMENTAL_FETCH_SESSION_EVICTION_MS`).
const EVICTION: Duration = Duration(120_000_000);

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

/// How a Fetch request relates to a session.
///
/// A session is `privileged` if it belongs to a follower. It then takes precedence over consumers when slots run out.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FetchContext {
    /// A full response, without a session.
    Sessionless,
    /// A full response. A session is created if a slot is available.
    Full { privileged: bool, uses_topic_ids: bool },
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
    privileged: bool,
    uses_topic_ids: bool,
    /// The epoch that the next request must have.
    epoch: i32,
    created: Instant,
    last_used: Instant,
    /// The number of partitions at the last use.
    size: usize,
    /// Whether the session was older than [`EVICTION`] at its last use, so that a larger session can evict it.
    was_old: bool,
    /// The partitions by position in the read order. One that returned records moves to the end, so none is starved.
    partitions: BTreeMap<u64, CachedPartition>,
    /// Each partition's key in `partitions`.
    positions: BTreeMap<CachedKey, u64>,
    next_position: u64,
}

impl FetchSession {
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
            match self
                .positions
                .get(&requested.key())
                .and_then(|position| self.partitions.get_mut(position))
            {
                Some(cached) => cached.requested.fetch = requested.fetch,
                None => self.add(CachedPartition { requested, high_watermark: -1, log_start_offset: -1 }),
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
        self.was_old = now.since(self.created) > EVICTION;
    }

    /// Whether the response must include this partition. Updates the cached offsets (`maybeUpdateResponseData`).
    fn must_respond(&mut self, key: &CachedKey, data: &PartitionData) -> bool {
        let Some(cached) = self
            .positions
            .get(key)
            .and_then(|position| self.partitions.get_mut(position))
        else {
            return false;
        };

        let has_records = data
            .records
            .as_ref()
            .is_some_and(|records| records.size_in_bytes() > 0);
        let failed = data.error_code != ErrorCode::NONE.0;
        let diverges = data.diverging_epoch.epoch >= 0;
        let moved = cached.high_watermark != data.high_watermark || cached.log_start_offset != data.log_start_offset;

        // Caching −1 makes the first response after the error has cleared include the partition.
        cached.high_watermark = if failed { -1 } else { data.high_watermark };
        cached.log_start_offset = data.log_start_offset;
        if has_records && let Some(cached) = self.remove(key) {
            self.add(cached);
        }

        has_records || failed || diverges || moved || data.preferred_read_replica >= 0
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
    pub fn new(slots: usize, rng: Rng) -> FetchSessions {
        FetchSessions { sessions: BTreeMap::new(), slots_per_shard: slots / SHARDS as usize, shard: SHARDS - 1, rng }
    }

    /// Applies a request to its session. Returns the fetch context and the partitions to read.
    pub fn begin(
        &mut self,
        version: i16,
        body: &mut FetchRequest,
        image: &MetadataImage,
        privileged: bool,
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
            let full = FetchContext::Full { privileged, uses_topic_ids };
            return Ok((if epoch == FINAL_EPOCH { FetchContext::Sessionless } else { full }, requested));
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

        let given = requested.clone();
        session.update(requested, body);
        if session.partitions.is_empty() {
            self.sessions.remove(&session_id);
            return Ok((FetchContext::Sessionless, given));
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
    pub fn finish(
        &mut self,
        context: FetchContext,
        requested: &[RequestedPartition],
        read: &mut Vec<(usize, PartitionData)>,
        now: Instant,
    ) -> (i32, ErrorCode) {
        match context {
            FetchContext::Sessionless => (INVALID_SESSION_ID, ErrorCode::NONE),
            FetchContext::Full { privileged, uses_topic_ids } => {
                self.shard = (self.shard + 1) % SHARDS;
                if !self.make_room(privileged, read.len(), now) {
                    return (INVALID_SESSION_ID, ErrorCode::NONE);
                }

                let mut session = FetchSession {
                    privileged,
                    uses_topic_ids,
                    epoch: next_epoch(INITIAL_EPOCH),
                    created: now,
                    last_used: now,
                    size: 0,
                    was_old: false,
                    partitions: BTreeMap::new(),
                    positions: BTreeMap::new(),
                    next_position: 0,
                };
                for (at, data) in read.iter() {
                    let Some(requested) = requested.get(*at) else { continue };
                    session.add(CachedPartition {
                        requested: requested.clone(),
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

                read.retain(|(at, data)| {
                    requested
                        .get(*at)
                        .is_some_and(|requested| session.must_respond(&requested.key(), data))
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

    /// Returns whether the current shard has a slot for a new session of `size` partitions (`tryEvict`).
    ///
    /// If the shard is full, a session is evicted: the least recently used one if it is stale, or else the
    /// lowest-ranked evictable one if the new session outranks it. Followers rank above consumers, and then larger
    /// sessions above smaller ones.
    fn make_room(&mut self, privileged: bool, size: usize, now: Instant) -> bool {
        let in_shard: Vec<(&i32, &FetchSession)> = self.sessions.range(self.ids_of_shard()).collect();
        if in_shard.len() < self.slots_per_shard {
            return true;
        }

        let oldest = in_shard.iter().min_by_key(|(id, session)| (session.last_used, **id));
        let stale = oldest.filter(|(_, session)| now.since(session.last_used) > EVICTION);

        // Any session can evict an old one. A follower can also evict a consumer's session of any age.
        let is_evictable = |session: &FetchSession| session.was_old || (privileged && !session.privileged);
        let smallest = in_shard
            .iter()
            .filter(|(_, session)| is_evictable(session))
            .min_by_key(|(id, session)| (session.privileged, session.size, **id));
        // The new session has no id yet and is compared as id 0. Real ids are above 0, so it loses a tie.
        let smaller =
            smallest.filter(|(id, session)| (privileged, size, 0) >= (session.privileged, session.size, **id));

        match stale.or(smaller).map(|(id, _)| **id) {
            Some(id) => self.sessions.remove(&id).is_some(),
            None => false,
        }
    }
}

/// Wraps from 2147483647 to 1, because 0 requests a new session.
fn next_epoch(epoch: i32) -> i32 {
    epoch.checked_add(1).unwrap_or(1)
}

/// Takes the partitions out of a request, in order. A duplicate keeps its first position and its last parameters.
fn take_requested(body: &mut FetchRequest) -> Vec<RequestedPartition> {
    let mut positions: BTreeMap<(String, Uuid, i32), usize> = BTreeMap::new();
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::messages::fetch::FetchTopic;

    const HOUR: Duration = Duration(3_600_000_000);

    fn request(session_id: i32, session_epoch: i32, partitions: &[i32]) -> FetchRequest {
        let partitions = partitions
            .iter()
            .map(|partition| FetchPartition { partition: *partition, ..Default::default() });
        let topic = FetchTopic { topic: "t".into(), partitions: partitions.collect(), ..Default::default() };
        FetchRequest { session_id, session_epoch, topics: vec![topic], ..Default::default() }
    }

    /// Opens a session for these partitions. Returns its id, or 0 if there is no slot.
    fn open(sessions: &mut FetchSessions, partitions: &[i32], privileged: bool, now: Instant) -> i32 {
        let (context, requested) = sessions
            .begin(12, &mut request(0, 0, partitions), &MetadataImage::default(), privileged, now)
            .expect("a context");
        let mut read = (0..requested.len())
            .map(|at| (at, PartitionData::default()))
            .collect();
        sessions.finish(context, &requested, &mut read, now).0
    }

    /// Every shard has one slot.
    fn full_cache(partitions: &[i32]) -> FetchSessions {
        let mut sessions = FetchSessions::new(8, Rng::new(1));
        for _ in 0..8 {
            assert_ne!(open(&mut sessions, partitions, false, Instant(0)), 0);
        }
        sessions
    }

    #[test]
    fn a_full_cache_gives_no_session_until_one_is_stale() {
        let mut sessions = full_cache(&[0]);
        assert_eq!(open(&mut sessions, &[0, 1], false, Instant(0) + Duration::from_ms(120_000)), 0);
        assert_ne!(open(&mut sessions, &[0], false, Instant(0) + Duration::from_ms(120_001)), 0);
        assert_eq!(sessions.sessions.len(), 8);
    }

    #[test]
    fn a_follower_takes_the_slot_of_a_consumer_and_not_the_other_way_round() {
        let mut sessions = full_cache(&[0, 1, 2]);
        assert_ne!(open(&mut sessions, &[0], true, Instant(1)), 0);
        sessions.shard -= 1;
        assert_eq!(open(&mut sessions, &[0, 1, 2], false, Instant(2)), 0);
    }

    #[test]
    fn an_old_active_session_is_evicted_only_by_a_larger_one() {
        let mut sessions = FetchSessions::new(8, Rng::new(1));
        let id = open(&mut sessions, &[0, 1], false, Instant(0));
        let later = Instant(0) + HOUR;
        sessions
            .begin(12, &mut request(id, 1, &[]), &MetadataImage::default(), false, later)
            .expect("the session");
        sessions.shard -= 1;
        assert_eq!(open(&mut sessions, &[0, 1], false, later), 0);
        sessions.shard -= 1;
        assert_ne!(open(&mut sessions, &[0, 1, 2], false, later), 0);
        assert!(!sessions.sessions.contains_key(&id));
    }

    #[test]
    fn fewer_slots_than_shards_disable_sessions() {
        let mut sessions = FetchSessions::new(7, Rng::new(1));
        assert_eq!(open(&mut sessions, &[0], false, Instant(0)), 0);
    }

    #[test]
    fn a_session_without_partitions_is_closed() {
        let mut sessions = full_cache(&[0]);
        let id = *sessions.sessions.keys().next().expect("a session");
        let mut body = request(id, 1, &[]);
        let forgotten = crate::wire::messages::fetch::ForgottenTopic {
            topic: "t".into(),
            partitions: vec![0],
            ..Default::default()
        };
        body.forgotten_topics_data.push(forgotten);
        let (context, requested) = sessions
            .begin(12, &mut body, &MetadataImage::default(), false, Instant(0))
            .expect("a context");
        assert_eq!((context, requested.len()), (FetchContext::Sessionless, 0));
        assert_eq!(
            sessions.begin(12, &mut request(id, 2, &[]), &MetadataImage::default(), false, Instant(0)),
            Err(ErrorCode::FETCH_SESSION_ID_NOT_FOUND)
        );
    }

    #[test]
    fn a_response_includes_only_changed_failed_and_recovered_partitions() {
        let mut sessions = FetchSessions::new(1000, Rng::new(1));
        let id = open(&mut sessions, &[0, 1], false, Instant(0));
        let mut respond = |epoch: i32, errors: [ErrorCode; 2]| -> Vec<usize> {
            let (context, requested) = sessions
                .begin(12, &mut request(id, epoch, &[]), &MetadataImage::default(), false, Instant(0))
                .expect("a context");
            let data = errors.map(|error| PartitionData { error_code: error.0, ..Default::default() });
            let mut read = data.into_iter().enumerate().collect();
            sessions.finish(context, &requested, &mut read, Instant(0));
            read.into_iter().map(|(at, _)| at).collect()
        };
        assert_eq!(respond(1, [ErrorCode::NONE, ErrorCode::NOT_LEADER_OR_FOLLOWER]), [1]);
        assert_eq!(respond(2, [ErrorCode::NONE, ErrorCode::NONE]), [1]);
        assert_eq!(respond(3, [ErrorCode::NONE, ErrorCode::NONE]), [0usize; 0]);
    }
}
