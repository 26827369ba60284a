//! The running consumers of a *block*, which is a runnable command or Java listing in a chapter. If such a consumer has
//! nothing to read, the page sends it sample records.

use serde::{Deserialize, Serialize};

use crate::basics::message::Message;
use crate::lab::simulation::Lab;
use crate::presentation::history::accumulated::ClientRef;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::observer::idle::{IdleReason, Subscription};
use crate::presentation::history::run::Run;
use crate::simulator::runner::Deserializers;

const STRING_DESERIALIZER: &str = "org.apache.kafka.common.serialization.StringDeserializer";

/// What runs a block: a terminal, by its number, or a Java program, by its name.
#[derive(Debug, Clone, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub enum ConsumerOwner {
    Terminal(usize),
    Program(String),
}

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct BlockConsumer {
    /// The topics and partitions that the consumer reads.
    subscription: Subscription,
    deserializers: Deserializers,
    /// Why the consumer has nothing to read. It is `None` if records are available, or if a new record would not reach
    /// the consumer either. It is also `None` with brokers that are native processes, whose logs are unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    why_waiting: Option<Message>,
    /// How many records the consumer's topics have had so far: the sum of their partitions' high watermarks.
    earlier_records: i64,
}

/// The consumers that are running in this terminal or program. A console tool counts only if it prints text.
pub(super) fn running_consumers(run: &Run, owner: &ConsumerOwner) -> Vec<BlockConsumer> {
    let observer = Observer::new(run.snapshot());
    let consumers = match owner {
        ConsumerOwner::Terminal(terminal) => Vec::from_iter(tool_consumer(run.lab(), *terminal)),
        ConsumerOwner::Program(name) => program_consumers(run.lab(), name),
    };

    let describe = |(client_ref, deserializers)| block_consumer(&observer, client_ref, deserializers);
    consumers.into_iter().filter_map(describe).collect()
}

fn tool_consumer(lab: &Lab, terminal: usize) -> Option<(ClientRef, Deserializers)> {
    let process = lab.console().process(terminal)?;
    let consumer = lab.world().machine(process)?.as_tool()?.running_consumer()?;
    if !consumer.reads_text {
        return None;
    }

    let deserializers = Deserializers { key: STRING_DESERIALIZER.to_owned(), value: STRING_DESERIALIZER.to_owned() };
    Some((ClientRef::ToolConsumer(process), deserializers))
}

fn program_consumers(lab: &Lab, name: &str) -> Vec<(ClientRef, Deserializers)> {
    let index = lab.experiment().clients.iter().position(|client| client.name == name);
    let Some(java) = index.and_then(|index| lab.programs().inspect_java(index)) else { return Vec::new() };

    let consumers = java.activity.consumers.iter().cloned();
    consumers
        .map(|(client, deserializers)| (ClientRef::Declared(client), deserializers))
        .collect()
}

fn block_consumer(
    observer: &Observer<'_>,
    client_ref: ClientRef,
    deserializers: Deserializers,
) -> Option<BlockConsumer> {
    let client = observer.running_client(client_ref)?;
    let state = client.any_consumer_state()?;

    let (why_waiting, subscription) = match observer.why_without_records(client_ref) {
        Some(IdleReason { why, subscription: Some(subscription) }) => (Some(why), subscription),
        _ => (None, Subscription::of(&state)),
    };

    let partitions = observer.logs().partitions.iter();
    let earlier_records = partitions
        .filter(|(partition, _)| state.topics.contains(&partition.topic))
        .map(|(_, log)| log.reference_replica().high_watermark)
        .sum();
    Some(BlockConsumer { subscription, deserializers, why_waiting, earlier_records })
}
