//! A worker of `npm test -- kill -- --pipeline`: a consume-transform-produce loop in transactions, until stdin is closed.
//!
//! It writes each input to `output-PROTOCOL` and to `compacted-PROTOCOL`, and prints a line for each commit. The value
//! names the input and the transaction, so that a record of an aborted transaction differs from the committed one.

#![cfg_attr(target_arch = "wasm32", no_main)]
#![cfg(not(target_arch = "wasm32"))]
#![allow(clippy::disallowed_types, clippy::disallowed_methods)] // Real processes run on real time.

use std::collections::BTreeMap;
use std::error::Error;
use std::io::{self, Read};
use std::time::Duration;

use steplog::client::{Client, ConsumerConfig, ProducerConfig};
use steplog::native::client::NativeClient;
use steplog::node::{
    Command, ConsumerRecord, Duration as Span, ProducerRecord, Reply, SeekTo, SubscribeTo, TransactionCommand,
};

/// Longer than the clients' own timeouts.
const REPLY_TIMEOUT: Duration = Duration::from_secs(150);
/// A transaction stays open this long after its records and again after its offsets, so most kills interrupt one.
const HOLD: Duration = Duration::from_millis(120);
/// One in this many transactions is aborted on purpose, starting with the second.
const ABORT_EVERY: u64 = 7;
/// A multiple of the number of partitions, so that all records of a key come from one input partition.
const REPEATED_KEYS: u64 = 30;
/// One in this many records has a key of its own, and must survive every cleaning pass.
const UNIQUE_KEY_EVERY: u64 = 50;

type Result<T> = std::result::Result<T, Box<dyn Error>>;

/// Makes a call and unwraps the expected variant of its reply.
macro_rules! call {
    ($client:expr, $command:expr, $reply:pat => $value:expr) => {
        match $client.call($command, REPLY_TIMEOUT) {
            Some($reply) => $value,
            other => return Err(format!("{}: {other:?}", stringify!($command)).into()),
        }
    };
    ($client:expr, $command:expr) => {
        call!($client, $command, Reply::Done => ())
    };
}

fn main() -> Result<()> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [bootstrap, protocol, name] = arguments.as_slice() else {
        return Err("usage: kill-worker HOST:PORT classic|consumer TRANSACTIONAL_ID".into());
    };
    let mut worker = Worker::start(bootstrap, protocol, name)?;
    let stdin = std::thread::spawn(|| io::stdin().read(&mut [0]));
    let mut transactions = 0;
    while !stdin.is_finished() {
        let poll = Command::Poll { timeout: Span::from_ms(200) };
        let inputs = call!(worker.consumer, poll, Reply::Polled { records, .. } => records);
        if inputs.is_empty() {
            continue;
        }
        transactions += 1;
        let transaction = format!("{name}/{}/{transactions}", std::process::id());
        // After a fatal error the abort fails too, and ends the worker.
        match worker.process(&inputs, &transaction, transactions % ABORT_EVERY == 2) {
            Ok(()) => println!("committed"),
            Err(cause) => worker.abort().map_err(|error| format!("{error}, after {cause}"))?,
        }
    }
    Ok(())
}

struct Worker {
    consumer: NativeClient,
    producer: NativeClient,
    topics: [String; 2],
}

impl Worker {
    fn start(bootstrap: &str, protocol: &str, name: &str) -> Result<Worker> {
        let seed = u64::from(std::process::id());
        let keys = |own: &[(&str, &str)]| -> BTreeMap<String, String> {
            let common = [("bootstrap.servers", bootstrap), ("retry.backoff.max.ms", "300")];
            common
                .iter()
                .chain(own)
                .map(|(key, value)| ((*key).to_owned(), (*value).to_owned()))
                .collect()
        };
        let settings = ProducerConfig::parse(&keys(&[("transactional.id", name)]))?;
        let mut producer = NativeClient::start(Client::producer(name, settings, Default::default(), seed))?;
        call!(producer, Command::Transaction(TransactionCommand::Init));

        let mut own = vec![
            ("group.id", protocol),
            ("group.protocol", protocol),
            ("enable.auto.commit", "false"),
            ("auto.offset.reset", "earliest"),
            ("isolation.level", "read_committed"),
        ];
        if protocol == "classic" {
            own.extend([("session.timeout.ms", "1500"), ("heartbeat.interval.ms", "300")]);
        }
        let settings = ConsumerConfig::parse(&keys(&own))?;
        let mut consumer = NativeClient::start(Client::consumer(name, settings, Default::default(), seed))?;
        call!(consumer, Command::Subscribe { to: SubscribeTo::Topics(vec!["input".to_owned()]), listener: false });
        Ok(Worker { consumer, producer, topics: ["output", "compacted"].map(|topic| format!("{topic}-{protocol}")) })
    }

    fn process(&mut self, inputs: &[ConsumerRecord], transaction: &str, fail: bool) -> Result<()> {
        call!(self.producer, Command::Transaction(TransactionCommand::Begin));
        let mut offsets = BTreeMap::new();
        for input in inputs {
            let text = std::str::from_utf8(input.value.as_deref().unwrap_or_default())?;
            let id: u64 = text.split(' ').next().unwrap_or_default().parse()?;
            let key = if id.is_multiple_of(UNIQUE_KEY_EVERY) { id } else { id % REPEATED_KEYS };
            for topic in &self.topics {
                // A failed send fails the commit.
                self.producer.submit(Command::Send(ProducerRecord {
                    topic: topic.clone(),
                    partition: Some(input.partition.partition),
                    key: Some(key.to_string().into()),
                    value: Some(format!("{id} {transaction}").into()),
                    ..ProducerRecord::default()
                }));
            }
            offsets.insert(input.partition.clone(), (input.offset + 1).into());
        }
        std::thread::sleep(HOLD);
        let group = call!(self.consumer, Command::GroupMetadata, Reply::GroupMetadata(group) => group);
        let offsets = offsets.into_iter().collect();
        call!(self.producer, Command::Transaction(TransactionCommand::SendOffsets { offsets, group }));
        std::thread::sleep(HOLD);
        if fail {
            return Err("a deliberate failure".into());
        }
        call!(self.producer, Command::Transaction(TransactionCommand::Commit));
        Ok(())
    }

    /// Aborts the transaction, and rewinds the consumer to the committed offsets.
    fn abort(&mut self) -> Result<()> {
        call!(self.producer, Command::Transaction(TransactionCommand::Abort));
        let assigned = call!(self.consumer, Command::Assignment, Reply::Assignment(partitions) => partitions);
        let committed = Command::Committed { partitions: assigned.clone() };
        let committed =
            BTreeMap::from_iter(call!(self.consumer, committed, Reply::CommittedOffsets(offsets) => offsets));
        for partition in assigned {
            let to = committed
                .get(&partition)
                .map_or(SeekTo::Beginning, |committed| SeekTo::Offset(committed.offset));
            call!(self.consumer, Command::Seek { partition, to });
        }
        Ok(())
    }
}
