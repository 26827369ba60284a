//! Registers a controller in the metadata log, so that tools can discover it (KIP-919,
//! `ControllerRegistrationManager`).

use crate::kafka::broker::lifecycle::{registration_listeners, supported_features};
use crate::kafka::broker::log_manager::random_uuid;
use crate::kafka::metadata::{MetadataImage, MetadataVersion};
use crate::kafka::network::controller_channel::{ControllerChannel, encode_controller_request};
use crate::protocol::config::ServerConfig;
use crate::protocol::node::{EventId, Rng};
use crate::protocol::wire::Uuid;
use crate::protocol::wire::messages::controller_registration::ControllerRegistrationRequest;

/// The registration of this controller incarnation with the active controller, which may be this node.
#[derive(Debug, Clone)]
pub(crate) struct ControllerRegistration {
    pub channel: ControllerChannel,
    incarnation_id: Uuid,
    is_requested: bool,
}

impl ControllerRegistration {
    pub(crate) fn new(mut rng: Rng) -> ControllerRegistration {
        ControllerRegistration {
            channel: ControllerChannel::default(),
            incarnation_id: random_uuid(&mut rng),
            is_requested: false,
        }
    }

    /// Sends a registration if the cluster's `metadata.version` is known and has them, and this incarnation has none.
    pub(crate) fn on_metadata_update(&mut self, config: &ServerConfig, image: &MetadataImage, cause: EventId) {
        let known = image.controllers.get(&config.node_id);
        if known.is_some_and(|known| known.incarnation_id == self.incarnation_id) {
            // A delayed request from the previous incarnation can still overwrite the registration, so allow another
            // attempt.
            self.is_requested = false;
            return;
        }

        let is_supported =
            !image.features.is_empty() && image.metadata_version() >= MetadataVersion::CONTROLLER_REGISTRATION;
        if self.is_requested || !is_supported {
            return;
        }

        let body = ControllerRegistrationRequest {
            controller_id: config.node_id,
            incarnation_id: self.incarnation_id,
            listeners: registration_listeners(&config.advertised_controller_listeners),
            features: supported_features(),
            ..Default::default()
        };
        if let Some(frame) = encode_controller_request(config.node_id, &body) {
            self.channel.send(frame, None, cause);
            self.is_requested = true;
        }
    }
}
