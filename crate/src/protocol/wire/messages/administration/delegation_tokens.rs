//! Delegation tokens (keys 38 to 41).

use bytes::Bytes;

use crate::protocol::wire::schema::message;

message! {
    /// Creates a delegation token for a principal (KIP-48).
    pub struct CreateDelegationTokenRequest: request 38, versions 1..=3, flexible 2.. {
        owner_principal_type: Option<String> [3..] = [],
        owner_principal_name: Option<String> [3..] = [],
        renewers: Vec<CreatableRenewers>,
        max_lifetime_ms: i64,
    }

    /// A principal that may renew the token.
    pub struct CreatableRenewers {
        principal_type: String,
        principal_name: String,
    }

    /// The token.
    pub struct CreateDelegationTokenResponse: response 38, versions 1..=3, flexible 2.. {
        error_code: i16,
        principal_type: String,
        principal_name: String,
        token_requester_principal_type: String [3..],
        token_requester_principal_name: String [3..],
        issue_timestamp_ms: i64,
        expiry_timestamp_ms: i64,
        max_timestamp_ms: i64,
        token_id: String,
        hmac: Bytes,
        throttle_time_ms: i32,
    }

    /// Extends a token's expiry time.
    pub struct RenewDelegationTokenRequest: request 39, versions 1..=2, flexible 2.. {
        hmac: Bytes,
        renew_period_ms: i64,
    }

    /// The new expiry time.
    pub struct RenewDelegationTokenResponse: response 39, versions 1..=2, flexible 2.. {
        error_code: i16,
        expiry_timestamp_ms: i64,
        throttle_time_ms: i32,
    }

    /// Expires a token.
    pub struct ExpireDelegationTokenRequest: request 40, versions 1..=2, flexible 2.. {
        hmac: Bytes,
        expiry_time_period_ms: i64,
    }

    /// The token's expiry time.
    pub struct ExpireDelegationTokenResponse: response 40, versions 1..=2, flexible 2.. {
        error_code: i16,
        expiry_timestamp_ms: i64,
        throttle_time_ms: i32,
    }

    /// Lists delegation tokens.
    pub struct DescribeDelegationTokenRequest: request 41, versions 1..=3, flexible 2.. {
        owners: Option<Vec<DescribeDelegationTokenOwner>> = [],
    }

    /// An owner whose tokens to list.
    pub struct DescribeDelegationTokenOwner {
        principal_type: String,
        principal_name: String,
    }

    /// The tokens.
    pub struct DescribeDelegationTokenResponse: response 41, versions 1..=3, flexible 2.. {
        error_code: i16,
        tokens: Vec<DescribedDelegationToken>,
        throttle_time_ms: i32,
    }

    /// One token.
    pub struct DescribedDelegationToken {
        principal_type: String,
        principal_name: String,
        token_requester_principal_type: String [3..],
        token_requester_principal_name: String [3..],
        issue_timestamp: i64,
        expiry_timestamp: i64,
        max_timestamp: i64,
        token_id: String,
        hmac: Bytes,
        renewers: Vec<DescribedDelegationTokenRenewer>,
    }

    /// A principal that may renew the token.
    pub struct DescribedDelegationTokenRenewer {
        principal_type: String,
        principal_name: String,
    }
}
