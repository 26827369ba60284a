//! The methods of [`Cluster`] that use our own clients.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::time::{Duration, Instant};

use bytes::Bytes;

use super::{Cluster, Error, TIMEOUT, list, poll};
use crate::kafka::client::{AdminConfig, Client, ConfigError, ConsumerConfig, ProducerConfig};
use crate::native::client::NativeClient;
use crate::native::random_seed;
use crate::protocol::node::{
    AdminCommand, Command, ConsumerRecord, NewTopic, ProducerRecord, RecordMetadata, Reply, TopicPartition,
};

const CLIENT_ID: &str = "steplog-testing";

/// Makes a call, and evaluates to `$value` if the reply matches `$reply`. Otherwise it returns an error from the
/// enclosing function. For example, `call!(admin, command, Reply::Offset(offset) => offset)`.
macro_rules! call {
    ($client:expr, $command:expr, $reply:pat => $value:expr) => {
        match $client.client.call($command, TIMEOUT) {
            Some($reply) => $value,
            other => return Err($client.failure(other)),
        }
    };
}
pub(super) use call;

/// A client for one operation.
pub(super) struct Operation {
    pub client: NativeClient,
    /// What the operation does, for its errors: `consume orders-0` gives "cannot consume orders-0: …".
    action: String,
}

impl Operation {
    fn poll(&mut self) -> Result<Vec<ConsumerRecord>, Error> {
        let poll = Command::Poll { timeout: crate::protocol::node::Duration::from_ms(100) };
        Ok(call!(self, poll, Reply::Polled { records, .. } => records))
    }

    /// The error for a missing or unexpected reply.
    pub(crate) fn failure(&self, reply: Option<Reply>) -> Error {
        match reply {
            Some(Reply::Failed(exception) | Reply::Threw(exception)) => self.error(exception),
            Some(reply) => self.error(format!("unexpected reply {reply:?}")),
            None => self.error("timed out"),
        }
    }

    fn error(&self, cause: impl Display) -> Error {
        Error(format!("cannot {}: {cause}", self.action))
    }
}

impl Cluster {
    /// Creates a topic, and waits until its partitions have leaders. Fails if it exists.
    ///
    /// ```
    /// use steplog::testing::{Cluster, NewTopic};
    ///
    /// let cluster = Cluster::builder().start()?;
    /// let configs = vec![("max.message.bytes".into(), "100".into())];
    /// let topic = NewTopic { name: "small".into(), partitions: 1, replication_factor: 1, configs, ..Default::default() };
    /// cluster.create_topic(topic)?;
    ///
    /// let error = cluster.produce("small", 0, [0; 200]).unwrap_err();
    /// assert!(error.to_string().contains("RecordTooLargeException"));
    /// # Ok::<(), steplog::testing::Error>(())
    /// ```
    pub fn create_topic(&self, topic: NewTopic) -> Result<(), Error> {
        let name = topic.name.clone();
        let mut admin = self.connect_admin(format!("create topic {name:?}"))?;
        let topics = vec![topic];
        call!(admin, Command::Admin(AdminCommand::create_topics(topics)), Reply::CreatedTopics(_) => ());
        // One metadata batch creates all partitions, so it is enough to wait for the leader of the first.
        self.leader(&name, 0).map(drop)
    }

    /// Appends a record without a key, with `acks=all`, and returns its offset. Each call starts a producer, so use
    /// [`produce_many`](Cluster::produce_many) for many records.
    pub fn produce(&self, topic: &str, partition: i32, value: impl AsRef<[u8]>) -> Result<i64, Error> {
        Ok(self.produce_many(topic, partition, [value])?[0])
    }

    /// Appends records without keys to one partition, in order, and returns their offsets.
    pub fn produce_many(
        &self,
        topic: &str,
        partition: i32,
        values: impl IntoIterator<Item = impl AsRef<[u8]>>,
    ) -> Result<Vec<i64>, Error> {
        let records = values.into_iter().map(|value| ProducerRecord {
            topic: topic.to_owned(),
            partition: Some(partition),
            value: Some(Bytes::copy_from_slice(value.as_ref())),
            ..ProducerRecord::default()
        });
        Ok(self
            .produce_records(records)?
            .into_iter()
            .map(|metadata| metadata.offset)
            .collect())
    }

    /// Sends records to existing topics with one idempotent producer, and returns the partition and offset of each. Keys
    /// select partitions as in the Java client. After an error, some of the records may have been appended.
    pub fn produce_records(
        &self,
        records: impl IntoIterator<Item = ProducerRecord>,
    ) -> Result<Vec<RecordMetadata>, Error> {
        let records: Vec<_> = records.into_iter().collect();
        let targets: BTreeSet<_> = records
            .iter()
            .map(|record| (record.topic.as_str(), record.partition))
            .collect();
        for (topic, partition) in &targets {
            self.leader(topic, partition.unwrap_or(0))?;
        }

        let names = targets
            .into_iter()
            .map(|(topic, index)| index.map_or(topic.to_owned(), |index| format!("{topic}-{index}")));
        let keys = [("linger.ms", "0"), ("delivery.timeout.ms", "30000")];
        let mut producer = self.connect(format!("produce to {}", list(names)), &keys, |keys| {
            Ok(Client::producer(CLIENT_ID, ProducerConfig::parse(keys)?, Default::default(), random_seed()))
        })?;

        let count = records.len();
        let mut unsent = records.into_iter();
        let mut acknowledged = BTreeMap::new();
        let mut next = unsent.next();
        while acknowledged.len() < count {
            if let Some(record) = next.take() {
                producer.client.submit(Command::Send(record));
            }
            match producer.client.next_reply(TIMEOUT) {
                // A send blocks while the buffer is full, so the next one is submitted only after this one has
                // returned.
                Some((_, Reply::Returned)) => next = unsent.next(),
                Some((call, Reply::Acked(metadata))) => _ = acknowledged.insert(call, metadata),
                other => return Err(producer.failure(other.map(|(_, reply)| reply))),
            }
        }
        Ok(acknowledged.into_values().collect())
    }

    /// Reads a partition from its beginning to its current end, with `isolation.level=read_committed`.
    pub fn consume(&self, topic: &str, partition: i32) -> Result<Vec<ConsumerRecord>, Error> {
        self.leader(topic, partition)?;
        let mut consumer = self.connect_consumer(format!("consume {topic}-{partition}"))?;

        let partition = TopicPartition { topic: topic.to_owned(), partition };
        let partitions = vec![partition.clone()];
        call!(consumer, Command::Assign { partitions: partitions.clone() }, Reply::Done => ());
        let ends = call!(consumer, Command::EndOffsets { partitions }, Reply::Offsets(ends) => ends);
        let end = ends.first().map_or(0, |(_, offset)| *offset);

        let deadline = Instant::now() + TIMEOUT;
        let mut all = Vec::new();
        while call!(consumer, Command::Position { partition: partition.clone() }, Reply::Offset(at) => at) < end {
            if Instant::now() > deadline {
                return Err(consumer.error(format!("timed out before offset {end}")));
            }
            all.extend(consumer.poll()?);
        }
        Ok(all)
    }

    /// Waits until a topic exists and has `count` committed records, and returns that many from the beginnings of its
    /// partitions, sorted by partition and offset. After `timeout` it fails and says how many there were.
    ///
    /// ```
    /// use std::time::Duration;
    ///
    /// let cluster = steplog::testing::Cluster::builder().topic("orders", 2).start()?;
    /// cluster.produce_many("orders", 1, ["a", "b", "c"])?;
    /// let records = cluster.consume_count("orders", 3, Duration::from_secs(60))?;
    /// assert_eq!(records[2].value, Some("c".into()));
    /// # Ok::<(), steplog::testing::Error>(())
    /// ```
    pub fn consume_count(&self, topic: &str, count: usize, timeout: Duration) -> Result<Vec<ConsumerRecord>, Error> {
        let started = Instant::now();
        let mut consumer = self.connect_consumer(format!("consume {topic}"))?;
        let partitions = poll(timeout, || self.partitions(topic))
            .ok_or_else(|| consumer.error(format!("the topic does not exist after {timeout:?}")))?;
        call!(consumer, Command::Assign { partitions }, Reply::Done => ());

        let mut all = Vec::new();
        while all.len() < count {
            if started.elapsed() > timeout {
                return Err(
                    consumer.error(format!("timed out after {timeout:?} with {} of {count} records", all.len()))
                );
            }
            all.extend(consumer.poll()?);
        }

        all.truncate(count);
        all.sort_by_key(|record| (record.partition.partition, record.offset));
        Ok(all)
    }

    fn partitions(&self, topic: &str) -> Option<Vec<TopicPartition>> {
        let topic = topic.to_owned();
        self.serving_brokers().next()?.metadata(move |image| {
            let indexes = image.topic(&topic)?.partitions.keys();
            let partitions = indexes.map(|index| TopicPartition { topic: topic.clone(), partition: *index });
            Some(partitions.collect())
        })?
    }

    pub(super) fn connect_admin(&self, action: String) -> Result<Operation, Error> {
        self.connect(action, &[], |keys| Ok(Client::admin(CLIENT_ID, AdminConfig::parse(keys)?, random_seed())))
    }

    fn connect_consumer(&self, action: String) -> Result<Operation, Error> {
        let keys = [("auto.offset.reset", "earliest"), ("isolation.level", "read_committed")];
        self.connect(action, &keys, |keys| {
            Ok(Client::consumer(CLIENT_ID, ConsumerConfig::parse(keys)?, Default::default(), random_seed()))
        })
    }

    fn connect(
        &self,
        action: String,
        keys: &[(&str, &str)],
        build: impl FnOnce(&BTreeMap<String, String>) -> Result<Client, ConfigError>,
    ) -> Result<Operation, Error> {
        let failed = |cause: &dyn Display| Error(format!("cannot {action}: {cause}"));
        let bootstrap = self.addresses(self.serving_brokers());
        if bootstrap.is_empty() {
            return Err(failed(&"no broker is running"));
        }

        // The timeouts limit the wait for a paused broker.
        let common = [
            ("bootstrap.servers", bootstrap.as_str()),
            ("request.timeout.ms", "5000"),
            ("socket.connection.setup.timeout.ms", "2000"),
        ];
        let keys = common
            .iter()
            .chain(keys)
            .map(|(key, value)| ((*key).to_owned(), (*value).to_owned()))
            .collect();

        let client = build(&keys).map_err(|error| failed(&error))?;
        let client = NativeClient::with_routes(client, self.ports.direct_routes()).map_err(|error| failed(&error))?;
        Ok(Operation { client, action })
    }
}
