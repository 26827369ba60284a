//! A producer's gauges. Each compares sizes or times with the settings that limit them, such as a batch's bytes with
//! `batch.size`. A producer that has sent nothing has none.

use super::{Gauge, GaugeKind, Level};
use crate::kafka::client::ProducerState;
use crate::presentation::history::accumulated::{ClientRef, TrackedSend};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::state::servers;
use crate::protocol::config::topic_key;
use crate::protocol::node::TopicPartition;
use crate::protocol::record::Compression;

/// A producer's last send, and the producer's current state for that send's topic.
struct LastSend<'a> {
    send: &'a TrackedSend,
    producer: ProducerState<'a>,
}

fn last_send<'a>(observer: &Observer<'a>, sender: ClientRef) -> Option<LastSend<'a>> {
    let lab = observer.snapshot.lab;
    let mut sends = observer.history.sends.retained().iter();
    let send = sends.rfind(|send| send.sender == Some(sender))?;

    let client = match sender {
        // Unlike the observer, the lab also finds a producer that has closed. A lesson still shows its last batch.
        ClientRef::Declared(index) => lab.running_client(index)?,
        _ => observer.running_client(sender)?,
    };
    Some(LastSend { send, producer: client.producer_state(&send.topic, lab.world().now())? })
}

/// The bytes that the sticky partitioner has sent to its current partition, against `batch.size`.
pub(crate) fn sticky_partition_gauge(observer: &Observer<'_>, sender: ClientRef) -> Option<Gauge> {
    let LastSend { send, producer } = last_send(observer, sender)?;
    let (partition, bytes) = producer.sticky?;
    Some(Gauge {
        kind: GaugeKind::StickyPartition,
        partition: Some(TopicPartition { topic: send.topic.clone(), partition }),
        bytes: vec![Level::new("batch.size", bytes.cast_signed(), producer.config.batch_size)],
        ms: None,
    })
}

/// The size and age of the oldest unsent batch, or else of the last sent one, against `batch.size` and `linger.ms`.
pub(crate) fn batch_gauge(observer: &Observer<'_>, sender: ClientRef) -> Option<Gauge> {
    let LastSend { producer, .. } = last_send(observer, sender)?;
    let batch = producer.batch?;
    Some(Gauge {
        kind: if batch.is_sent { GaugeKind::SentBatch } else { GaugeKind::OpenBatch },
        partition: None,
        bytes: vec![Level::new("batch.size", batch.bytes.cast_signed(), producer.config.batch_size)],
        ms: Some(Level::new("linger.ms", batch.age_ms, producer.config.linger_ms)),
    })
}

/// The size of the last record, against `max.request.size` and the topic's `max.message.bytes`.
pub(super) fn record_size_gauge(observer: &Observer<'_>, sender: ClientRef) -> Option<Gauge> {
    let LastSend { send, producer } = last_send(observer, sender)?;
    let mut levels = vec![Level::new("max.request.size", send.bytes as i64, producer.config.max_request_size)];
    // The topic's limit applies to the compressed size, so it is comparable only without compression.
    if producer.config.compression == Compression::NONE {
        levels.extend(topic_size_level(observer, send));
    }
    Some(Gauge { kind: GaugeKind::RecordSize, partition: None, bytes: levels, ms: None })
}

/// The level of a record's size against its topic's limit, once the record has reached a batch.
fn topic_size_level(observer: &Observer<'_>, send: &TrackedSend) -> Option<Level> {
    let topic = &send.partition.as_ref()?.topic;
    let mut servers = servers(observer.snapshot.lab);
    let configs = servers.find_map(|(_, server)| Some(server.metadata()?.topic_configs(topic, server.config())))?;
    Some(Level::new("max.message.bytes", send.bytes as i64, configs.get(topic_key!("max.message.bytes" as i32))))
}
