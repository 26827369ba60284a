//! Limits the lines that clients can cause, so that one in a retry loop cannot flood the log.

use crate::protocol::node::{Duration, Instant};

const LINES_PER_WINDOW: u32 = 20;
const WINDOW: Duration = Duration::from_ms(10_000);

#[derive(Debug)]
pub(in crate::native) struct Throttle {
    lines_max: u32,
    window: Duration,
    window_start: Instant,
    /// The lines logged in the current window.
    lines: u32,
    /// The lines dropped since the last one that was logged.
    suppressed: u64,
}

impl Default for Throttle {
    fn default() -> Throttle {
        Throttle { lines_max: LINES_PER_WINDOW, window: WINDOW, window_start: Instant::ZERO, lines: 0, suppressed: 0 }
    }
}

impl Throttle {
    /// A throttle for a warning that a limit has been reached.
    pub(crate) fn once_a_minute() -> Throttle {
        Throttle { lines_max: 1, window: Duration::from_ms(60_000), ..Throttle::default() }
    }

    /// Calls `log` unless the limit is reached. Its argument counts the lines suppressed since the previous one, if any.
    pub(crate) fn run(&mut self, now: Instant, log: impl FnOnce(Option<u64>)) {
        if self.lines == 0 || now.since(self.window_start) >= self.window {
            self.window_start = now;
            self.lines = 0;
        }

        if self.lines == self.lines_max {
            self.suppressed += 1;
        } else {
            self.lines += 1;
            log(Some(std::mem::take(&mut self.suppressed)).filter(|count| *count > 0));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_line_of_a_window_counts_the_suppressed_ones() {
        let mut throttle = Throttle::default();
        let mut lines = Vec::new();
        for now in [Instant::ZERO; 25].into_iter().chain([Instant::ZERO + WINDOW]) {
            throttle.run(now, |suppressed| lines.push(suppressed));
        }
        assert_eq!(lines, [&[None; 20][..], &[Some(5)]].concat());
    }
}
