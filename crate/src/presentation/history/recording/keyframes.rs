//! Keyframes: clones of the simulation, from which a recording replays to a position.

use std::cell::RefCell;
use std::collections::VecDeque;

use crate::lab::simulation::Lab;
use crate::simulator::sim::Replayable;

/// Events between two temporary keyframes.
const TEMPORARY_EVERY: u64 = 256;
const TEMPORARY_MAX: usize = 8;
/// Larger programs would make temporary keyframes cost more memory than a live run can spare.
const TEMPORARY_PROGRAM_BYTES_MAX: usize = 2 << 20;

/// A lab, and how many actions it has taken.
#[derive(Clone)]
pub(super) struct State {
    pub lab: Lab,
    pub actions: usize,
}

impl State {
    pub(crate) fn ordinal(&self) -> u64 {
        self.lab.next_ordinal()
    }
}

/// Each keyframe is the state right after an event. In runs that are slow to replay, a few temporary keyframes are also
/// kept close behind the current position.
#[derive(Clone)]
pub(super) struct Keyframes {
    /// The permanent keyframes, oldest first. There is at least one.
    permanent: VecDeque<State>,
    /// The temporary keyframes, with the most recently added first. A read-only replay adds to them, hence the cell.
    temporary: RefCell<VecDeque<State>>,
}

impl Keyframes {
    pub(crate) fn new(lab: Lab) -> Keyframes {
        Keyframes { permanent: VecDeque::from([State { lab, actions: 0 }]), temporary: RefCell::default() }
    }

    pub(crate) fn first(&self) -> &State {
        &self.permanent[0]
    }

    pub(crate) fn last_ordinal(&self) -> u64 {
        self.permanent.back().map_or(0, State::ordinal)
    }

    pub(crate) fn push(&mut self, state: State) {
        self.permanent.push_back(state);
    }

    /// Keeps a temporary copy of `lab` if one is due.
    pub(crate) fn add_temporary_if_due(&self, lab: &Lab, actions: usize) {
        let is_due = lab.next_ordinal().is_multiple_of(TEMPORARY_EVERY);
        if is_due && lab.programs().clone_bytes() <= TEMPORARY_PROGRAM_BYTES_MAX {
            let mut temporary = self.temporary.borrow_mut();
            temporary.truncate(TEMPORARY_MAX - 1);
            temporary.push_front(State { lab: lab.clone(), actions });
        }
    }

    /// The state from which to replay: the latest one that has at most `ordinal` events and `actions` actions. The
    /// candidates are the keyframes and the caller's `current` state.
    pub(crate) fn nearest(&self, ordinal: u64, actions: usize, current: Option<State>) -> State {
        let is_before = |state: &State| state.ordinal() <= ordinal && state.actions <= actions;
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
