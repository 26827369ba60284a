//! The monotonic clock and the wall clock of a native node.

use std::time::{Duration, Instant as StdInstant, SystemTime, UNIX_EPOCH};

use crate::protocol::node::{Instant, Now};

const DAY: Duration = Duration::from_secs(24 * 3600);

/// Counts from `origin`. Shells that share an origin agree on every instant.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Clock {
    origin: StdInstant,
}

impl Clock {
    pub(crate) fn starting_now() -> Clock {
        Clock { origin: StdInstant::now() }
    }

    pub(crate) fn now(&self) -> Now {
        let mono = Instant(u64::try_from(self.origin.elapsed().as_micros()).unwrap_or(u64::MAX));
        let since_epoch = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        Now { mono, wall_ms: i64::try_from(since_epoch.as_millis()).unwrap_or(i64::MAX) }
    }

    /// The wall clock at the origin.
    pub(crate) fn epoch_ms(&self) -> i64 {
        let Now { mono, wall_ms } = self.now();
        wall_ms.saturating_sub_unsigned(mono.0 / 1000)
    }

    /// When a timer for `instant` has to fire. A timer further away than a day fires after a day and is then set again.
    pub(crate) fn deadline(&self, instant: Instant) -> tokio::time::Instant {
        tokio::time::Instant::from_std(self.origin + timer_offset(instant, self.origin.elapsed()))
    }
}

/// The time from the origin at which a timer for `instant` fires. A node may ask for an instant that no clock can
/// represent, so this is at most a day from now. That limit counts from now, so that it is never in the past.
fn timer_offset(instant: Instant, elapsed: Duration) -> Duration {
    Duration::from_micros(instant.0).min(elapsed + DAY)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timers_still_wait_after_a_year_of_uptime() {
        let elapsed = 400 * DAY;
        let soon = elapsed + Duration::from_secs(1);
        assert_eq!(timer_offset(Instant(soon.as_micros() as u64), elapsed), soon);
        assert_eq!(timer_offset(Instant(u64::MAX), elapsed), 401 * DAY);
    }
}
