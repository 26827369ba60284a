//! Admin APIs that tools use and experiments do not: feature levels, quotas, SCRAM credentials, voter changes and
//! broker unregistration.
//!
//! Each handler takes a forwarded request and the image, and returns a response and the records to commit before it.

mod client_quotas;
mod raft_voters;
mod scram;
mod standby;
mod update_features;

use bytes::Bytes;

use crate::kafka::metadata::MetadataRecord;
use crate::protocol::wire::messages::administration::unregister_broker::{
    UnregisterBrokerRequest, UnregisterBrokerResponse,
};
use crate::protocol::wire::messages::metadata_records::UnregisterBrokerRecord;
use crate::protocol::wire::{ApiKey, ErrorCode, RequestFrame};

use super::active::Controller;
use super::elections::BrokerEvent;
use super::replication::is_eligible;
use super::requests::{ApiError, refused};

pub(super) use standby::standby_response;

impl Controller {
    /// Dispatches the APIs that [`Controller::dispatch`] does not handle itself.
    pub(super) fn administer(&mut self, request: &RequestFrame, records: &mut Vec<MetadataRecord>) -> Option<Bytes> {
        match request.api_key() {
            ApiKey::UPDATE_FEATURES => request.serve(|body| self.update_features(body, request.version(), records)),
            ApiKey::UNREGISTER_BROKER => request.serve(|body| self.unregister_broker(body, records)),
            ApiKey::ALTER_CLIENT_QUOTAS => request.serve(|body| client_quotas::alter(&self.image, body, records)),
            ApiKey::ALTER_USER_SCRAM_CREDENTIALS => request.serve(|body| scram::alter(&self.image, body, records)),
            ApiKey::ADD_RAFT_VOTER => request.serve(|body| self.add_voter(body)),
            ApiKey::REMOVE_RAFT_VOTER => request.serve(|body| self.remove_voter(body)),
            _ => None,
        }
    }

    fn unregister_broker(
        &self,
        body: &UnregisterBrokerRequest,
        records: &mut Vec<MetadataRecord>,
    ) -> UnregisterBrokerResponse {
        let broker_id = body.broker_id;
        let Some(broker) = self.image.brokers.get(&broker_id) else {
            return UnregisterBrokerResponse {
                error_code: ErrorCode::BROKER_ID_NOT_REGISTERED.0,
                error_message: Some(format!("Broker ID {broker_id} is not currently registered")),
                ..Default::default()
            };
        };
        let event = BrokerEvent::Leaving(broker_id);
        let broker_epoch = broker.broker_epoch;
        self.replication()
            .update_partitions(event, &|_, _, partition| is_eligible(partition, broker_id), records);
        records.push(UnregisterBrokerRecord { broker_id, broker_epoch, ..Default::default() }.into());
        UnregisterBrokerResponse::default()
    }
}
