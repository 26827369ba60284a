//! Loads and stores the state of share partitions through the persister, and applies the results.
//!
//! A share partition's first operation reads its state. All later ones write changes. Each has a token, which also
//! identifies the request that waits for it, if there is one.

use std::sync::Arc;

use super::partition::{SharePartition, SharePartitionName};
use super::{ShareHandler, ShareKey};
use crate::kafka::broker::api::list_offsets::{EARLIEST, LATEST, look_up};
use crate::kafka::broker::replica::Isolation;
use crate::kafka::coordinator::ApiError;
use crate::kafka::coordinator::share::{SharePartitionKey, ShareState, StateOperation, StateResult};
use crate::kafka::network::Context;
use crate::protocol::config::ShareOffsetReset;
use crate::protocol::node::EventId;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::share::state::StateBatch;

const UNINITIALIZED_START_OFFSET: i64 = -1;

/// After these errors of a write, the state in memory is stale.
const FENCING_ERRORS: [ErrorCode; 3] =
    [ErrorCode::NOT_LEADER_OR_FOLLOWER, ErrorCode::GROUP_ID_NOT_FOUND, ErrorCode::UNKNOWN_TOPIC_OR_PARTITION];

impl ShareHandler<'_> {
    /// Starts to read a partition's state, unless it is cached.
    pub(super) fn load(&mut self, token: u64, key: &ShareKey, cause: EventId) -> Result<(), ErrorCode> {
        if let Some(partition) = self.shares.partitions.get_mut(key) {
            partition.is_unused = false;
            return Ok(());
        }

        let replica = self.replicas.led_partition(key.0)?;
        let name = SharePartitionName { group: Arc::clone(&key.1), partition: replica.name() };
        let leader_epoch = replica.leader_epoch();
        let mut partition = SharePartition::new(name, leader_epoch);
        partition.operations.push(token);
        self.shares.partitions.insert(key.clone(), partition);
        self.persister
            .submit(token, state_key(key), StateOperation::Read { leader_epoch }, cause);
        Ok(())
    }

    /// Starts to write record states. Returns false if there is nothing to write.
    pub(super) fn write(&mut self, token: u64, key: &ShareKey, states: Vec<StateBatch>, cause: EventId) -> bool {
        if states.is_empty() {
            return false;
        }
        let Some(partition) = self.shares.partitions.get_mut(key) else { return false };

        partition.operations.push(token);
        self.persister
            .submit(token, state_key(key), StateOperation::Write(partition.write_request(states)), cause);
        true
    }

    pub(super) fn on_completion(&mut self, cx: &mut Context<'_>, token: u64, key: &ShareKey, result: StateResult) {
        let result = result.map_err(|(code, message)| (client_error(code), message));
        let error = self.update_partition(cx, token, key, result).err();
        self.replicas.purgatory.touch(key.0);
        if let Some(request) = self.shares.requests.get_mut(&token) {
            request.on_completion(key.0, error);
            self.respond_if_complete(cx, token);
        }
    }

    /// Applies the result of a read or write to the share partition. Unloads the partition if its group has left, or if
    /// the error means that its state cannot be trusted.
    fn update_partition(
        &mut self,
        cx: &mut Context<'_>,
        token: u64,
        key: &ShareKey,
        result: StateResult,
    ) -> Result<(), ApiError> {
        // The partition may have been unloaded since the operation began, and even loaded again. The result then does
        // not concern it.
        let current = self
            .shares
            .partitions
            .get_mut(key)
            .filter(|partition| partition.operations.contains(&token));
        let Some(partition) = current else { return result.map(drop) };

        partition.operations.retain(|other| *other != token);
        let was_loaded = partition.is_loaded;
        let is_unused = partition.is_unused && partition.operations.is_empty();
        let result = match result {
            // A write has succeeded.
            Ok(_) if was_loaded => {
                partition.commit(&mut cx.out, token);
                Ok(())
            }
            // The initial read has succeeded.
            Ok(state) => self.finish_load(cx, key, &state).map_err(|code| (code, None)),
            Err(error) => {
                partition.roll_back(token, cx.now());
                let expiry = partition.next_expiry();
                self.shares.check_expiry_by(expiry);
                Err(error)
            }
        };

        let is_unusable = result
            .as_ref()
            .is_err_and(|(code, _)| !was_loaded || FENCING_ERRORS.contains(code));
        if is_unused || is_unusable {
            self.shares.partitions.remove(key);
        }
        result
    }

    fn finish_load(&mut self, cx: &mut Context<'_>, key: &ShareKey, state: &ShareState) -> Result<(), ErrorCode> {
        let start_offset = match state.start_offset {
            UNINITIALIZED_START_OFFSET => self.reset_offset(cx, key)?,
            stored => stored.max(0),
        };

        let partition = self.shares.partitions.get_mut(key);
        partition
            .and_then(|partition| partition.load(&mut cx.out, state.state_epoch, start_offset, &state.batches))
            .ok_or(ErrorCode::UNKNOWN_SERVER_ERROR)
    }

    /// Applies `share.auto.offset.reset`, without regard to the isolation level.
    fn reset_offset(&self, cx: &Context<'_>, (key, group): &ShareKey) -> Result<i64, ErrorCode> {
        let configs = self.metadata.image.group_configs(group, &self.metadata.config);
        let timestamp = match configs.share_offset_reset() {
            ShareOffsetReset::Earliest => EARLIEST,
            ShareOffsetReset::Latest => LATEST,
            ShareOffsetReset::ByDuration { ms } => cx.wall_ms().saturating_sub(ms).max(0),
        };
        let found = look_up(cx, self.replicas.led_partition(*key)?, Isolation::HighWatermark, timestamp)?;
        found.map(|found| found.offset).ok_or(ErrorCode::OFFSET_NOT_AVAILABLE)
    }
}

fn state_key(((topic_id, partition), group): &ShareKey) -> SharePartitionKey {
    SharePartitionKey { group: group.as_ref().to_owned(), topic_id: *topic_id, partition: *partition }
}

/// Translates an error of the persister into the error that a share consumer gets.
fn client_error(error: ErrorCode) -> ErrorCode {
    match error {
        ErrorCode::NOT_COORDINATOR | ErrorCode::COORDINATOR_NOT_AVAILABLE | ErrorCode::COORDINATOR_LOAD_IN_PROGRESS => {
            ErrorCode::COORDINATOR_NOT_AVAILABLE
        }
        ErrorCode::GROUP_ID_NOT_FOUND | ErrorCode::UNKNOWN_TOPIC_OR_PARTITION => error,
        ErrorCode::FENCED_LEADER_EPOCH | ErrorCode::FENCED_STATE_EPOCH => ErrorCode::NOT_LEADER_OR_FOLLOWER,
        _ => ErrorCode::UNKNOWN_SERVER_ERROR,
    }
}
