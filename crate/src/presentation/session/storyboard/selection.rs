//! Chooses the few changes of a narration step, such as appends, after which the animation shows the cluster. Each such
//! picture is a *shot*. Every change gets a [`Priority`], from its importance and its place among similar changes. The
//! shots are filled from the highest priority down.
//!
//! Consecutive changes of one kind form a *streak*. Its last change ranks highest, because its shot shows the result of
//! them all. A kind's first streak ranks above its later ones, which show nothing new. So in `append, append, poll,
//! append`, the second append and the poll rank above the first and the last append.

use super::changes::{Change, ChangeKind, Importance, is_fault};
use super::waits::Wait;
use crate::basics::sorting::SharedSort;
use crate::simulator::script::MarkKind;

/// How much a change deserves a shot, from least to most. [`priority`] has the rules.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Priority {
    Low,
    RepeatedResult,
    FirstOfKind,
    Essential,
}

/// The most shots of a step, besides the one at its end. More do not fit into five seconds.
const SHOTS_MAX: usize = 8;

/// The priorities `Low` and `RepeatedResult` get a shot only while the step has fewer shots than this.
const SHOTS_WITH_REPEATS_MAX: usize = 6;

/// A change gets no shot if the next one has the same kind and follows within this time.
const SIMULTANEOUS_US: i64 = 5_000;

/// Whether the priorities `Low` and `RepeatedResult` can get shots of their own.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Repeats {
    Shown,
    /// Their effects appear in the next shot.
    Merged,
}

/// Where a change is among the streaks of its kind.
#[derive(Clone, Copy)]
enum StreakPlace {
    BeforeEnd,
    EndOfFirst,
    EndOfLater,
}

/// A change that may get a shot.
struct Candidate {
    event: u64,
    priority: Priority,
}

/// The events that get a shot, in ascending order. The last is `last_event`, with which the step ends.
pub(super) fn shot_events(changes: &[Change], waits: &[Wait], last_event: u64, repeats: Repeats) -> Vec<u64> {
    let candidates = candidates(changes, waits, last_event);
    let repeats_limit = match repeats {
        Repeats::Shown => SHOTS_WITH_REPEATS_MAX,
        Repeats::Merged => 0,
    };

    let mut chosen = Vec::new();
    for priority in [Priority::Essential, Priority::FirstOfKind, Priority::RepeatedResult, Priority::Low] {
        let limit = if priority >= Priority::FirstOfKind { SHOTS_MAX } else { repeats_limit };
        let matching = candidates.iter().filter(|candidate| candidate.priority == priority);
        let events: Vec<u64> = matching.map(|candidate| candidate.event).collect();
        let room = limit.saturating_sub(chosen.len());
        chosen.extend(evenly_spaced(&events, room));
    }

    chosen.push(last_event);
    chosen.shared_sort();
    chosen
}

/// At most `count_max` of the events. If not all fit, they are divided into equal parts, and the middle of each part is
/// taken. With room for 2 of 10, that gives the indices 2 and 7.
fn evenly_spaced(events: &[u64], count_max: usize) -> impl Iterator<Item = u64> {
    let count = count_max.min(events.len());
    (0..count).map(move |part| events[(2 * part + 1) * events.len() / (2 * count)])
}

/// The changes before `last_event`, with their priorities.
fn candidates(changes: &[Change], waits: &[Wait], last_event: u64) -> Vec<Candidate> {
    let mut kinds_with_streak: Vec<ChangeKind> = Vec::new();
    let mut candidates = Vec::new();
    for (index, change) in changes.iter().enumerate() {
        if change.event >= last_event {
            continue;
        }

        let next = changes.get(index + 1);
        let place = match next.filter(|next| next.kind == change.kind) {
            Some(same_kind) if same_kind.us - change.us < SIMULTANEOUS_US => continue,
            Some(_) => StreakPlace::BeforeEnd,
            None if kinds_with_streak.contains(&change.kind) => StreakPlace::EndOfLater,
            None => {
                kinds_with_streak.push(change.kind);
                StreakPlace::EndOfFirst
            }
        };

        let priority =
            if starts_next_animation(change, next, waits) { Priority::Essential } else { priority(change, place) };
        candidates.push(Candidate { event: change.event, priority });
    }
    candidates
}

/// Ranks a change by its place and its importance. For example, an append is `Progress`, a send's acknowledgement is a
/// `Completion`, and a crash or an error is a `Disruption`.
fn priority(change: &Change, place: StreakPlace) -> Priority {
    match (change.importance, place) {
        // Every new leader or ISR is essential, even within a streak.
        (Importance::Disruption, _) if change.kind == ChangeKind::Leadership => Priority::Essential,
        (Importance::Disruption, StreakPlace::EndOfFirst) => Priority::Essential,
        (Importance::Progress | Importance::Completion, StreakPlace::EndOfFirst) => Priority::FirstOfKind,
        // A result or a failure is worth showing again, but mere progress is not.
        (Importance::Completion | Importance::Disruption, StreakPlace::EndOfLater) => Priority::RepeatedResult,
        _ => Priority::Low,
    }
}

/// Whether the change needs a shot because the next animation starts from it. That is so in three cases:
///
/// - The next change is a fault, so the reader must see the state before it.
/// - A wait, such as a running timeout, begins before the next change. It is drawn on this shot.
/// - The change starts a process, which must be drawn as running before it sends messages.
fn starts_next_animation(change: &Change, next: Option<&Change>, waits: &[Wait]) -> bool {
    let precedes_fault = next.is_some_and(|next| matches!(next.kind, ChangeKind::Mark(kind) if is_fault(kind)));
    let until_next = change.us..next.map_or(i64::MAX, |next| next.us);
    let precedes_wait = waits.iter().any(|wait| until_next.contains(&wait.from_us));
    let starts_process = change.kind == ChangeKind::Mark(MarkKind::Started);
    precedes_fault || precedes_wait || starts_process
}
