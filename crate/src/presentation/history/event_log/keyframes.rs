//! Keyframes: clones of the whole simulation (a [`Lab`]), taken as it runs. To show an earlier point of the run, the
//! event log replays from the nearest keyframe instead of from the start.

use std::cell::RefCell;
use std::collections::VecDeque;

use crate::lab::simulation::Lab;
use crate::simulator::sim::Replayable;

/// Events between two temporary keyframes.
const TEMPORARY_EVERY: u64 = 256;
const TEMPORARY_MAX: usize = 8;
/// No temporary keyframe is kept if the programs' state is larger, because the copies would take too much memory.
const TEMPORARY_PROGRAM_BYTES_MAX: usize = 2 << 20;

/// The simulation at one point, and how many of the reader's actions, such as killing a broker, were applied to it.
#[derive(Clone)]
pub(super) struct ReplayState {
    pub lab: Lab,
    pub action_count: usize,
}

impl ReplayState {
    pub(crate) fn event_count(&self) -> u64 {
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
        Keyframes { permanent: VecDeque::from([ReplayState { lab, action_count: 0 }]), temporary: RefCell::default() }
    }

    pub(crate) fn first(&self) -> &ReplayState {
        &self.permanent[0]
    }

    pub(crate) fn last_event_count(&self) -> u64 {
        self.permanent.back().map_or(0, ReplayState::event_count)
    }

    pub(crate) fn push(&mut self, state: ReplayState) {
        self.permanent.push_back(state);
    }

    /// Keeps a temporary copy of `lab` if one is due.
    pub(crate) fn add_temporary_if_due(&self, lab: &Lab, action_count: usize) {
        let is_due = lab.next_ordinal().is_multiple_of(TEMPORARY_EVERY);
        if is_due && lab.programs().clone_bytes() <= TEMPORARY_PROGRAM_BYTES_MAX {
            let mut temporary = self.temporary.borrow_mut();
            temporary.truncate(TEMPORARY_MAX - 1);
            temporary.push_front(ReplayState { lab: lab.clone(), action_count });
        }
    }

    /// The state from which to replay: the latest one that has at most so many events and actions. The candidates
    /// are the keyframes and `previous`, the result of the caller's previous replay.
    pub(crate) fn nearest(&self, event_count: u64, action_count: usize, previous: Option<ReplayState>) -> ReplayState {
        let is_usable = |state: &ReplayState| state.event_count() <= event_count && state.action_count <= action_count;
        let usable_count = self
            .permanent
            .partition_point(|keyframe| keyframe.event_count() <= event_count);
        let mut nearest = &self.permanent[usable_count.saturating_sub(1)];

        let temporary = self.temporary.borrow();
        for keyframe in temporary.iter() {
            if is_usable(keyframe) && keyframe.event_count() > nearest.event_count() {
                nearest = keyframe;
            }
        }

        previous
            .filter(|state| is_usable(state) && state.event_count() >= nearest.event_count())
            .unwrap_or_else(|| nearest.clone())
    }

    /// Keeps the keyframes whose number of events passes the test. At least one permanent keyframe must pass.
    pub(crate) fn retain(&mut self, is_kept: impl Fn(u64) -> bool) {
        self.permanent.retain(|state| is_kept(state.event_count()));
        self.temporary.get_mut().retain(|state| is_kept(state.event_count()));
    }
}
