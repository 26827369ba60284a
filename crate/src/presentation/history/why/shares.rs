//! Explains a record in a share group: each of its deliveries, and why it was delivered again or archived.
//!
//! Each change of the record's state becomes a [`CausalStep`] of the explanation. A release, an expired lock and the
//! like make the record available again. That becomes the *cause* of the [`Diagnosis`] only when the record is
//! delivered again.

use super::close_or_crash::first_close_or_crash;
use super::context::Context;
use super::{CausalEvent, CausalStep, Diagnosis, RootCause, WhyQuery, WhyReason};
use crate::protocol::node::{AcknowledgeType, Note, RecordState, ShareTransition, TopicPartition, TransitionCause};
use crate::simulator::sim::Event;

/// The changes of record states in share groups that an event reports.
pub(crate) fn share_transitions(event: &Event) -> impl Iterator<Item = &ShareTransition> {
    event.notes().filter_map(|note| match note {
        Note::ShareTransition(transition) => Some(&**transition),
        _ => None,
    })
}

/// Whether a transition concerns this offset of this group and partition.
pub(crate) fn transition_covers(
    transition: &ShareTransition,
    group: &str,
    partition: &TopicPartition,
    offset: i64,
) -> bool {
    transition.group == group
        && transition.partition == *partition
        && (transition.first_offset..=transition.last_offset).contains(&offset)
}

/// Explains a record in the query's share group. If the query names neither a group nor a client, every share group of
/// the partition is tried. The result is then that of the first group with a cause, or else that of the last group.
pub(super) fn explain(cx: &Context<'_>, query: &WhyQuery) -> Option<Diagnosis> {
    let partition = query.partition.as_ref()?;
    let offset = query.offset?;
    let is_queried = |group: &String| match &query.group {
        Some(queried) => queried == group,
        None => query.client.is_none(),
    };

    let shares = cx.observer.history.shares.partitions.iter();
    let mut chosen: Option<Diagnosis> = None;
    for share in shares.filter(|share| share.partition == *partition && is_queried(&share.group)) {
        let diagnosis = deliveries(cx, &share.group, partition, offset);
        if diagnosis.cause.is_some() {
            return Some(diagnosis);
        }
        chosen = Some(diagnosis);
    }
    chosen
}

/// The record's deliveries in one group, with the newest step first.
fn deliveries(cx: &Context<'_>, group: &str, partition: &TopicPartition, offset: i64) -> Diagnosis {
    let mut tracker = DeliveryTracker::default();
    for event in cx.events() {
        for note in event.notes() {
            match note {
                Note::ShareTransition(transition) if transition_covers(transition, group, partition, offset) => {
                    tracker.add_transition(cx, event, transition)
                }
                Note::SharePartitionLoaded { group: loaded_group, partition: loaded, leader_epoch, start_offset }
                    if loaded_group == group && loaded == partition && *start_offset <= offset =>
                {
                    tracker.add_load(cx, event, *leader_epoch, *start_offset);
                }
                _ => {}
            }
        }
    }

    tracker.diagnosis.steps.reverse();
    tracker.diagnosis
}

/// Collects one record's transitions, in the order of their events.
#[derive(Default)]
struct DeliveryTracker {
    /// What is known so far, with the oldest step first.
    diagnosis: Diagnosis,
    /// The number of the event in which a member acquired the record, while that member still has it.
    acquired_in: Option<u64>,
    /// Why the record is available again. The next acquisition makes it the cause.
    pending_cause: Option<RootCause>,
}

impl DeliveryTracker {
    /// Adds a load of the share partition, with a start offset that is not past the record.
    ///
    /// A negative leader epoch marks a note of the group coordinator, which reports that an administrator has reset the
    /// start offset. Any other load is by a new partition leader, which does not know the record's lock.
    fn add_load(&mut self, cx: &Context<'_>, event: &Event, leader_epoch: i32, start_offset: i64) {
        let was_delivered = !self.diagnosis.steps.is_empty();
        let is_reset = leader_epoch < 0;
        if is_reset && was_delivered {
            // The reset explains what follows, whatever had happened to the record before.
            self.diagnosis.cause = None;
            let step = cx.step(event, CausalEvent::StartOffsetReset { offset: start_offset });
            self.release(step, WhyReason::StartOffsetReset);
        } else if self.acquired_in.is_some() {
            self.release(cx.step(event, CausalEvent::ShareStateLoaded), WhyReason::LockNotStored);
        }
    }

    /// Makes the record available again, by something other than a member or its lock.
    fn release(&mut self, step: CausalStep, reason: WhyReason) {
        self.diagnosis.steps.push(step.clone());
        self.acquired_in = None;
        self.pending_cause = Some(RootCause { step, reason });
    }

    fn add_transition(&mut self, cx: &Context<'_>, event: &Event, transition: &ShareTransition) {
        let Some(what) = describe_transition(transition) else { return };
        let member = cx.observer.history.shares.process_of(&transition.member_id);
        let step = CausalStep { lane: member.and_then(|process| cx.lane(process)), ..cx.step(event, what) };

        if transition.cause == TransitionCause::Fetched {
            self.acquire(step);
            return;
        }

        // Any other transition that has a step ends the current delivery.
        let acquired_in = self.acquired_in.take();
        // A member that did not acknowledge the record may have crashed or closed while it held it.
        let is_unacknowledged =
            matches!(transition.cause, TransitionCause::LockExpired | TransitionCause::SessionClosed);
        let close_or_crash = match (member, acquired_in) {
            (Some(process), Some(from)) if is_unacknowledged => first_close_or_crash(cx, process, from..=step.event),
            _ => None,
        };
        self.diagnosis.steps.extend(close_or_crash.clone());
        self.diagnosis.steps.push(step.clone());

        if let Some(reason) = failure_reason(transition) {
            self.fail_delivery(close_or_crash.unwrap_or(step), reason, transition);
        }
    }

    /// Adds a delivery. Whatever has made the record available again becomes the cause. A first delivery has none.
    fn acquire(&mut self, step: CausalStep) {
        self.acquired_in = Some(step.event);
        self.diagnosis.steps.push(step);
        self.diagnosis.cause = self.pending_cause.take();
    }

    /// Handles a delivery that ends without the record being accepted. A record that is rejected or archived has its
    /// cause now. One that is available again gets it only when it is acquired again.
    fn fail_delivery(&mut self, blamed: CausalStep, reason: WhyReason, transition: &ShareTransition) {
        if matches!(reason, WhyReason::Rejected) {
            self.diagnosis.cause = Some(RootCause { step: blamed, reason });
        } else if transition.state == RecordState::Archived {
            let reason = WhyReason::DeliveryLimit { deliveries: transition.delivery_count };
            self.diagnosis.cause = Some(RootCause { step: blamed, reason });
        } else {
            self.pending_cause = Some(RootCause { step: blamed, reason });
        }
    }
}

/// What a transition's step says. Returns `None` for a transition that gets no step.
fn describe_transition(transition: &ShareTransition) -> Option<CausalEvent> {
    let delivery_count = transition.delivery_count;
    Some(match transition.cause {
        TransitionCause::Fetched => CausalEvent::Acquired { delivery_count },
        TransitionCause::Acknowledged(AcknowledgeType::Accept) => CausalEvent::Accepted { delivery_count },
        TransitionCause::Acknowledged(AcknowledgeType::Release) => CausalEvent::Released { delivery_count },
        TransitionCause::Acknowledged(AcknowledgeType::Reject) => CausalEvent::Rejected { delivery_count },
        TransitionCause::LockExpired => CausalEvent::LockExpired { delivery_count },
        TransitionCause::SessionClosed => CausalEvent::ShareSessionClosed { delivery_count },
        TransitionCause::Acknowledged(AcknowledgeType::Renew) | TransitionCause::Loaded | TransitionCause::Gap => {
            return None;
        }
    })
}

/// The reason, if a transition ends a delivery without accepting the record.
fn failure_reason(transition: &ShareTransition) -> Option<WhyReason> {
    match transition.cause {
        TransitionCause::Acknowledged(AcknowledgeType::Release) => Some(WhyReason::Released),
        TransitionCause::Acknowledged(AcknowledgeType::Reject) => Some(WhyReason::Rejected),
        TransitionCause::LockExpired => Some(WhyReason::LockExpired),
        TransitionCause::SessionClosed => Some(WhyReason::ShareSessionClosed),
        _ => None,
    }
}
