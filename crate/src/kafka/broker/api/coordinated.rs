//! Dispatches the requests that a coordinator serves.

use super::group::{self, GroupApi};
use super::share_state::share_state_call;
use super::transaction::{self, TransactionApi};
use crate::kafka::broker::Broker;
use crate::kafka::broker::coordinators::Caller;
use crate::kafka::coordinator::Producer;
use crate::kafka::network::Context;
use crate::kafka::network::connections::RequestId;
use crate::protocol::wire::messages::txn_offset_commit::TxnOffsetCommitRequest;
use crate::protocol::wire::{ApiKey, RequestFrame};

impl Broker {
    /// Submits a request to the group coordinator. Returns `None` if it is malformed or is no group request.
    pub(super) fn dispatch_group(
        &mut self,
        cx: &mut Context<'_>,
        request: RequestId,
        frame: &RequestFrame,
    ) -> Option<()> {
        let runtime = &self.coordinators.groups.runtime;
        let api = &GroupApi {
            version: request.api_version,
            client_id: frame.client_id(),
            client_host: self.connections.peer_host(request.conn),
            config: &self.metadata.config,
            settings: &runtime.shared.settings,
            image: &self.metadata.image,
        };

        let call = match frame.api_key() {
            ApiKey::JOIN_GROUP => group::join_group(api, frame.read()?),
            ApiKey::SYNC_GROUP => group::sync_group(api, frame.read()?),
            ApiKey::HEARTBEAT => group::heartbeat(api, frame.read()?),
            ApiKey::LEAVE_GROUP => group::leave_group(api, frame.read()?),
            ApiKey::CONSUMER_GROUP_HEARTBEAT => group::consumer_group_heartbeat(api, frame.read()?),
            ApiKey::OFFSET_COMMIT => group::offset_commit(api, frame.read()?),
            ApiKey::OFFSET_FETCH => group::offset_fetch(api, frame.read()?),
            ApiKey::OFFSET_DELETE => group::offset_delete(api, frame.read()?),
            ApiKey::LIST_GROUPS => group::list_groups(api, runtime.partitions(), &frame.read()?),
            ApiKey::DESCRIBE_GROUPS => group::describe_groups(api, frame.read()?),
            ApiKey::CONSUMER_GROUP_DESCRIBE => group::consumer_group_describe(api, frame.read()?),
            ApiKey::DELETE_GROUPS => group::delete_groups(api, frame.read()?),
            ApiKey::SHARE_GROUP_HEARTBEAT => group::share_group_heartbeat(api, frame.read()?),
            ApiKey::SHARE_GROUP_DESCRIBE => group::share_group_describe(api, frame.read()?),
            ApiKey::DESCRIBE_SHARE_GROUP_OFFSETS => group::describe_share_group_offsets(api, frame.read()?),
            ApiKey::ALTER_SHARE_GROUP_OFFSETS => group::alter_share_group_offsets(api, frame.read()?),
            ApiKey::DELETE_SHARE_GROUP_OFFSETS => group::delete_share_group_offsets(api, frame.read()?),
            // These offsets are written as part of a transaction. So the transaction coordinator must first confirm
            // that it includes the group's partition (KIP-890), and `verify_offset_commit` submits the call after that.
            ApiKey::TXN_OFFSET_COMMIT => {
                let body: TxnOffsetCommitRequest = frame.read()?;
                let producer = Producer { id: body.producer_id, epoch: body.producer_epoch };
                let transactional_id = body.transactional_id.clone();
                let call = group::txn_offset_commit(api, body);
                self.verify_offset_commit(cx, request, transactional_id, producer, call);
                return Some(());
            }
            _ => return None,
        };

        let (coordinators, mut host) = self.coordinators_with_host();
        coordinators
            .groups
            .submit(cx, &mut host, Caller::Client(request), call);
        Some(())
    }

    /// Submits a request to the share coordinator. Returns `None` if it is malformed or is for another API.
    pub(super) fn dispatch_share_state(
        &mut self,
        cx: &mut Context<'_>,
        request: RequestId,
        frame: &RequestFrame,
    ) -> Option<()> {
        let call = share_state_call(&self.metadata, frame)?;
        let (coordinators, mut host) = self.coordinators_with_host();
        coordinators
            .shares
            .submit(cx, &mut host, Caller::Client(request), call);
        Some(())
    }

    /// Submits a request to the transaction coordinator. Returns `None` if it is malformed or is for another API.
    pub(super) fn dispatch_transaction(
        &mut self,
        cx: &mut Context<'_>,
        request: RequestId,
        frame: &RequestFrame,
    ) -> Option<()> {
        let (coordinators, mut host) = self.coordinators_with_host();
        let runtime = &mut coordinators.transactions.runtime;
        let api = &TransactionApi {
            version: request.api_version,
            config: &host.metadata.config,
            image: &host.metadata.image,
        };

        let call = match frame.api_key() {
            ApiKey::INIT_PRODUCER_ID => {
                transaction::init_producer_id(api, &mut runtime.shared.producer_ids, &mut cx.out, frame.read()?)
            }
            ApiKey::ADD_PARTITIONS_TO_TXN => transaction::add_partitions_to_txn(api, frame.read()?),
            ApiKey::ADD_OFFSETS_TO_TXN => transaction::add_offsets_to_txn(api, frame.read()?),
            ApiKey::END_TXN => transaction::end_txn(api, frame.read()?),
            ApiKey::DESCRIBE_TRANSACTIONS => transaction::describe_transactions(api, frame.read()?),
            ApiKey::LIST_TRANSACTIONS => transaction::list_transactions(runtime, cx.wall_ms(), &frame.read()?),
            _ => return None,
        };

        coordinators
            .transactions
            .submit(cx, &mut host, Caller::Client(request), call);
        Some(())
    }
}
