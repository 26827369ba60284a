//! kafka-producer-perf-test and kafka-consumer-perf-test.

pub(crate) mod consumer;
mod payload;
pub(crate) mod producer;
mod statistics;

use super::console::{Console, Invocation};
use crate::basics::message::message;

/// The page keeps every event of a run, so a simulated test is small.
const SIMULATED_RECORDS_MAX: u64 = 2000;
const DEFAULT_REPORTING_INTERVAL_MS: u64 = 5000;
const MEGABYTE: u64 = 1024 * 1024;

/// Formats `dividend / divisor` with this many decimals, as Java's `%.Nf` does: `decimal(1, 8, 2)` is `0.13`.
fn decimal(dividend: u128, divisor: u128, digits: u32) -> String {
    let scale = 10_u128.pow(digits);
    match (dividend * scale + divisor / 2).checked_div(divisor) {
        Some(scaled) => {
            let width = digits as usize;
            format!("{}.{:0width$}", (scaled / scale) as u64, (scaled % scale) as u64)
        }
        None if dividend == 0 => "NaN".to_owned(),
        None => "Infinity".to_owned(),
    }
}

/// Formats `amount / unit` per second. For example, bytes with the unit `MEGABYTE` give MB/sec.
fn rate(amount: u64, unit: u64, elapsed_ms: u64, digits: u32) -> String {
    decimal(u128::from(amount) * 1000, u128::from(unit) * u128::from(elapsed_ms), digits)
}

/// Says how the results differ from those of Kafka's tool.
fn print_hints(invocation: &Invocation, console: &mut Console) {
    if invocation.environment.is_simulated {
        console.hint(message!("tool-perf-simulated"));
    }
    if invocation.options.has("print-metrics") {
        console.hint(message!("tool-perf-no-metrics"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quotients_round_half_up_and_survive_a_zero_divisor() {
        assert_eq!([decimal(1, 8, 2), decimal(1999, 1000, 2), rate(3, 1, 2000, 4)], ["0.13", "2.00", "1.5000"]);
        assert_eq!([decimal(0, 0, 1), decimal(1, 0, 1)], ["NaN", "Infinity"]);
    }
}
