//! The second phase of a commit or abort: a marker in every partition, retried until written, then the final record.
//!
//! 1. `begin_completion` waits until the prepared state is committed.
//! 2. `send_markers` queues a [`Marker`]. The broker splits it by partition leader, and delivers the parts.
//! 3. `on_marker_results` gets the results of one part. It removes each partition that now has its marker from the
//!    transaction's `partitions`, and repeats step 2 for those that have failed.
//! 4. Once `partitions` is empty, `send_markers` appends the final record instead of sending anything.

use super::metadata::State;
use super::shard::{Cx, RETRY_BACKOFF, Task, TransactionShard};
use crate::kafka::coordinator::Producer;
use crate::protocol::node::{EventId, Rule, TopicPartition};
use crate::protocol::wire::ErrorCode;

/// One attempt to complete a prepared transaction. A shard that is loaded again starts a new attempt with a new number,
/// so that it can ignore late results of the earlier attempt.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Completion {
    transactional_id: String,
    number: u64,
}

/// A marker to write to some partitions.
#[derive(Debug, Clone)]
pub(crate) struct Marker {
    pub producer: Producer,
    pub commit: bool,
    pub coordinator_epoch: i32,
    pub transaction_version: i16,
    pub partitions: Vec<TopicPartition>,
    /// The partition of `__transaction_state` whose shard waits for the result.
    pub shard: i32,
    pub cause: EventId,
    completion: Completion,
}

impl Marker {
    /// The task that reports the result of each partition to the shard.
    pub(crate) fn into_result(self, error_of: impl Fn(&TopicPartition) -> ErrorCode) -> Task {
        let results = self
            .partitions
            .into_iter()
            .map(|partition| (error_of(&partition), partition));
        Task::MarkerResults(self.completion, results.collect())
    }
}

impl TransactionShard {
    /// Starts the second phase of a prepared transaction.
    pub(super) fn begin_completion(&mut self, cx: &mut Cx<'_>, id: &str, partitions: Vec<TopicPartition>) {
        cx.shared.completions += 1;
        let completion = Completion { transactional_id: id.to_owned(), number: cx.shared.completions };
        self.completions.insert(completion.clone());

        // A marker makes the outcome visible, so the decision must first be safe from a coordinator failover.
        if cx.config.rules.holds(Rule::PrepareBeforeMarkers) {
            cx.after_commit(Task::SendMarkers(completion, partitions));
        } else {
            self.send_markers(cx, completion, partitions);
        }
    }

    /// Sends markers to `partitions`. If all partitions of the transaction have their marker, completes it instead.
    pub(super) fn send_markers(&mut self, cx: &mut Cx<'_>, completion: Completion, partitions: Vec<TopicPartition>) {
        if !self.completions.contains(&completion) {
            return;
        }
        let Some(metadata) = self.transactions.get(&completion.transactional_id) else { return };
        debug_assert!(metadata.state.is_prepared(), "markers follow the decision");

        if !metadata.partitions.is_empty() {
            let marker = Marker {
                producer: metadata.producer,
                commit: metadata.state == State::PrepareCommit,
                coordinator_epoch: cx.coordinator_epoch(),
                transaction_version: metadata.client_version,
                partitions,
                shard: cx.partition,
                cause: cx.cause,
                completion,
            };
            cx.shared.markers.push_back(marker);
            return;
        }

        let completed = metadata.complete(cx.now.wall_ms);
        let stored = self.store(cx, &completion.transactional_id, completed);
        if stored.is_ok() {
            self.completions.remove(&completion);
        } else {
            // The retry also finds no partitions left, and so tries to append the final record again.
            cx.schedule(Task::SendMarkers(completion, partitions), RETRY_BACKOFF);
        }
    }

    pub(super) fn on_marker_results(
        &mut self,
        cx: &mut Cx<'_>,
        completion: Completion,
        results: Vec<(ErrorCode, TopicPartition)>,
    ) {
        if !self.completions.contains(&completion) {
            return;
        }
        let Some(metadata) = self.transactions.get_mut(&completion.transactional_id) else { return };

        let mut failed = Vec::new();
        for (error, partition) in results {
            match error {
                ErrorCode::NONE => {
                    metadata.partitions.remove(&partition);
                }
                // A newer coordinator has taken the transaction over.
                ErrorCode::TRANSACTION_COORDINATOR_FENCED | ErrorCode::INVALID_PRODUCER_EPOCH => {
                    self.completions.remove(&completion);
                    return;
                }
                _ => failed.push(partition),
            }
        }

        // If partitions are left but none has failed here, they belong to other parts, whose results come later.
        if metadata.partitions.is_empty() {
            // Every marker is written, so this call appends the final record.
            self.send_markers(cx, completion, failed);
        } else if !failed.is_empty() {
            cx.schedule(Task::SendMarkers(completion, failed), RETRY_BACKOFF);
        }
    }
}
