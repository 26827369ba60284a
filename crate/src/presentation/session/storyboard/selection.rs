//! Chooses the changes of a narration step that get a scene of their own. A *change* is an event that alters the scene,
//! such as an append. A chosen event is called a *cut*, and the animation shows the state after it.
//!
//! A step has room for only a few cuts. So each change gets a [`Priority`], and the cuts are filled from the highest
//! priority down.
//!
//! Consecutive changes of one kind, such as five appends, form a *series*. Its last change represents it, because that
//! scene shows the result of all five. The first series of a kind ranks above the later ones, which are *repeats*. In
//! `append, append, poll, append`, the second append and the poll rank above the other two.

use super::changes::{Change, ChangeKind, Importance, is_fault};
use super::waits::Wait;
use crate::basics::sorting::SharedSort;
use crate::simulator::script::MarkKind;

/// The most scenes of a step, besides its own last one. More do not fit into five seconds.
const CUTS_MAX: usize = 8;

/// The two lowest priorities get a scene only while the step has fewer cuts than this.
const CUTS_WITH_REPEATS_MAX: usize = 6;

/// A change gets no scene if the next one has the same kind and follows within this time.
const SIMULTANEOUS_US: i64 = 5_000;

/// Whether the changes of the two lowest priorities, which are mostly repeats, can get scenes of their own.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Repeats {
    Shown,
    /// Their effects appear in the next scene that is shown.
    Merged,
}

/// How much a change deserves a scene, from least to most.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Priority {
    /// Any other change: one in the middle of a series, repeated progress, or one of the lowest importance.
    Repeat,
    /// A result or a disruption that ends a later series of its kind.
    RepeatedResult,
    /// Progress or a result that ends the first series of its kind.
    First,
    /// A disruption that ends the first series of its kind, any change of a leader or an ISR, or a change for which
    /// [`is_starting_scene`] holds.
    Essential,
}

/// A change that may get a scene.
struct Candidate {
    event: u64,
    priority: Priority,
}

/// The events after which a scene is shown, in ascending order. The last is `last_event`.
pub(super) fn cuts(changes: &[Change], waits: &[Wait], last_event: u64, repeats: Repeats) -> Vec<u64> {
    let candidates = candidates(changes, waits, last_event);
    let mut cuts = Vec::new();
    for priority in [Priority::Essential, Priority::First, Priority::RepeatedResult, Priority::Repeat] {
        let limit = match priority {
            Priority::Essential | Priority::First => CUTS_MAX,
            Priority::RepeatedResult | Priority::Repeat => match repeats {
                Repeats::Shown => CUTS_WITH_REPEATS_MAX,
                Repeats::Merged => 0,
            },
        };
        let matching = candidates.iter().filter(|candidate| candidate.priority == priority);
        let events: Vec<u64> = matching.map(|candidate| candidate.event).collect();

        // If not all of them fit, divide them into `count` equal parts, and take the middle of each. With room for 2 of
        // 10, that gives the indices 2 and 7.
        let count = limit.saturating_sub(cuts.len()).min(events.len());
        cuts.extend((0..count).map(|part| events[(2 * part + 1) * events.len() / (2 * count)]));
    }

    cuts.push(last_event);
    cuts.shared_sort();
    cuts
}

/// The changes before `last_event`, with their priorities.
fn candidates(changes: &[Change], waits: &[Wait], last_event: u64) -> Vec<Candidate> {
    let mut represented_kinds: Vec<ChangeKind> = Vec::new();
    let mut candidates = Vec::new();
    for (index, change) in changes.iter().enumerate() {
        if change.event >= last_event {
            continue;
        }

        // A change in the middle of a series is a candidate only if the next does not follow at once.
        let next = changes.get(index + 1);
        let is_series_continued = next.is_some_and(|next| next.kind == change.kind);
        if is_series_continued && next.is_some_and(|next| next.us - change.us < SIMULTANEOUS_US) {
            continue;
        }

        // The first of its kind is the change that ends the kind's first series.
        let is_first = !is_series_continued && !represented_kinds.contains(&change.kind);
        if is_first {
            represented_kinds.push(change.kind);
        }

        let priority = if is_starting_scene(change, next, waits) {
            Priority::Essential
        } else {
            match change.importance {
                Importance::Disruption if is_first || change.kind == ChangeKind::Leadership => Priority::Essential,
                Importance::Progress | Importance::Result if is_first => Priority::First,
                Importance::Result | Importance::Disruption if !is_series_continued => Priority::RepeatedResult,
                _ => Priority::Repeat,
            }
        };
        candidates.push(Candidate { event: change.event, priority });
    }
    candidates
}

/// Whether the change needs a scene because the next animation starts from it. That is so in three cases:
///
/// - The next change is a fault, so the reader must see the state before it.
/// - A wait, such as a running timeout, begins before the next change. It is drawn on this scene.
/// - The change starts a process, which must be drawn as running before it sends messages.
fn is_starting_scene(change: &Change, next: Option<&Change>, waits: &[Wait]) -> bool {
    let precedes_fault = next.is_some_and(|next| matches!(next.kind, ChangeKind::Mark(kind) if is_fault(kind)));
    let until_next = change.us..next.map_or(i64::MAX, |next| next.us);
    let precedes_wait = waits.iter().any(|wait| until_next.contains(&wait.from_us));
    let is_start = change.kind == ChangeKind::Mark(MarkKind::Started);
    precedes_fault || precedes_wait || is_start
}
