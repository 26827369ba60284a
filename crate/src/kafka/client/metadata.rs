//! The client's cache of cluster metadata (nodes, topics, leaders and leader epochs) and its refresh schedule
//! (org.apache.kafka.clients.Metadata with ProducerMetadata and ConsumerMetadata).
//!
//! This module tracks the topics in use, builds Metadata requests and applies the responses. `network` sends them.
//!
//! - A topic is **in use** if the client needs its metadata. It is **new** until a response has covered it.
//! - A **full** update requests every topic in use, and replaces the cache. A **partial** update requests only the new
//!   topics, and is merged into the cache. Only a producer makes partial updates.
//! - A response is **equivalent** if it brings no new leader epoch. Such responses lengthen the backoff.
//! - To **rebootstrap** is to discard the known nodes, and to start again from bootstrap.servers.
//!
//! An update is due at `next_update_ms`. `network` then sends `next_request`, and passes the result to `update` or
//! `failed_update`. Between updates, `update_leadership` applies the leaders that other responses report.

use std::sync::Arc;

use super::backoff::ExponentialBackoff;
use super::config::ConnectionConfig;
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::protocol::node::{
    Address, ClusterMetadata, ClusterNode, EventId, Exception, PartitionInfo, PartitionState, Rng, TopicDescription,
    TopicPartition,
};
use crate::protocol::wire::messages::metadata::{
    MetadataRequest, MetadataRequestTopic, MetadataResponse, MetadataResponseTopic,
};
use crate::protocol::wire::{ErrorCode, Uuid};

/// A time in the distant past. Kafka uses 0, but its clock starts in 1970 and our monotonic clock starts at 0.
const NEVER_MS: i64 = i64::MIN / 4;

/// The leader id that a description gives for a partition without a leader.
const NO_LEADER: i32 = -1;

/// The last known leader of a partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct PartitionMetadata {
    pub leader: Option<i32>,
    pub leader_epoch: Option<i32>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct TopicMetadata {
    /// Zero if the broker does not report topic ids.
    pub id: Uuid,
    pub partitions: BTreeMap<i32, PartitionMetadata>,
    pub is_internal: bool,
    /// The racks of each partition's replicas. Empty if no broker has a rack.
    pub racks: Arc<BTreeMap<i32, BTreeSet<String>>>,
}

impl TopicMetadata {
    pub(crate) fn unknown() -> TopicMetadata {
        TopicMetadata { id: Uuid::ZERO, partitions: BTreeMap::new(), is_internal: false, racks: Arc::default() }
    }
}

/// The schedule of a periodic task of a client: when it is next due, and its interval.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Timer {
    pub due_ms: i64,
    pub interval_ms: i64,
}

/// Describes a Metadata request: the version of the topic set it was built from, and whether it covers only new topics.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Update {
    request_version: u32,
    partial: bool,
}

/// The current leader, as reported with an error in a Produce or Fetch response (KIP-951).
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct NewLeader {
    partition: TopicPartition,
    leader: i32,
    leader_epoch: i32,
}

impl NewLeader {
    /// The leader in a partition's response, or `None` if brokers name no leader with this error.
    pub(crate) fn reported(
        error: ErrorCode,
        partition: &TopicPartition,
        leader: i32,
        leader_epoch: i32,
    ) -> Option<NewLeader> {
        matches!(error, ErrorCode::NOT_LEADER_OR_FOLLOWER | ErrorCode::FENCED_LEADER_EPOCH).then(|| NewLeader {
            partition: partition.clone(),
            leader,
            leader_epoch,
        })
    }
}

/// How a client treats the topics that it uses.
#[derive(Debug, Clone, Copy)]
pub(super) struct TopicPolicy {
    /// The producer's metadata.max.idle.ms. A topic that is unused for this long is evicted. Other clients have `None`,
    /// so their topics never expire.
    pub max_idle_ms: Option<i64>,
    /// Whether a Metadata request may create a topic that does not exist.
    pub allow_auto_creation: bool,
}

/// The topics that Metadata requests ask for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum TopicScope {
    InUse,
    /// Every topic of the cluster, as a pattern subscription needs.
    All,
}

#[derive(Debug, Clone)]
pub(super) struct Metadata {
    backoff: ExponentialBackoff,
    rng: Rng,
    max_age_ms: i64,
    policy: TopicPolicy,
    bootstrap: Vec<Address>,

    /// Incremented by every response and every rebootstrap, so that a caller can wait for newer metadata.
    update_version: u32,
    /// Incremented whenever topics are added, so that a response can be recognized as not covering them.
    request_version: u32,
    /// The `request_version` of the last response since the bootstrap.
    response_version: Option<u32>,
    scope: TopicScope,
    /// When an update last succeeded or failed. The backoff counts from here.
    last_refresh_ms: i64,
    /// When a full update last succeeded. metadata.max.age.ms counts from here.
    last_successful_refresh_ms: i64,
    /// The number of consecutive failed updates.
    attempts: u32,
    /// How many responses in a row have brought no new leader epoch. They lengthen the backoff.
    equivalent_responses: u32,
    /// An update of all topics in use has been requested.
    need_full: bool,
    /// An update for new topics has been requested. It is partial only for a producer (see `next_request`).
    need_partial: bool,
    /// These two backoffs result from `attempts` and `equivalent_responses`. Their jitter is drawn when those counters
    /// change, so that reading the deadline does not advance the RNG.
    attempts_backoff_ms: i64,
    equivalent_backoff_ms: i64,

    /// Bootstrap servers have the ids −1, −2, … in config order.
    nodes: BTreeMap<i32, Address>,
    topics: BTreeMap<String, TopicMetadata>,
    /// The cluster as the responses have described it, for `describe`. Its leaders may be older than those in `topics`.
    reported: Arc<ClusterMetadata>,
    /// The topics that had an error in the last response.
    errors: BTreeMap<String, ErrorCode>,
    /// The newest leader epoch of each partition, by which a stale response is recognized.
    last_seen_leader_epochs: BTreeMap<TopicPartition, i32>,
    /// The topics in use, with their expiry times.
    topics_in_use: BTreeMap<String, i64>,
    /// The topics in use that no response has covered yet.
    new_topics: BTreeSet<String>,
    /// The event of the last change. It is a cause of anything that waited for metadata.
    pub changed_by: EventId,
}

impl Metadata {
    pub(crate) fn new(config: &ConnectionConfig, policy: TopicPolicy, rng: Rng) -> Metadata {
        let mut metadata = Metadata {
            backoff: ExponentialBackoff::new(config.retry_backoff_ms, config.retry_backoff_max_ms),
            rng,
            max_age_ms: config.metadata_max_age_ms,
            policy,
            bootstrap: config.bootstrap_servers.clone(),
            update_version: 0,
            request_version: 0,
            response_version: None,
            scope: TopicScope::InUse,
            last_refresh_ms: NEVER_MS,
            last_successful_refresh_ms: NEVER_MS,
            attempts: 0,
            equivalent_responses: 0,
            need_full: false,
            need_partial: false,
            attempts_backoff_ms: 0,
            equivalent_backoff_ms: 0,
            nodes: BTreeMap::new(),
            topics: BTreeMap::new(),
            reported: Arc::default(),
            errors: BTreeMap::new(),
            last_seen_leader_epochs: BTreeMap::new(),
            topics_in_use: BTreeMap::new(),
            new_topics: BTreeSet::new(),
            changed_by: EventId::default(),
        };
        metadata.rebootstrap();
        metadata
    }

    /// Discards the known nodes and topics and restarts from bootstrap.servers. Keeps the last seen leader epochs.
    pub(crate) fn rebootstrap(&mut self) {
        self.need_full = true;
        self.update_version += 1;
        self.nodes = (1..).map(|n: i32| -n).zip(self.bootstrap.iter().cloned()).collect();
        self.response_version = None;
        self.topics.clear();
        self.errors.clear();
    }

    /// Whether the client has returned to bootstrap.servers, and has had no response since.
    pub(crate) fn has_rebootstrapped(&self) -> bool {
        // The first bootstrap has made the version 1.
        self.response_version.is_none() && self.update_version > 1
    }

    pub(crate) fn nodes(&self) -> &BTreeMap<i32, Address> {
        &self.nodes
    }

    pub(crate) fn topics(&self) -> &BTreeMap<String, TopicMetadata> {
        &self.topics
    }

    pub(crate) fn refresh_timer(&self) -> Timer {
        Timer { due_ms: self.next_update_ms(), interval_ms: self.max_age_ms }
    }

    /// The cached topics, with their current leaders.
    pub(crate) fn describe(&self) -> ClusterMetadata {
        let mut cluster = ClusterMetadata { version: Some(self.update_version), ..(*self.reported).clone() };
        for topic in &mut cluster.topics {
            for info in &mut topic.partitions {
                let cached_topic = self.topics.get(&topic.name);
                let cached_partition = cached_topic.and_then(|cached| cached.partitions.get(&info.partition));
                info.state.leader = cached_partition.and_then(|cached| cached.leader).unwrap_or(NO_LEADER);
            }
        }
        cluster
    }

    /// A counter that every response and every rebootstrap increments.
    pub(crate) fn update_version(&self) -> u32 {
        self.update_version
    }

    /// Whether the last response covered every topic in use, so that a missing topic does not exist.
    pub(crate) fn is_current(&self) -> bool {
        self.response_version == Some(self.request_version)
    }

    pub(crate) fn set_scope(&mut self, scope: TopicScope) {
        self.scope = scope;
        if scope == TopicScope::All {
            self.request_update_for_new_topics();
        }
    }

    /// Each partition of a topic with the racks of its replicas.
    pub(crate) fn replica_racks(&self, topic: &str) -> Vec<(TopicPartition, BTreeSet<String>)> {
        let Some(known) = self.topics.get(topic) else { return Vec::new() };
        let with_racks = |index: &i32| {
            let racks = known.racks.get(index).cloned().unwrap_or_default();
            (TopicPartition { topic: topic.to_owned(), partition: *index }, racks)
        };
        known.partitions.keys().map(with_racks).collect()
    }

    /// How many partitions the topic has, if it is known.
    pub(crate) fn partition_count(&self, topic: &str) -> Option<i32> {
        let count = self.topics.get(topic)?.partitions.len();
        (count > 0).then(|| i32::try_from(count).unwrap_or(i32::MAX))
    }

    pub(crate) fn topic_id(&self, topic: &str) -> Uuid {
        self.topics.get(topic).map_or(Uuid::ZERO, |t| t.id)
    }

    pub(crate) fn topic_name(&self, id: Uuid) -> Option<&str> {
        self.topics
            .iter()
            .find(|(_, topic)| topic.id == id && !id.is_zero())
            .map(|(name, _)| name.as_str())
    }

    pub(crate) fn partition(&self, partition: &TopicPartition) -> Option<PartitionMetadata> {
        self.topics
            .get(&partition.topic)?
            .partitions
            .get(&partition.partition)
            .copied()
    }

    /// The leader, if both its id and its address are known.
    pub(crate) fn leader(&self, partition: &TopicPartition) -> Option<i32> {
        self.partition(partition)?
            .leader
            .filter(|leader| self.nodes.contains_key(leader))
    }

    /// The error that the last response gave for this topic.
    pub(crate) fn error(&self, topic: &str) -> Option<ErrorCode> {
        self.errors.get(topic).copied()
    }

    /// The exception that Kafka throws to a caller waiting for this topic, if the topic has a non-retriable error.
    pub(crate) fn exception(&self, topic: &str) -> Option<Exception> {
        match self.error(topic)? {
            ErrorCode::TOPIC_AUTHORIZATION_FAILED => Some(Exception::new(
                "TopicAuthorizationException",
                format!("Not authorized to access topics: [{topic}]"),
            )),
            ErrorCode::INVALID_TOPIC_EXCEPTION => {
                Some(Exception::new("InvalidTopicException", format!("Invalid topics: [{topic}]")))
            }
            _ => None,
        }
    }

    /// Marks a topic as in use. A new topic triggers an immediate update.
    pub(crate) fn add(&mut self, topic: &str, now_ms: i64) {
        let until = self
            .policy
            .max_idle_ms
            .map_or(i64::MAX, |idle| now_ms.saturating_add(idle));
        if self.topics_in_use.insert(topic.to_owned(), until).is_none() {
            self.new_topics.insert(topic.to_owned());
            self.request_update_for_new_topics();
        }
    }

    /// Stops using every topic that is not in `topics`.
    pub(crate) fn retain(&mut self, topics: &BTreeSet<String>) {
        self.topics_in_use.retain(|topic, _| topics.contains(topic));
        self.new_topics.retain(|topic| topics.contains(topic));
    }

    pub(crate) fn request_update(&mut self) {
        self.need_full = true;
    }

    /// Requests an update that covers `topic`. Returns the current `update_version`, which that update will exceed.
    pub(crate) fn request_update_for_topic(&mut self, topic: &str) -> u32 {
        if self.new_topics.contains(topic) {
            self.request_update_for_new_topics();
        } else {
            self.request_update();
        }
        self.update_version
    }

    fn request_update_for_new_topics(&mut self) {
        // Overrides the back-off of the last refresh.
        self.last_refresh_ms = NEVER_MS;
        // Only a producer makes partial updates. A consumer always requests all of its topics.
        if self.is_producer() {
            self.need_partial = true;
        } else {
            self.need_full = true;
        }
        self.equivalent_responses = 0;
        self.equivalent_backoff_ms = 0;
        self.request_version += 1;
    }

    /// Whether the client is a producer, which is the only kind with a metadata.max.idle.ms.
    fn is_producer(&self) -> bool {
        self.policy.max_idle_ms.is_some()
    }

    /// When the next update is due, including any backoff.
    pub(crate) fn next_update_ms(&self) -> i64 {
        let expires = if self.need_full || self.need_partial {
            NEVER_MS
        } else {
            self.last_successful_refresh_ms.saturating_add(self.max_age_ms)
        };
        let backoff = self.attempts_backoff_ms.max(self.equivalent_backoff_ms);
        expires.max(self.last_refresh_ms.saturating_add(backoff))
    }

    pub(crate) fn is_due(&self, now_ms: i64) -> bool {
        self.next_update_ms() <= now_ms
    }

    /// Draws both backoffs with new jitter. The exponent is a counter minus 1, so the first retry has the base backoff.
    fn draw_backoffs(&mut self) {
        self.attempts_backoff_ms = self.backoff.ms(self.attempts.saturating_sub(1), &mut self.rng);
        self.equivalent_backoff_ms = match self.equivalent_responses {
            0 => 0,
            n => self.backoff.ms(n - 1, &mut self.rng),
        };
    }

    /// Builds the next Metadata request. It names only the new topics if the others need no update.
    pub(crate) fn next_request(&self, now_ms: i64) -> (MetadataRequest, Update) {
        let is_fresh = self.last_successful_refresh_ms.saturating_add(self.max_age_ms) > now_ms;
        let partial = self.is_producer() && is_fresh && !self.need_full;
        let topic = |name: &String| MetadataRequestTopic { name: Some(name.clone()), ..Default::default() };
        let topics = if partial {
            self.new_topics.iter().map(topic).collect()
        } else {
            self.topics_in_use.keys().map(topic).collect()
        };

        let request = MetadataRequest {
            topics: if self.scope == TopicScope::All { None } else { Some(topics) },
            allow_auto_topic_creation: self.policy.allow_auto_creation,
            ..Default::default()
        };
        (request, Update { request_version: self.request_version, partial })
    }

    /// Starts the backoff after a failed request or an empty response.
    pub(crate) fn failed_update(&mut self, now_ms: i64) {
        self.last_refresh_ms = now_ms;
        self.attempts += 1;
        self.equivalent_responses = 0;
        self.draw_backoffs();
    }

    /// Applies a Metadata response.
    pub(crate) fn update(&mut self, update: Update, response: MetadataResponse, now_ms: i64, event: EventId) {
        // Topics that were added while the request was in flight need another update. This flag makes that update due
        // for every kind of client, although only a producer's request is then partial.
        self.need_partial = update.request_version < self.request_version;
        self.last_refresh_ms = now_ms;
        self.attempts = 0;
        self.response_version = Some(update.request_version);
        self.update_version += 1;
        self.changed_by = event;
        if !update.partial {
            self.need_full = false;
            self.last_successful_refresh_ms = now_ms;
        }
        // The response counts as equivalent, unless `record_leader_epoch` resets this count.
        self.equivalent_responses += 1;

        self.apply_response(update, response, now_ms);
        self.draw_backoffs();
    }

    /// Replaces the cached nodes and topics with those of a response, or merges them if the update is partial.
    fn apply_response(&mut self, update: Update, response: MetadataResponse, now_ms: i64) {
        let described = describe_response(&response);
        let names_in_response: BTreeSet<String> = response
            .topics
            .iter()
            .filter_map(|topic| topic.name.clone())
            .collect();
        let broker_racks = response
            .brokers
            .iter()
            .filter_map(|broker| Some((broker.node_id, broker.rack.clone()?)))
            .collect();
        let brokers = response
            .brokers
            .into_iter()
            .filter_map(|node| node_address(node.node_id, node.host, node.port));

        let mut topics = self.read_topics(response.topics, &broker_racks, now_ms);
        if update.partial {
            self.keep_omitted_topics(&mut topics, &names_in_response, now_ms);
            self.nodes.extend(brokers);
        } else {
            self.nodes = brokers.collect();
        }
        self.topics = topics;
        self.update_reported(described, &names_in_response);

        let topics_in_use = &self.topics_in_use;
        self.last_seen_leader_epochs
            .retain(|partition, _| self.scope == TopicScope::All || topics_in_use.contains_key(&partition.topic));
        self.new_topics.retain(|topic| !names_in_response.contains(topic));
    }

    /// Builds the cache entries of a response's topics that are still wanted. A topic with an error gets no entry, and
    /// its error is stored in `errors` instead.
    fn read_topics(
        &mut self,
        response_topics: Vec<MetadataResponseTopic>,
        broker_racks: &BTreeMap<i32, String>,
        now_ms: i64,
    ) -> BTreeMap<String, TopicMetadata> {
        self.errors.clear();

        let mut topics = BTreeMap::new();
        for topic in response_topics {
            let Some(name) = topic.name.clone() else { continue };
            self.expire_if_idle(&name, now_ms);
            if !self.is_wanted(&name) {
                continue;
            }

            let error = ErrorCode(topic.error_code);
            if error.is_error() {
                self.errors.insert(name, error);
                self.need_full |= error.invalidates_metadata();
                continue;
            }
            let entry = self.update_topic(&name, topic, broker_racks);
            topics.insert(name, entry);
        }
        topics
    }

    /// Moves the cached topics that a partial response omits into `topics`, if they are still wanted.
    fn keep_omitted_topics(
        &mut self,
        topics: &mut BTreeMap<String, TopicMetadata>,
        names_in_response: &BTreeSet<String>,
        now_ms: i64,
    ) {
        for (name, topic) in std::mem::take(&mut self.topics) {
            if names_in_response.contains(&name) {
                continue;
            }
            self.expire_if_idle(&name, now_ms);
            if self.is_wanted(&name) {
                topics.insert(name, topic);
            }
        }
    }

    /// Replaces `reported` with a response's description, adjusted to have the same topics as the updated cache. A
    /// cached topic that the response omits keeps its old description, and a topic that is not cached has none.
    fn update_reported(&mut self, mut described: ClusterMetadata, names_in_response: &BTreeSet<String>) {
        let omitted = self
            .reported
            .topics
            .iter()
            .filter(|topic| !names_in_response.contains(&topic.name));
        described.topics.extend(omitted.cloned());
        described.topics.retain(|topic| self.topics.contains_key(&topic.name));
        self.reported = Arc::new(described);
    }

    /// Stops using a topic that has been idle for metadata.max.idle.ms. A new topic does not expire.
    fn expire_if_idle(&mut self, topic: &str, now_ms: i64) {
        let is_idle = self
            .topics_in_use
            .get(topic)
            .is_some_and(|expiry_ms| *expiry_ms <= now_ms);
        if is_idle && !self.new_topics.contains(topic) {
            self.topics_in_use.remove(topic);
        }
    }

    /// Whether the topic belongs in the cache.
    fn is_wanted(&self, topic: &str) -> bool {
        self.scope == TopicScope::All || self.topics_in_use.contains_key(topic)
    }

    /// Builds a topic's cache entry from a response, and records the leader epochs of its partitions.
    fn update_topic(
        &mut self,
        name: &str,
        topic: MetadataResponseTopic,
        broker_racks: &BTreeMap<i32, String>,
    ) -> TopicMetadata {
        let old = self.topics.get(name);
        let has_new_id = !topic.topic_id.is_zero() && old.is_none_or(|old| old.id != topic.topic_id);
        let mut partitions = BTreeMap::new();
        let mut racks: BTreeMap<i32, BTreeSet<String>> = BTreeMap::new();

        for partition in topic.partitions {
            let index = partition.partition_index;
            let replicas = partition.replica_nodes.iter();
            for rack in replicas.filter_map(|replica| broker_racks.get(replica)) {
                racks.entry(index).or_default().insert(rack.clone());
            }

            let reported = PartitionMetadata {
                leader: (partition.leader_id >= 0).then_some(partition.leader_id),
                leader_epoch: (partition.leader_epoch >= 0).then_some(partition.leader_epoch),
            };
            self.need_full |= ErrorCode(partition.error_code).invalidates_metadata();

            let key = TopicPartition { topic: name.to_owned(), partition: index };
            // A recreated topic has a new id and restarts its epochs, so a lower epoch is not stale for such a topic.
            if !has_new_id && self.is_stale_epoch(&key, reported.leader_epoch) {
                if let Some(cached) = self.partition(&key) {
                    partitions.insert(index, cached);
                }
            } else {
                self.record_leader_epoch(key, reported.leader_epoch);
                partitions.insert(index, reported);
            }
        }

        TopicMetadata { id: topic.topic_id, partitions, is_internal: topic.is_internal, racks: Arc::new(racks) }
    }

    /// Whether a reported leader epoch is older than the last one seen, as from a broker whose metadata lags.
    fn is_stale_epoch(&self, partition: &TopicPartition, reported_epoch: Option<i32>) -> bool {
        let Some(epoch) = reported_epoch else { return false };
        self.last_seen_leader_epochs
            .get(partition)
            .is_some_and(|seen| epoch < *seen)
    }

    /// Stores a reported leader epoch. The response is not equivalent if the epoch has changed or is absent.
    fn record_leader_epoch(&mut self, partition: TopicPartition, reported_epoch: Option<i32>) {
        let Some(epoch) = reported_epoch else {
            self.last_seen_leader_epochs.remove(&partition);
            self.equivalent_responses = 0;
            return;
        };

        let previous_epoch = self.last_seen_leader_epochs.insert(partition, epoch);
        if previous_epoch != Some(epoch) {
            self.equivalent_responses = 0;
        }
    }

    /// Takes note of the leader epoch of an offset. If it is newer than the cached one, the partition has no known
    /// leader until a response has at least that epoch.
    pub(crate) fn observe_leader_epoch(&mut self, partition: &TopicPartition, epoch: Option<i32>) {
        let Some(epoch) = epoch else { return };
        let Some(seen) = self
            .last_seen_leader_epochs
            .get_mut(partition)
            .filter(|seen| **seen < epoch)
        else {
            return;
        };
        *seen = epoch;
        self.need_full = true;

        let topic = self.topics.get_mut(&partition.topic);
        if let Some(cached) = topic.and_then(|topic| topic.partitions.get_mut(&partition.partition)) {
            *cached = PartitionMetadata { leader: None, leader_epoch: Some(epoch) };
        }
    }

    /// Applies the leaders reported in a Produce or Fetch response, if their epochs are newer (KIP-951).
    pub(crate) fn update_leadership(&mut self, leaders: Vec<NewLeader>, nodes: Vec<(i32, Address)>, event: EventId) {
        for new in leaders {
            let current = self.last_seen_leader_epochs.get(&new.partition).copied();
            let has_address = self.nodes.contains_key(&new.leader) || nodes.iter().any(|(id, _)| *id == new.leader);
            let is_named = new.leader >= 0 && new.leader_epoch >= 0;
            let is_newer = current.is_none_or(|epoch| new.leader_epoch > epoch);
            if !(is_named && has_address && is_newer) {
                continue;
            }

            let partitions = self
                .topics
                .get_mut(&new.partition.topic)
                .map(|topic| &mut topic.partitions);
            let Some(partition) = partitions.and_then(|all| all.get_mut(&new.partition.partition)) else { continue };

            *partition = PartitionMetadata { leader: Some(new.leader), leader_epoch: Some(new.leader_epoch) };
            self.last_seen_leader_epochs.insert(new.partition, new.leader_epoch);
            self.changed_by = event;
            for (id, address) in nodes.iter().filter(|(id, _)| *id == new.leader) {
                self.nodes.insert(*id, address.clone());
            }
        }
    }
}

/// The cluster that a response describes, without the topics that have an error.
pub(super) fn describe_response(response: &MetadataResponse) -> ClusterMetadata {
    let brokers = response.brokers.iter().filter_map(|broker| {
        let (id, address) = node_address(broker.node_id, broker.host.clone(), broker.port)?;
        Some((ClusterNode { id, address }, broker.rack.clone()))
    });
    let topics = response.topics.iter().filter(|topic| topic.error_code == 0);

    ClusterMetadata {
        version: None,
        cluster_id: response.cluster_id.clone(),
        controller: response.controller_id,
        brokers: brokers.collect(),
        topics: topics.map(describe_topic).collect(),
    }
}

fn describe_topic(topic: &MetadataResponseTopic) -> TopicDescription {
    let partitions = topic.partitions.iter().map(|partition| PartitionInfo {
        partition: partition.partition_index,
        state: PartitionState {
            leader: partition.leader_id,
            leader_epoch: partition.leader_epoch,
            replicas: partition.replica_nodes.clone(),
            isr: partition.isr_nodes.clone(),
            ..PartitionState::default()
        },
        offline_replicas: partition.offline_replicas.clone(),
    });

    TopicDescription {
        name: topic.name.clone().unwrap_or_default(),
        id: topic.topic_id,
        is_internal: topic.is_internal,
        partitions: partitions.collect(),
    }
}

/// The id and address of a node in a response; `None` if its port is out of range.
pub(super) fn node_address(id: i32, host: String, port: i32) -> Option<(i32, Address)> {
    Some((id, Address { host, port: u16::try_from(port).ok()? }))
}
