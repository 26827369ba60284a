//! Decides which topics and which of the experiment's clients the cluster view draws.
//!
//! A lesson lists them in its [`Presentation`]. A *live* run, which has no fixed end, as in the playground, draws
//! everything unless the user filters it through [`SceneOptions`].

use super::types::SceneOptions;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::run::RunSnapshot;
use crate::presentation::history::status::ProcessStatus;
use crate::simulator::experiment::Presentation;
use crate::simulator::script::ClientKind;

/// A selection of topics by name. The empty list selects all topics.
#[derive(Clone, Copy)]
pub(super) struct TopicFilter<'a>(&'a [String]);

impl<'a> TopicFilter<'a> {
    const ALL: Self = TopicFilter(&[]);

    /// The topics whose partitions are drawn.
    pub(super) fn for_partitions(
        snapshot: &RunSnapshot<'_>,
        presentation: &'a Presentation,
        options: &'a SceneOptions,
    ) -> Self {
        let uses_lesson_topics = options.topics.is_empty() && !snapshot.is_live();
        TopicFilter(if uses_lesson_topics { &presentation.topics } else { &options.topics })
    }

    /// The topics whose records are listed on the clients' cards. If the user of a live run has not filtered the
    /// clients, each card lists all its records.
    pub(super) fn for_cards(
        snapshot: &RunSnapshot<'_>,
        presentation: &'a Presentation,
        options: &'a SceneOptions,
    ) -> Self {
        if snapshot.is_live() && options.client_filter.is_none() {
            return TopicFilter::ALL;
        }
        TopicFilter::for_partitions(snapshot, presentation, options)
    }

    pub(super) fn includes(self, topic: &str) -> bool {
        self.0.is_empty() || self.0.iter().any(|selected| selected == topic)
    }
}

/// The indices of the clients that the lesson lists, followed by those that their Java programs have created. A live
/// run adds every other client. An admin client is included only if it is listed.
pub(super) fn presented_clients(observer: &Observer<'_>, presentation: &Presentation) -> Vec<usize> {
    let clients = &observer.snapshot.lab.experiment().clients;
    let programs = observer.snapshot.lab.programs();
    let index_of = |name: &String| clients.iter().position(|client| client.name == *name);
    let mut indices: Vec<usize> = presentation.clients.iter().filter_map(index_of).collect();

    for (index, client) in clients.iter().enumerate() {
        let is_listed = presentation.clients.contains(&client.name);
        if is_listed || client.kind == ClientKind::Admin {
            continue;
        }

        if observer.snapshot.is_live() || presentation.clients.contains(programs.declared_name(index)) {
            indices.push(index);
        }
    }
    indices
}

/// Whether a client has ended, and its Java program has since created enough others of the same kind. Such a client is
/// hidden, because a program that creates a producer for each record would otherwise fill the view.
pub(super) fn is_replaced(observer: &Observer<'_>, client: usize) -> bool {
    /// In a lesson, one successor is enough. A live run needs more, because a user's program may have run several
    /// clients side by side in threads.
    const LIVE_SUCCESSORS_MIN: usize = 3;

    let clients = &observer.snapshot.lab.experiment().clients;
    let programs = observer.snapshot.lab.programs();

    // The owner is the client that stands for the program itself, and is always drawn.
    let owner = programs.owner_of(client);
    if owner == client || !matches!(observer.client_status(client), ProcessStatus::Closed | ProcessStatus::Crashed) {
        return false;
    }

    let is_successor =
        |later: &usize| programs.owner_of(*later) == owner && clients[*later].kind == clients[client].kind;
    let successor_count = (client + 1..clients.len()).filter(is_successor).count();
    let successors_min = if observer.snapshot.is_live() { LIVE_SUCCESSORS_MIN } else { 1 };
    successor_count >= successors_min
}
