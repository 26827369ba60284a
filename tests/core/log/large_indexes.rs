//! Indexes that are written in groups and searched in blocks, and reads of the newest batches.

use steplog::disk::{Disk, MemoryDisk, read_file};
use steplog::internals::log::{CleanupConfig, Log, LogConfig};

use super::partition::{NOW_MS, append, batches, create, open, roll};

fn config() -> LogConfig {
    LogConfig { index_interval_bytes: 0, segment_index_bytes: 64 * 1024, ..LogConfig::default() }
}

/// Appends batches of two records, each a millisecond after the last.
fn fill(log: &mut Log, disk: &mut dyn Disk, count: i64, records: &str) {
    for _ in 0..count {
        append(log, disk, NOW_MS + log.log_end_offset() / 2, records);
    }
}

fn assert_finds_every_batch(log: &Log, disk: &dyn Disk, count: i64) {
    let bases: Vec<i64> = batches(log, disk).iter().map(|batch| batch.base_offset()).collect();
    assert_eq!(bases, (0..count).map(|batch| 2 * batch).collect::<Vec<_>>());
    for batch in 0..count {
        let position = |offset| log.offset_metadata(disk, offset).unwrap().position;
        assert_eq!(position(2 * batch), position(2 * batch + 1));
        assert_eq!(
            log.offset_for_timestamp(disk, NOW_MS + batch)
                .unwrap()
                .unwrap()
                .offset,
            2 * batch
        );
    }
}

#[test]
fn every_batch_is_found_after_appends_a_truncation_and_a_crash() {
    let mut disk = MemoryDisk::new();
    let mut log = create(&mut disk, &config(), CleanupConfig::default());
    fill(&mut log, &mut disk, 1200, "a=1 b=2");
    assert_finds_every_batch(&log, &disk, 1200);
    log.truncate_to(&mut disk, 2 * 1190, NOW_MS).unwrap();
    fill(&mut log, &mut disk, 20, "a=longer b=longer");
    assert_finds_every_batch(&log, &disk, 1210);
    let recovered = open(&mut disk, &config(), false).unwrap();
    assert_finds_every_batch(&recovered, &disk, 1210);
}

#[test]
fn a_rolled_segment_has_all_its_index_entries_in_the_file() {
    let mut disk = MemoryDisk::new();
    let mut log = create(&mut disk, &config(), CleanupConfig::default());
    fill(&mut log, &mut disk, 1100, "a=1 b=2");
    roll(&mut log, &mut disk, "a=1");
    let index = read_file(&mut disk, "t-0/00000000000000000000.index").unwrap();
    let offsets = index
        .as_chunks::<8>()
        .0
        .iter()
        .map(|entry| i32::from_be_bytes(*entry.first_chunk().unwrap()));
    // As in Kafka, the first batch has no entry, and an entry holds its batch's last offset.
    assert_eq!(offsets.collect::<Vec<_>>(), (1..1100).map(|batch| 2 * batch + 1).collect::<Vec<_>>());
}
