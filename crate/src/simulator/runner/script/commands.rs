//! Turns the arguments of statements into commands for a client.

use bytes::Bytes;

use super::Source;
use super::callbacks::InFlight;
use super::scope::Scope;
use crate::protocol::node::{CallId, Command, ProducerRecord, RawField, RawProduce, SeekTo, TopicPartition};
use crate::simulator::runner::context::Context;
use crate::simulator::runner::limits::ITEM_BYTES;
use crate::simulator::script::identity::identifying_value;
use crate::simulator::script::program::plugins::prefix_of;
use crate::simulator::script::program::{Datum, Number, RawSend, SendRecord, StartAt};
use crate::simulator::script::suffix::Suffix;

/// Executes a `send` statement: records it in the measures, and gives it to the producer.
pub(super) fn send(send: &SendRecord, source: &Source, scope: &Scope, cx: &mut Context<'_>) -> InFlight {
    let record = record_to_send(send, scope, cx.suffix);

    // Every replica stores the record, so the memory limit counts it once for each.
    let topic = cx.experiment.topics.iter().find(|topic| topic.name == send.topic);
    let replicas = topic.map_or(1, |topic| usize::from(topic.replication_factor.unsigned_abs()));
    cx.recorder.add_bytes(
        payload_bytes(&record)
            .saturating_mul(replicas)
            .saturating_add(ITEM_BYTES),
    );

    // The sends in `repeat forever` would make the measures grow without limit.
    let mut send_id = None;
    if scope.cursor.endless_head().is_none() {
        // A consumer will read the value with the interceptors' prefixes.
        let value = identifying_value(&prefix_of(&source.interceptors), record.key.as_deref(), record.value.as_deref());
        let producer = cx.producer_name();
        send_id = Some(cx.recorder.add_send(cx.now, producer, &send.topic, value));
    }

    InFlight { call: cx.order(Command::Send(record)), at: scope.cursor.location(), send_id }
}

fn record_to_send(send: &SendRecord, scope: &Scope, suffix: &Suffix) -> ProducerRecord {
    let bytes = |datum: &Option<Datum>| {
        let datum = datum.as_ref()?;
        Some(Bytes::from(datum.padded(scope.fill(&datum.text))))
    };
    // A timestamp that counts grows by 1 ms in each iteration of the enclosing loop.
    let added_ms = if send.timestamp_counts { scope.cursor.location().iteration } else { 0 };

    ProducerRecord {
        topic: suffix.topic(&send.topic),
        partition: send.partition,
        timestamp: send
            .timestamp
            .map(|timestamp| timestamp.saturating_add_unsigned(added_ms)),
        key: bytes(&send.key),
        value: bytes(&send.value),
        headers: send
            .headers
            .iter()
            .map(|(name, value)| (name.clone(), bytes(value)))
            .collect(),
    }
}

/// The size of a record's key, value and header values.
fn payload_bytes(record: &ProducerRecord) -> usize {
    let size = |bytes: &Option<Bytes>| bytes.as_ref().map_or(0, Bytes::len);
    let header_bytes: usize = record.headers.iter().map(|(_, value)| size(value)).sum();
    size(&record.key) + size(&record.value) + header_bytes
}

/// Executes a `produce_raw` statement, which sends a Produce request with the header fields that the script gives.
pub(super) fn produce_raw(raw: &RawSend, scope: &Scope, cx: &mut Context<'_>) -> CallId {
    // `instead` lets the request name another topic, which need not exist.
    let topic = cx.suffix.topic(raw.instead.as_ref().unwrap_or(&raw.topic));
    let partition = TopicPartition { topic, partition: raw.partition };

    let iteration = i64::try_from(scope.cursor.location().iteration).unwrap_or(0);
    let evaluate = |number: &Number| match number {
        Number::Is(value) => *value,
        // This is `{i}` in the script.
        Number::Turn => iteration,
    };
    let fields = raw
        .fields
        .iter()
        .map(|(field, number)| (*field, evaluate(number)))
        .collect();
    let size = raw
        .fields
        .iter()
        .find(|(field, _)| *field == RawField::Size)
        .map_or(0, |(_, size)| evaluate(size));

    cx.recorder.add_bytes(ITEM_BYTES + usize::try_from(size).unwrap_or(0));
    cx.order(Command::ProduceRaw(RawProduce { partition, fields }))
}

pub(super) fn seek_to(start: StartAt) -> SeekTo {
    match start {
        StartAt::Beginning => SeekTo::Beginning,
        StartAt::End => SeekTo::End,
        StartAt::Offset(offset) => SeekTo::Offset(offset),
    }
}
