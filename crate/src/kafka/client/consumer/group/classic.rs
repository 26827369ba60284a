//! Membership with the classic protocol: JoinGroup, SyncGroup and Heartbeat (Kafka's AbstractCoordinator and
//! ConsumerCoordinator).
//!
//! Two things advance side by side. `State` tracks the requests to the coordinator, which are sent at any time. `Phase`
//! tracks the steps of a rebalance that involve the application, which run only inside `poll()`.
//!
//! A rebalance without errors goes through them in this order:
//!
//! | Step                                                     | `Phase` afterwards | `State` afterwards |
//! | -------------------------------------------------------- | ------------------ | ------------------ |
//! | `poll()` finds a reason to rejoin, and auto-commits      | `Revoke`           | unchanged          |
//! | `poll()` gives up partitions                             | `Join`             | unchanged          |
//! | `poll()` sends JoinGroup                                 | `Join`             | `Joining`          |
//! | The JoinGroup response arrives                           | `Join`             | `Joined`           |
//! | SyncGroup is sent, by the leader with all assignments    | `Join`             | `Syncing`          |
//! | The SyncGroup response arrives                           | `RevokeMoved`      | `Stable`           |
//! | `poll()` revokes the partitions that went to others      | `Assign`           | `Stable`           |
//! | `poll()` takes the new assignment                        | `Idle`             | `Stable`           |

use super::membership::{LeaveRequest, Membership, Step};
use super::metadata_snapshot::MetadataSnapshot;
use super::protocol::{self, LastAssignment};
use super::subscribed::Subscribed;
use super::{Context, GroupRequest};
use crate::basics::ordered::BTreeSet;
use crate::kafka::client::config::Assignor;
use crate::kafka::client::consumer::assignor::{self, Member, Partitions};
use crate::kafka::client::exceptions::{check, exception, exception_with, illegal_state};
use crate::kafka::client::logger::Logger;
use crate::kafka::client::network::{Completion, SendOptions};
use crate::kafka::client::topics;
use crate::protocol::node::{Exception, GroupMetadata, RebalanceEvent, TopicPartition};
use crate::protocol::wire::messages::heartbeat::{HeartbeatRequest, HeartbeatResponse};
use crate::protocol::wire::messages::join_group::{JoinGroupRequest, JoinGroupRequestProtocol, JoinGroupResponse};
use crate::protocol::wire::messages::leave_group::{LeaveGroupRequest, MemberIdentity};
use crate::protocol::wire::messages::sync_group::{SyncGroupRequest, SyncGroupRequestAssignment, SyncGroupResponse};
use crate::protocol::wire::{ErrorCode, WireError};

const PROTOCOL_TYPE: &str = "consumer";
const JOIN_GROUP: &str = "JOIN_GROUP";
const SYNC_GROUP: &str = "SYNC_GROUP";
const NO_GENERATION: i32 = -1;
/// The coordinator may hold a JoinGroup for the whole rebalance timeout. The request times out this much later.
const JOIN_TIMEOUT_MARGIN_MS: i64 = 5000;

/// The errors of JoinGroup and SyncGroup that `poll()` throws as they are.
const EXPECTED_ERRORS: [ErrorCode; 5] = [
    ErrorCode::INCONSISTENT_GROUP_PROTOCOL,
    ErrorCode::INVALID_SESSION_TIMEOUT,
    ErrorCode::INVALID_GROUP_ID,
    ErrorCode::FENCED_INSTANCE_ID,
    ErrorCode::UNSUPPORTED_VERSION,
];

const NOT_A_MEMBER: &str = "Offset commit cannot be completed since the consumer is not part of an active group for \
    auto partition assignment; it is likely that the consumer was kicked out of the group.";
const MEMBER_REBALANCING: &str = "Offset commit cannot be completed since the consumer is undergoing a rebalance for \
    auto partition assignment. You can try completing the rebalance by calling poll() and then retry the operation.";
const GROUP_REBALANCING: &str = "Offset commit cannot be completed since the consumer group is executing a rebalance \
    at the moment. You can try completing the rebalance by calling poll() and then retry commit again";
const ALREADY_REBALANCED: &str = "Commit cannot be completed since the group has already rebalanced and assigned the \
    partitions to another member. This means that the time between subsequent calls to poll() was longer than the \
    configured max.poll.interval.ms, which typically implies that the poll loop is spending too much time message \
    processing. You can address this either by increasing max.poll.interval.ms or by reducing the maximum size of \
    batches returned in poll() with max.poll.records.";

/// The member's progress in joining the group.
#[derive(Debug, Clone)]
enum State {
    Unjoined,
    /// JoinGroup is in flight.
    Joining,
    /// SyncGroup is to be sent. Only the leader has `members`.
    Joined {
        assignor: Assignor,
        members: Vec<Member>,
        skip_assignment: bool,
    },
    /// SyncGroup is in flight.
    Syncing {
        assignor: Assignor,
    },
    /// JoinGroup or SyncGroup failed. The phase is still `Join`, so `poll()` sends another JoinGroup.
    Retrying,
    Stable {
        heartbeat_in_flight: bool,
    },
}

/// What `poll()` does next for a rebalance.
#[derive(Debug, Clone)]
enum Phase {
    /// No rebalance is in progress.
    Idle,
    /// Give up partitions before joining. The auto-commit has been started.
    Revoke,
    /// Send JoinGroup, and wait for the assignment.
    Join,
    /// The assignment has arrived. Revoke the partitions that it no longer includes.
    RevokeMoved(LastAssignment),
    /// Take these partitions.
    Assign(Vec<TopicPartition>),
}

#[derive(Debug, Clone)]
pub(super) struct ClassicMember {
    state: State,
    phase: Phase,
    /// Increases with each JoinGroup and each reset. A request carries the round in which it was sent, so that a
    /// response from an earlier round can be ignored.
    round: u64,
    member_id: String,
    generation: i32,
    /// What `groupMetadata()` returns: the generation and member id of the last completed rebalance.
    group_metadata: GroupMetadata,
    /// Why the member has to join, as JoinGroup reports it. It is `None` while the member need not join.
    rejoin_reason: Option<String>,
    /// The reason to rejoin, until it has been logged. Some reasons are longer in the log than in the request.
    unlogged_reason: Option<String>,
    /// The subscription that the last JoinGroup carried.
    joined_topics: BTreeSet<String>,
    /// What the leader's assignment was based on. It is `None` on other members.
    assigned_from: Option<MetadataSnapshot>,
    last_assignment: Option<LastAssignment>,
    next_join_ms: i64,
    next_heartbeat_ms: i64,
    session_deadline_ms: i64,
}

impl Membership for ClassicMember {
    fn next_step(&mut self, subscribed: &Subscribed, cx: &mut Context<'_, '_>) -> Result<Option<Step>, Exception> {
        // The phase is moved out, because two phases own data. It is `Idle` until the next one is stored.
        let (next_phase, step) = match std::mem::replace(&mut self.phase, Phase::Idle) {
            Phase::Idle => {
                self.request_rejoin_if_outdated(subscribed, cx);
                if self.rejoin_reason.is_none() {
                    return Ok(None);
                }
                (Phase::Revoke, Step::AutoCommit)
            }
            Phase::Revoke => (Phase::Join, self.release_before_join(subscribed, cx)),
            Phase::Join => {
                // Only a response or a reset ends this phase.
                self.phase = Phase::Join;
                self.send_join(subscribed, cx).map_err(malformed)?;
                return Ok(None);
            }
            Phase::RevokeMoved(assignment) => self.accept_assignment(assignment, subscribed, cx),
            Phase::Assign(partitions) => (Phase::Idle, Step::Assign(partitions)),
        };
        self.phase = next_phase;
        Ok(Some(step))
    }

    fn send_requests(&mut self, _: &Subscribed, cx: &mut Context<'_, '_>) -> Result<(), Exception> {
        if let Some(reason) = self.unlogged_reason.take() {
            Logger::COORDINATOR.info(cx.outbox, format_args!("Request joining group due to: {reason}"));
        }
        self.send_heartbeat(cx);
        self.send_sync(cx).map_err(malformed)
    }

    fn on_response(&mut self, round: u64, done: &Completion, cx: &mut Context<'_, '_>) -> Result<(), Exception> {
        match self.state {
            _ if round != self.round => Ok(()),
            State::Joining => self.on_join(done, cx),
            State::Syncing { assignor } => self.on_sync(assignor, done, cx),
            State::Stable { .. } => self.on_heartbeat(done, cx),
            State::Unjoined | State::Joined { .. } | State::Retrying => Ok(()),
        }
    }

    fn enforce_rebalance(&mut self, reason: &str, _: &mut Context<'_, '_>) {
        self.request_rejoin(reason);
    }

    fn is_active(&self) -> bool {
        matches!(self.state, State::Stable { .. })
    }

    fn leave(&mut self, reason: &str, cx: &Context<'_, '_>) -> Option<LeaveRequest> {
        let member_id = std::mem::take(&mut self.member_id);
        self.reset("consumer pro-actively leaving the group");

        // A static member keeps its partitions until its session expires (KIP-345).
        if member_id.is_empty() || cx.config.instance_id.is_some() {
            return None;
        }

        let members = vec![MemberIdentity { member_id, reason: Some(reason.to_owned()), ..Default::default() }];
        Some(LeaveRequest::Classic(LeaveGroupRequest {
            group_id: cx.config.group_id.clone(),
            members,
            ..Default::default()
        }))
    }

    fn metadata(&self) -> &GroupMetadata {
        &self.group_metadata
    }

    fn committer(&self) -> Result<GroupMetadata, Exception> {
        match self.state {
            State::Stable { .. } => Ok(self.current_metadata()),
            State::Unjoined => Err(Exception::new("CommitFailedException", NOT_A_MEMBER.to_owned())),
            _ => Err(exception_with(ErrorCode::REBALANCE_IN_PROGRESS, Some(MEMBER_REBALANCING))),
        }
    }

    fn on_commit_error(&mut self, error: ErrorCode, sent_generation: i32) -> Option<Exception> {
        match error {
            ErrorCode::REBALANCE_IN_PROGRESS => {
                self.request_rejoin("offset commit failed since group is already rebalancing");
                Some(exception_with(error, Some(GROUP_REBALANCING)))
            }
            ErrorCode::UNKNOWN_MEMBER_ID | ErrorCode::ILLEGAL_GENERATION => {
                // An error about an earlier generation says nothing about the current membership.
                if sent_generation == self.generation {
                    self.reset_after(error, "OFFSET_COMMIT");
                }
                Some(Exception::new("CommitFailedException", ALREADY_REBALANCED.to_owned()))
            }
            _ => None,
        }
    }

    fn boxed(&self) -> Box<dyn Membership> {
        Box::new(self.clone())
    }
}

impl ClassicMember {
    pub(crate) fn new(group_metadata: GroupMetadata) -> ClassicMember {
        ClassicMember {
            state: State::Unjoined,
            phase: Phase::Idle,
            round: 0,
            member_id: String::new(),
            generation: NO_GENERATION,
            group_metadata,
            // A new member has to join, and has no particular reason to report.
            rejoin_reason: Some(String::new()),
            unlogged_reason: None,
            joined_topics: BTreeSet::new(),
            assigned_from: None,
            last_assignment: None,
            next_join_ms: i64::MIN,
            next_heartbeat_ms: i64::MIN,
            session_deadline_ms: i64::MAX,
        }
    }

    /// The group metadata with the present generation and member id, which change during a rebalance.
    fn current_metadata(&self) -> GroupMetadata {
        GroupMetadata {
            generation_id: self.generation,
            member_id: self.member_id.clone(),
            ..self.group_metadata.clone()
        }
    }

    fn request_rejoin(&mut self, reason: &str) {
        self.request_rejoin_and_log(reason, reason.to_owned());
    }

    /// Requests a rejoin whose reason is worded differently in JoinGroup and in the log.
    fn request_rejoin_and_log(&mut self, reason: &str, logged_reason: String) {
        self.rejoin_reason = Some(reason.to_owned());
        self.unlogged_reason = Some(logged_reason);
    }

    fn reset(&mut self, reason: &str) {
        self.state = State::Unjoined;
        self.phase = Phase::Idle;
        self.generation = NO_GENERATION;
        self.round += 1;
        self.request_rejoin(reason);
    }

    /// Resets the membership after the coordinator has rejected it in a response of `api`. ILLEGAL_GENERATION rejects
    /// only the generation, so the member id is then kept.
    fn reset_after(&mut self, error: ErrorCode, api: &str) {
        if error != ErrorCode::ILLEGAL_GENERATION {
            self.member_id.clear();
        }
        self.reset(&format!("encountered {} from {api} response", error.name()));
    }

    /// Requests a rejoin if the subscription has changed, or on the leader if the partitions of an assigned topic
    /// have changed. A rejoin that is already requested keeps its reason.
    fn request_rejoin_if_outdated(&mut self, subscribed: &Subscribed, cx: &Context<'_, '_>) {
        if self.rejoin_reason.is_some() {
            return;
        }

        if self.joined_topics != subscribed.topics {
            self.request_rejoin("subscription has changed");
        } else if self
            .assigned_from
            .as_mut()
            .is_some_and(|snapshot| snapshot.is_outdated(cx))
        {
            self.request_rejoin("cached metadata has changed");
        }
    }

    /// The step that gives up partitions before JoinGroup. A member that has lost its generation has lost them all. An
    /// eager member revokes everything. A cooperative one revokes only topics it no longer subscribes to (KIP-429).
    fn release_before_join(&self, subscribed: &Subscribed, cx: &Context<'_, '_>) -> Step {
        let mut owned = cx.subscription.partitions();
        if self.generation == NO_GENERATION {
            return Step::release_if_any(RebalanceEvent::Lost, owned);
        }

        // A member is cooperative only if all its assignors are. CooperativeStickyAssignor is the only such assignor.
        let is_eager = cx.config.assignors != [Assignor::CooperativeSticky];
        if is_eager {
            return Step::Release(RebalanceEvent::Revoked, owned);
        }

        owned.retain(|partition| !subscribed.topics.contains(&partition.topic));
        Step::release_if_any(RebalanceEvent::Revoked, owned)
    }

    /// Takes an assignment from SyncGroup. Returns the next phase, and the step that revokes the partitions that moved.
    fn accept_assignment(
        &mut self,
        assignment: LastAssignment,
        subscribed: &Subscribed,
        cx: &Context<'_, '_>,
    ) -> (Phase, Step) {
        self.group_metadata = self.current_metadata();
        let partitions = assignment.partitions.clone();

        if partitions
            .iter()
            .any(|partition| !subscribed.includes(&partition.topic))
        {
            self.request_rejoin("received assignment does not match the current subscription");
            return (Phase::Idle, Step::Continue);
        }

        self.last_assignment = Some(assignment);
        let revoked = cx.subscription.partitions_except(&partitions);
        // The revoked partitions get their new owners in a second rebalance (KIP-429).
        if !revoked.is_empty() {
            let names = topics::display_all(&revoked);
            self.request_rejoin_and_log(
                "need to revoke partitions and re-join",
                format!("need to revoke partitions {names} as indicated by the current assignment and re-join"),
            );
        }
        (Phase::Assign(partitions), Step::release_if_any(RebalanceEvent::Revoked, revoked))
    }

    fn send_join(&mut self, subscribed: &Subscribed, cx: &mut Context<'_, '_>) -> Result<(), WireError> {
        let in_progress = matches!(self.state, State::Joining | State::Joined { .. } | State::Syncing { .. });
        let topics_unknown = subscribed.pattern.is_some() && !cx.network.metadata.is_current();
        if in_progress || topics_unknown {
            return Ok(());
        }
        let Some(node) = cx.ready_coordinator_not_before(self.next_join_ms) else { return Ok(()) };

        let member = Member {
            rack: cx.rack(),
            topics: subscribed.topics.clone(),
            owned: cx.subscription.partitions(),
            generation: self.generation,
            ..Member::default()
        };
        let protocols = cx.config.assignors.iter().map(|assignor| {
            let metadata = protocol::encode_subscription(*assignor, &member, self.last_assignment.as_ref())?;
            Ok(JoinGroupRequestProtocol { name: assignor.name().to_owned(), metadata, ..Default::default() })
        });

        let body = JoinGroupRequest {
            group_id: cx.config.group_id.clone(),
            session_timeout_ms: cx.config.session_timeout_ms,
            rebalance_timeout_ms: cx.config.max_poll_interval_ms,
            member_id: self.member_id.clone(),
            group_instance_id: cx.config.instance_id.clone(),
            protocol_type: PROTOCOL_TYPE.to_owned(),
            protocols: protocols.collect::<Result<_, WireError>>()?,
            reason: self.rejoin_reason.clone(),
            ..Default::default()
        };

        Logger::COORDINATOR.info(cx.outbox, format_args!("(Re-)joining group"));
        self.joined_topics = member.topics;
        self.state = State::Joining;
        self.round += 1;

        let min_timeout_ms = i64::from(cx.config.max_poll_interval_ms) + JOIN_TIMEOUT_MARGIN_MS;
        let options = SendOptions { min_timeout_ms, earlier: &[cx.cause], ..SendOptions::to(node) };
        cx.send(options, GroupRequest::Membership(self.round), body);
        Ok(())
    }

    fn on_join(&mut self, done: &Completion, cx: &mut Context<'_, '_>) -> Result<(), Exception> {
        // This state remains unless the response is a valid success.
        self.state = State::Retrying;
        let response = done
            .response()
            .unwrap_or_else(|error| JoinGroupResponse { error_code: error.0, ..Default::default() });
        match ErrorCode(response.error_code) {
            ErrorCode::NONE => {}
            ErrorCode::MEMBER_ID_REQUIRED => {
                self.request_rejoin(&format!("need to re-join with the given member-id: {}", response.member_id));
                self.member_id = response.member_id;
                return Ok(());
            }
            error => return self.on_rebalance_error(error, JOIN_GROUP, done.node, cx),
        }

        self.member_id = response.member_id;
        self.generation = response.generation_id;

        let name = response.protocol_name.unwrap_or_default();
        let mut assignors = cx.config.assignors.iter().copied();
        let Some(assignor) = assignors.find(|assignor| assignor.name() == name) else {
            return Err(illegal_state(format!("Coordinator selected invalid assignment protocol: {name}")));
        };

        Logger::COORDINATOR.info(cx.outbox, format_args!(
            "Successfully joined group with generation Generation{{generationId={}, memberId='{}', protocol='{name}'}}",
            self.generation, self.member_id
        ));

        let members = response
            .members
            .into_iter()
            .map(|member| protocol::decode_subscription(assignor, member));
        let members: Vec<Member> = members.collect::<Result<_, _>>().map_err(malformed)?;
        // Only the leader receives the members. It needs metadata for all their topics to assign the partitions.
        for topic in members.iter().flat_map(|member| &member.topics) {
            cx.network.metadata.add(topic, cx.outbox.now_ms());
        }
        self.state = State::Joined { assignor, members, skip_assignment: response.skip_assignment };
        Ok(())
    }

    /// Sends SyncGroup if the member has just joined. The leader first computes the assignment of the whole group.
    fn send_sync(&mut self, cx: &mut Context<'_, '_>) -> Result<(), WireError> {
        let State::Joined { assignor, members, skip_assignment } = &self.state else { return Ok(()) };
        let is_leader = !members.is_empty();
        // The leader needs current metadata to assign the partitions.
        if is_leader && !cx.network.metadata.is_current() {
            return Ok(());
        }
        let Some(node) = cx.ready_coordinator() else { return Ok(()) };

        let topics = members.iter().flat_map(|member| &member.topics).cloned();
        let snapshot = MetadataSnapshot::of(topics.collect(), &cx.network.metadata);
        // A static leader that restarts keeps the group's assignment (KIP-814).
        let assignments =
            if *skip_assignment { Vec::new() } else { assign_partitions(*assignor, members, &snapshot.partitions)? };
        self.assigned_from = is_leader.then_some(snapshot);

        let body = SyncGroupRequest {
            group_id: cx.config.group_id.clone(),
            generation_id: self.generation,
            member_id: self.member_id.clone(),
            group_instance_id: cx.config.instance_id.clone(),
            protocol_type: Some(PROTOCOL_TYPE.to_owned()),
            protocol_name: Some(assignor.name().to_owned()),
            assignments,
            ..Default::default()
        };

        self.state = State::Syncing { assignor: *assignor };
        cx.send(
            SendOptions { earlier: &[cx.cause], ..SendOptions::to(node) },
            GroupRequest::Membership(self.round),
            body,
        );
        Ok(())
    }

    fn on_sync(&mut self, assignor: Assignor, done: &Completion, cx: &mut Context<'_, '_>) -> Result<(), Exception> {
        // This state remains unless the response is a valid success.
        self.state = State::Retrying;
        let result = done
            .response()
            .and_then(|response: SyncGroupResponse| check(response.error_code).map(|()| response));
        let partitions = match result {
            Ok(response) => protocol::decode_assignment(&response.assignment).map_err(malformed)?,
            Err(error) => return self.on_rebalance_error(error, SYNC_GROUP, done.node, cx),
        };

        self.state = State::Stable { heartbeat_in_flight: false };
        self.phase = Phase::RevokeMoved(LastAssignment { assignor, generation: self.generation, partitions });
        self.rejoin_reason = None;
        self.next_heartbeat_ms = cx.after(cx.config.heartbeat_interval_ms);
        self.session_deadline_ms = cx.after(cx.config.session_timeout_ms);
        Ok(())
    }

    /// Handles an error of JoinGroup or SyncGroup, whose name is `api`. Fails if joining again cannot help.
    fn on_rebalance_error(
        &mut self,
        error: ErrorCode,
        api: &str,
        node: i32,
        cx: &mut Context<'_, '_>,
    ) -> Result<(), Exception> {
        cx.coordinator.on_error(node, error);
        let Exception { class, message, .. } = exception(error);
        self.request_rejoin_and_log(
            &format!("rebalance failed due to {class}"),
            format!("rebalance failed due to '{message}' ({class})"),
        );

        match error {
            ErrorCode::UNKNOWN_MEMBER_ID | ErrorCode::ILLEGAL_GENERATION => self.reset_after(error, api),
            ErrorCode::REBALANCE_IN_PROGRESS => {}
            ErrorCode::GROUP_MAX_SIZE_REACHED => {
                let group = &cx.config.group_id;
                let message = format!("Consumer group {group} already has the configured maximum number of members.");
                return Err(exception_with(error, Some(&message)));
            }
            error if error.is_retriable() => self.next_join_ms = cx.retry_at_ms(),
            error => {
                let source = if api == JOIN_GROUP { "in join group response" } else { "from SyncGroup" };
                return Err(cx.fatal_exception(error, &EXPECTED_ERRORS, source));
            }
        }
        Ok(())
    }

    fn send_heartbeat(&mut self, cx: &mut Context<'_, '_>) {
        let State::Stable { heartbeat_in_flight } = self.state else { return };
        if !cx.coordinator.is_known() || cx.reached(self.session_deadline_ms) {
            // The coordinator is unknown, or has not responded for a whole session and has probably moved. The next
            // coordinator gets a full session to respond.
            cx.coordinator.disconnect(cx.network, cx.outbox);
            self.session_deadline_ms = cx.after(cx.config.session_timeout_ms);
        }

        if heartbeat_in_flight {
            return;
        }
        let Some(node) = cx.ready_coordinator_not_before(self.next_heartbeat_ms) else { return };

        let body = HeartbeatRequest {
            group_id: cx.config.group_id.clone(),
            generation_id: self.generation,
            member_id: self.member_id.clone(),
            group_instance_id: cx.config.instance_id.clone(),
            ..Default::default()
        };

        self.state = State::Stable { heartbeat_in_flight: true };
        self.next_heartbeat_ms = cx.after(cx.config.heartbeat_interval_ms);
        cx.send(SendOptions::to(node), GroupRequest::Membership(self.round), body);
    }

    fn on_heartbeat(&mut self, done: &Completion, cx: &mut Context<'_, '_>) -> Result<(), Exception> {
        self.state = State::Stable { heartbeat_in_flight: false };
        let result = done
            .response()
            .and_then(|response: HeartbeatResponse| check(response.error_code));
        match result {
            Ok(()) => {}
            Err(ErrorCode::REBALANCE_IN_PROGRESS) => self.request_rejoin("group is already rebalancing"),
            Err(error @ (ErrorCode::UNKNOWN_MEMBER_ID | ErrorCode::ILLEGAL_GENERATION)) => {
                self.reset_after(error, "HEARTBEAT")
            }
            Err(error @ ErrorCode::FENCED_INSTANCE_ID) => {
                self.reset_after(error, "HEARTBEAT");
                return Err(exception(error));
            }
            Err(error) => {
                cx.coordinator.on_error(done.node, error);
                self.next_heartbeat_ms = cx.retry_at_ms();
                return Ok(());
            }
        }

        // The coordinator has handled the heartbeat, so its time to respond starts again.
        self.session_deadline_ms = cx.after(cx.config.session_timeout_ms);
        Ok(())
    }
}

/// Runs the assignor, and encodes each member's partitions for SyncGroup. Only the leader has `members`, so the result
/// is empty on the others.
fn assign_partitions(
    assignor: Assignor,
    members: &[Member],
    partitions: &Partitions,
) -> Result<Vec<SyncGroupRequestAssignment>, WireError> {
    let mut assignments = Vec::new();
    for (member, assigned) in members.iter().zip(assignor::assign(assignor, members, partitions)) {
        let assignment = protocol::encode_assignment(&assigned)?;
        assignments.push(SyncGroupRequestAssignment { member_id: member.id.clone(), assignment, ..Default::default() });
    }
    Ok(assignments)
}

fn malformed(error: WireError) -> Exception {
    Exception::new("SchemaException", format!("Malformed consumer protocol message: {error}"))
}
