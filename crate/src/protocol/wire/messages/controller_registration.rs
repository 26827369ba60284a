//! ControllerRegistration (key 70).

use crate::protocol::wire::Uuid;
use crate::protocol::wire::messages::broker_lifecycle::{Feature, Listener};
use crate::protocol::wire::schema::message;

message! {
    /// Registers a controller's listeners and supported features with the active controller (KIP-919).
    pub struct ControllerRegistrationRequest: request 70, versions 0..=0, flexible 0.. {
        controller_id: i32,
        incarnation_id: Uuid,
        zk_migration_ready: bool,
        listeners: Vec<Listener>,
        features: Vec<Feature>,
    }

    /// The result of the registration.
    pub struct ControllerRegistrationResponse: response 70, versions 0..=0, flexible 0.. {
        throttle_time_ms: i32,
        error_code: i16,
        error_message: Option<String> = [],
    }
}
