//! Where faults are injected, for an exercise's checker and for `steplog sweep`.

use super::exercise::ExerciseFault;
use crate::protocol::wire::ApiKey;

/// The requests whose loss or repetition can harm an application, the most likely first.
const WRITES: [ApiKey; 4] = [ApiKey::PRODUCE, ApiKey::OFFSET_COMMIT, ApiKey::END_TXN, ApiKey::TXN_OFFSET_COMMIT];

impl ExerciseFault {
    /// The requests at which the fault is injected.
    pub(crate) fn apis(self) -> &'static [ApiKey] {
        match self {
            Self::Crash | Self::LostResponse | Self::Rebalance | Self::Shutdown | Self::Slow | Self::Pause => &WRITES,
            Self::RetriableError | Self::Reject | Self::Outage | Self::Failover | Self::Expiry => &[ApiKey::PRODUCE],
            Self::Hang | Self::Throw => &[],
        }
    }
}

/// Chooses at most `limit` indexes below `count`: the first, the last, and then the middle of each remaining gap.
///
/// For example, `spread(9, 5)` is `[0, 8, 4, 2, 6]`. A caller that stops early has still sampled the whole range.
pub(crate) fn spread(count: usize, limit: usize) -> Vec<usize> {
    let last = count.saturating_sub(1);
    let mut order = vec![0, last];
    let mut gaps = std::collections::VecDeque::from([(0, last)]);

    while order.len() < limit
        && let Some((low, high)) = gaps.pop_front()
    {
        if high - low > 1 {
            let middle = low.midpoint(high);
            order.push(middle);
            gaps.extend([(low, middle), (middle, high)]);
        }
    }

    order.truncate(count.min(limit));
    order
}
