//! Finds where the timelines of two branches first differ: at the first mark that one has and the other lacks, or has
//! at another time.

use crate::history::kinds::MarkKind;
use crate::history::story::{Mark, Story};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Difference {
    pub mark: Mark,
    /// Whether the mark is on the new branch rather than its parent.
    pub here: bool,
    /// When the other branch has the same mark, if it does.
    pub other_at: Option<i64>,
}

impl Difference {
    /// Compares the marks from event `from` on. It ignores those of `action_event`, the action that began the branch.
    pub(super) fn first(new: &Story, old: &Story, from: u64, action_event: u64) -> Option<Difference> {
        let foreground_marks = |story: &Story| -> Vec<Mark> {
            let marks = story
                .marks
                .iter()
                .filter(|mark| mark.event >= from && mark.at >= 0 && !mark.background);
            marks.copied().collect()
        };

        let mut new_marks = foreground_marks(new);
        new_marks.retain(|mark| mark.event != action_event);
        let old_marks = foreground_marks(old);

        let is_same = |new_mark: &Mark, old_mark: &Mark| {
            new_mark.lane == old_mark.lane
                && new_mark.kind == old_mark.kind
                && content(new, new_mark) == content(old, old_mark)
        };
        let common = new_marks
            .iter()
            .zip(&old_marks)
            .take_while(|(new_mark, old_mark)| new_mark.at == old_mark.at && is_same(new_mark, old_mark))
            .count();
        let new_rest = &new_marks[common..];
        let old_rest = &old_marks[common..];

        // The difference is the earlier of the two next marks, and on a tie the parent's.
        if let Some(mark) = new_rest.first()
            && old_rest.first().is_none_or(|other| mark.at < other.at)
        {
            let other = old_rest.iter().find(|other| is_same(mark, other));
            return Some(Difference { mark: *mark, here: true, other_at: other.map(|other| other.at) });
        }

        let mark = old_rest.first()?;
        let other = new_rest.iter().find(|other| is_same(other, mark));
        Some(Difference { mark: *mark, here: false, other_at: other.map(|other| other.at) })
    }
}

/// A mark's two numbers and its text, for comparison. A number that is the id of a string is replaced by −1, because
/// such ids differ between stories.
fn content<'a>(story: &'a Story, mark: &Mark) -> (i64, i64, Option<&'a str>) {
    match story.text_of(mark) {
        None => (mark.a, mark.b, None),
        text if mark.kind == MarkKind::Configured => (-1, -1, text),
        text => (mark.a, -1, text),
    }
}
