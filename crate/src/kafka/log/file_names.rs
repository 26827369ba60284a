//! How Kafka names the files and directories of a log (LogFileUtils).

/// The suffix of a segment's log file.
pub(crate) const LOG_SUFFIX: &str = ".log";
pub(super) const INDEX_SUFFIX: &str = ".index";
pub(super) const TIME_INDEX_SUFFIX: &str = ".timeindex";
pub(super) const TXN_INDEX_SUFFIX: &str = ".txnindex";
pub(super) const SNAPSHOT_SUFFIX: &str = ".snapshot";
/// The suffixes of a segment's files, in the order of renaming and removal. The log comes first, because recovery drops
/// indexes without a log.
pub(super) const SEGMENT_SUFFIXES: [&str; 4] = [LOG_SUFFIX, INDEX_SUFFIX, TIME_INDEX_SUFFIX, TXN_INDEX_SUFFIX];

/// A *stage* of compaction or deletion is a second suffix after the file's own. The files of a live segment have none.
pub(super) const NO_STAGE: &str = "";
/// The stage of a compacted segment that is being written.
pub(super) const CLEANED_SUFFIX: &str = ".cleaned";
/// The stage of a compacted segment that is complete and is about to replace the original segments.
pub(super) const SWAP_SUFFIX: &str = ".swap";
/// The stage of a file that is removed after `file.delete.delay.ms`.
pub(super) const DELETED_SUFFIX: &str = ".deleted";

/// The suffix of a directory that is to be deleted.
pub(crate) const DELETE_SUFFIX: &str = "-delete";
/// The suffix of a directory that belongs to no known topic.
pub(crate) const STRAY_SUFFIX: &str = "-stray";
/// The suffix of a future log's directory, which replaces the current log after a move between log directories.
pub(crate) const FUTURE_SUFFIX: &str = "-future";

/// The file name limit of common file systems.
const NAME_BYTES_MAX: usize = 255;

/// The largest offset that is accepted from a file or a leader. Appends never reach it, and arithmetic on offsets up to
/// it cannot overflow.
pub(super) const OFFSET_MAX: i64 = 1 << 62;

/// The path of a segment's file, such as `directory/00000000000000000042.log`.
pub fn segment_file(directory: &str, base_offset: i64, suffix: &str) -> String {
    format!("{directory}/{base_offset:020}{suffix}")
}

/// Parses the offset in a segment file's name. `None` unless the name is 20 digits and `suffix`.
pub(crate) fn offset_of(name: &str, suffix: &str) -> Option<i64> {
    let digits = name.strip_suffix(suffix)?;
    let is_twenty_digits = digits.len() == 20 && digits.bytes().all(|byte| byte.is_ascii_digit());
    if is_twenty_digits { digits.parse().ok() } else { None }
}

/// A partition's directory below the log directory: `topic-partition`.
pub(crate) fn log_directory_name(topic: &str, partition: i32) -> String {
    format!("{topic}-{partition}")
}

/// The last component of a partition directory's path.
pub(crate) fn log_name(directory: &str) -> &str {
    directory.rsplit('/').next().unwrap_or(directory)
}

/// The name of a deleted, stray or future log's directory: `topic-partition.id` and `suffix`. The id makes it unique,
/// and the topic is shortened to fit the file name limit (`LogManager.logDeleteDirName`).
pub(crate) fn log_directory_put_aside(topic: &str, partition: i32, id: [u8; 16], suffix: &str) -> String {
    let id: String = id.iter().map(|byte| format!("{byte:02x}")).collect();
    let rest = format!("-{partition}.{id}{suffix}");
    let topic_bytes_max = NAME_BYTES_MAX.saturating_sub(rest.len());
    let topic = topic.get(..topic.len().min(topic_bytes_max)).unwrap_or(topic);
    format!("{topic}{rest}")
}

/// The inverse of [`log_directory_name`]. `None` for other names, such as `topic-0.…-delete` or `topic-0.…-stray`.
pub(crate) fn parse_log_directory_name(name: &str) -> Option<(&str, i32)> {
    let (topic, partition) = name.rsplit_once('-')?;
    let is_well_formed = !topic.is_empty() && partition.bytes().all(|byte| byte.is_ascii_digit());
    if is_well_formed { Some((topic, partition.parse().ok()?)) } else { None }
}

/// Whether the name has the form of [`log_directory_put_aside`], such as `orders-0.<32 hex digits>-delete`.
pub(crate) fn has_unique_suffix(name: &str, suffix: &str) -> bool {
    let Some(name) = name.strip_suffix(suffix) else { return false };
    let Some((log, id)) = name.rsplit_once('.') else { return false };
    let is_id = id.len() == 32 && id.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'));
    is_id && parse_log_directory_name(log).is_some()
}

/// Whether this is the name of a segment's file or a producer snapshot, at any stage of compaction or deletion.
pub(super) fn is_log_file(mut name: &str) -> bool {
    while let Some(rest) = [CLEANED_SUFFIX, SWAP_SUFFIX, DELETED_SUFFIX]
        .iter()
        .find_map(|stage| name.strip_suffix(stage))
    {
        name = rest;
    }

    SEGMENT_SUFFIXES
        .iter()
        .chain(&[SNAPSHOT_SUFFIX])
        .any(|suffix| offset_of(name, suffix).is_some())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_segment_file_is_named_by_twenty_digits() {
        assert_eq!(segment_file("t-0", 42, LOG_SUFFIX), "t-0/00000000000000000042.log");
        assert_eq!(offset_of("00000000000000000042.log", LOG_SUFFIX), Some(42));
        assert_eq!(offset_of("00000000000000000042.log.deleted", LOG_SUFFIX), None);
        assert_eq!(offset_of("42.log", LOG_SUFFIX), None);
        assert_eq!(offset_of("99999999999999999999.log", LOG_SUFFIX), None);
    }

    #[test]
    fn topics_may_contain_dashes() {
        assert_eq!(parse_log_directory_name("one-by-one-3"), Some(("one-by-one", 3)));
        assert_eq!(parse_log_directory_name("__cluster_metadata-0"), Some(("__cluster_metadata", 0)));
        assert_eq!(parse_log_directory_name("t-0.d5b3d4ea00bf4bdb8bd3a1cb0e2c2b5e-delete"), None);
        let aside = log_directory_put_aside(&"t".repeat(249), 7, [0xab; 16], DELETE_SUFFIX);
        assert_eq!((aside.len(), parse_log_directory_name(&aside)), (255, None));
        assert!(aside.ends_with("t-7.abababababababababababababababab-delete"), "{aside}");
        assert_eq!(parse_log_directory_name("plain"), None);
        assert_eq!(parse_log_directory_name("-0"), None);
    }
}
