//! The load of `npm test -- kill --`: sends numbered records until its stdin is closed, and prints a line for every
//! acknowledged one: `partition offset id`.

#![cfg_attr(target_arch = "wasm32", no_main)]
#![cfg(not(target_arch = "wasm32"))]
#![allow(clippy::disallowed_types, clippy::disallowed_methods)] // Real processes run on real time.

use std::error::Error;
use std::io::{self, Read, Write};
use std::num::NonZeroU32;
use std::time::Duration;

use steplog::client::{Client, ProducerConfig};
use steplog::native::client::NativeClient;
use steplog::node::{CallId, Command, Duration as Span, ProducerRecord, Reply};

/// The limit on records that await an acknowledgement.
const UNACKNOWLEDGED_MAX: u64 = 2_000;

/// Records are sent in bursts of this size.
const BURST: u64 = 20;

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [bootstrap, topic, partitions, rate] = arguments.as_slice() else {
        return Err("usage: load HOST:PORT TOPIC PARTITIONS RECORDS_PER_SECOND".into());
    };
    let partitions: u64 = partitions.parse()?;
    let burst_interval = Duration::from_secs(BURST) / rate.parse::<NonZeroU32>()?.get();
    let keys = [("bootstrap.servers", bootstrap.as_str()), ("linger.ms", "2"), ("client.id", "load")];
    let config = ProducerConfig::parse(&keys.map(|(key, value)| (key.to_owned(), value.to_owned())).into())?;
    let mut producer =
        NativeClient::start(Client::producer("load", config, Default::default(), u64::from(std::process::id())))?;

    let (stop, stopped) = std::sync::mpsc::channel::<()>();
    std::thread::spawn(move || {
        let _ = io::stdin().read(&mut [0]);
        drop(stop);
    });

    let mut sent = 0;
    let mut done = 0;
    let running = || stopped.try_recv() == Err(std::sync::mpsc::TryRecvError::Empty);
    while running() {
        let burst = BURST.min(done + UNACKNOWLEDGED_MAX - sent);
        for id in sent..sent + burst {
            producer.submit(Command::Send(record(topic, id, partitions)));
        }
        sent += burst;
        std::thread::sleep(burst_interval);
        done += drain_replies(&producer, Duration::ZERO)?;
    }
    while done < sent {
        done += drain_replies(&producer, Duration::from_secs(150))?;
    }
    producer.call(Command::Close { timeout: Span::from_ms(10_000) }, Duration::from_secs(15));
    Ok(())
}

/// The value is padded so that a batch spans more than one page of the file.
fn record(topic: &str, id: u64, partitions: u64) -> ProducerRecord {
    ProducerRecord {
        topic: topic.to_owned(),
        partition: i32::try_from(id % partitions).ok(),
        value: Some(format!("{id} {}", id.to_string().repeat(20)).into()),
        ..ProducerRecord::default()
    }
}

/// Prints the new acknowledgements, and returns the number of sends that succeeded or failed.
fn drain_replies(producer: &NativeClient, timeout: Duration) -> io::Result<u64> {
    let mut out = io::stdout().lock();
    let mut completed = 0;
    let mut wait = timeout;
    while let Some((CallId(id), reply)) = producer.next_reply(wait) {
        match reply {
            Reply::Acked(metadata) => {
                writeln!(out, "{} {} {id}", metadata.partition.partition, metadata.offset)?;
                completed += 1;
            }
            Reply::Failed(exception) => {
                eprintln!("record {id}: {}: {}", exception.class, exception.message);
                completed += 1;
            }
            _ => {}
        }
        wait = Duration::ZERO;
    }
    out.flush()?;
    Ok(completed)
}
