//! The transaction index of a partition that Apache Kafka wrote: read, rebuilt, replicated and truncated.
//! Its script is the first scenario of fixtures/transactions/partition.txt.

use bytes::Bytes;
use steplog::disk::{Disk, MemoryDisk};
use steplog::internals::log::{Log, LogConfig, OpenOptions};
use steplog::record::Batches;

const FIRST_INDEX: &str = "t-0/00000000000000000005.txnindex";
/// First offset, marker offset and last stable offset of the entries in Kafka's files.
const ABORTED: [[i64; 3]; 4] = [[3, 5, 6], [10, 11, 9], [9, 15, 12], [12, 16, 17]];

fn kafka_directory() -> MemoryDisk {
    let mut disk = MemoryDisk::new();
    for entry in std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/transactions/t-0")).unwrap() {
        let entry = entry.unwrap();
        disk.replace(&format!("t-0/{}", entry.file_name().display()), &std::fs::read(entry.path()).unwrap())
            .unwrap();
    }
    disk
}

fn open(disk: &mut MemoryDisk, clean_shutdown: bool, recovery_point: i64) -> Log {
    let config = LogConfig { segment_bytes: 400, segment_index_bytes: 120, flush_messages: 1, ..Default::default() };
    let options = OpenOptions { clean_shutdown, recovery_point, log_start_offset: 0, now_ms: 0 };
    Log::open(disk, "t-0", config, options).unwrap().run(disk).unwrap().0
}

fn files(disk: &MemoryDisk, suffix: &str) -> Vec<(String, Bytes)> {
    disk.files()
        .filter(|(name, _)| name.ends_with(suffix))
        .map(|(name, bytes)| (name.to_owned(), bytes))
        .collect()
}

fn aborted(log: &Log, disk: &MemoryDisk) -> Vec<[i64; 3]> {
    let aborted = log.aborted_transactions(disk, 0, i64::MAX).unwrap();
    aborted
        .iter()
        .map(|txn| [txn.first_offset, txn.last_offset, txn.last_stable_offset])
        .collect()
}

/// Appends the batches of Kafka's log that `log` lacks.
fn catch_up(log: &mut Log, disk: &mut MemoryDisk) {
    for (_, segment) in files(&kafka_directory(), ".log") {
        for batch in Batches::new(segment).map(Result::unwrap) {
            if batch.base_offset() >= log.log_end_offset() {
                log.append_as_follower(disk, &batch.into_bytes(), 0, 0).unwrap();
            }
        }
    }
}

#[track_caller]
fn assert_equals_kafkas(log: &Log, disk: &MemoryDisk) {
    assert_eq!(files(disk, ".txnindex"), files(&kafka_directory(), ".txnindex"));
    assert_eq!(aborted(log, disk), ABORTED);
    assert_eq!(log.producers().first_undecided_offset(), None);
}

#[test]
fn kafkas_directory_opens_with_its_aborted_transactions() {
    let mut disk = kafka_directory();
    assert_equals_kafkas(&open(&mut disk, true, 0), &disk);
}

#[test]
fn recovery_from_any_offset_rebuilds_kafkas_index() {
    for recovery_point in 0..=17 {
        let mut disk = kafka_directory();
        assert_equals_kafkas(&open(&mut disk, false, recovery_point), &disk);
    }
    let mut disk = kafka_directory();
    for (name, _) in [files(&disk, ".txnindex"), files(&disk, ".snapshot")].concat() {
        disk.remove(&name).unwrap();
    }
    assert_equals_kafkas(&open(&mut disk, false, 0), &disk);
}

#[test]
fn a_damaged_index_is_rebuilt_even_after_a_clean_shutdown() {
    for damaged in [&[0; 20][..], &[0; 34]] {
        let mut disk = kafka_directory();
        disk.replace(FIRST_INDEX, damaged).unwrap();
        assert_equals_kafkas(&open(&mut disk, true, 0), &disk);
    }
}

#[test]
fn a_follower_writes_kafkas_index_and_flushes_it_with_the_log() {
    let mut disk = MemoryDisk::new();
    let mut log = open(&mut disk, true, 0);
    catch_up(&mut log, &mut disk);
    assert_equals_kafkas(&log, &disk);
    disk.power_cut();
    assert_eq!(files(&disk, ".txnindex"), files(&kafka_directory(), ".txnindex"));
}

#[test]
fn truncating_a_marker_reopens_its_transaction() {
    for (offset, first_open, aborts) in [
        (0, None, 0),
        (2, Some(0), 0),
        (5, Some(3), 0),
        (6, None, 1),
        (11, Some(9), 1),
        (12, Some(9), 2),
        (15, Some(9), 2),
        (16, Some(12), 3),
    ] {
        let mut disk = kafka_directory();
        let mut log = open(&mut disk, true, 0);
        log.truncate_to(&mut disk, offset, 0).unwrap();
        assert_eq!(log.producers().first_undecided_offset(), first_open, "at {offset}");
        assert_eq!(aborted(&log, &disk), ABORTED[..aborts], "at {offset}");
        catch_up(&mut log, &mut disk);
        assert_equals_kafkas(&log, &disk);
    }
}
