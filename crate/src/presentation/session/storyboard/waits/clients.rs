//! Recognizes the waits of producers, consumers and their coordinators, from the mark or the frame that ends each.
//!
//! `history::diagram` defines a *lane* (the column of a process) and a *mark* (an event on a lane). A *card* is the box
//! in which the scene draws a process. A *background* mark or frame is routine traffic.
//!
//! A [`Limit`] is a timeout's setting with its value. It makes a [`Wait`] in two ways: `expired` for a wait that has
//! lasted the whole timeout, and so needs only its end, and `wait` for one with a known start and end.

use super::{Limit, StepEvents, WAIT_US_MIN, Wait, WaitKind};
use crate::presentation::history::diagram::{FrameKind, FrameOutcome, FrameRow, MarkEvent, MarkRow};
use crate::presentation::history::why::{share_transitions, transition_covers};
use crate::protocol::node::{Command, GroupState, Input, TransitionCause};
use crate::protocol::wire::{ApiKey, ErrorCode};
use crate::simulator::experiment::Role;
use crate::simulator::script::ClientKind;
use crate::simulator::script::MarkKind;
use crate::simulator::sim::EventKind;

/// How far a measured duration may differ from a setting, and still count as that setting's timeout.
const TOLERANCE_US: i64 = WAIT_US_MIN;

impl StepEvents<'_> {
    /// The wait that ends with this mark, if the mark is the result of a timeout.
    pub(super) fn wait_for_mark(&self, mark: &MarkRow) -> Option<Wait> {
        let card = self.card(mark.lane)?;
        // The wait of a client whose own timeout, which `key` sets, has run out.
        let client_timeout = |kind, key| Some(self.client_limit(mark.lane, key)?.expired(kind, card, mark.at));

        match &mark.what {
            MarkEvent::BatchExpired { .. } => client_timeout(WaitKind::Delivery, "delivery.timeout.ms"),
            MarkEvent::BatchRetried { error, .. } if ErrorCode(error.0) == ErrorCode::REQUEST_TIMED_OUT => {
                client_timeout(WaitKind::Response, "request.timeout.ms")
            }
            MarkEvent::Failed { record_id, .. } => {
                // A send has failed. It waited for metadata if it had been blocked for about `max.block.ms`.
                let waiting = MarkEvent::WaitingForMetadata { record_id: Some(*record_id) };
                let blocked = self.marks(0..mark.event).rfind(|earlier| earlier.what == waiting)?;
                let limit = self.client_limit(mark.lane, "max.block.ms")?;
                let has_timed_out = (mark.at - blocked.at).abs_diff(limit.us()) <= TOLERANCE_US.unsigned_abs();
                has_timed_out.then(|| limit.expired(WaitKind::Metadata, card, mark.at))
            }
            // A paused node resumes.
            MarkEvent::Fault { kind: MarkKind::Resumed, .. } if !self.is_client(mark.lane) => {
                self.wait_for_resumed_follower(mark)
            }
            MarkEvent::SessionTimedOut { member } => self.wait_for_session(mark, member),
            MarkEvent::MemberLeft { member } | MarkEvent::RebalanceTimedOut { member } => {
                self.wait_for_poll(mark, member)
            }
            MarkEvent::GroupState { state: GroupState::CompletingRebalance, generation: 1, .. } => {
                self.wait_for_members(mark)
            }
            MarkEvent::LockExpired(delivery) => self.wait_for_lock(mark, &delivery.member),
            MarkEvent::TransactionTimedOut { transactional_id, ms } => {
                let limit = Limit { key: "transaction.timeout.ms", ms: *ms };
                Some(limit.expired(WaitKind::Transaction, transactional_id, mark.at))
            }
            _ => None,
        }
    }

    /// The wait that ends when a member's session times out.
    fn wait_for_session(&self, mark: &MarkRow, member: &str) -> Option<Wait> {
        let lane = self.lane_named(member)?;
        // Only the classic protocol lets the client set its session timeout.
        let limit = if self.client(lane)?.kind == ClientKind::ShareConsumer {
            self.node_limit(Role::Broker, "group.share.session.timeout.ms")?
        } else if self.client_value(lane, "group.protocol").as_deref() == Some("consumer") {
            self.node_limit(Role::Broker, "group.consumer.session.timeout.ms")?
        } else {
            self.client_limit(lane, "session.timeout.ms")?
        };

        let wait = limit.expired(WaitKind::MemberHeartbeat, member, mark.at);
        Some(wait.since_fault(self.last_fault(lane, mark.event)))
    }

    /// The wait that ends when a member is removed, if it has made no call for `max.poll.interval.ms`.
    fn wait_for_poll(&self, mark: &MarkRow, member: &str) -> Option<Wait> {
        let lane = self.lane_named(member)?;
        let client = self.diagram.lanes.get(lane)?.client?;
        let calls = self.diagram.calls.get(&client)?;
        let last_call = calls.iter().rfind(|call| call.began_in < mark.event)?;

        let limit = self.client_limit(lane, "max.poll.interval.ms")?;
        let wait = limit.expired(WaitKind::Poll, member, mark.at);
        // If the member has made a call since this wait would have begun, it was removed for another reason.
        let has_timed_out = self.run.event_time_us(last_call.began_in) <= wait.from_us + TOLERANCE_US;
        has_timed_out.then_some(wait)
    }

    /// The wait that ends with a group's first generation, if the coordinator has delayed that.
    fn wait_for_members(&self, mark: &MarkRow) -> Option<Wait> {
        let last_state_change = self
            .marks(0..mark.event)
            .rfind(|earlier| matches!(earlier.what, MarkEvent::GroupState { .. }))?;
        let limit = self.node_limit(Role::Broker, "group.initial.rebalance.delay.ms")?;
        let was_delayed = limit.ms > 0 && mark.at - last_state_change.at >= limit.us();
        let no_subject = "";
        was_delayed.then(|| limit.wait(WaitKind::MoreMembers, no_subject, last_state_change.at, mark.at))
    }

    /// The wait that ends when a share consumer's lock on some records expires. It begins with the acquisition of the
    /// records, or the last renewal.
    fn wait_for_lock(&self, mark: &MarkRow, holder: &str) -> Option<Wait> {
        // A transition is a change of the delivery state of some records of a share partition.
        let transitions_at = |mark: &MarkRow| self.run.event(mark.event).into_iter().flat_map(share_transitions);
        let expired = transitions_at(mark).find(|transition| transition.cause == TransitionCause::LockExpired)?;

        // Search backwards for the last transition that locked the first of the expired records.
        for earlier in self.marks(0..mark.event).rev() {
            for transition in transitions_at(earlier) {
                if transition_covers(transition, &expired.group, &expired.partition, expired.first_offset)
                    && let Some(lock) = transition.lock
                {
                    let limit = Limit { key: "share.record.lock.duration.ms", ms: lock.as_ms() as i64 };
                    return Some(limit.wait(WaitKind::AcquisitionLock, holder, earlier.at, mark.at));
                }
            }
        }
        None
    }

    /// The wait that ends with this frame, such as the `linger.ms` before a Produce request.
    ///
    /// The functions for each API get the name of the client as `name`.
    pub(super) fn wait_for_frame(&self, frame: &FrameRow) -> Option<Wait> {
        let is_request = frame.kind == FrameKind::Request;
        let requester = if is_request { frame.from } else { frame.to };
        if !self.is_client(requester) {
            return self.wait_for_follower_fetch(frame);
        }
        if frame.outcome != FrameOutcome::Delivered {
            return None;
        }

        let name = self.card(requester)?;
        match ApiKey(frame.api_key) {
            ApiKey::PRODUCE if is_request => self.wait_for_linger(frame, name),
            ApiKey::OFFSET_COMMIT if is_request => self.wait_for_auto_commit(frame, name),
            ApiKey::FETCH if !is_request => self.wait_for_long_poll(frame, name),
            // A routine heartbeat is flagged as background.
            ApiKey::HEARTBEAT if !is_request && !frame.background => self.wait_for_next_heartbeat(frame, name),
            _ => None,
        }
    }

    /// The wait before a Produce request, if it was sent `linger.ms` after its first record.
    fn wait_for_linger(&self, request: &FrameRow, name: &str) -> Option<Wait> {
        let first_record = self.diagram.record(request.records?.first)?;
        let limit = self.client_limit(request.from, "linger.ms")?;
        let from_us = self.run.event_time_us(first_record.sent_in);
        let lingered_us = request.sent_us - from_us;
        let is_long_enough_to_show = limit.us() >= WAIT_US_MIN;
        let has_lingered = is_long_enough_to_show && (lingered_us - limit.us()).abs() < TOLERANCE_US;
        has_lingered.then(|| limit.wait(WaitKind::Linger, name, from_us, request.sent_us))
    }

    /// The wait before an automatic commit that changes an offset.
    fn wait_for_auto_commit(&self, request: &FrameRow, name: &str) -> Option<Wait> {
        if self.client_value(request.from, "enable.auto.commit")? != "true" {
            return None;
        }

        // The commit is automatic if the client sent it on a timer or in a poll, and not in a call to commit.
        let EventKind::Handled { input, .. } = &self.run.event(request.sent_in)?.what else { return None };
        let is_automatic = matches!(input, Input::Tick | Input::Command(_, Command::Poll { .. }));
        let arrival = request.ended_in?;
        let changes_offset = self.marks(arrival..arrival + 1).any(|mark| !mark.background);
        if !is_automatic || !changes_offset {
            return None;
        }

        let limit = self.client_limit(request.from, "auto.commit.interval.ms")?;
        Some(limit.expired(WaitKind::AutoCommit, name, request.sent_us))
    }

    /// The time for which the broker has held a consumer's fetch. It is shown only if the experiment sets one of the
    /// two keys that decide that time.
    fn wait_for_long_poll(&self, response: &FrameRow, name: &str) -> Option<Wait> {
        if !self.configures(response.to, &["fetch.max.wait.ms", "fetch.min.bytes"]) {
            return None;
        }

        let request = self.diagram.request_of(response)?;
        let limit = self.client_limit(response.to, "fetch.max.wait.ms")?;
        Some(limit.wait(WaitKind::LongPoll, name, request.end_us, response.sent_us))
    }

    /// The wait from a change of the group's state to the heartbeat response that tells a member of it.
    fn wait_for_next_heartbeat(&self, response: &FrameRow, name: &str) -> Option<Wait> {
        let last_state_change = self
            .marks(0..response.sent_in)
            .rfind(|mark| mark.what.kind() == MarkKind::GroupState)?;
        let limit = self.client_limit(response.to, "heartbeat.interval.ms")?;
        let is_next_heartbeat = response.sent_us - last_state_change.at <= limit.us() + TOLERANCE_US;
        is_next_heartbeat.then(|| limit.wait(WaitKind::NextHeartbeat, name, last_state_change.at, response.sent_us))
    }
}
