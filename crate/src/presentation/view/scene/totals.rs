//! Counts the records of a run: those that were sent, those in the logs, and those that were consumed.
//!
//! A long run keeps only each client's recent records, and has counts of the *older* ones. The totals include both.

use super::types::Totals;
use crate::presentation::history::accumulated::{ClientHistory, ClientRef, OlderRecordCounts};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::observer::consumption::Consumed;
use crate::presentation::history::state::GroupView;

/// What programs have done with their recent records.
#[derive(Default)]
struct ProcessingCounts {
    /// The records that were processed, including the repeated ones.
    processed: usize,
    repeated: usize,
    skipped: usize,
}

impl Observer<'_> {
    /// The totals so far. `declared` are the indices of the experiment's clients whose consumption counts. `received`
    /// also counts the real clients, which are Kafka clients outside the simulator.
    pub(in crate::presentation::view) fn totals(&self, declared: &[usize]) -> Totals {
        let sends = &self.history.sends;
        let logs = self.logs().totals(self.snapshot.lab);

        let clients = self.declared_and_real_clients(declared);
        let sum_older = |count: fn(&OlderRecordCounts) -> usize| -> usize {
            let older_by_topic = clients.iter().flat_map(|client| client.records.older_counts.values());
            older_by_topic.map(count).sum()
        };
        let recently_received: usize = clients.iter().map(|client| client.records.received.len()).sum();
        let recent = self.recent_processing(declared);
        let missed_ranges = self.missed_offsets(declared).into_values().flatten();
        let group_lags = self.groups().iter().filter_map(GroupView::lag);

        Totals {
            sent: sends.count(),
            acknowledged: sends.acknowledged(),
            has_acks_zero: sends.has_acks_zero,
            failed: sends.failed(),
            in_log: logs.in_log,
            deleted: self.snapshot.lab.serves_real_clients().then_some(logs.deleted),
            lost: logs.lost,
            lost_with_acks_all: logs.lost_with_acks_all,
            duplicates: logs.duplicates,
            received: recently_received + sum_older(|counts| counts.received),
            processed: recent.processed + sum_older(|counts| counts.processed),
            skipped: recent.skipped,
            repeated: recent.repeated + sum_older(|counts| counts.repeated),
            missed: missed_ranges.map(Iterator::count).sum(),
            lag: group_lags.reduce(i64::saturating_add),
            is_lag_partial: self.groups().iter().any(|group| group.is_lag_partial),
        }
    }

    fn declared_and_real_clients(&self, declared: &[usize]) -> Vec<&ClientHistory> {
        let mut clients: Vec<_> = declared
            .iter()
            .filter_map(|client| self.history.clients.get(*client))
            .collect();
        for (client_ref, client) in &self.history.undeclared_clients {
            if matches!(client_ref, ClientRef::Real(..)) {
                clients.push(client);
            }
        }
        clients
    }

    fn recent_processing(&self, clients: &[usize]) -> ProcessingCounts {
        let mut counts = ProcessingCounts::default();
        for record in clients.iter().filter_map(|client| self.consumed(*client)).flatten() {
            match record {
                Consumed::Skipped(_) => counts.skipped += 1,
                Consumed::Processed(processed) => {
                    counts.processed += 1;
                    counts.repeated += usize::from(processed.is_repeated);
                }
            }
        }
        counts
    }
}
