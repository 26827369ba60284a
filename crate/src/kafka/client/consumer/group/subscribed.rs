//! The topics or pattern that a consumer subscribes to.

use regex_lite::Regex;

use crate::basics::ordered::BTreeSet;
use crate::kafka::client::config::{GroupConfig, GroupProtocol};
use crate::kafka::client::exceptions::{illegal_argument, illegal_state};
use crate::kafka::client::metadata::Metadata;
use crate::protocol::node::pattern::whole_name_regex;
use crate::protocol::node::{Exception, SubscribeTo};

#[derive(Debug, Clone)]
pub(super) struct Subscribed {
    /// The named topics, or those that matched `regex` in the last metadata.
    pub topics: BTreeSet<String>,
    pub pattern: Option<String>,
    /// The compiled pattern. It is absent if the coordinator evaluates the pattern.
    regex: Option<Regex>,
    /// The version of the metadata that `regex` was last matched against.
    matched_version: Option<u32>,
    pub has_listener: bool,
}

impl Subscribed {
    pub(crate) fn new(to: SubscribeTo, has_listener: bool, config: &GroupConfig) -> Result<Subscribed, Exception> {
        // With the consumer protocol, the coordinator evaluates a pattern unless the application asks otherwise.
        let client_matches_pattern =
            config.protocol == GroupProtocol::Classic || matches!(to, SubscribeTo::ClientPattern(_));
        let (topics, pattern) = match to {
            SubscribeTo::Topics(topics) if topics.iter().any(|topic| topic.trim().is_empty()) => {
                return Err(illegal_argument("Topic collection to subscribe to cannot contain null or empty topic"));
            }
            SubscribeTo::Pattern(pattern) | SubscribeTo::ClientPattern(pattern) if pattern.is_empty() => {
                return Err(illegal_argument("Topic pattern to subscribe to cannot be empty"));
            }
            SubscribeTo::Topics(topics) => (topics.into_iter().collect(), None),
            SubscribeTo::Pattern(pattern) | SubscribeTo::ClientPattern(pattern) => (BTreeSet::new(), Some(pattern)),
        };

        if config.protocol == GroupProtocol::Classic && config.assignors.is_empty() {
            return Err(illegal_state(
                "Must configure at least one partition assigner class name to partition.assignment.strategy \
                 configuration property",
            ));
        }

        let regex = match &pattern {
            Some(pattern) if client_matches_pattern => Some(compile(pattern)?),
            _ => None,
        };
        Ok(Subscribed { topics, pattern, regex, matched_version: None, has_listener })
    }

    /// Matches the pattern again if the metadata has changed.
    pub(crate) fn refresh(&mut self, metadata: &Metadata, exclude_internal: bool) {
        let Some(regex) = &self.regex else { return };
        let version = Some(metadata.update_version());
        if !metadata.is_current() || self.matched_version == version {
            return;
        }

        self.matched_version = version;
        self.topics.clear();
        for (name, topic) in metadata.topics() {
            let is_excluded = exclude_internal && topic.is_internal;
            if !is_excluded && regex.is_match(name) {
                self.topics.insert(name.clone());
            }
        }
    }

    /// Whether `topics` are those that the consumer itself has matched against its pattern.
    pub(crate) fn has_matched_pattern(&self) -> bool {
        self.matched_version.is_some()
    }

    pub(crate) fn pattern_for_coordinator(&self) -> Option<String> {
        if self.regex.is_some() { None } else { self.pattern.clone() }
    }

    pub(crate) fn includes(&self, topic: &str) -> bool {
        self.topics.contains(topic) || self.regex.as_ref().is_some_and(|regex| regex.is_match(topic))
    }
}

fn compile(pattern: &str) -> Result<Regex, Exception> {
    whole_name_regex(pattern).map_err(|error| Exception::new("PatternSyntaxException", format!("{error}: {pattern}")))
}
