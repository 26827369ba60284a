//! Stops a simulated run that grows without bound. A live run, which never ends, has separate limits.

use super::scenario::Scenario;
use crate::basics::message::message;
use crate::simulator::runner::Programs;

/// The most events of a run. Without latency, a request that is retried at once makes events for ever at one instant.
const EVENTS_MAX: u64 = 50_000_000;

const DISK_BYTES_MAX: u64 = 1 << 30;
const FILES_MAX: usize = 500_000;

/// The number of events between two checks, because measuring the disks visits every file.
const MEASURE_DISKS_EVERY: u64 = 4096;

/// The most memory for the events of a run that keeps them, as the page and `steplog trace` do.
const HISTORY_BYTES_MAX: usize = 1 << 30;

/// Stops the run if it has exceeded a limit. Call this after each event.
pub(super) fn enforce(Scenario { cluster, programs, .. }: &mut Scenario) {
    programs.enforce_limits();
    let events = cluster.world.next_ordinal();
    if events.is_multiple_of(MEASURE_DISKS_EVERY) {
        let (files, bytes) = cluster.disk_usage();
        if events > EVENTS_MAX {
            programs.stop(message!("lab-event-limit"));
        } else if files > FILES_MAX || bytes > DISK_BYTES_MAX {
            programs.stop(message!("lab-disk-limit"));
        }
    }
}

/// Stops the run if the events that the caller keeps take too many `bytes`.
pub(super) fn enforce_history(programs: &mut Programs, bytes: usize) {
    if bytes > HISTORY_BYTES_MAX {
        programs.stop(message!("lab-history-limit"));
    }
}
