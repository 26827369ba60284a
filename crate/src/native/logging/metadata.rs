//! Log lines for changes in the cluster's metadata: fenced brokers, and dynamic keys without effect.

use std::collections::BTreeMap;

use tracing::{info, warn};

use super::{CONFIG, CONTROLLER};
use crate::kafka::metadata::{BROKER_RESOURCE, GROUP_RESOURCE, MetadataImage, TOPIC_RESOURCE};
use crate::native::server_settings::is_listener_limit;
use crate::protocol::config::{BROKER_KEYS, GROUP_KEYS, TOPIC_KEYS};

/// Kafka applies a dynamic change of these keys at once. Here they are read only from the static configuration.
const STATIC_ONLY: [&str; 2] = ["listeners", "listener.security.protocol.map"];

/// The metadata as of the previous inspection.
#[derive(Debug, Default)]
pub(super) struct MetadataLog {
    end_offset: i64,
    is_fenced: BTreeMap<i32, bool>,
    /// The dynamic configuration of each resource, by the resource's type and name.
    configs: BTreeMap<(i8, String), BTreeMap<String, String>>,
}

impl MetadataLog {
    pub(crate) fn log_changes(&mut self, image: &MetadataImage, is_active_controller: bool) {
        if self.end_offset == image.end_offset {
            return;
        }
        self.end_offset = image.end_offset;

        for (&broker, registration) in &image.brokers {
            let was_fenced = self.is_fenced.insert(broker, registration.fenced);
            match (was_fenced, registration.fenced) {
                (Some(false), true) if is_active_controller => info!(target: CONTROLLER, broker, "Fenced a broker"),
                (Some(true), false) if is_active_controller => info!(target: CONTROLLER, broker, "Unfenced a broker"),
                _ => {}
            }
        }

        if self.configs != image.configs {
            self.warn_about_ineffective_changes(image);
            self.configs.clone_from(&image.configs);
        }
    }

    /// Warns about changed keys that have no effect, with one line per key, however many resources set it.
    fn warn_about_ineffective_changes(&self, image: &MetadataImage) {
        // The names of the resources, by the kind of resource and the key.
        let mut ignored: BTreeMap<(&str, &str), Vec<&str>> = BTreeMap::new();
        for (resource @ (kind, name), configs) in &image.configs {
            let (label, table) = match *kind {
                // The broker sets the keys of its internal topics.
                TOPIC_RESOURCE if !super::notes::is_internal(name) => ("topic", TOPIC_KEYS),
                BROKER_RESOURCE => ("broker", BROKER_KEYS),
                GROUP_RESOURCE => ("group", GROUP_KEYS),
                _ => continue,
            };

            let before = self.configs.get(resource);
            for (key, value) in configs {
                let has_changed = before.and_then(|before| before.get(key)) != Some(value);
                let is_applied_by_shell = *kind == BROKER_RESOURCE && is_listener_limit(key);
                if !has_changed || is_applied_by_shell {
                    continue;
                }

                let has_effect =
                    !STATIC_ONLY.contains(&key.as_str()) && table.find(key).is_some_and(|entry| entry.has_effect());
                if !has_effect {
                    let shown_name = if name.is_empty() { "<default>" } else { name };
                    ignored.entry((label, key)).or_default().push(shown_name);
                }
            }
        }

        for ((label, key), names) in ignored {
            // The line names the first resource, and counts the others.
            let name = names.first().copied();
            let others = Some(names.len() - 1).filter(|count| *count > 0);
            warn!(target: CONFIG, key, name, others, "This {label} configuration key is stored but has no effect in steplog");
        }
    }
}
