//! A script's control flow: the next statement, and the loops that contain it.
//!
//! A script is a flat list of steps. A block begins with a *head* step, such as `repeat` or `if`, and ends with an
//! `End` step that has the index of its head.

use super::Source;
use crate::node::Duration;
use crate::script::program::{StatementKind, Step};

#[derive(Debug, Clone, Default)]
pub(super) struct Cursor {
    next_step: usize,
    /// The current iteration of each enclosing loop, outermost first.
    iterations: Vec<u64>,
    /// The index in `iterations` of the innermost `for each record`.
    for_each: Option<usize>,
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
    pub fn location(&self) -> Location {
        Location { step: self.next_step.saturating_sub(1), iteration: self.iteration().unwrap_or(0) }
    }

    pub fn statement<'a>(&self, source: &'a Source) -> Option<&'a StatementKind> {
        Some(&source.steps.get(self.next_step.checked_sub(1)?)?.what)
    }

    /// The iteration of the innermost loop.
    pub fn iteration(&self) -> Option<u64> {
        self.iterations.last().copied()
    }

    /// The index of the current record of `for each record`.
    pub fn record_index(&self) -> Option<usize> {
        usize::try_from(*self.iterations.get(self.for_each?)?).ok()
    }

    /// The index of the first step of the outermost `repeat forever` that the cursor is in.
    pub fn endless_head(&self) -> Option<usize> {
        self.endless_loop.map(|endless| endless.head)
    }

    /// Makes the next step the current one. `None` at the end of the script.
    pub fn advance<'a>(&mut self, source: &'a Source) -> Option<&'a Step> {
        let step = source.steps.get(self.next_step)?;
        self.next_step += 1;
        Some(step)
    }

    pub fn repeat_statement(&mut self) {
        self.next_step = self.location().step;
    }

    /// Moves the cursor back to the last step, if an edit has made the script too short for its position.
    pub fn keep_within(&mut self, source: &Source) {
        self.next_step = self.next_step.min(source.steps.len().saturating_sub(1));
    }

    /// Continues at `target`, leaving the loops that do not contain it.
    pub fn jump(&mut self, source: &Source, target: usize) {
        let depth = source
            .blocks_around(target)
            .filter(|(_, head)| head.is_loop())
            .count();
        self.iterations.truncate(depth);
        self.for_each = self.for_each.filter(|level| *level < depth);
        self.endless_loop = self.endless_loop.filter(|endless| endless.level < depth);
        self.next_step = target;
    }

    /// Runs the head of a block: enters the block or skips it. `holds` is the value of the head's condition, if it has
    /// one. `record_count` is the number of records that a `for each record` would visit.
    pub fn enter_block(&mut self, head: &StatementKind, holds: Option<bool>, record_count: usize) {
        let enters = match head {
            StatementKind::ForEachRecord { .. } => record_count > 0,
            StatementKind::RepeatUntil { .. } => holds == Some(false),
            // Only an exception enters it.
            StatementKind::Catch { .. } => false,
            _ => holds.unwrap_or(true),
        };

        if !enters {
            self.next_step = head.block_end().map_or(self.next_step, |end| end + 1);
        } else if head.is_loop() {
            if matches!(head, StatementKind::ForEachRecord { .. }) {
                self.for_each = Some(self.iterations.len());
            }
            if head.is_endless() && self.endless_loop.is_none() {
                self.endless_loop = Some(EndlessLoop { head: self.location().step, level: self.iterations.len() });
            }
            self.iterations.push(0);
        }
    }

    /// Runs the end of a block: starts the next iteration or leaves the block. `is_done` is whether the condition of a
    /// `repeat until` holds. Returns the pause before the next statement.
    pub fn end_block(&mut self, source: &Source, head: usize, is_done: bool, record_count: usize) -> Duration {
        let opener = source.steps.get(head).map(|step| &step.what);
        // After one branch of an `if` has run, the remaining branches are skipped.
        if let Some(StatementKind::If { .. } | StatementKind::Else { .. }) = opener {
            self.next_step = source.statement_end(head) + 1;
        }

        let Some(iteration) = self.iterations.last_mut() else { return Duration::ZERO };
        let (repeats, pause) = match opener {
            Some(StatementKind::Repeat { times, every, .. }) => (*iteration + 1 < *times, *every),
            Some(StatementKind::RepeatUntil { every, .. }) => (!is_done, *every),
            Some(StatementKind::ForEachRecord { .. }) => (*iteration + 1 < record_count as u64, Duration::ZERO),
            _ => return Duration::ZERO,
        };

        if !repeats {
            // Jumping to the step after the loop drops the loop's state.
            self.jump(source, self.next_step);
            return Duration::ZERO;
        }

        *iteration += 1;
        self.next_step = head + 1;
        pause
    }
}
