//! Per-node connection state, with the reconnect backoff and the setup timeout
//! (org.apache.kafka.clients.ClusterConnectionStates).

use std::collections::VecDeque;

use super::backoff::ExponentialBackoff;
use super::network::Purpose;
use crate::protocol::node::{Address, ConnId, ConnectToken, EventId, Rng};
use crate::protocol::wire::frame::FrameSplitter;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum State {
    Disconnected,
    Connecting(ConnectToken),
    /// Connected, and waiting for the ApiVersions response.
    CheckingApiVersions(ConnId),
    Ready(ConnId),
}

/// A request that is waiting for its response or, with acks=0, for its write to complete.
#[derive(Debug, Clone)]
pub(super) struct InFlight {
    pub correlation_id: i32,
    pub version: i16,
    pub sent_ms: i64,
    pub timeout_ms: i64,
    /// The position in the connection's output stream at which the request ends.
    pub ends_at: u64,
    pub written: bool,
    pub expects_response: bool,
    pub purpose: Purpose,
    /// The event in which it was sent.
    pub sent_by: EventId,
}

/// The versions of one API that a node supports.
#[derive(Debug, Clone, Copy)]
pub(super) struct SupportedVersions {
    pub api_key: i16,
    pub min_version: i16,
    pub max_version: i16,
}

#[derive(Debug, Clone)]
pub(super) struct Connection {
    pub state: State,
    pub address: Address,
    /// When the client last started to connect, or was disconnected. The setup timeout and the reconnect backoff both
    /// count from this time.
    pub last_attempt_ms: i64,
    /// The number of disconnects since the connection was last ready. It lengthens the reconnect backoff.
    failed_attempts: u32,
    /// The number of consecutive attempts that failed before the socket connected. It lengthens the setup timeout.
    failed_connect_attempts: u32,
    pub reconnect_backoff_ms: i64,
    pub setup_timeout_ms: i64,
    pub throttled_until_ms: i64,
    pub last_used_ms: i64,
    pub in_flight: VecDeque<InFlight>,
    pub received: FrameSplitter,
    pub bytes_sent: u64,
    pub versions: Vec<SupportedVersions>,
    /// The event of the last state change. It is a cause of any request that waited for the connection.
    pub changed_by: EventId,
}

/// The backoff policies that all connections share.
#[derive(Debug, Clone, Copy)]
pub(super) struct Backoffs {
    pub reconnect: ExponentialBackoff,
    pub setup: ExponentialBackoff,
}

impl Connection {
    pub(crate) fn new(address: Address, now_ms: i64, backoffs: &Backoffs, rng: &mut Rng) -> Connection {
        Connection {
            state: State::Disconnected,
            address,
            last_attempt_ms: now_ms,
            failed_attempts: 0,
            failed_connect_attempts: 0,
            reconnect_backoff_ms: backoffs.reconnect.ms(0, rng),
            setup_timeout_ms: backoffs.setup.ms(0, rng),
            throttled_until_ms: 0,
            last_used_ms: now_ms,
            in_flight: VecDeque::new(),
            received: FrameSplitter::new(i32::MAX),
            bytes_sent: 0,
            versions: Vec::new(),
            changed_by: EventId::default(),
        }
    }

    pub(crate) fn conn(&self) -> Option<ConnId> {
        match self.state {
            State::CheckingApiVersions(conn) | State::Ready(conn) => Some(conn),
            State::Disconnected | State::Connecting(_) => None,
        }
    }

    pub(crate) fn is_disconnected(&self) -> bool {
        self.state == State::Disconnected
    }

    /// Whether the connection is being set up.
    pub(crate) fn is_preparing(&self) -> bool {
        matches!(self.state, State::Connecting(_) | State::CheckingApiVersions(_))
    }

    pub(crate) fn can_connect(&self, now_ms: i64) -> bool {
        self.is_disconnected() && now_ms - self.last_attempt_ms >= self.reconnect_backoff_ms
    }

    pub(crate) fn is_ready(&self, now_ms: i64) -> bool {
        matches!(self.state, State::Ready(_)) && self.throttled_until_ms <= now_ms
    }

    /// Whether the previous request is fully written and fewer than `max_in_flight` requests are in flight
    /// (InFlightRequests.canSendMore).
    pub(crate) fn can_send_more(&self, max_in_flight: usize) -> bool {
        self.in_flight
            .back()
            .is_none_or(|last| last.written && self.in_flight.len() < max_in_flight)
    }

    // The next four methods are the state transitions. Each has the name of the state that it enters.

    pub(crate) fn connecting(&mut self, token: ConnectToken, now_ms: i64) {
        self.state = State::Connecting(token);
        self.last_attempt_ms = now_ms;
    }

    pub(crate) fn checking_api_versions(&mut self, conn: ConnId, backoffs: &Backoffs, rng: &mut Rng) {
        self.state = State::CheckingApiVersions(conn);
        self.received = FrameSplitter::new(i32::MAX);
        self.bytes_sent = 0;
        self.reset_setup_timeout(backoffs, rng);
    }

    pub(crate) fn ready(&mut self, conn: ConnId, backoffs: &Backoffs, rng: &mut Rng) {
        self.state = State::Ready(conn);
        self.failed_attempts = 0;
        self.reconnect_backoff_ms = backoffs.reconnect.ms(0, rng);
        self.reset_setup_timeout(backoffs, rng);
    }

    pub(crate) fn disconnected(&mut self, now_ms: i64, backoffs: &Backoffs, rng: &mut Rng) {
        self.last_attempt_ms = now_ms;
        self.reconnect_backoff_ms = backoffs.reconnect.ms(self.failed_attempts, rng);
        self.failed_attempts = self.failed_attempts.saturating_add(1);

        if matches!(self.state, State::Connecting(_)) {
            self.failed_connect_attempts = self.failed_connect_attempts.saturating_add(1);
            self.setup_timeout_ms = backoffs.setup.ms(self.failed_connect_attempts, rng);
        } else {
            self.reset_setup_timeout(backoffs, rng);
        }

        self.state = State::Disconnected;
        self.versions.clear();
    }

    pub(crate) fn failed_attempts(&self) -> u32 {
        self.failed_attempts
    }

    fn reset_setup_timeout(&mut self, backoffs: &Backoffs, rng: &mut Rng) {
        self.failed_connect_attempts = 0;
        self.setup_timeout_ms = backoffs.setup.ms(0, rng);
    }

    /// The earliest setup, request or idle timeout of this connection.
    pub(crate) fn next_timeout_ms(&self, max_idle_ms: i64) -> Option<i64> {
        match self.state {
            State::Disconnected => None,
            State::Connecting(_) => Some(first_ms_after(self.last_attempt_ms, self.setup_timeout_ms)),
            State::CheckingApiVersions(_) | State::Ready(_) => {
                let requests = self
                    .in_flight
                    .iter()
                    .map(|request| first_ms_after(request.sent_ms, request.timeout_ms));
                // A negative connections.max.idle.ms disables the idle timeout.
                let idle = (max_idle_ms >= 0).then(|| first_ms_after(self.last_used_ms, max_idle_ms));
                requests.chain(idle).min()
            }
        }
    }
}

/// The first millisecond at which more than `timeout_ms` has passed since `start_ms`.
fn first_ms_after(start_ms: i64, timeout_ms: i64) -> i64 {
    start_ms.saturating_add(timeout_ms).saturating_add(1)
}
