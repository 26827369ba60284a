//! Members that time out, and groups that rebalance repeatedly.
//!
//! A group that grows or shrinks must rebalance, which is no finding. A rebalance counts as a *repeat* only if a new
//! member has replaced a removed one, or if the members have not changed at all.
//!
//! A *real* client is an application on a socket, as opposed to a simulated client. Only real clients get findings. A
//! function that returns `Option<()>` does so only to return early with `?`.

use super::burst::Burst;
use super::{Context, Finding, FindingCause, FindingKind, Severity};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{Duration, GroupState, Note, RemovalReason, TopicPartition};
use crate::simulator::script::ClientKind;

/// How many repeated rebalances within [`WINDOW`] are a finding.
const REBALANCES_MIN: usize = 5;
/// The window is long enough for that many default session timeouts of 45 s.
const WINDOW: Duration = Duration::from_ms(300_000);
/// A cooperative assignor takes two rebalances for one change of members.
const REBALANCES_PER_CHANGE_MAX: u32 = 2;

#[derive(Default)]
pub(super) struct Groups {
    by_id: BTreeMap<String, Group>,
}

#[derive(Default)]
struct Group {
    /// The real clients, by member id.
    members: BTreeMap<String, Member>,
    has_had_simulated_member: bool,
    /// The generation in which the group was last stable.
    stable_generation: i32,
    /// Members that were removed and that no later member has replaced.
    vacancies: u32,
    /// A member has filled a vacancy since the last rebalance.
    has_replacement: bool,
    /// How many rebalances have completed since a member last joined or was removed.
    rebalances_with_same_members: u32,
    /// The recent repeats.
    repeats: Burst,
}

struct Member {
    client_id: String,
    partitions: Vec<TopicPartition>,
}

/// The timeout for which a member was removed, or `None` if it was removed for another reason.
///
/// A client that closes without leaving its group intends its session to expire, so that does not count as a timeout.
pub(super) fn timeout_of(cx: &Context<'_>, member_id: &str, reason: RemovalReason) -> Option<FindingCause> {
    let member = cx.lab.real_member(member_id);
    if member.is_some_and(|member| member.has_closed_without_leaving()) {
        return None;
    }

    match reason {
        RemovalReason::SessionTimeout => Some(FindingCause::SessionTimeout),
        RemovalReason::RebalanceTimeout => Some(FindingCause::RebalanceTimeout),
        RemovalReason::Left => member?.has_poll_timeout.then_some(FindingCause::PollTimeout),
        _ => None,
    }
}

/// Reports a removed member, if it was removed for a timeout.
fn report_timeout(
    cx: &mut Context<'_>,
    group: &str,
    member_id: &str,
    client_id: String,
    reason: RemovalReason,
) -> Option<()> {
    let cause = timeout_of(cx, member_id, reason)?;
    let real = cx.lab.real_member(member_id);

    // Neither a killed process nor a client that starts over after a cut connection can leave its group. Such a timeout
    // is no fault of the application.
    let is_disconnected = real.is_some_and(|member| member.connections.is_empty());
    let is_restart = is_disconnected && cause != FindingCause::PollTimeout;

    cx.report(Finding {
        client: Some(real.map_or(client_id, |member| member.name.clone())),
        group: Some(group.to_owned()),
        cause: Some(cause),
        severity: if is_restart { Severity::Advice } else { Severity::Harm },
        ..cx.finding(FindingKind::MemberTimedOut, None, 1)
    });
    Some(())
}

/// A share group's members keep fetching while the assignment changes, so a new epoch costs nothing.
fn is_share_group(cx: &Context<'_>, id: &str) -> bool {
    let mut clients = cx.lab.frame_observers().flat_map(|frames| frames.clients());
    clients.any(|client| client.kind == ClientKind::ShareConsumer && client.group.as_deref() == Some(id))
}

impl Groups {
    pub(crate) fn observe(&mut self, cx: &mut Context<'_>, note: &Note) -> Option<()> {
        match note {
            Note::MemberJoined { group, member_id, client_id } => {
                self.by_id
                    .entry(group.clone())
                    .or_default()
                    .join(cx, member_id, client_id);
            }
            Note::MemberAssigned { group, member_id, partitions, .. } => {
                let member = self.by_id.get_mut(group)?.members.get_mut(member_id)?;
                member.partitions.clone_from(partitions);
            }
            Note::MemberRemoved { group: id, member_id, reason } => {
                let group = self.by_id.get_mut(id)?;
                group.vacancies += 1;
                group.rebalances_with_same_members = 0;
                let client_id = group.members.remove(member_id)?.client_id;
                report_timeout(cx, id, member_id, client_id, *reason)?;
            }
            Note::GroupStateChanged { group, state: GroupState::Dead, .. } => {
                self.by_id.remove(group);
            }
            Note::GroupStateChanged { group, state: GroupState::Stable, generation } => {
                self.by_id.get_mut(group)?.complete_rebalance(cx, group, *generation);
            }
            _ => {}
        }

        Some(())
    }

    pub(crate) fn partitions_of(&self, group: &str, member_id: &str) -> Option<&[TopicPartition]> {
        Some(&self.by_id.get(group)?.members.get(member_id)?.partitions)
    }

    /// Whether the group has ever had a simulated member, whose fetches are not observed.
    pub(crate) fn has_had_simulated_member(&self, group: &str) -> bool {
        self.by_id
            .get(group)
            .is_some_and(|group| group.has_had_simulated_member)
    }
}

impl Group {
    fn join(&mut self, cx: &Context<'_>, member_id: &str, client_id: &str) {
        self.has_replacement |= self.vacancies > 0;
        self.vacancies = self.vacancies.saturating_sub(1);
        self.rebalances_with_same_members = 0;

        if cx.lab.has_real_client(client_id) {
            self.members
                .insert(member_id.into(), Member { client_id: client_id.into(), partitions: Vec::new() });
        } else {
            self.has_had_simulated_member = true;
        }
    }

    /// Counts a completed rebalance as a repeat if it has replaced a member, or if no change of members explains it.
    fn complete_rebalance(&mut self, cx: &mut Context<'_>, id: &str, generation: i32) {
        // A new coordinator announces the stable generation that it has loaded, which is not a rebalance.
        if generation == self.stable_generation {
            return;
        }
        self.stable_generation = generation;

        self.rebalances_with_same_members += 1;
        let is_repeat = self.has_replacement || self.rebalances_with_same_members > REBALANCES_PER_CHANGE_MAX;
        self.has_replacement = false;

        let has_real_member = !self.members.is_empty();
        if is_repeat && has_real_member && !is_share_group(cx, id) {
            let count = self.repeats.add(cx.event.at, REBALANCES_MIN, WINDOW);
            cx.report(Finding { group: Some(id.into()), ..cx.finding(FindingKind::RepeatedRebalances, None, count) });
        }
    }
}
