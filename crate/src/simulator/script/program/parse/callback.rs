//! Parses the `on` lines below a statement: its callbacks, exception handlers and rebalance listener.

use super::{Parser, expect, expect_end, index_of, share};
use crate::basics::message::message;
use crate::simulator::script::expression::placeholder::EXCEPTION;
use crate::simulator::script::program::{Action, Callback, On, StatementKind};
use crate::simulator::script::syntax::{Cursor, ParseError, is_identifier, is_word};

/// The placeholders of a successful send.
const METADATA: [&str; 5] = ["topic", "partition", "offset", "timestamp", "metadata"];

impl Parser<'_> {
    pub(super) fn callback(&mut self, cursor: &mut Cursor<'_>, line: u32, depth: usize) -> Result<(), ParseError> {
        let place = cursor.place();
        cursor.take("on");
        let on = match cursor.run(is_word) {
            "ok" => On::Ok,
            "error" => On::Error,
            "throw" => On::Throw,
            "assigned" => On::Assigned,
            "revoked" => On::Revoked,
            "lost" => On::Lost,
            _ => {
                let words = "ok, error, throw, assigned, revoked, lost";
                return Err(cursor.parse_error_at(place, message!("program-expected-callback", words)));
            }
        };
        expect(cursor, ":")?;

        let Some(step) = self.callback_target(on, depth) else {
            let message = match on {
                On::Throw => message!("program-callback-needs-send"),
                On::Ok | On::Error => message!("program-callback-needs-call"),
                On::Assigned | On::Revoked | On::Lost => message!("program-callback-needs-subscribe"),
            };
            return Err(cursor.parse_error_at(place, message));
        };

        let placeholders: &[&str] = match (on, &step.what) {
            (On::Ok, StatementKind::Send(_)) => &METADATA,
            (On::Ok, _) => &[],
            (On::Assigned | On::Revoked | On::Lost, _) => &["partitions", "partition_count"],
            _ => &EXCEPTION,
        };

        let problem = share::callback_problem(on, &step.what);
        self.reject_if_share(cursor, place, problem)?;
        let action = self.action(cursor, on, placeholders)?;

        expect_end(cursor)?;
        if let Some(step) = self.callback_target(on, depth) {
            step.callbacks.push(Callback { on, action, line });
        }
        Ok(())
    }

    /// Reads what an `on` line does. A `print` may use these placeholders.
    fn action(&mut self, cursor: &mut Cursor<'_>, on: On, placeholders: &[&str]) -> Result<Action, ParseError> {
        if cursor.take_word("print") {
            return Ok(Action::Print(self.text_with(cursor, placeholders)?));
        }
        if On::REBALANCE.contains(&on) && cursor.take_word("commit_sync") {
            return Ok(Action::CommitSync);
        }
        if on == On::Assigned && cursor.take("db.seek") {
            let table = self.table(cursor)?;
            expect(cursor, ")")?;
            return Ok(Action::SeekToSaved(table));
        }
        Ok(Action::Count(self.counter(cursor)?))
    }

    /// Reads `name += 1`, and returns the counter's index.
    fn counter(&mut self, cursor: &mut Cursor<'_>) -> Result<u32, ParseError> {
        let place = cursor.place();
        let name = cursor.run(is_identifier);
        if name.is_empty() {
            return Err(cursor.parse_error_at(place, message!("program-expected-counter")));
        }
        if crate::simulator::script::expression::is_measured(name) {
            let message = message!("program-counter-is-measure", name);
            return Err(cursor.parse_error_at(place, message));
        }
        expect(cursor, "+=")?;
        expect(cursor, "1")?;
        Ok(index_of(&mut self.program.counters, name))
    }
}
