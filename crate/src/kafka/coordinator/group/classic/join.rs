//! JoinGroup and the join phase of a rebalance.
//!
//! In the join phase (`PreparingRebalance`), the coordinator holds each member's JoinGroup request. When all members
//! have joined, or the rebalance timeout expires, it starts a new generation, selects a protocol and a leader, and
//! responds to all of them. The sync phase follows (see `sync`).
//!
//! A protocol is an assignor that a member supports, with the member's subscription. The leader is the member that
//! computes the assignment. Members differ in how they get their id:
//!
//! - A dynamic member has no `group.instance.id`. Its first JoinGroup fails with MEMBER_ID_REQUIRED, which carries a new
//!   id. The member is pending until it joins with that id. Old clients skip this step.
//! - A static member has a `group.instance.id`. After a restart it gets a new id, and replaces its earlier self.
//!
//! A group has one phase timer, which limits whichever of the two phases is in progress.

use bytes::Bytes;

use super::{ClassicGroup, ClassicMember};
use crate::basics::ordered::BTreeMap;
use crate::kafka::coordinator::RequestToken;
use crate::kafka::coordinator::group::embedded::{common_protocols, protocols_of};
use crate::kafka::coordinator::group::shard::Deadline;
use crate::kafka::coordinator::group::{Client, Context, GroupResponse, Identity, millis};
use crate::protocol::node::{Duration, GroupState, Note, RemovalReason, Rng};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::group_records::ClassicProtocol;
use crate::protocol::wire::messages::join_group::{JoinGroupRequest, JoinGroupResponse, JoinGroupResponseMember};

/// The first version of JoinGroup in which a dynamic member obtains its id, and then joins with it (KIP-394).
pub(crate) const MEMBER_ID_REQUIRED_VERSION: i16 = 4;
/// The first version of JoinGroup that can tell a returning static leader to keep the assignment (KIP-814).
const SKIP_ASSIGNMENT_VERSION: i16 = 9;
/// Kafka's limit on a new member's first join, which keeps clients that retry from piling up members.
const NEW_MEMBER_JOIN_TIMEOUT: Duration = Duration::from_ms(300_000);
/// Keeps a rebalance timeout of zero from extending the join phase in a busy loop.
const JOIN_EXTENSION_MIN_MS: i32 = 100;

/// The first rebalance of an empty group waits for as long as members keep arriving (KIP-134).
#[derive(Debug, Clone, Copy)]
pub(crate) struct InitialDelay {
    /// How much of the rebalance timeout is left after the current delay.
    remaining_ms: i32,
    /// Whether a member has joined during the current delay.
    member_arrived: bool,
}

pub(crate) fn join_error(member_id: &str, error: ErrorCode) -> GroupResponse {
    let member_id = member_id.to_string();
    GroupResponse::Join(JoinGroupResponse { error_code: error.0, member_id, ..Default::default() })
}

/// Generates a member id: the prefix, then a version 4 UUID in its hexadecimal form.
fn generate_member_id(prefix: &str, rng: &mut Rng) -> String {
    // The five groups of a UUID, without the fixed version digit `4` and the variant bits.
    let [first, second, third, fourth, fifth] = [32, 16, 12, 14, 48].map(|bits| rng.below(1 << bits));
    let fourth_with_variant = fourth | 0x8000;
    format!("{prefix}-{first:08x}-{second:04x}-4{third:03x}-{fourth_with_variant:04x}-{fifth:012x}")
}

impl ClassicMember {
    pub(crate) fn new(client: &Client, request: &JoinGroupRequest) -> ClassicMember {
        ClassicMember {
            instance_id: request.group_instance_id.clone(),
            client_id: client.id.clone(),
            client_host: client.host.clone(),
            rebalance_timeout_ms: request.rebalance_timeout_ms,
            session_timeout_ms: request.session_timeout_ms,
            protocols: protocols_of(request),
            assignment: Bytes::new(),
        }
    }
}

impl ClassicGroup {
    pub(crate) fn join(
        &mut self,
        cx: &mut Context<'_>,
        token: RequestToken,
        client: &Client,
        request: &JoinGroupRequest,
    ) {
        let member_id = &request.member_id;
        let member = ClassicMember::new(client, request);
        if !self.has_room_for(member_id, cx.shared.settings.classic_size_max) {
            self.pending_members.remove(member_id);
            self.remove_member(cx, member_id, RemovalReason::GroupFull);
            cx.respond_now(token, join_error("", ErrorCode::GROUP_MAX_SIZE_REACHED));
        } else if !self.supports(&request.protocol_type, &member.protocols) {
            cx.respond_now(token, join_error(member_id, ErrorCode::INCONSISTENT_GROUP_PROTOCOL));
        } else if member_id.is_empty() {
            self.join_without_id(cx, token, client, request, member);
        } else if member.instance_id.is_none() && self.pending_members.contains(member_id) {
            // A new member joins again, with the id that it received in MEMBER_ID_REQUIRED.
            self.pending_members.remove(member_id);
            self.add_member(cx, token, &request.protocol_type, member_id, member);
        } else {
            self.rejoin(cx, token, member_id, member);
        }
    }

    /// Handles the join of a member that has no id yet: a new member, or a restarted static one.
    fn join_without_id(
        &mut self,
        cx: &mut Context<'_>,
        token: RequestToken,
        client: &Client,
        request: &JoinGroupRequest,
        member: ClassicMember,
    ) {
        let instance_id = member.instance_id.as_ref();
        let new_id = generate_member_id(instance_id.unwrap_or(&client.id), cx.rng);
        let predecessor = instance_id
            .and_then(|instance_id| self.static_members.get(instance_id))
            .cloned();

        if let Some(old_id) = predecessor {
            self.replace_static_member(cx, token, client, &old_id, &new_id, member);
        } else if instance_id.is_none() && client.api_version >= MEMBER_ID_REQUIRED_VERSION {
            cx.schedule(Deadline::Session.of(&self.id, &new_id), millis(member.session_timeout_ms));
            cx.respond_now(token, join_error(&new_id, ErrorCode::MEMBER_ID_REQUIRED));
            self.pending_members.insert(new_id);
        } else {
            self.add_member(cx, token, &request.protocol_type, &new_id, member);
        }
    }

    /// Whether the size limit admits the member. During the join phase only the members that have rejoined count, so
    /// that an oversized group shrinks.
    fn has_room_for(&self, member_id: &str, size_max: usize) -> bool {
        match self.state {
            GroupState::PreparingRebalance => {
                self.held_requests.contains_key(member_id) || self.held_requests.len() < size_max
            }
            _ => self.members.contains_key(member_id) || self.members.len() < size_max,
        }
    }

    fn protocol_lists(&self) -> impl Iterator<Item = &[ClassicProtocol]> {
        self.members.values().map(|member| member.protocols.as_slice())
    }

    /// Whether a member with these protocols may join: it has the group's protocol type, and shares at least one
    /// protocol with all current members.
    fn supports(&self, protocol_type: &str, protocols: &[ClassicProtocol]) -> bool {
        let has_group_type = self.state == GroupState::Empty || protocol_type == self.protocol_type;
        if protocol_type.is_empty() || !has_group_type {
            return false;
        }
        !common_protocols(self.protocol_lists().chain([protocols])).is_empty()
    }

    /// Each member votes for its first protocol that all members support. A tie goes to the first name.
    pub(crate) fn select_protocol(&self) -> Option<String> {
        let candidates = common_protocols(self.protocol_lists());
        let mut votes = BTreeMap::new();
        for protocols in self.protocol_lists() {
            let choice = protocols
                .iter()
                .find(|protocol| candidates.contains(protocol.name.as_str()))?;
            *votes.entry(&choice.name).or_insert(0) += 1;
        }

        // `max_by_key` returns the last of equal elements, so the names are reversed.
        votes
            .into_iter()
            .rev()
            .max_by_key(|(_, count)| *count)
            .map(|(name, _)| name.clone())
    }

    fn add_member(
        &mut self,
        cx: &mut Context<'_>,
        token: RequestToken,
        protocol_type: &str,
        member_id: &str,
        member: ClassicMember,
    ) {
        self.protocol_type = protocol_type.to_string();
        if let Some(delay) = &mut self.initial_delay {
            delay.member_arrived = true;
        }

        self.note_joined(cx, member_id, &member.client_id);
        self.insert_member(member_id.to_string(), member);
        self.new_members.insert(member_id.to_string());
        cx.schedule(Deadline::Session.of(&self.id, member_id), NEW_MEMBER_JOIN_TIMEOUT);
        self.await_generation(cx, token, member_id);
    }

    fn note_joined(&self, cx: &mut Context<'_>, member_id: &str, client_id: &str) {
        cx.note(Note::MemberJoined {
            group: self.id.clone(),
            member_id: member_id.into(),
            client_id: client_id.into(),
        });
    }

    fn rejoin(&mut self, cx: &mut Context<'_>, token: RequestToken, member_id: &str, update: ClassicMember) {
        let is_unchanged = match self.check_member(Identity::new(member_id, &update.instance_id)) {
            Ok(member) => member.protocols == update.protocols,
            Err(error) => return cx.respond_now(token, join_error(member_id, error)),
        };

        // A member that rejoins with unchanged protocols has probably lost its response, and gets it again without a
        // rebalance. The exception is the leader of a stable group, which rejoins in order to trigger a rebalance, for
        // example when a topic has grown.
        let is_retry = match self.state {
            GroupState::CompletingRebalance => is_unchanged,
            GroupState::Stable => is_unchanged && !self.is_leader(member_id),
            _ => false,
        };
        if is_retry {
            return cx.respond_now(token, GroupResponse::Join(self.join_response(member_id)));
        }

        self.update_member(member_id, update);
        self.await_generation(cx, token, member_id);
    }

    fn update_member(&mut self, member_id: &str, update: ClassicMember) {
        if let Some(member) = self.members.get_mut(member_id) {
            member.protocols = update.protocols;
            member.rebalance_timeout_ms = update.rebalance_timeout_ms;
            member.session_timeout_ms = update.session_timeout_ms;
        }
    }

    /// A restarted static member takes over its predecessor's assignment. A stable group does not rebalance for it.
    fn replace_static_member(
        &mut self,
        cx: &mut Context<'_>,
        token: RequestToken,
        client: &Client,
        old_id: &str,
        new_id: &str,
        update: ClassicMember,
    ) {
        let before = self.clone();
        // If the old member was the leader, `insert_member` makes the new member the leader in its place.
        if self.is_leader(old_id) {
            self.leader = None;
        }
        if let Some(member) = self.members.remove(old_id) {
            self.insert_member(new_id.to_string(), member);
        }
        self.update_member(new_id, update);

        // No new generation will store the new member id, so it is stored now. If that fails, the replacement is undone.
        let keeps_generation = self.state == GroupState::Stable && self.select_protocol() == self.protocol_name;
        if keeps_generation && let Err(error) = cx.append_without_replay(&[self.to_record()]) {
            *self = before;
            return cx.respond_now(token, join_error("", error));
        }

        self.release_member(cx, old_id, RemovalReason::Replaced);
        self.note_joined(cx, new_id, &client.id);
        self.renew_session(cx, new_id);
        if !keeps_generation {
            return self.await_generation(cx, token, new_id);
        }

        self.note_assignment(cx, new_id);
        let mut response = self.join_response(new_id);
        if client.api_version >= SKIP_ASSIGNMENT_VERSION {
            response.skip_assignment = self.is_leader(new_id);
        } else {
            // An older client would compute an assignment if it knew that it leads.
            response.leader = before.leader.unwrap_or_default();
            response.members.clear();
        }
        cx.respond(token, GroupResponse::Join(response));
    }

    /// Starts a rebalance if none is in the join phase, and holds the member's JoinGroup until the next generation.
    fn await_generation(&mut self, cx: &mut Context<'_>, token: RequestToken, member_id: &str) {
        self.begin_join_phase(cx);
        self.hold(cx, member_id, token);
        self.complete_join_if_ready(cx);
    }

    /// Starts a rebalance, or advances the one in progress.
    pub(crate) fn rebalance(&mut self, cx: &mut Context<'_>) {
        self.begin_join_phase(cx);
        self.complete_join_if_ready(cx);
    }

    fn begin_join_phase(&mut self, cx: &mut Context<'_>) {
        match self.state {
            GroupState::PreparingRebalance => return,
            GroupState::CompletingRebalance => self.abort_sync(cx, ErrorCode::REBALANCE_IN_PROGRESS),
            _ => {}
        }

        let timeout_ms = self.rebalance_timeout_ms();
        if self.state == GroupState::Empty {
            self.delay_first_generation(cx, cx.shared.settings.initial_rebalance_delay_ms, timeout_ms);
        } else {
            cx.schedule(self.phase_timer(), millis(timeout_ms));
        }

        self.unsynced_members.clear();
        self.transition(cx, GroupState::PreparingRebalance);
    }

    /// Delays the end of the join phase by `delay_ms`. `budget_ms` is the most that this and later delays may take.
    fn delay_first_generation(&mut self, cx: &mut Context<'_>, delay_ms: i32, budget_ms: i32) {
        self.initial_delay = Some(InitialDelay { remaining_ms: budget_ms - delay_ms, member_arrived: false });
        cx.schedule(self.phase_timer(), millis(delay_ms));
    }

    pub(super) fn on_join_timeout(&mut self, cx: &mut Context<'_>) {
        match self.initial_delay.take() {
            // A member arrived during the initial delay and time remains, so the group waits for more members.
            Some(InitialDelay { remaining_ms: budget_ms @ 1.., member_arrived: true }) => {
                let delay_ms = cx.shared.settings.initial_rebalance_delay_ms.min(budget_ms);
                self.delay_first_generation(cx, delay_ms, budget_ms);
            }
            _ => self.complete_join(cx),
        }
    }

    pub(super) fn complete_join_if_ready(&mut self, cx: &mut Context<'_>) {
        let all_joined = self.held_requests.len() == self.members.len() && self.pending_members.is_empty();
        if self.state == GroupState::PreparingRebalance && self.initial_delay.is_none() && all_joined {
            self.complete_join(cx);
        }
    }

    /// Removes the dynamic members that have not rejoined. Static members stay until their sessions expire.
    fn remove_absent_members(&mut self, cx: &mut Context<'_>) {
        let mut absent = Vec::new();
        for (member_id, member) in &self.members {
            if member.instance_id.is_none() && !self.held_requests.contains_key(member_id) {
                absent.push(member_id.clone());
            }
        }
        for member_id in absent {
            self.remove_member(cx, &member_id, RemovalReason::RebalanceTimeout);
        }
    }

    /// Ends the join phase: starts the next generation, and responds to the held JoinGroup requests.
    fn complete_join(&mut self, cx: &mut Context<'_>) {
        self.remove_absent_members(cx);

        // Only static members remain, and none has rejoined to lead the group, so the phase is extended.
        if self.held_requests.is_empty() && !self.members.is_empty() {
            return cx.schedule(self.phase_timer(), millis(self.rebalance_timeout_ms().max(JOIN_EXTENSION_MIN_MS)));
        }

        let has_leader_rejoined = self
            .leader
            .as_ref()
            .is_some_and(|leader| self.held_requests.contains_key(leader));
        if !has_leader_rejoined {
            self.leader = self.held_requests.keys().next().cloned();
        }

        self.generation = self.generation.saturating_add(1);
        self.protocol_name = self.select_protocol();
        self.subscribed_topics = self.read_subscriptions();
        if self.members.is_empty() {
            cx.cancel(self.phase_timer());
            self.transition(cx, GroupState::Empty);
            // If this fails, the next coordinator loads the previous members and their sessions expire.
            let _ = cx.append_without_replay(&[self.to_record()]);
            return;
        }

        self.begin_sync_phase(cx);
    }

    /// Responds to the held JoinGroup requests, and starts to wait for every member's SyncGroup.
    fn begin_sync_phase(&mut self, cx: &mut Context<'_>) {
        self.transition(cx, GroupState::CompletingRebalance);
        for (member_id, token) in std::mem::take(&mut self.held_requests) {
            cx.respond_now(token, GroupResponse::Join(self.join_response(&member_id)));
        }
        for member_id in self.members.keys() {
            self.renew_session(cx, member_id);
        }

        self.new_members.clear();
        self.unsynced_members = self.members.keys().cloned().collect();
        cx.schedule(self.phase_timer(), millis(self.rebalance_timeout_ms()));
    }

    fn join_response(&self, member_id: &str) -> JoinGroupResponse {
        let members = self.members.iter().map(|(id, member)| JoinGroupResponseMember {
            member_id: id.clone(),
            group_instance_id: member.instance_id.clone(),
            metadata: member.subscription(&self.protocol_name),
            ..Default::default()
        });
        JoinGroupResponse {
            generation_id: self.generation,
            protocol_type: Some(self.protocol_type.clone()),
            protocol_name: self.protocol_name.clone(),
            leader: self.leader.clone().unwrap_or_default(),
            member_id: member_id.to_string(),
            members: if self.is_leader(member_id) { members.collect() } else { Vec::new() },
            ..Default::default()
        }
    }
}
