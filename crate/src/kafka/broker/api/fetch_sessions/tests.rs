//! Tests of the eviction of fetch sessions, and of which partitions an incremental response includes.

use super::SessionOwner::{Consumer, Follower};
use super::*;
use crate::protocol::wire::messages::fetch::FetchTopic;

const HOUR: Duration = Duration(3_600_000_000);
/// A version of Fetch that identifies topics by name.
const VERSION: i16 = 12;

fn request(session_id: i32, session_epoch: i32, partitions: &[i32]) -> FetchRequest {
    let partitions = partitions
        .iter()
        .map(|partition| FetchPartition { partition: *partition, ..Default::default() });
    let topic = FetchTopic { topic: "t".into(), partitions: partitions.collect(), ..Default::default() };
    FetchRequest { session_id, session_epoch, topics: vec![topic], ..Default::default() }
}

/// Makes the next new session compete for the same shard as the last one.
fn repeat_shard(sessions: &mut FetchSessions) {
    sessions.shard -= 1;
}

/// Opens a session for these partitions. Returns its id, or `INVALID_SESSION_ID` if there is no slot.
fn open(sessions: &mut FetchSessions, partitions: &[i32], owner: SessionOwner, now: Instant) -> i32 {
    let mut body = request(INVALID_SESSION_ID, INITIAL_EPOCH, partitions);
    let (context, requested) = sessions
        .begin(VERSION, &mut body, &MetadataImage::default(), owner, now)
        .expect("a context");
    let mut read = (0..requested.len())
        .map(|at| (at, PartitionData::default()))
        .collect();
    sessions.finish(context, &requested, &mut read, now).0
}

/// A cache with one slot in each shard, and a consumer's session in each slot.
fn full_cache(partitions: &[i32]) -> FetchSessions {
    let mut sessions = FetchSessions::new(8, Rng::new(1));
    for _ in 0..8 {
        assert_ne!(open(&mut sessions, partitions, Consumer, Instant(0)), INVALID_SESSION_ID);
    }
    sessions
}

#[test]
fn a_full_cache_gives_no_session_until_one_is_stale() {
    let mut sessions = full_cache(&[0]);
    assert_eq!(open(&mut sessions, &[0, 1], Consumer, Instant(0) + Duration::from_ms(120_000)), INVALID_SESSION_ID);
    assert_ne!(open(&mut sessions, &[0], Consumer, Instant(0) + Duration::from_ms(120_001)), INVALID_SESSION_ID);
    assert_eq!(sessions.sessions.len(), 8);
}

#[test]
fn a_follower_takes_the_slot_of_a_consumer_and_not_the_other_way_round() {
    let mut sessions = full_cache(&[0, 1, 2]);
    assert_ne!(open(&mut sessions, &[0], Follower, Instant(1)), INVALID_SESSION_ID);
    repeat_shard(&mut sessions);
    assert_eq!(open(&mut sessions, &[0, 1, 2], Consumer, Instant(2)), INVALID_SESSION_ID);
}

#[test]
fn an_old_active_session_is_evicted_only_by_a_larger_one() {
    let mut sessions = FetchSessions::new(8, Rng::new(1));
    let id = open(&mut sessions, &[0, 1], Consumer, Instant(0));
    let later = Instant(0) + HOUR;
    sessions
        .begin(VERSION, &mut request(id, 1, &[]), &MetadataImage::default(), Consumer, later)
        .expect("the session");
    repeat_shard(&mut sessions);
    assert_eq!(open(&mut sessions, &[0, 1], Consumer, later), INVALID_SESSION_ID);
    repeat_shard(&mut sessions);
    assert_ne!(open(&mut sessions, &[0, 1, 2], Consumer, later), INVALID_SESSION_ID);
    assert!(!sessions.sessions.contains_key(&id));
}

#[test]
fn fewer_slots_than_shards_disable_sessions() {
    let mut sessions = FetchSessions::new(7, Rng::new(1));
    assert_eq!(open(&mut sessions, &[0], Consumer, Instant(0)), INVALID_SESSION_ID);
}

#[test]
fn a_session_without_partitions_is_closed() {
    let mut sessions = full_cache(&[0]);
    let id = *sessions.sessions.keys().next().expect("a session");
    let mut body = request(id, 1, &[]);
    let forgotten = crate::protocol::wire::messages::fetch::ForgottenTopic {
        topic: "t".into(),
        partitions: vec![0],
        ..Default::default()
    };
    body.forgotten_topics_data.push(forgotten);
    let (context, requested) = sessions
        .begin(VERSION, &mut body, &MetadataImage::default(), Consumer, Instant(0))
        .expect("a context");
    assert_eq!((context, requested.len()), (FetchContext::Sessionless, 0));
    assert_eq!(
        sessions.begin(VERSION, &mut request(id, 2, &[]), &MetadataImage::default(), Consumer, Instant(0)),
        Err(ErrorCode::FETCH_SESSION_ID_NOT_FOUND)
    );
}

#[test]
fn a_response_includes_only_changed_failed_and_recovered_partitions() {
    let mut sessions = FetchSessions::new(1000, Rng::new(1));
    let id = open(&mut sessions, &[0, 1], Consumer, Instant(0));
    let mut respond = |epoch: i32, errors: [ErrorCode; 2]| -> Vec<usize> {
        let (context, requested) = sessions
            .begin(VERSION, &mut request(id, epoch, &[]), &MetadataImage::default(), Consumer, Instant(0))
            .expect("a context");
        let data = errors.map(|error| PartitionData { error_code: error.0, ..Default::default() });
        let mut read = data.into_iter().enumerate().collect();
        sessions.finish(context, &requested, &mut read, Instant(0));
        read.into_iter().map(|(at, _)| at).collect()
    };
    // Partition 1 fails, then recovers, and then is unchanged. Partition 0 never changes.
    assert_eq!(respond(1, [ErrorCode::NONE, ErrorCode::NOT_LEADER_OR_FOLLOWER]), [1]);
    assert_eq!(respond(2, [ErrorCode::NONE, ErrorCode::NONE]), [1]);
    assert_eq!(respond(3, [ErrorCode::NONE, ErrorCode::NONE]), [0usize; 0]);
}
