//! A run's time range, steps, lanes and outages. They grow while the run is computed.
//!
//! A lane is the column of one process in the sequence diagram (see `history::diagram`). An outage is a time in which
//! that process is not serving.

use serde::Serialize;

use super::replay::Replay;
use crate::basics::message::Message;
use crate::lab::simulation::Lab;
use crate::presentation::history::diagram::{Lane, LaneActivity};
use crate::presentation::history::run::Run;
use crate::presentation::view::narration::StepView;
use crate::simulator::experiment::{Presentation, Role, Text};

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct TimelineInfo {
    /// The earliest instant that a seek can reach. It is 0 until a live run discards its oldest events.
    pub rewind_from_us: i64,
    /// The time of the last computed event. For a live run, which has no fixed end, it is the time up to which the run
    /// has been computed.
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
pub struct LaneInfo {
    /// A client's name or a node id.
    pub name: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub label: Option<Text>,
    pub kind: LaneKind,
    /// Whether the sequence view shows the lane.
    pub drawn: bool,
    /// Whether the lane stands for real clients, outside the simulator, that share one `client.id`.
    pub real: bool,
    /// Whether the lane runs the console's tools.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub is_terminal: bool,
    /// When the process was added to the cluster, or 0 if it is part of the experiment.
    pub added_us: i64,
    /// The times of the lane's first and last activity. The first element includes routine traffic, such as heartbeats,
    /// and the second does not.
    pub spans: [Option<(i64, i64)>; 2],
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum LaneKind {
    Client,
    Broker,
    /// A controller that is not also a broker.
    Controller,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct OutageInfo {
    pub lane: usize,
    /// When the process stopped responding. It equals `down_us` if the process was killed at once.
    pub unresponsive_us: i64,
    /// When the process went down. For a pause, it is the end of the pause so far.
    pub down_us: i64,
    /// When the process was restarted or resumed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub start_us: Option<i64>,
    /// When the process served again.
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

fn is_lane_drawn(run: &Run, presentation: &Presentation, index: usize, lane: &Lane) -> bool {
    // The host is the process that embeds the cluster. Its own clients only set up and inspect the cluster, unless
    // they produce.
    if run.latest_lab().host_client(lane.process).is_some() {
        return run.diagram().records.iter().any(|record| record.lane == index);
    }

    let Some(client) = lane.client else { return true };
    let name = run.latest_lab().programs().declared_name(client);
    run.is_live() || presentation.clients.contains(name)
}

impl LaneInfo {
    /// Describes the lane with this index in the run's diagram.
    fn new(run: &Run, presentation: &Presentation, index: usize, activity: LaneActivity) -> LaneInfo {
        let lab = run.latest_lab();
        let lane = &run.diagram().lanes[index];
        // Real clients enter the simulation through a gateway, which is the only kind of process with a frame observer.
        let has_real_clients = lab.frame_observer(lane.process).is_some();
        LaneInfo {
            name: lane.name.clone(),
            label: if lane.client.is_some() { presentation.label(&lane.name).cloned() } else { None },
            kind: lane_kind(lane, lab),
            real: has_real_clients,
            is_terminal: lab.terminal_processes().contains(&lane.process),
            added_us: lane.added_us,
            drawn: is_lane_drawn(run, presentation, index, lane),
            spans: [activity.all, activity.foreground],
        }
    }
}

impl TimelineInfo {
    /// `replay` is the replay that computes `run`. It supplies the narration.
    pub(super) fn new(run: &Run, replay: &Replay, presentation: &Presentation) -> TimelineInfo {
        let diagram = run.diagram();
        let activities = diagram.lane_activities().into_iter().enumerate();
        let lanes = activities.map(|(index, activity)| LaneInfo::new(run, presentation, index, activity));

        let outages = diagram
            .outages
            .iter()
            .filter(|outage| outage.serving_us.is_none_or(|end| end >= run.start_us()));
        let outages = outages.map(|outage| OutageInfo {
            lane: outage.lane,
            unresponsive_us: outage.unresponsive_us,
            down_us: outage.down_us,
            start_us: outage.restarted_us,
            serving_us: outage.serving_us,
        });

        TimelineInfo {
            rewind_from_us: run.start_us(),
            end_us: run.end_us(),
            steps: replay.steps().to_vec(),
            answer: replay.answer(),
            problems: replay.problems().to_vec(),
            lanes: lanes.collect(),
            outages: outages.collect(),
        }
    }
}
