//! A simulated cluster whose clients a test calls like a blocking API.

use std::assert_matches;
use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;
use steplog::client::{Client, ConsumerConfig, ProducerConfig};
use steplog::config::ServerConfig;
use steplog::disk::MemoryDisk;
use steplog::internals::client::AdminConfig;
use steplog::internals::experiment::Member;
use steplog::internals::sim::{Fault, ProcessId, ProcessSpec, World, WorldSetup};
use steplog::node::*;
use steplog::server::Server;
use steplog::sim::NoTrace;

use crate::process::Process;

pub type Keys<'a> = &'a [(&'a str, &'a str)];

pub const CLASSIC: (&str, &str) = ("group.protocol", "classic");
pub const KIP_848: (&str, &str) = ("group.protocol", "consumer");
pub const COOPERATIVE: (&str, &str) =
    ("partition.assignment.strategy", "org.apache.kafka.clients.consumer.CooperativeStickyAssignor");
pub const MANUAL: (&str, &str) = ("enable.auto.commit", "false");

pub struct Cluster {
    pub world: World<Process>,
    pub brokers: Vec<ProcessId>,
    admin: Option<ProcessId>,
    next_call: u64,
    replies: BTreeMap<CallId, Reply>,
    /// The running poll of each consumer that polls in a loop.
    loops: BTreeMap<ProcessId, CallId>,
    /// Consumers whose listener is the test: `wait` returns their `Reply::Rebalance`.
    pub manual_listeners: BTreeSet<ProcessId>,
    /// Listener calls, and the classes of exceptions that ended a poll loop.
    events: BTreeMap<ProcessId, Vec<String>>,
    pub consumed: Vec<ConsumerRecord>,
}

impl Cluster {
    /// One broker and the topic `t`.
    pub fn new(partitions: i32) -> Cluster {
        Cluster::with(1, partitions, 2)
    }

    pub fn with(nodes: i32, partitions: i32, transaction_version: i16) -> Cluster {
        let mut cluster = Cluster {
            world: World::new(WorldSetup::seeded(1)),
            brokers: Vec::new(),
            admin: None,
            next_call: 0,
            replies: BTreeMap::new(),
            loops: BTreeMap::new(),
            manual_listeners: BTreeSet::new(),
            events: BTreeMap::new(),
            consumed: Vec::new(),
        };
        for id in 1..=nodes {
            let mut config = server_config(id, nodes);
            config
                .features
                .insert("transaction.version".into(), transaction_version);
            let server = Member::Server(Box::new(Server::new(config, MemoryDisk::new(), 0)));
            let broker = cluster.start(&format!("broker-{id}"), Process::Server(server));
            cluster.brokers.push(broker);
        }
        cluster.run(if nodes > 1 { 8000 } else { 1000 });
        let config = AdminConfig::parse(&cluster.keys(&[("request.timeout.ms", "2000")])).unwrap();
        cluster.admin = Some(cluster.start("admin", Process::Client(Client::admin("admin", config, 1))));
        cluster.create_topic("t", partitions);
        cluster
    }

    pub fn keys(&self, keys: Keys) -> BTreeMap<String, String> {
        let servers: Vec<String> = (1..=self.brokers.len())
            .map(|id| format!("broker-{id}:9092"))
            .collect();
        owned(&[&[("bootstrap.servers", servers.join(",").as_str())], keys].concat())
    }

    pub fn start(&mut self, name: &str, process: Process) -> ProcessId {
        let process = self.world.add(ProcessSpec::named(name), process);
        self.fault(Fault::Start { process, boot: Duration::ZERO });
        process
    }

    /// Names sort in the order of creation, and so do classic member ids.
    pub fn client(&mut self, make: impl FnOnce(&str) -> Client) -> ProcessId {
        let name = format!("client-{:03}", self.world.process_ids().count());
        self.start(&name, Process::Client(make(&name)))
    }

    pub fn producer(&mut self, keys: Keys) -> ProcessId {
        let settings = ProducerConfig::parse(&self.keys(keys)).unwrap();
        self.client(|name| Client::producer(name, settings, Default::default(), 1))
    }

    pub fn consumer_without_group(&mut self, keys: Keys) -> ProcessId {
        let settings = ConsumerConfig::parse(&self.keys(keys)).unwrap();
        self.client(|name| Client::consumer(name, settings, Default::default(), 1))
    }

    /// In group `g`, reading from the earliest offset.
    pub fn consumer(&mut self, keys: Keys) -> ProcessId {
        self.consumer_without_group(&[&[("group.id", "g"), ("auto.offset.reset", "earliest")], keys].concat())
    }

    /// Assigned to `t-0`.
    pub fn assigned(&mut self, keys: Keys) -> ProcessId {
        let consumer = self.consumer(keys);
        self.ok(consumer, Command::Assign { partitions: vec![t(0)] });
        consumer
    }

    /// Subscribed to `t`.
    pub fn subscriber(&mut self, keys: Keys) -> ProcessId {
        let consumer = self.consumer(keys);
        self.ok(consumer, subscribe("t"));
        consumer
    }

    /// A subscriber that polls in a loop, once the group has settled.
    pub fn join(&mut self, keys: Keys) -> ProcessId {
        let consumer = self.subscriber(keys);
        self.keep_polling(consumer);
        self.settle();
        consumer
    }

    pub fn keep_polling(&mut self, consumer: ProcessId) {
        let call = self.submit(consumer, poll(500));
        self.loops.insert(consumer, call);
    }

    pub fn stop_polling(&mut self, consumer: ProcessId) {
        let call = self.loops.remove(&consumer).expect("the loop runs");
        self.wait(call);
    }

    pub fn fault(&mut self, fault: Fault) {
        self.world.fault(self.world.now(), fault, None);
        self.run(1);
    }

    pub fn submit(&mut self, client: ProcessId, command: Command) -> CallId {
        self.next_call += 1;
        self.world
            .command(self.world.now(), client, CallId(self.next_call), command, None);
        CallId(self.next_call)
    }

    fn step(&mut self, limit: Instant) -> bool {
        assert!(self.world.next_ordinal() < 500_000, "a process is spinning");
        let Some(stepped) = self.world.step_until(limit, &mut NoTrace) else { return false };
        for (client, call, reply) in stepped.replies {
            let in_loop = self.loops.get(&client) == Some(&call);
            match &reply {
                Reply::Returned => continue,
                Reply::Rebalance { event, partitions } if !self.manual_listeners.contains(&client) => {
                    let indexes: Vec<i32> = partitions.iter().map(|partition| partition.partition).collect();
                    self.events
                        .entry(client)
                        .or_default()
                        .push(format!("{event:?} {indexes:?}").to_lowercase());
                    self.submit(client, Command::ListenerReturned);
                    continue;
                }
                Reply::Polled { records, .. } if in_loop => {
                    self.consumed.extend(records.iter().cloned());
                    self.keep_polling(client);
                }
                Reply::Failed(exception) if in_loop => {
                    self.events.entry(client).or_default().push(exception.class.into())
                }
                _ => {}
            }
            assert_eq!(self.replies.insert(call, reply), None, "a call has one result");
        }
        true
    }

    pub fn run(&mut self, ms: u64) {
        let limit = self.world.now() + Duration::from_ms(ms);
        self.world.wake(limit, 0, None);
        while self.step(limit) {}
    }

    /// Long enough for two rebalances at the default heartbeat intervals.
    pub fn settle(&mut self) {
        self.run(16_000);
    }

    pub fn reply(&mut self, call: CallId) -> Option<Reply> {
        self.replies.remove(&call)
    }

    pub fn wait(&mut self, call: CallId) -> Reply {
        let limit = self.world.now() + Duration::from_ms(130_000);
        loop {
            match self.reply(call) {
                Some(reply) => return reply,
                None => assert!(self.step(limit), "{call:?} did not return"),
            }
        }
    }

    pub fn call(&mut self, client: ProcessId, command: Command) -> Reply {
        let call = self.submit(client, command);
        self.wait(call)
    }

    #[track_caller]
    pub fn ok(&mut self, client: ProcessId, command: Command) {
        let reply = self.call(client, command);
        assert!(!matches!(reply, Reply::Failed(_) | Reply::Threw(_)), "{reply:?}");
    }

    #[track_caller]
    pub fn fails(&mut self, client: ProcessId, command: Command) -> Exception {
        failure(self.call(client, command))
    }

    pub fn admin(&mut self, command: AdminCommand) -> Reply {
        self.call(self.admin.unwrap(), Command::Admin(command))
    }

    pub fn create_topic(&mut self, name: &str, partitions: i32) {
        let replication_factor = self.brokers.len() as i16;
        let topics = vec![NewTopic { name: name.into(), partitions, replication_factor, ..Default::default() }];
        assert_matches!(self.admin(AdminCommand::create_topics(topics)), Reply::CreatedTopics(_));
    }

    pub fn produce(&mut self, partition: i32, count: usize) {
        let producer = self.producer(&[]);
        (0..count).for_each(|_| self.ok(producer, send(partition)));
    }

    /// The offsets that one poll returns.
    #[track_caller]
    pub fn poll(&mut self, consumer: ProcessId) -> Vec<i64> {
        match self.call(consumer, poll(8000)) {
            Reply::Polled { records, .. } => records.iter().map(|record| record.offset).collect(),
            other => panic!("{other:?}"),
        }
    }

    /// The events of a consumer since the last call.
    pub fn events(&mut self, consumer: ProcessId) -> Vec<String> {
        self.events.remove(&consumer).unwrap_or_default()
    }

    pub fn group(&mut self) -> GroupDescription {
        match self.admin(AdminCommand::DescribeGroup { group: "g".into() }) {
            Reply::Group(group) => group,
            other => panic!("{other:?}"),
        }
    }

    pub fn group_metadata(&mut self, consumer: ProcessId) -> GroupMetadata {
        match self.call(consumer, Command::GroupMetadata) {
            Reply::GroupMetadata(metadata) => metadata,
            other => panic!("{other:?}"),
        }
    }

    pub fn transaction(&mut self, id: &str) -> TransactionDescription {
        match self.admin(AdminCommand::DescribeTransaction { transactional_id: id.into() }) {
            Reply::Transaction(transaction) => transaction,
            other => panic!("{other:?}"),
        }
    }

    /// The committed offsets of `g`, by partition.
    pub fn committed(&mut self) -> Vec<i64> {
        match self.admin(AdminCommand::list_group_offsets("g".into())) {
            Reply::CommittedOffsets(offsets) => offsets.into_iter().map(|(_, committed)| committed.offset).collect(),
            other => panic!("{other:?}"),
        }
    }
}

fn server_config(id: i32, nodes: i32) -> ServerConfig {
    let voters: Vec<String> = (1..=nodes).map(|id| format!("{id}@broker-{id}:9093")).collect();
    let properties = owned(&[
        ("node.id", &id.to_string()),
        ("process.roles", "broker,controller"),
        ("listeners", &format!("PLAINTEXT://broker-{id}:9092,CONTROLLER://broker-{id}:9093")),
        ("controller.listener.names", "CONTROLLER"),
        ("controller.quorum.voters", &voters.join(",")),
        ("group.initial.rebalance.delay.ms", "0"),
        ("offsets.topic.num.partitions", "1"),
        ("offsets.topic.replication.factor", &nodes.to_string()),
        ("share.coordinator.state.topic.num.partitions", "1"),
        ("share.coordinator.state.topic.replication.factor", &nodes.to_string()),
        ("share.coordinator.state.topic.min.isr", "1"),
        ("transaction.state.log.num.partitions", "1"),
        ("transaction.state.log.replication.factor", &nodes.to_string()),
        ("transaction.state.log.min.isr", "1"),
        ("transaction.abort.timed.out.transaction.cleanup.interval.ms", "500"),
    ]);
    ServerConfig::from_properties(&properties).unwrap()
}

fn owned(keys: Keys) -> BTreeMap<String, String> {
    keys.iter()
        .map(|(key, value)| (key.to_string(), value.to_string()))
        .collect()
}

pub fn t(partition: i32) -> TopicPartition {
    TopicPartition { topic: "t".into(), partition }
}

pub fn record(partition: i32) -> ProducerRecord {
    ProducerRecord { topic: "t".into(), partition: Some(partition), value: Some("v".into()), ..Default::default() }
}

pub fn send(partition: i32) -> Command {
    Command::Send(record(partition))
}

pub fn poll(ms: u64) -> Command {
    Command::Poll { timeout: Duration::from_ms(ms) }
}

pub fn subscribe(topic: &str) -> Command {
    Command::Subscribe { to: SubscribeTo::Topics(vec![topic.into()]), listener: true }
}

pub const CLOSE: Command = Command::Close { timeout: Duration::from_ms(30_000) };
pub const COMMIT_SYNC: Command = Command::CommitSync { offsets: None };

#[track_caller]
pub fn failure(reply: Reply) -> Exception {
    match reply {
        Reply::Failed(exception) | Reply::Threw(exception) => exception,
        other => panic!("expected an exception, got {other:?}"),
    }
}

/// What Kafka's Java clients did, by JSON pointer. Exceptions read `Class: message`.
pub fn recorded(pointer: &str) -> Value {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/client/groups-and-transactions.json.gz");
    let all: Value = serde_json::from_reader(flate2::read::GzDecoder::new(std::fs::File::open(path).unwrap())).unwrap();
    all.pointer(pointer)
        .unwrap_or_else(|| panic!("nothing is recorded at {pointer}"))
        .clone()
}
