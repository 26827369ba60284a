//! Notices a program that relies on getting its partitions sooner than Kafka gives them by default.
//!
//! Kafka delays an empty classic group's first rebalance by 3 s, and our clusters by less. A program that polls until
//! it has what it needs is only slower on Kafka. But a program that polls a fixed number of times, or stops at the
//! first empty poll, would get no records there.
//!
//! The runner therefore follows each consumer's calls, estimates when they would happen on Kafka, and sets
//! [`FirstRebalance::is_relied_on`] if the program needs its partitions before Kafka would have assigned them.

use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{Command, Duration, Instant, Reply, SeekTo};
use crate::simulator::experiment::{Experiment, KAFKA_INITIAL_REBALANCE_DELAY as DELAY};

/// What one consumer has done around its first rebalance.
#[derive(Debug, Clone, Default)]
pub(super) struct FirstRebalance {
    is_subscribed: bool,
    /// When Kafka would assign its partitions.
    due_at: Option<Instant>,
    /// The time by which its polls have returned before their timeouts. On Kafka they would have had no records, and
    /// would have blocked for that much longer.
    time_saved: Duration,
    /// When the poll in progress would return on Kafka at the latest.
    poll_deadline: Option<Instant>,
    /// Whether the program has made a poll that is not in a loop with a fixed count, and so may wait for records.
    has_waited: bool,
    /// Whether the program has found its assignment empty, and so has shown what it does without partitions.
    has_seen_no_assignment: bool,
    polls: u64,
    last_records_at: Option<Instant>,
    is_last_poll_empty: bool,
    /// Whether the program would behave differently with Kafka's default delay.
    pub is_relied_on: bool,
}

impl FirstRebalance {
    /// Starts watching a consumer. Returns `None` if its first rebalance takes as long on this cluster as on Kafka.
    pub(crate) fn of(config: &BTreeMap<String, String>, experiment: &Experiment) -> Option<FirstRebalance> {
        let is_classic = config
            .get("group.protocol")
            .is_none_or(|protocol| protocol.eq_ignore_ascii_case("classic"));
        (is_classic && experiment.shortens_first_rebalance()).then(FirstRebalance::default)
    }

    /// Follows a command to the consumer. `is_counted` says whether a poll at this line runs a given number of times.
    pub(crate) fn called(&mut self, command: &Command, is_counted: bool, now: Instant) {
        match command {
            Command::Subscribe { .. } => self.is_subscribed = true,
            Command::Unsubscribe | Command::Close { .. } => self.stopped(now),
            Command::Poll { timeout } if self.is_subscribed => {
                self.due_at.get_or_insert(now + DELAY);
                // Even with a longer timeout, a poll on Kafka has its partitions after `DELAY`.
                self.poll_deadline = Some(now + DELAY.min(*timeout));
                self.has_waited |= !is_counted;
                self.polls += 1;
            }
            // These two calls throw unless the partition is assigned.
            Command::Seek { to, .. } if !self.is_reason_to_seek_known(to) => {
                self.is_relied_on |= self.is_before_assignment(now)
            }
            Command::Seek { .. } | Command::Position { .. } => self.is_relied_on |= self.is_too_early(now),
            _ => {}
        }
    }

    pub(crate) fn replied(&mut self, reply: &Reply, now: Instant) {
        match reply {
            Reply::Polled { records, .. } => {
                let deadline = self.poll_deadline.take().unwrap_or(now);
                self.time_saved = self.time_saved + deadline.max(now).since(now);
                self.is_last_poll_empty = records.is_empty();
                if !records.is_empty() {
                    self.last_records_at = self.last_records_at.max(Some(now));
                }
            }
            Reply::Assignment(partitions) if partitions.is_empty() => self.has_seen_no_assignment = true,
            Reply::Assignment(_) => self.is_relied_on |= self.is_too_early(now),
            _ => {}
        }
    }

    /// Records that the program got Ctrl-C. From now on, stopping is not its own choice.
    pub(crate) fn interrupted(&mut self) {
        self.is_subscribed = false;
    }

    /// Records that the consumer has unsubscribed or closed, or that the program has exited.
    ///
    /// A consumer that has received records here relies on the shorter delay if, on Kafka, it would have stopped before
    /// its partitions were assigned. That can happen in two ways: it gives up at an empty poll, or its fixed number of
    /// polls ends too early.
    pub(crate) fn stopped(&mut self, now: Instant) {
        if self.is_subscribed
            && let Some(last_records_at) = self.last_records_at
        {
            // A loop that ends at the first empty poll would end on Kafka before the partitions are assigned.
            let stops_at_empty_poll = self.has_waited && self.is_last_poll_empty;
            let got_records_early = self.due_at.is_some_and(|due_at| last_records_at < due_at);
            let stops_soon_after_records = now < last_records_at + DELAY;
            let has_given_up = stops_at_empty_poll && got_records_early && stops_soon_after_records;
            self.is_relied_on |= has_given_up || self.is_too_early(now);
        }
        self.is_subscribed = false;
    }

    /// Whether a seek follows something that would happen later on Kafka too: an assignment for which the program has
    /// waited, or a record that it wants to read again. A rewind after the first poll is neither.
    fn is_reason_to_seek_known(&self, to: &SeekTo) -> bool {
        let is_first_rewind = self.polls == 1 && matches!(to, SeekTo::Beginning | SeekTo::End);
        let follows_records = self.last_records_at.is_some() && !is_first_rewind;
        self.has_seen_no_assignment || follows_records
    }

    /// Whether, on Kafka, the program would reach its current point before its partitions are assigned. It would not if
    /// it has waited for records.
    fn is_too_early(&self, now: Instant) -> bool {
        !self.has_waited && self.is_before_assignment(now)
    }

    /// Whether the program's polls so far would have returned on Kafka before its partitions are assigned.
    ///
    /// Inside a poll the program runs only in a rebalance listener, which is called once they are assigned.
    fn is_before_assignment(&self, now: Instant) -> bool {
        let is_in_poll = self.poll_deadline.is_some();
        if !self.is_subscribed || is_in_poll {
            return false;
        }

        let now_on_kafka = now + self.time_saved;
        self.due_at.is_some_and(|due_at| now_on_kafka < due_at)
    }
}
