//! Parses control flow and the client's life cycle: `repeat`, `if`, `else`, `try`, `catch`, `use` and `restart`.

use super::{Parser, admin, expect, expect_duration};
use crate::basics::message::message;
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::Duration;
use crate::simulator::script::expression::{Expr, Scope, parse_condition_in};
use crate::simulator::script::program::blocks::NEVER;
use crate::simulator::script::program::{INTERVAL_MIN, StatementKind};
use crate::simulator::script::syntax::{Cursor, ParseError, is_word};
use crate::simulator::script::{ClientKind, Names};

/// The most iterations of a counted `repeat`, multiplied by those of the repeats around it.
const TIMES_MAX: u64 = 1_000_000;

impl Parser<'_> {
    /// Reads the rest of `repeat forever:`, `repeat until CONDITION:` or `repeat COUNT:`. Each can have an interval,
    /// such as `every 20 ms`.
    pub(super) fn repeat(&self, cursor: &mut Cursor<'_>) -> Result<StatementKind, ParseError> {
        if cursor.take_word("forever") {
            let every = interval(cursor)?.max(INTERVAL_MIN);
            expect(cursor, ":")?;
            return Ok(StatementKind::RepeatUntil { condition: NEVER, every, end: 0 });
        }
        if ["until", "every"].contains(&cursor.clone().run(is_word)) {
            let every = interval(cursor)?.max(INTERVAL_MIN);
            expect(cursor, "until")?;
            return Ok(StatementKind::RepeatUntil { condition: self.block_condition(cursor)?, every, end: 0 });
        }

        let place = cursor.place();
        let Ok(times @ 1..=TIMES_MAX) = cursor.run(is_word).parse::<u64>() else {
            return Err(cursor.parse_error_at(place, message!("program-expected-count", max = TIMES_MAX)));
        };
        let mut total = times;
        for head in self.open_blocks() {
            if let StatementKind::Repeat { times: outer, .. } = head {
                total = total.saturating_mul(*outer);
            }
        }
        if total > TIMES_MAX {
            let message = message!("program-too-many-iterations", total, max = TIMES_MAX);
            return Err(cursor.parse_error_at(place, message));
        }

        let every = interval(cursor)?;
        expect(cursor, ":")?;
        Ok(StatementKind::Repeat { times, every, end: 0 })
    }

    /// A condition followed by the `:` that opens a block.
    pub(super) fn block_condition(&self, cursor: &mut Cursor<'_>) -> Result<Expr, ParseError> {
        // The condition must reach the end of the line, so the colon is removed first.
        let has_colon = cursor.strip_suffix(':');
        let condition = self.condition(cursor)?;
        if !has_colon {
            return Err(cursor.parse_error(message!("syntax-expected-token", token = ":")));
        }
        Ok(condition)
    }

    /// A condition that extends to the end of the line, and does not query the cluster.
    pub(super) fn condition(&self, cursor: &mut Cursor<'_>) -> Result<Expr, ParseError> {
        self.condition_with(cursor, /* queries_cluster */ false)
    }

    /// A condition that extends to the end of the line. With `queries_cluster`, it may call functions such as `leader`.
    pub(super) fn condition_with(&self, cursor: &mut Cursor<'_>, queries_cluster: bool) -> Result<Expr, ParseError> {
        // This program's results come first, so they hide those of the same name in other programs.
        let local = self.program.kept.iter().map(|(name, query)| (name.as_str(), *query));
        let results = local.chain(self.names.results.iter().copied()).collect();
        let names = Names { may_query_cluster: queries_cluster, results, ..self.names.clone() };

        let scope = if self.is_for_each_record() {
            Scope::Record { has_delivery_count: self.kind == ClientKind::ShareConsumer }
        } else {
            Scope::Program
        };
        parse_condition_in(cursor, &names, scope)
    }

    /// Checks that `catch:` follows every `try:` block and nothing else, and that `else` follows a conditional block.
    pub(super) fn check_block_order(&self) -> Result<(), ParseError> {
        let steps = &self.program.steps;
        let what = |index: usize| steps.get(index).map(|step| &step.what);
        let block_before = |index: usize| match what(index.checked_sub(1)?)? {
            StatementKind::End { head } => what(*head as usize),
            _ => None,
        };
        let is_conditional = |head: &StatementKind| {
            matches!(head, StatementKind::If { .. } | StatementKind::Else { condition: Some(_), .. })
        };

        for (index, step) in steps.iter().enumerate() {
            let message = match step.what {
                StatementKind::Try { end } if !matches!(what(end as usize + 1), Some(StatementKind::Catch { .. })) => {
                    message!("program-try-without-catch")
                }
                StatementKind::Catch { .. } if !matches!(block_before(index), Some(StatementKind::Try { .. })) => {
                    message!("program-catch-without-try")
                }
                StatementKind::Else { .. } if !block_before(index).is_some_and(is_conditional) => {
                    message!("program-else-without-if")
                }
                _ => continue,
            };
            return Err(ParseError { line: step.line + 1, column: 1, message });
        }
        Ok(())
    }

    pub(super) fn use_producer(&self, cursor: &mut Cursor<'_>, place: usize) -> Result<StatementKind, ParseError> {
        self.require_consumer(cursor, place, "use")?;
        if !self.program.steps.is_empty() {
            return Err(cursor.parse_error_at(place, message!("program-use-not-first")));
        }
        Ok(StatementKind::Use { client: self.names.parse_client(cursor)?.to_string() })
    }

    /// Whether any block around the current line matches.
    pub(super) fn is_inside(&self, matches: impl Fn(&StatementKind) -> bool) -> bool {
        self.open_blocks().any(matches)
    }

    /// The first statement of each block around the current line, outermost first.
    fn open_blocks(&self) -> impl Iterator<Item = &StatementKind> {
        self.open
            .iter()
            .filter_map(|head| self.program.steps.get(*head as usize))
            .map(|step| &step.what)
    }
}

fn interval(cursor: &mut Cursor<'_>) -> Result<Duration, ParseError> {
    if cursor.take_word("every") { expect_duration(cursor) } else { Ok(Duration::ZERO) }
}

/// What follows `restart`: `(group.id=b) after 2 s`, both optional.
pub(super) fn restart(cursor: &mut Cursor<'_>) -> Result<StatementKind, ParseError> {
    let place = cursor.place();
    let config = if cursor.clone().take("(") { client_config(cursor)? } else { BTreeMap::new() };
    if config.contains_key("bootstrap.servers") {
        return Err(cursor.parse_error_at(place, message!("program-sets-bootstrap")));
    }
    let after = if cursor.take_word("after") { expect_duration(cursor)? } else { Duration::ZERO };
    Ok(StatementKind::Restart { config, after })
}

/// Reads a client's settings, such as `(acks=1, client.id="a b")`.
pub(super) fn client_config(cursor: &mut Cursor<'_>) -> Result<BTreeMap<String, Option<String>>, ParseError> {
    expect(cursor, "(")?;
    let mut config = BTreeMap::new();
    while !cursor.take(")") {
        if !config.is_empty() && !cursor.take(",") {
            return Err(cursor.parse_error(message!("syntax-expected-either", first = ",", second = ")")));
        }
        let place = cursor.place();
        let (key, value) = admin::change(cursor)?;
        if config.insert(key, value).is_some() {
            return Err(cursor.parse_error_at(place, message!("program-duplicate-key")));
        }
    }
    Ok(config)
}
