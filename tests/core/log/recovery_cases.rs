//! Recovery of damaged and unusual directories: the cases recorded from Apache Kafka, gaps, and old message formats.

use steplog::disk::{Disk, MemoryDisk, read_file};
use steplog::internals::log::{LogConfig, OpenOptions, PartitionMetadata};
use steplog::record::{Batch, BatchBuilder, ProducerIdentity};

use super::partition::*;

const LOG: &str = "t-0/00000000000000000000.log";
const INDEX: &str = "t-0/00000000000000000000.index";

fn damage(disk: &mut MemoryDisk, case: &str) {
    let file = disk.open_existing(LOG).unwrap();
    let result = match case {
        "nothing harmed" => Ok(()),
        "50 bytes of 0x7f appended" => disk.append(file, &[&[0x7f; 50]]),
        "100 zero bytes appended" => disk.append(file, &[&[0; 100]]),
        "last 10 bytes cut off" => disk.set_len(file, 760),
        "one bit flipped in the last byte of the seventh batch (offset 6)" => disk.write_at(file, 7 * 77 - 1, &[1]),
        "index and timeindex removed" => disk
            .remove(INDEX)
            .and(disk.remove("t-0/00000000000000000000.timeindex")),
        other => panic!("{other}"),
    };
    result.unwrap();
}

#[test]
fn the_nine_recorded_cases_recover_as_in_kafka() {
    let cases = include_str!("../../fixtures/storage/recovery.jsonl").lines();
    assert_eq!(cases.clone().count(), 9);
    let batch = |producer_id, base_sequence| {
        let mut builder = BatchBuilder::new();
        builder.append(NOW_MS, Some(b"k0"), Some(b"value-0"), std::iter::empty());
        Batch::new(builder.build(ProducerIdentity { producer_id, producer_epoch: 0, base_sequence })).unwrap()
    };
    for case in cases.map(|line| serde_json::from_str::<serde_json::Value>(line).unwrap()) {
        let mut disk = MemoryDisk::new();
        let is_clean = case["shutdown"] == "SIGTERM";
        let size = |disk: &MemoryDisk, name| disk.files().find(|(path, _)| *path == name).unwrap().1.len();
        let mut log = open(&mut disk, &LogConfig::default(), true).unwrap();
        PartitionMetadata { topic_id: "VFSTQTHZTuicqadrqhsxCw".into() }
            .write(&mut disk, "t-0")
            .unwrap();
        (0..10).for_each(|sequence| {
            _ = log
                .append_as_leader(&mut disk, &batch(0, sequence), 0, NOW_MS)
                .unwrap()
        });
        assert_eq!(case["bytes_before"], log.size_in_bytes());
        if is_clean {
            log.close_clean(&mut disk).unwrap();
        }
        disk.process_kill();
        damage(&mut disk, case["case"].as_str().unwrap());
        let bytes_after_harm = read_file(&mut disk, LOG).unwrap().len();

        let mut log = open(&mut disk, &LogConfig::default(), is_clean).unwrap();
        let mut ours = case.clone();
        ours["bytes_after_harm"] = bytes_after_harm.into();
        ours["bytes_after_start"] = size(&disk, LOG).into();
        ours["ends_after"]["read_uncommitted"] = log.log_end_offset().into();
        ours["read"] = batches(&log, &disk).len().into();
        ours["files_after"] = disk.list("t-0").unwrap().into();
        ours["index_bytes"] = size(&disk, INDEX).into();
        assert_eq!(ours, case);
        let next = log
            .append_as_leader(&mut disk, &batch(1, 0), 1, NOW_MS)
            .unwrap()
            .first_offset;
        assert!(case["send_after"].as_str().unwrap().ends_with(&format!("@{next}")), "{case}");
    }
}

#[test]
fn a_gap_between_segments_does_not_cut_a_log_that_was_compacted_under_an_earlier_policy() {
    let mut disk = MemoryDisk::new();
    let config = LogConfig { segment_bytes: 150, ..LogConfig::default() };
    let mut log = create(&mut disk, &config, compacting());
    ["a=1", "b=1", "b=2", "c=1", "d=1"]
        .iter()
        .for_each(|record| append(&mut log, &mut disk, NOW_MS, record));
    clean(&mut log, &mut disk, 1000, NOW_MS);
    disk.process_kill();
    let options = OpenOptions { clean_shutdown: false, recovery_point: 0, log_start_offset: 0, now_ms: NOW_MS };
    let recovery = steplog::internals::log::Log::open(&mut disk, "t-0", config.clone(), options).unwrap();
    let (log, _) = recovery
        .with_first_dirty_offset(log.first_dirty_offset())
        .run(&mut disk)
        .unwrap();
    assert_eq!(contents(&log, &disk), "0:a=1 2:b=2 3:c=1 4:d=1");

    // A follower that copies it has no cleaner checkpoint.
    let mut copy = MemoryDisk::new();
    let config = LogConfig { segment_bytes: 100, ..config };
    let mut follower = open(&mut copy, &config, true).unwrap();
    for batch in batches(&log, &disk) {
        follower
            .append_as_follower(&mut copy, batch.bytes(), 0, NOW_MS)
            .unwrap();
    }
    copy.process_kill();
    assert_eq!(contents(&open(&mut copy, &config, false).unwrap(), &copy), contents(&log, &disk));
}

/// A message with key `k` and value `v` at this offset.
fn legacy_message(offset: i64, magic: u8) -> Vec<u8> {
    let timestamp = if magic == 1 { &NOW_MS.to_be_bytes()[..] } else { &[] };
    let body = [&[magic, 0], timestamp, b"\0\0\0\x01k\0\0\0\x01v"].concat();
    let mut crc = flate2::Crc::new();
    crc.update(&body);
    [&offset.to_be_bytes()[..], &(body.len() as u32 + 4).to_be_bytes(), &crc.sum().to_be_bytes(), &body].concat()
}

#[test]
fn a_segment_with_magic_0_or_1_is_refused_by_name_and_left_intact() {
    for (magic, is_clean) in [(0, true), (0, false), (1, true), (1, false)] {
        let mut disk = MemoryDisk::new();
        // The torn first segment would otherwise cause the removal of the second.
        disk.replace(LOG, &[0x7f; 50]).unwrap();
        let path = "t-0/00000000000000000005.log";
        let message = legacy_message(5, magic);
        disk.replace(path, &message).unwrap();
        let error = open(&mut disk, &LogConfig::default(), is_clean)
            .unwrap_err()
            .to_string();
        assert!(
            error.starts_with(&format!("00000000000000000005.log, at position 0: message format v{magic} ")),
            "{error}"
        );
        assert_eq!(read_file(&mut disk, path).unwrap(), message);
    }
}

#[test]
fn a_damaged_swap_file_replaces_nothing() {
    let mut disk = MemoryDisk::new();
    let mut log = open(&mut disk, &LogConfig::default(), true).unwrap();
    append(&mut log, &mut disk, NOW_MS, "a=1");
    let bytes = read_file(&mut disk, LOG).unwrap();
    disk.replace(&format!("{LOG}.swap"), &bytes[..40]).unwrap();
    let error = open(&mut disk, &LogConfig::default(), false).unwrap_err();
    assert!(error.to_string().starts_with(&format!("{LOG}.swap: ")), "{error}");
    assert_eq!(read_file(&mut disk, LOG).unwrap(), bytes);
}
