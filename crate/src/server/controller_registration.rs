//! Controllers make themselves known in the metadata log, so that tools can find them (KIP-919,
//! `ControllerRegistrationManager`).

use crate::broker::lifecycle::{registration_listeners, supported_features};
use crate::broker::log_manager::random_uuid;
use crate::config::ServerConfig;
use crate::metadata::MetadataImage;
use crate::network::controller_channel::{ControllerChannel, encode_controller_request};
use crate::node::{EventId, Rng};
use crate::wire::Uuid;
use crate::wire::messages::controller_registration::ControllerRegistrationRequest;

/// What this life of a controller says of itself to the active one, which may be the same.
#[derive(Debug, Clone)]
pub(crate) struct ControllerRegistration {
    pub channel: ControllerChannel,
    incarnation_id: Uuid,
    is_requested: bool,
}

impl ControllerRegistration {
    pub fn new(mut rng: Rng) -> ControllerRegistration {
        ControllerRegistration {
            channel: ControllerChannel::default(),
            incarnation_id: random_uuid(&mut rng),
            is_requested: false,
        }
    }

    /// Registers whenever the log tells the cluster's features, and does not tell of this life.
    pub fn on_metadata_update(&mut self, config: &ServerConfig, image: &MetadataImage, cause: EventId) {
        let known = image.controllers.get(&config.node_id);
        if known.is_some_and(|known| known.incarnation_id == self.incarnation_id) {
            // A late request of the life before may still take its place.
            self.is_requested = false;
            return;
        }
        if self.is_requested || image.features.is_empty() {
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
