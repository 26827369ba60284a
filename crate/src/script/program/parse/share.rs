//! Parses `acknowledge`, and rejects the statements that a share consumer lacks.

use super::{Parser, Read, expect};
use crate::experiment::ClientKind;
use crate::node::AcknowledgeType;
use crate::script::program::{ConsumerCall, Offsets, On, PollGoal, StatementKind};
use crate::script::syntax::{Cursor, is_word};

const USE_ACKNOWLEDGE: &str =
    "a share consumer commits no offsets: use `acknowledge`, then `commit_sync` without arguments";

impl Parser<'_> {
    /// `acknowledge` or `acknowledge(release)`.
    pub(super) fn acknowledge(&self, cursor: &mut Cursor<'_>, place: usize) -> Read<StatementKind> {
        self.require_kind(ClientKind::ShareConsumer, cursor, place, "acknowledge")?;
        self.require_record(cursor, place, "acknowledge")?;
        let mut kind = AcknowledgeType::Accept;
        if cursor.take("(") && !cursor.take(")") {
            let place = cursor.place();
            kind = match cursor.run(is_word).to_ascii_lowercase().as_str() {
                "accept" => AcknowledgeType::Accept,
                "release" => AcknowledgeType::Release,
                "reject" => AcknowledgeType::Reject,
                "renew" => AcknowledgeType::Renew,
                _ => return Err(cursor.error_at(place, "expected one of accept, release, reject, renew")),
            };
            expect(cursor, ")")?;
        }
        Ok(StatementKind::Consumer(ConsumerCall::Acknowledge(kind)))
    }

    /// Fails with `problem` if the client is a share consumer.
    pub(super) fn reject_if_share(&self, cursor: &Cursor<'_>, place: usize, problem: Option<&str>) -> Read<()> {
        match problem {
            Some(problem) if self.kind == ClientKind::ShareConsumer => Err(cursor.error_at(place, problem)),
            _ => Ok(()),
        }
    }
}

/// Why a share consumer has no statement that starts with this word.
pub(super) fn keyword_problem(word: &str) -> Option<&'static str> {
    Some(match word {
        "assign" | "drain" => "a share consumer cannot choose its partitions: use `subscribe(TOPIC)` and `poll`",
        "seek" | "seek_to_committed" => {
            "a share consumer has no position: use `acknowledge(release)` to receive a record again"
        }
        "send_offsets" => USE_ACKNOWLEDGE,
        _ => return None,
    })
}

pub(super) fn call_problem(call: &ConsumerCall) -> Option<&'static str> {
    Some(match call {
        ConsumerCall::SubscribePattern(_) => "a share consumer cannot subscribe to a pattern: list the topics",
        ConsumerCall::PollUntil(PollGoal::Assigned | PollGoal::CaughtUp) => {
            "a share consumer does not report its partitions: use `poll until 1 record` or a condition"
        }
        ConsumerCall::CommitSync(offsets) | ConsumerCall::CommitAsync(offsets) if *offsets != Offsets::Polled => {
            USE_ACKNOWLEDGE
        }
        _ => return None,
    })
}

pub(super) fn callback_problem(on: On, statement: &StatementKind) -> Option<&'static str> {
    match statement {
        StatementKind::Consumer(ConsumerCall::CommitAsync(_)) => {
            Some("a share consumer's `commit_async` has no callback: use `commit_sync`")
        }
        _ => On::REBALANCE.contains(&on).then_some("a share consumer has no rebalance listener: remove this line"),
    }
}
