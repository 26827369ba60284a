//! A record in a share group: each of its deliveries, and why it was delivered again or archived.
//!
//! Each change of the record's state becomes a [`Link`], which is one step of the explanation. A release, an expired
//! lock and the like make the record available again. That becomes the *cause* of the [`Finding`] only when the record
//! is delivered again.

use super::deliveries::first_stop_of;
use super::past::Past;
use super::{Finding, Link, LinkEvent, WhyQuery, WhyReason};
use crate::protocol::node::{AcknowledgeType, Note, RecordState, ShareTransition, TopicPartition, TransitionCause};
use crate::simulator::sim::Event;

/// The changes of record states in share groups that an event reports.
pub(crate) fn transitions(event: &Event) -> impl Iterator<Item = &ShareTransition> {
    event.notes().filter_map(|note| match note {
        Note::ShareTransition(transition) => Some(&**transition),
        _ => None,
    })
}

/// Whether a transition concerns this offset of this group and partition.
pub(crate) fn covers(transition: &ShareTransition, group: &str, partition: &TopicPartition, offset: i64) -> bool {
    transition.group == group
        && transition.partition == *partition
        && (transition.first_offset..=transition.last_offset).contains(&offset)
}

/// Explains a record in the query's share group. If the query names neither a group nor a client, every share group of
/// the partition is tried. The result is then that of the first group with a cause, or else that of the last group.
pub(super) fn explain(past: &Past<'_>, query: &WhyQuery) -> Option<Finding> {
    let partition = query.partition.as_ref()?;
    let offset = query.offset?;
    let is_queried = |group: &String| match &query.group {
        Some(queried) => queried == group,
        None => query.client.is_none(),
    };

    let shares = past.observer.history.shares.partitions.iter();
    let mut chosen: Option<Finding> = None;
    for share in shares.filter(|share| share.partition == *partition && is_queried(&share.group)) {
        let finding = deliveries(past, &share.group, partition, offset);
        if finding.cause.is_some() {
            return Some(finding);
        }
        chosen = Some(finding);
    }
    chosen
}

/// The record's deliveries in one group, with the newest link first.
fn deliveries(past: &Past<'_>, group: &str, partition: &TopicPartition, offset: i64) -> Finding {
    let mut chain = Chain::default();
    for event in past.events() {
        for note in event.notes() {
            match note {
                Note::ShareTransition(transition) if covers(transition, group, partition, offset) => {
                    chain.add_transition(past, event, transition)
                }
                Note::SharePartitionLoaded { group: loaded_group, partition: loaded, leader_epoch, start_offset }
                    if loaded_group == group && loaded == partition && *start_offset <= offset =>
                {
                    chain.add_load(past, event, *leader_epoch, *start_offset);
                }
                _ => {}
            }
        }
    }

    chain.finding.links.reverse();
    chain.finding
}

/// Collects one record's transitions, in the order of their events.
#[derive(Default)]
struct Chain {
    /// What is known so far, with the oldest link first.
    finding: Finding,
    /// The ordinal of the event in which a member acquired the record, while that member still has it.
    acquired_in: Option<u64>,
    /// Why the record is available again. The next acquisition makes it the cause.
    released: Option<(Link, WhyReason)>,
}

impl Chain {
    /// Adds a load of the share partition, with a start offset that is not past the record.
    ///
    /// A negative leader epoch marks a note of the group coordinator, which reports that an administrator has reset the
    /// start offset. Any other load is by a new partition leader, which does not know the record's lock.
    fn add_load(&mut self, past: &Past<'_>, event: &Event, leader_epoch: i32, start_offset: i64) {
        let was_delivered = !self.finding.links.is_empty();
        let is_reset = leader_epoch < 0;
        if is_reset && was_delivered {
            // The reset explains what follows, whatever had happened to the record before.
            self.finding.cause = None;
            let link = past.link(event, LinkEvent::StartOffsetReset { offset: start_offset });
            self.release(link, WhyReason::StartOffsetReset);
        } else if self.acquired_in.is_some() {
            self.release(past.link(event, LinkEvent::ShareStateLoaded), WhyReason::LockNotStored);
        }
    }

    fn release(&mut self, link: Link, reason: WhyReason) {
        self.finding.links.push(link.clone());
        self.acquired_in = None;
        self.released = Some((link, reason));
    }

    fn add_transition(&mut self, past: &Past<'_>, event: &Event, transition: &ShareTransition) {
        let Some((what, failure)) = describe(transition) else { return };
        let member = past.observer.history.shares.process_of(&transition.member_id);
        let link = Link { lane: member.and_then(|process| past.lane(process)), ..past.link(event, what) };

        if transition.cause == TransitionCause::Fetched {
            self.acquire(link);
            return;
        }

        // Any other transition ends the current delivery.
        let acquired_in = self.acquired_in.take();
        // A member that did not acknowledge the record may have crashed or closed while it held it.
        let is_unacknowledged =
            matches!(transition.cause, TransitionCause::LockExpired | TransitionCause::SessionClosed);
        let close_or_crash = match (member, acquired_in) {
            (Some(process), Some(from)) if is_unacknowledged => first_stop_of(past, process, from, link.event),
            _ => None,
        };
        self.finding.links.extend(close_or_crash.clone());
        self.finding.links.push(link.clone());

        if let Some(reason) = failure {
            self.fail_delivery(close_or_crash.unwrap_or(link), reason, transition);
        }
    }

    /// Adds a delivery. Whatever has made the record available again becomes the cause. A first delivery has none.
    fn acquire(&mut self, link: Link) {
        self.acquired_in = Some(link.event);
        self.finding.links.push(link);
        self.finding.cause = self.released.take();
    }

    /// Handles a delivery that ends without the record being accepted. A record that is rejected or archived has its
    /// cause now. One that is available again gets it only when it is acquired again.
    fn fail_delivery(&mut self, fault: Link, reason: WhyReason, transition: &ShareTransition) {
        if matches!(reason, WhyReason::Rejected) {
            self.finding.cause = Some((fault, reason));
        } else if transition.state == RecordState::Archived {
            self.finding.cause = Some((fault, WhyReason::DeliveryLimit { deliveries: transition.delivery_count }));
        } else {
            self.released = Some((fault, reason));
        }
    }
}

/// What a transition's link says, and the reason if the transition ends a delivery without accepting the record.
/// Returns `None` for a transition that gets no link.
fn describe(transition: &ShareTransition) -> Option<(LinkEvent, Option<WhyReason>)> {
    let delivery_count = transition.delivery_count;
    Some(match transition.cause {
        TransitionCause::Fetched => (LinkEvent::Acquired { delivery_count }, None),
        TransitionCause::Acknowledged(AcknowledgeType::Accept) => (LinkEvent::Accepted { delivery_count }, None),
        TransitionCause::Acknowledged(AcknowledgeType::Release) => {
            (LinkEvent::Released { delivery_count }, Some(WhyReason::Released))
        }
        TransitionCause::Acknowledged(AcknowledgeType::Reject) => {
            (LinkEvent::Rejected { delivery_count }, Some(WhyReason::Rejected))
        }
        TransitionCause::LockExpired => (LinkEvent::LockExpired { delivery_count }, Some(WhyReason::LockExpired)),
        TransitionCause::SessionClosed => {
            (LinkEvent::ShareSessionClosed { delivery_count }, Some(WhyReason::ShareSessionClosed))
        }
        TransitionCause::Acknowledged(AcknowledgeType::Renew) | TransitionCause::Loaded | TransitionCause::Gap => {
            return None;
        }
    })
}
