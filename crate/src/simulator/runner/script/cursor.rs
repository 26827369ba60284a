//! A script's control flow: the next statement, and the loops that contain it.
//!
//! A script is a flat list of steps. A block begins with a *head* step, such as `repeat` or `if`, and ends with an
//! `End` step that has the index of its head.

use super::Source;
use crate::simulator::script::program::{StatementKind, Step};

#[derive(Debug, Clone, Default)]
pub(super) struct Cursor {
    next_step: usize,
    /// The current iteration of each enclosing loop, outermost first.
    iterations: Vec<u64>,
    /// The index in `iterations` of the innermost `for each record`.
    for_each_level: Option<usize>,
    /// The outermost `repeat forever` that the cursor is in.
    endless_loop: Option<EndlessLoop>,
}

#[derive(Debug, Clone, Copy)]
struct EndlessLoop {
    /// Index of its first step.
    head: usize,
    /// Index into [`Cursor::iterations`].
    level: usize,
}

/// One execution of a statement.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Location {
    pub step: usize,
    /// The iteration of the innermost loop.
    pub iteration: u64,
}

impl Cursor {
    /// The statement that is being executed, which is the one before `next_step`.
    pub(crate) fn location(&self) -> Location {
        Location { step: self.next_step.saturating_sub(1), iteration: self.iteration().unwrap_or(0) }
    }

    pub(crate) fn statement<'a>(&self, source: &'a Source) -> Option<&'a StatementKind> {
        Some(&source.steps.get(self.next_step.checked_sub(1)?)?.what)
    }

    /// The iteration of the innermost loop.
    pub(crate) fn iteration(&self) -> Option<u64> {
        self.iterations.last().copied()
    }

    /// The index of the current record of `for each record`.
    pub(crate) fn record_index(&self) -> Option<usize> {
        usize::try_from(*self.iterations.get(self.for_each_level?)?).ok()
    }

    /// The index of the first step of the outermost `repeat forever` that the cursor is in.
    pub(crate) fn endless_head(&self) -> Option<usize> {
        self.endless_loop.map(|endless| endless.head)
    }

    /// Makes the next step the current one. `None` at the end of the script.
    pub(crate) fn advance<'a>(&mut self, source: &'a Source) -> Option<&'a Step> {
        let step = source.steps.get(self.next_step)?;
        self.next_step += 1;
        Some(step)
    }

    pub(crate) fn repeat_statement(&mut self) {
        self.next_step = self.location().step;
    }

    /// Moves the cursor back to the last step, if an edit has made the script too short for its position.
    pub(crate) fn keep_within(&mut self, source: &Source) {
        self.next_step = self.next_step.min(source.steps.len().saturating_sub(1));
    }

    /// Continues at `target`, leaving the loops that do not contain it.
    pub(crate) fn jump(&mut self, source: &Source, target: usize) {
        self.leave_loops_outside(source, target);
        self.next_step = target;
    }

    /// Drops the state of the loops that do not contain `step`.
    fn leave_loops_outside(&mut self, source: &Source, step: usize) {
        let depth = source.blocks_around(step).filter(|(_, head)| head.is_loop()).count();
        self.iterations.truncate(depth);
        self.for_each_level = self.for_each_level.filter(|level| *level < depth);
        self.endless_loop = self.endless_loop.filter(|endless| endless.level < depth);
    }

    /// Enters the block whose head is the current statement. A loop begins its first iteration.
    pub(crate) fn enter_block(&mut self, head: &StatementKind) {
        if !head.is_loop() {
            return;
        }

        let level = self.iterations.len();
        if matches!(head, StatementKind::ForEachRecord { .. }) {
            self.for_each_level = Some(level);
        }
        if head.is_endless() && self.endless_loop.is_none() {
            self.endless_loop = Some(EndlessLoop { head: self.location().step, level });
        }
        self.iterations.push(0);
    }

    /// Continues after the block whose head is the current statement.
    pub(crate) fn skip_block(&mut self, head: &StatementKind) {
        if let Some(end) = head.block_end() {
            self.next_step = end + 1;
        }
    }

    /// Skips the remaining `else` blocks of an `if` statement. `head` is the first step of the branch that has just
    /// ended.
    pub(crate) fn skip_other_branches(&mut self, source: &Source, head: usize) {
        self.next_step = source.statement_end(head) + 1;
    }

    /// Starts the next iteration of the innermost loop, whose head has this index.
    pub(crate) fn repeat_loop(&mut self, head: usize) {
        if let Some(iteration) = self.iterations.last_mut() {
            *iteration += 1;
        }
        self.next_step = head + 1;
    }

    /// Leaves the loop whose `End` is the current statement.
    pub(crate) fn leave_loop(&mut self, source: &Source) {
        self.leave_loops_outside(source, self.next_step);
    }
}
