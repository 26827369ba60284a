//! Kafka's clients as state machines: the producer, the consumer, the share consumer, the admin client, and a raw
//! client for requests that a normal client would not send. The same code runs in the browser and natively.
//!
//! The inputs are [`Command`]s from the application, bytes from brokers, and time. The outputs are Kafka request frames
//! and [`Reply`]s with Kafka's exception names and messages. The modules follow Kafka's classes: `network` and
//! `connections` are NetworkClient, `metadata` is Metadata, `producer/` is KafkaProducer with its accumulator and
//! sender, and `consumer/` is KafkaConsumer with its fetcher and group membership.

pub(crate) mod admin;
mod backoff;
pub(crate) mod config;
mod connections;
mod consumer;
mod coordinator;
mod drive;
pub(crate) mod exceptions;
mod group_offsets;
pub(crate) mod java_hash;
mod logger;
mod metadata;
mod network;
mod outbox;
mod plugins;
mod producer;
mod raw;
pub(crate) mod topics;

use self::admin::AdminClient;
use self::consumer::{Consumer, ShareConsumer};
use self::outbox::Outbox;
use self::producer::Producer;
use self::raw::Raw;
use crate::basics::ordered::BTreeMap;
#[cfg(doc)]
use crate::protocol::node::Reply;
use crate::protocol::node::{At, CallId, Command, Effect, Input, Instant, Node, Rng};

pub(crate) use self::consumer::{ConsumerState, StartCause, decode_assignment};
pub(crate) use self::metadata::Timer;
pub use self::plugins::{
    Console, ConsumerInterceptor, ConsumerPlugins, Partitioner, Partitions, ProducerInterceptor, ProducerPlugins,
};
pub(crate) use self::producer::{BatchStage, ProducerState, Stall, UnacknowledgedBatch, key_hash};
pub use self::producer::{murmur2, partition_for_key};
pub use config::{AdminConfig, ConfigError, ConsumerConfig, ProducerConfig, ShareConsumerConfig};

/// The reason in the Java consumer's LeaveGroup request after `max.poll.interval.ms`.
pub(crate) const POLL_TIMEOUT_REASON: &str = "consumer poll timeout has expired.";

/// A Kafka client: a producer, a consumer, a share consumer, an admin client or a raw client.
#[derive(Debug, Clone)]
pub struct Client {
    kind: Kind,
    log_watcher: Option<CallId>,
}

#[derive(Debug, Clone)]
enum Kind {
    Producer(Box<Producer>),
    Consumer(Box<Consumer>),
    ShareConsumer(Box<ShareConsumer>),
    Admin(Box<AdminClient>),
    Raw(Box<Raw>),
}

impl Client {
    fn new(kind: Kind) -> Client {
        Client { kind, log_watcher: None }
    }

    /// A producer. `name` is the client id unless `client.id` is set. `seed` determines backoff jitter and the choice
    /// of partitions.
    pub fn producer(name: &str, config: ProducerConfig, plugins: ProducerPlugins, seed: u64) -> Client {
        let client_id = client_id(name, &config.connection.client_id);
        Client::new(Kind::Producer(Box::new(Producer::new(client_id, config, plugins, &Rng::new(seed)))))
    }

    /// A consumer that can subscribe and commit if the settings have a `group.id`. With `group.protocol=consumer` the
    /// member id is derived from `name` and `seed`, so give each instance its own seed.
    pub fn consumer(name: &str, config: ConsumerConfig, plugins: ConsumerPlugins, seed: u64) -> Client {
        let client_id = client_id(name, &config.connection.client_id);
        Client::new(Kind::Consumer(Box::new(Consumer::new(name, client_id, config, plugins, &Rng::new(seed)))))
    }

    /// A member of a share group. The member id is derived from `name` and `seed`, so give each instance its own seed.
    pub fn share_consumer(name: &str, config: ShareConsumerConfig, seed: u64) -> Client {
        let client_id = client_id(name, &config.consumer.connection.client_id);
        Client::new(Kind::ShareConsumer(Box::new(ShareConsumer::new(name, client_id, config, &Rng::new(seed)))))
    }

    /// An admin client.
    pub fn admin(name: &str, config: AdminConfig, seed: u64) -> Client {
        let client_id = client_id(name, &config.connection.client_id);
        Client::new(Kind::Admin(Box::new(AdminClient::new(client_id, &config, &Rng::new(seed)))))
    }

    /// A client that sends Produce requests exactly as specified. It accepts the admin client's configs.
    pub fn raw(name: &str, config: AdminConfig) -> Client {
        let client_id = client_id(name, &config.connection.client_id);
        Client::new(Kind::Raw(Box::new(Raw::new(client_id, config))))
    }

    /// The state of a consumer, or `None` for any other kind of client.
    pub(crate) fn consumer_state(&self) -> Option<ConsumerState> {
        if let Kind::Consumer(consumer) = &self.kind { Some(consumer.state()) } else { None }
    }

    /// The state of a producer, or `None` for any other kind of client.
    pub(crate) fn producer_state(&self, topic: &str, now: Instant) -> Option<ProducerState<'_>> {
        let Kind::Producer(producer) = &self.kind else { return None };
        Some(producer.state(topic, (now.0 / 1000).cast_signed()))
    }

    pub(crate) fn producer_id_and_epoch(&self) -> Option<(i64, i16)> {
        if let Kind::Producer(producer) = &self.kind { producer.id_and_epoch() } else { None }
    }

    /// The state of a consumer or a share consumer. The latter has no positions.
    pub(crate) fn any_consumer_state(&self) -> Option<ConsumerState> {
        if let Kind::ShareConsumer(consumer) = &self.kind { Some(consumer.state()) } else { self.consumer_state() }
    }

    pub(crate) fn producer_config(&self) -> Option<&ProducerConfig> {
        if let Kind::Producer(producer) = &self.kind { Some(producer.config()) } else { None }
    }

    /// Why the sends of a producer make no progress. It is `None` if they do, and for any other kind of client.
    pub(crate) fn stall(&self, now: Instant) -> Option<Stall<'_>> {
        if let Kind::Producer(producer) = &self.kind { producer.stall((now.0 / 1000).cast_signed()) } else { None }
    }

    /// Applies new configs ([`Command::Configure`]). Pending work, connections and metadata are kept.
    pub fn configure(&mut self, keys: &BTreeMap<String, String>) -> Result<(), ConfigError> {
        match &mut self.kind {
            Kind::Producer(producer) => producer.configure(ProducerConfig::parse(keys)?),
            Kind::Consumer(consumer) => consumer.configure(ConsumerConfig::parse(keys)?),
            Kind::ShareConsumer(consumer) => consumer.configure(ShareConsumerConfig::parse(keys)?),
            Kind::Admin(_) | Kind::Raw(_) => {}
        }
        Ok(())
    }
}

fn client_id(name: &str, configured: &str) -> String {
    if configured.is_empty() { name } else { configured }.to_owned()
}

impl Node for Client {
    fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>) {
        let input = match input {
            Input::Command(_, Command::Configure { keys, .. }) => {
                // The sender of the command has already validated the configs.
                let _ = self.configure(&keys);
                // A tick lets the client act on the new configs at once.
                Input::Tick
            }
            Input::Command(call, Command::WatchLog) => {
                self.log_watcher = Some(call);
                return;
            }
            input => input,
        };

        let mut outbox = Outbox::new(at, out);
        outbox.log_watcher = self.log_watcher;
        outbox.is_in_application_thread =
            matches!(&self.kind, Kind::Consumer(consumer) if consumer.handles_in_call(&input));

        match &mut self.kind {
            Kind::Producer(producer) => drive::drive(&mut **producer, input, &mut outbox),
            Kind::Consumer(consumer) => drive::drive(&mut **consumer, input, &mut outbox),
            Kind::ShareConsumer(consumer) => drive::drive(&mut **consumer, input, &mut outbox),
            Kind::Admin(admin) => drive::drive(&mut **admin, input, &mut outbox),
            Kind::Raw(raw) => raw.handle(input, &mut outbox),
        }
    }

    fn next_timeout(&self) -> Option<Instant> {
        let ms = match &self.kind {
            Kind::Producer(producer) => producer.next_timeout_ms(),
            Kind::Consumer(consumer) => consumer.next_timeout_ms(),
            Kind::ShareConsumer(consumer) => consumer.next_timeout_ms(),
            Kind::Admin(admin) => return admin.next_timeout(),
            Kind::Raw(raw) => raw.next_timeout_ms(),
        };
        ms.map(instant)
    }
}

/// Clients use whole milliseconds. A negative deadline is due immediately.
fn instant(ms: i64) -> Instant {
    Instant(u64::try_from(ms).unwrap_or(0).saturating_mul(1000))
}
