//! One attempt of an admin call: its requests, and the lookups of leaders and coordinators that route them.
//!
//! A call is written as straight-line code that sends requests through an [`Attempt`]. That code is run again from the
//! start after each response. A request that already has a response returns it at once. The first one that has none
//! returns `Failure::Send`, which `?` passes up to the client, and the client then sends it.

use std::sync::Arc;

use super::outgoing::{Outgoing, Route};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::client::coordinator::{GROUP_KEY_TYPE, TRANSACTION_KEY_TYPE};
use crate::kafka::client::exceptions::{exception, exception_with};
use crate::kafka::client::network::{Completion, Outcome};
use crate::protocol::node::{Address, ClusterNode, Exception, TopicPartition};
use crate::protocol::wire::messages::find_coordinator::{FindCoordinatorRequest, FindCoordinatorResponse};
use crate::protocol::wire::messages::metadata::{MetadataRequest, MetadataRequestTopic, MetadataResponse};
use crate::protocol::wire::{ApiKey, ErrorCode, Message, decode_response};

/// Why an attempt has no result.
#[derive(Debug)]
pub(crate) enum Failure {
    /// The attempt needs the response to this request.
    Send(Outgoing),
    /// The call starts over after the backoff.
    Retry,
    /// A coordinator's retriable error: only the latest request is repeated after the backoff.
    Resend(ErrorCode),
    Fatal(Exception),
}

impl From<Exception> for Failure {
    fn from(exception: Exception) -> Failure {
        Failure::Fatal(exception)
    }
}

pub(crate) type Attempted<T> = Result<T, Failure>;
pub(crate) type PartitionResults<T> = BTreeMap<TopicPartition, Result<T, Exception>>;

/// Whether an admin call is retried after this error. UNKNOWN_TOPIC_OR_PARTITION is retriable in the protocol, but is
/// not retried here, so that an unknown topic is reported at once.
pub(super) fn is_retried(error: ErrorCode) -> bool {
    error.is_retriable() && error != ErrorCode::UNKNOWN_TOPIC_OR_PARTITION
}

/// Starts the attempt over if `is_retried` holds for the error. Any other error is left to the caller.
pub(crate) fn retry_if_possible(error_code: i16) -> Attempted<()> {
    if is_retried(ErrorCode(error_code)) { Err(Failure::Retry) } else { Ok(()) }
}

/// The result of one entry of a response.
pub(crate) fn result(error_code: i16, message: Option<&str>) -> Result<(), Exception> {
    let message = message.filter(|message| !message.is_empty());
    if error_code == 0 { Ok(()) } else { Err(exception_with(ErrorCode(error_code), message)) }
}

/// Retries or fails the call if there is an error.
pub(crate) fn check(error_code: i16, message: Option<&str>) -> Attempted<()> {
    retry_if_possible(error_code)?;
    Ok(result(error_code, message)?)
}

/// One run of a call's code. It yields the responses received so far, in the order of their requests.
pub(crate) struct Attempt<'a> {
    /// The responses that this run has not used yet.
    responses: std::slice::Iter<'a, Completion>,
}

impl<'a> Attempt<'a> {
    pub(super) fn new(responses: &'a [Completion]) -> Attempt<'a> {
        Attempt { responses: responses.iter() }
    }

    /// Returns the next recorded response. If there is none, asks the client to send the request that `build` makes
    /// from the API version and the milliseconds left until the deadline.
    pub(super) fn exchange<M: Message>(
        &mut self,
        route: Route,
        build: impl Fn(i16, i32) -> M + Send + Sync + 'static,
    ) -> Attempted<&'a Completion> {
        match self.responses.next() {
            Some(done) => Ok(done),
            None => Err(Failure::Send(Outgoing { route, body: Arc::new(build) })),
        }
    }

    /// Like `exchange`, for a request that depends on neither the version nor the deadline.
    pub(super) fn send_to(
        &mut self,
        route: Route,
        request: impl Message + Clone + Send + Sync + 'static,
    ) -> Attempted<&'a Completion> {
        self.exchange(route, move |_, _| request.clone())
    }

    /// Sends a request to a broker, or with `None` to any. The result is `None` if the broker lacks the API.
    pub(crate) fn send_if_supported<R: Message>(
        &mut self,
        broker: Option<&ClusterNode>,
        request: impl Message + Clone + Send + Sync + 'static,
    ) -> Attempted<Option<R>> {
        let done = self.send_to(broker.cloned().map_or(Route::AnyBroker, Route::Resolved), request)?;
        match &done.outcome {
            Outcome::Response(frame) => match decode_response(frame, done.version) {
                Ok((_, response)) => Ok(Some(response)),
                Err(error) => Err(Exception::new("KafkaException", format!("Cannot read a response: {error}")).into()),
            },
            Outcome::Unsupported => Ok(None),
            Outcome::Written | Outcome::Disconnected | Outcome::TimedOut => Err(Failure::Retry),
        }
    }

    /// Like `send_if_supported`, but fails the call if the broker lacks the API.
    pub(crate) fn send<R: Message>(
        &mut self,
        broker: Option<&ClusterNode>,
        request: impl Message + Clone + Send + Sync + 'static,
    ) -> Attempted<R> {
        self.send_if_supported(broker, request)?
            .ok_or_else(|| unsupported(ApiKey(R::SCHEMA.kind.key()).name()).into())
    }

    /// Requests the metadata of `topics`, or with `None` of all topics.
    pub(crate) fn metadata(&mut self, topics: Option<BTreeSet<&str>>) -> Attempted<MetadataResponse> {
        let topic = |name: &str| MetadataRequestTopic { name: Some(name.to_owned()), ..Default::default() };
        let topics = topics.map(|names| names.into_iter().map(topic).collect());
        let request = MetadataRequest { topics, allow_auto_topic_creation: false, ..Default::default() };
        let response: MetadataResponse = self.send(None, request)?;
        if response.brokers.is_empty() { Err(Failure::Retry) } else { Ok(response) }
    }

    /// The brokers by id, from a Metadata request for no topics.
    pub(crate) fn brokers(&mut self) -> Attempted<BTreeMap<i32, ClusterNode>> {
        Ok(brokers(&self.metadata(Some(BTreeSet::new()))?))
    }

    pub(crate) fn broker(&mut self, id: i32) -> Attempted<ClusterNode> {
        let missing = || Exception::new("BrokerNotAvailableException", format!("Broker {id} is not available."));
        Ok(self.brokers()?.remove(&id).ok_or_else(missing)?)
    }

    /// Calls `send` for each leader with its partitions. `send` returns each partition's error code and value.
    ///
    /// A partition that is unknown or has no leader gets an exception as its result. A retriable error from a leader
    /// starts the whole attempt over.
    pub(crate) fn on_leaders<T>(
        &mut self,
        partitions: &[TopicPartition],
        send: impl Fn(&mut Self, &ClusterNode, &[TopicPartition]) -> Attempted<Vec<(TopicPartition, i16, T)>>,
    ) -> Attempted<PartitionResults<T>> {
        let mut results = PartitionResults::new();
        if partitions.is_empty() {
            return Ok(results);
        }

        let metadata = self.metadata(Some(partitions.iter().map(|partition| &*partition.topic).collect()))?;
        let brokers = brokers(&metadata);
        let leaders = leader_ids(&metadata);

        let mut by_leader: BTreeMap<i32, Vec<TopicPartition>> = BTreeMap::new();
        for partition in partitions {
            let error = match leaders.get(&(&*partition.topic, partition.partition)) {
                None => ErrorCode::UNKNOWN_TOPIC_OR_PARTITION,
                Some(leader) if !brokers.contains_key(leader) => ErrorCode::LEADER_NOT_AVAILABLE,
                Some(leader) => {
                    by_leader.entry(*leader).or_default().push(partition.clone());
                    // The leader's response replaces this error below, unless it omits the partition.
                    ErrorCode::UNKNOWN_SERVER_ERROR
                }
            };
            results.insert(partition.clone(), Err(exception(error)));
        }

        for (leader, led_partitions) in by_leader {
            for (partition, error_code, value) in send(self, &brokers[&leader], &led_partitions)? {
                // Unlike `is_retried`, this includes UNKNOWN_TOPIC_OR_PARTITION: the leader of a new partition may not
                // have applied the metadata yet.
                if ErrorCode(error_code).is_retriable() {
                    return Err(Failure::Retry);
                }
                results.insert(partition, result(error_code, None).map(|()| value));
            }
        }

        Ok(results)
    }

    /// Looks up the coordinators of `groups`. Returns each coordinator with the groups that it manages.
    pub(crate) fn group_coordinators(&mut self, groups: &[String]) -> Attempted<Vec<(ClusterNode, Vec<String>)>> {
        self.coordinators(GROUP_KEY_TYPE, groups)
    }

    pub(crate) fn group_coordinator(&mut self, group: &str) -> Attempted<ClusterNode> {
        self.coordinator(GROUP_KEY_TYPE, group)
    }

    pub(crate) fn transaction_coordinator(&mut self, transactional_id: &str) -> Attempted<ClusterNode> {
        self.coordinator(TRANSACTION_KEY_TYPE, transactional_id)
    }

    fn coordinator(&mut self, key_type: i8, key: &str) -> Attempted<ClusterNode> {
        let mut coordinators = self.coordinators(key_type, &[key.to_owned()])?;
        let (coordinator, _) = coordinators.pop().ok_or(Failure::Retry)?;
        Ok(coordinator)
    }

    fn coordinators(&mut self, key_type: i8, keys: &[String]) -> Attempted<Vec<(ClusterNode, Vec<String>)>> {
        if keys.is_empty() {
            return Ok(Vec::new());
        }

        let request = FindCoordinatorRequest { key_type, coordinator_keys: keys.to_vec(), ..Default::default() };
        let response: FindCoordinatorResponse = self.send(None, request)?;

        let mut coordinators = BTreeMap::new();
        for found in response.coordinators {
            check(found.error_code, found.error_message.as_deref())?;
            let (_, managed_keys) = coordinators
                .entry(found.node_id)
                .or_insert_with(|| (node(found.node_id, &found.host, found.port), Vec::new()));
            managed_keys.push(found.key.clone());
        }

        Ok(coordinators.into_values().collect())
    }
}

pub(super) fn unsupported(name: &str) -> Exception {
    Exception::new("UnsupportedVersionException", format!("The node does not support {name}"))
}

pub(super) fn node(id: i32, host: &str, port: i32) -> ClusterNode {
    ClusterNode { id, address: Address { host: host.to_owned(), port: u16::try_from(port).unwrap_or(0) } }
}

/// The leader of each partition, by topic name and partition index.
fn leader_ids(metadata: &MetadataResponse) -> BTreeMap<(&str, i32), i32> {
    let mut leaders = BTreeMap::new();
    for topic in &metadata.topics {
        let name = topic.name.as_deref().unwrap_or_default();
        for entry in &topic.partitions {
            leaders.insert((name, entry.partition_index), entry.leader_id);
        }
    }
    leaders
}

fn brokers(metadata: &MetadataResponse) -> BTreeMap<i32, ClusterNode> {
    metadata
        .brokers
        .iter()
        .map(|broker| (broker.node_id, node(broker.node_id, &broker.host, broker.port)))
        .collect()
}
