//! The security and telemetry APIs, with the responses of a Kafka that has no authorizer, a PLAINTEXT listener and no
//! metrics receiver. Quotas and SCRAM credentials are still stored: the controller writes them, and brokers list them.

use bytes::Bytes;

use crate::basics::ordered::BTreeSet;
use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::kafka::network::connections::RequestId;
use crate::protocol::node::Rng;
use crate::protocol::wire::messages::administration::acls::{
    AclCreationResult, CreateAclsRequest, CreateAclsResponse, DeleteAclsFilterResult, DeleteAclsRequest,
    DeleteAclsResponse, DescribeAclsRequest, DescribeAclsResponse,
};
use crate::protocol::wire::messages::administration::delegation_tokens::{
    CreateDelegationTokenRequest, CreateDelegationTokenResponse, DescribeDelegationTokenRequest,
    DescribeDelegationTokenResponse, ExpireDelegationTokenRequest, ExpireDelegationTokenResponse,
    RenewDelegationTokenRequest, RenewDelegationTokenResponse,
};
use crate::protocol::wire::messages::administration::sasl::{
    SaslAuthenticateRequest, SaslAuthenticateResponse, SaslHandshakeRequest, SaslHandshakeResponse,
};
use crate::protocol::wire::messages::administration::scram::{
    CredentialInfo, DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse,
    DescribeUserScramCredentialsResult,
};
use crate::protocol::wire::messages::administration::telemetry::{
    GetTelemetrySubscriptionsRequest, GetTelemetrySubscriptionsResponse, PushTelemetryRequest, PushTelemetryResponse,
};
use crate::protocol::wire::{ApiKey, ErrorCode, RequestFrame, Uuid};
use crc32c::crc32c;

/// The principal of every connection without authentication.
const ANONYMOUS: &str = "ANONYMOUS";
const NO_AUTHORIZER: &str = "No Authorizer is configured.";
/// Delegation token requests need an authenticated connection.
const NO_TOKENS: i16 = ErrorCode::DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.0;
/// The first version of CreateDelegationToken whose response names the requester.
const FIRST_WITH_TOKEN_REQUESTER: i16 = 3;
/// `ClientMetricsConfigs.INTERVAL_MS_DEFAULT`.
const TELEMETRY_INTERVAL_MS: i32 = 300_000;
const TELEMETRY_BYTES_MAX: i32 = 1_048_576;
/// zstd, lz4, gzip, snappy: Kafka's order of preference.
const TELEMETRY_COMPRESSION: [i8; 4] = [4, 3, 1, 2];

pub(crate) fn handle_renew_delegation_token(_body: &RenewDelegationTokenRequest) -> RenewDelegationTokenResponse {
    RenewDelegationTokenResponse { error_code: NO_TOKENS, expiry_timestamp_ms: -1, ..Default::default() }
}

pub(crate) fn handle_expire_delegation_token(_body: &ExpireDelegationTokenRequest) -> ExpireDelegationTokenResponse {
    ExpireDelegationTokenResponse { error_code: NO_TOKENS, expiry_timestamp_ms: -1, ..Default::default() }
}

pub(crate) fn handle_describe_delegation_token(
    _body: &DescribeDelegationTokenRequest,
) -> DescribeDelegationTokenResponse {
    DescribeDelegationTokenResponse { error_code: NO_TOKENS, ..Default::default() }
}

pub(crate) fn handle_create_delegation_token(
    request: RequestId,
    body: &CreateDelegationTokenRequest,
) -> CreateDelegationTokenResponse {
    let owner = body.owner_principal_name.clone().filter(|name| !name.is_empty());
    let kind = if owner.is_some() { body.owner_principal_type.clone() } else { None };
    let has_requester = request.api_version >= FIRST_WITH_TOKEN_REQUESTER;
    let requester = |text: &str| if has_requester { text.to_string() } else { String::new() };

    CreateDelegationTokenResponse {
        error_code: NO_TOKENS,
        principal_type: kind.unwrap_or_else(|| "User".to_string()),
        principal_name: owner.unwrap_or_else(|| ANONYMOUS.to_string()),
        token_requester_principal_type: requester("User"),
        token_requester_principal_name: requester(ANONYMOUS),
        issue_timestamp_ms: -1,
        expiry_timestamp_ms: -1,
        max_timestamp_ms: -1,
        ..Default::default()
    }
}

/// Returns a subscription without metrics (`ClientMetricsManager`).
pub(crate) fn handle_get_telemetry_subscriptions(
    telemetry_rng: &mut Rng,
    body: &GetTelemetrySubscriptionsRequest,
) -> GetTelemetrySubscriptionsResponse {
    let mut client_instance_id = body.client_instance_id;
    while is_reserved(client_instance_id) {
        client_instance_id = Uuid::from_random(telemetry_rng.bytes16()).unwrap_or_default();
    }

    GetTelemetrySubscriptionsResponse {
        client_instance_id,
        subscription_id: subscription_id(client_instance_id),
        accepted_compression_types: TELEMETRY_COMPRESSION.to_vec(),
        push_interval_ms: TELEMETRY_INTERVAL_MS,
        telemetry_max_bytes: TELEMETRY_BYTES_MAX,
        delta_temporality: true,
        ..Default::default()
    }
}

pub(crate) fn handle_push_telemetry(body: &PushTelemetryRequest) -> PushTelemetryResponse {
    let error = if is_reserved(body.client_instance_id) {
        ErrorCode::INVALID_REQUEST
    } else if body.subscription_id != subscription_id(body.client_instance_id) {
        ErrorCode::UNKNOWN_SUBSCRIPTION_ID
    } else {
        ErrorCode::NONE
    };
    PushTelemetryResponse { error_code: error.0, ..Default::default() }
}

pub(crate) fn handle_describe_user_scram_credentials(
    metadata: &MetadataCache,
    body: &DescribeUserScramCredentialsRequest,
) -> DescribeUserScramCredentialsResponse {
    let requested: Vec<&str> = body.users.iter().flatten().map(|user| user.name.as_str()).collect();
    let users: BTreeSet<&str> = if requested.is_empty() {
        metadata.image.scram.keys().map(|(user, _)| user.as_str()).collect()
    } else {
        requested.iter().copied().collect()
    };

    let results = users.into_iter().map(|user| {
        let failed = |error: ErrorCode, text: &str| DescribeUserScramCredentialsResult {
            user: user.to_string(),
            error_code: error.0,
            error_message: Some(format!("{text}{user}")),
            ..Default::default()
        };
        if requested.iter().filter(|other| **other == user).count() > 1 {
            let text = "Cannot describe SCRAM credentials for the same user twice in a single request: ";
            return failed(ErrorCode::DUPLICATE_RESOURCE, text);
        }

        let of_user = metadata
            .image
            .scram
            .range((user.to_string(), i8::MIN)..=(user.to_string(), i8::MAX));
        let infos: Vec<CredentialInfo> = of_user
            .map(|((_, mechanism), iterations)| CredentialInfo {
                mechanism: *mechanism,
                iterations: *iterations,
                ..Default::default()
            })
            .collect();

        if infos.is_empty() {
            let text = "Attempt to describe a user credential that does not exist: ";
            return failed(ErrorCode::RESOURCE_NOT_FOUND, text);
        }

        DescribeUserScramCredentialsResult { user: user.to_string(), credential_infos: infos, ..Default::default() }
    });
    DescribeUserScramCredentialsResponse { results: results.collect(), ..Default::default() }
}

/// The response of a broker or controller to a SASL or ACL request; `None` for other or malformed requests.
pub(crate) fn without_security(request: &RequestFrame) -> Option<Bytes> {
    match request.api_key() {
        ApiKey::SASL_HANDSHAKE => request.serve(|_: &SaslHandshakeRequest| SaslHandshakeResponse {
            error_code: ErrorCode::ILLEGAL_SASL_STATE.0,
            ..Default::default()
        }),
        ApiKey::SASL_AUTHENTICATE => request.serve(|_: &SaslAuthenticateRequest| SaslAuthenticateResponse {
            error_code: ErrorCode::ILLEGAL_SASL_STATE.0,
            error_message: Some("SaslAuthenticate request received after successful authentication".to_string()),
            ..Default::default()
        }),
        ApiKey::DESCRIBE_ACLS => request.serve(|_: &DescribeAclsRequest| DescribeAclsResponse {
            error_code: ErrorCode::SECURITY_DISABLED.0,
            error_message: Some("No Authorizer is configured on the broker".to_string()),
            ..Default::default()
        }),
        ApiKey::CREATE_ACLS => request.serve(|body: &CreateAclsRequest| {
            let refused = AclCreationResult {
                error_code: ErrorCode::SECURITY_DISABLED.0,
                error_message: Some(NO_AUTHORIZER.to_string()),
                ..Default::default()
            };
            CreateAclsResponse { results: vec![refused; body.creations.len()], ..Default::default() }
        }),
        ApiKey::DELETE_ACLS => request.serve(|body: &DeleteAclsRequest| {
            let refused = DeleteAclsFilterResult {
                error_code: ErrorCode::SECURITY_DISABLED.0,
                error_message: Some(NO_AUTHORIZER.to_string()),
                ..Default::default()
            };
            DeleteAclsResponse { filter_results: vec![refused; body.filters.len()], ..Default::default() }
        }),
        _ => None,
    }
}

/// Whether the id is in `Uuid.RESERVED`.
fn is_reserved(id: Uuid) -> bool {
    u128::from_be_bytes(id.0) < 100
}

/// `ClientMetricsManager.computeSubscriptionId`, of an empty set of metrics.
fn subscription_id(id: Uuid) -> i32 {
    let metrics = Bytes::from(format!("[]{TELEMETRY_INTERVAL_MS}"));
    let [a, b, c, d] = [0, 4, 8, 12].map(|at| {
        let word =
            id.0.get(at..at + 4)
                .and_then(|word| word.try_into().ok())
                .unwrap_or_default();
        i32::from_be_bytes(word)
    });
    // Java's `Uuid.hashCode` is the XOR of the four 32-bit words.
    crc32c(&metrics) as i32 ^ a ^ b ^ c ^ d
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_subscription_has_kafkas_id() {
        // Recorded from Kafka 4.3.0.
        let id = "F0Shc5s9QD-QnTYFctX8wA".parse().expect("an id");
        assert_eq!(subscription_id(id), -1_158_254_505);
    }
}
