//! Chooses the changes that get a scene of their own. The first change of each kind does; repeats are merged.

use super::changes::{Change, ChangeKind, Importance, is_fault};
use super::waits::Wait;
use crate::history::kinds::MarkKind;
use crate::sorting::SharedSort;

/// Besides the step's own scene. More do not fit into five seconds.
const CUTS_MAX: usize = 8;

/// Repeats get a scene only while a step has fewer than this.
const CUTS_WITH_REPEATS_MAX: usize = 6;

/// Repeats that follow each other within this time happen together.
const SIMULTANEOUS_US: i64 = 5_000;

/// Ascending.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Priority {
    Repeat,
    RepeatedResult,
    First,
    /// A disruption, a restart, or the state before a fault or a wait.
    Essential,
}

/// The events after which a scene is shown, ascending. The last is `last_event`.
pub(super) fn cuts(changes: &[Change], waits: &[Wait], last_event: u64, with_repeats: bool) -> Vec<u64> {
    let mut seen: Vec<ChangeKind> = Vec::new();
    let mut candidates = Vec::new();
    for (index, change) in changes
        .iter()
        .enumerate()
        .filter(|(_, change)| change.event < last_event)
    {
        let next = changes.get(index + 1);
        let is_repeated = next.is_some_and(|next| next.kind == change.kind);
        let is_first = !is_repeated && !seen.contains(&change.kind);
        seen.extend(is_first.then_some(change.kind));
        let precedes_fault = next.is_some_and(|next| matches!(next.kind, ChangeKind::Mark(kind) if is_fault(kind)));
        let until_next = change.us..next.map_or(i64::MAX, |next| next.us);
        let precedes_wait = waits.iter().any(|wait| until_next.contains(&wait.from_us));
        let priority = match change.importance {
            _ if is_repeated && next.is_some_and(|next| next.us - change.us < SIMULTANEOUS_US) => continue,
            _ if precedes_fault || precedes_wait => Priority::Essential,
            // Messages travel on the scene before them, where their sender must be up.
            _ if change.kind == ChangeKind::Mark(MarkKind::Started) => Priority::Essential,
            Importance::Disruption if is_first || change.kind == ChangeKind::Leadership => Priority::Essential,
            Importance::Progress | Importance::Result if is_first => Priority::First,
            Importance::Result | Importance::Disruption if !is_repeated => Priority::RepeatedResult,
            _ => Priority::Repeat,
        };
        candidates.push((priority, change.event));
    }

    let mut cuts = Vec::new();
    for priority in [Priority::Essential, Priority::First, Priority::RepeatedResult, Priority::Repeat] {
        let limit = match priority {
            Priority::Essential | Priority::First => CUTS_MAX,
            _ if with_repeats => CUTS_WITH_REPEATS_MAX,
            _ => 0,
        };
        let events: Vec<u64> = candidates
            .iter()
            .filter(|(of, _)| *of == priority)
            .map(|(_, event)| *event)
            .collect();
        let count = limit.saturating_sub(cuts.len()).min(events.len());
        // Evenly spaced.
        cuts.extend((0..count).map(|index| events[(2 * index + 1) * events.len() / (2 * count)]));
    }
    cuts.push(last_event);
    cuts.shared_sort();
    cuts
}
