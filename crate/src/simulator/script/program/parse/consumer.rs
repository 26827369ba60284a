//! Parses the statements of consumers and transactional producers.
//!
//! The caller has already taken the statement's keyword, which it passes as `word`, with its position as `place`.

use super::{Parser, Read, admin, expect, separated, share};
use crate::basics::message::message;
use crate::protocol::node::TopicPartition;
use crate::simulator::script::program::{ConsumerCall, Offsets, PollGoal, StartAt, StatementKind, TransactionCall};
use crate::simulator::script::syntax::{Cursor, is_identifier, is_name, is_word};
use crate::simulator::script::{ClientKind, QueryKind};

/// The result that counts processed records, unless `handle as` names another.
pub(crate) const HANDLED: &str = "handled";

impl Parser<'_> {
    pub(super) fn consumer_call(&self, cursor: &mut Cursor<'_>, place: usize, word: &str) -> Read<StatementKind> {
        self.require_consumer(cursor, place, word)?;
        let call = match word {
            "subscribe" => self.subscription(cursor)?,
            "unsubscribe" => ConsumerCall::Unsubscribe,
            "poll" => ConsumerCall::PollUntil(self.poll_goal(cursor)?),
            "commit_sync" => ConsumerCall::CommitSync(self.offsets(cursor)?),
            "commit_async" => ConsumerCall::CommitAsync(self.offsets(cursor)?),
            _ => ConsumerCall::SeekToCommitted,
        };

        self.reject_if_share(cursor, place, share::call_problem(&call))?;
        Ok(StatementKind::Consumer(call))
    }

    fn subscription(&self, cursor: &mut Cursor<'_>) -> Read<ConsumerCall> {
        expect(cursor, "(")?;
        let mut ahead = cursor.clone();
        let call = if ahead.take_word("pattern")
            && let Some(pattern) = ahead.raw_string()?
        {
            *cursor = ahead;
            // A regular expression has its own escapes.
            ConsumerCall::SubscribePattern(pattern.text.to_string())
        } else {
            ConsumerCall::Subscribe(separated(cursor, |cursor| self.names.parse_topic(cursor).map(str::to_string))?)
        };
        expect(cursor, ")")?;
        Ok(call)
    }

    fn poll_goal(&self, cursor: &mut Cursor<'_>) -> Read<PollGoal> {
        let goal = match cursor.rest().split_whitespace().collect::<Vec<_>>()[..] {
            [] => return Err(cursor.parse_error(message!("program-expected-poll-goal"))),
            ["assigned"] => PollGoal::Assigned,
            ["caught", "up"] => PollGoal::CaughtUp,
            [_, "record" | "records"] => PollGoal::Records(admin::number(cursor)?),
            _ => return self.condition(cursor).map(PollGoal::Condition),
        };
        // The match above has checked the whole rest of the line, which is now skipped.
        cursor.run(|_| true);
        Ok(goal)
    }

    /// Reads the offsets to commit: nothing, `(record)` or `(t-0, 3)`.
    fn offsets(&self, cursor: &mut Cursor<'_>) -> Read<Offsets> {
        if !cursor.take("(") || cursor.take(")") {
            return Ok(Offsets::Polled);
        }

        let place = cursor.place();
        let offsets = if cursor.clone().run(is_name) == "record" {
            cursor.run(is_name);
            self.require_record(cursor, place, "record")?;
            Offsets::Record
        } else {
            let partition = self.names.parse_partition(cursor)?;
            expect(cursor, ",")?;
            Offsets::Explicit(partition, admin::number(cursor)?)
        };
        expect(cursor, ")")?;
        Ok(offsets)
    }

    /// The arguments of `assign` or `seek`.
    pub(super) fn assign_or_seek(&self, cursor: &mut Cursor<'_>, word: &str) -> Read<StatementKind> {
        expect(cursor, "(")?;
        let partition = self.names.parse_partition(cursor)?;
        expect(cursor, ",")?;
        let what = if word == "seek" && cursor.take_word("timestamp") {
            StatementKind::Consumer(ConsumerCall::SeekToTimestamp { partition, timestamp: admin::number(cursor)? })
        } else {
            let TopicPartition { topic, partition } = partition;
            match word {
                "seek" => StatementKind::Seek { topic, partition, to: start_at(cursor, "beginning", "end")? },
                _ => StatementKind::Assign { topic, partition, from: start_at(cursor, "earliest", "latest")? },
            }
        };
        expect(cursor, ")")?;
        Ok(what)
    }

    pub(super) fn handle(&mut self, cursor: &mut Cursor<'_>, place: usize) -> Read<StatementKind> {
        let HandleArguments { all, result_name: name } = handle_arguments(cursor);
        if !all && !self.is_for_each_record() {
            let message = message!("program-handle-needs-record");
            return Err(cursor.parse_error_at(place, message));
        }
        if name.is_empty() {
            return Err(cursor.parse_error(message!("program-expected-handle-name")));
        }
        Ok(StatementKind::Handle { all, kept: self.declare_result(cursor, place, name, QueryKind::Records)? })
    }

    pub(super) fn transaction_call(&self, cursor: &mut Cursor<'_>, place: usize, word: &str) -> Read<StatementKind> {
        let is_send_offsets = word == "send_offsets";
        // A consumer's program has a producer only if it names one with the statement `use`. `send_offsets` needs both
        // a consumer and a producer, so a producer's own program cannot call it.
        let has_needed_clients =
            self.program.used_producer().is_some() || (self.kind == ClientKind::Producer && !is_send_offsets);
        if !has_needed_clients {
            let message = if is_send_offsets {
                message!("program-needs-use", word)
            } else {
                message!("program-needs-producer", word)
            };
            return Err(cursor.parse_error_at(place, message));
        }

        Ok(StatementKind::Transaction(match word {
            "init_transactions" => TransactionCall::Init,
            "begin_transaction" => TransactionCall::Begin,
            "send_offsets" => TransactionCall::SendOffsets(self.offsets(cursor)?),
            "commit_transaction" => TransactionCall::Commit,
            _ => TransactionCall::Abort,
        }))
    }
}

/// What follows `handle`, as in `handle all as orders`.
pub(super) struct HandleArguments<'a> {
    all: bool,
    pub result_name: &'a str,
}

pub(super) fn handle_arguments<'a>(cursor: &mut Cursor<'a>) -> HandleArguments<'a> {
    let all = cursor.take_word("all");
    let result_name = if cursor.take_word("as") { cursor.run(is_identifier) } else { HANDLED };
    HandleArguments { all, result_name }
}

/// Reads an offset, or a word for one end of the partition. `beginning` and `end` are those words, which differ between
/// `seek` and `assign`.
fn start_at(cursor: &mut Cursor<'_>, beginning: &str, end: &str) -> Read<StartAt> {
    let place = cursor.place();
    match cursor.run(is_word) {
        word if word == beginning => Ok(StartAt::Beginning),
        word if word == end => Ok(StartAt::End),
        digits => digits
            .parse()
            .map(StartAt::Offset)
            .map_err(|_| cursor.parse_error_at(place, message!("program-expected-position", beginning, end))),
    }
}
