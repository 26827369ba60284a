//! Histories of one record in a share group with implicit acknowledgement, and a delivery limit of 2.

use super::*;
use crate::native::simulation::scenario::SHARE_GROUP;
use crate::node::TransitionCause::{self, Acknowledged, Fetched, LockExpired};
use crate::node::{AcknowledgeType, RecordState, ShareTransition};

const LOCK_MS: u64 = 1000;

/// A broker and an epoch.
#[derive(Clone, Copy)]
struct Leader(ProcessId, i32);

const OLD: Leader = Leader(ProcessId(1), 0);
const NEW: Leader = Leader(ProcessId(2), 1);

/// A history in which the record exists, and both leaders have loaded its share partition.
fn written() -> Script {
    let mut script = script().poll("a", TOPIC, &[0]);
    for Leader(process, epoch) in [OLD, NEW] {
        script
            .checkers
            .share
            .group(SHARE_GROUP)
            .on_load(process, &partition(TOPIC), epoch);
    }
    script
}

impl Script {
    fn change(mut self, leader: Leader, at_ms: u64, member: &str, cause: TransitionCause) -> Self {
        let change = ShareTransition {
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
        self.found.extend(group.on_transition(leader.0, now, &change).err());
        self
    }

    fn member_call(mut self, name: &str, command: Command, reply: Reply) -> Self {
        for reply in [None, Some(&reply)] {
            let call = Call { client: &client(name), started: 0, command: &command, reply };
            self.found
                .extend(self.checkers.share.group(SHARE_GROUP).on_call(call, &|_| true).err());
        }
        self
    }

    fn receive(self, name: &str) -> Self {
        self.member_call(
            name,
            POLL,
            Reply::Acquired { records: vec![record(TOPIC, 0)], delivery_counts: vec![1], batches: Vec::new() },
        )
    }
}

/// A history in which the member `x` holds the record.
fn held() -> Script {
    written().change(OLD, 0, "x", Fetched).receive("x")
}

/// A history in which the member `x` has accepted the record with a successful commit.
fn committed() -> Script {
    held().member_call("x", Command::CommitSync { offsets: None }, Reply::Done)
}

#[test]
fn a_second_member_gets_a_record_only_after_its_lock_has_expired() {
    let after_expiry = |ms| {
        held()
            .change(OLD, ms, "x", LockExpired)
            .change(OLD, ms, "y", Fetched)
            .receive("y")
    };
    assert_eq!(after_expiry(LOCK_MS).first_violation(), None);
    for script in [after_expiry(LOCK_MS - 1), held().change(OLD, 0, "y", Fetched), held().receive("y")] {
        assert_eq!(script.first_violation(), Some(Invariant::OneHolderPerRecord));
    }
}

#[test]
fn a_new_leader_delivers_only_records_that_were_not_accepted() {
    let again = |script: Script| script.change(NEW, 0, "y", Fetched);
    let accept = |script: Script| script.change(OLD, 0, "x", Acknowledged(AcknowledgeType::Accept));
    assert_eq!(again(held()).first_violation(), None);
    for script in [again(committed()), again(accept(held())), accept(again(held()))] {
        assert_eq!(script.first_violation(), Some(Invariant::AcceptanceIsKept));
    }
}

#[test]
fn a_record_is_lost_unless_it_was_processed_or_reached_the_delivery_limit() {
    let scripts = [written(), held(), committed(), held().change(NEW, 0, "y", Fetched)];
    assert_eq!(scripts.map(|script| script.checkers.share.audit(2).is_err()), [true, true, false, false]);
}
