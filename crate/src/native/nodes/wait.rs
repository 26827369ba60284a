//! Blocks a thread until the nodes reach a state.

use std::time::{Duration, Instant};

pub(crate) const TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// Repeats `attempt` until it returns a value or the timeout has passed.
pub(crate) fn poll<T>(timeout: Duration, mut attempt: impl FnMut() -> Option<T>) -> Option<T> {
    let started = Instant::now();
    loop {
        let result = attempt();
        if result.is_some() || started.elapsed() > timeout {
            return result;
        }
        std::thread::sleep(POLL_INTERVAL);
    }
}
