//! Lists the actions that have been taken in the current run, for the playground's history.
//!
//! Normally they are the reader's actions. In the recording of a cluster that real clients have used, they are those of
//! the *host*, the process that embedded the cluster.

use serde::Serialize;

use super::journal::Journal;
use super::recording::Recording;
use crate::basics::message::Message;
use crate::presentation::history::action::UserAction;
use crate::presentation::history::diagram::us_between;
use crate::presentation::history::run::Run;

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct ActionView {
    /// Microseconds since t = 0.
    pub us: i64,
    pub action: UserAction,
    /// Why the cluster or the client refused the action later.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<Message>,
}

/// The actions that have been taken in a run, read from the reader's journal and the host's recording.
#[derive(Clone, Copy)]
pub(super) struct TakenActions<'a> {
    /// The reader's actions.
    pub journal: &'a Journal,
    /// The recording with the host's actions, if the session replays one.
    pub recording: Option<&'a Recording>,
    /// The run, once it is ready.
    pub run: Option<&'a Run>,
}

struct IndexedAction {
    us: i64,
    action: UserAction,
    /// For a *control*, a direct command such as killing a node: its index among the run's controls. The simulation
    /// reports errors and pending requests by this index.
    control_index: Option<usize>,
}

impl TakenActions<'_> {
    /// The actions, oldest first. The choice of the lesson's variant is not listed.
    pub(super) fn views(self) -> Vec<ActionView> {
        let programs = self.run.map(|run| run.latest_lab().programs());
        let views = self.indexed().map(|IndexedAction { us, action, control_index }| {
            let error = control_index.and_then(|index| programs?.action_error(index));
            ActionView { us, action, error: error.cloned() }
        });
        views.collect()
    }

    /// The control that the simulation refers to by this index.
    pub(super) fn by_simulation_index(self, index: usize) -> Option<UserAction> {
        let found = self.indexed().find(|indexed| indexed.control_index == Some(index))?;
        Some(found.action)
    }

    /// The reader's actions, followed by the host's.
    fn indexed(self) -> impl Iterator<Item = IndexedAction> {
        let entries = self.journal.entries().into_iter();
        let of_reader = entries.map(|entry| (entry.position.us, entry.action));

        // The host's clock starts with the cluster, earlier than t = 0.
        let time_zero = self.run.and_then(|run| run.latest_lab().begun()).unwrap_or_default();
        let host_controls = self.recording.into_iter().flat_map(|recording| &recording.controls);
        let of_host =
            host_controls.map(move |(at, control)| (us_between(time_zero, *at), UserAction::Control(control.clone())));

        let mut control_indices = 0..;
        of_reader.chain(of_host).map(move |(us, action)| {
            let control_index = if matches!(action, UserAction::Control(_)) { control_indices.next() } else { None };
            IndexedAction { us, action, control_index }
        })
    }
}
