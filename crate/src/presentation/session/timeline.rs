//! A run's time range, steps, lanes and outages. They grow while the run is computed.
//!
//! A lane is one process of the run: a client, a broker or a controller. An outage is a time in which one is not
//! serving.

use serde::Serialize;

use super::{Session, SessionError};
use crate::basics::message::Message;
use crate::lab::simulation::Lab;
use crate::presentation::history::run::Run;
use crate::presentation::history::story::Lane;
use crate::presentation::view::narration::StepView;
use crate::simulator::experiment::{Role, Text};

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct TimelineInfo {
    /// The earliest instant that a seek can reach. It is 0 until a live run discards its oldest events.
    pub rewind_from_us: i64,
    /// The last computed event, or how far a live run has been computed.
    pub end_us: i64,
    /// The narration steps reached so far.
    pub steps: Vec<StepView>,
    /// The index of the right choice for the narration's question, once it is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub answer: Option<usize>,
    /// Mistakes in the narration, such as a step that is never reached or a false `check`.
    pub problems: Vec<Message>,
    pub lanes: Vec<LaneInfo>,
    pub outages: Vec<OutageInfo>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct LaneInfo {
    /// A client's name or a node id.
    pub name: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub label: Option<Text>,
    pub kind: LaneKind,
    pub drawn: bool,
    /// Whether the lane stands for the real clients with one `client.id`.
    pub real: bool,
    /// Whether the lane runs the console's tools.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub is_terminal: bool,
    /// When the process was added to the cluster, or 0 if it is part of the experiment.
    pub added_us: i64,
    /// The times of the lane's first and last activity: with background traffic, and without.
    pub spans: [Option<(i64, i64)>; 2],
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum LaneKind {
    Client,
    Broker,
    /// A controller that is not also a broker.
    Controller,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct OutageInfo {
    pub lane: usize,
    /// When the process was paused. It equals `dead_us` if the process was killed at once.
    pub dying_us: i64,
    pub dead_us: i64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub start_us: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub serving_us: Option<i64>,
}

fn lane_kind(lane: &Lane, lab: &Lab) -> LaneKind {
    let mut nodes = lab.experiment().cluster.nodes.iter();
    match nodes.find(|node| lab.servers().get(&node.id) == Some(&lane.process)) {
        Some(node) if node.roles.contains(&Role::Broker) => LaneKind::Broker,
        Some(_) => LaneKind::Controller,
        None => LaneKind::Client,
    }
}

impl Session {
    fn is_lane_drawn(&self, run: &Run, index: usize, lane: &Lane) -> bool {
        // The host is the process that embeds the cluster. Its own clients only set up and inspect the cluster, unless
        // they produce.
        if run.frontier().host_client(lane.process).is_some() {
            return run.story().records.iter().any(|record| record.lane == index);
        }

        let Some(client) = lane.client else { return true };
        let name = run.frontier().programs().declared_name(client);
        run.is_live() || self.variant().presentation.clients.contains(name)
    }

    pub fn timeline(&self) -> Result<TimelineInfo, SessionError> {
        let run = self.run()?;
        let story = run.story();
        let spans = story.spans();
        let lanes = story.lanes.iter().enumerate().map(|(index, lane)| LaneInfo {
            name: lane.name.clone(),
            label: if lane.client.is_some() { self.variant().presentation.label(&lane.name).cloned() } else { None },
            kind: lane_kind(lane, run.frontier()),
            real: run.frontier().frame_observer(lane.process).is_some(),
            is_terminal: run.frontier().terminal_processes().contains(&lane.process),
            added_us: story.lane_added(index),
            drawn: self.is_lane_drawn(run, index, lane),
            spans: spans[index],
        });

        let outages = story
            .outages
            .iter()
            .filter(|outage| outage.serving.is_none_or(|end| end >= run.start()));
        let outages = outages.map(|outage| OutageInfo {
            lane: outage.lane,
            dying_us: outage.dying,
            dead_us: outage.dead,
            start_us: outage.start,
            serving_us: outage.serving,
        });

        Ok(TimelineInfo {
            rewind_from_us: run.start(),
            end_us: run.end(),
            steps: self.replay.steps().to_vec(),
            answer: self.replay.answer(),
            problems: self.replay.problems().to_vec(),
            lanes: lanes.collect(),
            outages: outages.collect(),
        })
    }
}
