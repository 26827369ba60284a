//! Turns each kind of fault into [`Control`]s, which are commands to the simulator such as "kill this broker".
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

use super::{BeforeFault, Trial};
use crate::presentation::checker::frame_faults::CONNECTION_CLOSES_AFTER;
use crate::presentation::checker::points::FaultPoint;
use crate::presentation::checker::step::TopicIdPartition;
use crate::presentation::checker::variations::Variation;
use crate::presentation::history::state::servers;
use crate::protocol::node::{Duration, Instant};
use crate::simulator::experiment::exercise::{ExerciseFault, LONG_FAULT_DURATION};
use crate::simulator::experiment::{ClientCommand, Control, JavaFault, NodeCommand};
use crate::simulator::sim::Replayable;

/// How long a leader runs without its followers before it crashes. They stay in the ISR.
const FOLLOWERS_LAG_FOR: Duration = Duration::from_ms(300);
/// How long before the crash a hanging call returns, if it does. This is time enough for a commit.
const RETURNS_BEFORE_CRASH: Duration = Duration::from_ms(20);
/// The time from the pause of a process to the start of the instance that takes over its work.
const SECOND_INSTANCE_AFTER: Duration = Duration::from_ms(500);

/// The brokers that the Produce request at a fault depends on.
struct AffectedBrokers {
    /// The broker that the request goes to.
    leader: i32,
    /// The replicas of the partitions in the request, including the leader. Each is listed once.
    replicas: Vec<i32>,
}

impl Trial {
    /// Notes where the run stands before the fault, and schedules the fault and the recovery from it.
    pub(super) fn begin_fault(&mut self, point: &FaultPoint) {
        self.before_fault = Some(BeforeFault { ordinal: self.lab.next_ordinal() - 1, at: self.lab.now() });

        let program = self.lab.experiment().java_program(self.name_of(point.instance));
        let restarts_after_error = program.is_some_and(|program| !program.restart_after.is_empty());
        self.add_recoveries(point, restarts_after_error);
        self.schedule_fault(point, restarts_after_error);
    }

    fn schedule_fault(&mut self, point: &FaultPoint, restarts_after_error: bool) {
        // A fault begins within a margin of a few microseconds before the program's step. Brokers get their controls at
        // the start of that margin, and the program gets its control at the end.
        let earliest = point.margin_start();
        let latest = point.margin_end();

        let name = self.name_of(point.instance).clone();
        let command = |command| Control::Client { name: name.clone(), command };
        let inject = |fault| Control::Java { name: name.clone(), fault };
        match point.kind {
            ExerciseFault::LostResponse
            | ExerciseFault::Slow
            | ExerciseFault::RetriableError
            | ExerciseFault::Reject => {
                self.frame_faults
                    .begin(point, restarts_after_error, self.trace.start_count);
            }
            ExerciseFault::Crash => self.schedule(latest, command(ClientCommand::Crash)),
            ExerciseFault::Shutdown => self.schedule(latest, command(ClientCommand::Close)),
            ExerciseFault::Throw if point.is(Variation::ThrowOnce) => {
                self.schedule(latest, inject(JavaFault::ThrowOnce))
            }
            ExerciseFault::Throw => self.schedule(latest, inject(JavaFault::Throw)),
            ExerciseFault::Hang => self.schedule_hang(point),
            ExerciseFault::Rebalance => self.schedule_instance(latest),
            ExerciseFault::Pause => {
                self.schedule(latest, inject(JavaFault::Pause));
                self.schedule_instance(point.at + SECOND_INSTANCE_AFTER);
            }
            ExerciseFault::Expiry if point.is(Variation::ExpiryAfterRequest) => {
                // The request's response is lost first. The outage begins when its connection has closed.
                self.frame_faults
                    .begin(point, restarts_after_error, self.trace.start_count);
                self.schedule_outage(point.at + CONNECTION_CLOSES_AFTER, point);
            }
            ExerciseFault::Outage | ExerciseFault::Expiry => self.schedule_outage(earliest, point),
            ExerciseFault::Failover => self.schedule_failover(earliest, point),
        }
    }

    /// Slows down the point's call of `handle`, and no later one. Then the process crashes.
    fn schedule_hang(&mut self, point: &FaultPoint) {
        let name = self.name_of(point.instance).clone();
        let usual_time = self
            .lab
            .programs()
            .processing_time(point.instance)
            .unwrap_or_default();
        // The call either returns right before the crash, or would last well beyond it.
        let hanging_time = if point.is(Variation::HangThatReturns) {
            Duration(LONG_FAULT_DURATION.0 - RETURNS_BEFORE_CRASH.0)
        } else {
            LONG_FAULT_DURATION + LONG_FAULT_DURATION
        };

        let processing_time =
            |time: Duration| Control::ProcessingTime { client: name.clone(), ms: time.as_ms() as u32 };
        // The call begins at `point.at`, and keeps the processing time that is set then.
        let before_call = point.margin_end();
        let after_call_has_begun = point.at + Duration::from_us(1);
        self.schedule(before_call, processing_time(hanging_time));
        self.schedule(after_call_has_begun, processing_time(usual_time));
        self.schedule(point.at + LONG_FAULT_DURATION, Control::Client { name, command: ClientCommand::Crash });
    }

    /// Starts a further instance of the program under test.
    fn schedule_instance(&mut self, at: Instant) {
        let of = self.exercise.client.clone();
        self.schedule(at, Control::AddInstance { name: self.unused_name(&of), of });
    }

    fn affected_brokers(&self, point: &FaultPoint) -> Option<AffectedBrokers> {
        let mut leader = None;
        let mut replicas = Vec::new();
        for TopicIdPartition { topic_id, index } in point.step.as_ref()?.kind.partitions() {
            let partition = self.lab.metadata()?.topic_by_id(*topic_id)?.partitions.get(index)?;
            leader = Some(partition.leader);
            // A replica that is already listed moves to the end. The brokers get their controls in this order.
            replicas.retain(|node| !partition.replicas.contains(node));
            replicas.extend_from_slice(&partition.replicas);
        }
        Some(AffectedBrokers { leader: leader?, replicas })
    }

    /// Kills the leader for the fault's duration. An expiry kills all replicas.
    fn schedule_outage(&mut self, at: Instant, point: &FaultPoint) {
        let Some(AffectedBrokers { leader, replicas }) = self.affected_brokers(point) else { return };

        for node in replicas {
            if node == leader || point.kind == ExerciseFault::Expiry {
                self.schedule(at, Control::Node { node, command: NodeCommand::Kill });
                self.schedule(at + point.duration_max(), Control::Node { node, command: NodeCommand::Start });
            }
        }
    }

    /// Whether the cluster allows the point's fault. A failover needs a follower to elect.
    pub(crate) fn can_inject(&self, point: &FaultPoint) -> bool {
        if point.kind != ExerciseFault::Failover {
            return true;
        }

        let mut written = point.step.iter().flat_map(|step| step.kind.partitions());
        written.any(|partition| self.has_successor(point, *partition))
    }

    /// Whether a follower of this partition can be elected in the point's failover.
    fn has_successor(&self, point: &FaultPoint, TopicIdPartition { topic_id, index }: TopicIdPartition) -> bool {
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
    fn schedule_failover(&mut self, at: Instant, point: &FaultPoint) {
        let Some(AffectedBrokers { leader, replicas }) = self.affected_brokers(point) else { return };
        // Only the long failover has a duration of its own. The base form has a duration of zero.
        let lag = point.duration_max().max(FOLLOWERS_LAG_FOR);

        // The leader loses power, because after a mere kill its kernel would still deliver the pending Fetch responses.
        self.schedule(at + lag, Control::Node { node: leader, command: NodeCommand::CutPower });
        for node in replicas.into_iter().filter(|node| *node != leader) {
            self.schedule(at, Control::Node { node, command: NodeCommand::Isolate });
            self.schedule(at + lag, Control::Node { node, command: NodeCommand::Reconnect });
        }
    }
}
