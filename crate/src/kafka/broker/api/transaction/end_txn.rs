//! EndTxn: commits or aborts a transaction. From version 5 on, the response has the producer's next id and epoch.

use super::{TransactionApi, TransactionCall};
use crate::kafka::broker::coordinators::{Call, error_code};
use crate::kafka::coordinator::Producer;
use crate::kafka::coordinator::transaction::{EPOCH_BUMP_VERSION, Operation, TransactionResponse};
use crate::protocol::wire::messages::end_txn::{EndTxnRequest, EndTxnResponse};

const FIRST_WITH_PRODUCER_FENCED: i16 = 2;
const FIRST_WITH_EPOCH_BUMP: i16 = 5;

pub(crate) fn end_txn(api: &TransactionApi<'_>, body: EndTxnRequest) -> TransactionCall {
    let operation = Operation::End {
        producer: Producer { id: body.producer_id, epoch: body.producer_epoch },
        commit: body.committed,
        client_version: if api.version >= FIRST_WITH_EPOCH_BUMP { EPOCH_BUMP_VERSION } else { 0 },
    };
    let translate = api.error_translation(FIRST_WITH_PRODUCER_FENCED);
    Call::one(api.part(body.transactional_id, operation), move |result| match result {
        Ok(TransactionResponse::Producer(next)) => {
            EndTxnResponse { producer_id: next.id, producer_epoch: next.epoch, ..Default::default() }
        }
        other => EndTxnResponse { error_code: translate(error_code(&other)), ..Default::default() },
    })
}
