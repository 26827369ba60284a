//! Parses a program, line by line. An error in one line does not hide the errors in the others.
//!
//! Indentation forms the blocks. A block's head step is created with `end: 0`, and gets the real index of its `End`
//! step when the block closes.
//!
//! There are three kinds of line:
//!
//! - A statement, such as `send(t, v)`, becomes a step.
//! - An `on` line, such as `on ok: acked += 1`, becomes a callback of the statement above it.
//! - A line of a plugin belongs to a `partitioner:` or `interceptor Name:` block at the start of the program.
//!
//! A `place` is a byte offset in the line, which is saved for a later error to point at.

use super::{ConsumerCall, On, Program, SendRecord, StatementKind, Step};
use crate::basics::message::{Message, message};
use crate::basics::pasted::half_width;
use crate::basics::spelling::{excerpt, nearest};
use crate::protocol::node::Duration;
use crate::simulator::script::syntax::{Cursor, ParseError, is_identifier, is_name, is_word, outside_strings};
use crate::simulator::script::{ClientKind, Names};

mod admin;
mod callback;
mod consumer;
mod control;
mod declarations;
mod plugins;
mod query;
mod raw;
mod record;
mod rows;
mod share;
mod template;
mod workers;

pub(crate) use consumer::HANDLED;
pub(crate) use declarations::Declarations;
use plugins::Plugin;

type Read<T> = Result<T, ParseError>;

/// What a line can begin with.
pub(crate) const STATEMENTS: &[&str] = &[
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
    "acknowledge",
    "workers",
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
    "else",
    "try",
    "catch",
    "crash",
    "restart",
    "on ok",
    "on error",
    "on throw",
    "on assigned",
    "on revoked",
    "on lost",
    "partitioner",
    "interceptor",
];

/// Parsing stops after this many errors: the text is probably not a program.
const ERRORS_MAX: usize = 20;

/// How deep blocks may nest.
const DEPTH_MAX: usize = 32;

pub(crate) struct Parsed {
    /// The parsed program. If there are errors, it must not be run, but it still declares its names.
    pub program: Program,
    pub errors: Vec<ParseError>,
    pub warnings: Vec<ParseError>,
}

/// Parses the program of `client`, and returns all its errors and warnings.
pub(crate) fn parse_all(client: &str, kind: ClientKind, text: &str, names: &Names<'_>) -> Parsed {
    let mut parser = Parser {
        names,
        kind,
        plugin: None,
        program: Program { client: client.to_string(), ..Program::default() },
        open: Vec::new(),
        last_statement: None,
        indents: Vec::new(),
        invalid_depth: None,
        errors: Vec::new(),
    };

    let mut warnings = Vec::new();
    for (number, line) in (1..).zip(text.lines().map(str::trim_end)) {
        let mut cursor = Cursor::new(number, without_comment(line));
        match parser.line(line, &mut cursor) {
            Ok(()) => warnings.append(&mut cursor.warnings),
            Err(error) => parser.errors.push(error),
        }
        if parser.errors.len() >= ERRORS_MAX {
            break;
        }
    }

    // These checks could mistake an invalid line for a missing one, so they need a program without errors.
    if parser.errors.is_empty() {
        parser.close_blocks(0);
        let errors = [parser.check_partitioner(), parser.check_block_order()];
        parser.errors.extend(errors.into_iter().filter_map(Result::err));
    }
    if parser.program.steps.is_empty() && parser.errors.is_empty() {
        let message = message!("program-empty");
        parser.errors.push(ParseError { line: 1, column: 1, message });
    }
    Parsed { program: parser.program, errors: parser.errors, warnings }
}

/// The most recent statement, to which `on` lines belong.
#[derive(Clone, Copy)]
struct LastStatement {
    depth: usize,
    step: u32,
}

struct Parser<'a> {
    names: &'a Names<'a>,
    kind: ClientKind,
    /// The kind of plugin whose block the previous line belongs to, if any.
    plugin: Option<Plugin>,
    program: Program,
    /// The head step of each open block, outermost first. A statement's depth is the number of these.
    open: Vec<u32>,
    last_statement: Option<LastStatement>,
    /// The leading whitespace of each level of indentation, up to that of the previous line.
    indents: Vec<String>,
    /// The depth of the previous statement, if it was invalid. Its `on` lines are skipped.
    invalid_depth: Option<usize>,
    errors: Vec<ParseError>,
}

impl Parser<'_> {
    /// Parses one line. The cursor is at the start of `text`, and ends before its comment.
    fn line(&mut self, text: &str, cursor: &mut Cursor<'_>) -> Result<(), ParseError> {
        let line_index = self.program.lines.len() as u32;
        let code = cursor.rest();
        self.program.lines.push(text.to_string());
        if cursor.is_at_end() {
            return Ok(());
        }

        let indent = &code[..cursor.place()];
        let Some(depth) = self.enter_indentation(indent) else {
            return Err(cursor.parse_error(message!("program-unmatched-indentation")));
        };

        let is_plugin_line = self.plugin(cursor, line_index, depth)?;
        if is_plugin_line {
            return expect_end(cursor);
        }

        if is_on_line(cursor) {
            let is_below_invalid_statement = self.invalid_depth.is_some_and(|invalid_depth| depth > invalid_depth);
            return if is_below_invalid_statement { Ok(()) } else { self.callback(cursor, line_index, depth) };
        }

        if depth > self.open.len() {
            return Err(cursor.parse_error(message!("program-unexpected-indentation")));
        }
        self.close_blocks(depth);
        match self.whole_statement(cursor, depth) {
            Ok(what) => {
                self.invalid_depth = None;
                self.add_step(what, line_index, depth);
                Ok(())
            }
            Err(error) => {
                // The line still gets a step, so that the lines after it are checked in the right context.
                self.invalid_depth = Some(depth);
                self.add_step(substitute_for_invalid(code), line_index, depth);
                Err(error)
            }
        }
    }

    /// A statement that must reach the end of its line.
    fn whole_statement(&mut self, cursor: &mut Cursor<'_>, depth: usize) -> Read<StatementKind> {
        if depth > DEPTH_MAX {
            return Err(cursor.parse_error(message!("program-too-deep", max = DEPTH_MAX)));
        }
        let what = self.statement(cursor)?;
        expect_end(cursor)?;
        Ok(what)
    }

    fn add_step(&mut self, what: StatementKind, line: u32, depth: usize) {
        let step = self.program.steps.len() as u32;
        if what.block_end().is_some() {
            self.open.push(step);
        }
        self.program.steps.push(Step { line, what, callbacks: Vec::new() });
        self.last_statement = Some(LastStatement { depth, step });
    }

    /// Opens or closes levels of indentation for a line with this leading whitespace, and returns the line's level. The
    /// first line is at level 0, however it is indented.
    ///
    /// Returns `None` if the whitespace neither matches an open level nor extends the innermost one.
    fn enter_indentation(&mut self, indent: &str) -> Option<usize> {
        if let Some(depth) = self.indents.iter().position(|known| known == indent) {
            self.indents.truncate(depth + 1);
            return Some(depth);
        }

        let is_deeper = self
            .indents
            .last()
            .is_none_or(|outer| indent.starts_with(outer.as_str()));
        if !is_deeper {
            return None;
        }
        self.indents.push(indent.to_string());
        Some(self.indents.len() - 1)
    }

    /// Ends the blocks that a line at this depth is no longer in.
    fn close_blocks(&mut self, depth: usize) {
        while self.open.len() > depth {
            let Some(head) = self.open.pop() else { break };
            let end = self.program.steps.len() as u32;
            let Some(Step { line, what, .. }) = self.program.steps.get_mut(head as usize) else { continue };
            let is_empty = head + 1 == end;
            // If the previous statement is invalid, an empty block is only its substitute, and gets no second error.
            if is_empty && self.invalid_depth.is_none() {
                let message = message!("program-empty-block");
                self.errors.push(ParseError { line: *line + 1, column: 1, message });
            }

            what.set_block_end(end);
            let line = *line;
            self.program
                .steps
                .push(Step { line, what: StatementKind::End { head }, callbacks: Vec::new() });
        }
    }

    fn statement(&mut self, cursor: &mut Cursor<'_>) -> Result<StatementKind, ParseError> {
        let place = cursor.place();
        let word = cursor.run(is_identifier);
        if !word.is_empty() && cursor.take("=") {
            return self.assignment(cursor, place, word);
        }
        if !word.is_empty() && cursor.clone().take("+=") {
            let word = excerpt(word);
            return Err(cursor.parse_error_at(place, message!("program-misplaced-increment", word)));
        }
        // A share consumer lacks some statements of an ordinary consumer.
        self.reject_if_share(cursor, place, share::keyword_problem(word))?;

        match word {
            "repeat" => self.repeat(cursor),
            "if" => Ok(StatementKind::If { condition: self.block_condition(cursor)?, end: 0 }),
            "else" if cursor.take_word("if") => {
                Ok(StatementKind::Else { condition: Some(self.block_condition(cursor)?), end: 0 })
            }
            "else" => expect(cursor, ":").map(|()| StatementKind::Else { condition: None, end: 0 }),
            "try" => expect(cursor, ":").map(|()| StatementKind::Try { end: 0 }),
            "catch" => expect(cursor, ":").map(|()| StatementKind::Catch { end: 0 }),
            "use" => self.use_producer(cursor, place),
            "crash" => Ok(StatementKind::Crash),
            "restart" => control::restart(cursor),
            "handle" => self.handle(cursor, place),
            "acknowledge" => self.acknowledge(cursor, place),
            "workers" => self.workers(cursor, place).map(StatementKind::Workers),
            "for" => self.for_each_record(cursor),
            "db" => self.database(cursor),
            "produce_raw" => self.produce_raw(cursor, None),
            "send" => self.send(cursor).map(StatementKind::Send),
            "await" if cursor.take_word("send") => {
                Ok(StatementKind::Send(SendRecord { awaited: true, ..self.send(cursor)? }))
            }
            "await" if cursor.is_at_end() => {
                if !self.has_sent() {
                    return Err(cursor.parse_error_at(place, message!("program-await-without-send")));
                }
                Ok(StatementKind::Await)
            }
            "await" => Err(cursor.parse_error(message!("program-not-awaitable"))),
            "print" => self.print(cursor),
            "construct" => self.construct(cursor),
            "flush" => Ok(StatementKind::Flush),
            "close" => Ok(StatementKind::Close),
            "wait" => self.wait(cursor),
            // A first pass over all programs has collected their labels, so this label is among the names.
            "reach" => Ok(StatementKind::Reach { label: self.names.parse_label(cursor)?.to_string() }),
            "poll" if cursor.take_word("until") => self.consumer_call(cursor, place, word),
            "poll" => Ok(StatementKind::Poll(expect_duration(cursor)?)),
            "assign" | "seek" => self.assign_or_seek(cursor, word),
            "subscribe" | "unsubscribe" | "commit_sync" | "commit_async" | "seek_to_committed" => {
                self.consumer_call(cursor, place, word)
            }
            "init_transactions" | "begin_transaction" | "send_offsets" | "commit_transaction" | "abort_transaction" => {
                self.transaction_call(cursor, place, word)
            }
            "drain" => {
                expect(cursor, "(")?;
                let topic = self.names.parse_topic(cursor)?.to_string();
                expect(cursor, ")")?;
                Ok(StatementKind::Drain { topic })
            }
            "create_topic" | "delete_topic" | "create_partitions" | "alter_config" | "elect" | "delete_records"
            | "reassign" => self.admin(cursor, place, word).map(StatementKind::Admin),
            "" => Err(cursor.parse_error(message!("program-expected-statement"))),
            "sleep" => Err(cursor.parse_error_at(place, message!("program-use-wait"))),
            "elif" | "elsif" | "elseif" => Err(cursor.parse_error_at(place, message!("program-use-else-if", word))),
            other => Err(cursor.parse_error_at(place, unknown_statement(other))),
        }
    }

    fn print(&self, cursor: &mut Cursor<'_>) -> Result<StatementKind, ParseError> {
        if !cursor.take_word("config") {
            return self.text(cursor).map(StatementKind::Print);
        }
        match cursor.run(is_name) {
            "" => Err(cursor.parse_error(message!("program-expected-config-key"))),
            key => Ok(StatementKind::PrintConfig { key: key.to_string() }),
        }
    }

    fn wait(&self, cursor: &mut Cursor<'_>) -> Result<StatementKind, ParseError> {
        if cursor.take_word("until") {
            // Only an admin client can query the cluster.
            let queries_cluster = self.kind == ClientKind::Admin;
            return self
                .condition_with(cursor, queries_cluster)
                .map(StatementKind::WaitUntil);
        }
        if !cursor.take_word("for") {
            return expect_duration(cursor).map(StatementKind::Wait);
        }

        let place = cursor.place();
        let client = self.names.parse_client(cursor)?;
        if client == self.program.client {
            return Err(cursor.parse_error_at(place, message!("program-waits-for-itself")));
        }
        Ok(StatementKind::WaitFor { client: client.to_string() })
    }

    fn require_kind(&self, kind: ClientKind, cursor: &Cursor<'_>, place: usize, word: &str) -> Result<(), ParseError> {
        if self.kind == kind {
            return Ok(());
        }
        let kind = kind.name();
        Err(cursor.parse_error_at(place, message!("program-needs-kind", word, kind)))
    }

    fn require_consumer(&self, cursor: &Cursor<'_>, place: usize, word: &str) -> Result<(), ParseError> {
        if self.kind.is_consumer() { Ok(()) } else { self.require_kind(ClientKind::Consumer, cursor, place, word) }
    }

    fn has_sent(&self) -> bool {
        self.program
            .steps
            .iter()
            .any(|step| matches!(step.what, StatementKind::Send(_) | StatementKind::Await))
    }

    /// Reads the rest of `construct producer(acks=1, client.id="a b")`.
    fn construct(&mut self, cursor: &mut Cursor<'_>) -> Result<StatementKind, ParseError> {
        let place = cursor.place();
        let kind = match cursor.run(is_name) {
            "producer" => ClientKind::Producer,
            "consumer" => ClientKind::Consumer,
            "share-consumer" => ClientKind::ShareConsumer,
            "admin" => ClientKind::Admin,
            _ => {
                let message = expected_one_of(&["producer", "consumer", "share-consumer", "admin"]);
                return Err(cursor.parse_error_at(place, message));
            }
        };
        Ok(StatementKind::Construct { kind, config: control::client_config(cursor)? })
    }

    /// The statement right above an `on` line, if it accepts that kind of callback.
    fn callback_target(&mut self, on: On, depth: usize) -> Option<&mut Step> {
        let last = self.last_statement?;
        let step = self.program.steps.get_mut(last.step as usize)?;
        let is_target = depth == last.depth + 1 && accepts_callback(&step.what, on);
        is_target.then_some(step)
    }
}

impl Program {
    /// Parses the program of `client`, and returns its first error.
    pub fn parse(client: &str, kind: ClientKind, text: &str, names: &Names<'_>) -> Result<Program, ParseError> {
        let Parsed { program, errors, .. } = parse_all(client, kind, text, names);
        match errors.into_iter().next() {
            Some(error) => Err(error),
            None => Ok(program),
        }
    }

    /// An error at the first character of a statement.
    pub(crate) fn error_at(&self, step: &Step, message: Message) -> ParseError {
        let line = self.lines.get(step.line as usize).map_or("", String::as_str);
        Cursor::new(step.line + 1, line).parse_error(message)
    }
}

/// Whether the line at the cursor is an `on` line. `on` must be followed by a space, since `on=group(g)` is an
/// assignment. The cursor must be past the line's indentation.
fn is_on_line(cursor: &Cursor<'_>) -> bool {
    cursor.clone().take_word("on") && cursor.rest()["on".len()..].starts_with(char::is_whitespace)
}

/// Whether a statement can have an `on` line of this kind. Only `subscribe` has a rebalance listener, and only a send
/// has `on throw`.
fn accepts_callback(statement: &StatementKind, on: On) -> bool {
    match on {
        On::Assigned | On::Revoked | On::Lost => {
            matches!(statement, StatementKind::Consumer(ConsumerCall::Subscribe(_) | ConsumerCall::SubscribePattern(_)))
        }
        On::Throw => matches!(statement, StatementKind::Send(_)),
        On::Ok | On::Error => matches!(
            statement,
            StatementKind::Send(_)
                | StatementKind::Construct { .. }
                | StatementKind::Admin(_)
                | StatementKind::Ask { .. }
                | StatementKind::Query { .. }
                | StatementKind::Poll(_)
                | StatementKind::Seek { .. }
                | StatementKind::Close
                | StatementKind::Consumer(_)
                | StatementKind::Transaction(_)
        ),
    }
}

fn unknown_statement(word: &str) -> Message {
    let unknown = message!("program-unknown-statement", word = excerpt(word));
    match nearest(word, STATEMENTS.iter().copied()) {
        None => unknown.with_detail(&expected_one_of(STATEMENTS)),
        Some(nearest) => message!("did-you-mean", message = unknown, nearest),
    }
}

/// A statement that takes the place of an invalid line.
///
/// A line that looks like the head of a block still opens one. Any other line becomes an `await`, which also counts as
/// a send for a later `await`.
fn substitute_for_invalid(code: &str) -> StatementKind {
    match Cursor::new(1, code).run(is_word) {
        "for" => StatementKind::ForEachRecord { end: 0 },
        "catch" => StatementKind::Catch { end: 0 },
        word if ["repeat", "if", "else", "try"].contains(&word) || code.ends_with(|c| half_width(c) == ':') => {
            StatementKind::Repeat { times: 1, every: Duration::ZERO, end: 0 }
        }
        _ => StatementKind::Await,
    }
}

/// A comment goes from a `#` outside quotes to the end of its line.
pub(super) fn without_comment(text: &str) -> &str {
    let comment = outside_strings(text).find(|(_, c)| half_width(*c) == '#');
    text[..comment.map_or(text.len(), |(at, _)| at)].trim_end()
}

/// The index of `name` in `names`. A new name is appended.
fn index_of(names: &mut Vec<String>, name: &str) -> u32 {
    if let Some(index) = names.iter().position(|known| known == name) {
        return index as u32;
    }
    names.push(name.to_string());
    (names.len() - 1) as u32
}

fn expect(cursor: &mut Cursor<'_>, token: &str) -> Result<(), ParseError> {
    if cursor.take(token) { Ok(()) } else { Err(cursor.parse_error(message!("syntax-expected-token", token))) }
}

fn expected_one_of(words: &[&str]) -> Message {
    message!("syntax-expected-one-of", words = words.join(", "))
}

/// One or more items with commas between them.
fn separated<T>(cursor: &mut Cursor<'_>, item: impl Fn(&mut Cursor<'_>) -> Read<T>) -> Read<Vec<T>> {
    let mut items = vec![item(cursor)?];
    while cursor.take(",") {
        items.push(item(cursor)?);
    }
    Ok(items)
}

fn expect_end(cursor: &mut Cursor<'_>) -> Result<(), ParseError> {
    if cursor.is_at_end() {
        return Ok(());
    }
    let place = cursor.place();
    Err(cursor.parse_error_at(place, message!("program-trailing-text", rest = excerpt(cursor.rest()))))
}

fn expect_duration(cursor: &mut Cursor<'_>) -> Result<Duration, ParseError> {
    cursor
        .duration()
        .ok_or_else(|| cursor.parse_error(message!("syntax-expected-duration", example = message!("duration-example"))))
}

#[cfg(test)]
mod tests;
