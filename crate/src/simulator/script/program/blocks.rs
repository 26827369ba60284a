//! The block structure of a program's flat step list, and the jump targets that follow from it.
//!
//! A block is stored as a head step, the steps of its body, and an `End` step. The head and the `End` hold each other's
//! index. An `else` or a `catch` is a block of its own, right after the `End` of the block before it.

use super::{ConsumerCall, PollGoal, Program, StatementKind};
use crate::simulator::script::expression::{Expr, Value};

/// The condition of `repeat forever`, which is stored as a `repeat until`. It is a number, so it is never true, and
/// differs from any condition that a script can have.
pub(super) const NEVER: Expr = Expr::Value(Value::Int(0));

impl StatementKind {
    /// For the first step of a block, the index of its [`StatementKind::End`].
    pub(crate) fn block_end(&self) -> Option<usize> {
        match self {
            StatementKind::Repeat { end, .. }
            | StatementKind::ForEachRecord { end }
            | StatementKind::RepeatUntil { end, .. }
            | StatementKind::If { end, .. }
            | StatementKind::Else { end, .. }
            | StatementKind::Try { end }
            | StatementKind::Catch { end } => Some(*end as usize),
            _ => None,
        }
    }

    pub(super) fn set_block_end(&mut self, index: u32) {
        if let StatementKind::Repeat { end, .. }
        | StatementKind::ForEachRecord { end }
        | StatementKind::RepeatUntil { end, .. }
        | StatementKind::If { end, .. }
        | StatementKind::Else { end, .. }
        | StatementKind::Try { end }
        | StatementKind::Catch { end } = self
        {
            *end = index;
        }
    }

    /// The condition that the statement tests or waits for.
    pub(crate) fn condition(&self) -> Option<&Expr> {
        match self {
            StatementKind::If { condition, .. }
            | StatementKind::RepeatUntil { condition, .. }
            | StatementKind::WaitUntil(condition)
            | StatementKind::Consumer(ConsumerCall::PollUntil(PollGoal::Condition(condition))) => Some(condition),
            StatementKind::Else { condition, .. } | StatementKind::Query { until: condition, .. } => condition.as_ref(),
            _ => None,
        }
    }

    /// Whether the statement is `repeat forever`.
    pub(crate) fn is_endless(&self) -> bool {
        matches!(self, StatementKind::RepeatUntil { condition, .. } if *condition == NEVER)
    }

    pub(crate) fn is_loop(&self) -> bool {
        matches!(
            self,
            StatementKind::Repeat { .. } | StatementKind::ForEachRecord { .. } | StatementKind::RepeatUntil { .. }
        )
    }
}

impl Program {
    /// The topics that the program sends to or reads, in order of first use.
    pub(crate) fn topics(&self) -> Vec<String> {
        let mut topics = Vec::new();
        let used = self.steps.iter().flat_map(|step| match &step.what {
            StatementKind::Send(send) => std::slice::from_ref(&send.topic),
            StatementKind::Assign { topic, .. } | StatementKind::Drain { topic } => std::slice::from_ref(topic),
            StatementKind::Consumer(ConsumerCall::Subscribe(topics)) => topics.as_slice(),
            _ => &[],
        });
        for topic in used {
            if !topics.contains(topic) {
                topics.push(topic.clone());
            }
        }
        topics
    }

    /// The index and statement of each block that contains `step`, outermost first.
    pub(crate) fn blocks_around(&self, step: usize) -> impl DoubleEndedIterator<Item = (usize, &StatementKind)> {
        let before = self.steps.iter().take(step).map(|step| &step.what).enumerate();
        before.filter(move |(_, what)| what.block_end().is_some_and(|end| step <= end))
    }

    /// The last step of the statement at `step`. An `if` includes its `else` blocks, and a `try` its `catch`.
    pub(crate) fn statement_end(&self, step: usize) -> usize {
        let what = |index: usize| self.steps.get(index).map(|step| &step.what);
        let mut end = what(step).and_then(StatementKind::block_end).unwrap_or(step);
        while let Some(StatementKind::Else { end: next, .. } | StatementKind::Catch { end: next }) = what(end + 1) {
            end = *next as usize;
        }
        end
    }

    /// The first step inside the `catch` that handles an exception from `step`.
    pub(crate) fn catch_body(&self, step: usize) -> Option<usize> {
        let (_, head) = self
            .blocks_around(step)
            .rfind(|(_, head)| matches!(head, StatementKind::Try { .. }))?;
        // The `End` of the `try` is followed by the `Catch`, and then by its body.
        Some(head.block_end()? + 2)
    }

    /// The next `restart` in the block of `step` or in an enclosing one. A `restart` inside a block that begins later
    /// does not count.
    pub(crate) fn restart_after(&self, step: usize) -> Option<usize> {
        for (index, candidate) in self.steps.iter().enumerate().skip(step) {
            let is_restart = matches!(candidate.what, StatementKind::Restart { .. });
            if is_restart && self.blocks_around(index).all(|(head, _)| head < step) {
                return Some(index);
            }
        }
        None
    }
}
