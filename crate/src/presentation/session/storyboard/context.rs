//! The events of one narration step, and which of them the lesson draws. Every part of the storyboard reads this.
//!
//! The events come from the run's sequence diagram, in which each process has a *lane*, and a *mark* is a notable event
//! on a lane, such as an append. The lesson's picture of the cluster draws some of those processes, each as a *card*.

use std::ops::Range;

use crate::presentation::history::diagram::{ControllerDecision, Diagram, MarkRow};
use crate::presentation::history::run::Run;
use crate::presentation::history::state::node_of;
use crate::simulator::experiment::{Presentation, Role};

pub(super) struct StepContext<'a> {
    /// The run, rewound to the start of the step.
    pub run: &'a Run,
    pub diagram: &'a Diagram,
    pub presentation: &'a Presentation,
    /// The topics that are drawn. If there are none, all user topics are.
    pub topics: &'a [String],
    /// The ordinals of the step's events, which are their numbers in the run.
    pub ordinals: Range<u64>,
    pub start_us: i64,
    /// Each partition's leader and ISR at the end of the step.
    pub final_leadership: Vec<ControllerDecision>,
}

impl StepContext<'_> {
    /// The last event before the step, with whose state the animation begins.
    pub(super) fn initial_event(&self) -> u64 {
        self.ordinals.start.saturating_sub(1)
    }

    pub(super) fn last_event(&self) -> u64 {
        self.ordinals.end.saturating_sub(1)
    }

    /// The name of the card that shows a lane's process: a client name or a node id.
    ///
    /// A dedicated controller has no card, nor has a client that the lesson does not draw. A producer that a consumer's
    /// program uses is shown on that consumer's card.
    pub(super) fn card_name(&self, lane_index: usize) -> Option<&str> {
        let lab = self.run.latest_lab();
        let lane = self.diagram.lanes.get(lane_index)?;
        let Some(client) = lane.client else {
            let id = node_of(lab, lane.process)?;
            let node = lab.experiment().cluster.nodes.iter().find(|node| node.id == id)?;
            return node.roles.contains(&Role::Broker).then_some(&lane.name);
        };

        let owner = &lab.experiment().clients.get(lab.programs().owner_of(client))?.name;
        [&lane.name, owner]
            .into_iter()
            .find(|name| self.presentation.clients.contains(name))
            .map(String::as_str)
    }

    pub(super) fn is_client(&self, lane: usize) -> bool {
        self.diagram.lanes.get(lane).is_some_and(|lane| lane.client.is_some())
    }

    pub(super) fn draws(&self, topic: &str) -> bool {
        if self.topics.is_empty() { !topic.starts_with("__") } else { self.topics.iter().any(|drawn| drawn == topic) }
    }

    /// The marks of these events that can be shown: their process has a card, and their topic, if any, is drawn.
    pub(super) fn marks(&self, ordinals: Range<u64>) -> impl DoubleEndedIterator<Item = &MarkRow> {
        let index = |ordinal| self.diagram.marks.partition_point(|mark| mark.event < ordinal);
        let marks = &self.diagram.marks[index(ordinals.start)..index(ordinals.end)];
        marks.iter().filter(|mark| {
            let is_topic_drawn = self
                .diagram
                .partition_of(mark)
                .is_none_or(|shown| self.draws(&shown.topic));
            is_topic_drawn && self.card_name(mark.lane).is_some()
        })
    }
}
