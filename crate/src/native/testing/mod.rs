//! A Kafka cluster for tests, inside the test's process.
//!
//! Each node is the server of `steplog broker` on a thread of its own, with a free loopback port and a temporary
//! directory. There are no child processes and no signal handlers, and clusters are independent, so tests can run in
//! parallel. Dropping the [`Cluster`] stops the nodes and deletes their data.
//!
//! ```
//! use steplog::testing::Cluster;
//!
//! let mut cluster = Cluster::builder().topic("orders", 2).set("auto.create.topics.enable", false).start()?;
//! assert!(cluster.bootstrap_servers().starts_with("127.0.0.1:"));
//! cluster.produce("orders", 1, "hello")?;
//!
//! cluster.kill(1)?;
//! cluster.restart(1)?;
//! assert_eq!(cluster.consume("orders", 1)?[0].value, Some("hello".into()));
//! # Ok::<(), steplog::testing::Error>(())
//! ```
//!
//! Methods block the calling thread until they are done, and fail if a wait exceeds 60 s. They can be called from an
//! async test, whose other tasks on that thread wait meanwhile. The nodes log through `tracing`, if the test installs a
//! subscriber.
//!
//! # Request faults
//!
//! Your clients reach the brokers through a proxy, so [`Cluster::inject`] can fail their requests and
//! [`Cluster::requests`] can list them. Replication and the cluster's own methods, such as [`Cluster::produce`], bypass it.
//!
//! # Defaults
//!
//! These keys differ from Kafka's defaults, so that a failover takes 2 to 4 s. [`ClusterBuilder::set`] overrides them.
//!
//! | Key | Here | Kafka | Effect |
//! |---|---|---|---|
//! | `broker.session.timeout.ms` | 2000 | 9000 | A failed broker loses its partitions sooner |
//! | `broker.heartbeat.interval.ms` | 200 | 2000 | Also speeds up a start and a shutdown |
//! | `controller.quorum.fetch.timeout.ms` | 1000 | 2000 | A failed controller is replaced sooner |
//! | `controller.quorum.election.timeout.ms` | 500 | 1000 | An election starts and is retried sooner |
//! | `replica.fetch.backoff.ms` | 100 | 1000 | A follower retries sooner after a leader change |
//! | `group.initial.rebalance.delay.ms` | 0 | 3000 | The first consumer of a group starts at once |
//! | `group.min.session.timeout.ms` | 1000 | 6000 | A classic consumer may choose a short session |
//! | `group.consumer.heartbeat.interval.ms`, `group.consumer.min.heartbeat.interval.ms` | 500 | 5000 | A KIP-848 group rebalances sooner |
//! | `group.share.heartbeat.interval.ms`, `group.share.min.heartbeat.interval.ms` | 500 | 5000 | A share consumer gets its partitions sooner |
//! | `offsets.topic.num.partitions`, `transaction.state.log.num.partitions`, `share.coordinator.state.topic.num.partitions` | 3 | 50 | Fewer files to create |
//! | `default.replication.factor` | the number of brokers, at most 3 | 1 | Every topic survives a kill |
//!
//! With fewer than three brokers, the internal topics have one replica per broker and `min.insync.replicas=1`.

mod builder;
mod clients;
mod groups;
mod node;
mod requests;

use std::collections::BTreeMap;
use std::fmt;

pub use self::builder::ClusterBuilder;
pub use self::groups::{Group, GroupOffset};
use self::node::{State, TestNode};
pub use self::requests::InjectedFault;
use self::requests::UnusedFaultCheck;
use super::client::NativeClient;
use super::nodes::leadership::{self, Brokers, PartitionView};
use super::nodes::wait::{TIMEOUT, poll};
use super::nodes::{Ports, TemporaryDirectory};
use super::proxy::ClientProxy;
use crate::kafka::metadata::{MetadataImage, NO_LEADER};
#[doc(no_inline)]
pub use crate::protocol::node::{
    ConsumerRecord, MemberDescription, NewTopic, ProducerRecord, RecordMetadata, TopicPartition,
};
use crate::simulator::experiment::Role;
#[doc(inline)]
pub use crate::simulator::intercept::{LoggedRequest, RequestFault, RequestFilter, RequestOutcome};

/// What failed, and why.
#[derive(Clone, PartialEq, Eq)]
pub struct Error(String);

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// Prints the same text as `Display`, because a failed test prints this form.
impl fmt::Debug for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl std::error::Error for Error {}

/// A running cluster. Brokers have the ids 1, 2, …, and dedicated controllers 100, 101, ….
///
/// A fault method fails if there is no such node, or if the node is in the wrong state, such as killing one that is down.
///
/// # Panics
///
/// Dropping it stops the nodes and deletes their data. It then panics if an [injected](Cluster::inject) fault never
/// happened and was not cancelled, unless the thread is already panicking or the test runs under `steplog sweep`.
#[derive(Debug)]
pub struct Cluster {
    // Dropped in this order.
    nodes: BTreeMap<i32, TestNode>,
    proxy: ClientProxy,
    ports: Ports,
    _directory: TemporaryDirectory,
    _unused_fault_check: UnusedFaultCheck,
}

impl Cluster {
    /// A builder that starts with one broker and no topics.
    pub fn builder() -> ClusterBuilder {
        ClusterBuilder::default()
    }

    /// Every broker's advertised `HOST:PORT`, separated by commas. A broker keeps its port across restarts.
    pub fn bootstrap_servers(&self) -> String {
        self.addresses(self.with_role(Role::Broker))
    }

    /// The `HOST:PORT` of one broker.
    pub fn address(&self, broker: i32) -> Option<String> {
        let node = self
            .nodes
            .get(&broker)
            .filter(|node| node.roles.contains(&Role::Broker))?;
        Some(self.addresses([node].into_iter()))
    }

    /// The id of a partition's leader. Waits until the leader is a running broker and all running brokers agree, so
    /// after a fault this waits for the failover.
    pub fn leader(&self, topic: &str, partition: i32) -> Result<i32, Error> {
        let partition = TopicPartition { topic: topic.to_owned(), partition };
        leadership::leader(self, &partition)
            .map(|view| view.leader)
            .map_err(Error)
    }

    /// Moves a partition's leadership to a running broker, by a reassignment and a preferred election, and waits until all
    /// running brokers agree. A broker without a replica of the partition takes over the current leader's.
    pub fn move_leader(&self, topic: &str, partition: i32, broker: i32) -> Result<(), Error> {
        leadership::move_leader(self, &TopicPartition { topic: topic.to_owned(), partition }, broker).map_err(Error)
    }

    /// Stops a node at once, as SIGKILL would: its connections close, and its files stay as they are.
    pub fn kill(&mut self, node: i32) -> Result<(), Error> {
        self.node_in(node, &[State::Running, State::Paused], "kill")?.kill();
        Ok(())
    }

    /// Stops a node with a controlled shutdown, as SIGTERM would: it hands over its partitions first. That step is
    /// skipped if the controllers have no majority.
    pub fn shutdown(&mut self, node: i32) -> Result<(), Error> {
        let has_quorum = self.has_quorum();
        self.node_in(node, &[State::Running], "shut down")?
            .request_shutdown(has_quorum);
        self.wait_until(&format!("node {node} to shut down"), || {
            self.nodes.get(&node).is_some_and(TestNode::has_exited)
        })?;
        self.node_in(node, &[State::Running], "shut down")?.join()
    }

    /// Starts a node again after [`kill`](Cluster::kill) or [`shutdown`](Cluster::shutdown), with its data and port.
    ///
    /// Waits until every running node serves, and is in sync for all its partitions that have a leader. No node can
    /// serve without a majority of the controllers, so this returns at once if they still have none.
    pub fn restart(&mut self, node: i32) -> Result<(), Error> {
        self.node_in(node, &[State::Down], "restart")?.start()?;
        if self.has_quorum() { self.wait_until_ready() } else { Ok(()) }
    }

    /// Freezes a node, as SIGSTOP or a long garbage collection would: its connections stay open and get no response.
    pub fn pause(&mut self, node: i32) -> Result<(), Error> {
        self.node_in(node, &[State::Running], "pause")?.pause();
        Ok(())
    }

    /// Resumes a paused node, without waiting for it to catch up.
    pub fn resume(&mut self, node: i32) -> Result<(), Error> {
        self.node_in(node, &[State::Paused], "resume")?.resume();
        Ok(())
    }

    /// The node with this id, if it is in one of `states`. `action` is the verb for the error.
    fn node_in(&mut self, id: i32, states: &[State], action: &str) -> Result<&mut TestNode, Error> {
        let ids = list(self.nodes.keys());
        match self.nodes.get_mut(&id) {
            Some(node) if states.contains(&node.state()) => Ok(node),
            Some(node) => Err(Error(format!("cannot {action} node {id}: it is {}", node.state()))),
            None => Err(Error(format!("cannot {action} node {id}: the nodes are {ids}"))),
        }
    }

    fn with_role(&self, role: Role) -> impl Iterator<Item = &TestNode> {
        self.nodes.values().filter(move |node| node.roles.contains(&role))
    }

    fn serving_brokers(&self) -> impl Iterator<Item = &TestNode> {
        self.with_role(Role::Broker).filter(|node| node.is_serving())
    }

    fn addresses<'a>(&self, brokers: impl Iterator<Item = &'a TestNode>) -> String {
        brokers
            .map(|node| self.ports.address(node.id(), Role::Broker).to_string())
            .collect::<Vec<_>>()
            .join(",")
    }

    fn has_quorum(&self) -> bool {
        let running = self
            .with_role(Role::Controller)
            .filter(|node| node.state() == State::Running);
        running.count() > self.with_role(Role::Controller).count() / 2
    }

    /// Waits until every running node serves, and every replica on a serving broker is in sync. Fails if a node exits
    /// first.
    fn wait_until_ready(&mut self) -> Result<(), Error> {
        let running = || self.nodes.values().filter(|node| node.state() == State::Running);
        let mut exited = None;
        self.wait_until("the nodes to start", || {
            exited = running().find(|node| node.has_exited()).map(TestNode::id);
            exited.is_some() || running().all(TestNode::is_serving)
        })?;
        if let Some(node) = exited.and_then(|id| self.nodes.get_mut(&id)) {
            return node.join();
        }
        self.nodes.values().try_for_each(TestNode::check_port)?;

        let brokers: Vec<i32> = self.serving_brokers().map(TestNode::id).collect();
        let is_ready = |node: &TestNode| {
            let brokers = brokers.clone();
            node.metadata(move |image| are_in_sync(&brokers, image)) == Some(true)
        };
        self.wait_until("the replicas to catch up", || self.serving_brokers().all(is_ready))
    }

    fn wait_until(&self, what: &str, mut condition: impl FnMut() -> bool) -> Result<(), Error> {
        let met = poll(TIMEOUT, || if condition() { Some(()) } else { None });
        met.ok_or_else(|| Error(self.timeout_message(what)))
    }
}

impl Brokers for Cluster {
    fn views(&self, partition: &TopicPartition) -> BTreeMap<i32, Option<PartitionView>> {
        let views = self.serving_brokers().map(|node| {
            let TopicPartition { topic, partition } = partition.clone();
            let view = node.metadata(move |image| {
                let found = image.topic(&topic)?.partitions.get(&partition)?;
                Some(PartitionView { leader: found.leader, replicas: found.replicas.clone(), isr: found.isr.clone() })
            });
            (node.id(), view.flatten())
        });
        views.collect()
    }

    fn admin(&self) -> Result<NativeClient, String> {
        self.connect_admin("connect".to_owned())
            .map(|admin| admin.client)
            .map_err(|error| error.0)
    }

    fn timeout_message(&self, what: &str) -> String {
        let states = list(self.nodes.values().map(|node| {
            if node.has_exited() {
                format!("node {} has failed", node.id())
            } else {
                format!("node {} is {}", node.id(), node.state())
            }
        }));
        let quorum = if self.has_quorum() { "" } else { ". The controllers have no majority" };
        format!("timed out after {} s waiting for {what}: {states}{quorum}", TIMEOUT.as_secs())
    }
}

/// Whether these brokers are unfenced, and in the ISR of each of their partitions that has a leader.
fn are_in_sync(brokers: &[i32], image: &MetadataImage) -> bool {
    if !brokers.iter().all(|id| image.is_active(*id)) {
        return false;
    }

    let partitions = image.topics.values().flat_map(|topic| topic.partitions.values());
    for partition in partitions.filter(|partition| partition.leader != NO_LEADER) {
        let is_lagging = |id: &i32| brokers.contains(id) && !partition.isr.contains(id);
        if partition.replicas.iter().any(is_lagging) {
            return false;
        }
    }
    true
}

fn list(items: impl Iterator<Item = impl ToString>) -> String {
    items.map(|item| item.to_string()).collect::<Vec<_>>().join(", ")
}
