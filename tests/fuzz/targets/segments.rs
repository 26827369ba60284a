//! Files on disk: a partition's segments, indexes and snapshots, or a server's whole log directory.

use std::collections::BTreeMap;
use std::num::NonZeroUsize;
use std::ops::ControlFlow;

use bytes::Bytes;
use steplog::disk::{Disk, MemoryDisk};
use steplog::internals::log::{CleaningStep, CleanupConfig, Log, LogConfig, LogError, OpenOptions};
use steplog::internals::tools::dump_log;
use steplog::internals::view::Directory;
use steplog::node::Duration;
use steplog::record::{Batch, BatchBuilder, Batches, ProducerIdentity};

use super::input::{SEPARATOR, bit, extreme_numbers, join, parts, repair_checksums, with_extreme_integers, words};
use super::server::{self, TestServer, WALL_MS};
use super::{Target, seeds};

pub const TARGET: Target = Target { name: "segments", run, seeds, words: dictionary };

const PARTITION: &str = "t-0";
const FILES_MAX: usize = 40;
/// The bits of the first byte. Bits 4 and 5 select dump-log's decoder.
const KEEPS_CHECKSUMS: u8 = 0;
const CLEAN_SHUTDOWN: u8 = 1;
const COMPACTED: u8 = 2;
const LATE_RECOVERY_POINT: u8 = 3;
/// The files replace those of a server that has run a workload.
const SERVER: u8 = 7;

/// The input is a byte of options and files. A file is its name, a line break and its bytes.
fn run(input: &[u8]) {
    let Some((&options, files)) = input.split_first() else { return };
    let files: BTreeMap<&str, Bytes> = parts(files)
        .take(FILES_MAX)
        .filter_map(|part| file(part, options))
        .collect();
    if bit(options, SERVER) {
        return start_server(&files);
    }
    let mut disk = MemoryDisk::new();
    for (name, bytes) in files.iter().filter(|(name, _)| !name.contains('/')) {
        disk.replace(&format!("{PARTITION}/{name}"), bytes).unwrap();
    }
    dump(&mut disk, &files, options);
    browse(&files);
    if let Err(error) = recover(&mut disk, options) {
        assert!(!error.to_string().is_empty());
    }
}

fn file(part: &[u8], options: u8) -> Option<(&str, Bytes)> {
    let (name, bytes) = part.split_at(part.iter().position(|byte| *byte == b'\n')?);
    let name = std::str::from_utf8(name).ok()?;
    let mut bytes = bytes[1..].to_vec();
    if bit(options, KEEPS_CHECKSUMS) {
    } else if name.contains(".log") || name.ends_with(".checkpoint") {
        repair_checksums(&mut bytes);
    } else if name.ends_with(".snapshot") && bytes.len() >= 6 {
        let crc = crc32c::crc32c(&bytes[6..]);
        bytes[2..6].copy_from_slice(&crc.to_be_bytes());
    }
    name.split('/')
        .all(|step| !["", ".", ".."].contains(&step))
        .then(|| (name, bytes.into()))
}

fn dump(disk: &mut MemoryDisk, files: &BTreeMap<&str, Bytes>, options: u8) {
    let decoders = ["--print-data-log", "--offsets-decoder", "--transaction-log-decoder", "--cluster-metadata-decoder"];
    let mut arguments = vec![decoders[usize::from((options >> 4) & 3)].to_owned()];
    if bit(options, CLEAN_SHUTDOWN) {
        arguments.push("--index-sanity-check".to_owned());
    }
    arguments.extend(files.keys().map(|name| format!("{PARTITION}/{name}")));
    dump_log(&arguments, disk, &mut |_, _| ControlFlow::Continue(()));
}

/// The page's Files tab, which also opens a reader's own files.
fn browse(files: &BTreeMap<&str, Bytes>) {
    let mut directory = Directory::default();
    files
        .iter()
        .for_each(|(name, bytes)| directory.add(name, bytes.clone(), bytes.len() as u64));
    for (name, bytes) in files {
        for position in [0, bytes.len() / 2] {
            let _ = directory.page(name, position, NonZeroUsize::MIN);
            let Some(part) = directory.part(name, position) else { continue };
            assert!(part.fields.iter().all(|field| field.start <= field.end), "{:?}", part.fields);
        }
    }
    let _ = (directory.find_offset(7), directory.find_timestamp(1));
}

fn recover(disk: &mut MemoryDisk, options: u8) -> Result<(), LogError> {
    let compact = bit(options, COMPACTED);
    let config = LogConfig { compact, index_interval_bytes: 100, segment_ms: 1, ..LogConfig::default() };
    let from_start = OpenOptions { clean_shutdown: false, recovery_point: 0, log_start_offset: 0, now_ms: WALL_MS };
    let open = |disk: &mut MemoryDisk, options| {
        let (mut log, loaded) = Log::open(disk, PARTITION, config.clone(), options)?.run(disk)?;
        let mut cleanup = CleanupConfig::default();
        cleanup.compact = compact;
        cleanup.min_cleanable_dirty_millionths = 0;
        log.update_cleanup_config(cleanup);
        Ok::<_, LogError>((log, loaded))
    };
    let clean_shutdown = bit(options, CLEAN_SHUTDOWN);
    let recovery_point = if bit(options, LATE_RECOVERY_POINT) { 10 } else { 0 };
    let (mut log, _) = open(disk, OpenOptions { clean_shutdown, recovery_point, ..from_start })?;
    if !clean_shutdown && recovery_point == 0 {
        // A full recovery leaves only valid batches, so a second one has nothing to truncate.
        let end_offset = log.log_end_offset();
        check_batches(&log, disk);
        log.close(disk);
        let (again, loaded) = open(disk, from_start).expect("a recovered log opens");
        assert_eq!((again.log_end_offset(), loaded.truncated_bytes), (end_offset, 0));
        log = again;
    }
    let start = log.log_start_offset();
    let end = log.log_end_offset();
    assert!(start <= end, "the log runs from {start} to {end}");
    for offset in [start, start.midpoint(end), end] {
        let _ = (log.read(disk, offset, 200, end, true), log.aborted_transactions(disk, offset, end));
    }
    let _ = (log.offset_for_timestamp(disk, 1), log.offset_of_max_timestamp(disk));
    let _ = log.leader_epochs().end_offset_for(1, end);
    append(&mut log, disk);
    if let Some(range) = log.dirty_range(log.log_end_offset(), WALL_MS) {
        log.start_cleaning(range, 1 << 16, WALL_MS);
        while let CleaningStep::More | CleaningStep::Flush(_) = log.continue_cleaning(disk, 1000)? {}
    }
    log.truncate_to(disk, start.midpoint(end), WALL_MS)?;
    log.apply_retention(disk, log.log_end_offset(), WALL_MS, 10).unwrap();
    log.close_clean(disk).unwrap();
    Ok(())
}

fn check_batches(log: &Log, disk: &MemoryDisk) {
    let mut offset = log.log_start_offset();
    while let Some(records) = log
        .read(disk, offset, u64::MAX, i64::MAX, true)
        .expect("a recovered log is readable")
        .records
    {
        for batch in Batches::new(records.to_bytes().unwrap()).map(Result::unwrap) {
            assert!(batch.is_crc_valid() && batch.last_offset() >= offset, "at offset {offset}: {batch:?}");
            offset = batch.next_offset();
        }
    }
}

fn append(log: &mut Log, disk: &mut MemoryDisk) {
    let mut builder = BatchBuilder::new();
    builder.append(WALL_MS, Some(b"key"), Some(b"value"), std::iter::empty());
    let batch = builder.build(ProducerIdentity { producer_id: 0, producer_epoch: 0, base_sequence: 0 });
    let _ = log.append_as_leader(disk, &Batch::new(batch).unwrap(), 5, WALL_MS);
}

thread_local! {
    static USED: MemoryDisk = {
        let mut server = TestServer::start(server::config(), MemoryDisk::new(), 1);
        server.run_workload(&BTreeMap::new());
        // Checkpoints are written periodically.
        server.wait(Duration::from_ms(70_000));
        let mut disk = server.server.into_disk();
        disk.process_kill();
        disk
    };
}

/// The server starts, or exits with a reason.
fn start_server(files: &BTreeMap<&str, Bytes>) {
    let mut disk = USED.with(MemoryDisk::clone);
    for (path, bytes) in files {
        disk.replace(path, bytes).unwrap();
    }
    TestServer::start(server::config(), disk, 2).run_workload(&BTreeMap::new());
}

fn seeds() -> Vec<Vec<u8>> {
    let part = |name: &str, bytes: &[u8]| [name.as_bytes(), b"\n", bytes].concat();
    let mut all = Vec::new();
    for directory in seeds::partition_directories() {
        let files = seeds::list(directory, "");
        let files = files
            .iter()
            .map(|path| part(&path.file_name().unwrap().to_string_lossy(), &seeds::read(path)));
        let files: Vec<Vec<u8>> = files.collect();
        all.extend([0, 1 << CLEAN_SHUTDOWN, 1 << COMPACTED, 1 << LATE_RECOVERY_POINT].map(|bits| join(bits, &files)));
    }
    // Mutation would rarely change a segment's name and its offsets together.
    let batch = seeds::read("tests/fixtures/segments/tiny-none/00000000000000000000.log");
    for offset in [i64::from(i32::MAX) - 1, i64::MAX - 4, i64::MAX - 3, i64::MAX - 2, i64::MAX] {
        let segment = part(&format!("{offset:020}.log"), &[&offset.to_be_bytes(), &batch[8..]].concat());
        all.extend([0, 1 << CLEAN_SHUTDOWN, 1 << COMPACTED].map(|bits| join(bits, [&segment])));
    }
    USED.with(|disk| {
        for (path, bytes) in disk.files() {
            // Most of the metadata log is no-op records at its end.
            let bytes = &bytes[..bytes.len().min(3000)];
            all.push(join(1 << SERVER, [part(path, bytes)]));
            if path.ends_with(".log")
                && let Some((_, name)) = path.split_once('/')
            {
                all.extend([1, 2, 3].map(|decoder| join(decoder << 4, [part(name, bytes)])));
            }
        }
    });
    let snapshot = "00000000000000000208-0000000004.checkpoint";
    let bytes = seeds::read(format!("tests/fixtures/quorum/{snapshot}.gz"));
    all.push(join(3 << 4, [part(snapshot, &bytes)]));
    all.push(join(1 << SERVER, [part(&format!("__cluster_metadata-0/{snapshot}"), &bytes)]));
    all
}

fn dictionary() -> Vec<Vec<u8>> {
    let names = words(".log .index .timeindex .txnindex .snapshot .swap .cleaned .deleted -delete -future -stray");
    with_extreme_integers(
        names
            .chain(words("09223372036854775807 .kafka_cleanshutdown"))
            .chain(extreme_numbers())
            .chain([SEPARATOR.to_owned()]),
    )
}
