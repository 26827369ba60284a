//! The storyboard of a lesson: for each narration step, the short list of scenes that leads to it from the step before.
//!
//! A step can cover thousands of events, but its animation lasts about five seconds. So [`changes`] finds the events
//! that change the scene, [`selection`] chooses the few that get a scene, and [`messages`] and [`waits`] say what is
//! animated between two scenes. A scene together with the animation that leads to it is a [`Shot`].
//!
//! `history::diagram` defines a *lane* (the column of a process) and a *mark* (an event on a lane). The scene draws a
//! client or a broker as a box, which is called its *card*.
//!
//! The messages of one kind that are animated together, such as all Produce requests, form a *round*. A *wait* is a
//! span in which a timeout runs, such as `linger.ms`, or in which nothing happens.
//!
//! Nothing here reads the run beyond the step's event, so the result does not depend on how far the run is computed.

mod changes;
mod messages;
mod selection;
mod waits;

use std::ops::Range;

use serde::Serialize;

use self::changes::Importance;
use self::messages::{Round, ShotMessage};
use self::selection::Repeats;
use self::waits::{Wait, WaitKind};
use crate::presentation::history::diagram::{ControllerDecision, Diagram, MarkRow};
use crate::presentation::history::run::Run;
use crate::presentation::history::state::node_of;
use crate::presentation::view::narration::StepView;
use crate::presentation::view::scene::{Scene, SceneOptions};
use crate::simulator::experiment::{Presentation, Role};
use crate::simulator::sim::ReplayDiverged;

/// The most columns of a log, and the most *chips*, which are the items in a card's list of records.
const COLUMNS_MAX: usize = 24;
const CHIPS_MAX: usize = 12;

/// The most rounds of messages in one step. A reader cannot follow more in five seconds.
const ROUNDS_MAX: usize = 7;

/// A state of the run, and what is shown on the way there from the previous shot.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct Shot {
    /// The last event that has happened.
    pub event: u64,
    pub us: i64,
    /// A wait that is shown first, on the previous scene.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wait: Option<Wait>,
    /// The messages that have arrived or were lost since the previous shot. Those of one round travel together.
    pub rounds: Vec<Vec<ShotMessage>>,
    pub scene: Scene,
}

/// A shot before its scene is computed.
struct Transition {
    event: u64,
    wait: Option<Wait>,
    rounds: Vec<Round>,
}

/// The events of one step, and what the lesson draws of them.
struct StepEvents<'a> {
    run: &'a Run,
    diagram: &'a Diagram,
    presentation: &'a Presentation,
    /// The topics that are drawn. If there are none, all user topics are.
    topics: &'a [String],
    /// The ordinals of the step's events.
    ordinals: Range<u64>,
}

impl StepEvents<'_> {
    /// The name of the card that shows a lane's process: a client name or a node id.
    ///
    /// A dedicated controller has no card, nor has a client that the lesson does not draw. A producer that a consumer's
    /// program uses is shown on that consumer's card.
    fn card(&self, lane_index: usize) -> Option<&str> {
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

    fn is_client(&self, lane: usize) -> bool {
        self.diagram.lanes.get(lane).is_some_and(|lane| lane.client.is_some())
    }

    fn draws(&self, topic: &str) -> bool {
        if self.topics.is_empty() { !topic.starts_with("__") } else { self.topics.iter().any(|drawn| drawn == topic) }
    }

    /// The marks of these events that the scene can show: their process has a card, and their topic, if any, is drawn.
    fn marks(&self, ordinals: Range<u64>) -> impl DoubleEndedIterator<Item = &MarkRow> {
        let index = |ordinal| self.diagram.marks.partition_point(|mark| mark.event < ordinal);
        let marks = &self.diagram.marks[index(ordinals.start)..index(ordinals.end)];
        marks.iter().filter(|mark| {
            let is_topic_drawn = self
                .diagram
                .partition_of(mark)
                .is_none_or(|shown| self.draws(&shown.topic));
            is_topic_drawn && self.card(mark.lane).is_some()
        })
    }
}

/// The shots that lead to a step. The first is the state at `previous`, or at t = 0, and the last is the state at
/// `step`. The run's position moves to the last.
pub(super) fn shots(
    run: &mut Run,
    presentation: &Presentation,
    previous: Option<&StepView>,
    step: &StepView,
) -> Result<Vec<Shot>, ReplayDiverged> {
    // The waits depend on the leaders and ISRs at the end of the step, so read those first.
    run.seek_event(step.event)?;
    let last_decisions = waits::committed_decisions(run);
    run.seek_event(previous.map_or(0, |previous| previous.event))?;
    // The previous step's last event is shown again as the initial shot. This step's own events follow it.
    let initial_event = run.last_event();

    let topics = if step.topics.is_empty() { &presentation.topics } else { &step.topics };
    let ordinals = initial_event + 1..step.event + 1;
    let events = StepEvents { run, diagram: run.diagram(), presentation, topics, ordinals };
    let mut plan = plan_transitions(&events, &last_decisions, initial_event, step.event);
    plan.insert(0, Transition { event: initial_event, wait: None, rounds: Vec::new() });

    let options =
        SceneOptions { topics: topics.clone(), is_narrowable: true, ..SceneOptions::new(COLUMNS_MAX, CHIPS_MAX) };
    let mut shots: Vec<Shot> = Vec::new();
    for Transition { event, wait, rounds } in plan {
        let rounds = rounds.into_iter().map(|round| round.messages).collect();
        run.seek_event(event)?;
        let shot =
            Shot { event, us: run.position_us(), wait, rounds, scene: run.snapshot().scene(presentation, &options) };
        push_shot(&mut shots, shot);
    }

    place_session_waits(&mut shots);
    Ok(shots)
}

/// Appends a shot. If it would show nothing new, the last shot moves on to its event instead.
fn push_shot(shots: &mut Vec<Shot>, shot: Shot) {
    let shows_wait = match &shot.wait {
        Some(wait) if wait.setting.is_some() => true,
        // A wait without a setting is idle time. It is shown only if the step has nothing but its initial shot.
        Some(_) => shots.len() == 1,
        None => false,
    };
    let has_animation = shows_wait || !shot.rounds.is_empty();

    match shots.last_mut() {
        Some(last) if !has_animation && visible(&last.scene) == visible(&shot.scene) => {
            last.event = shot.event;
            last.us = shot.us;
            last.scene = shot.scene;
        }
        _ => shots.push(shot),
    }
}

/// Divides the events after `initial_event`, up to `last_event`, into transitions with few enough rounds of messages.
/// The run's position must be at `initial_event`.
fn plan_transitions(
    events: &StepEvents<'_>,
    last_decisions: &[ControllerDecision],
    initial_event: u64,
    last_event: u64,
) -> Vec<Transition> {
    let run = events.run;
    let start_us = run.position_us();
    let arrivals = messages::arrivals(events);
    let changes = changes::of(events, &arrivals);
    let waits = waits::of(events, &changes, last_decisions, start_us);

    // A `cut` is an event after which a scene is shown (see `selection`). Each transition covers the events from one
    // cut to the next.
    let plan_with = |repeats| {
        let mut transitions = Vec::new();
        let mut previous_cut = initial_event;
        for cut in selection::cuts(&changes, &waits, last_event, repeats) {
            if cut <= initial_event {
                continue;
            }

            // The transition shows a wait that ends in the time of its events.
            let previous_us = run.event_time_us(previous_cut).max(start_us);
            let span_us = previous_us + 1..=run.event_time_us(cut);
            let wait = waits.iter().find(|wait| span_us.contains(&wait.until_us)).cloned();
            let rounds = messages::rounds(&arrivals, previous_cut + 1..cut + 1);
            transitions.push(Transition { event: cut, wait, rounds });
            previous_cut = cut;
        }
        transitions
    };

    // If there are too many rounds, repeated changes first lose their own scenes. Then single rounds are dropped.
    let mut plan = plan_with(Repeats::Shown);
    if round_count(&plan) > ROUNDS_MAX {
        plan = plan_with(Repeats::Merged);
    }
    while round_count(&plan) > ROUNDS_MAX {
        remove_least_round(&mut plan);
    }
    plan
}

/// Moves each wait for a broker's heartbeat back to the latest shot in which the leaders or ISRs change.
///
/// The wait ends when a broker applies the fencing. A scene shows the fencing as soon as the controller has committed
/// it, which is earlier if no broker is up. The wait would then be animated after its own result.
fn place_session_waits(shots: &mut [Shot]) {
    let leaders = |shot: &Shot| -> Vec<_> {
        let partitions = shot.scene.partitions.iter();
        partitions
            .map(|partition| (partition.leader, partition.isr.clone()))
            .collect()
    };

    for index in 1..shots.len() {
        let awaits_heartbeat = shots[index]
            .wait
            .as_ref()
            .is_some_and(|wait| wait.kind == WaitKind::BrokerHeartbeat);
        if !awaits_heartbeat {
            continue;
        }

        let changes_leaders = |candidate: &usize| leaders(&shots[*candidate]) != leaders(&shots[candidate - 1]);
        if let Some(fencing) = (1..=index).rfind(changes_leaders) {
            shots[fencing].wait = shots[index].wait.take();
        }
    }
}

/// The part of a scene that decides whether it looks different from another. It leaves out what only the Code tab
/// shows, and what changes just because time passes.
fn visible(scene: &Scene) -> Scene {
    let mut scene = Scene { lag_charts: Vec::new(), ..scene.clone() };
    for client in &mut scene.clients {
        client.blocked = false;
        // The cluster view quotes the program only of a consumer that processes records.
        if client.processed.is_none() {
            client.line = None;
        }
        for gauge in &mut client.gauges {
            gauge.ms = None;
        }
    }
    scene
}

fn round_count(plan: &[Transition]) -> usize {
    plan.iter().map(|transition| transition.rounds.len()).sum()
}

/// Removes the round that matters least. A round that repeats an earlier one matters less than any new one, and after
/// that its importance decides. Among equals, the last is removed.
fn remove_least_round(plan: &mut [Transition]) {
    /// How much a round matters. The fields are compared in their order.
    #[derive(PartialEq, Eq, PartialOrd, Ord)]
    struct Rank {
        is_new: bool,
        importance: Importance,
    }

    struct Candidate {
        rank: Rank,
        transition_index: usize,
        round_index: usize,
    }

    let mut earlier: Vec<&Round> = Vec::new();
    let mut least: Option<Candidate> = None;
    for (transition_index, transition) in plan.iter().enumerate() {
        for (round_index, round) in transition.rounds.iter().enumerate() {
            let is_new = !earlier.iter().any(|other| round.repeats(other));
            let rank = Rank { is_new, importance: round.importance };
            if least.as_ref().is_none_or(|least| rank <= least.rank) {
                least = Some(Candidate { rank, transition_index, round_index });
            }
            earlier.push(round);
        }
    }

    if let Some(least) = least {
        plan[least.transition_index].rounds.remove(least.round_index);
    }
}
