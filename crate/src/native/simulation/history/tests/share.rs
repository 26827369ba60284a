//! Histories of one record in a share group with implicit acknowledgement.
//!
//! A history has two kinds of steps: a leader changes the record's state (`transition`), or a member makes a call
//! (`member_call`). The members are `x` and `y`. The leader [`NEW`] has replaced [`OLD`], which may still be active.

use super::*;
use crate::native::simulation::scenario::SHARE_GROUP;
use crate::protocol::node::TransitionCause::{self, Acknowledged, Fetched, LockExpired};
use crate::protocol::node::{AcknowledgeType, RecordState, ShareTransition};

const LOCK_MS: u64 = 1000;
const DELIVERY_LIMIT: i32 = 2;

/// The time of every transition whose time does not matter.
const START_MS: u64 = 0;

#[derive(Clone, Copy)]
struct Leader {
    process: ProcessId,
    epoch: i32,
}

const OLD: Leader = Leader { process: ProcessId(1), epoch: 0 };
const NEW: Leader = Leader { process: ProcessId(2), epoch: 1 };

impl Script {
    /// A leader reports that the record's state has changed.
    fn transition(mut self, leader: Leader, at_ms: u64, member: &str, cause: TransitionCause) -> Self {
        let transition = ShareTransition {
            group: SHARE_GROUP.into(),
            partition: partition(TOPIC),
            first_offset: 0,
            last_offset: 0,
            state: match cause {
                Fetched => RecordState::Acquired,
                LockExpired => RecordState::Available,
                _ => RecordState::Acknowledged,
            },
            delivery_count: 1,
            cause,
            member_id: member.into(),
            lock: (cause == Fetched).then_some(Duration::from_ms(LOCK_MS)),
        };

        let now = Instant::ZERO + Duration::from_ms(at_ms);
        let group = self.checkers.share.group(SHARE_GROUP);
        let result = group.on_transition(leader.process, now, &transition);
        self.found.extend(result.err());
        self
    }

    /// Adds a whole call of a member. Unlike [`Script::call`], it goes only to the checker of [`SHARE_GROUP`].
    fn member_call(mut self, member: &str, command: Command, reply: Reply) -> Self {
        let start = Call { client: &client(member), started: 0, command: &command, reply: None };
        let end = Call { reply: Some(&reply), ..start };

        let group = self.checkers.share.group(SHARE_GROUP);
        self.found.extend(group.on_call(start, &every_partition).err());
        self.found.extend(group.on_call(end, &every_partition).err());
        self
    }

    /// A member's poll returns the record.
    fn member_polls(self, member: &str) -> Self {
        let reply = Reply::Acquired { records: vec![record(TOPIC, 0)], delivery_counts: vec![1], batches: Vec::new() };
        self.member_call(member, POLL, reply)
    }

    /// Whether the final audit reports the record as lost.
    fn is_record_lost(&self) -> bool {
        self.checkers.share.audit(DELIVERY_LIMIT).is_err()
    }
}

/// A history in which the record exists, and both leaders have loaded its share partition.
fn written() -> Script {
    // The checker learns that a record exists from the poll of an ordinary consumer.
    let mut script = script().poll("a", TOPIC, &[0]);

    let group = script.checkers.share.group(SHARE_GROUP);
    for leader in [OLD, NEW] {
        group.on_load(leader.process, &partition(TOPIC), leader.epoch);
    }
    script
}

/// A history in which the old leader has locked the record for `x`, and `x` has polled it.
fn held() -> Script {
    written().transition(OLD, START_MS, "x", Fetched).member_polls("x")
}

/// A history in which `x` has then accepted the record with a successful commit.
fn accepted_by_commit() -> Script {
    held().member_call("x", Command::CommitSync { offsets: None }, Reply::Done)
}

/// Continues a history: the new leader locks the record for `y`.
fn redelivered(script: Script) -> Script {
    script.transition(NEW, START_MS, "y", Fetched)
}

#[test]
fn a_second_member_gets_a_record_only_after_its_lock_has_expired() {
    let taken_over_at = |at_ms| {
        held()
            .transition(OLD, at_ms, "x", LockExpired)
            .transition(OLD, at_ms, "y", Fetched)
            .member_polls("y")
    };
    assert_eq!(taken_over_at(LOCK_MS).first_violation(), None);

    let violations = [
        ("the lock expires too early", taken_over_at(LOCK_MS - 1)),
        ("the leader locks the record twice", held().transition(OLD, START_MS, "y", Fetched)),
        ("y polls the record without a lock", held().member_polls("y")),
    ];
    for (case, script) in violations {
        assert_eq!(script.first_violation(), Some(Invariant::OneHolderPerRecord), "{case}");
    }
}

#[test]
fn a_new_leader_delivers_only_records_that_were_not_accepted() {
    assert_eq!(redelivered(held()).first_violation(), None);

    let accepted_at_old_leader =
        |script: Script| script.transition(OLD, START_MS, "x", Acknowledged(AcknowledgeType::Accept));
    let violations = [
        ("redelivered after a successful commit", redelivered(accepted_by_commit())),
        ("redelivered after the old leader's acceptance", redelivered(accepted_at_old_leader(held()))),
        ("the old leader accepts after the redelivery", accepted_at_old_leader(redelivered(held()))),
    ];
    for (case, script) in violations {
        assert_eq!(script.first_violation(), Some(Invariant::AcceptanceIsKept), "{case}");
    }
}

#[test]
fn a_record_is_lost_unless_it_was_processed_or_reached_the_delivery_limit() {
    assert!(written().is_record_lost(), "never delivered");
    assert!(held().is_record_lost(), "delivered once, and not processed");
    assert!(!accepted_by_commit().is_record_lost(), "processed");
    assert!(!redelivered(held()).is_record_lost(), "delivered twice, which is the limit");
}
