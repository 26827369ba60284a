//! Produce requests that arrive together share their writes, and are acknowledged only once those have succeeded.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::ops::Range;
use std::path::{Path, PathBuf};

use rustix::process::Signal;
use steplog::disk::Slice;
use steplog::record::{BatchBuilder, Batches, ProducerIdentity};
use steplog::wire::decode_response;
use steplog::wire::messages::produce::{PartitionProduceData, ProduceRequest, ProduceResponse, TopicProduceData};

use super::broker_process::{Broker, TIMEOUT};
use crate::support::shell::{WALL_MS, frame};

const VERSION: i16 = 11;
const IN_FLIGHT: i64 = 5;
/// Of 16 KB each. Appends are buffered from 4 MiB on.
const BATCHES: i64 = 1000;

fn start(directory: &Path) -> Broker {
    Broker::start(&["--topic=t:2", &format!("--set=log.dirs={}", directory.display())])
}

/// One batch for each partition, whose value repeats `number`.
fn request(number: i64, acks: i16) -> bytes::Bytes {
    let mut builder = BatchBuilder::new();
    builder.append(WALL_MS, None, Some(&number.to_be_bytes().repeat(2000)), std::iter::empty());
    let records = Some(Slice::Bytes(builder.build(ProducerIdentity::NONE)));
    let data = |index| PartitionProduceData { index, records: records.clone(), ..Default::default() };
    let topic = TopicProduceData { name: "t".to_owned(), partition_data: vec![data(0), data(1)], ..Default::default() };
    frame(VERSION, 1, &ProduceRequest { acks, timeout_ms: 60_000, topic_data: vec![topic], ..Default::default() })
}

/// Returns the first number that was not acknowledged.
fn produce(address: &str, acks: i16, numbers: Range<i64>) -> i64 {
    let mut stream = TcpStream::connect(address).unwrap();
    stream.set_read_timeout(Some(TIMEOUT)).unwrap();
    let mut exchange = |number: i64| {
        if number % IN_FLIGHT == 0 {
            let requests: Vec<_> = (number..number + IN_FLIGHT)
                .map(|number| request(number, acks))
                .collect();
            stream.write_all(&requests.concat()).ok()?;
        }
        let mut size = [0; 4];
        stream.read_exact(&mut size).ok()?;
        let mut response = vec![0; u32::from_be_bytes(size) as usize];
        stream.read_exact(&mut response).ok()?;
        let (_, response) = decode_response::<ProduceResponse>(&response.into(), VERSION).unwrap();
        let results = &response.responses[0].partition_responses;
        Some(
            results
                .iter()
                .all(|result| (result.error_code, result.base_offset) == (0, number)),
        )
    };
    numbers
        .clone()
        .find(|number| exchange(*number) != Some(true))
        .unwrap_or(numbers.end)
}

fn segment(directory: &Path, partition: i32) -> PathBuf {
    directory.join(format!("t-{partition}/00000000000000000000.log"))
}

/// How many whole batches with the right offset and value both partitions have.
fn stored(directory: &Path) -> i64 {
    let count = |partition| {
        let file = bytes::Bytes::from(std::fs::read(segment(directory, partition)).unwrap());
        let batches = Batches::new(file).map_while(Result::ok).zip(0i64..);
        let is_right = |(batch, number): &(steplog::record::Batch<bytes::Bytes>, i64)| {
            let ends_with_value = batch
                .compressed_records()
                .ends_with(&[&number.to_be_bytes()[..], &[0]].concat());
            batch.is_crc_valid() && batch.base_offset() == *number && ends_with_value
        };
        batches.take_while(is_right).count() as i64
    };
    count(0).min(count(1))
}

#[test]
fn every_acknowledged_batch_is_in_its_segment_after_a_kill() {
    for acks in [1, -1] {
        let directory = tempfile::tempdir().unwrap();
        let mut broker = start(directory.path());
        assert_eq!(produce(&broker.address, acks, 0..BATCHES), BATCHES);
        broker.end(Some(Signal::KILL));
        assert_eq!(stored(directory.path()), BATCHES);
    }
}

#[test]
#[cfg(target_os = "linux")]
fn a_shared_write_that_fails_is_not_acknowledged() {
    use rustix::process::{Pid, Resource, Rlimit, prlimit};

    let directory = tempfile::tempdir().unwrap();
    let mut broker = start(directory.path());
    assert_eq!(produce(&broker.address, -1, 0..BATCHES), BATCHES);
    // The next appends are within the space that is already preallocated.
    let limit = Rlimit { current: Some(1 << 20), maximum: Some(1 << 20) };
    prlimit(Some(Pid::from_child(&broker.child)), Resource::Fsize, limit).unwrap();
    assert_eq!(produce(&broker.address, -1, BATCHES..2 * BATCHES), BATCHES);
    let (status, log) = broker.end(None);
    assert_eq!(status.code(), Some(1));
    assert!(log.contains("storage failed") && log.contains("00000000000000000000.log: no space left"), "{log}");
    assert_eq!(stored(directory.path()), BATCHES);
}
