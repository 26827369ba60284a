//! Parses `acknowledge`, and rejects the statements that a share consumer lacks.

use super::{Parser, Read, expect, expected_one_of};
use crate::basics::message::{Message, message};
use crate::protocol::node::AcknowledgeType;
use crate::simulator::script::ClientKind;
use crate::simulator::script::program::{ConsumerCall, Offsets, On, PollGoal, StatementKind};
use crate::simulator::script::syntax::{Cursor, is_word};

impl Parser<'_> {
    /// Reads the rest of `acknowledge` or `acknowledge(release)`.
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
                _ => {
                    let message = expected_one_of(&["accept", "release", "reject", "renew"]);
                    return Err(cursor.parse_error_at(place, message));
                }
            };
            expect(cursor, ")")?;
        }
        Ok(StatementKind::Consumer(ConsumerCall::Acknowledge(kind)))
    }

    /// Fails with `problem` if the client is a share consumer.
    pub(super) fn reject_if_share(&self, cursor: &Cursor<'_>, place: usize, problem: Option<Message>) -> Read<()> {
        match problem {
            Some(problem) if self.kind == ClientKind::ShareConsumer => Err(cursor.parse_error_at(place, problem)),
            _ => Ok(()),
        }
    }
}

/// Why a share consumer has no statement that starts with this word.
pub(super) fn keyword_problem(word: &str) -> Option<Message> {
    Some(match word {
        "assign" | "drain" => message!("program-share-assign"),
        "seek" | "seek_to_committed" => message!("program-share-seek"),
        "send_offsets" => message!("program-share-offsets"),
        _ => return None,
    })
}

/// Why a share consumer cannot make this call.
pub(super) fn call_problem(call: &ConsumerCall) -> Option<Message> {
    Some(match call {
        ConsumerCall::SubscribePattern(_) => message!("program-share-pattern"),
        ConsumerCall::PollUntil(PollGoal::Assigned | PollGoal::CaughtUp) => message!("program-share-assignment"),
        ConsumerCall::CommitSync(offsets) | ConsumerCall::CommitAsync(offsets) if *offsets != Offsets::Polled => {
            message!("program-share-offsets")
        }
        _ => return None,
    })
}

/// Why a share consumer's statement cannot have this callback.
pub(super) fn callback_problem(on: On, statement: &StatementKind) -> Option<Message> {
    match statement {
        StatementKind::Consumer(ConsumerCall::CommitAsync(_)) => Some(message!("program-share-callback")),
        _ if On::REBALANCE.contains(&on) => Some(message!("program-share-listener")),
        _ => None,
    }
}
