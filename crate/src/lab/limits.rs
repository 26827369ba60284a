//! Stops a simulated run that grows without bound. A live run has no end, and its own limits.

use super::Lab;
use crate::node::Instant;
use crate::sim::Trace;

/// Without latency, a request that is retried at once makes events for ever at one instant.
const EVENTS_MAX: u64 = 50_000_000;

const DISK_BYTES_MAX: u64 = 1 << 30;
const FILES_MAX: usize = 500_000;

/// Measuring the disks visits every file.
const MEASURE_DISKS_EVERY: u64 = 4096;

/// For a run whose events are kept: in the page, and for `steplog trace`.
const HISTORY_BYTES_MAX: usize = 1 << 30;

impl Lab {
    /// Makes the next event happen, unless the programs have ended or it is after `limit`.
    pub(crate) fn step_within_limits(&mut self, limit: Instant, trace: &mut dyn Trace) -> bool {
        if self.programs.ended() || !self.step_until(limit, trace) {
            return false;
        }
        self.programs.enforce_limits();
        let events = self.world.next_ordinal();
        if events.is_multiple_of(MEASURE_DISKS_EVERY) {
            let (files, bytes) = self.disk_usage();
            if events > EVENTS_MAX {
                self.programs.stop("it has more than 50,000,000 events");
            } else if files > FILES_MAX || bytes > DISK_BYTES_MAX {
                self.programs.stop("its nodes hold more than 1 GiB or 500,000 files");
            }
        }
        true
    }

    /// Stops the run if the events that the caller keeps take too many `bytes`.
    pub(crate) fn limit_history(&mut self, bytes: usize) {
        if bytes > HISTORY_BYTES_MAX {
            self.programs.stop("its recorded events take more than 1 GiB");
        }
    }

    /// The number of files on all disks, and their bytes.
    pub(crate) fn disk_usage(&self) -> (usize, u64) {
        let disks =
            self.servers.values().filter_map(|process| Some(self.world.machine(*process)?.as_server()?.disk().usage()));
        disks.fold((0, 0), |(files, bytes), disk| (files + disk.0, bytes + disk.1))
    }
}
