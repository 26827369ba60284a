//! The topics that hold coordinator state: their names, their settings, and which partition a key belongs to.

use crate::kafka::coordinator::partition_for;
use crate::kafka::metadata::MetadataImage;
use crate::protocol::config::{BrokerKey, ServerConfig, broker_key};
use crate::protocol::wire::messages::create_topics::{CreatableTopic, CreatableTopicConfig};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum InternalTopic {
    ConsumerOffsets,
    TransactionState,
    ShareGroupState,
}

impl InternalTopic {
    pub(crate) fn named(name: &str) -> Option<Self> {
        [Self::ConsumerOffsets, Self::TransactionState, Self::ShareGroupState]
            .into_iter()
            .find(|topic| topic.name() == name)
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::ConsumerOffsets => "__consumer_offsets",
            Self::TransactionState => "__transaction_state",
            Self::ShareGroupState => "__share_group_state",
        }
    }

    pub(crate) fn replication_factor_key(self) -> BrokerKey<i16> {
        match self {
            Self::ConsumerOffsets => broker_key!("offsets.topic.replication.factor" as i16),
            Self::TransactionState => broker_key!("transaction.state.log.replication.factor" as i16),
            Self::ShareGroupState => broker_key!("share.coordinator.state.topic.replication.factor" as i16),
        }
    }

    fn configured_partitions(self, config: &ServerConfig) -> i32 {
        config.get(match self {
            Self::ConsumerOffsets => broker_key!("offsets.topic.num.partitions" as i32),
            Self::TransactionState => broker_key!("transaction.state.log.num.partitions" as i32),
            Self::ShareGroupState => broker_key!("share.coordinator.state.topic.num.partitions" as i32),
        })
    }

    /// The partition that stores a group, a transactional id or a share partition.
    pub(crate) fn partition_for(self, key: &str, image: &MetadataImage, config: &ServerConfig) -> i32 {
        let existing = image
            .topic(self.name())
            .and_then(|topic| i32::try_from(topic.partitions.len()).ok());
        partition_for(key, existing.unwrap_or_else(|| self.configured_partitions(config)))
    }

    /// The topic as a broker creates it on first use.
    pub(crate) fn creatable(self, config: &ServerConfig) -> CreatableTopic {
        // The topic configs with a constant value, and those whose value comes from a broker key.
        let (fixed, configured): (&[_], &[_]) = match self {
            Self::ConsumerOffsets => (
                &[("cleanup.policy", "compact"), ("compression.type", "producer")],
                &[("segment.bytes", broker_key!("offsets.topic.segment.bytes" as i32))],
            ),
            Self::TransactionState => (
                &[
                    ("unclean.leader.election.enable", "false"),
                    ("compression.type", "uncompressed"),
                    ("cleanup.policy", "compact"),
                ],
                &[
                    ("min.insync.replicas", broker_key!("transaction.state.log.min.isr" as i32)),
                    ("segment.bytes", broker_key!("transaction.state.log.segment.bytes" as i32)),
                ],
            ),
            Self::ShareGroupState => (
                &[("cleanup.policy", "delete"), ("compression.type", "producer"), ("retention.ms", "-1")],
                &[
                    ("segment.bytes", broker_key!("share.coordinator.state.topic.segment.bytes" as i32)),
                    ("min.insync.replicas", broker_key!("share.coordinator.state.topic.min.isr" as i32)),
                ],
            ),
        };

        let entry = |name: &str, value| CreatableTopicConfig {
            name: name.to_owned(),
            value: Some(value),
            ..Default::default()
        };
        let fixed = fixed.iter().map(|(name, value)| entry(name, value.to_string()));
        let configured = configured
            .iter()
            .map(|(name, key)| entry(name, config.get(*key).to_string()));

        CreatableTopic {
            name: self.name().to_owned(),
            num_partitions: self.configured_partitions(config),
            replication_factor: config.get(self.replication_factor_key()),
            configs: fixed.chain(configured).collect(),
            ..Default::default()
        }
    }
}
