//! What a broker, or another controller, asks of the active one, wherever that is (`NodeToControllerChannelManager`,
//! `ForwardingManager`).
//!
//! In: request frames, the broker's own or a client's. Out: the frames of their answers. A request waits here until
//! somebody leads the quorum, and is asked again when the one that was asked is not the controller any more, or is gone:
//! its answer would have been lost with it.

use std::collections::VecDeque;

use bytes::Bytes;

use crate::node::{Duration, EventId, Instant};
use crate::ordered::BTreeMap;
use crate::wire::ErrorCode;
use crate::wire::messages::envelope::EnvelopeResponse;

use super::peers::Done;

/// How long a controller may take (`controller.socket.timeout.ms`).
pub(super) const REQUEST_TIMEOUT: Duration = Duration::from_ms(30_000);
/// How long a client's request waits for a controller (`BrokerServer`, `retryTimeoutMs`). Whoever has given up on deleting a
/// topic does not expect it to be done an hour later.
const FORWARD_TIMEOUT: Duration = Duration::from_ms(60_000);
/// How long to wait before the next one is asked (`NodeToControllerRequestThread.doWork`).
const RETRY_BACKOFF: Duration = Duration::from_ms(100);
/// Correlation id, no tags, throttle time: then comes the error code, in every answer to a broker's own request.
const ERROR_CODE_AT: usize = 4 + 1 + 4;

/// Who in a process has a word with the active controller.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Role {
    Broker,
    /// A controller that registers.
    Controller,
}

impl Role {
    /// In the order in which they register.
    pub const ALL: [Role; 2] = [Role::Controller, Role::Broker];
}

/// A request on its way.
#[derive(Debug, Clone)]
pub(super) struct Ask {
    pub number: u64,
    /// The request's frame, without its size.
    pub frame: Bytes,
    /// When it came, if it is a client's: that goes in an envelope.
    pub forwarded_at: Option<Instant>,
    pub cause: EventId,
}

impl Ask {
    fn expiry(&self) -> Option<Instant> {
        Some(self.forwarded_at? + FORWARD_TIMEOUT)
    }
}

/// An answer, by the number of its request.
#[derive(Debug, Clone)]
pub(super) struct Told {
    pub number: u64,
    /// The response's frame, without its size; `None` if there is no form for it, or no controller in time.
    pub frame: Option<Bytes>,
    /// The event in which it was decided, or arrived.
    pub cause: EventId,
}

#[derive(Debug, Clone, Default)]
pub(super) struct ControllerChannel {
    next_number: u64,
    waiting: VecDeque<Ask>,
    /// By the peers' number.
    asked: BTreeMap<u64, Ask>,
    /// With the controller in the same process.
    here: Vec<Ask>,
    told: VecDeque<Told>,
    retry_at: Option<Instant>,
}

impl ControllerChannel {
    /// Gives the number that the answer will carry.
    pub fn ask(&mut self, frame: Bytes, forwarded_at: Option<Instant>, cause: EventId) -> u64 {
        let number = self.next_number;
        self.next_number += 1;
        self.waiting.push_back(Ask { number, frame, forwarded_at, cause });
        number
    }

    /// What may be asked now.
    pub fn next_ask(&mut self, now: Instant) -> Option<Ask> {
        if self.retry_at.is_some_and(|at| at > now) { None } else { self.waiting.pop_front() }
    }

    /// The pause is over, whether or not somebody is there to be asked; what has waited too long is given up.
    pub fn tick(&mut self, now: Instant) {
        self.retry_at = self.retry_at.filter(|at| *at > now);
        self.waiting.retain(|ask| {
            let is_over = ask.expiry().is_some_and(|expiry| expiry <= now);
            if is_over {
                self.told.push_back(Told { number: ask.number, frame: None, cause: ask.cause });
            }
            !is_over
        });
    }

    /// The request has gone to another node.
    pub fn sent(&mut self, peers_number: u64, ask: Ask) {
        self.asked.insert(peers_number, ask);
    }

    /// The controller in the same process has the request.
    pub fn handed_over(&mut self, ask: Ask) {
        self.here.push(ask);
    }

    /// The controller in the same process is not the active one any more.
    pub fn refused(&mut self, number: u64, now: Instant) {
        if let Some(at) = self.here.iter().position(|ask| ask.number == number) {
            let ask = self.here.remove(at);
            self.again(ask, now);
        }
    }

    /// Nobody took it: it is asked again, before all others.
    fn again(&mut self, ask: Ask, now: Instant) {
        self.waiting.push_front(ask);
        self.retry_at = Some(now + RETRY_BACKOFF);
    }

    /// What another node made of a request.
    pub fn done(&mut self, done: Done, now: Instant, cause: EventId) {
        let Some(ask) = self.asked.remove(&done.number) else { return };
        match done.response.map(|frame| open(&ask, frame, done.version)) {
            Some(Opened::Answer(frame)) => self.tell(Told { number: ask.number, frame, cause }),
            Some(Opened::NotController) | None => self.again(ask, now),
        }
    }

    pub fn tell(&mut self, told: Told) {
        self.here.retain(|ask| ask.number != told.number);
        self.told.push_back(told);
    }

    pub fn next_told(&mut self) -> Option<Told> {
        self.told.pop_front()
    }

    pub fn next_timeout(&self) -> Option<Instant> {
        self.waiting.iter().filter_map(Ask::expiry).chain(self.retry_at).min()
    }
}

enum Opened {
    Answer(Option<Bytes>),
    NotController,
}

fn open(ask: &Ask, frame: Bytes, version: i16) -> Opened {
    if ask.forwarded_at.is_none() {
        let code = frame.get(ERROR_CODE_AT..).and_then(|rest| rest.first_chunk());
        let refused = code.is_some_and(|code| i16::from_be_bytes(*code) == ErrorCode::NOT_CONTROLLER.0);
        return if refused { Opened::NotController } else { Opened::Answer(Some(frame)) };
    }
    match crate::wire::decode_response::<EnvelopeResponse>(&frame, version) {
        Ok((_, envelope)) if envelope.error_code == ErrorCode::NOT_CONTROLLER.0 => Opened::NotController,
        Ok((_, envelope)) => Opened::Answer(envelope.response_data),
        Err(_) => Opened::Answer(None),
    }
}
