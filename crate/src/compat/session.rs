//! Released methods of [`Session`] that the page no longer calls.

use crate::experiment::Lesson;
use crate::history::action::UserAction;
use crate::ordered::BTreeMap;
use crate::session::{Progress, Session, SessionError};
use crate::view::inspect::Inspected;

impl Session {
    /// Creates a session, and simulates nothing yet. `seed` replaces the experiment's own, and a knob that is not named
    /// has its default.
    pub fn new(lesson: Lesson, seed: Option<u64>, knobs: &BTreeMap<String, String>) -> Result<Session, SessionError> {
        Session::create(lesson, seed, knobs).map_err(|localized| localized.error)
    }

    /// Opens a recording. `bytes` are the start of a journal, at least its header.
    pub fn of_recording(bytes: &[u8]) -> Result<Session, SessionError> {
        Session::open_recording(bytes).map_err(|localized| localized.error)
    }

    /// Starts to replay a share link's actions. Those that do not apply are reported in [`Progress::unapplied`].
    pub fn open_link(&mut self, actions: &[String]) -> Result<(), SessionError> {
        self.replay_link(actions).map_err(|localized| localized.error)
    }

    /// Simulates until the run is computed, or `should_pause` returns true.
    pub fn work(&mut self, should_pause: &mut dyn FnMut() -> bool) -> Result<Progress, SessionError> {
        self.simulate(should_pause).map_err(|localized| localized.error)
    }

    /// Takes an action. If it is refused, nothing changes.
    pub fn apply(&mut self, action: UserAction) -> Result<(), SessionError> {
        self.take_action(action).map_err(|localized| localized.error)
    }

    /// Removes the last action at or before the position. False if there is none.
    pub fn undo(&mut self) -> Result<bool, SessionError> {
        self.undo_action().map_err(|localized| localized.error)
    }

    /// A partition's active segment on its leader's disk at the position.
    #[doc(hidden)]
    pub fn segment(&self, partition: usize) -> Result<Inspected, SessionError> {
        self.run()?.segment(partition).ok_or(SessionError::NoBytes)
    }
}
