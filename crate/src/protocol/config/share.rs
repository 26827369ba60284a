//! The settings of a share group that a partition's leader applies.

use super::typed::{Group, TypedKey};
use super::{BrokerKey, GroupConfigs, broker_key, duration_ms, group_key};
use crate::protocol::node::Duration;

#[derive(Clone, Copy)]
pub(crate) struct ShareConfig {
    pub record_lock_duration: Duration,
    pub delivery_count_limit: i16,
    /// The limit on the offsets in flight, counted from the start offset.
    pub max_record_locks: i64,
    pub is_renew_enabled: bool,
    pub is_read_committed: bool,
}

/// `share.auto.offset.reset`.
pub(crate) enum ShareOffsetReset {
    Earliest,
    Latest,
    ByDuration { ms: i64 },
}

impl GroupConfigs<'_> {
    /// The group's share settings. Every ShareFetch calls this, so it avoids the slow lookup in the key tables
    /// (`self.get`) for each key that the group does not set.
    pub(crate) fn share(&self) -> ShareConfig {
        let is_set = |name: &str| self.group.is_some_and(|overrides| overrides.contains_key(name));
        let number = |key: TypedKey<Group, i32>, default: BrokerKey<i32>| {
            if is_set(key.name()) { self.get(key) } else { self.broker.get(default) }
        };

        let lock_ms = number(
            group_key!("share.record.lock.duration.ms" as i32),
            broker_key!("group.share.record.lock.duration.ms" as i32),
        );
        let deliveries = number(
            group_key!("share.delivery.count.limit" as i32),
            broker_key!("group.share.delivery.count.limit" as i32),
        );
        let locks = number(
            group_key!("share.partition.max.record.locks" as i32),
            broker_key!("group.share.partition.max.record.locks" as i32),
        );
        let renew = group_key!("share.renew.acknowledge.enable" as bool);
        let isolation = group_key!("share.isolation.level" as String);

        ShareConfig {
            record_lock_duration: Duration::from_ms(u64::try_from(lock_ms).unwrap_or(0)),
            delivery_count_limit: i16::try_from(deliveries).unwrap_or(i16::MAX),
            max_record_locks: locks.into(),
            // The defaults are `true` and `read_uncommitted`.
            is_renew_enabled: !is_set(renew.name()) || self.get(renew),
            is_read_committed: is_set(isolation.name()) && self.get(isolation) == "read_committed",
        }
    }

    pub(crate) fn share_offset_reset(&self) -> ShareOffsetReset {
        let strategy = self.get(group_key!("share.auto.offset.reset" as String));
        match strategy.strip_prefix("by_duration:").and_then(duration_ms) {
            Some(ms) => ShareOffsetReset::ByDuration { ms },
            None if strategy == "earliest" => ShareOffsetReset::Earliest,
            None => ShareOffsetReset::Latest,
        }
    }
}
