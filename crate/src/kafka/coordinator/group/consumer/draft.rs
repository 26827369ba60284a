//! An uncommitted change to a consumer or share group. A draft that fails validation or cannot be appended is dropped,
//! and leaves no trace in the group, its timers or the notes.
//!
//! A request takes a [`Draft`] of the group, edits it, and calls [`Draft::commit`]. That appends the records of what has
//! changed, replaces the shard's group, and only then updates the timers and emits the notes.
//!
//! The group epoch rises with each change of members, subscriptions or topics. A member's target is the assignment that
//! the coordinator has computed for it, and the assignment epoch is the group epoch of those targets. A member's
//! `current` assignment is what it owns now, in its own member epoch.

use std::sync::Arc;

use super::assignor::MemberSpec;
use super::{Assignment, CurrentAssignment, JOIN_EPOCH, ModernGroup, PartitionId, Protocol, with_names};
use crate::kafka::coordinator::group::shard::{Deadline, Group, note_state};
use crate::kafka::coordinator::group::{Context, GroupShard, share};
use crate::kafka::metadata::MetadataImage;
use crate::protocol::node::{Duration, Note, RemovalReason};
use crate::protocol::wire::ErrorCode;

/// Kafka's delay before a timer whose append failed runs again.
const TIMER_RETRY_BACKOFF: Duration = Duration::from_ms(500);

/// A copy-on-write view of a group: a heartbeat that changes nothing does not copy it.
pub(crate) struct Draft {
    group: Arc<ModernGroup>,
    /// The id of the member that this draft has added.
    joined: Option<String>,
    removed: Vec<(String, RemovalReason)>,
}

impl std::ops::Deref for Draft {
    type Target = ModernGroup;

    fn deref(&self) -> &ModernGroup {
        &self.group
    }
}

impl ModernGroup {
    pub(crate) fn draft(self: &Arc<Self>) -> Draft {
        Draft { group: Arc::clone(self), joined: None, removed: Vec::new() }
    }
}

impl Draft {
    pub(crate) fn edit(&mut self) -> &mut ModernGroup {
        Arc::make_mut(&mut self.group)
    }

    /// Adds the member unless it exists. A static member takes over the partitions of its instance's previous member.
    pub(crate) fn add_member(&mut self, member_id: &str, instance_id: Option<&str>) {
        let predecessor = self
            .static_member(instance_id)
            .map(|(id, member)| (id.clone(), Arc::clone(member)));
        if let Some((old_id, mut member)) = predecessor {
            self.remove_member(old_id, RemovalReason::Replaced);
            // The new run of the instance starts at the join epoch, as any member that joins.
            let current = &mut Arc::make_mut(&mut member).current;
            current.epoch = JOIN_EPOCH;
            current.previous_epoch = JOIN_EPOCH;
            self.edit().members.insert(member_id.to_string(), member);
        } else if self.members.contains_key(member_id) {
            return;
        }

        self.edit().member_mut(member_id).metadata.instance_id = instance_id.map(str::to_string);
        self.joined = Some(member_id.to_string());
    }

    pub(crate) fn remove_member(&mut self, member_id: String, reason: RemovalReason) {
        self.edit().rejoining.remove(&member_id);
        if self.edit().members.remove(&member_id).is_some() {
            self.removed.push((member_id, reason));
        }
    }

    /// Removes a member that has missed a deadline. If the append fails, the timer is set again for a retry.
    pub(crate) fn expire_member(
        mut self,
        shard: &mut GroupShard,
        cx: &mut Context<'_>,
        member_id: String,
        missed: Deadline,
    ) {
        let task = missed.of(&self.id, &member_id);
        let reason = match missed {
            Deadline::Session => RemovalReason::SessionTimeout,
            Deadline::Rebalance | Deadline::Sync => RemovalReason::RebalanceTimeout,
        };
        self.remove_member(member_id, reason);
        if self.commit_removals(shard, cx).is_err() {
            cx.schedule(task, TIMER_RETRY_BACKOFF);
        }
    }

    /// Computes the targets for the group epoch, at most once per assignment interval.
    pub(crate) fn update_targets(&mut self, cx: &Context<'_>) {
        if self.assignment_epoch >= self.epoch {
            return;
        }
        let interval_ms = self.assignment_interval_ms(cx);
        let age_ms = cx.now.wall_ms.saturating_sub(self.assignment_timestamp_ms);
        // A timestamp of 0 means that no targets have been computed yet. The age is negative if the clock was set back.
        let is_recent = self.assignment_timestamp_ms != 0 && (0..i64::from(interval_ms)).contains(&age_ms);
        if is_recent {
            return;
        }

        let specs = self.members.values().map(|member| MemberSpec {
            instance_id: member.metadata.instance_id.as_deref(),
            topics: self.topics_of(member, cx.image),
            previous: &member.target,
        });
        let specs: Vec<_> = specs.collect();
        let targets = match self.protocol {
            Protocol::Consumer => {
                let assignor = self
                    .preferred_assignor()
                    .unwrap_or(cx.shared.settings.default_assignor());
                assignor.assign(&specs, self.is_homogeneous())
            }
            Protocol::Share => share::assign(&specs, self.is_homogeneous(), &self.partitions.initialized),
        };

        let group = self.edit();
        for (member, target) in group.members.values_mut().zip(targets) {
            if member.target != target {
                Arc::make_mut(member).target = target;
            }
        }
        group.assignment_epoch = group.epoch;
        group.assignment_timestamp_ms = cx.now.wall_ms;
    }

    /// Moves a member one step towards its target assignment. `reported` is the partitions that the member says it
    /// owns.
    ///
    /// A member that is up to date, or has yet to confirm a revocation, stays in its epoch and loses only the topics
    /// that it has unsubscribed from. Any other member must first revoke the partitions outside its target. If there
    /// are none, it enters the new epoch and receives the partitions of its target that no other member owns.
    pub(super) fn reconcile(
        &mut self,
        image: &MetadataImage,
        member_id: &str,
        subscription_changed: bool,
        reported: Option<&Assignment>,
    ) {
        let Some(member) = self.members.get(member_id) else { return };
        let keeps_epoch =
            member.current.is_reconciled(self.assignment_epoch) || member.current.awaits_revocation(reported);
        if keeps_epoch && !subscription_changed {
            return;
        }

        let topics = self.topics_of(member, image);
        let is_subscribed = |(topic_id, _): &PartitionId| topics.contains_key(topic_id);
        let mut next = member.current.clone();
        if keeps_epoch {
            next.retain(is_subscribed, reported);
        } else {
            next.revoking.clear();
            next.retain(|partition| is_subscribed(partition) && member.target.contains(partition), reported);
            if next.revoking.is_empty() {
                let target = member.target.iter().copied().filter(is_subscribed);
                next.advance(self.assignment_epoch, target, &self.unreleased_partitions(member));
            }
        }

        if next != member.current {
            self.debug_check_step(&member.current, &next);
            self.edit().member_mut(member_id).current = next;
        }
    }

    /// Asserts the invariants of one step of reconciliation, from `current` to `next`.
    fn debug_check_step(&self, current: &CurrentAssignment, next: &CurrentAssignment) {
        debug_assert!(next.epoch == current.epoch || next.revoking.is_empty(), "revocation precedes a new epoch");

        let is_gained = |id: &PartitionId| next.epoch_of(id).is_some() && current.epoch_of(id).is_none();
        let mut owned = self.members.values().flat_map(|owner| owner.current.owned());
        debug_assert!(!owned.any(is_gained), "a member gains only partitions that have no owner");
    }

    /// Commits a draft that only removes members. The group becomes classic again if only classic members remain.
    pub(crate) fn commit_removals(mut self, shard: &mut GroupShard, cx: &mut Context<'_>) -> Result<(), ErrorCode> {
        if self.removed.is_empty() {
            return Ok(());
        }
        if self.can_downgrade(&cx.shared.settings) {
            return shard.downgrade(cx, &self, /* needs_rebalance */ true);
        }
        self.edit().track_regexes();
        self.edit().bump_epoch(cx.image);
        self.commit(shard, cx)
    }

    /// Appends the differences from the shard's group, and replaces that group.
    pub(crate) fn commit(&self, shard: &mut GroupShard, cx: &mut Context<'_>) -> Result<(), ErrorCode> {
        let (old, mut records) = match shard.groups.get(&self.id) {
            // The draft was never edited.
            Some(Group::Consumer(old) | Group::Share(old)) if Arc::ptr_eq(old, &self.group) => return Ok(()),
            Some(Group::Consumer(old) | Group::Share(old)) => (Some(Arc::clone(old)), Vec::new()),
            // The group is new, or it replaces a classic group, whose record must be deleted.
            classic => (None, classic.map(Group::tombstones).unwrap_or_default()),
        };
        debug_assert!(
            old.as_ref()
                .is_none_or(|old| old.epoch <= self.epoch && old.assignment_epoch <= self.assignment_epoch),
            "a group's epochs never decrease"
        );

        records.extend(self.records_since(old.as_deref(), cx.image));
        cx.append_without_replay(&records)?;

        let replaced = shard
            .groups
            .insert(self.id.clone(), Group::modern(Arc::clone(&self.group)));
        if let Some(Group::Classic(mut classic)) = replaced {
            classic.deactivate(cx);
            for member_id in self.members.keys() {
                self.renew_session(cx, member_id);
            }
        }

        self.publish_membership(cx);
        self.publish_assignments(cx, old.as_deref());
        if old.is_none_or(|old| (old.state(), old.epoch) != (self.state(), self.epoch)) {
            note_state(cx, &self.id, self.state(), self.epoch);
        }
        Ok(())
    }

    /// Emits a note, and updates the revocation timer, for each member whose assignment has changed since `old`.
    fn publish_assignments(&self, cx: &mut Context<'_>, old: Option<&ModernGroup>) {
        for (member_id, before, member) in self.changed_members(old) {
            if before.is_none_or(|before| before.current != member.current) {
                self.update_revocation_timer(cx, member_id, member);
                cx.note(Note::MemberAssigned {
                    group: self.id.clone(),
                    member_id: member_id.clone(),
                    generation: member.current.epoch,
                    partitions: with_names(cx.image, member.current.owned()),
                });
            }
        }
    }

    /// Notes who has joined and who was removed, and stops the timers of the latter.
    pub(crate) fn publish_membership(&self, cx: &mut Context<'_>) {
        for (member_id, reason) in &self.removed {
            self.cancel_timers(cx, member_id);
            cx.note(Note::MemberRemoved { group: self.id.clone(), member_id: member_id.clone(), reason: *reason });
        }
        if let Some(member_id) = self.joined.clone()
            && let Some(member) = self.members.get(&member_id)
        {
            let client_id = member.metadata.client_id.clone();
            cx.note(Note::MemberJoined { group: self.id.clone(), member_id, client_id });
        }
    }
}
