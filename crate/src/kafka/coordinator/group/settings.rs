//! The configuration of the group coordinator (Kafka's `GroupCoordinatorConfig`).

use super::consumer::Assignor;
use crate::protocol::config::{ServerConfig, broker_key};
use crate::protocol::node::Duration;

/// The broker keys that cannot change while the broker runs, parsed once.
#[derive(Debug, Clone)]
pub(crate) struct GroupSettings {
    pub(super) initial_rebalance_delay_ms: i32,
    pub(super) classic_session_timeouts_ms: std::ops::RangeInclusive<i32>,
    pub(super) classic_size_max: usize,
    pub(super) consumer_size_max: usize,
    pub(super) share_size_max: usize,
    pub(super) share_initialize_retry_interval_ms: i64,
    /// The assignors that members may request. The first is the default.
    pub(super) assignors: Vec<Assignor>,
    pub(super) regex_refresh_interval_ms: i64,
    // The directions that `group.consumer.migration.policy` allows between the classic and the consumer protocol.
    pub(super) allows_upgrade: bool,
    pub(super) allows_downgrade: bool,
    pub(super) offset_metadata_length_max: usize,
    pub(super) offsets_retention_ms: i64,
    pub(super) retention_check_interval: Duration,
}

impl GroupSettings {
    pub(crate) fn new(config: &ServerConfig) -> GroupSettings {
        let size = |value: i32| usize::try_from(value).unwrap_or(0);
        let policy = config
            .get(broker_key!("group.consumer.migration.policy" as String))
            .to_ascii_lowercase();
        let assignors = config.get(broker_key!("group.consumer.assignors" as Vec<String>));

        GroupSettings {
            initial_rebalance_delay_ms: config
                .get(broker_key!("group.initial.rebalance.delay.ms" as i32))
                .max(0),
            classic_session_timeouts_ms: config.get(broker_key!("group.min.session.timeout.ms" as i32))
                ..=config.get(broker_key!("group.max.session.timeout.ms" as i32)),
            classic_size_max: size(config.get(broker_key!("group.max.size" as i32))),
            consumer_size_max: size(config.get(broker_key!("group.consumer.max.size" as i32))),
            share_size_max: size(config.get(broker_key!("group.share.max.size" as i32))),
            share_initialize_retry_interval_ms: config
                .get(broker_key!("group.share.initialize.retry.interval.ms" as i64))
                .max(config.get(broker_key!("offsets.commit.timeout.ms" as i64))),
            assignors: assignors.iter().filter_map(|name| Assignor::parse(name)).collect(),
            regex_refresh_interval_ms: config.get(broker_key!("group.consumer.regex.refresh.interval.ms" as i64)),
            allows_upgrade: matches!(policy.trim(), "bidirectional" | "upgrade"),
            allows_downgrade: matches!(policy.trim(), "bidirectional" | "downgrade"),
            offset_metadata_length_max: size(config.get(broker_key!("offset.metadata.max.bytes" as i32))),
            offsets_retention_ms: i64::from(config.get(broker_key!("offsets.retention.minutes" as i32))) * 60_000,
            retention_check_interval: config.get(broker_key!("offsets.retention.check.interval.ms" as Duration)),
        }
    }

    pub(super) fn default_assignor(&self) -> Assignor {
        self.assignors.first().copied().unwrap_or(Assignor::Uniform)
    }
}
