//! Figures that the checker collects while a program runs: the measurements that an exercise's requirements can limit,
//! and the client settings that decide which further faults are worth trying.

use super::step::CallSite;
use crate::kafka::client::Client;
use crate::lab::simulation::Lab;
use crate::protocol::node::{Duration, Instant};

#[derive(Debug, Clone, Default)]
pub(super) struct Measurements {
    /// The longest time from the return of a poll to the next poll.
    pub poll_gap_us: Peak,
    /// The most records that one process has polled and not yet processed.
    pub unhandled: Peak,
    /// The most records that one process has been processing at once.
    pub parallel: Peak,
    /// The most records that one `poll` has returned.
    pub largest_poll: usize,
}

/// The highest value so far, and the program's call that first reached it.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Peak {
    pub value: u64,
    pub call: Option<CallSite>,
}

impl Peak {
    pub(crate) fn raise(&mut self, value: u64, at: Instant, line: Option<u32>) {
        if value > self.value {
            *self = Peak { value, call: line.map(|line| CallSite { at, line }) };
        }
    }
}

/// The settings that any of the program's clients has had during the run.
#[derive(Debug, Clone, Default)]
pub(super) struct ClientSettings {
    /// A consumer has had `enable.auto.commit`, and partitions to commit.
    pub commits_automatically: bool,
    /// Such a consumer has also had `group.protocol=consumer`. Its automatic commit can then include the records that
    /// the same poll returns.
    pub has_racing_auto_commit: bool,
    /// A consumer has had `group.protocol=consumer`.
    pub uses_consumer_protocol: bool,
    /// The longest `delivery.timeout.ms` of a producer.
    pub delivery_timeout: Duration,
}

impl ClientSettings {
    /// Merges in the current settings of `client`, which is an index into the experiment's clients.
    pub(crate) fn include(&mut self, lab: &Lab, client: usize) {
        if let Some(consumer) = lab.consumer_state(client) {
            let commits_automatically = consumer.auto_commit.is_some() && !consumer.positions.is_empty();
            self.commits_automatically |= commits_automatically;
            self.has_racing_auto_commit |= commits_automatically && consumer.uses_consumer_protocol;
            self.uses_consumer_protocol |= consumer.uses_consumer_protocol;
        }
        if let Some(config) = lab.running_client(client).and_then(Client::producer_config) {
            let timeout = Duration::from_ms(config.delivery_timeout_ms.unsigned_abs());
            self.delivery_timeout = self.delivery_timeout.max(timeout);
        }
    }
}
