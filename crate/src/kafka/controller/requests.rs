//! Dispatches requests from brokers and tools to the active controller's handlers (`kafka.server.ControllerApis`).
//! Also has the error type that those handlers share.

use bytes::Bytes;

use crate::kafka::metadata::{MetadataImage, MetadataRecord, MetadataVersion};
use crate::protocol::node::Now;
use crate::protocol::wire::messages::alter_partition::AlterPartitionResponse;
use crate::protocol::wire::messages::assign_replicas_to_dirs::AssignReplicasToDirsResponse;
use crate::protocol::wire::messages::broker_lifecycle::{
    AllocateProducerIdsResponse, BrokerHeartbeatResponse, BrokerRegistrationResponse,
};
use crate::protocol::wire::messages::configs::{AlterConfigsResponse, IncrementalAlterConfigsResponse};
use crate::protocol::wire::messages::controller_registration::{
    ControllerRegistrationRequest, ControllerRegistrationResponse,
};
use crate::protocol::wire::messages::metadata_records::RegisterControllerRecord;

use crate::protocol::wire::{ApiKey, ErrorCode, RequestFrame};

use super::active::Controller;
use super::reassignments::list_partition_reassignments;

/// An error code, with Kafka's message if it has one.
pub(super) type ApiError = (ErrorCode, Option<String>);

/// An [`ApiError`] with a message.
pub(super) fn refused(error: ErrorCode, text: impl Into<String>) -> ApiError {
    (error, Some(text.into()))
}

/// Most handlers append to `records` themselves. Those of topics and configs return their records with the response.
/// This function adds such records to `records`, and returns the response.
fn collect_records<R>(records: &mut Vec<MetadataRecord>, (response, more): (R, Vec<MetadataRecord>)) -> R {
    records.extend(more);
    response
}

impl Controller {
    /// Returns the response frame, and adds the records that must be committed before it is sent.
    pub(super) fn dispatch(
        &mut self,
        request: &RequestFrame,
        now: Now,
        records: &mut Vec<MetadataRecord>,
    ) -> Option<Bytes> {
        match request.api_key() {
            ApiKey::BROKER_REGISTRATION => request.serve(|body| self.register_broker(body, now.mono, records)),
            ApiKey::BROKER_HEARTBEAT => request.serve(|body| self.heartbeat(body, now.mono, records)),
            ApiKey::ALLOCATE_PRODUCER_IDS => request.serve(|body| self.allocate_producer_ids(body, records)),
            ApiKey::ALTER_PARTITION => request.serve(|body| self.replication().alter_partition(body, records)),
            ApiKey::ASSIGN_REPLICAS_TO_DIRS => {
                request.serve(|body| self.replication().assign_replicas_to_dirs(body, records))
            }
            ApiKey::CONTROLLER_REGISTRATION => request.serve(|body| register_controller(&self.image, body, records)),
            ApiKey::CREATE_TOPICS => {
                request.serve(|body| collect_records(records, self.topics().create(body, request.version())))
            }
            ApiKey::DELETE_TOPICS => {
                request.serve(|body| collect_records(records, self.topics().delete(body, request.version())))
            }
            ApiKey::CREATE_PARTITIONS => {
                request.serve(|body| collect_records(records, self.topics().create_partitions(body)))
            }
            ApiKey::ALTER_CONFIGS => request.serve(|body| {
                let responses = collect_records(records, self.configs().replace(body));
                AlterConfigsResponse { responses, ..Default::default() }
            }),
            ApiKey::INCREMENTAL_ALTER_CONFIGS => request.serve(|body| {
                let responses = collect_records(records, self.configs().alter(body));
                IncrementalAlterConfigsResponse { responses, ..Default::default() }
            }),
            ApiKey::ELECT_LEADERS => request.serve(|body| self.replication().elect_leaders(body, records)),
            ApiKey::ALTER_PARTITION_REASSIGNMENTS => {
                request.serve(|body| self.replication().alter_partition_reassignments(body, records))
            }
            ApiKey::LIST_PARTITION_REASSIGNMENTS => {
                request.serve(|body| list_partition_reassignments(&self.image, body))
            }
            _ => self.administer(request, records),
        }
    }
}

/// Registers a controller (`ClusterControlManager.registerController`).
fn register_controller(
    image: &MetadataImage,
    body: &ControllerRegistrationRequest,
    records: &mut Vec<MetadataRecord>,
) -> ControllerRegistrationResponse {
    if image.metadata_version() < MetadataVersion::CONTROLLER_REGISTRATION {
        return ControllerRegistrationResponse {
            error_code: ErrorCode::UNSUPPORTED_VERSION.0,
            error_message: Some("The current MetadataVersion is too old to support controller registrations.".into()),
            ..Default::default()
        };
    }

    let record = RegisterControllerRecord {
        controller_id: body.controller_id,
        incarnation_id: body.incarnation_id,
        end_points: body.listeners.clone(),
        features: body.features.clone(),
        ..Default::default()
    };
    records.push(record.into());
    ControllerRegistrationResponse::default()
}

/// The response of a standby controller, which is NOT_CONTROLLER for most APIs. Returns `None`, which closes the
/// connection, for an API that neither nodes nor Kafka's tools send directly to a controller.
pub fn not_controller(request: &RequestFrame) -> Option<Bytes> {
    let error_code = ErrorCode::NOT_CONTROLLER.0;
    match request.api_key() {
        ApiKey::BROKER_REGISTRATION => {
            request.response(&BrokerRegistrationResponse { error_code, ..Default::default() })
        }
        ApiKey::BROKER_HEARTBEAT => request.response(&BrokerHeartbeatResponse { error_code, ..Default::default() }),
        ApiKey::ALLOCATE_PRODUCER_IDS => {
            request.response(&AllocateProducerIdsResponse { error_code, ..Default::default() })
        }
        ApiKey::CONTROLLER_REGISTRATION => {
            request.response(&ControllerRegistrationResponse { error_code, ..Default::default() })
        }
        ApiKey::ALTER_PARTITION => request.response(&AlterPartitionResponse { error_code, ..Default::default() }),
        ApiKey::ASSIGN_REPLICAS_TO_DIRS => {
            request.response(&AssignReplicasToDirsResponse { error_code, ..Default::default() })
        }
        _ => super::administration::standby_response(request),
    }
}
