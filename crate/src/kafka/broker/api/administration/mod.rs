//! Handlers of the APIs that tools call and no experiment does. Requests that change the
//! metadata are forwarded to [`crate::kafka::controller::administration`].

pub(super) mod client_quotas;
pub(super) mod describe_configs;
pub(super) mod describe_producers;
pub(super) mod disabled_groups;
pub(super) mod log_dirs;
pub(super) mod security;

use bytes::Bytes;

use crate::kafka::metadata::MetadataImage;
use crate::protocol::config::ServerConfig;
use crate::protocol::wire::{ApiKey, RequestFrame};

use self::describe_configs::Configured;
use super::alter_configs::DEFAULT_LOG_LEVEL;

/// Handles the admin requests that any controller serves, active or not; `None` for other or malformed requests.
pub(crate) fn handle_as_controller(
    request: &RequestFrame,
    config: &ServerConfig,
    image: &MetadataImage,
    log_level: Option<&str>,
) -> Option<Bytes> {
    if request.api_key() != ApiKey::DESCRIBE_CONFIGS {
        return security::without_security(request);
    }

    let log_level = log_level.unwrap_or(DEFAULT_LOG_LEVEL);
    request.response(&Configured { config, image, log_level }.describe_configs(&request.read()?))
}
