//! The records of a steady stream that the reader has started.

use bytes::Bytes;

use crate::protocol::node::{Duration, Instant, ProducerRecord};
use crate::simulator::experiment::Stream;

pub(super) const US_PER_SECOND: u64 = 1_000_000;

impl Stream {
    /// The time between two records.
    pub(crate) fn interval(&self) -> Duration {
        Duration(US_PER_SECOND / u64::from(self.per_second.max(1)))
    }

    /// The prefix of the values of a run's n-th stream, from 0. They go like spreadsheet columns: `a` to `z`, then
    /// `aa`.
    pub(crate) fn value_prefix(n: usize) -> String {
        let letter = char::from(b'a' + (n % 26) as u8);
        if n < 26 { letter.into() } else { format!("{}{letter}", Stream::value_prefix(n / 26 - 1)) }
    }
}

#[derive(Debug, Clone)]
pub(super) struct Streaming {
    stream: Stream,
    /// The start of every value, so that no two streams send the same one.
    prefix: String,
    sent: u64,
    next_at: Instant,
}

impl Streaming {
    /// Starts the run's n-th stream.
    pub(crate) fn start(now: Instant, stream: Stream, n: usize) -> Streaming {
        Streaming { stream, prefix: Stream::value_prefix(n), sent: 0, next_at: now }
    }

    pub(crate) fn stream(&self) -> &Stream {
        &self.stream
    }

    pub(crate) fn next_at(&self) -> Instant {
        self.next_at
    }

    pub(crate) fn start_interval(&mut self, now: Instant) {
        self.next_at = now + self.stream.interval();
    }

    pub(crate) fn next_record(&mut self) -> ProducerRecord {
        // The keys cycle through `k0`, `k1`, and so on. If `keys` is 0, `checked_rem` gives `None`: no key.
        let key = self
            .sent
            .checked_rem(self.stream.keys.into())
            .map(|key| Bytes::from(format!("k{key}")));
        let value = Some(Bytes::from(format!("{}{}", self.prefix, self.sent)));
        self.sent += 1;
        ProducerRecord { topic: self.stream.topic.clone(), key, value, ..ProducerRecord::default() }
    }
}
