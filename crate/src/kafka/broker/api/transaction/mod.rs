//! The APIs of the transaction coordinator. A handler converts old versions and routes each transactional id to its
//! shard.

mod add_partitions;
mod administration;
mod end_txn;
mod init_producer_id;

pub(in crate::kafka::broker) use add_partitions::{add_offsets_to_txn, add_partitions_to_txn};
pub(super) use administration::{describe_transactions, list_transactions};
pub(super) use end_txn::end_txn;
pub(super) use init_producer_id::init_producer_id;

use crate::kafka::broker::coordinators::{Call, InternalTopic, Part};
use crate::kafka::coordinator::transaction::{Operation, TransactionRequest, TransactionShard};
use crate::kafka::metadata::MetadataImage;
use crate::protocol::config::ServerConfig;
use crate::protocol::wire::ErrorCode;

type TransactionCall = Call<TransactionShard>;

/// The context of a transaction request: everything that a handler needs apart from the request's body.
pub(crate) struct TransactionApi<'a> {
    pub version: i16,
    pub config: &'a ServerConfig,
    pub image: &'a MetadataImage,
}

impl TransactionApi<'_> {
    fn part(&self, transactional_id: String, operation: Operation) -> Part<TransactionShard> {
        if transactional_id.is_empty() {
            return Err(ErrorCode::INVALID_REQUEST);
        }
        let shard = InternalTopic::TransactionState.partition_for(&transactional_id, self.image, self.config);
        Ok((shard, TransactionRequest { transactional_id, operation }))
    }

    /// Returns the translation of error codes for this request: versions before `first_with_producer_fenced` report a
    /// fenced producer as INVALID_PRODUCER_EPOCH (KIP-588).
    fn error_translation(&self, first_with_producer_fenced: i16) -> impl Fn(i16) -> i16 + Copy + use<> {
        let is_old = self.version < first_with_producer_fenced;
        move |code| {
            if is_old && code == ErrorCode::PRODUCER_FENCED.0 { ErrorCode::INVALID_PRODUCER_EPOCH.0 } else { code }
        }
    }
}
