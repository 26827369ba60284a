//! A crash after every write of an append, roll, deletion, cleaning and recovery, and at every byte of a small log.
//! Nothing flushed is lost and nothing torn is served.

use bytes::Bytes;
use steplog::disk::{Disk, DiskError, FileId, MemoryDisk, Slice};
use steplog::internals::log::{Log, LogConfig};

use super::partition::*;

/// Keeps the state of the disk after every write.
#[derive(Default)]
struct Recorder {
    disk: MemoryDisk,
    states: Vec<MemoryDisk>,
}

macro_rules! recorded {
    ($(fn $name:ident($($argument:ident: $type:ty),*) -> $result:ty;)*) => {$(
        fn $name(&mut self, $($argument: $type),*) -> Result<$result, DiskError> {
            let result = self.disk.$name($($argument),*);
            self.states.push(self.disk.clone());
            result
        }
    )*};
}

impl Disk for Recorder {
    recorded! {
        fn open(path: &str, create: bool) -> FileId;
        fn append(file: FileId, parts: &[&[u8]]) -> ();
        fn write_at(file: FileId, position: u64, bytes: &[u8]) -> ();
        fn set_len(file: FileId, len: u64) -> ();
        fn flush(file: FileId) -> ();
        fn flush_directory(directory: &str) -> ();
        fn rename(from: &str, to: &str) -> ();
        fn replace(path: &str, bytes: &[u8]) -> ();
    }
    fn remove(&mut self, path: &str) -> Result<(), DiskError> {
        if self.disk.exists(path) {
            self.disk.remove(path)?;
            self.states.push(self.disk.clone());
        }
        Ok(())
    }
    fn len(&self, file: FileId) -> Result<u64, DiskError> {
        self.disk.len(file)
    }
    fn read(&self, file: FileId, position: u64, len: u64) -> Result<Bytes, DiskError> {
        self.disk.read(file, position, len)
    }
    fn slice(&self, file: FileId, position: u64, len: u64) -> Result<Slice, DiskError> {
        self.disk.slice(file, position, len)
    }
    fn list(&self, directory: &str) -> Result<Vec<String>, DiskError> {
        self.disk.list(directory)
    }
    fn exists(&self, path: &str) -> bool {
        self.disk.exists(path)
    }
    fn close(&mut self, file: FileId) {
        self.disk.close(file);
    }
}

/// The process is killed, the power fails, or the power fails with half of each unflushed tail written.
const CRASHES: [fn(&mut MemoryDisk); 3] =
    [MemoryDisk::process_kill, MemoryDisk::power_cut, |disk| disk.lose_tails("", |tail| tail.len() as u64 / 2)];

impl Recorder {
    /// Crashes each state since the last call in each way, and checks the recovered log.
    fn check_crashes(&mut self, config: &LogConfig, check: impl Fn(&Log, &MemoryDisk)) {
        assert!(!self.states.is_empty());
        for state in self.states.drain(..) {
            for crash in CRASHES {
                let mut disk = state.clone();
                crash(&mut disk);
                let log = open(&mut disk, config, false).unwrap();
                check(&log, &disk);
                let names = file_names(&disk);
                assert!(
                    [".cleaned", ".swap", ".deleted"]
                        .iter()
                        .all(|suffix| !names.contains(suffix)),
                    "{names}"
                );
            }
        }
    }
}

/// Three batches to a segment.
fn small_segments(compact: bool) -> LogConfig {
    LogConfig { segment_bytes: 240, segment_index_bytes: 120, index_interval_bytes: 1, compact, ..LogConfig::default() }
}

fn numbered(offsets: std::ops::Range<i64>) -> String {
    offsets
        .map(|offset| format!("{offset}:k={offset}"))
        .collect::<Vec<_>>()
        .join(" ")
}

#[test]
fn appends_and_rolls_recover_to_a_prefix_with_everything_flushed() {
    let mut disk = Recorder::default();
    let config = small_segments(false);
    let mut log = create(&mut disk, &config, Default::default());
    for offset in 0..10 {
        let flushed = log.recovery_point();
        append(&mut log, &mut disk, NOW_MS + offset, &format!("k={offset}"));
        if offset == 1 || offset == 7 {
            flush(&mut log, &mut disk);
        }
        disk.check_crashes(&config, |log, disk| {
            assert!(log.log_end_offset() >= flushed);
            assert_eq!(contents(log, disk), numbered(0..log.log_end_offset()));
        });
    }
}

#[test]
fn a_log_torn_at_any_byte_recovers_to_the_batches_before_it() {
    let mut written = MemoryDisk::new();
    let config = small_segments(false);
    let mut log = create(&mut written, &config, Default::default());
    (0..7).for_each(|offset| append(&mut log, &mut written, NOW_MS, &format!("k={offset}")));
    let batch_bytes = log.size_in_bytes() / 7;
    for position in 0..log.size_in_bytes() {
        // The file ends there, or its length reached the disk and the bytes from there on did not.
        for has_zeros in [false, true] {
            let mut disk = written.clone();
            let offset = position / batch_bytes;
            let file = disk
                .open_existing(&format!("t-0/{:020}.log", offset / 3 * 3))
                .unwrap();
            let len = disk.len(file).unwrap();
            let kept = position % (3 * batch_bytes);
            disk.set_len(file, kept).unwrap();
            disk.set_len(file, if has_zeros { len } else { kept }).unwrap();
            disk.process_kill();
            // A batch ends with a zero, its header count.
            let end = (position + u64::from(has_zeros)) / batch_bytes;
            let end = if end > offset && kept + 1 == len { 7 } else { end as i64 };
            assert_eq!(contents(&open(&mut disk, &config, false).unwrap(), &disk), numbered(0..end), "byte {position}");
        }
    }
}

#[test]
fn a_deletion_recovers_to_a_suffix_and_offsets_never_restart() {
    for is_flushed in [true, false] {
        let mut disk = Recorder::default();
        let config = small_segments(false);
        let mut log = create(&mut disk, &config, cleanup(|config| config.retention_ms = Some(10)));
        for offset in 0..8 {
            append(&mut log, &mut disk, NOW_MS + offset, &format!("k={offset}"));
            if offset == 2 || is_flushed {
                flush(&mut log, &mut disk);
            }
        }
        disk.states.clear();
        let flushed = log.recovery_point();
        while log.apply_retention(&mut disk, 8, NOW_MS + 100, 1).unwrap().is_some() {}
        log.take_deleted_files()
            .iter()
            .for_each(|path| disk.remove(path).unwrap());
        assert_eq!(log.log_start_offset(), 8);
        disk.check_crashes(&config, |log, disk| {
            assert!(log.log_end_offset() >= flushed);
            assert_eq!(contents(log, disk), numbered(log.log_start_offset()..log.log_end_offset()));
        });
    }
}

/// What a read_committed consumer that keeps the latest value of each key ends up with.
fn committed_state(log: &Log, disk: &MemoryDisk) -> String {
    let aborted = log.aborted_transactions(disk, 0, i64::MAX).unwrap();
    let mut state = std::collections::BTreeMap::new();
    for batch in batches(log, disk)
        .iter()
        .filter(|batch| !batch.is_control_batch() && batch.record_count() > 0)
    {
        let is_aborted = aborted.iter().any(|txn| {
            txn.producer_id == batch.producer_id() && (txn.first_offset..txn.last_offset).contains(&batch.base_offset())
        });
        let visible = if is_aborted { Vec::new() } else { describe(batch) };
        for record in &visible {
            let record = record.split_once(':').unwrap().1;
            assert!(!record.ends_with('X'), "an aborted record is visible");
            match record.split_once('=') {
                Some((key, _)) => state.insert(key.to_owned(), record.to_owned()),
                None => state.remove(record),
            };
        }
    }
    state.into_values().collect::<Vec<_>>().join(" ")
}

#[test]
fn cleaning_and_its_recovery_keep_the_latest_value_of_every_key() {
    let mut disk = Recorder::default();
    let config = small_segments(true);
    let mut log = create(&mut disk, &config, compacting());
    ["a=1 b=1", "c=1", "d=1"]
        .iter()
        .for_each(|records| append(&mut log, &mut disk, NOW_MS, records));
    append_transactional(&mut log, &mut disk, 1, "a=X");
    append_transactional(&mut log, &mut disk, 2, "b=2");
    ["c=2", "d", "c=3"]
        .iter()
        .for_each(|records| append(&mut log, &mut disk, NOW_MS, records));
    end_transaction(&mut log, &mut disk, 1, false);
    end_transaction(&mut log, &mut disk, 2, true);
    append_transactional(&mut log, &mut disk, 1, "e=1");
    end_transaction(&mut log, &mut disk, 1, true);
    let check = |log: &Log, disk: &MemoryDisk| assert_eq!(committed_state(log, disk), "a=1 b=2 c=3 e=1");
    for pass in 0..3 {
        roll(&mut log, &mut disk, "c=3");
        flush(&mut log, &mut disk);
        disk.states.clear();
        clean(&mut log, &mut disk, 1000, NOW_MS + 1000 * pass);
        for state in disk
            .states
            .iter()
            .filter(|state| pass == 1 && file_names(state).contains(".swap"))
        {
            let mut recovering = Recorder { disk: state.clone(), states: Vec::new() };
            recovering.disk.power_cut();
            open(&mut recovering, &config, false).unwrap();
            recovering.states.retain(|state| file_names(state).contains(".swap"));
            recovering.states.push(recovering.disk.clone());
            recovering.check_crashes(&config, check);
        }
        disk.check_crashes(&config, check);
        log.take_deleted_files()
            .iter()
            .for_each(|path| disk.remove(path).unwrap());
    }
    assert_eq!(contents(&log, &disk.disk), "0:a=1 5:b=2 10:commit 11:e=1 12:commit 14:c=3 15:c=3");
}

#[test]
fn a_flushed_value_is_not_removed_in_favour_of_an_unflushed_one() {
    let mut disk = Recorder::default();
    let config = LogConfig { segment_bytes: 100, ..small_segments(true) };
    let mut log = create(&mut disk, &config, compacting());
    append(&mut log, &mut disk, NOW_MS, "a=1");
    flush(&mut log, &mut disk);
    ["a=2", "z"]
        .iter()
        .for_each(|record| append(&mut log, &mut disk, NOW_MS, record));
    disk.states.clear();
    clean(&mut log, &mut disk, 1000, NOW_MS);
    disk.check_crashes(&config, |log, disk| assert!(committed_state(log, disk).starts_with("a=")));
}
