//! Compaction of one log. The rules are those of Kafka's `Cleaner` and `LogCleanerManager`.

use steplog::disk::{Disk, MemoryDisk};
use steplog::internals::log::{CleaningStep, CleanupConfig, Log, LogConfig, LogError};
use steplog::record::{BatchBuilder, Codec, Compression, CompressionRatio, CompressionType, ProducerIdentity};

use super::partition::*;

const MAP_BYTES: u64 = 1 << 20;

fn compacted(cleanup: CleanupConfig) -> (Log, MemoryDisk) {
    let mut disk = MemoryDisk::new();
    (create(&mut disk, &LogConfig { compact: true, ..LogConfig::default() }, cleanup), disk)
}

fn recorded_dump(name: &str) -> String {
    std::fs::read_to_string(format!("{}/tests/fixtures/storage/compaction.{name}.txt", env!("CARGO_MANIFEST_DIR")))
        .unwrap()
}

fn field<'a>(line: &'a str, name: &str) -> Option<&'a str> {
    line.split_once(&format!(" {name}: "))?.1.split(' ').next()
}

#[track_caller]
fn assert_first_segment_is_kafkas(log: &Log, disk: &MemoryDisk, name: &str) {
    let dump = recorded_dump(name);
    let kafkas: Vec<u32> = dump
        .lines()
        .filter_map(|line| field(line, "crc")?.parse().ok())
        .collect();
    let end = log.segment_base_offsets().nth(1).unwrap_or(i64::MAX);
    let ours = batches(log, disk)
        .into_iter()
        .filter(|batch| batch.base_offset() < end);
    assert_eq!(ours.map(|batch| batch.crc()).collect::<Vec<_>>(), kafkas, "{name}");
}

#[test]
fn two_passes_write_the_same_batches_as_kafka() {
    let (mut log, mut disk) = compacted(compacting());
    let dumps = recorded_dump("before") + &recorded_dump("after-second");
    let send = |log: &mut Log, disk: &mut MemoryDisk, timestamp, record: &str| {
        let producer =
            ProducerIdentity { producer_id: 0, producer_epoch: 1, base_sequence: log.log_end_offset() as i32 };
        append_batch(log, disk, builder(log, timestamp, record).build(producer));
    };
    let send_recorded = |log: &mut Log, disk: &mut MemoryDisk| {
        let line = dumps
            .lines()
            .find(|line| line.starts_with(&format!("| offset: {} ", log.log_end_offset())))
            .unwrap();
        let record: Vec<&str> = ["key", "payload"]
            .iter()
            .filter_map(|name| field(line, name))
            .collect();
        send(log, disk, field(line, "CreateTime").unwrap().parse().unwrap(), &record.join("="));
    };
    log.update_config(LogConfig { segment_ms: 4500, ..log.config().clone() });
    (0..7).for_each(|_| send_recorded(&mut log, &mut disk));
    assert_first_segment_is_kafkas(&log, &disk, "before");
    assert_eq!(log.dirty_range(7, NOW_MS), None, "the active segment is never cleaned");

    send_recorded(&mut log, &mut disk);
    let horizon = 1_795_988_616_563;
    let stats = clean(&mut log, &mut disk, MAP_BYTES, horizon - 1000);
    assert_first_segment_is_kafkas(&log, &disk, "after");
    assert_eq!((stats.records_before, stats.records_after, stats.bytes_before, stats.bytes_after), (7, 4, 502, 288));
    assert_eq!((log.log_start_offset(), log.first_dirty_offset()), (0, Some(7)));
    log.take_deleted_files()
        .iter()
        .for_each(|path| disk.remove(path).unwrap());
    assert_eq!(file_names(&disk), "0.index 0.log 0.timeindex 7.log 7.snapshot");
    assert_eq!(log.dirty_range(8, horizon + 8000), None, "time alone triggers no pass");

    send_recorded(&mut log, &mut disk);
    send(&mut log, &mut disk, horizon, "k9=roll2");
    clean(&mut log, &mut disk, MAP_BYTES, horizon);
    assert_first_segment_is_kafkas(&log, &disk, "after-second");
    assert_eq!(log.segment_base_offsets().collect::<Vec<_>>(), [0, 9]);
}

#[test]
fn a_log_is_cleaned_only_above_the_dirty_ratio_or_after_the_maximum_lag() {
    let mut config = compacting();
    config.min_cleanable_dirty_millionths = 500_000;
    config.max_compaction_lag_ms = 5000;
    let (mut log, mut disk) = compacted(config);
    ["a=1", "b=1"]
        .iter()
        .for_each(|record| roll(&mut log, &mut disk, record));
    clean(&mut log, &mut disk, MAP_BYTES, NOW_MS);
    roll(&mut log, &mut disk, "c=1");
    assert_eq!(log.dirty_range(3, NOW_MS + 5000), None, "exactly half is dirty");
    assert_eq!(log.dirty_range(3, NOW_MS + 5001).unwrap().ratio_millionths(), 500_000);
    roll(&mut log, &mut disk, "d=1");
    assert_eq!(
        log.dirty_range(4, NOW_MS)
            .map(|range| (range.first_dirty_offset, range.end_offset)),
        Some((1, 3))
    );
    append(&mut log, &mut disk, NOW_MS + 5001, "e=1");
    assert_eq!(log.segment_base_offsets().last(), Some(4), "the maximum lag also rolls the active segment");
}

#[test]
fn cleaning_stops_at_the_minimum_lag_and_at_the_last_stable_offset() {
    let mut config = compacting();
    config.min_compaction_lag_ms = 1000;
    let (mut log, mut disk) = compacted(config);
    append(&mut log, &mut disk, NOW_MS - 500, "a=1 a=2");
    ["a=3 a=4", "a=5"]
        .iter()
        .for_each(|records| roll(&mut log, &mut disk, records));
    let end = |last_stable_offset, ms| {
        log.dirty_range(last_stable_offset, NOW_MS + ms)
            .map(|range| range.end_offset)
    };
    assert_eq!(
        [end(5, 499), end(5, 500), end(5, 1000), end(3, 1000), end(1, 1000)],
        [None, Some(2), Some(4), Some(2), None]
    );
}

#[test]
fn a_marker_outlives_its_transactions_records_by_a_pass_and_the_delete_horizon() {
    let (mut log, mut disk) = compacted(compacting());
    append_transactional(&mut log, &mut disk, 1, "a=1 b=1");
    end_transaction(&mut log, &mut disk, 1, true);
    append_transactional(&mut log, &mut disk, 1, "a=aborted");
    end_transaction(&mut log, &mut disk, 1, false);
    append_transactional(&mut log, &mut disk, 1, "b=2");
    end_transaction(&mut log, &mut disk, 1, true);
    let mut pass = |ms| {
        roll(&mut log, &mut disk, "z=1");
        clean(&mut log, &mut disk, MAP_BYTES, NOW_MS + ms);
        (contents(&log, &disk), log.aborted_transactions(&disk, 0, 99).unwrap().len())
    };
    assert_eq!(pass(0), ("0:a=1 2:commit 4:abort 5:b=2 6:commit 7:z=1".into(), 1));
    assert_eq!(pass(5000), ("0:a=1 2:commit 4:abort 5:b=2 6:commit 7:z=1 8:z=1".into(), 0));
    assert_eq!(pass(5999).0, "0:a=1 2:commit 4:abort 5:b=2 6:commit 8:z=1 9:z=1");
    assert_eq!(pass(6000).0, "0:a=1 2:commit 5:b=2 6:commit 9:z=1 10:z=1");
}

#[test]
fn an_active_producers_last_batch_stays_empty_and_a_new_follower_learns_its_sequence() {
    let (mut log, mut disk) = compacted(compacting());
    append(&mut log, &mut disk, NOW_MS - 10, "x=1");
    let producer = ProducerIdentity { producer_id: 7, producer_epoch: 0, base_sequence: 5 };
    let batch = builder(&log, NOW_MS + 50, "a=1 b=1").build(producer);
    append_batch(&mut log, &mut disk, batch);
    ["x=2", "a=2 b=2"]
        .iter()
        .for_each(|records| append(&mut log, &mut disk, NOW_MS + 10, records));
    roll(&mut log, &mut disk, "c=1");
    append(&mut log, &mut disk, NOW_MS + 20, "d=1");
    clean(&mut log, &mut disk, MAP_BYTES, NOW_MS);
    assert_eq!(contents(&log, &disk), "1:empty 3:x=2 4:a=2 5:b=2 6:c=1 7:d=1");

    let offset_at = |timestamp| {
        log.offset_for_timestamp(&disk, timestamp)
            .unwrap()
            .map(|found| found.offset)
    };
    assert_eq!([0, NOW_MS + 15, NOW_MS + 50].map(offset_at), [Some(3), Some(7), None]);
    assert_eq!(log.offset_of_max_timestamp(&disk).unwrap().unwrap().offset, 7);

    let (mut follower, mut follower_disk) = compacted(compacting());
    for batch in batches(&log, &disk) {
        follower
            .append_as_follower(&mut follower_disk, batch.bytes(), 0, NOW_MS)
            .unwrap();
    }
    assert_eq!(contents(&follower, &follower_disk), contents(&log, &disk));
    assert_eq!(follower.producers().get(7).unwrap().last_sequence(), 6);
}

#[test]
fn a_rewritten_batch_keeps_its_codec_offsets_and_headers() {
    for codec in Codec::ALL {
        let (mut log, mut disk) = compacted(compacting());
        let mut builder = BatchBuilder::at(0, 3).compressed(Compression::of(codec), CompressionRatio::ONE);
        for (ms, key) in (0..).zip([b"a", b"b", b"c"]) {
            builder.append(NOW_MS + ms, Some(key), Some(b"1"), [(&b"h"[..], Some(&key[..]))].into_iter());
        }
        append_batch(&mut log, &mut disk, builder.build(ProducerIdentity::NONE));
        append(&mut log, &mut disk, NOW_MS, "a=2 c=2");
        roll(&mut log, &mut disk, "z=1");
        clean(&mut log, &mut disk, MAP_BYTES, NOW_MS);
        let batch = batches(&log, &disk).remove(0);
        assert_eq!(batch.compression_type(), CompressionType::Packed(codec));
        assert_eq!((batch.base_offset(), batch.last_offset(), batch.partition_leader_epoch()), (0, 2, 3));
        let bytes = batch.decompressed_records(1000).unwrap();
        let records: Vec<_> = batch.records_in(&bytes).map(Result::unwrap).collect();
        assert_eq!((records.len(), records[0].offset, records[0].timestamp), (1, 1, NOW_MS + 1));
        assert_eq!(records[0].headers().collect::<Vec<_>>(), [(&b"h"[..], Some(&b"b"[..]))]);
    }
}

#[test]
fn a_small_offset_map_takes_several_passes_to_the_same_result() {
    let records: Vec<String> = (0..600).map(|i| format!("k{}={i}", i * i % 401)).collect();
    let [small, large] = [24 * 50, MAP_BYTES].map(|map_bytes| {
        let (mut log, mut disk) = compacted(compacting());
        records
            .chunks(40)
            .for_each(|records| roll(&mut log, &mut disk, &records.join(" ")));
        roll(&mut log, &mut disk, "z=1");
        let passes = (1..)
            .find(|_| clean(&mut log, &mut disk, map_bytes, NOW_MS).end_offset == 600)
            .unwrap();
        (
            passes,
            contents(&log, &disk)
                .split(' ')
                .filter(|entry| !entry.ends_with("empty"))
                .map(String::from)
                .collect::<Vec<_>>(),
        )
    });
    assert!(small.0 > 10 && large.0 == 1, "{} and {} passes", small.0, large.0);
    assert_eq!(small.1, large.1);
    assert_eq!(large.1.len(), 201 + 1, "401 is prime, so it has 201 squares");
}

#[test]
fn truncation_cancels_a_pass_and_moves_the_dirty_offset_back() {
    let (mut log, mut disk) = compacted(compacting());
    ["a=1", "b=1", "c=1"]
        .iter()
        .for_each(|record| roll(&mut log, &mut disk, record));
    clean(&mut log, &mut disk, MAP_BYTES, NOW_MS);
    roll(&mut log, &mut disk, "d=1");
    log.start_cleaning(log.dirty_range(4, NOW_MS).unwrap(), MAP_BYTES, NOW_MS);
    while !file_names(&disk).contains(".cleaned") {
        log.continue_cleaning(&mut disk, 1).unwrap();
    }
    log.truncate_to(&mut disk, 1, NOW_MS).unwrap();
    assert_eq!(log.continue_cleaning(&mut disk, 1), Ok(CleaningStep::Idle));
    assert_eq!((contents(&log, &disk), log.first_dirty_offset()), ("0:a=1".into(), Some(1)));
    assert!(!file_names(&disk).contains(".cleaned"));
}

#[test]
fn a_damaged_batch_fails_the_pass_instead_of_getting_a_new_crc() {
    let (mut log, mut disk) = compacted(compacting());
    ["a=1 b=1", "a=2", "z=1"]
        .iter()
        .for_each(|records| roll(&mut log, &mut disk, records));
    let file = disk.open_existing("t-0/00000000000000000000.log").unwrap();
    disk.write_at(file, disk.len(file).unwrap() - 2, b"7").unwrap();
    log.start_cleaning(log.dirty_range(4, NOW_MS).unwrap(), MAP_BYTES, NOW_MS);
    let error = (0..10).find_map(|_| log.continue_cleaning(&mut disk, 100).err());
    assert_eq!(error, Some(LogError::Damaged { base_offset: 0, position: 0 }));
}

#[test]
fn a_log_in_real_files_is_compacted_and_reopens() {
    let directory = tempfile::tempdir().unwrap();
    let config = LogConfig { compact: true, ..LogConfig::default() };
    let mut disk = steplog::internals::native::FileDisk::open(directory.path()).unwrap();
    let mut log = create(&mut disk, &config, compacting());
    ["a=1 b=1", "a=2", "z=1"]
        .iter()
        .for_each(|records| roll(&mut log, &mut disk, records));
    clean(&mut log, &mut disk, MAP_BYTES, NOW_MS);
    assert_eq!(contents(&log, &disk), "1:b=1 2:a=2 3:z=1");
    log.close(&mut disk);
    let log = open(&mut disk, &config, false).unwrap();
    assert_eq!(contents(&log, &disk), "1:b=1 2:a=2 3:z=1");
}
