//! Parses the statements of a consumer's worker pool: `workers.start`, `workers.submit` and `workers.wait`.

use super::consumer::HANDLED;
use super::{Parser, Read, expect, expect_duration};
use crate::basics::message::message;
use crate::simulator::script::QueryKind;
use crate::simulator::script::program::{StatementKind, WorkersCall};
use crate::simulator::script::syntax::{Cursor, is_word};

/// The generated Java starts this many real threads.
const THREADS_MAX: u8 = 64;

impl Parser<'_> {
    pub(super) fn workers(&mut self, cursor: &mut Cursor<'_>, place: usize) -> Read<WorkersCall> {
        self.require_consumer(cursor, place, "workers")?;
        expect(cursor, ".")?;
        let method_at = cursor.place();
        let method = cursor.run(is_word);

        // `workers.start` must be the first statement, apart from `use`.
        let first = self
            .program
            .steps
            .iter()
            .find(|step| !matches!(step.what, StatementKind::Use { .. }));
        // If an earlier line was invalid, it may have been `workers.start`, so the pool is assumed to be started.
        let is_started =
            first.is_some_and(|step| matches!(step.what, StatementKind::Workers(_))) || !self.errors.is_empty();

        match method {
            "start" if first.is_none() => start(cursor),
            "submit" if is_started => {
                self.require_record(cursor, place, "workers.submit")?;
                expect(cursor, "(")?;
                let duration = expect_duration(cursor)?;
                expect(cursor, ")")?;
                let kept = self.declare_result(cursor, place, HANDLED, QueryKind::Records)?;
                Ok(WorkersCall::Submit { duration, kept })
            }
            "wait" if is_started => Ok(WorkersCall::Wait),
            "start" | "submit" | "wait" => Err(cursor.parse_error_at(place, message!("program-workers-not-started"))),
            _ => Err(cursor.parse_error_at(method_at, message!("program-expected-workers-method"))),
        }
    }
}

fn start(cursor: &mut Cursor<'_>) -> Read<WorkersCall> {
    expect(cursor, "(")?;
    let place = cursor.place();
    let Ok(threads @ 1..=THREADS_MAX) = cursor.run(is_word).parse() else {
        return Err(cursor.parse_error_at(place, message!("program-expected-threads", max = THREADS_MAX)));
    };

    let by_key = cursor.take(",");
    if by_key && !(cursor.take_word("by") && cursor.take_word("key")) {
        return Err(cursor.parse_error(message!("syntax-expected-token", token = "by key")));
    }
    expect(cursor, ")")?;
    Ok(WorkersCall::Start { threads, by_key })
}
