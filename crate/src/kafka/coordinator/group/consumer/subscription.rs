//! The topics of a consumer group: subscriptions by name and by regular expression, and the group epoch that follows
//! their changes.
//!
//! To resolve a regular expression is to match it against the cluster's topics. The group stores the result in
//! `regexes`, and an expression without an entry there is unresolved. The group also stores a hash of its subscribed
//! topics, by which it notices a new partition or a recreated topic. A [`Draft`] is a copy of the group that takes
//! effect only when it is committed.

use regex_lite::Regex;
use xxhash_rust::xxh3::xxh3_64;

use super::{Draft, Member, ModernGroup};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::basics::sorting::SharedSort;
use crate::kafka::coordinator::group::{ApiError, Context};
use crate::kafka::metadata::{MetadataImage, TopicImage};
use crate::protocol::node::re2;
use crate::protocol::wire::{ErrorCode, Uuid};

/// Kafka resolves a group's regular expressions at most this often.
const REGEX_REFRESH_INTERVAL_MIN_MS: i64 = 10_000;

impl ModernGroup {
    fn topic_names_of<'a>(&'a self, member: &'a Member) -> impl Iterator<Item = &'a String> {
        let resolved = member.regex().and_then(|regex| self.regexes.get(regex));
        member
            .metadata
            .subscribed_topic_names
            .iter()
            .chain(resolved.into_iter().flat_map(|value| &value.topics))
    }

    /// The partition count of each existing topic that the member subscribes to.
    pub(crate) fn topics_of(&self, member: &Member, image: &MetadataImage) -> BTreeMap<Uuid, i32> {
        let topics = self.topic_names_of(member).filter_map(|name| image.topic(name));
        topics
            .map(|topic| (topic.id, topic.partitions.len() as i32))
            .collect()
    }

    pub(crate) fn subscribed_topics(&self) -> BTreeSet<&String> {
        self.members
            .values()
            .flat_map(|member| self.topic_names_of(member))
            .collect()
    }

    /// Whether all members have the same subscription, which has either topic names or a regular expression, not both.
    pub(super) fn is_homogeneous(&self) -> bool {
        let mut subscriptions = self
            .members
            .values()
            .map(|member| (&member.metadata.subscribed_topic_names, member.regex()));
        let Some((names, regex)) = subscriptions.next() else { return true };
        let is_of_one_kind = names.is_empty() || regex.is_none();
        is_of_one_kind && subscriptions.all(|other| other == (names, regex))
    }

    /// Raises the group epoch after a change of members, subscriptions or topics, and stores the topics' current hash.
    pub(crate) fn bump_epoch(&mut self, image: &MetadataImage) {
        self.epoch = self.epoch.saturating_add(1);
        self.metadata_hash = self.hash_topics(image);
    }

    /// Drops the expressions that no member uses, and finds out whether any is unresolved.
    pub(crate) fn track_regexes(&mut self) {
        let used: BTreeSet<&str> = self.members.values().filter_map(|member| member.regex()).collect();
        self.regexes.retain(|regex, _| used.contains(regex.as_str()));
        self.has_unresolved_regex = self.regexes.len() < used.len();
    }

    /// Hashes the subscribed topics as Kafka does, so that a group does not rebalance when it moves between Kafka and
    /// this coordinator.
    pub(crate) fn hash_topics(&self, image: &MetadataImage) -> i64 {
        let topics = self
            .subscribed_topics()
            .into_iter()
            .filter_map(|name| image.topic(name));
        let hashes: Vec<u8> = topics
            .flat_map(|topic| hash_topic(topic, image).to_le_bytes())
            .collect();
        if hashes.is_empty() { 0 } else { xxh3_64(&hashes).cast_signed() }
    }
}

impl Draft {
    /// Stores a member's new metadata, and raises the group epoch if the subscribed topics have changed. Returns
    /// whether the member's subscription has changed. `metadata_version` counts the shard's metadata updates.
    pub(crate) fn update_member(
        &mut self,
        image: &MetadataImage,
        metadata_version: u64,
        member_id: &str,
        updated: Member,
    ) -> Result<bool, ApiError> {
        let before = self.members.get(member_id).cloned().unwrap_or_default();
        let names_changed = before.metadata.subscribed_topic_names != updated.metadata.subscribed_topic_names;
        let regex_changed = before.regex() != updated.regex();
        let mut must_bump = names_changed;
        if regex_changed {
            match updated.regex() {
                // The topics of a new expression are not known yet. `resolve_regexes` raises the epoch once they are.
                // Compiling it here rejects an invalid one before anything is changed.
                Some(regex) if !self.regexes.contains_key(regex) => {
                    compile(regex)?;
                }
                // The member has dropped its expression, or has changed to one that is already resolved.
                _ => must_bump = true,
            }
        }

        if before.metadata != updated.metadata {
            *self.edit().member_mut(member_id) = updated;
            self.edit().track_regexes();
        }

        // The topics themselves can change only with a metadata update, so they are hashed once after each.
        let has_new_metadata = self.topics_checked != Some(metadata_version);
        if must_bump || has_new_metadata {
            self.edit().topics_checked = Some(metadata_version);
            if must_bump || self.hash_topics(image) != self.metadata_hash {
                self.edit().bump_epoch(image);
            }
        }

        Ok(names_changed || regex_changed)
    }

    /// Whether the expressions must be resolved now. `loaded_at_offset` is the metadata offset at which the shard was
    /// loaded.
    fn is_regex_resolution_due(&self, cx: &Context<'_>, loaded_at_offset: i64) -> bool {
        // All of a group's expressions are resolved together, so any of them has the time and version of the last run.
        let Some(last_run) = self.regexes.values().next() else { return self.has_unresolved_regex };
        // A negative age, after the clock was set back, does not count as recent.
        let age_ms = cx.now.wall_ms.saturating_sub(last_run.timestamp);
        if (0..=REGEX_REFRESH_INTERVAL_MIN_MS).contains(&age_ms) {
            return false;
        }

        // A run stores its metadata offset in the field `version`.
        let resolved_at_offset = last_run.version;
        let may_have_missed_topics = resolved_at_offset < cx.image.last_topic_offset().max(loaded_at_offset);
        let is_refresh_due = age_ms > cx.shared.settings.regex_refresh_interval_ms;
        self.has_unresolved_regex || may_have_missed_topics || is_refresh_due
    }

    /// Matches the members' regular expressions against the cluster's topics, if one is unresolved or stale. Raises the
    /// group epoch if the subscribed topics have changed.
    pub(super) fn resolve_regexes(&mut self, cx: &Context<'_>, loaded_at_offset: i64) {
        if !self.is_regex_resolution_due(cx, loaded_at_offset) {
            return;
        }

        let group = self.edit();
        group.has_unresolved_regex = false;
        let mut has_changed = false;
        let regexes: BTreeSet<&str> = group.members.values().filter_map(|member| member.regex()).collect();
        for regex in regexes {
            let value = group.regexes.entry(regex.to_string()).or_default();
            value.version = cx.image.end_offset - 1;
            value.timestamp = cx.now.wall_ms;
            // If an expression that Kafka stored does not compile here, it keeps the topics that Kafka found for it.
            if let Ok(compiled) = compile(regex) {
                let matching = cx.image.topic_ids.keys().filter(|name| compiled.is_match(name));
                let topics: Vec<String> = matching.cloned().collect();
                has_changed |= topics != value.topics;
                value.topics = topics;
            }
        }

        if has_changed || group.hash_topics(cx.image) != group.metadata_hash {
            group.bump_epoch(cx.image);
        }
    }
}

fn compile(regex: &str) -> Result<Regex, ApiError> {
    re2::compile(regex).map_err(|error| {
        let message = format!("SubscribedTopicRegex `{regex}` is not a valid regular expression: {error}.");
        (ErrorCode::INVALID_REGULAR_EXPRESSION, Some(message))
    })
}

/// Hashes the bytes that Kafka's `Utils.computeTopicHash` streams: little-endian numbers, and UTF-16 strings followed
/// by their length.
fn hash_topic(topic: &TopicImage, image: &MetadataImage) -> u64 {
    const FORMAT_VERSION: u8 = 0;
    let length = |text: &str| (text.encode_utf16().count() as i32).to_le_bytes();
    let string = |text: &str| {
        text.encode_utf16()
            .flat_map(u16::to_le_bytes)
            .chain(length(text))
            .collect::<Vec<u8>>()
    };

    let mut bytes = vec![FORMAT_VERSION];
    // The topic id is hashed as two little-endian 64-bit numbers.
    bytes.extend(topic.id.0.chunks(8).flat_map(|half| half.iter().rev()));
    bytes.extend(string(&topic.name));
    bytes.extend((topic.partitions.len() as i32).to_le_bytes());

    for (index, partition) in &topic.partitions {
        bytes.extend(index.to_le_bytes());
        let mut racks: Vec<&str> = partition
            .replicas
            .iter()
            .filter_map(|id| image.brokers.get(id)?.rack.as_deref())
            .collect();
        racks.shared_sort();
        for rack in racks {
            bytes.extend(length(rack));
            bytes.extend(string(rack));
        }
    }

    xxh3_64(&bytes)
}
