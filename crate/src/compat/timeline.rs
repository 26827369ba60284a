//! The released [`Timeline`]: seeking and branching in a replayable simulation. Every user action starts a new branch.
//!
//! An event's *ordinal* is the number of events before it. A *keyframe* is a clone of the state. A branch's *frontier*
//! is its state after the last event that has been computed. The *position* is the point that the user looks at.
//!
//! A branch begins at its *fork*, and stores only the events from there on. Earlier events are those of its ancestors.
//! For example, an action after 100 events of branch 0 creates branch 1. On branch 1, event 99 is then stored by branch
//! 0, which is called its *owner*, and event 100 by branch 1.
//!
//! A seek restores the nearest keyframe at or before the target and replays from there. The replay is checked against
//! the state hashes of the first execution.

use crate::node::{EventId, Instant};
use crate::ordered::BTreeMap;
use crate::sim::{Event, Events, NoTrace, ReplayDiverged, Replayable, Store};

/// The default number of events between keyframes.
pub const KEYFRAME_EVERY: u64 = 256;

/// The number of events between state hashes.
const CHECK_EVERY: u64 = 32;

/// A point on a branch, after `ordinal` events and at time `at`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Position {
    pub branch: u32,
    pub ordinal: u64,
    pub at: Instant,
}

/// A user action, taken at time `at` after `ordinal` events.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Taken<A> {
    pub at: Instant,
    pub ordinal: u64,
    pub action: A,
}

/// What determines a run. The actions are in chronological order.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Journal<A> {
    pub seed: u64,
    pub experiment: String,
    pub actions: Vec<Taken<A>>,
}

/// Where a branch leaves its parent.
#[derive(Debug, Clone)]
struct Fork<A> {
    parent: u32,
    /// The action that created the branch.
    taken: Taken<A>,
}

#[derive(Debug, Clone)]
struct Branch<T: Replayable> {
    /// The root branch has no fork.
    fork: Option<Fork<T::Action>>,
    /// Clones of the state, sorted by ordinal. The first is at the fork.
    keyframes: Vec<T>,
    /// State hashes by ordinal.
    checks: BTreeMap<u64, u64>,
    store: Store,
    /// The state after the last computed event.
    frontier: T,
    ended: bool,
}

impl<T: Replayable> Branch<T> {
    fn new(fork: Option<Fork<T::Action>>, start: &T, store: Store) -> Branch<T> {
        let keyframes = vec![start.clone()];
        let frontier = start.clone();
        Branch { fork, keyframes, checks: BTreeMap::new(), store, frontier, ended: false }
    }
}

#[derive(Debug, Clone)]
pub struct Timeline<T: Replayable> {
    seed: u64,
    experiment: String,
    keyframe_every: u64,
    branches: Vec<Branch<T>>,
    position: Position,
    state: T,
    /// The branch that `state` was computed on. This is an ancestor if the position precedes the fork.
    state_of: u32,
}

impl<T: Replayable> Timeline<T> {
    /// Creates a timeline at `start`. `history` holds the earlier (warm-up) events, from ordinal 0.
    pub fn new(seed: u64, experiment: &str, start: T, history: Store) -> Timeline<T> {
        let position = Position { branch: 0, ordinal: start.next_ordinal(), at: start.now() };
        let experiment = experiment.to_owned();
        let branches = vec![Branch::new(None, &start, history)];
        Timeline { seed, experiment, keyframe_every: KEYFRAME_EVERY, branches, position, state: start, state_of: 0 }
    }

    pub fn set_keyframe_every(&mut self, events: u64) {
        self.keyframe_every = events.max(1);
    }

    pub fn position(&self) -> Position {
        self.position
    }

    /// The state at the position.
    pub fn state(&self) -> &T {
        &self.state
    }

    /// The state after the last computed event of the current branch.
    pub fn frontier(&self) -> &T {
        &self.branches[self.position.branch as usize].frontier
    }

    pub fn frontier_of(&self, branch: u32) -> Option<&T> {
        Some(&self.branches.get(branch as usize)?.frontier)
    }

    /// The action that created a branch; `None` for the root branch.
    pub fn taken(&self, branch: u32) -> Option<&Taken<T::Action>> {
        self.forks(branch).next().map(|fork| &fork.taken)
    }

    pub fn branch_count(&self) -> u32 {
        self.branches.len() as u32
    }

    /// The parent of a branch, and the ordinal of the fork.
    pub fn parent(&self, branch: u32) -> Option<EventId> {
        self.forks(branch)
            .next()
            .map(|fork| EventId { branch: fork.parent, ordinal: fork.taken.ordinal })
    }

    /// Every action that led to this branch.
    pub fn journal(&self, branch: u32) -> Journal<T::Action> {
        let mut actions: Vec<_> = self.forks(branch).map(|fork| fork.taken.clone()).collect();
        actions.reverse();
        Journal { seed: self.seed, experiment: self.experiment.clone(), actions }
    }

    /// The event with this ordinal on a branch, or on an ancestor if it precedes the fork.
    pub fn event_at(&self, branch: u32, ordinal: u64) -> Option<&Event> {
        self.branches
            .get(self.owner(branch, ordinal) as usize)?
            .store
            .at(ordinal)
    }

    /// The events of a branch after its fork.
    pub fn events(&self, branch: u32) -> &[Event] {
        self.branches
            .get(branch as usize)
            .map_or(&[], |branch| branch.store.events())
    }

    /// All computed events of a branch, including those inherited from its ancestors.
    pub fn lineage(&self, branch: u32) -> Vec<&Event> {
        (0..self.computed(branch))
            .filter_map(|ordinal| self.event_at(branch, ordinal))
            .collect()
    }

    /// The number of computed events of a branch, including inherited ones.
    pub fn computed(&self, branch: u32) -> u64 {
        self.branches
            .get(branch as usize)
            .map_or(0, |branch| branch.store.ordinals().end)
    }

    /// Computes up to `events` more events of the current branch without moving. Returns false if the branch has ended.
    pub fn compute(&mut self, events: u64) -> bool {
        (0..events).all(|_| self.extend())
    }

    /// Computes the current branch up to and including everything at `instant`.
    pub fn compute_until(&mut self, instant: Instant) {
        while self.frontier().now() <= instant && self.extend() {}
    }

    /// Moves to just after the last event at or before `instant`.
    pub fn seek(&mut self, instant: Instant) -> Result<Position, ReplayDiverged> {
        self.compute_until(instant);

        // If the branch forked after `instant`, the target lies on an ancestor, and no later than the fork from it.
        let oldest_later_fork = self
            .forks(self.position.branch)
            .take_while(|fork| fork.taken.at > instant)
            .last();
        let (branch, ordinal_max) = match oldest_later_fork {
            Some(fork) => (fork.parent, fork.taken.ordinal),
            None => (self.position.branch, u64::MAX),
        };
        let ordinal = self.branches[branch as usize].store.first_after(instant);
        self.go_to(ordinal.min(ordinal_max))?;

        // The position keeps the requested time, even if that lies between two events.
        self.position.at = self.position.at.max(instant);
        Ok(self.position)
    }

    /// Moves to just after the first `ordinal` events, or to the end if there are fewer.
    pub fn seek_ordinal(&mut self, ordinal: u64) -> Result<Position, ReplayDiverged> {
        while self.computed(self.position.branch) < ordinal && self.extend() {}
        self.go_to(ordinal.min(self.computed(self.position.branch)))
    }

    /// Switches to another branch at the current time.
    pub fn switch(&mut self, branch: u32) -> Result<Position, ReplayDiverged> {
        if branch < self.branch_count() {
            self.position.branch = branch;
        }
        self.seek(self.position.at)
    }

    /// Moves to just after the next event that matches `wanted`, if there is one among the next `limit`.
    pub fn next(&mut self, limit: u64, wanted: impl Fn(&Event) -> bool) -> Result<Option<Position>, ReplayDiverged> {
        let Position { branch, ordinal: from, .. } = self.position;
        for ordinal in from..from.saturating_add(limit) {
            if self.computed(branch) <= ordinal && !self.extend() {
                break;
            }
            if self.event_at(branch, ordinal).is_some_and(&wanted) {
                return self.go_to(ordinal + 1).map(Some);
            }
        }
        Ok(None)
    }

    /// Moves to just after the previous event that matches `wanted`, if any. The event right before the position is
    /// skipped, because the position is already just after it.
    pub fn previous(&mut self, wanted: impl Fn(&Event) -> bool) -> Result<Option<Position>, ReplayDiverged> {
        let first_ordinal = self.branches[0].keyframes[0].next_ordinal();
        let earlier = first_ordinal..self.position.ordinal.saturating_sub(1);
        let found = earlier
            .rev()
            .find(|ordinal| self.event_at(self.position.branch, *ordinal).is_some_and(&wanted));
        found.map(|ordinal| self.go_to(ordinal + 1)).transpose()
    }

    /// Takes an action at the position, on a new branch, and switches to it.
    pub fn act(&mut self, action: T::Action) -> Position {
        let Position { branch: current, ordinal, at } = self.position;
        let branch = self.branch_count();
        self.state.set_branch(branch);
        self.state.act(at, &action);

        let fork = Fork { parent: self.owner(current, ordinal), taken: Taken { at, ordinal, action } };
        self.branches
            .push(Branch::new(Some(fork), &self.state, Store::starting_at(ordinal)));
        self.state_of = branch;
        self.position.branch = branch;
        self.position
    }

    /// The forks that led to a branch, newest first. Their ordinals never increase.
    fn forks(&self, branch: u32) -> impl Iterator<Item = &Fork<T::Action>> {
        let fork_of = move |branch: u32| self.branches.get(branch as usize)?.fork.as_ref();
        std::iter::successors(fork_of(branch), move |fork| fork_of(fork.parent))
    }

    /// The branch that stores this ordinal: `branch` itself or an ancestor.
    fn owner(&self, branch: u32, ordinal: u64) -> u32 {
        self.forks(branch)
            .take_while(|fork| ordinal < fork.taken.ordinal)
            .last()
            .map_or(branch, |fork| fork.parent)
    }

    /// Computes one more event of the current branch. Returns false if the branch has ended.
    fn extend(&mut self) -> bool {
        let branch = &mut self.branches[self.position.branch as usize];
        if branch.ended || !branch.frontier.step(&mut branch.store) {
            branch.ended = true;
            return false;
        }

        let ordinal = branch.frontier.next_ordinal();
        if ordinal.is_multiple_of(CHECK_EVERY) {
            branch.checks.insert(ordinal, branch.frontier.state_hash());
        }

        let last_keyframe = branch.keyframes.last();
        if last_keyframe.is_none_or(|last| ordinal - last.next_ordinal() >= self.keyframe_every) {
            branch.keyframes.push(branch.frontier.clone());
        }
        true
    }

    /// Moves to a position of the current branch that has already been computed.
    fn go_to(&mut self, ordinal: u64) -> Result<Position, ReplayDiverged> {
        let owner = self.owner(self.position.branch, ordinal);
        let Branch { keyframes, checks, .. } = &self.branches[owner as usize];
        // Start from the last keyframe at or before the target.
        let usable_keyframes = keyframes.partition_point(|state| state.next_ordinal() <= ordinal);
        let keyframe = &keyframes[usable_keyframes.saturating_sub(1)];

        // If the current state lies between the keyframe and the target, replaying from it is cheaper.
        let is_on_the_way =
            self.state_of == owner && (keyframe.next_ordinal()..=ordinal).contains(&self.state.next_ordinal());
        if !is_on_the_way {
            self.state = keyframe.clone();
            self.state_of = owner;
        }

        while self.state.next_ordinal() < ordinal && self.state.step(&mut NoTrace) {
            let replayed = self.state.next_ordinal();
            if replayed.is_multiple_of(CHECK_EVERY) && checks.get(&replayed) != Some(&self.state.state_hash()) {
                return Err(ReplayDiverged { branch: owner, ordinal: replayed });
            }
        }

        self.position.ordinal = self.state.next_ordinal();
        self.position.at = self.state.now();
        Ok(self.position)
    }
}

impl<T: Replayable> Events for Timeline<T> {
    fn get(&self, id: EventId) -> Option<&Event> {
        self.branches.get(id.branch as usize)?.store.get(id)
    }
}
