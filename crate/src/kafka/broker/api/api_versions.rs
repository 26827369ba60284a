//! ApiVersions: what this broker serves (`DefaultApiVersionManager`, KIP-511, KIP-584).

use crate::kafka::metadata::{MetadataImage, served_features};
use crate::kafka::network::Context;
use crate::kafka::network::connections::{Connections, RequestId};
use crate::protocol::wire::api::{self, ListenerKind};
use crate::protocol::wire::messages::api_versions::{
    ApiVersion, ApiVersionsRequest, ApiVersionsResponse, FinalizedFeatureKey, SupportedFeatureKey,
};
use crate::protocol::wire::{ApiKey, ErrorCode, RequestFrame};

/// The first version with the client's name and version, and with features.
const FIRST_WITH_SOFTWARE: i16 = 3;
/// The first version whose clients can read a feature with a minimum of 0 (KAFKA-17492).
const FIRST_WITH_ZERO_MINIMUM: i16 = 4;

/// Handles ApiVersions on a broker or controller listener. Returns false if the request is malformed.
pub(crate) fn handle_api_versions(
    connections: &mut Connections,
    cx: &mut Context<'_>,
    id: RequestId,
    request: &RequestFrame,
    image: &MetadataImage,
    listener: ListenerKind,
) -> bool {
    let served = ApiKey::API_VERSIONS.api().and_then(|api| api.served(listener));
    if !served.is_some_and(|served| served.contains(&id.api_version)) {
        connections.respond_in_version(cx, id, 0, &unsupported_version(listener));
        return true;
    }

    let Some(body) = request.read::<ApiVersionsRequest>() else { return false };
    let named = is_software_name(&body.client_software_name) && is_software_name(&body.client_software_version);
    let response = if id.api_version >= FIRST_WITH_SOFTWARE && !named {
        ApiVersionsResponse { error_code: ErrorCode::INVALID_REQUEST.0, ..Default::default() }
    } else {
        api_versions(image, id.api_version, listener)
    };

    connections.respond(cx, id, &response);
    true
}

/// Lists the APIs that the listener serves, the features that this node supports, and the cluster's feature levels.
fn api_versions(image: &MetadataImage, version: i16, listener: ListenerKind) -> ApiVersionsResponse {
    let served = api::all().iter().filter(|api| api.served(listener).is_some());
    let api_keys = served.filter_map(|api| Some((api.key, api.advertised(listener)?)));
    let api_keys = api_keys.map(|(key, versions)| ApiVersion {
        api_key: key.0,
        min_version: *versions.start(),
        max_version: *versions.end(),
        ..Default::default()
    });

    let readable = served_features().filter(|feature| version >= FIRST_WITH_ZERO_MINIMUM || feature.min > 0);
    let supported_features = readable.map(|feature| SupportedFeatureKey {
        name: feature.name.to_string(),
        min_version: feature.min,
        max_version: feature.max,
        ..Default::default()
    });

    let finalized = image
        .features
        .iter()
        .filter(|(name, _)| served_features().any(|feature| feature.name == *name));
    let finalized_features = finalized.map(|(name, level)| FinalizedFeatureKey {
        name: name.clone(),
        max_version_level: *level,
        min_version_level: *level,
        ..Default::default()
    });

    ApiVersionsResponse {
        api_keys: api_keys.collect(),
        supported_features: supported_features.collect(),
        // The epoch of the features is the offset of the last metadata record applied.
        finalized_features_epoch: image.end_offset - 1,
        finalized_features: finalized_features.collect(),
        ..Default::default()
    }
}

/// UNSUPPORTED_VERSION with the supported range of ApiVersions. It is sent as version 0, which every client can read.
fn unsupported_version(listener: ListenerKind) -> ApiVersionsResponse {
    let api_keys = ApiKey::API_VERSIONS.api().and_then(|api| api.advertised(listener));
    let api_keys = api_keys.map(|versions| ApiVersion {
        api_key: ApiKey::API_VERSIONS.0,
        min_version: *versions.start(),
        max_version: *versions.end(),
        ..Default::default()
    });
    ApiVersionsResponse {
        error_code: ErrorCode::UNSUPPORTED_VERSION.0,
        api_keys: api_keys.into_iter().collect(),
        ..Default::default()
    }
}

/// Whether `name` consists of letters, digits, `-` and `.`, and begins and ends with a letter or digit.
fn is_software_name(name: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '.';
    name.starts_with(|c: char| c.is_ascii_alphanumeric())
        && name.ends_with(|c: char| c.is_ascii_alphanumeric())
        && name.chars().all(is_allowed)
}
