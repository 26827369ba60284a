//! The programs that had not finished when a run stopped.

use super::Programs;
use super::running::State;

/// A program that is still running.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Unfinished {
    pub client: String,
    /// From 0.
    pub line: u32,
}

impl Programs {
    pub(crate) fn unfinished(&self) -> Vec<Unfinished> {
        let clients = self.experiment.clients.iter().zip(&self.clients);
        clients
            .filter(|(_, running)| !matches!(running.state, State::Ended) && running.endless_loop.is_none())
            .filter_map(|(client, running)| Some(Unfinished { client: client.name.clone(), line: running.line? }))
            .collect()
    }
}
