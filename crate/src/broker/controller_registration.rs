//! Controllers make themselves known in the metadata log, so that tools can find them (KIP-919,
//! `ControllerRegistrationManager`).

use crate::controller::{MetadataImage, SUPPORTED_FEATURES};
use crate::node::{EventId, Rng};
use crate::wire::Uuid;
use crate::wire::messages::broker_lifecycle::{Feature, Listener};
use crate::wire::messages::controller_registration::ControllerRegistrationRequest;

use super::ServerConfig;
use super::controller_channel::ControllerChannel;
use super::lifecycle::own_request;
use super::startup::random_uuid;

/// What this life of a controller says of itself to the active one, which may be the same.
#[derive(Debug, Clone)]
pub(super) struct ControllerRegistration {
    pub channel: ControllerChannel,
    incarnation_id: Uuid,
    is_asked: bool,
}

impl ControllerRegistration {
    pub fn new(mut rng: Rng) -> ControllerRegistration {
        ControllerRegistration {
            channel: ControllerChannel::default(),
            incarnation_id: random_uuid(&mut rng),
            is_asked: false,
        }
    }

    /// Registers whenever the log tells the cluster's features, and does not tell of this life.
    pub fn take_image(&mut self, config: &ServerConfig, image: &MetadataImage, cause: EventId) {
        let known = image.controllers.get(&config.node_id);
        if known.is_some_and(|known| known.incarnation_id == self.incarnation_id) {
            // A late request of the life before may still take its place.
            self.is_asked = false;
            return;
        }
        if self.is_asked || image.features.is_empty() {
            return;
        }
        let body = ControllerRegistrationRequest {
            controller_id: config.node_id,
            incarnation_id: self.incarnation_id,
            listeners: registered(&config.advertised_controller_listeners),
            features: supported_features(),
            ..Default::default()
        };
        if let Some(frame) = own_request(config.node_id, &body) {
            self.channel.ask(frame, None, cause);
            self.is_asked = true;
        }
    }
}

/// Where a node listens, as it registers.
pub(super) fn registered(listeners: &[super::Listener]) -> Vec<Listener> {
    let listeners = listeners.iter().map(|listener| Listener {
        name: listener.name.clone(),
        host: listener.address.host.clone(),
        port: listener.address.port,
        ..Default::default()
    });
    listeners.collect()
}

/// What a node of this version can work with, as it registers.
pub(super) fn supported_features() -> Vec<Feature> {
    let features = SUPPORTED_FEATURES.iter().map(|feature| Feature {
        name: feature.name.to_string(),
        min_supported_version: feature.min,
        max_supported_version: feature.max,
        ..Default::default()
    });
    features.collect()
}
