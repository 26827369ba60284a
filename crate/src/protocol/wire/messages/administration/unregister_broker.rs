//! UnregisterBroker (key 64).

use crate::protocol::wire::schema::message;

message! {
    /// Removes a broker's registration from the cluster metadata.
    pub struct UnregisterBrokerRequest: request 64, versions 0..=0, flexible 0.. {
        broker_id: i32,
    }

    /// The result of the removal.
    pub struct UnregisterBrokerResponse: response 64, versions 0..=0, flexible 0.. {
        throttle_time_ms: i32,
        error_code: i16,
        error_message: Option<String> = [],
    }
}
