//! GetTelemetrySubscriptions (key 71) and PushTelemetry (key 72).

use bytes::Bytes;

use crate::protocol::wire::Uuid;
use crate::protocol::wire::schema::message;

message! {
    /// Requests the metrics that a client should push (KIP-714).
    pub struct GetTelemetrySubscriptionsRequest: request 71, versions 0..=0, flexible 0.. {
        client_instance_id: Uuid,
    }

    /// The subscribed metrics, and how and how often to push them.
    pub struct GetTelemetrySubscriptionsResponse: response 71, versions 0..=0, flexible 0.. {
        throttle_time_ms: i32,
        error_code: i16,
        client_instance_id: Uuid,
        subscription_id: i32,
        accepted_compression_types: Vec<i8>,
        push_interval_ms: i32,
        telemetry_max_bytes: i32,
        delta_temporality: bool,
        requested_metrics: Vec<String>,
    }

    /// Metrics of a client.
    pub struct PushTelemetryRequest: request 72, versions 0..=0, flexible 0.. {
        client_instance_id: Uuid,
        subscription_id: i32,
        terminating: bool,
        compression_type: i8,
        metrics: Bytes,
    }

    /// The result of the push.
    pub struct PushTelemetryResponse: response 72, versions 0..=0, flexible 0.. {
        throttle_time_ms: i32,
        error_code: i16,
    }
}
