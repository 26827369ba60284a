//! The running consumers of a chapter's code block. The page uses them to decide when a block needs sample records.

use serde::{Deserialize, Serialize};

use super::{Session, SessionError};
use crate::basics::message::Message;
use crate::lab::simulation::Lab;
use crate::presentation::history::accumulated::Sender;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::observer::idle::Subscription;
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
    subscription: Subscription,
    deserializers: Deserializers,
    /// Why it has nothing to read, if it would receive a new record. Native brokers' logs are unknown, so with those it
    /// is always `None`.
    #[serde(skip_serializing_if = "Option::is_none")]
    why_waiting: Option<Message>,
    /// How many records its topics have had.
    earlier_records: i64,
}

impl Session {
    /// The consumers that are running at the position. A console tool is left out unless it prints its records as text.
    pub(crate) fn consumers_of(&self, owner: &ConsumerOwner) -> Result<Vec<BlockConsumer>, SessionError> {
        let run = self.run()?;
        let observer = Observer::new(run.snapshot());
        let consumers = match owner {
            ConsumerOwner::Terminal(terminal) => Vec::from_iter(tool_consumer(run.lab(), *terminal)),
            ConsumerOwner::Program(name) => program_consumers(run.lab(), name),
        };

        let describe = |(sender, deserializers)| block_consumer(&observer, sender, deserializers);
        Ok(consumers.into_iter().filter_map(describe).collect())
    }
}

fn tool_consumer(lab: &Lab, terminal: usize) -> Option<(Sender, Deserializers)> {
    let process = lab.console().process(terminal)?;
    let consumer = lab.world().machine(process)?.as_tool()?.running_consumer()?;
    if !consumer.reads_text {
        return None;
    }

    let deserializers = Deserializers { key: STRING_DESERIALIZER.to_owned(), value: STRING_DESERIALIZER.to_owned() };
    Some((Sender::ToolConsumer(process), deserializers))
}

fn program_consumers(lab: &Lab, name: &str) -> Vec<(Sender, Deserializers)> {
    let index = lab.experiment().clients.iter().position(|client| client.name == name);
    let Some(java) = index.and_then(|index| lab.programs().inspect(index)) else { return Vec::new() };

    let consumers = java.activity.consumers.iter().cloned();
    consumers
        .map(|(client, deserializers)| (Sender::Client(client), deserializers))
        .collect()
}

fn block_consumer(observer: &Observer<'_>, sender: Sender, deserializers: Deserializers) -> Option<BlockConsumer> {
    let client = observer.running(sender)?;
    let state = client.any_consumer_state()?;

    let waiting = observer.why_without_records(sender);
    let (why_waiting, subscription) = match waiting.and_then(|idle| Some((idle.why, idle.reads?))) {
        Some((why, subscription)) => (Some(why), subscription),
        None => (None, Subscription::of(&state)),
    };

    let partitions = observer.logs().partitions.iter();
    let earlier_records = partitions
        .filter(|(partition, _)| state.topics.contains(&partition.topic))
        .map(|(_, log)| log.reference().high_watermark)
        .sum();
    Some(BlockConsumer { subscription, deserializers, why_waiting, earlier_records })
}
