//! Inputs that `npm test -- fuzz` once found, and others of their kind, with the right result for each.

use bytes::Bytes;
use steplog::disk::{Disk, MemoryDisk};
use steplog::internals::log::{Log, LogConfig, OpenOptions, ReplicationError, read_offset_checkpoint, segment_file};
use steplog::native::experiment;
use steplog::record::{BatchBuilder, ProducerIdentity};
use steplog::wire::json::to_json;
use steplog::wire::messages::metadata_records::ClientQuotaRecord;

/// A batch of three records.
fn batch(base_offset: i64) -> Bytes {
    let mut builder = BatchBuilder::at(base_offset, 0);
    for _ in 0..3 {
        builder.append(1, None, Some(b"value"), std::iter::empty());
    }
    builder.build(ProducerIdentity::NONE)
}

/// One segment for each offset, with one batch.
fn segments(base_offsets: &[i64], suffix: &str) -> MemoryDisk {
    let mut disk = MemoryDisk::new();
    for base_offset in base_offsets {
        disk.replace(&segment_file("t-0", *base_offset, suffix), &batch(*base_offset))
            .unwrap();
    }
    disk
}

/// The log end offset, or the error's text.
fn open(disk: &mut MemoryDisk, clean_shutdown: bool) -> Result<i64, String> {
    let options = OpenOptions { clean_shutdown, recovery_point: 0, log_start_offset: 0, now_ms: 1 };
    let opened = Log::open(disk, "t-0", LogConfig::default(), options).and_then(|recovery| recovery.run(disk));
    opened
        .map(|(log, _)| log.log_end_offset())
        .map_err(|error| error.to_string())
}

#[test]
fn a_segment_near_the_largest_offset_is_refused() {
    for base_offset in [i64::MAX - 3, i64::MAX - 2, i64::MAX] {
        for clean_shutdown in [false, true] {
            let expected = format!("t-0/{base_offset:020}.log: expected a base offset of at most 2^62 in the name");
            assert_eq!(open(&mut segments(&[base_offset], ".log"), clean_shutdown), Err(expected));
        }
    }
    let error = open(&mut segments(&[i64::MAX - 2], ".log.swap"), false).unwrap_err();
    assert!(error.contains("an interrupted compaction left this file"), "{error}");
    assert_eq!(open(&mut segments(&[1 << 62], ".log"), false), Ok((1 << 62) + 3));
}

#[test]
fn a_follower_refuses_a_batch_near_the_largest_offset() {
    let mut disk = MemoryDisk::new();
    let mut log = Log::create(&mut disk, "t-0", LogConfig::default(), 1).unwrap();
    let appended = log.append_as_follower(&mut disk, &batch(i64::MAX - 3), 0, 1);
    assert_eq!((appended.err(), log.log_end_offset()), (Some(ReplicationError::Corrupt), 0));
}

#[test]
fn a_checkpoint_with_an_impossible_offset_is_malformed() {
    for offset in [i64::MAX, i64::MIN] {
        let mut disk = MemoryDisk::new();
        disk.replace("checkpoint", format!("0\n1\nt 0 {offset}\n").as_bytes())
            .unwrap();
        let error = read_offset_checkpoint(&mut disk, "checkpoint").unwrap_err();
        assert_eq!(error.to_string(), "checkpoint, line 3: expected topic partition offset");
    }
}

#[test]
fn recovery_refuses_overlapping_segments_and_keeps_both() {
    let mut disk = segments(&[0, 2], ".log");
    let error = open(&mut disk, false).unwrap_err();
    assert!(error.starts_with("t-0/00000000000000000002.log: expected a base offset after the last batch"), "{error}");
    let logs: Vec<Bytes> = disk
        .files()
        .filter(|(path, _)| path.ends_with(".log"))
        .map(|(_, bytes)| bytes)
        .collect();
    assert_eq!(logs, [batch(0), batch(2)]);
    assert_eq!(open(&mut segments(&[0, 3], ".log"), false), Ok(6));
}

#[test]
fn an_experiment_is_read_back_as_it_was_written() {
    let texts = ["[opening]\nat = '3 s'", "[[opening.ask]]\nfact = 'f'\n[[fact]]\nname = 'f'\nis = 'count(ok) == 0'"];
    for text in texts {
        let read = |text: &str| experiment::read("e", "e.toml", text).unwrap_or_else(|error| panic!("{error}\n{text}"));
        let original = read(&format!("[[topic]]\nname = 't'\n{text}"));
        assert_eq!(read(&original.to_toml()), original);
    }
}

/// As Jackson's `DoubleNode` is written with its default `WRITE_NAN_AS_STRINGS`.
#[test]
fn a_number_that_json_lacks_is_written_as_a_string() {
    for (value, expected) in [(f64::NAN, "NaN"), (f64::INFINITY, "Infinity"), (f64::NEG_INFINITY, "-Infinity")] {
        let json = to_json(&ClientQuotaRecord { value, ..Default::default() }, 0);
        assert_eq!(serde_json::from_str::<serde_json::Value>(&json).unwrap()["value"], expected);
    }
}
