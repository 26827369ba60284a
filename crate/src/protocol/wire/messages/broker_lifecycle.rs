//! Broker-to-controller APIs: BrokerRegistration (62), BrokerHeartbeat (63) and AllocateProducerIds (67).

use crate::protocol::wire::Uuid;
use crate::protocol::wire::schema::message;

message! {
    /// Registers a broker with the controller.
    pub struct BrokerRegistrationRequest: request 62, versions 0..=4, flexible 0.. {
        broker_id: i32,
        cluster_id: String,
        incarnation_id: Uuid,
        listeners: Vec<Listener>,
        features: Vec<Feature>,
        rack: Option<String>,
        is_migrating_zk_broker: bool [1..],
        log_dirs: Vec<Uuid> [2.., ignorable],
        previous_broker_epoch: i64 [3.., ignorable] = -1,
    }

    /// Where a broker or a controller listens.
    pub struct Listener {
        name: String,
        host: String,
        port: u16,
        security_protocol: i16,
    }

    /// The levels of a feature that the node supports.
    pub struct Feature {
        name: String,
        min_supported_version: i16,
        max_supported_version: i16,
    }

    /// The broker epoch, which the broker sends in later requests until it registers again.
    pub struct BrokerRegistrationResponse: response 62, versions 0..=4, flexible 0.. {
        throttle_time_ms: i32,
        error_code: i16,
        broker_epoch: i64 = -1,
    }

    /// Keeps the broker's session alive, and requests unfencing or controlled shutdown.
    pub struct BrokerHeartbeatRequest: request 63, versions 0..=2, flexible 0.. {
        broker_id: i32,
        broker_epoch: i64 = -1,
        current_metadata_offset: i64,
        want_fence: bool,
        want_shut_down: bool,
        offline_log_dirs: Vec<Uuid> [1.., tag 0],
        cordoned_log_dirs: Option<Vec<Uuid>> [2.., tag 1],
    }

    /// The broker's state according to the controller.
    pub struct BrokerHeartbeatResponse: response 63, versions 0..=2, flexible 0.. {
        throttle_time_ms: i32,
        error_code: i16,
        is_caught_up: bool,
        is_fenced: bool = true,
        should_shut_down: bool,
    }

    /// Requests a block of producer ids for a broker.
    pub struct AllocateProducerIdsRequest: request 67, versions 0..=0, flexible 0.. {
        broker_id: i32,
        broker_epoch: i64 = -1,
    }

    /// A block of previously unallocated producer ids.
    pub struct AllocateProducerIdsResponse: response 67, versions 0..=0, flexible 0.. {
        throttle_time_ms: i32,
        error_code: i16,
        producer_id_start: i64,
        producer_id_len: i32,
    }
}
