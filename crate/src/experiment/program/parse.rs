//! Reads a program's text. Every error says line, column and what would be right.

use super::{ConsumerCall, On, Program, StatementKind, Step};
use crate::experiment::syntax::{Cursor, SyntaxError, did_you_mean, duration, is_name, is_word};
use crate::experiment::{ClientKind, Names};
use crate::node::Duration;

mod admin;
mod announced;
mod callback;
mod consumer;
mod control;
mod plugins;
mod query;
mod raw;
mod record;
mod rows;

pub use announced::Announced;
use plugins::Plugin;

/// What a line can begin with.
const WORDS: &[&str] = &[
    "repeat",
    "send",
    "await",
    "print",
    "construct",
    "flush",
    "close",
    "wait",
    "assign",
    "seek",
    "poll",
    "drain",
    "for each record",
    "db",
    "produce_raw",
    "reach",
    "create_topic",
    "alter_config",
    "elect",
    "delete_records",
    "reassign",
    "delete_topic",
    "create_partitions",
    "subscribe",
    "unsubscribe",
    "handle",
    "commit_sync",
    "commit_async",
    "seek_to_committed",
    "init_transactions",
    "begin_transaction",
    "send_offsets",
    "commit_transaction",
    "abort_transaction",
    "use",
    "if",
    "try",
    "catch",
    "crash",
    "restart",
    "on ok",
    "on error",
    "on throw",
    "partitioner:",
    "interceptor",
];

/// Reads the program of `client`.
pub fn parse(client: &str, kind: ClientKind, text: &str, names: &Names<'_>) -> Result<Program, SyntaxError> {
    let mut parser = Parser {
        names,
        kind,
        plugin: None,
        program: Program {
            client: client.to_string(),
            lines: Vec::new(),
            steps: Vec::new(),
            counters: Vec::new(),
            answers: Vec::new(),
            kept: Vec::new(),
            tables: Vec::new(),
            partitioner: None,
            interceptors: Vec::new(),
        },
        open: Vec::new(),
        last: None,
    };
    for (number, line) in (1..).zip(text.lines()) {
        parser.line(number, line.trim_end())?;
    }
    let lines = parser.program.lines.len() as u32;
    parser.close_blocks(lines.max(1), 0)?;
    parser.check_partitioner()?;
    parser.check_try_blocks()?;
    if parser.program.steps.is_empty() {
        return Err(SyntaxError { line: 1, column: 1, message: "a program needs at least one line".to_string() });
    }
    Ok(parser.program)
}

struct Parser<'a> {
    names: &'a Names<'a>,
    /// What the client is.
    kind: ClientKind,
    /// The block of a partitioner or interceptor that the line before belongs to.
    plugin: Option<Plugin>,
    program: Program,
    /// The steps of the blocks that are open, outermost first; a line's depth is how many there are.
    open: Vec<u32>,
    /// Depth and step of the line before, for `on ok`, which belongs to a send.
    last: Option<(usize, u32)>,
}

impl Parser<'_> {
    fn line(&mut self, number: u32, text: &str) -> Result<(), SyntaxError> {
        let index = self.program.lines.len() as u32;
        self.program.lines.push(text.to_string());
        let code = without_comment(text);
        let mut cursor = Cursor::new(number, code);
        if cursor.is_at_end() {
            return Ok(());
        }
        let indent = code.len() - code.trim_start().len();
        if indent % 2 == 1 || code[..indent].contains('\t') {
            return Err(cursor.error("indent by two spaces for each level"));
        }
        let depth = indent / 2;
        if self.plugin(&mut cursor, index, depth)? {
            return match cursor.is_at_end() {
                true => Ok(()),
                false => Err(cursor.error("expected the end of the line")),
            };
        }
        if cursor.rest().starts_with("on ") {
            return self.callback(&mut cursor, index, depth);
        }
        if depth > self.open.len() {
            return Err(
                cursor.error("only the lines of a block are indented; a block starts with a line that ends in `:`")
            );
        }
        self.close_blocks(number, depth)?;
        let step = self.program.steps.len() as u32;
        let what = self.statement(&mut cursor)?;
        if !cursor.is_at_end() {
            let rest = cursor.rest().to_string();
            return Err(cursor.error(format!("`{rest}` is too much: expected the end of the line")));
        }
        if what.block_end().is_some() {
            self.open.push(step);
        }
        self.program.steps.push(Step { line: index, what, callbacks: Vec::new() });
        self.last = Some((depth, step));
        Ok(())
    }

    /// Ends the blocks that a line at this depth is no longer in.
    fn close_blocks(&mut self, number: u32, depth: usize) -> Result<(), SyntaxError> {
        while self.open.len() > depth {
            let Some(head) = self.open.pop() else { break };
            let end = self.program.steps.len() as u32;
            let Some(Step { line, what, .. }) = self.program.steps.get_mut(head as usize) else { continue };
            if head + 1 == end {
                let message = "this block needs at least one indented line below it".to_string();
                return Err(SyntaxError { line: (*line + 1).min(number), column: 1, message });
            }
            what.set_block_end(end);
            let line = *line;
            self.program.steps.push(Step { line, what: StatementKind::End { head }, callbacks: Vec::new() });
        }
        Ok(())
    }

    fn statement(&mut self, cursor: &mut Cursor<'_>) -> Result<StatementKind, SyntaxError> {
        let place = cursor.place();
        let word = cursor.run(is_word);
        if !word.is_empty() && cursor.take("=") {
            return self.assignment(cursor, place, word);
        }
        match word {
            "repeat" => self.repeat(cursor),
            "if" => Ok(StatementKind::If { condition: self.block_condition(cursor)?, end: 0 }),
            "try" => expect(cursor, ":").map(|()| StatementKind::Try { end: 0 }),
            "catch" => expect(cursor, ":").map(|()| StatementKind::Catch { end: 0 }),
            "use" => self.use_producer(cursor, place),
            "crash" => Ok(StatementKind::Crash),
            "restart" => control::restart(cursor),
            "handle" => self.handle(cursor, place),
            "for" => self.for_each_record(cursor),
            "db" => self.database(cursor),
            "produce_raw" => self.produce_raw(cursor, None),
            "send" => self.send(cursor, false),
            "await" if cursor.take_word("send") => self.send(cursor, true),
            "await" if cursor.is_at_end() => match self.has_sent() {
                true => Ok(StatementKind::Await),
                false => Err(cursor.error_at(place, "there is no send before this that could be awaited")),
            },
            "await" => Err(cursor.error("only a send can be awaited: expected `send(` or the end of the line")),
            "print" => self.print(cursor),
            "construct" => self.construct(cursor),
            "flush" => Ok(StatementKind::Flush),
            "close" => Ok(StatementKind::Close),
            "wait" => self.wait(cursor),
            // It has been announced, so it is a name.
            "reach" => Ok(StatementKind::Reach { label: self.names.label(cursor)?.to_string() }),
            "poll" if cursor.take_word("until") => self.consumer_call(cursor, place, word),
            "poll" => Ok(StatementKind::Poll(span(cursor)?)),
            "assign" | "seek" => self.assign_or_seek(cursor, word),
            "subscribe" | "unsubscribe" | "commit_sync" | "commit_async" | "seek_to_committed" => {
                self.consumer_call(cursor, place, word)
            }
            "init_transactions" | "begin_transaction" | "send_offsets" | "commit_transaction" | "abort_transaction" => {
                self.transaction_call(cursor, place, word)
            }
            "drain" => {
                expect(cursor, "(")?;
                let topic = self.names.topic(cursor)?.to_string();
                expect(cursor, ")")?;
                Ok(StatementKind::Drain { topic })
            }
            "create_topic" | "delete_topic" | "create_partitions" | "alter_config" | "elect" | "delete_records"
            | "reassign" => self.admin(cursor, place, word).map(StatementKind::Admin),
            other => {
                let near = did_you_mean(other, WORDS.iter().copied());
                let message = format!("`{other}` is no statement{near}: expected one of {}", WORDS.join(", "));
                Err(cursor.error_at(place, message))
            }
        }
    }

    fn print(&self, cursor: &mut Cursor<'_>) -> Result<StatementKind, SyntaxError> {
        if !cursor.take_word("config") {
            return self.text(cursor).map(StatementKind::Print);
        }
        match cursor.run(is_name) {
            "" => Err(cursor.error("expected a configuration key, e.g. `linger.ms`")),
            key => Ok(StatementKind::PrintConfig { key: key.to_string() }),
        }
    }

    fn wait(&self, cursor: &mut Cursor<'_>) -> Result<StatementKind, SyntaxError> {
        if cursor.take_word("until") {
            return self.condition(cursor, self.kind == ClientKind::Admin).map(StatementKind::WaitUntil);
        }
        if !cursor.take_word("for") {
            return span(cursor).map(StatementKind::Wait);
        }
        let place = cursor.place();
        let client = self.names.client(cursor)?;
        if client == self.program.client {
            return Err(cursor.error_at(place, "a program cannot wait for itself"));
        }
        Ok(StatementKind::WaitFor { client: client.to_string() })
    }

    fn require_kind(&self, kind: ClientKind, cursor: &Cursor<'_>, place: usize, word: &str) -> Result<(), SyntaxError> {
        if self.kind == kind {
            return Ok(());
        }
        let kind = format!("{kind:?}").to_ascii_lowercase();
        Err(cursor.error_at(place, format!("`{word}` is for a client of `kind = \"{kind}\"`")))
    }

    fn has_sent(&self) -> bool {
        self.program.steps.iter().any(|step| matches!(step.what, StatementKind::Send(_)))
    }

    /// `construct producer(acks=1, client.id="a b")`.
    fn construct(&mut self, cursor: &mut Cursor<'_>) -> Result<StatementKind, SyntaxError> {
        let place = cursor.place();
        let kind = match cursor.run(is_word) {
            "producer" => ClientKind::Producer,
            "consumer" => ClientKind::Consumer,
            "admin" => ClientKind::Admin,
            _ => return Err(cursor.error_at(place, "expected what to construct: producer, consumer or admin")),
        };
        Ok(StatementKind::Construct { kind, config: control::client_config(cursor)? })
    }

    /// The statement right above an `on` line, if one can be answered so.
    fn answered(&mut self, on: On, depth: usize) -> Option<&mut Step> {
        let (of, step) = self.last?;
        let step = self.program.steps.get_mut(step as usize)?;
        let fits = match step.what {
            StatementKind::Consumer(ConsumerCall::Subscribe(_) | ConsumerCall::SubscribePattern(_)) => on != On::Throw,
            _ if On::REBALANCE.contains(&on) => false,
            StatementKind::Send(_) => true,
            StatementKind::Construct { .. }
            | StatementKind::Admin(_)
            | StatementKind::Ask { .. }
            | StatementKind::Query { .. }
            | StatementKind::Poll(_)
            | StatementKind::Seek { .. }
            | StatementKind::Close
            | StatementKind::Consumer(_)
            | StatementKind::Transaction(_) => on != On::Throw,
            _ => false,
        };
        (fits && depth == of + 1).then_some(step)
    }
}

/// A text in quotes that goes to the end of its line.
const NO_END: &str = "this text has no end: expected `\"`";

/// A comment goes from a `#` outside quotes to the end of its line.
pub(super) fn without_comment(text: &str) -> &str {
    let mut quoted = false;
    let comment = text.char_indices().find(|(_, c)| {
        quoted ^= *c == '"';
        *c == '#' && !quoted
    });
    text[..comment.map_or(text.len(), |(at, _)| at)].trim_end()
}

/// Where `name` is in `names`, at their end if it is new.
fn index_of(names: &mut Vec<String>, name: &str) -> u32 {
    let at = names.iter().position(|known| known == name).unwrap_or(names.len());
    if at == names.len() {
        names.push(name.to_string());
    }
    at as u32
}

fn expect(cursor: &mut Cursor<'_>, token: &str) -> Result<(), SyntaxError> {
    if cursor.take(token) { Ok(()) } else { Err(cursor.error(format!("expected `{token}`"))) }
}

fn span(cursor: &mut Cursor<'_>) -> Result<Duration, SyntaxError> {
    let place = cursor.place();
    let number = cursor.run(|c| c.is_ascii_digit() || c == '.');
    let unit = cursor.run(|c| c.is_ascii_alphabetic());
    duration(&format!("{number} {unit}"))
        .ok_or_else(|| cursor.error_at(place, "expected a duration, e.g. `20 ms` or `3 s`"))
}

#[cfg(test)]
mod tests;
