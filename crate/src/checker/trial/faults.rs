//! How each kind of fault begins, and what an operator does after it.

use super::{RESTART_AFTER, Trial};
use crate::checker::frame_faults::CONNECTION_CLOSES_AFTER;
use crate::checker::points::{LEAD, Point, Variation};
use crate::checker::step::{Step, StepKind};
use crate::experiment::exercise::{ExerciseFault, LONG_FAULT};
use crate::experiment::{ClientCommand, Control, JavaFault, NodeCommand};
use crate::history::state::{groups, servers};
use crate::node::{Duration, GroupState, Instant};
use crate::sim::Replayable;
use crate::wire::Uuid;

/// How long a leader runs without its followers before it crashes. They stay in the ISR.
const FOLLOWERS_LAG_FOR: Duration = Duration::from_ms(300);
/// Of a hanging call that does return. It is time enough for a commit.
const RETURNS_BEFORE_CRASH: Duration = Duration::from_ms(20);

/// What is still to be done to the process of a fault.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Recovery {
    /// Once it has exited, unless it restarts by itself.
    Restart,
    /// If it exits, with any status, and has left work undone.
    RestartIfUnfinished,
    /// If it has put one failed record aside without committing it. The next deployment then retries that.
    Redeploy,
    /// Once another instance has done its work.
    Resume,
}

impl Trial {
    pub(super) fn begin_fault(&mut self, point: &Point) {
        let first = Instant(point.at.0 - LEAD.0);
        let last = Instant(point.at.0 - 1);
        self.before_fault = Some((self.lab.next_ordinal() - 1, self.lab.now()));
        let name = self.name_of(point.owner).clone();
        let command = |command| Control::Client { name: name.clone(), command };
        let inject = |fault| Control::Java { name: name.clone(), fault };
        let is_restarted = self
            .lab
            .experiment()
            .java_program(&name)
            .is_some_and(|it| !it.restart_after.is_empty());
        let recoveries: &[Recovery] = match point.fault {
            ExerciseFault::Shutdown => &[Recovery::Restart],
            ExerciseFault::Reject if is_restarted => &[Recovery::RestartIfUnfinished; 2],
            ExerciseFault::Throw => &[Recovery::RestartIfUnfinished, Recovery::Redeploy],
            ExerciseFault::Pause => &[Recovery::Resume],
            _ => &[],
        };
        self.recoveries
            .extend(recoveries.iter().map(|recovery| (*recovery, point.clone())));
        match point.fault {
            ExerciseFault::LostResponse
            | ExerciseFault::Slow
            | ExerciseFault::RetriableError
            | ExerciseFault::Reject => {
                self.frame_faults.begin(point, is_restarted, self.trace.starts);
            }
            ExerciseFault::Crash => self.plan(last, command(ClientCommand::Crash)),
            ExerciseFault::Shutdown => self.plan(last, command(ClientCommand::Close)),
            ExerciseFault::Throw if point.is(Variation::ThrowOnce) => self.plan(last, inject(JavaFault::ThrowOnce)),
            ExerciseFault::Throw => self.plan(last, inject(JavaFault::Throw)),
            ExerciseFault::Hang => {
                let usual = self.lab.programs().processing_time(point.owner).unwrap_or_default();
                let takes = |time: Duration| Control::ProcessingTime { client: name.clone(), ms: time.as_ms() as u32 };
                self.plan(
                    last,
                    takes(if point.is(Variation::HangThatReturns) {
                        Duration(LONG_FAULT.0 - RETURNS_BEFORE_CRASH.0)
                    } else {
                        LONG_FAULT + LONG_FAULT
                    }),
                );
                self.plan(Instant(point.at.0 + 1), takes(usual));
                self.plan(point.at + LONG_FAULT, command(ClientCommand::Crash));
            }
            ExerciseFault::Rebalance => self.plan_instance(last),
            ExerciseFault::Pause => {
                self.plan(last, inject(JavaFault::Pause));
                self.plan_instance(point.at + RESTART_AFTER);
            }
            ExerciseFault::Expiry if point.is(Variation::ExpiryAfterRequest) => {
                self.frame_faults.begin(point, is_restarted, self.trace.starts);
                self.plan_outage(point.at + CONNECTION_CLOSES_AFTER, point);
            }
            ExerciseFault::Outage | ExerciseFault::Expiry => self.plan_outage(first, point),
            ExerciseFault::Failover => self.plan_failover(first, point),
        }
    }

    fn plan_instance(&mut self, at: Instant) {
        let of = self.exercise.client.clone();
        self.plan(at, Control::AddInstance { name: self.unused_name(&of), of });
    }

    /// The broker that the point's Produce request goes to, and the replicas of the partitions in that request.
    fn leader_and_replicas(&self, point: &Point) -> Option<(i32, Vec<i32>)> {
        let mut leader = None;
        let mut replicas = Vec::new();
        for (topic, index) in point.step.as_ref()?.kind.partitions() {
            let partition = self.lab.metadata()?.topic_by_id(*topic)?.partitions.get(index)?;
            leader = Some(partition.leader);
            replicas.retain(|node| !partition.replicas.contains(node));
            replicas.extend_from_slice(&partition.replicas);
        }
        Some((leader?, replicas))
    }

    fn plan_outage(&mut self, at: Instant, point @ &Point { fault, .. }: &Point) {
        let Some((leader, replicas)) = self.leader_and_replicas(point) else { return };
        for node in replicas
            .into_iter()
            .filter(|node| *node == leader || fault == ExerciseFault::Expiry)
        {
            self.plan(at, Control::Node { node, command: NodeCommand::Kill });
            self.plan(at + fault.duration_max(), Control::Node { node, command: NodeCommand::Start });
        }
    }

    /// A failover needs a follower to elect. In its long form that must remain eligible outside the ISR (KIP-966).
    pub fn can_inject(&self, point: &Point) -> bool {
        let has_successor = |(topic, index): &(Uuid, i32)| {
            let image = self.lab.metadata()?;
            let topic = image.topic_by_id(*topic)?;
            let min_isr = |config| image.topic_configs(&topic.name, config).min_insync_replicas();
            Some(match point.is(Variation::LongFailover) {
                _ if topic.partitions.get(index)?.replicas.len() < 2 => false,
                true => {
                    self.exercise.faults.contains(&ExerciseFault::Expiry)
                        && image.is_elr_enabled()
                        && servers(&self.lab).all(|(_, server)| min_isr(server.config()) > 1)
                }
                false => true,
            })
        };
        let mut written = point.step.iter().flat_map(|step| step.kind.partitions());
        point.fault != ExerciseFault::Failover || written.any(|partition| has_successor(partition) == Some(true))
    }

    fn plan_failover(&mut self, at: Instant, point: &Point) {
        let Some((leader, replicas)) = self.leader_and_replicas(point) else { return };
        let lag = point.duration_max().max(FOLLOWERS_LAG_FOR);
        // After a mere kill, its kernel would still deliver the Fetch responses that it has written.
        self.plan(at + lag, Control::Node { node: leader, command: NodeCommand::CutPower });
        for node in replicas.into_iter().filter(|node| *node != leader) {
            self.plan(at, Control::Node { node, command: NodeCommand::Isolate });
            self.plan(at + lag, Control::Node { node, command: NodeCommand::Reconnect });
        }
    }

    /// Plans the recoveries that are due.
    pub(super) fn recover(&mut self) {
        for (recovery, point) in std::mem::take(&mut self.recoveries) {
            let name = self.name_of(point.owner).clone();
            let lifecycle = self.lab.programs().lifecycle(point.owner);
            let has_ended = lifecycle.ending.is_some();
            let is_stopping = lifecycle.is_interrupted;
            let is_fault_over = self.reached >= point.at + LONG_FAULT;
            if recovery == Recovery::Resume && self.is_awaited(point.owner) {
                self.trace.active_at = self.reached;
            }
            let is_stuck = || self.is_quiet() && self.unmet().is_some();
            let control = match recovery {
                _ if !self.planned.is_empty() => None,
                Recovery::Restart if !has_ended && !is_stopping => continue,
                Recovery::Restart | Recovery::RestartIfUnfinished => {
                    let is_due = has_ended && (recovery == Recovery::Restart || is_stuck());
                    is_due.then_some(Control::Client { name, command: ClientCommand::Restart })
                }
                Recovery::Redeploy => (is_fault_over && self.has_put_aside(&point) && is_stuck())
                    .then_some(Control::Client { name, command: ClientCommand::Close }),
                Recovery::Resume => {
                    (is_fault_over || self.is_quiet()).then_some(Control::Java { name, fault: JavaFault::Resume })
                }
            };
            match control {
                Some(control) => self.plan(self.reached + LEAD, control),
                None => self.recoveries.push((recovery, point)),
            }
        }
    }

    /// Whether a group has not given the partitions of a paused process to another member yet.
    fn is_awaited(&self, owner: usize) -> bool {
        let own = self.member_ids(&mut self.lab.programs().clients_of(owner));
        groups(&self.lab).iter().any(|group| {
            !matches!(group.state, GroupState::Stable | GroupState::Empty)
                || group.members.iter().any(|member| own.contains(&member.id))
        })
    }

    /// Whether it has handled every record but those that failed, and has not committed this one.
    fn has_put_aside(&self, point: &Point) -> bool {
        let is_handle = |step: &&Step| matches!(step.kind, StepKind::Handle { .. });
        let Some(failed) = point
            .step
            .as_ref()
            .filter(is_handle)
            .and_then(|step| step.items.first())
        else {
            return false;
        };
        let mut all = point.run.iter().filter(is_handle).flat_map(|step| &step.items);
        let throws = || {
            self.points
                .iter()
                .filter(|it| it.fault == ExerciseFault::Throw)
                .flat_map(|it| &it.step)
        };
        all.all(|item| self.trace.handled.contains(item) || throws().any(|step| step.concerns(Some(item))))
            && !self.trace.history.is_committed(failed)
            && !self.trace.has_zombie(&self.lab)
    }
}
