//! Recognizes the timeouts of producers, consumers and their coordinators, so that the animation can say why time
//! passes. For example, a batch that expires has waited for `delivery.timeout.ms`.
//!
//! Each wait is recognized by what ends it in the run's sequence diagram. That is either a frame, or a *mark*: a
//! notable event on a *lane*, the column of one process.

use super::{StepContext, Timeout, WAIT_US_MIN, Wait, WaitKind};
use crate::presentation::history::diagram::{FrameKind, FrameOutcome, FrameRow, MarkEvent, MarkRow};
use crate::presentation::history::why::{share_transitions, transition_covers};
use crate::protocol::node::{Command, GroupState, Input, TransitionCause};
use crate::protocol::wire::{ApiKey, ErrorCode};
use crate::simulator::experiment::Role;
use crate::simulator::script::{ClientKind, MarkKind};
use crate::simulator::sim::EventKind;

/// How far a measured duration may differ from a setting, and still count as that setting's timeout.
const TOLERANCE_US: i64 = WAIT_US_MIN;

impl StepContext<'_> {
    /// The wait that ends with this mark, if the mark is the result of a timeout.
    pub(super) fn wait_ending_with_mark(&self, mark: &MarkRow) -> Option<Wait> {
        let process_name = self.card_name(mark.lane)?;
        let full_client_wait = |kind, key| {
            let timeout = self.client_timeout(mark.lane, key)?;
            Some(timeout.full_wait_until(kind, process_name, mark.at))
        };

        match &mark.what {
            MarkEvent::BatchExpired { .. } => full_client_wait(WaitKind::Delivery, "delivery.timeout.ms"),
            MarkEvent::BatchRetried { error, .. } if ErrorCode(error.0) == ErrorCode::REQUEST_TIMED_OUT => {
                full_client_wait(WaitKind::Response, "request.timeout.ms")
            }
            MarkEvent::Failed { record_id, .. } => self.metadata_wait(mark, *record_id, process_name),
            MarkEvent::Fault { kind: MarkKind::Resumed, .. } if !self.is_client(mark.lane) => {
                self.resumed_follower_wait(mark)
            }
            MarkEvent::SessionTimedOut { member } => self.session_timeout_wait(mark, member),
            MarkEvent::MemberLeft { member } | MarkEvent::RebalanceTimedOut { member } => {
                self.poll_interval_wait(mark, member)
            }
            MarkEvent::GroupState { state: GroupState::CompletingRebalance, generation: 1, .. } => {
                self.initial_rebalance_wait(mark)
            }
            MarkEvent::LockExpired(delivery) => self.acquisition_lock_wait(mark, &delivery.member),
            MarkEvent::TransactionTimedOut { transactional_id, ms } => {
                let timeout = Timeout { key: "transaction.timeout.ms", ms: *ms };
                Some(timeout.full_wait_until(WaitKind::Transaction, transactional_id, mark.at))
            }
            _ => None,
        }
    }

    /// The wait that ends when a send fails, if `send()` had been blocked for about `max.block.ms`.
    fn metadata_wait(&self, failure: &MarkRow, record_id: usize, client_name: &str) -> Option<Wait> {
        let waiting = MarkEvent::WaitingForMetadata { record_id: Some(record_id) };
        let blocked = self
            .marks(0..failure.event)
            .rfind(|earlier| earlier.what == waiting)?;
        let timeout = self.client_timeout(failure.lane, "max.block.ms")?;
        let has_timed_out = (failure.at - blocked.at).abs_diff(timeout.us()) <= TOLERANCE_US.unsigned_abs();
        has_timed_out.then(|| timeout.full_wait_until(WaitKind::Metadata, client_name, failure.at))
    }

    /// The wait that ends when a member's session times out.
    fn session_timeout_wait(&self, mark: &MarkRow, member: &str) -> Option<Wait> {
        let lane = self.lane_named(member)?;
        // Only the classic protocol lets the client set its session timeout.
        let timeout = if self.client(lane)?.kind == ClientKind::ShareConsumer {
            self.node_timeout(Role::Broker, "group.share.session.timeout.ms")?
        } else if self.client_value(lane, "group.protocol").as_deref() == Some("consumer") {
            self.node_timeout(Role::Broker, "group.consumer.session.timeout.ms")?
        } else {
            self.client_timeout(lane, "session.timeout.ms")?
        };

        let wait = timeout.full_wait_until(WaitKind::MemberHeartbeat, member, mark.at);
        Some(wait.since_fault(self.last_fault(lane, mark.event)))
    }

    /// The wait that ends when a member is removed, if it has made no call for `max.poll.interval.ms`.
    fn poll_interval_wait(&self, mark: &MarkRow, member: &str) -> Option<Wait> {
        let lane = self.lane_named(member)?;
        let client = self.diagram.lanes.get(lane)?.client?;
        let calls = self.diagram.calls.get(&client)?;
        let last_call = calls.iter().rfind(|call| call.began_in < mark.event)?;

        let timeout = self.client_timeout(lane, "max.poll.interval.ms")?;
        let wait = timeout.full_wait_until(WaitKind::Poll, member, mark.at);
        // If the member has made a call since this wait would have begun, it was removed for another reason.
        let has_timed_out = self.run.event_time_us(last_call.began_in) <= wait.from_us + TOLERANCE_US;
        has_timed_out.then_some(wait)
    }

    /// The wait that ends with a group's first generation, if the coordinator has delayed that.
    fn initial_rebalance_wait(&self, mark: &MarkRow) -> Option<Wait> {
        let last_state_change = self
            .marks(0..mark.event)
            .rfind(|earlier| matches!(earlier.what, MarkEvent::GroupState { .. }))?;
        let timeout = self.node_timeout(Role::Broker, "group.initial.rebalance.delay.ms")?;
        let was_delayed = timeout.ms > 0 && mark.at - last_state_change.at >= timeout.us();
        let no_subject = "";
        was_delayed.then(|| timeout.wait_between(WaitKind::MoreMembers, no_subject, last_state_change.at, mark.at))
    }

    /// The wait that ends when a share consumer's lock on some records expires. It begins with the acquisition of the
    /// records, or the last renewal.
    fn acquisition_lock_wait(&self, mark: &MarkRow, holder: &str) -> Option<Wait> {
        // A transition is a change of the delivery state of some records of a share partition.
        let transitions_at = |mark: &MarkRow| self.run.event(mark.event).into_iter().flat_map(share_transitions);
        let expired = transitions_at(mark).find(|transition| transition.cause == TransitionCause::LockExpired)?;

        // Search backwards for the last transition that locked the first of the expired records.
        for earlier in self.marks(0..mark.event).rev() {
            for transition in transitions_at(earlier) {
                if transition_covers(transition, &expired.group, &expired.partition, expired.first_offset)
                    && let Some(lock) = transition.lock
                {
                    let timeout = Timeout { key: "share.record.lock.duration.ms", ms: lock.as_ms() as i64 };
                    return Some(timeout.wait_between(WaitKind::AcquisitionLock, holder, earlier.at, mark.at));
                }
            }
        }
        None
    }

    /// The wait that ends with this frame, such as the `linger.ms` before a Produce request.
    pub(super) fn wait_ending_with_frame(&self, frame: &FrameRow) -> Option<Wait> {
        let is_request = frame.kind == FrameKind::Request;
        let requester = if is_request { frame.from } else { frame.to };
        if !self.is_client(requester) {
            return self.follower_fetch_wait(frame);
        }
        if frame.outcome != FrameOutcome::Delivered {
            return None;
        }

        let client_name = self.card_name(requester)?;
        match ApiKey(frame.api_key) {
            ApiKey::PRODUCE if is_request => self.linger_wait(frame, client_name),
            ApiKey::OFFSET_COMMIT if is_request => self.auto_commit_wait(frame, client_name),
            ApiKey::FETCH if !is_request => self.long_poll_wait(frame, client_name),
            // A routine heartbeat is flagged as background.
            ApiKey::HEARTBEAT if !is_request && !frame.background => self.next_heartbeat_wait(frame, client_name),
            _ => None,
        }
    }

    /// The wait before a Produce request, if it was sent `linger.ms` after its first record.
    fn linger_wait(&self, request: &FrameRow, client_name: &str) -> Option<Wait> {
        let first_record = self.diagram.record(request.records?.first)?;
        let timeout = self.client_timeout(request.from, "linger.ms")?;
        let from_us = self.run.event_time_us(first_record.sent_in);
        let lingered_us = request.sent_us - from_us;
        let is_long_enough_to_show = timeout.us() >= WAIT_US_MIN;
        let has_lingered = is_long_enough_to_show && (lingered_us - timeout.us()).abs() < TOLERANCE_US;
        has_lingered.then(|| timeout.wait_between(WaitKind::Linger, client_name, from_us, request.sent_us))
    }

    /// The wait before an automatic commit that changes an offset.
    fn auto_commit_wait(&self, request: &FrameRow, client_name: &str) -> Option<Wait> {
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

        let timeout = self.client_timeout(request.from, "auto.commit.interval.ms")?;
        Some(timeout.full_wait_until(WaitKind::AutoCommit, client_name, request.sent_us))
    }

    /// The time for which the broker has held a consumer's fetch. It is shown only if the experiment sets one of the
    /// two keys that decide that time.
    fn long_poll_wait(&self, response: &FrameRow, client_name: &str) -> Option<Wait> {
        if !self.configures(response.to, &["fetch.max.wait.ms", "fetch.min.bytes"]) {
            return None;
        }

        let request = self.diagram.request_of(response)?;
        let timeout = self.client_timeout(response.to, "fetch.max.wait.ms")?;
        Some(timeout.wait_between(WaitKind::LongPoll, client_name, request.end_us, response.sent_us))
    }

    /// The wait from a change of the group's state to the heartbeat response that tells a member of it.
    fn next_heartbeat_wait(&self, response: &FrameRow, client_name: &str) -> Option<Wait> {
        let last_state_change = self
            .marks(0..response.sent_in)
            .rfind(|mark| mark.what.kind() == MarkKind::GroupState)?;
        let timeout = self.client_timeout(response.to, "heartbeat.interval.ms")?;
        let is_next_heartbeat = response.sent_us - last_state_change.at <= timeout.us() + TOLERANCE_US;
        is_next_heartbeat
            .then(|| timeout.wait_between(WaitKind::NextHeartbeat, client_name, last_state_change.at, response.sent_us))
    }
}
