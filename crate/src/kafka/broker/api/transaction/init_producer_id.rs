//! InitProducerId. Any broker serves an idempotent producer; a transactional one needs its coordinator.

use super::{TransactionApi, TransactionCall};
use crate::kafka::broker::coordinators::{Call, error_code};
use crate::kafka::coordinator::Producer;
use crate::kafka::coordinator::transaction::{Operation, ProducerIds, TransactionResponse};
use crate::protocol::config::broker_key;
use crate::protocol::node::{Note, Outbox};
use crate::protocol::record::{NO_PRODUCER_EPOCH, NO_PRODUCER_ID};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::init_producer_id::{InitProducerIdRequest, InitProducerIdResponse};

const FIRST_WITH_PRODUCER_FENCED: i16 = 4;

pub(crate) fn init_producer_id(
    api: &TransactionApi<'_>,
    producer_ids: &mut ProducerIds,
    out: &mut Outbox<'_>,
    body: InitProducerIdRequest,
) -> TransactionCall {
    // A producer that already has an id and epoch sends both, so that the coordinator can check them.
    let expected = match (body.producer_id, body.producer_epoch) {
        (NO_PRODUCER_ID, NO_PRODUCER_EPOCH) => None,
        (NO_PRODUCER_ID, _) | (_, NO_PRODUCER_EPOCH) => return Call::ready(failed(ErrorCode::INVALID_REQUEST.0)),
        (id, epoch) => Some(Producer { id, epoch }),
    };

    let Some(transactional_id) = body.transactional_id else {
        return Call::ready(match producer_ids.generate() {
            Ok(id) => {
                out.note(Note::ProducerIdAssigned { producer_id: id, producer_epoch: 0 });
                assigned(Producer { id, epoch: 0 })
            }
            Err(error) => failed(error.0),
        });
    };

    let timeout_ms = body.transaction_timeout_ms;
    let part = api.part(transactional_id, Operation::Init { timeout_ms, expected });
    let timeout_max_ms = api.config.get(broker_key!("transaction.max.timeout.ms" as i32));
    if part.is_ok() && !(1..=timeout_max_ms).contains(&timeout_ms) {
        return Call::ready(failed(ErrorCode::INVALID_TRANSACTION_TIMEOUT.0));
    }

    let translate = api.error_translation(FIRST_WITH_PRODUCER_FENCED);
    Call::one(part, move |result| match result {
        Ok(TransactionResponse::Producer(producer)) => assigned(producer),
        other => failed(translate(error_code(&other))),
    })
}

fn assigned(producer: Producer) -> InitProducerIdResponse {
    InitProducerIdResponse { producer_id: producer.id, producer_epoch: producer.epoch, ..Default::default() }
}

fn failed(error_code: i16) -> InitProducerIdResponse {
    InitProducerIdResponse { error_code, ..assigned(Producer { id: NO_PRODUCER_ID, epoch: NO_PRODUCER_EPOCH }) }
}
