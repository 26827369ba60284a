//! Keyframes: clones of the simulation, from which an event log replays to a position.
//!
//! A [`Lab`] is the whole simulation, and its *ordinal* is the number of events that it has had. The *position* is the
//! point of the run that the reader looks at. An *action* is something that the reader does between two events.

use std::cell::RefCell;
use std::collections::VecDeque;

use crate::lab::simulation::Lab;
use crate::simulator::sim::Replayable;

/// Events between two temporary keyframes.
const TEMPORARY_EVERY: u64 = 256;
const TEMPORARY_MAX: usize = 8;
/// No temporary keyframe is kept if the programs' state is larger, because the copies would take too much memory.
const TEMPORARY_PROGRAM_BYTES_MAX: usize = 2 << 20;

/// The simulation at one point, and how many of the reader's actions it has taken.
#[derive(Clone)]
pub(super) struct ReplayState {
    pub lab: Lab,
    pub actions: usize,
}

impl ReplayState {
    pub(crate) fn ordinal(&self) -> u64 {
        self.lab.next_ordinal()
    }
}

/// Each keyframe is the state right after an event. In runs that are slow to replay, a few temporary keyframes are also
/// kept close behind the current position.
#[derive(Clone)]
pub(super) struct Keyframes {
    /// The permanent keyframes, oldest first. There is at least one.
    permanent: VecDeque<ReplayState>,
    /// The temporary keyframes, with the most recently added first. A read-only replay adds to them, hence the cell.
    temporary: RefCell<VecDeque<ReplayState>>,
}

impl Keyframes {
    pub(crate) fn new(lab: Lab) -> Keyframes {
        Keyframes { permanent: VecDeque::from([ReplayState { lab, actions: 0 }]), temporary: RefCell::default() }
    }

    pub(crate) fn first(&self) -> &ReplayState {
        &self.permanent[0]
    }

    pub(crate) fn last_ordinal(&self) -> u64 {
        self.permanent.back().map_or(0, ReplayState::ordinal)
    }

    pub(crate) fn push(&mut self, state: ReplayState) {
        self.permanent.push_back(state);
    }

    /// Keeps a temporary copy of `lab` if one is due. `actions` is how many actions it has taken.
    pub(crate) fn add_temporary_if_due(&self, lab: &Lab, actions: usize) {
        let is_due = lab.next_ordinal().is_multiple_of(TEMPORARY_EVERY);
        if is_due && lab.programs().clone_bytes() <= TEMPORARY_PROGRAM_BYTES_MAX {
            let mut temporary = self.temporary.borrow_mut();
            temporary.truncate(TEMPORARY_MAX - 1);
            temporary.push_front(ReplayState { lab: lab.clone(), actions });
        }
    }

    /// The state from which to replay: the latest one that has at most `ordinal` events and `actions` actions. The
    /// candidates are the keyframes and the caller's `current` state.
    pub(crate) fn nearest(&self, ordinal: u64, actions: usize, current: Option<ReplayState>) -> ReplayState {
        let is_before = |state: &ReplayState| state.ordinal() <= ordinal && state.actions <= actions;
        let index = self
            .permanent
            .partition_point(|keyframe| keyframe.ordinal() <= ordinal);
        let temporary = self.temporary.borrow();
        let candidates = temporary.iter().filter(|state| is_before(state));
        let stored = candidates.fold(&self.permanent[index.saturating_sub(1)], |nearest, state| {
            if state.ordinal() > nearest.ordinal() { state } else { nearest }
        });

        current
            .filter(|state| is_before(state) && state.ordinal() >= stored.ordinal())
            .unwrap_or_else(|| stored.clone())
    }

    /// Keeps the keyframes whose number of events passes the test.
    pub(crate) fn retain(&mut self, is_kept: impl Fn(u64) -> bool) {
        self.permanent.retain(|state| is_kept(state.ordinal()));
        self.temporary.get_mut().retain(|state| is_kept(state.ordinal()));
    }
}
