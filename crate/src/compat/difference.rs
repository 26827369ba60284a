//! Where two branches first differ: the first mark that one has and the other lacks, or has at another time.

use crate::view::{Mark, Story};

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
            let marks = story.marks.iter().filter(|mark| mark.event >= from && mark.at >= 0 && !mark.background);
            marks.copied().collect()
        };
        let (mut here, there) = (foreground_marks(new), foreground_marks(old));
        here.retain(|mark| mark.event != action_event);
        // String ids are local to a story, so the texts are compared.
        let same = |a: &Mark, b: &Mark| {
            (a.lane, a.kind, a.quantities(), new.text_of(a)) == (b.lane, b.kind, b.quantities(), old.text_of(b))
        };
        let common = here.iter().zip(&there).take_while(|(a, b)| a.at == b.at && same(a, b)).count();
        let (a, b) = (here.get(common), there.get(common));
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
