//! Resolves a topic's configuration once for all of its partitions.

use crate::config::TopicConfig;
use crate::log::{CleanupConfig, LogConfig};
use crate::metadata::{MetadataImage, TopicImage};
use crate::wire::Uuid;

use super::LogManager;

#[derive(Clone)]
pub(crate) struct TopicSettings {
    pub topic: TopicConfig,
    pub log: LogConfig,
    pub cleanup: CleanupConfig,
    /// The topic's settings would remove records, but `cleanup` does not.
    pub is_cleanup_suspended: bool,
    /// The topic's id and the end offset of the metadata.
    resolved_for: (Uuid, i64),
}

impl LogManager {
    /// Partitions are handled in the order of their topics, so only the last result is cached.
    pub fn settings(&mut self, image: &MetadataImage, topic: &TopicImage) -> &TopicSettings {
        let resolved_for = (topic.id, image.end_offset);
        let cached = self.last_settings.take().filter(|settings| settings.resolved_for == resolved_for);
        let settings = cached.unwrap_or_else(|| {
            let config = self.topic_config(image, &topic.name);
            let log = self.log_config(image, &config);
            let (cleanup, is_cleanup_suspended) = self.cleanup_config(image, topic);
            TopicSettings { topic: config, log, cleanup, is_cleanup_suspended, resolved_for }
        });
        self.last_settings.insert(settings)
    }
}
