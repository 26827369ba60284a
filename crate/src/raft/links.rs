//! Requests to other voters: one at a time to each, and a pause after one that failed
//! (`org.apache.kafka.raft.RequestManager`).

use std::collections::VecDeque;

use crate::node::{Duration, Instant};
use crate::wire::ApiKey;

use super::messages::QuorumRequest;

/// How long a voter is left alone that cannot be reached, at first and at last (`KafkaRaftManager.buildNetworkClient`).
const RECONNECT_BACKOFF: Duration = Duration::from_ms(50);
const RECONNECT_BACKOFF_MAX: Duration = Duration::from_ms(500);

/// What this node wants to say to another one. The server sends it and hands back what became of it, by its number.
#[derive(Debug, Clone, PartialEq)]
pub struct QuorumSend {
    pub number: u64,
    /// A voter.
    pub to: i32,
    pub request: QuorumRequest,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Link {
    /// The answer to this request is awaited.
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

/// A voter that is in no link is free to be asked.
#[derive(Debug, Clone, Default)]
pub(super) struct Links {
    links: Vec<Link>,
    /// The voters that could not be reached, each with its last pause.
    unreachable: Vec<(i32, Duration)>,
    next_number: u64,
    pub sends: VecDeque<QuorumSend>,
}

impl Links {
    pub fn is_free(&self, voter: i32, now: Instant) -> bool {
        !self.links.iter().any(|link| match *link {
            Link::Waiting { to, .. } => to == voter,
            Link::BackingOff { to, until } => to == voter && until > now,
        })
    }

    /// Whether any answer is awaited.
    pub fn is_waiting(&self) -> bool {
        self.links.iter().any(|link| matches!(link, Link::Waiting { .. }))
    }

    /// When the next pause ends.
    pub fn next_free(&self) -> Option<Instant> {
        let pauses = self.links.iter().filter_map(|link| match *link {
            Link::BackingOff { until, .. } => Some(until),
            Link::Waiting { .. } => None,
        });
        pauses.min()
    }

    /// Forgets the pauses that are over.
    pub fn end_pauses(&mut self, now: Instant) {
        self.links.retain(|link| !matches!(link, Link::BackingOff { until, .. } if *until <= now));
    }

    pub fn send(&mut self, to: i32, request: QuorumRequest) {
        let number = self.next_number;
        self.next_number += 1;
        self.forget(to);
        self.links.push(Link::Waiting { to, number, api_key: request.api_key() });
        self.sends.push_back(QuorumSend { number, to, request });
    }

    /// Who answers, and to what; `None` if nobody waits for it any more.
    pub fn answered(&mut self, answered: u64) -> Option<(i32, ApiKey)> {
        let found = self.links.iter().find_map(|link| match *link {
            Link::Waiting { to, number, api_key } if number == answered => Some((to, api_key)),
            _ => None,
        })?;
        self.forget(found.0);
        Some(found)
    }

    pub fn back_off(&mut self, to: i32, until: Instant) {
        self.forget(to);
        self.links.push(Link::BackingOff { to, until });
    }

    /// Connection or time ran out. Each further time the pause is twice as long.
    pub fn unreachable(&mut self, voter: i32, now: Instant) {
        let before = self.unreachable.iter().find(|(id, _)| *id == voter).map_or(Duration::ZERO, |(_, pause)| *pause);
        let pause = Duration((before.0 * 2).clamp(RECONNECT_BACKOFF.0, RECONNECT_BACKOFF_MAX.0));
        self.reached(voter);
        self.unreachable.push((voter, pause));
        self.back_off(voter, now + pause);
    }

    pub fn reached(&mut self, voter: i32) {
        self.unreachable.retain(|(id, _)| *id != voter);
    }

    fn forget(&mut self, voter: i32) {
        self.links.retain(|link| match *link {
            Link::Waiting { to, .. } | Link::BackingOff { to, .. } => to != voter,
        });
    }

    /// A new role has nothing to do with what the old one asked.
    pub fn reset(&mut self) {
        self.links.clear();
        self.sends.clear();
    }
}
