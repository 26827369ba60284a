//! The methods of [`Cluster`] that use our own clients.

use std::collections::BTreeMap;
use std::fmt::Display;

use bytes::Bytes;

use super::{Cluster, Error, TIMEOUT};
use crate::client::{AdminConfig, Client, ConfigError, ConsumerSettings, ProducerConfig};
use crate::native::client::NativeClient;
use crate::native::random_seed;
use crate::node::{AdminCommand, Command, ConsumerRecord, Duration, NewTopic, ProducerRecord, Reply, TopicPartition};

const CLIENT_ID: &str = "steplog-testing";

/// Makes a call and unwraps the expected variant of its reply.
macro_rules! call {
    ($client:expr, $command:expr, $reply:pat => $value:expr) => {
        match $client.client.call($command, TIMEOUT) {
            Some($reply) => $value,
            Some(Reply::Failed(exception) | Reply::Threw(exception)) => return Err($client.error(exception)),
            Some(reply) => return Err($client.error(format!("unexpected reply {reply:?}"))),
            None => return Err($client.error("timed out")),
        }
    };
}

/// A client for one operation.
struct Operation {
    client: NativeClient,
    action: String,
}

impl Operation {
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
        let mut admin = self.connect(format!("create topic {name:?}"), &[], |keys| {
            Ok(Client::admin(CLIENT_ID, AdminConfig::parse(keys)?, random_seed()))
        })?;
        let topics = vec![topic];
        call!(admin, Command::Admin(AdminCommand::CreateTopics { topics }), Reply::Done => ());
        // One metadata batch creates all partitions.
        self.leader(&name, 0).map(drop)
    }

    /// Appends a record without a key, with `acks=all`, and returns its offset. Each call starts a producer, so use a
    /// client of your own for many records.
    pub fn produce(&self, topic: &str, partition: i32, value: impl AsRef<[u8]>) -> Result<i64, Error> {
        self.leader(topic, partition)?;
        let keys = [("linger.ms", "0"), ("delivery.timeout.ms", "30000")];
        let mut producer = self.connect(format!("produce to {topic}-{partition}"), &keys, |keys| {
            Ok(Client::producer(CLIENT_ID, ProducerConfig::parse(keys)?, random_seed()))
        })?;
        let record = ProducerRecord {
            topic: topic.to_owned(),
            partition: Some(partition),
            value: Some(Bytes::copy_from_slice(value.as_ref())),
            ..ProducerRecord::default()
        };
        Ok(call!(producer, Command::Send(record), Reply::Acked(metadata) => metadata.offset))
    }

    /// Reads a partition from its beginning to its current end, with `isolation.level=read_committed`.
    pub fn consume(&self, topic: &str, partition: i32) -> Result<Vec<ConsumerRecord>, Error> {
        self.leader(topic, partition)?;
        let keys = [("auto.offset.reset", "earliest"), ("isolation.level", "read_committed")];
        let mut consumer = self.connect(format!("consume {topic}-{partition}"), &keys, |keys| {
            Ok(Client::consumer_from(CLIENT_ID, ConsumerSettings::parse(keys)?, Default::default(), random_seed()))
        })?;
        let partition = TopicPartition { topic: topic.to_owned(), partition };
        let partitions = vec![partition.clone()];
        call!(consumer, Command::Assign { partitions: partitions.clone() }, Reply::Done => ());
        let ends = call!(consumer, Command::EndOffsets { partitions }, Reply::Offsets(ends) => ends);
        let end = ends.first().map_or(0, |(_, offset)| *offset);
        let deadline = std::time::Instant::now() + TIMEOUT;
        let mut all = Vec::new();
        while call!(consumer, Command::Position { partition: partition.clone() }, Reply::Offset(at) => at) < end {
            if std::time::Instant::now() > deadline {
                return Err(consumer.error(format!("timed out before offset {end}")));
            }
            let poll = Command::Poll { timeout: Duration::from_ms(100) };
            all.extend(call!(consumer, poll, Reply::Polled { records, .. } => records));
        }
        Ok(all)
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
        let keys = common.iter().chain(keys).map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect();
        let client = build(&keys).map_err(|error| failed(&error))?;
        let client = NativeClient::start(client).map_err(|error| failed(&error))?;
        Ok(Operation { client, action })
    }
}
