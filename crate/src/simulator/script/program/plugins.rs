//! The client plugins that a program can define: a partitioner and interceptors.

use serde::{Deserialize, Serialize};

use super::Template;
use crate::kafka::client::{
    Console, ConsumerInterceptor, Partitioner, Partitions, ProducerInterceptor, partition_for_key,
};
use crate::protocol::node::{ConsumerRecord, Exception, ProducerRecord, RecordMetadata};

/// Rules of a partitioner, in order.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct PartitionerRules {
    pub rules: Vec<(Key, PartitionTarget)>,
    /// Index into the program's lines. The rules are on the lines that follow.
    pub line: u32,
}

/// Which keys a rule is for.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Key {
    Is(String),
    BeginsWith(String),
    Null,
    Any,
}

/// The partition that a rule selects.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum PartitionTarget {
    Partition(i32),
    /// One of these partitions, by the hash of the key.
    Hash(Vec<i32>),
}

impl Key {
    fn fits(&self, key: Option<&[u8]>) -> bool {
        match (self, key) {
            (Key::Is(text), Some(key)) => text.as_bytes() == key,
            (Key::BeginsWith(start), Some(key)) => key.starts_with(start.as_bytes()),
            (Key::Null, key) => key.is_none(),
            (Key::Any, _) => true,
            _ => false,
        }
    }
}

impl PartitionerRules {
    pub(crate) fn rule_for(&self, key: Option<&[u8]>) -> Option<&(Key, PartitionTarget)> {
        self.rules.iter().find(|(rule, _)| rule.fits(key))
    }
}

impl Partitioner for PartitionerRules {
    fn partition(&mut self, record: &ProducerRecord, _: Partitions<'_>) -> i32 {
        let key = record.key.as_deref();
        match self.rule_for(key) {
            Some((_, PartitionTarget::Partition(partition))) => *partition,
            Some((_, PartitionTarget::Hash(partitions))) => {
                let count = i32::try_from(partitions.len()).unwrap_or(i32::MAX);
                let index = usize::try_from(partition_for_key(key.unwrap_or_default(), count)).ok();
                index.and_then(|index| partitions.get(index)).copied().unwrap_or(0)
            }
            // Unreachable for a parsed program: its last rule matches every key.
            None => 0,
        }
    }

    fn boxed(&self) -> Box<dyn Partitioner> {
        Box::new(self.clone())
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Interceptor {
    pub name: String,
    pub line: u32,
    pub hooks: Vec<Hook>,
    pub calls: Calls,
}

/// How often each of an interceptor's methods was called.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Calls {
    pub sends: u64,
    pub acks: u64,
    pub errors: u64,
}

/// An `on` line of an interceptor.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hook {
    pub when: When,
    pub does: Does,
    pub line: u32,
}

/// The event at which a hook runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum When {
    Configure,
    Send,
    Ack,
    Error,
    Consume,
    Close,
}

/// What a hook does.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Does {
    /// Prints a line.
    Print(Template),
    /// Puts this text before the record's value.
    Prefix(String),
    /// Adds a header with this name and value to the record.
    Header(String, String),
    /// Throws a `RuntimeException` with this message.
    Throw(String),
}

impl Interceptor {
    fn hooks(&self, when: When) -> impl Iterator<Item = &Does> {
        self.hooks
            .iter()
            .filter(move |hook| hook.when == when)
            .map(|hook| &hook.does)
    }

    /// Runs an event's `print` hooks, up to the first `throw`.
    fn run(&self, when: When, words: &[(&str, String)], console: &mut Console) -> Result<(), Exception> {
        for does in self.hooks(when) {
            match does {
                // A hook is in no loop, so its iteration is always 0.
                Does::Print(text) => console.print(text.fill(0, words)),
                Does::Throw(message) => return Err(Exception::new("RuntimeException", message.clone())),
                Does::Prefix(_) | Does::Header(..) => {}
            }
        }
        Ok(())
    }

    fn run_lifecycle_hooks(&self, when: When, console: &mut Console) {
        let Calls { sends, acks, errors } = self.calls;
        let words = [("sends", sends.to_string()), ("acks", acks.to_string()), ("errors", errors.to_string())];
        // The parser allows no `throw` in these hooks.
        let _ = self.run(when, &words, console);
    }

    /// The prefix that this interceptor adds to a value; empty if it throws.
    fn prefix(&self) -> String {
        let mut combined = String::new();
        for does in self.hooks(When::Send) {
            match does {
                Does::Throw(_) => return String::new(),
                Does::Prefix(prefix) => combined.insert_str(0, prefix),
                Does::Print(_) | Does::Header(..) => {}
            }
        }
        combined
    }
}

/// The combined prefix that the interceptors add to every value. Each puts its prefix before those of the earlier ones.
pub(crate) fn prefix_of(interceptors: &[Interceptor]) -> String {
    interceptors.iter().rev().map(Interceptor::prefix).collect()
}

fn text(bytes: Option<&bytes::Bytes>) -> String {
    bytes.map_or_else(|| "null".to_string(), |bytes| String::from_utf8_lossy(bytes).into_owned())
}

impl ProducerInterceptor for Interceptor {
    fn configure(&mut self, console: &mut Console) {
        self.run_lifecycle_hooks(When::Configure, console);
    }

    fn on_send(&mut self, mut record: ProducerRecord, console: &mut Console) -> Result<ProducerRecord, Exception> {
        self.calls.sends += 1;
        for does in self.hooks(When::Send) {
            match does {
                Does::Print(template) => {
                    let key = text(record.key.as_ref());
                    let value = text(record.value.as_ref());
                    console.print(template.fill(0, &[("key", key), ("value", value), ("topic", record.topic.clone())]));
                }
                Does::Throw(message) => return Err(Exception::new("RuntimeException", message.clone())),
                Does::Prefix(prefix) => {
                    record.value = record.value.map(|value| [prefix.as_bytes(), &value].concat().into());
                }
                Does::Header(name, value) => record.headers.push((name.clone(), Some(value.clone().into()))),
            }
        }
        Ok(record)
    }

    fn on_acknowledgement(
        &mut self,
        metadata: &RecordMetadata,
        exception: Option<&Exception>,
        console: &mut Console,
    ) -> Result<(), Exception> {
        let topic = &metadata.partition.topic;
        let partition = metadata.partition.partition;
        let mut words = vec![
            ("metadata", format!("{topic}-{partition}@{}", metadata.offset)),
            ("topic", topic.clone()),
            ("partition", partition.to_string()),
            ("offset", metadata.offset.to_string()),
        ];

        match exception {
            None => {
                self.calls.acks += 1;
                self.run(When::Ack, &words, console)
            }
            Some(exception) => {
                self.calls.errors += 1;
                words.extend([("class", exception.class.to_string()), ("message", exception.message.clone())]);
                self.run(When::Error, &words, console)
            }
        }
    }

    fn close(&mut self, console: &mut Console) {
        self.run_lifecycle_hooks(When::Close, console);
    }

    fn boxed(&self) -> Box<dyn ProducerInterceptor> {
        Box::new(self.clone())
    }
}

impl ConsumerInterceptor for Interceptor {
    fn configure(&mut self, console: &mut Console) {
        self.run_lifecycle_hooks(When::Configure, console);
    }

    fn on_consume(
        &mut self,
        records: Vec<ConsumerRecord>,
        console: &mut Console,
    ) -> Result<Vec<ConsumerRecord>, Exception> {
        self.run(When::Consume, &[("count", records.len().to_string())], console)?;
        Ok(records)
    }

    fn close(&mut self, console: &mut Console) {
        self.run_lifecycle_hooks(When::Close, console);
    }

    fn boxed(&self) -> Box<dyn ConsumerInterceptor> {
        Box::new(self.clone())
    }
}
