//! Retention of one log. Sizes, offsets and file names are from a run of Apache Kafka 4.3.0.

use steplog::disk::MemoryDisk;
use steplog::internals::log::{CleanupConfig, Log, LogConfig};
use steplog::node::DeletionReason;

use super::partition::*;

/// Batches of 10,073 bytes, 104 to a segment.
fn log_of(batches: i64, cleanup: CleanupConfig) -> (Log, MemoryDisk) {
    let mut disk = MemoryDisk::new();
    let mut log = create(&mut disk, &LogConfig { segment_bytes: 1 << 20, ..LogConfig::default() }, cleanup);
    let record = format!("k={}", "v".repeat(10_000));
    (0..batches).for_each(|ms| append(&mut log, &mut disk, NOW_MS + ms, &record));
    (log, disk)
}

#[test]
fn retention_by_time_deletes_up_to_the_high_watermark_and_then_the_active_segment() {
    let (mut log, mut disk) = log_of(230, cleanup(|config| config.retention_ms = Some(60_000)));
    let mut apply = |high_watermark, ms| {
        let deleted = log
            .apply_retention(&mut disk, high_watermark, NOW_MS + ms, 9)
            .unwrap()?;
        Some((deleted.reason, deleted.base_offsets, deleted.rolled))
    };
    assert_eq!(apply(230, 60_103), None, "the newest record of a segment decides");
    assert_eq!(apply(230, 60_104), Some((DeletionReason::RetentionTime, vec![0], None)));
    assert_eq!(apply(207, 99_000), None);
    assert_eq!(apply(230, 99_000), Some((DeletionReason::RetentionTime, vec![104, 208], Some(230))));
    assert_eq!(apply(230, i64::MAX / 2), None);
    assert_eq!((log.log_start_offset(), log.log_end_offset()), (230, 230));
    assert_eq!(
        file_names(&disk),
        "0.index.deleted 0.log.deleted 0.timeindex.deleted 104.index.deleted 104.log.deleted 104.snapshot.deleted \
         104.timeindex.deleted 208.index.deleted 208.log.deleted 208.snapshot.deleted 208.timeindex.deleted 230.log \
         230.snapshot"
    );
    assert_eq!(log.take_deleted_files().len(), 11);
}

#[test]
fn retention_by_size_leaves_at_least_the_limit() {
    let (mut log, mut disk) = log_of(520, cleanup(|config| config.retention_bytes = Some(2_097_152)));
    let deleted = log.apply_retention(&mut disk, 520, NOW_MS, 9).unwrap().unwrap();
    assert_eq!((deleted.reason, deleted.base_offsets), (DeletionReason::RetentionSize, vec![0, 104]));
    assert_eq!(log.log_start_offset(), 208);
    assert_eq!(log.apply_retention(&mut disk, 520, NOW_MS, 9), Ok(None));
}

#[test]
fn retention_needs_the_delete_policy() {
    let (mut log, mut disk) = log_of(1, compacting());
    assert_eq!(log.apply_retention(&mut disk, 1, i64::MAX / 2, 9), Ok(None));
}

#[test]
fn jitter_shortens_each_segment_by_less_than_its_bound() {
    let mut disk = MemoryDisk::new();
    let config = LogConfig { segment_ms: 20, ..LogConfig::default() };
    let mut log = create(&mut disk, &config, cleanup(|config| config.segment_jitter_ms = 10));
    (0..300).for_each(|ms| append(&mut log, &mut disk, NOW_MS + ms, "k=v"));
    let bases: Vec<i64> = log.segment_base_offsets().collect();
    let spans: std::collections::BTreeSet<i64> = bases.windows(2).map(|pair| pair[1] - pair[0]).collect();
    assert!(spans.len() > 3 && spans.iter().all(|span| (12..=21).contains(span)), "{spans:?}");
}
