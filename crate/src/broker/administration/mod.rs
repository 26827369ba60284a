//! What only people and their tools do to a broker, and no experiment: ask for configurations, producers, sizes of logs,
//! features, quotas, and for security where none is configured; move logs, and swap directories.
//!
//! In: requests of the feature `administration`. Out: answers. What changes the metadata goes to the controller
//! ([`crate::controller::administration`]).

mod client_quotas;
mod describe_configs;
mod describe_producers;
mod foreign_log_dirs;
mod log_dir_moves;
mod log_dirs;
mod security;

use bytes::Bytes;

use crate::controller::MetadataImage;
use crate::wire::{ApiKey, RequestFrame};

pub(super) use foreign_log_dirs::check_log_dirs;
pub(super) use log_dir_moves::{FutureLogs, MOVE_TURN};

use self::describe_configs::Configured;
use super::alter_configs::DEFAULT_LOG_LEVEL;
use super::connections::RequestId;
use super::context::Context;
use super::{Broker, ServerConfig};

impl Broker {
    /// Hands a request to its chapter; `None` if its bytes are not what they should be, or nobody serves it.
    pub(super) fn dispatch_administration(
        &mut self,
        cx: &mut Context<'_>,
        request: RequestId,
        body: &RequestFrame,
    ) -> Option<()> {
        match body.api_key() {
            ApiKey::DESCRIBE_CONFIGS => body.read().map(|body| self.handle_describe_configs(cx, request, &body)),
            ApiKey::LIST_CONFIG_RESOURCES => {
                body.read().map(|body| self.handle_list_config_resources(cx, request, &body))
            }
            ApiKey::DESCRIBE_PRODUCERS => body.read().map(|body| self.handle_describe_producers(cx, request, &body)),
            ApiKey::DESCRIBE_LOG_DIRS => body.read().map(|body| self.handle_describe_log_dirs(cx, request, &body)),
            ApiKey::ALTER_REPLICA_LOG_DIRS => {
                body.read().map(|body| self.handle_alter_replica_log_dirs(cx, request, &body))
            }
            ApiKey::UPDATE_FEATURES
            | ApiKey::UNREGISTER_BROKER
            | ApiKey::ADD_RAFT_VOTER
            | ApiKey::REMOVE_RAFT_VOTER
            | ApiKey::ALTER_CLIENT_QUOTAS
            | ApiKey::ALTER_USER_SCRAM_CREDENTIALS => {
                self.forward(request, body, cx.now());
                Some(())
            }
            _ => self.dispatch_security(cx, request, body),
        }
    }
}

/// What any controller tells a tool, whether or not it is the active one; `None` for other requests, and for unreadable ones.
pub(super) fn answer_as_controller(
    request: &RequestFrame,
    config: &ServerConfig,
    image: &MetadataImage,
    broker: Option<&Broker>,
) -> Option<Bytes> {
    if request.api_key() != ApiKey::DESCRIBE_CONFIGS {
        return security::without_security(request);
    }
    let log_level = broker.map_or(DEFAULT_LOG_LEVEL, |broker| &broker.log_level);
    request.response(&Configured { config, image, log_level }.describe_configs(&request.read()?))
}
