//! dump-log against the output of Kafka's own.

use std::ops::ControlFlow;
use std::path::Path;

use steplog::disk::{Disk, MemoryDisk, read_file};
use steplog::record::{BatchBuilder, ProducerIdentity};

use crate::support::kafka_directories::{RECORDING, disk, dump_log};

const SEGMENT: &str = "00000000000000000000.log";

/// The recorded directories, and the other fixtures that Kafka dumped.
fn all_files() -> MemoryDisk {
    let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures");
    let mut disk = disk("");
    let segments = fixtures
        .join("segments")
        .read_dir()
        .unwrap()
        .map(|entry| entry.unwrap().path());
    for directory in segments
        .filter(|path| path.is_dir())
        .chain([fixtures.join("transactions/t-0")])
    {
        for file in directory.read_dir().unwrap().map(|entry| entry.unwrap().path()) {
            let name = file.strip_prefix(&fixtures).unwrap().to_str().unwrap();
            disk.replace(name, &std::fs::read(&file).unwrap()).unwrap();
        }
    }
    disk
}

fn one_segment(bytes: &[u8]) -> MemoryDisk {
    let mut disk = MemoryDisk::new();
    disk.replace(SEGMENT, bytes).unwrap();
    disk
}

fn recorded(path: &str) -> Vec<u8> {
    read_file(&mut disk("used/"), path).unwrap().to_vec()
}

#[test]
fn every_recorded_dump_is_reproduced() {
    let mut disk = all_files();
    assert!(RECORDING.dumps.len() > 150);
    for kafka in &RECORDING.dumps {
        let line = kafka.args.join(" ");
        let ours = dump_log(&mut disk, &line);
        for (ours, kafkas) in ours.stdout.split('\n').zip(kafka.stdout.split('\n')) {
            assert_eq!(ours, kafkas, "{line}");
        }
        assert_eq!((ours.stdout.len(), ours.exit_code), (kafka.stdout.len(), kafka.exit_code), "{line}");
        // Kafka prints no position for damage, and no hint for a file that it ignores.
        let is_ours_only = |line: &&str| line.contains(": position ") || line.starts_with("Expected a .log");
        let stderr: String = ours
            .stderr
            .split_inclusive('\n')
            .filter(|line| !is_ours_only(line))
            .collect();
        assert_eq!(stderr, kafka.stderr, "{line}");
        assert!(!ours.stderr.contains(": position ") || line.contains("damaged/"), "{line}: {}", ours.stderr);
    }
}

#[test]
fn the_records_of_share_groups_are_decoded_as_by_kafka() {
    let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/tools/share-segments");
    for decoder in ["share-group-state", "offsets"] {
        let read = |name| std::fs::read(fixtures.join(decoder).join(name)).unwrap();
        let line = format!("--{decoder}-decoder --skip-record-metadata --files {SEGMENT}");
        let ours = dump_log(&mut one_segment(&read(SEGMENT)), &line);
        assert_eq!(ours.stdout, String::from_utf8(read("dump.txt")).unwrap());
    }
}

#[test]
fn damage_is_reported_with_its_position() {
    let intact = recorded(&format!("compacted-0/{SEGMENT}"));
    // The second batch is at position 70.
    let with = |at: usize, byte: u8| [&intact[..at], &[byte], &intact[at + 1..]].concat();
    for (bytes, exit_code, batches, message) in [
        (intact[..100].to_vec(), 0, 1, "the file ends inside a batch"),
        (with(70 + 40, 0xff), 0, 3, "the batch does not match its CRC"),
        (with(70 + 11, 0), 1, 1, "Record size 0 is less than the minimum"),
        (with(70 + 16, 7), 1, 1, "Invalid magic found in record: 7"),
        (with(70 + 16, 1), 1, 1, "magic 1 is a message format from before Kafka 0.11"),
        (with(70 + 61, 0x7e), 1, 3, "record 0: its length does not fit"),
    ] {
        let dump = dump_log(&mut one_segment(&bytes), &format!("--deep-iteration {SEGMENT}"));
        assert!(dump.stderr.contains(&format!("{SEGMENT}: position 70: {message}")), "{}", dump.stderr);
        assert_eq!((dump.exit_code, dump.stdout.matches("baseOffset").count()), (exit_code, batches), "{message}");
    }
}

#[test]
fn a_changed_byte_in_a_segment_never_goes_unreported_or_panics() {
    let intact = recorded(&format!("__transaction_state-0/{SEGMENT}"));
    let first_size = 12 + u32::from_be_bytes(intact[8..12].try_into().unwrap()) as usize;
    // The CRC covers neither the base offset nor the leader epoch.
    for at in (8..12).chain(16..first_size) {
        let mut bytes = intact[..first_size].to_vec();
        bytes[at] ^= 0x81;
        for decoder in ["--offsets-decoder", "--transaction-log-decoder", "--cluster-metadata-decoder"] {
            let dump = dump_log(&mut one_segment(&bytes), &format!("{decoder} {SEGMENT}"));
            assert!(dump.stderr.contains(": position 0: "), "byte {at}: {}", dump.stderr);
        }
    }
}

#[test]
fn an_index_that_points_outside_its_segment_is_reported() {
    let mut disk = one_segment(&recorded(&format!("orders-0/{SEGMENT}")));
    disk.replace("00000000000000000000.index", &[0, 0, 0, 1, 0, 0, 9, 0, 7])
        .unwrap();
    let dump = dump_log(&mut disk, "00000000000000000000.index");
    assert!(dump.stderr.contains("position 0: the entry points to position 2304"), "{}", dump.stderr);
    let dump = dump_log(&mut disk, "--index-sanity-check 00000000000000000000.index");
    assert!(dump.stderr.contains("position 8: the file ends inside an entry"), "{}", dump.stderr);
    assert_eq!(dump.exit_code, 1);
}

#[test]
fn wrong_arguments_are_named() {
    for (line, message) in [
        ("--remote-log-metadata-decoder a.log", "--remote-log-metadata-decoder is an option of Kafka"),
        ("--value-decoder-class my.Decoder a.log", "my.Decoder is not supported"),
        ("--print-everything a.log", "print-everything is not a recognized option"),
        ("--max-bytes many a.log", "'many'"),
        ("--print-data-log", "Missing required argument \"[files]\""),
        ("--files=a.log", "a.log: no such file"),
    ] {
        let dump = dump_log(&mut MemoryDisk::new(), line);
        assert!(dump.stderr.contains(message) && dump.exit_code == 1, "{line}: {}", dump.stderr);
    }
}

#[test]
fn output_comes_in_bounded_pieces_and_stops_on_request() {
    let batch = |offset| {
        let mut builder = BatchBuilder::at(offset, 0);
        builder.append(0, None, Some(b"value"), std::iter::empty());
        builder.build(ProducerIdentity::NONE)
    };
    let mut disk = one_segment(&(0..2000).flat_map(batch).collect::<Vec<u8>>());
    let mut sizes = Vec::new();
    steplog::internals::tools::dump_log(&[SEGMENT.to_owned()], &mut disk, &mut |_, text| {
        sizes.push(text.len());
        if sizes.len() < 3 { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    });
    assert!(sizes.len() == 3 && sizes.iter().all(|size| *size < 70_000), "{sizes:?}");
}
