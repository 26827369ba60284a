//! Parses control flow and the client's life cycle: `repeat`, `if`, `else`, `try`, `catch`, `use` and `restart`.

use super::{Parser, admin, expect, span};
use crate::experiment::ClientKind;
use crate::node::Duration;
use crate::ordered::BTreeMap;
use crate::script::Names;
use crate::script::expression::{self, Expr};
use crate::script::program::StatementKind;
use crate::script::program::blocks::NEVER;
use crate::script::syntax::{Cursor, SyntaxError, is_word};

/// The most iterations of a counted `repeat`, multiplied by those of the repeats around it.
const TIMES_MAX: u64 = 1_000_000;

/// Without a pause, a loop whose body never waits would stop the virtual clock.
const INTERVAL_MIN: Duration = Duration::from_ms(1);

impl Parser<'_> {
    pub(super) fn repeat(&self, cursor: &mut Cursor<'_>) -> Result<StatementKind, SyntaxError> {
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
        let Some(times) = cursor.run(is_word).parse().ok().filter(|times| (1..=TIMES_MAX).contains(times)) else {
            return Err(cursor.error_at(place, format!("expected a count from 1 to {TIMES_MAX}, or `until`")));
        };
        let outer = self.open.iter().filter_map(|head| match self.program.steps.get(*head as usize)?.what {
            StatementKind::Repeat { times, .. } => Some(times),
            _ => None,
        });
        let total = outer.fold(times, u64::saturating_mul);
        if total > TIMES_MAX {
            let message = format!("these nested repeats make {total} iterations, but the limit is {TIMES_MAX}");
            return Err(cursor.error_at(place, message));
        }
        let every = interval(cursor)?;
        expect(cursor, ":")?;
        Ok(StatementKind::Repeat { times, every, end: 0 })
    }

    /// A condition followed by the `:` that opens a block.
    pub(super) fn block_condition(&self, cursor: &mut Cursor<'_>) -> Result<Expr, SyntaxError> {
        let has_colon = cursor.strip_suffix(':');
        let condition = self.condition(cursor, false)?;
        if has_colon { Ok(condition) } else { Err(cursor.error("expected `:`")) }
    }

    /// A condition that extends to the end of the line.
    pub(super) fn condition(&self, cursor: &mut Cursor<'_>, queries_cluster: bool) -> Result<Expr, SyntaxError> {
        let own = self.program.kept.iter().map(|(name, asks)| (name.as_str(), *asks));
        let kept = own.chain(self.names.kept.iter().copied()).collect();
        let names = Names { asks: queries_cluster, kept, ..self.names.clone() };
        expression::program_condition_in(
            cursor,
            &names,
            self.is_for_each_record(),
            self.kind == ClientKind::ShareConsumer,
        )
    }

    /// Checks that `catch:` follows every `try:` block and nothing else, and that `else` follows a conditional block.
    pub(super) fn check_block_order(&self) -> Result<(), SyntaxError> {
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
                    "this `try:` block needs a `catch:` after it, with the same indentation"
                }
                StatementKind::Catch { .. } if !matches!(block_before(index), Some(StatementKind::Try { .. })) => {
                    "`catch:` must follow a `try:` block with the same indentation"
                }
                StatementKind::Else { .. } if !block_before(index).is_some_and(is_conditional) => {
                    "`else` must follow an `if` or `else if` block with the same indentation"
                }
                _ => continue,
            };
            return Err(SyntaxError { line: step.line + 1, column: 1, message: message.to_string() });
        }
        Ok(())
    }

    pub(super) fn use_producer(&self, cursor: &mut Cursor<'_>, place: usize) -> Result<StatementKind, SyntaxError> {
        self.require_consumer(cursor, place, "use")?;
        if !self.program.steps.is_empty() {
            return Err(cursor.error_at(place, "`use` must be the first statement"));
        }
        Ok(StatementKind::Use { client: self.names.client(cursor)?.to_string() })
    }

    /// Whether any block around the current line matches.
    pub(super) fn is_inside(&self, matches: impl Fn(&StatementKind) -> bool) -> bool {
        self.open.iter().filter_map(|head| self.program.steps.get(*head as usize)).any(|step| matches(&step.what))
    }
}

fn interval(cursor: &mut Cursor<'_>) -> Result<Duration, SyntaxError> {
    if cursor.take_word("every") { span(cursor) } else { Ok(Duration::ZERO) }
}

/// What follows `restart`: `(group.id=b) after 2 s`, both optional.
pub(super) fn restart(cursor: &mut Cursor<'_>) -> Result<StatementKind, SyntaxError> {
    let place = cursor.place();
    let config = if cursor.clone().take("(") { client_config(cursor)? } else { BTreeMap::new() };
    if config.contains_key("bootstrap.servers") {
        return Err(cursor.error_at(place, "`bootstrap.servers` is set by the run mode"));
    }
    let after = if cursor.take_word("after") { span(cursor)? } else { Duration::ZERO };
    Ok(StatementKind::Restart { config, after })
}

/// `(acks=1, client.id="a b")`.
pub(super) fn client_config(cursor: &mut Cursor<'_>) -> Result<BTreeMap<String, Option<String>>, SyntaxError> {
    expect(cursor, "(")?;
    let mut config = BTreeMap::new();
    while !cursor.take(")") {
        if !config.is_empty() && !cursor.take(",") {
            return Err(cursor.error("expected `,` or `)`"));
        }
        let place = cursor.place();
        let (key, value) = admin::change(cursor)?;
        if config.insert(key, value).is_some() {
            return Err(cursor.error_at(place, "this key is given twice"));
        }
    }
    Ok(config)
}
