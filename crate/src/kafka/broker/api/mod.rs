//! Request handlers, one per file, and the dispatch to them (`KafkaApis`).
//!
//! A handler borrows the parts of the broker that it needs. It returns its response, or takes the connections if it may
//! respond later.

pub(crate) mod administration;
pub(super) mod alter_configs;
pub(crate) mod api_versions;
mod coordinated;
pub(super) mod delayed;
mod delete_records;
pub(crate) mod describe_cluster;
mod describe_topic_partitions;
mod fetch;
pub(super) mod fetch_sessions;
mod find_coordinator;
mod group;
pub(super) mod list_offsets;
mod metadata;
mod offset_for_leader_epoch;
pub(super) mod produce;
mod share_state;
pub(super) mod transaction;
pub(super) mod write_txn_markers;

use crate::kafka::network::Context;
use crate::kafka::network::connections::RequestId;
use crate::protocol::wire::api::ListenerKind;
use crate::protocol::wire::{ApiKey, RequestFrame};

use self::administration::{client_quotas, describe_configs, describe_producers, disabled_groups, log_dirs, security};
use self::alter_configs::ConfigsHandler;
use self::api_versions::handle_api_versions;
use self::delete_records::DeleteRecordsHandler;
use self::fetch::FetchHandler;
use self::produce::ProduceHandler;
use self::write_txn_markers::{MarkerHandler, MarkerSource};
use super::Broker;
use super::controller_client::ControllerCall;

/// Kafka's default message for INVALID_REQUEST.
const INVALID_REQUEST_TEXT: &str = "This most likely occurs because of a request being malformed by the client library \
                                    or the message was sent to an incompatible broker. See the broker logs for more \
                                    details.";

impl Broker {
    /// Handles a request. Closes its connection if it is malformed, or if its API or version is not supported.
    pub(crate) fn serve(&mut self, cx: &mut Context<'_>, request: RequestId, frame: &RequestFrame) {
        let is_handled = if frame.api_key() == ApiKey::API_VERSIONS {
            handle_api_versions(&mut self.connections, cx, request, frame, &self.metadata.image, ListenerKind::Broker)
        } else {
            let versions = frame.api_key().api().and_then(|api| api.served(ListenerKind::Broker));
            versions.is_some_and(|versions| versions.contains(&request.api_version))
                && self.dispatch(cx, request, frame).is_some()
        };

        if !is_handled {
            self.connections.refuse(cx, request.conn);
        }
    }

    /// Passes a request to its handler. Returns `None` if the request is malformed or has no handler.
    fn dispatch(&mut self, cx: &mut Context<'_>, request: RequestId, frame: &RequestFrame) -> Option<()> {
        let Broker { metadata, replicas, controller, connections, log_level, telemetry_rng, .. } = self;

        macro_rules! respond {
            ($response:expr) => {{
                let response = $response;
                connections.respond(cx, request, &response);
            }};
        }

        match frame.api_key() {
            ApiKey::PRODUCE => self
                .produce_handler()
                .handle(cx, request, frame.client_id(), &frame.read()?),
            ApiKey::WRITE_TXN_MARKERS => {
                self.marker_handler()
                    .handle(cx, MarkerSource::Remote(request), &frame.read()?)
            }
            ApiKey::FETCH => self.fetch_handler().handle(cx, request, frame.read()?),
            ApiKey::SHARE_FETCH => self.share_handler().handle_fetch(cx, request, &frame.read()?),
            ApiKey::SHARE_ACKNOWLEDGE => self.share_handler().handle_acknowledge(cx, request, &frame.read()?),
            ApiKey::METADATA => respond!(metadata::handle_metadata(metadata, controller, request, &frame.read()?)),
            ApiKey::LIST_OFFSETS => {
                respond!(list_offsets::handle_list_offsets(metadata, replicas, cx, request, &frame.read()?))
            }
            ApiKey::OFFSET_FOR_LEADER_EPOCH => {
                respond!(offset_for_leader_epoch::handle_offset_for_leader_epoch(metadata, replicas, &frame.read()?))
            }
            ApiKey::FIND_COORDINATOR => {
                respond!(find_coordinator::handle_find_coordinator(metadata, controller, request, &frame.read()?))
            }
            ApiKey::DELETE_RECORDS => self.delete_records_handler().handle(cx, request, &frame.read()?),
            ApiKey::INCREMENTAL_ALTER_CONFIGS => self.configs_handler().handle_incremental(cx, request, frame.read()?),
            ApiKey::ALTER_CONFIGS => self.configs_handler().handle_replacement(cx, request, frame.read()?),
            ApiKey::DESCRIBE_CLUSTER => {
                respond!(describe_cluster::handle_describe_cluster(metadata, request, &frame.read()?))
            }
            ApiKey::DESCRIBE_TOPIC_PARTITIONS => {
                respond!(describe_topic_partitions::handle_describe_topic_partitions(metadata, request, &frame.read()?))
            }
            ApiKey::DESCRIBE_CLIENT_QUOTAS => {
                respond!(client_quotas::handle_describe_client_quotas(metadata, &frame.read()?))
            }
            ApiKey::DESCRIBE_CONFIGS => {
                respond!(describe_configs::handle_describe_configs(metadata, log_level, &frame.read()?))
            }
            ApiKey::LIST_CONFIG_RESOURCES => {
                respond!(describe_configs::handle_list_config_resources(metadata, request, &frame.read()?))
            }
            ApiKey::DESCRIBE_PRODUCERS => {
                respond!(describe_producers::handle_describe_producers(metadata, replicas, &frame.read()?))
            }
            ApiKey::DESCRIBE_LOG_DIRS => {
                respond!(log_dirs::handle_describe_log_dirs(metadata, replicas, cx, &frame.read()?))
            }
            ApiKey::ALTER_REPLICA_LOG_DIRS => {
                respond!(log_dirs::handle_alter_replica_log_dirs(metadata, replicas, cx, &frame.read()?))
            }
            ApiKey::RENEW_DELEGATION_TOKEN => respond!(security::handle_renew_delegation_token(&frame.read()?)),
            ApiKey::EXPIRE_DELEGATION_TOKEN => respond!(security::handle_expire_delegation_token(&frame.read()?)),
            ApiKey::DESCRIBE_DELEGATION_TOKEN => respond!(security::handle_describe_delegation_token(&frame.read()?)),
            ApiKey::CREATE_DELEGATION_TOKEN => {
                respond!(security::handle_create_delegation_token(request, &frame.read()?))
            }
            ApiKey::GET_TELEMETRY_SUBSCRIPTIONS => {
                respond!(security::handle_get_telemetry_subscriptions(telemetry_rng, &frame.read()?))
            }
            ApiKey::PUSH_TELEMETRY => respond!(security::handle_push_telemetry(&frame.read()?)),
            ApiKey::DESCRIBE_USER_SCRAM_CREDENTIALS => {
                respond!(security::handle_describe_user_scram_credentials(metadata, &frame.read()?))
            }
            ApiKey::STREAMS_GROUP_HEARTBEAT => {
                respond!(disabled_groups::handle_streams_group_heartbeat(&frame.read()?))
            }
            ApiKey::CREATE_TOPICS
            | ApiKey::DELETE_TOPICS
            | ApiKey::CREATE_PARTITIONS
            | ApiKey::ELECT_LEADERS
            | ApiKey::ALTER_PARTITION_REASSIGNMENTS
            | ApiKey::LIST_PARTITION_REASSIGNMENTS
            | ApiKey::DESCRIBE_QUORUM
            | ApiKey::UPDATE_FEATURES
            | ApiKey::UNREGISTER_BROKER
            | ApiKey::ADD_RAFT_VOTER
            | ApiKey::REMOVE_RAFT_VOTER
            | ApiKey::ALTER_CLIENT_QUOTAS
            | ApiKey::ALTER_USER_SCRAM_CREDENTIALS => {
                controller.forward(frame.bytes().clone(), ControllerCall::Forwarded(request), request.cause, cx.now())
            }
            // SASL and ACL requests get the responses of a broker without security.
            _ if let response @ Some(_) = security::without_security(frame) => {
                connections.respond_frame(cx, request, response)
            }
            _ => {
                return self
                    .dispatch_group(cx, request, frame)
                    .or_else(|| self.dispatch_transaction(cx, request, frame))
                    .or_else(|| self.dispatch_share_state(cx, request, frame));
            }
        }
        Some(())
    }

    pub(super) fn produce_handler(&mut self) -> ProduceHandler<'_> {
        let Broker { metadata, replicas, connections, verifications, .. } = self;
        ProduceHandler { metadata, replicas, connections, verifications }
    }

    pub(super) fn marker_handler(&mut self) -> MarkerHandler<'_> {
        let Broker { metadata, replicas, connections, marker_responses: local_responses, .. } = self;
        MarkerHandler { metadata, replicas, connections, local_responses }
    }

    pub(super) fn fetch_handler(&mut self) -> FetchHandler<'_> {
        let Broker { metadata, replicas, connections, fetch_sessions: sessions, .. } = self;
        FetchHandler { metadata, replicas, connections, sessions }
    }

    fn delete_records_handler(&mut self) -> DeleteRecordsHandler<'_> {
        let Broker { metadata, replicas, connections, .. } = self;
        DeleteRecordsHandler { metadata, replicas, connections }
    }

    fn configs_handler(&mut self) -> ConfigsHandler<'_> {
        let Broker { metadata, controller, connections, log_level, .. } = self;
        ConfigsHandler { metadata, controller, connections, log_level }
    }
}
