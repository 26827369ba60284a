//! The storyboard of a lesson: for each step, the short list of scenes that leads to it from the step before.
//!
//! Nothing here reads the run beyond the step's event, so the result does not depend on how far the run is computed.

mod changes;
mod messages;
mod selection;
mod waits;

use std::ops::Range;

use serde::Serialize;

use self::messages::{Round, ShotMessage};
use self::waits::{Wait, WaitKind};
use crate::experiment::{Presentation, Role};
use crate::history::run::Run;
use crate::history::state::node_of;
use crate::history::story::{MarkRow, Story};
use crate::sim::ReplayDiverged;
use crate::view::narration::StepView;
use crate::view::scene::{Scene, SceneOptions};

/// The widest logs and lists that a shot can be drawn with.
const COLUMNS_MAX: usize = 24;
const CHIPS_MAX: usize = 12;

/// In one step. More cannot be followed in five seconds.
const ROUNDS_MAX: usize = 7;

/// A state of the run, and what is shown on the way there from the previous shot.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct Shot {
    /// The last event that has happened.
    pub event: u64,
    pub us: i64,
    /// Shown first, on the previous scene.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wait: Option<Wait>,
    /// What has arrived or was lost since the previous shot. Those of one round travel together.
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
    story: &'a Story,
    presentation: &'a Presentation,
    /// If empty, all are drawn.
    topics: &'a [String],
    ordinals: Range<u64>,
}

impl StepEvents<'_> {
    /// The client name or node id of the card that stands for a lane. A dedicated controller usually has none, and a
    /// producer that a consumer's program uses has that consumer's.
    fn card(&self, lane: usize) -> Option<&str> {
        let lab = self.run.frontier();
        let lane = self.story.lanes.get(lane)?;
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
        self.story.lanes.get(lane).is_some_and(|lane| lane.client.is_some())
    }

    fn draws(&self, topic: &str) -> bool {
        if self.topics.is_empty() { !topic.starts_with("__") } else { self.topics.iter().any(|drawn| drawn == topic) }
    }

    /// The marks of these events that are about a card, and not about a topic that is not drawn.
    fn marks(&self, ordinals: Range<u64>) -> impl DoubleEndedIterator<Item = &MarkRow> {
        let index = |ordinal| self.story.mark_rows.partition_point(|mark| mark.event < ordinal);
        self.story.mark_rows[index(ordinals.start)..index(ordinals.end)]
            .iter()
            .filter(|mark| {
                self.story
                    .partition_of(mark)
                    .is_none_or(|shown| self.draws(&shown.topic))
                    && self.card(mark.lane).is_some()
            })
    }
}

/// The first shot is the state at `previous`, or at t = 0, and the last is the state at `step`. The run's position moves
/// to the last.
pub(super) fn shots(
    run: &mut Run,
    presentation: &Presentation,
    previous: Option<&StepView>,
    step: &StepView,
) -> Result<Vec<Shot>, ReplayDiverged> {
    run.seek_event(step.event)?;
    let last_decisions = waits::committed_decisions(run);
    run.seek_event(previous.map_or(0, |previous| previous.event))?;
    let first = run.last_event();
    let first_us = run.at();
    let topics = if step.topics.is_empty() { &presentation.topics } else { &step.topics };
    let events = StepEvents { run, story: run.story(), presentation, topics, ordinals: first + 1..step.event + 1 };
    let arrivals = messages::arrivals(&events);
    let changes = changes::of(&events, &arrivals);
    let waits = waits::of(&events, &changes, &last_decisions, first_us);
    let transitions = |with_repeats| {
        let cuts = selection::cuts(&changes, &waits, step.event, with_repeats).into_iter();
        let mut from = first;
        let transition = |event: u64| {
            let span_us = run.at_event(from).max(first_us) + 1..=run.at_event(event);
            let wait = waits.iter().find(|wait| span_us.contains(&wait.until_us)).cloned();
            let rounds = messages::rounds(&arrivals, std::mem::replace(&mut from, event) + 1..event + 1);
            Transition { event, wait, rounds }
        };
        cuts.filter(|event| *event > first)
            .map(transition)
            .collect::<Vec<_>>()
    };
    let mut plan = transitions(true);
    if round_count(&plan) > ROUNDS_MAX {
        plan = transitions(false);
    }
    while round_count(&plan) > ROUNDS_MAX {
        remove_least_round(&mut plan);
    }
    plan.insert(0, Transition { event: first, wait: None, rounds: Vec::new() });

    let options =
        SceneOptions { topics: topics.clone(), is_narrowable: true, ..SceneOptions::new(COLUMNS_MAX, CHIPS_MAX) };
    let mut shots: Vec<Shot> = Vec::new();
    for Transition { event, wait, rounds } in plan {
        let rounds = rounds.into_iter().map(|round| round.messages).collect();
        run.seek_event(event)?;
        let shot = Shot { event, us: run.at(), wait, rounds, scene: run.snapshot().scene(presentation, &options) };
        // Time that passes without a result is shown only if nothing else happens in the step.
        let is_wait_shown = |wait: &Wait| wait.setting.is_some() || shots.len() == 1;
        let has_transition = shot.wait.as_ref().is_some_and(is_wait_shown) || !shot.rounds.is_empty();
        match shots.last_mut() {
            Some(last) if !has_transition && visible(&last.scene) == visible(&shot.scene) => {
                last.event = shot.event;
                last.us = shot.us;
                last.scene = shot.scene;
            }
            _ => shots.push(shot),
        }
    }
    place_session_waits(&mut shots);
    Ok(shots)
}

/// A scene shows a fencing once it is committed, even if no broker is up to apply it. Moves the wait before that scene.
fn place_session_waits(shots: &mut [Shot]) {
    let leaders = |shot: &Shot| {
        shot.scene
            .partitions
            .iter()
            .map(|of| (of.leader, of.isr.clone()))
            .collect::<Vec<_>>()
    };
    for index in 1..shots.len() {
        if shots[index]
            .wait
            .as_ref()
            .is_some_and(|wait| wait.kind == WaitKind::BrokerHeartbeat)
            && let Some(shown) = (1..=index).rfind(|at| leaders(&shots[*at]) != leaders(&shots[at - 1]))
        {
            shots[shown].wait = shots[index].wait.take();
        }
    }
}

/// The scene without what only the Code tab shows, and what changes with time alone.
fn visible(scene: &Scene) -> Scene {
    let mut scene = Scene { lag_charts: Vec::new(), ..scene.clone() };
    for client in &mut scene.clients {
        // The cluster view quotes the program of a consumer that processes records.
        client.blocked = false;
        client.line = client.line.filter(|_| client.processed.is_some());
        client.gauges.iter_mut().for_each(|gauge| gauge.ms = None);
    }
    scene
}

fn round_count(plan: &[Transition]) -> usize {
    plan.iter().map(|transition| transition.rounds.len()).sum()
}

/// Removes a repeat of an earlier round if there is one. Of equally important rounds, it removes the last.
fn remove_least_round(plan: &mut [Transition]) {
    let rounds: Vec<(usize, usize, &Round)> = (plan.iter().enumerate())
        .flat_map(|(shot, of)| {
            of.rounds
                .iter()
                .enumerate()
                .map(move |(index, round)| (shot, index, round))
        })
        .collect();
    let least = rounds.iter().enumerate().rev().min_by_key(|(position, (.., round))| {
        (!rounds[..*position].iter().any(|(.., earlier)| round.repeats(earlier)), round.importance)
    });
    if let Some((_, &(shot, index, _))) = least {
        plan[shot].rounds.remove(index);
    }
}
