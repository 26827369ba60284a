//! Plans the animation that leads from one step of a lesson's narration to the next.
//!
//! A step can cover thousands of events, but its animation lasts about five seconds. So it shows only a few
//! [`Shot`]s. A shot is a *scene*, a picture of the cluster, together with the messages that travel before it. A step
//! about a send might have three: the record in the producer, a Produce request and the append, and the response.
//!
//! 1. [`arrivals`] finds the requests and responses that are worth drawing.
//! 2. [`changes`] finds the events that change the scene, and [`waits`] the timeouts that explain why time passes.
//! 3. [`selection`] chooses the few changes that get a shot.
//! 4. [`messages`] groups the messages of each shot into *rounds*, such as all Produce requests, which travel together.
//!
//! Nothing here reads the run beyond the step's event, so the result does not depend on how far the run is computed.

mod arrivals;
mod carried_records;
mod changes;
mod context;
mod messages;
mod selection;
mod waits;

use serde::Serialize;

use self::changes::Importance;
use self::context::StepContext;
use self::messages::{Arrival, Round, ShotMessage};
use self::selection::Repeats;
use self::waits::{Wait, WaitKind};
use crate::presentation::history::run::Run;
use crate::presentation::view::narration::StepView;
use crate::presentation::view::scene::{Scene, SceneOptions};
use crate::simulator::experiment::Presentation;
use crate::simulator::sim::ReplayDiverged;

/// The most records that a scene shows of a log.
const COLUMNS_MAX: usize = 24;

/// The most records that a scene lists for a client.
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
struct PlannedShot {
    event: u64,
    wait: Option<Wait>,
    rounds: Vec<Round>,
}

/// The shots that lead to a step. The initial shot is the state at `previous`, or at t = 0, and the last is the state
/// at `step`. The run is left at the last.
pub(super) fn shots(
    run: &mut Run,
    presentation: &Presentation,
    previous: Option<&StepView>,
    step: &StepView,
) -> Result<Vec<Shot>, ReplayDiverged> {
    // The waits depend on the leaders and ISRs at the end of the step, so read those first.
    run.seek_event(step.event)?;
    let final_leadership = waits::leadership_at_position(run);
    run.seek_event(previous.map_or(0, |previous| previous.event))?;
    let initial_event = run.last_event();

    let topics = if step.topics.is_empty() { &presentation.topics } else { &step.topics };
    let mut plan = plan_shots(&StepContext {
        run,
        diagram: run.diagram(),
        presentation,
        topics,
        ordinals: initial_event + 1..step.event + 1,
        start_us: run.position_us(),
        final_leadership,
    });
    plan.insert(0, PlannedShot { event: initial_event, wait: None, rounds: Vec::new() });

    let options =
        SceneOptions { topics: topics.clone(), is_narrowable: true, ..SceneOptions::new(COLUMNS_MAX, CHIPS_MAX) };
    let mut shots: Vec<Shot> = Vec::new();
    for PlannedShot { event, wait, rounds } in plan {
        run.seek_event(event)?;
        let scene = run.snapshot().scene(presentation, &options);
        let rounds = rounds.into_iter().map(|round| round.messages).collect();
        push_or_merge(&mut shots, Shot { event, us: run.position_us(), wait, rounds, scene });
    }

    move_heartbeat_waits_to_fencing(&mut shots);
    Ok(shots)
}

/// Plans the shots after the initial one, with at most [`ROUNDS_MAX`] rounds of messages.
fn plan_shots(step: &StepContext<'_>) -> Vec<PlannedShot> {
    let arrivals = arrivals::find(step);
    let changes = changes::find(step, &arrivals);
    let waits = waits::select(step, &changes);
    let plan_with = |repeats| {
        let shot_events = selection::shot_events(&changes, &waits, step.last_event(), repeats);
        plan_shots_at(step, &shot_events, &arrivals, &waits)
    };

    // If there are too many rounds, repeated changes first lose their own shots. Then single rounds are dropped.
    let mut plan = plan_with(Repeats::Shown);
    if round_count(&plan) > ROUNDS_MAX {
        plan = plan_with(Repeats::Merged);
    }
    while round_count(&plan) > ROUNDS_MAX {
        remove_least_important_round(&mut plan);
    }
    plan
}

/// Plans a shot for each of these events, with the messages that arrive and a wait that ends since the shot before.
fn plan_shots_at(step: &StepContext<'_>, events: &[u64], arrivals: &[Arrival], waits: &[Wait]) -> Vec<PlannedShot> {
    let mut plan = Vec::new();
    let mut previous_event = step.initial_event();
    for &event in events.iter().filter(|event| **event > step.initial_event()) {
        let previous_us = step.run.event_time_us(previous_event).max(step.start_us);
        let event_us = step.run.event_time_us(event);
        let wait = waits
            .iter()
            .find(|wait| previous_us < wait.until_us && wait.until_us <= event_us);
        let rounds = messages::rounds(arrivals, previous_event, event);

        plan.push(PlannedShot { event, wait: wait.cloned(), rounds });
        previous_event = event;
    }
    plan
}

fn round_count(plan: &[PlannedShot]) -> usize {
    plan.iter().map(|shot| shot.rounds.len()).sum()
}

/// Removes the round that matters least. A round that repeats an earlier one matters less than any new one, and after
/// that its importance decides. Among equals, the last is removed.
fn remove_least_important_round(plan: &mut [PlannedShot]) {
    /// How much a round matters. The fields are compared in their order.
    #[derive(PartialEq, Eq, PartialOrd, Ord)]
    struct Rank {
        is_new: bool,
        importance: Importance,
    }

    struct Candidate {
        rank: Rank,
        shot_index: usize,
        round_index: usize,
    }

    let mut earlier: Vec<&Round> = Vec::new();
    let mut least: Option<Candidate> = None;
    for (shot_index, shot) in plan.iter().enumerate() {
        for (round_index, round) in shot.rounds.iter().enumerate() {
            let is_new = !earlier.iter().any(|other| round.repeats(other));
            let rank = Rank { is_new, importance: round.importance };
            if least.as_ref().is_none_or(|least| rank <= least.rank) {
                least = Some(Candidate { rank, shot_index, round_index });
            }
            earlier.push(round);
        }
    }

    if let Some(least) = least {
        plan[least.shot_index].rounds.remove(least.round_index);
    }
}

/// Appends a shot. If it would show nothing new, the last shot moves on to its event instead.
fn push_or_merge(shots: &mut Vec<Shot>, shot: Shot) {
    // Idle time is worth showing only if the step has nothing but its initial shot.
    let shows_wait = shot
        .wait
        .as_ref()
        .is_some_and(|wait| wait.kind != WaitKind::Idle || shots.len() == 1);
    let has_animation = shows_wait || !shot.rounds.is_empty();

    match shots.last_mut() {
        Some(last) if !has_animation && visible_part(&last.scene) == visible_part(&shot.scene) => {
            last.event = shot.event;
            last.us = shot.us;
            last.scene = shot.scene;
        }
        _ => shots.push(shot),
    }
}

/// The part of a scene that decides whether it looks different from another. It leaves out what only the Code tab
/// shows, and what changes just because time passes.
fn visible_part(scene: &Scene) -> Scene {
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

/// Moves each wait for a broker's heartbeat back to the latest shot in which the leaders or ISRs change.
///
/// A scene shows a fencing as soon as the controller has committed it, but the wait ends only when some broker applies
/// the fencing. If all brokers are down, none can apply it until one returns, which may be several shots later. The
/// wait would then be animated after its own result.
fn move_heartbeat_waits_to_fencing(shots: &mut [Shot]) {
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
