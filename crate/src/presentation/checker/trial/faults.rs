//! Turns each kind of fault into controls of the simulator, and plans what an operator would do afterwards, such as
//! restarting the process.
//!
//! A [`FaultPoint`] is a fault at a step of the program, and its `owner` is the instance of the program that takes the
//! step. [`Trial::begin_fault`] plans the point's controls, and lists its [`Recovery`]s. [`Trial::recover`] runs at
//! each *review*, which is a regular check of the run, and plans each recovery once it is due.
//!
//! A *control* is a command to the simulator, such as to kill a broker. To *plan* one is to schedule it for an instant.
//! `handle` is the method that an exercise supplies for processing a record.
//!
//! | fault | what happens |
//! |---|---|
//! | `Crash`, `Shutdown` | the process is killed, or gets a shutdown signal |
//! | `Throw` | a call of `handle` or of the database throws |
//! | `Hang` | a call of `handle` takes very long, and then the process crashes |
//! | `Rebalance` | a second instance of the program starts |
//! | `Pause` | the process is paused, and a second instance starts |
//! | `LostResponse`, `Slow` | a response is lost, or is late |
//! | `RetriableError`, `Reject` | Produce requests fail, with an error that is retriable or is not |
//! | `Outage` | the leader is down for a while |
//! | `Expiry` | all replicas are down for so long that a send expires |
//! | `Failover` | the followers fall behind, and then the leader loses power |

use super::{BeforeFault, RESTART_AFTER, Trial};
use crate::presentation::checker::frame_faults::CONNECTION_CLOSES_AFTER;
use crate::presentation::checker::points::{FaultPoint, LEAD, Variation};
use crate::presentation::checker::step::{Step, StepKind};
use crate::presentation::history::state::{groups, servers};
use crate::protocol::node::{Duration, GroupState, Instant};
use crate::protocol::wire::Uuid;
use crate::simulator::experiment::exercise::{ExerciseFault, LONG_FAULT_DURATION};
use crate::simulator::experiment::{ClientCommand, Control, JavaFault, NodeCommand};
use crate::simulator::sim::Replayable;

/// How long a leader runs without its followers before it crashes. They stay in the ISR.
const FOLLOWERS_LAG_FOR: Duration = Duration::from_ms(300);
/// How long before the crash a hanging call returns, if it does. This is time enough for a commit.
const RETURNS_BEFORE_CRASH: Duration = Duration::from_ms(20);
/// How long the clients of a paused process run before its own threads, if they do. This is time enough to rejoin.
const CLIENTS_AHEAD_BY: Duration = Duration::from_ms(1_000);

/// What is still to be done to the process of a fault.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Recovery {
    /// Restart the process once it has exited, unless it restarts by itself.
    Restart,
    /// Restart the process if it exits, with any status, and has left work undone.
    RestartIfUnfinished,
    /// Shut the process down if it has skipped a failed record without committing it. The process's next start then
    /// retries that record.
    Redeploy,
    /// Resume the paused process once another instance has done its work.
    Resume,
}

/// The brokers that a point's Produce request depends on.
struct AffectedBrokers {
    /// The broker that the request goes to.
    leader: i32,
    /// The replicas of the partitions in the request, including the leader. Each is listed once.
    replicas: Vec<i32>,
}

impl Trial {
    /// Notes where the run stands before the fault, lists the fault's recoveries, and plans its controls.
    pub(super) fn begin_fault(&mut self, point: &FaultPoint) {
        self.before_fault = Some(BeforeFault { ordinal: self.lab.next_ordinal() - 1, at: self.lab.now() });

        let program = self.lab.experiment().java_program(self.name_of(point.owner));
        let restarts_after_error = program.is_some_and(|program| !program.restart_after.is_empty());
        let recoveries: &[Recovery] = match point.fault {
            ExerciseFault::Shutdown => &[Recovery::Restart],
            // A rejection outlasts one restart (see `FrameFaults::refuse`), so the program may need two.
            ExerciseFault::Reject if restarts_after_error => &[Recovery::RestartIfUnfinished; 2],
            ExerciseFault::Throw => &[Recovery::RestartIfUnfinished, Recovery::Redeploy],
            ExerciseFault::Pause => &[Recovery::Resume],
            _ => &[],
        };
        self.recoveries
            .extend(recoveries.iter().map(|recovery| (*recovery, point.clone())));

        self.plan_fault(point, restarts_after_error);
    }

    fn plan_fault(&mut self, point: &FaultPoint, restarts_after_error: bool) {
        // A fault begins within the short margin `LEAD` before its point. Brokers get their controls at the start of
        // that margin, and the program gets its control at the end.
        let earliest = Instant(point.at.0 - LEAD.0);
        let latest = Instant(point.at.0 - 1);

        let name = self.name_of(point.owner).clone();
        let command = |command| Control::Client { name: name.clone(), command };
        let inject = |fault| Control::Java { name: name.clone(), fault };
        match point.fault {
            ExerciseFault::LostResponse
            | ExerciseFault::Slow
            | ExerciseFault::RetriableError
            | ExerciseFault::Reject => {
                self.frame_faults
                    .begin(point, restarts_after_error, self.trace.starts);
            }
            ExerciseFault::Crash => self.plan(latest, command(ClientCommand::Crash)),
            ExerciseFault::Shutdown => self.plan(latest, command(ClientCommand::Close)),
            ExerciseFault::Throw if point.is(Variation::ThrowOnce) => self.plan(latest, inject(JavaFault::ThrowOnce)),
            ExerciseFault::Throw => self.plan(latest, inject(JavaFault::Throw)),
            ExerciseFault::Hang => self.plan_hang(latest, point),
            ExerciseFault::Rebalance => self.plan_instance(latest),
            ExerciseFault::Pause => {
                self.plan(latest, inject(JavaFault::Pause));
                self.plan_instance(point.at + RESTART_AFTER);
            }
            ExerciseFault::Expiry if point.is(Variation::ExpiryAfterRequest) => {
                // The request's response is lost first. The outage begins when its connection has closed.
                self.frame_faults
                    .begin(point, restarts_after_error, self.trace.starts);
                self.plan_outage(point.at + CONNECTION_CLOSES_AFTER, point);
            }
            ExerciseFault::Outage | ExerciseFault::Expiry => self.plan_outage(earliest, point),
            ExerciseFault::Failover => self.plan_failover(earliest, point),
        }
    }

    /// Slows down the point's call of `handle`, and no later one. Then the process crashes.
    fn plan_hang(&mut self, at: Instant, point: &FaultPoint) {
        let name = self.name_of(point.owner).clone();
        let usual_time = self.lab.programs().processing_time(point.owner).unwrap_or_default();
        // The crash comes after `LONG_FAULT_DURATION`. The call either returns right before that, or would last well beyond it.
        let hanging_time = if point.is(Variation::HangThatReturns) {
            Duration(LONG_FAULT_DURATION.0 - RETURNS_BEFORE_CRASH.0)
        } else {
            LONG_FAULT_DURATION + LONG_FAULT_DURATION
        };

        let processing_time =
            |time: Duration| Control::ProcessingTime { client: name.clone(), ms: time.as_ms() as u32 };
        self.plan(at, processing_time(hanging_time));
        self.plan(Instant(point.at.0 + 1), processing_time(usual_time));
        self.plan(point.at + LONG_FAULT_DURATION, Control::Client { name, command: ClientCommand::Crash });
    }

    /// Starts a further instance of the program under test.
    fn plan_instance(&mut self, at: Instant) {
        let of = self.exercise.client.clone();
        self.plan(at, Control::AddInstance { name: self.unused_name(&of), of });
    }

    fn affected_brokers(&self, point: &FaultPoint) -> Option<AffectedBrokers> {
        let mut leader = None;
        let mut replicas = Vec::new();
        for (topic, index) in point.step.as_ref()?.kind.partitions() {
            let partition = self.lab.metadata()?.topic_by_id(*topic)?.partitions.get(index)?;
            leader = Some(partition.leader);
            // A replica that is already listed moves to the end.
            replicas.retain(|node| !partition.replicas.contains(node));
            replicas.extend_from_slice(&partition.replicas);
        }
        Some(AffectedBrokers { leader: leader?, replicas })
    }

    /// Kills the leader for the fault's duration. An expiry kills all replicas.
    fn plan_outage(&mut self, at: Instant, point: &FaultPoint) {
        let Some(AffectedBrokers { leader, replicas }) = self.affected_brokers(point) else { return };

        for node in replicas {
            if node == leader || point.fault == ExerciseFault::Expiry {
                self.plan(at, Control::Node { node, command: NodeCommand::Kill });
                self.plan(at + point.duration_max(), Control::Node { node, command: NodeCommand::Start });
            }
        }
    }

    /// Whether the cluster allows the point's fault. A failover needs a follower to elect.
    pub(crate) fn can_inject(&self, point: &FaultPoint) -> bool {
        if point.fault != ExerciseFault::Failover {
            return true;
        }

        let mut written = point.step.iter().flat_map(|step| step.kind.partitions());
        written.any(|(topic, index)| self.has_successor(point, *topic, *index))
    }

    /// Whether a follower of this partition can be elected in the point's failover.
    fn has_successor(&self, point: &FaultPoint, topic_id: Uuid, index: i32) -> bool {
        let Some(image) = self.lab.metadata() else { return false };
        let Some(topic) = image.topic_by_id(topic_id) else { return false };

        let has_follower = topic
            .partitions
            .get(&index)
            .is_some_and(|partition| partition.replicas.len() > 1);
        if !has_follower {
            return false;
        }
        if !point.is(Variation::LongFailover) {
            return true;
        }

        // A long failover makes a send expire, so the exercise must allow for an expiry. The follower also drops out of
        // the ISR, and can be elected only as an eligible leader replica (KIP-966).
        let min_isr = |config| image.topic_configs(&topic.name, config).min_insync_replicas();
        self.exercise.faults.contains(&ExerciseFault::Expiry)
            && image.is_elr_enabled()
            && servers(&self.lab).all(|(_, server)| min_isr(server.config()) > 1)
    }

    /// Isolates the followers so that they fall behind. Then the leader loses power, and the followers reconnect.
    fn plan_failover(&mut self, at: Instant, point: &FaultPoint) {
        let Some(AffectedBrokers { leader, replicas }) = self.affected_brokers(point) else { return };
        // Only the long failover has a duration of its own. That of the usual one is zero.
        let lag = point.duration_max().max(FOLLOWERS_LAG_FOR);

        // The leader loses power, because after a mere kill its kernel would still deliver the pending Fetch responses.
        self.plan(at + lag, Control::Node { node: leader, command: NodeCommand::CutPower });
        for node in replicas.into_iter().filter(|node| *node != leader) {
            self.plan(at, Control::Node { node, command: NodeCommand::Isolate });
            self.plan(at + lag, Control::Node { node, command: NodeCommand::Reconnect });
        }
    }

    /// Plans the recoveries that are due, drops those that are no longer needed, and keeps the others for the next
    /// review.
    pub(super) fn recover(&mut self) {
        for (recovery, point) in std::mem::take(&mut self.recoveries) {
            // The run does not count as idle while the group is still waiting for the paused process.
            if recovery == Recovery::Resume && self.is_awaited_by_group(point.owner) {
                self.trace.active_at = self.reached;
            }

            // A recovery waits until all planned controls have been applied.
            let are_controls_applied = self.planned.is_empty();
            if are_controls_applied && recovery == Recovery::Restart && self.has_restarted_itself(point.owner) {
                continue;
            }
            if are_controls_applied && self.is_due(recovery, &point) {
                self.plan_recovery(recovery, &point);
            } else {
                self.recoveries.push((recovery, point));
            }
        }
    }

    /// Whether a process that got a shutdown signal has started again: it is running, and no longer has that signal.
    fn has_restarted_itself(&self, owner: usize) -> bool {
        let lifecycle = self.lab.programs().lifecycle(owner);
        lifecycle.ending.is_none() && !lifecycle.is_shutting_down
    }

    fn plan_recovery(&mut self, recovery: Recovery, point: &FaultPoint) {
        let name = self.name_of(point.owner).clone();
        let mut at = self.reached + LEAD;
        if point.is(Variation::ClientsResumeFirst) {
            self.plan(at, Control::Java { name: name.clone(), fault: JavaFault::ResumeClients });
            at += CLIENTS_AHEAD_BY;
        }

        let control = match recovery {
            Recovery::Restart | Recovery::RestartIfUnfinished => {
                Control::Client { name, command: ClientCommand::Restart }
            }
            Recovery::Redeploy => Control::Client { name, command: ClientCommand::Close },
            Recovery::Resume => Control::Java { name, fault: JavaFault::Resume },
        };
        self.plan(at, control);
    }

    fn is_due(&self, recovery: Recovery, point: &FaultPoint) -> bool {
        let has_ended = self.lab.programs().lifecycle(point.owner).ending.is_some();
        let is_fault_over = self.reached >= point.at + LONG_FAULT_DURATION;
        let is_stuck = || self.is_quiet() && self.unmet().is_some();

        match recovery {
            Recovery::Restart => has_ended,
            Recovery::RestartIfUnfinished => has_ended && is_stuck(),
            Recovery::Redeploy => is_fault_over && self.has_skipped_record(point) && is_stuck(),
            Recovery::Resume => is_fault_over || self.is_quiet(),
        }
    }

    /// Whether a group has not given the partitions of a paused process to another member yet.
    fn is_awaited_by_group(&self, owner: usize) -> bool {
        let paused = self.member_ids(&mut self.lab.programs().clients_of(owner));
        groups(&self.lab).iter().any(|group| {
            let is_rebalancing = !matches!(group.state, GroupState::Stable | GroupState::Empty);
            is_rebalancing || group.members.iter().any(|member| paused.contains(&member.id))
        })
    }

    /// Whether the program has skipped the record at which the point throws: it has handled every record but those that
    /// fail, and has not committed the point's record. It must also still be working, so neither its `main` nor its
    /// consumer may have ended.
    fn has_skipped_record(&self, point: &FaultPoint) -> bool {
        let is_handle = |step: &&Step| matches!(step.kind, StepKind::Handle { .. });
        let Some(call) = point.step.as_ref().filter(is_handle) else { return false };
        let Some(failed_item) = call.items.first() else { return false };

        let mut all_items = point.run.iter().filter(is_handle).flat_map(|step| &step.items);
        let is_done = all_items.all(|item| self.trace.handled.contains(item) || self.throws_at(item));
        is_done && !self.trace.history.is_committed(failed_item) && !self.trace.has_zombie(&self.lab)
    }

    /// Whether the run injects an exception into a call that concerns this item.
    fn throws_at(&self, item: &str) -> bool {
        let throws = self.points.iter().filter(|point| point.fault == ExerciseFault::Throw);
        throws
            .flat_map(|point| &point.step)
            .any(|step| step.concerns(Some(item)))
    }
}
