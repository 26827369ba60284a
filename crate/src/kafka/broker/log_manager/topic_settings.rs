//! Resolves the log and cleanup settings of a topic. The result is cached, because it is the same for all partitions of
//! a topic, and for all topics without configs of their own.

use crate::kafka::log::{CleanupConfig, LogConfig};
use crate::kafka::metadata::{MetadataImage, TOPIC_RESOURCE, TopicImage};
use crate::protocol::config::TopicConfig;
use crate::protocol::wire::Uuid;

use super::LogManager;
use super::cleanup_config::{cleanup_config, predates_cleanup};

#[derive(Clone)]
pub(crate) struct TopicSettings {
    /// The values of the topic's configs.
    pub topic: TopicConfig,
    pub log: LogConfig,
    pub cleanup: CleanupConfig,
    /// The topic's configs would remove records, but retention and compaction are suspended in `cleanup`.
    pub is_cleanup_suspended: bool,
    source: Source,
}

/// The inputs from which settings were resolved. The cached settings are valid while these stay the same.
#[derive(Clone, PartialEq)]
struct Source {
    metadata_end_offset: i64,
    /// The topic's id if it has configs of its own. All other topics share their settings.
    configured_topic: Option<Uuid>,
    predates_cleanup: bool,
}

impl LogManager {
    /// Resolves a topic's settings. Partitions are handled topic by topic, so only the last result is cached.
    pub(crate) fn settings(&mut self, image: &MetadataImage, topic: &TopicImage) -> &TopicSettings {
        let source = Source {
            metadata_end_offset: image.end_offset,
            configured_topic: image.configs_of(TOPIC_RESOURCE, &topic.name).map(|_| topic.id),
            predates_cleanup: predates_cleanup(topic),
        };
        let cached = self.last_settings.take().filter(|settings| settings.source == source);
        let settings = cached.unwrap_or_else(|| {
            let topic_config = self.topic_config(image, &topic.name);
            let log = self.log_config(image, &topic_config);
            // The cleanup settings are read from the layers of topic and broker configs, not from the resolved values.
            let layers = image.topic_configs(&topic.name, &self.config);
            let (cleanup, is_cleanup_suspended) = cleanup_config(layers, source.predates_cleanup);
            TopicSettings { topic: topic_config, log, cleanup, is_cleanup_suspended, source }
        });
        self.last_settings.insert(settings)
    }
}
