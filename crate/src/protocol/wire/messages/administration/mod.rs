//! Messages that only people's tools send. No program of an experiment does.

pub mod acls;
pub mod client_quotas;
pub mod delegation_tokens;
pub mod describe_producers;
pub mod log_dirs;
pub mod raft_voters;
pub mod sasl;
pub mod scram;
pub mod streams_group_heartbeat;
pub mod telemetry;
pub mod unregister_broker;
pub mod update_features;

use crate::protocol::wire::schema::{Message, Schema};

pub(super) static SCHEMAS: &[&Schema] = &[
    acls::DescribeAclsRequest::SCHEMA,
    acls::DescribeAclsResponse::SCHEMA,
    acls::CreateAclsRequest::SCHEMA,
    acls::CreateAclsResponse::SCHEMA,
    acls::DeleteAclsRequest::SCHEMA,
    acls::DeleteAclsResponse::SCHEMA,
    client_quotas::DescribeClientQuotasRequest::SCHEMA,
    client_quotas::DescribeClientQuotasResponse::SCHEMA,
    client_quotas::AlterClientQuotasRequest::SCHEMA,
    client_quotas::AlterClientQuotasResponse::SCHEMA,
    delegation_tokens::CreateDelegationTokenRequest::SCHEMA,
    delegation_tokens::CreateDelegationTokenResponse::SCHEMA,
    delegation_tokens::RenewDelegationTokenRequest::SCHEMA,
    delegation_tokens::RenewDelegationTokenResponse::SCHEMA,
    delegation_tokens::ExpireDelegationTokenRequest::SCHEMA,
    delegation_tokens::ExpireDelegationTokenResponse::SCHEMA,
    delegation_tokens::DescribeDelegationTokenRequest::SCHEMA,
    delegation_tokens::DescribeDelegationTokenResponse::SCHEMA,
    describe_producers::DescribeProducersRequest::SCHEMA,
    describe_producers::DescribeProducersResponse::SCHEMA,
    log_dirs::DescribeLogDirsRequest::SCHEMA,
    log_dirs::DescribeLogDirsResponse::SCHEMA,
    log_dirs::AlterReplicaLogDirsRequest::SCHEMA,
    log_dirs::AlterReplicaLogDirsResponse::SCHEMA,
    raft_voters::AddRaftVoterRequest::SCHEMA,
    raft_voters::AddRaftVoterResponse::SCHEMA,
    raft_voters::RemoveRaftVoterRequest::SCHEMA,
    raft_voters::RemoveRaftVoterResponse::SCHEMA,
    sasl::SaslHandshakeRequest::SCHEMA,
    sasl::SaslHandshakeResponse::SCHEMA,
    sasl::SaslAuthenticateRequest::SCHEMA,
    sasl::SaslAuthenticateResponse::SCHEMA,
    scram::DescribeUserScramCredentialsRequest::SCHEMA,
    scram::DescribeUserScramCredentialsResponse::SCHEMA,
    scram::AlterUserScramCredentialsRequest::SCHEMA,
    scram::AlterUserScramCredentialsResponse::SCHEMA,
    streams_group_heartbeat::StreamsGroupHeartbeatRequest::SCHEMA,
    streams_group_heartbeat::StreamsGroupHeartbeatResponse::SCHEMA,
    telemetry::GetTelemetrySubscriptionsRequest::SCHEMA,
    telemetry::GetTelemetrySubscriptionsResponse::SCHEMA,
    telemetry::PushTelemetryRequest::SCHEMA,
    telemetry::PushTelemetryResponse::SCHEMA,
    unregister_broker::UnregisterBrokerRequest::SCHEMA,
    unregister_broker::UnregisterBrokerResponse::SCHEMA,
    update_features::UpdateFeaturesRequest::SCHEMA,
    update_features::UpdateFeaturesResponse::SCHEMA,
];
