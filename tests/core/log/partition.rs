//! A log on a memory disk, for the tests of retention, compaction and recovery.

use bytes::Bytes;
use steplog::disk::{Disk, MemoryDisk};
use steplog::internals::log::{CleaningStats, CleaningStep, CleanupConfig, Log, LogConfig, LogError, OpenOptions};
use steplog::record::{
    Batch, BatchBuilder, Batches, EndTransactionMarker, ProducerIdentity, end_transaction_marker_batch,
};

pub const NOW_MS: i64 = 1_795_988_600_000;

pub fn cleanup(change: impl FnOnce(&mut CleanupConfig)) -> CleanupConfig {
    let mut config = CleanupConfig::default();
    change(&mut config);
    config
}

/// Compacts whenever something is dirty, and keeps tombstones for one second.
pub fn compacting() -> CleanupConfig {
    cleanup(|config| {
        config.delete = false;
        config.compact = true;
        config.min_cleanable_dirty_millionths = 0;
        config.delete_retention_ms = 1000;
    })
}

pub fn open(disk: &mut dyn Disk, config: &LogConfig, clean_shutdown: bool) -> Result<Log, LogError> {
    let options = OpenOptions { clean_shutdown, recovery_point: 0, log_start_offset: 0, now_ms: NOW_MS };
    Ok(Log::open(disk, "t-0", config.clone(), options)?.run(disk)?.0)
}

pub fn create(disk: &mut dyn Disk, config: &LogConfig, cleanup: CleanupConfig) -> Log {
    let mut log = open(disk, config, true).unwrap();
    log.update_cleanup_config(cleanup);
    log
}

/// Records are written `key=value`, and a tombstone is only its key.
pub fn builder(log: &Log, timestamp: i64, records: &str) -> BatchBuilder {
    let mut builder = BatchBuilder::at(log.log_end_offset(), 0);
    for record in records.split(' ') {
        let (key, value) = record
            .split_once('=')
            .map_or((record, None), |(key, value)| (key, Some(value.as_bytes())));
        builder.append(timestamp, Some(key.as_bytes()), value, std::iter::empty());
    }
    builder
}

pub fn append_batch(log: &mut Log, disk: &mut dyn Disk, batch: Bytes) {
    log.append_as_internal(disk, &Batch::new(batch).unwrap(), NOW_MS)
        .unwrap();
}

pub fn append(log: &mut Log, disk: &mut dyn Disk, timestamp: i64, records: &str) {
    append_batch(log, disk, builder(log, timestamp, records).build(ProducerIdentity::NONE));
}

pub fn append_transactional(log: &mut Log, disk: &mut dyn Disk, producer_id: i64, records: &str) {
    let base_sequence = log
        .producers()
        .get(producer_id)
        .map_or(0, |producer| producer.last_sequence() + 1);
    let producer = ProducerIdentity { producer_id, producer_epoch: 0, base_sequence };
    append_batch(log, disk, builder(log, NOW_MS, records).transactional(true).build(producer));
}

pub fn end_transaction(log: &mut Log, disk: &mut dyn Disk, producer_id: i64, committed: bool) {
    let marker = EndTransactionMarker { committed, coordinator_epoch: 0 };
    append_batch(log, disk, end_transaction_marker_batch(log.log_end_offset(), 0, NOW_MS, producer_id, 0, marker));
}

/// Appends records in a new segment.
pub fn roll(log: &mut Log, disk: &mut dyn Disk, records: &str) {
    let config = log.config().clone();
    log.update_config(LogConfig { segment_bytes: 1, ..config.clone() });
    append(log, disk, NOW_MS, records);
    log.update_config(config);
}

pub fn flush(log: &mut Log, disk: &mut dyn Disk) {
    log.files_to_flush(log.log_end_offset())
        .into_iter()
        .for_each(|file| disk.flush(file).unwrap());
    log.mark_flushed(log.log_end_offset());
}

/// Runs one pass, one batch per slice.
pub fn clean(log: &mut Log, disk: &mut dyn Disk, map_bytes: u64, now_ms: i64) -> CleaningStats {
    let last_stable_offset = log
        .producers()
        .first_undecided_offset()
        .unwrap_or(log.log_end_offset());
    log.start_cleaning(log.dirty_range(last_stable_offset, now_ms).expect("a dirty range"), map_bytes, now_ms);
    loop {
        match log.continue_cleaning(disk, 1).unwrap() {
            CleaningStep::More => {}
            CleaningStep::Flush(files) => files.into_iter().for_each(|file| disk.flush(file).unwrap()),
            CleaningStep::Done(stats) => return stats,
            other => panic!("{other:?}"),
        }
    }
}

/// Reads the log as a consumer does, one batch per fetch.
pub fn batches(log: &Log, disk: &dyn Disk) -> Vec<Batch<Bytes>> {
    let mut batches: Vec<Batch<Bytes>> = Vec::new();
    loop {
        let offset = batches.last().map_or(log.log_start_offset(), Batch::next_offset);
        let Some(records) = log.read(disk, offset, 1, log.log_end_offset(), true).unwrap().records else { break };
        batches.extend(Batches::new(records.to_bytes().unwrap()).map(Result::unwrap));
    }
    assert!(batches.iter().all(Batch::is_crc_valid));
    batches
}

/// A batch's records as `offset:key=value`, or `offset:commit`, `offset:abort` or `offset:empty`.
pub fn describe(batch: &Batch<Bytes>) -> Vec<String> {
    if batch.record_count() == 0 {
        return vec![format!("{}:empty", batch.base_offset())];
    }
    if batch.is_control_batch() {
        let committed = EndTransactionMarker::of(batch).unwrap().committed;
        return vec![format!("{}:{}", batch.base_offset(), if committed { "commit" } else { "abort" })];
    }
    let bytes = batch.decompressed_records(usize::MAX).unwrap();
    let records = batch.records_in(&bytes).map(Result::unwrap).map(|record| {
        let value = record
            .value
            .map(|value| format!("={}", value.escape_ascii()))
            .unwrap_or_default();
        format!("{}:{}{value}", record.offset, record.key.unwrap().escape_ascii())
    });
    records.collect()
}

pub fn contents(log: &Log, disk: &dyn Disk) -> String {
    batches(log, disk)
        .iter()
        .flat_map(describe)
        .collect::<Vec<_>>()
        .join(" ")
}

/// File names without their leading zeros.
pub fn file_names(disk: &MemoryDisk) -> String {
    let names = disk.list("t-0").unwrap().into_iter().filter_map(|name| {
        let (offset, suffix) = name.split_once('.')?;
        Some(format!("{}.{suffix}", offset.parse::<i64>().ok()?))
    });
    names.collect::<Vec<_>>().join(" ")
}
