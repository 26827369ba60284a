//! Notices a program that relies on getting its partitions sooner than Kafka gives them by default.
//!
//! Kafka delays an empty classic group's first rebalance by 3 s, and our clusters by less. That only slows down a program
//! that polls until it has what it needs. One that polls a given number of times, or stops at an empty poll, gets nothing.

use crate::experiment::{Experiment, INITIAL_REBALANCE_DELAY_KEY, KAFKA_INITIAL_REBALANCE_DELAY as DELAY};
use crate::node::{Command, Duration, Instant, Reply};
use crate::ordered::BTreeMap;

/// Of one consumer.
#[derive(Debug, Clone, Default)]
pub(super) struct FirstRebalance {
    is_subscribed: bool,
    /// When Kafka would assign its partitions.
    due_at: Option<Instant>,
    /// How much longer its polls would have taken without records.
    saved: Duration,
    /// When the poll in progress times out.
    poll_deadline: Option<Instant>,
    /// It has polled in a loop that waits for something.
    has_waited: bool,
    last_records_at: Option<Instant>,
    is_last_poll_empty: bool,
    pub is_relied_on: bool,
}

impl FirstRebalance {
    /// `None` if a consumer with this configuration waits as long here as on Kafka.
    pub fn of(config: &BTreeMap<String, String>, experiment: &Experiment) -> Option<FirstRebalance> {
        let is_classic = config
            .get("group.protocol")
            .is_none_or(|protocol| protocol.eq_ignore_ascii_case("classic"));
        let mut delays = experiment
            .brokers()
            .filter_map(|node| node.config.get(INITIAL_REBALANCE_DELAY_KEY)?.parse().ok());
        (is_classic && delays.all(|ms: u64| ms < DELAY.as_ms())).then(FirstRebalance::default)
    }

    /// `is_counted` says whether a poll at this line runs a given number of times.
    pub fn called(&mut self, command: &Command, is_counted: bool, now: Instant) {
        match command {
            Command::Subscribe { .. } => self.is_subscribed = true,
            Command::Unsubscribe | Command::Close { .. } => self.stopped(now),
            Command::Poll { timeout } if self.is_subscribed => {
                self.due_at.get_or_insert(now + DELAY);
                self.poll_deadline = Some(now + DELAY.min(*timeout));
                self.has_waited |= !is_counted;
            }
            Command::Seek { .. } | Command::Position { .. } => self.is_relied_on |= self.is_too_early(now),
            _ => {}
        }
    }

    pub fn replied(&mut self, reply: &Reply, now: Instant) {
        match reply {
            Reply::Polled { records, .. } => {
                let deadline = self.poll_deadline.take().unwrap_or(now);
                self.saved = self.saved + deadline.max(now).since(now);
                self.is_last_poll_empty = records.is_empty();
                self.last_records_at = self.last_records_at.max((!records.is_empty()).then_some(now));
            }
            Reply::Assignment(partitions) => self.is_relied_on |= !partitions.is_empty() && self.is_too_early(now),
            _ => {}
        }
    }

    /// From now on, stopping is not the program's own choice.
    pub fn interrupted(&mut self) {
        self.is_subscribed = false;
    }

    pub fn stopped(&mut self, now: Instant) {
        if let Some(at) = self.last_records_at.filter(|_| self.is_subscribed) {
            let has_given_up = self.has_waited && self.is_last_poll_empty && Some(at) < self.due_at && now < at + DELAY;
            self.is_relied_on |= has_given_up || self.is_too_early(now);
        }
        self.is_subscribed = false;
    }

    /// A rebalance listener runs inside a poll, and so never too early.
    fn is_too_early(&self, now: Instant) -> bool {
        self.is_subscribed && !self.has_waited && self.poll_deadline.is_none() && Some(now + self.saved) < self.due_at
    }
}
