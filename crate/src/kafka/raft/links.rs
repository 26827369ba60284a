//! Tracks requests to other voters: at most one in flight to each, with a backoff after a failure
//! (`org.apache.kafka.raft.RequestManager`).

use std::collections::VecDeque;

use crate::protocol::node::{Duration, Instant};
use crate::protocol::wire::ApiKey;

use super::messages::QuorumRequest;

/// The initial and maximum backoff for an unreachable voter (`KafkaRaftManager.buildNetworkClient`).
const RECONNECT_BACKOFF: Duration = Duration::from_ms(50);
const RECONNECT_BACKOFF_MAX: Duration = Duration::from_ms(500);

/// An outbound request. The server sends it and reports the result under the same `number`.
#[derive(Debug, Clone, PartialEq)]
pub struct QuorumSend {
    pub number: u64,
    /// The id of the destination voter.
    pub to: i32,
    pub request: QuorumRequest,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum RequestState {
    /// A request is in flight.
    Waiting {
        to: i32,
        number: u64,
        api_key: ApiKey,
    },
    BackingOff {
        to: i32,
        until: Instant,
    },
}

/// The requests in flight and the backoffs. A voter without an entry is ready for a request.
#[derive(Debug, Clone, Default)]
pub(super) struct RequestManager {
    requests: Vec<RequestState>,
    /// The unreachable voters, each with its latest backoff.
    unreachable: Vec<(i32, Duration)>,
    next_number: u64,
    pub sends: VecDeque<QuorumSend>,
}

impl RequestManager {
    pub(crate) fn is_ready(&self, voter: i32, now: Instant) -> bool {
        !self.requests.iter().any(|state| match *state {
            RequestState::Waiting { to, .. } => to == voter,
            RequestState::BackingOff { to, until } => to == voter && until > now,
        })
    }

    /// Whether any request is in flight.
    pub(crate) fn is_waiting(&self) -> bool {
        self.requests
            .iter()
            .any(|state| matches!(state, RequestState::Waiting { .. }))
    }

    /// When the earliest backoff ends.
    pub(crate) fn next_backoff_end(&self) -> Option<Instant> {
        let backoffs = self.requests.iter().filter_map(|state| match *state {
            RequestState::BackingOff { until, .. } => Some(until),
            RequestState::Waiting { .. } => None,
        });
        backoffs.min()
    }

    pub(crate) fn expire_backoffs(&mut self, now: Instant) {
        self.requests
            .retain(|state| !matches!(state, RequestState::BackingOff { until, .. } if *until <= now));
    }

    pub(crate) fn send(&mut self, to: i32, request: QuorumRequest) {
        let number = self.next_number;
        self.next_number += 1;
        self.remove(to);
        self.requests
            .push(RequestState::Waiting { to, number, api_key: request.api_key() });
        self.sends.push_back(QuorumSend { number, to, request });
    }

    /// Completes an in-flight request and returns its destination and API; `None` if it is no longer tracked.
    pub(crate) fn complete(&mut self, completed: u64) -> Option<(i32, ApiKey)> {
        let (to, api_key) = self.requests.iter().find_map(|state| match *state {
            RequestState::Waiting { to, number, api_key } if number == completed => Some((to, api_key)),
            _ => None,
        })?;
        self.remove(to);
        Some((to, api_key))
    }

    pub(crate) fn back_off(&mut self, to: i32, until: Instant) {
        self.remove(to);
        self.requests.push(RequestState::BackingOff { to, until });
    }

    /// Backs off after a connection failure or timeout. The backoff doubles with each consecutive failure.
    pub(crate) fn back_off_unreachable(&mut self, voter: i32, now: Instant) {
        let before = self
            .unreachable
            .iter()
            .find(|(id, _)| *id == voter)
            .map_or(Duration::ZERO, |(_, backoff)| *backoff);
        let backoff = Duration((before.0 * 2).clamp(RECONNECT_BACKOFF.0, RECONNECT_BACKOFF_MAX.0));
        // Replace the voter's previous entry.
        self.forget_unreachable(voter);
        self.unreachable.push((voter, backoff));
        self.back_off(voter, now + backoff);
    }

    /// Resets the voter's reconnect backoff after a response.
    pub(crate) fn forget_unreachable(&mut self, voter: i32) {
        self.unreachable.retain(|(id, _)| *id != voter);
    }

    fn remove(&mut self, voter: i32) {
        self.requests.retain(|state| match *state {
            RequestState::Waiting { to, .. } | RequestState::BackingOff { to, .. } => to != voter,
        });
    }

    /// Drops all requests on a role change, so that responses to the previous role are ignored.
    pub(crate) fn reset(&mut self) {
        self.requests.clear();
        self.sends.clear();
    }
}
