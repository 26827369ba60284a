//! The block structure of a program's flat step list, and the jump targets that follow from it.

use super::{Program, What};

impl What {
    /// For the first step of a block, the index of its [`What::End`].
    pub(crate) fn block_end(&self) -> Option<usize> {
        match self {
            What::Repeat { end, .. }
            | What::ForEachRecord { end }
            | What::RepeatUntil { end, .. }
            | What::If { end, .. }
            | What::Try { end }
            | What::Catch { end } => Some(*end as usize),
            _ => None,
        }
    }

    pub(super) fn set_block_end(&mut self, index: u32) {
        if let What::Repeat { end, .. }
        | What::ForEachRecord { end }
        | What::RepeatUntil { end, .. }
        | What::If { end, .. }
        | What::Try { end }
        | What::Catch { end } = self
        {
            *end = index;
        }
    }

    pub(crate) fn is_loop(&self) -> bool {
        matches!(self, What::Repeat { .. } | What::ForEachRecord { .. } | What::RepeatUntil { .. })
    }
}

impl Program {
    /// The index and statement of each block that contains `step`, outermost first.
    pub(crate) fn blocks_around(&self, step: usize) -> impl DoubleEndedIterator<Item = (usize, &What)> {
        let before = self.steps.iter().take(step).map(|step| &step.what).enumerate();
        before.filter(move |(_, what)| what.block_end().is_some_and(|end| step <= end))
    }

    /// The first step inside the `catch` that handles an exception from `step`.
    pub(crate) fn catch_body(&self, step: usize) -> Option<usize> {
        let (_, head) = self.blocks_around(step).rfind(|(_, head)| matches!(head, What::Try { .. }))?;
        Some(head.block_end()? + 2)
    }

    /// The next `restart` in the block of `step` or in an enclosing one.
    pub(crate) fn restart_after(&self, step: usize) -> Option<usize> {
        let later = self.steps.iter().enumerate().skip(step);
        let mut restarts =
            later.filter(|(_, later)| matches!(later.what, What::Restart { .. })).map(|(index, _)| index);
        restarts.find(|index| self.blocks_around(*index).all(|(head, _)| head < step))
    }
}
