//! Stops a run whose programs grow without bound. The reader rejects what it can foresee, but not a loop without a count.

use super::Programs;
use super::running::State;
use crate::node::ConsumerRecord;

const BYTES_MAX: u64 = 1 << 30;
const STATEMENTS_MAX: u64 = 50_000_000;

/// What the runner keeps for a record, a row or a response, beside its content.
pub(super) const ITEM_BYTES: usize = 256;
/// The same for a printed line.
pub(super) const LINE_BYTES: usize = 64;

/// What the programs have done so far.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Usage {
    bytes: u64,
    statements: u64,
    /// The client whose program ran last.
    client: usize,
}

impl Usage {
    pub fn add_bytes(&mut self, bytes: usize) {
        self.bytes += bytes as u64;
    }

    pub fn add_records(&mut self, records: &[ConsumerRecord]) {
        for record in records {
            self.add_bytes(ITEM_BYTES + record.key.iter().chain(&record.value).map(|bytes| bytes.len()).sum::<usize>());
        }
    }

    pub fn add_statement(&mut self, client: usize) {
        (self.statements, self.client) = (self.statements + 1, client);
    }
}

impl Programs {
    /// Stops the run if all that the programs have done exceeds a limit. A run that is meant to have no end does not call it.
    pub(crate) fn enforce_limits(&mut self) {
        self.enforce_limits_since(Usage::default());
    }

    pub(super) fn enforce_limits_since(&mut self, start: Usage) {
        if self.usage.bytes - start.bytes > BYTES_MAX {
            self.stop("its programs sent, printed or kept more than 1 GiB");
        } else if self.usage.statements - start.statements > STATEMENTS_MAX {
            self.stop("its programs ran more than 50,000,000 statements");
        }
    }

    /// Fails the run because it has exceeded a limit.
    pub(crate) fn stop(&mut self, because: &str) {
        if !std::mem::replace(&mut self.is_stopped, true) {
            let what =
                format!("the run stopped because {because}. Check that every loop ends, or make the run smaller");
            self.fail(self.usage.client, what);
        }
        self.clients.iter_mut().for_each(|running| running.state = State::Ended);
    }

    /// Whether the run has exceeded a limit.
    #[cfg(not(target_arch = "wasm32"))]
    pub(crate) fn is_stopped(&self) -> bool {
        self.is_stopped
    }

    /// An estimate of what a clone allocates.
    pub(crate) fn clone_bytes(&self) -> usize {
        let measures = &self.measures;
        let rows: usize = measures.tables.values().map(Vec::len).sum();
        let pending: usize = self.clients.iter().map(|running| running.sends.len() + running.processed.len()).sum();
        ITEM_BYTES * (measures.sends.len() + pending + rows) + 24 * (measures.printed.len() + measures.polled.len())
    }
}
