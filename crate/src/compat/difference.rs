//! Where two branches first differ: the first mark that one has and the other lacks, or has at another time.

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
        let mut here = foreground_marks(new);
        let there = foreground_marks(old);
        here.retain(|mark| mark.event != action_event);
        let same = |a: &Mark, b: &Mark| (a.lane, a.kind, content(new, a)) == (b.lane, b.kind, content(old, b));
        let common = here
            .iter()
            .zip(&there)
            .take_while(|(a, b)| a.at == b.at && same(a, b))
            .count();
        let a = here.get(common);
        let b = there.get(common);
        match (a, b) {
            (Some(mark), other) if other.is_none_or(|other| mark.at < other.at) => {
                let other = there.iter().skip(common).find(|other| same(mark, other));
                Some(Difference { mark: *mark, here: true, other_at: other.map(|other| other.at) })
            }
            (_, Some(mark)) => {
                let other = here.iter().skip(common).find(|other| same(other, mark));
                Some(Difference { mark: *mark, here: false, other_at: other.map(|other| other.at) })
            }
            _ => None,
        }
    }
}

/// String ids are local to a story, so the text replaces its id.
fn content<'a>(story: &'a Story, mark: &Mark) -> (i64, i64, Option<&'a str>) {
    match story.text_of(mark) {
        None => (mark.a, mark.b, None),
        text if mark.kind == MarkKind::Configured => (-1, -1, text),
        text => (mark.a, -1, text),
    }
}
