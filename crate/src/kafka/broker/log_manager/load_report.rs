//! What loading the logs found, for the log of a native broker. It is not a note, so it does not change a trace.

use super::LogManager;
use crate::kafka::log::{Log, parse_log_directory_name};

#[derive(Debug, Clone, Default)]
pub(crate) struct LoadReport {
    /// How many logs were recovered after an unclean shutdown.
    pub recovered_logs: usize,
    pub dropped_tails: Vec<DroppedTail>,
    /// Directories in `log.dirs` that hold something other than a partition.
    pub ignored_directories: Vec<String>,
}

/// A log that is shorter than it was at a clean shutdown. As in Kafka, it ends before its first incomplete batch.
#[derive(Debug, Clone)]
pub(crate) struct DroppedTail {
    pub partition: String,
    /// The base offset of the active segment.
    pub segment: i64,
    pub position: u64,
    /// What the file holds after `position`.
    pub bytes: u64,
    pub log_end: i64,
    /// The log end offset at the shutdown, if the checkpoint shows that it was higher.
    pub previous_log_end: Option<i64>,
}

impl LogManager {
    pub(crate) fn load_report(&self) -> &LoadReport {
        &self.loading.report
    }

    pub(super) fn report_loaded(&mut self, log: &Log) {
        let Some(log_dir) = self.dirs.of(log.directory()) else { return };
        let Some((topic, partition)) = parse_log_directory_name(log.name()) else { return };
        if !log_dir.clean_shutdown {
            self.loading.report.recovered_logs += 1;
            return;
        }

        let log_end = log.log_end_offset();
        let bytes = log.torn_bytes();
        let end = log.log_end_offset_metadata();
        let checkpointed = log_dir.recovery_points.get(&(topic.to_string(), partition));
        let previous_log_end = checkpointed.copied().filter(|offset| *offset > log_end);
        if bytes > 0 || previous_log_end.is_some() {
            self.loading.report.dropped_tails.push(DroppedTail {
                partition: log.name().to_owned(),
                segment: end.segment_base_offset,
                position: end.position,
                bytes,
                log_end,
                previous_log_end,
            });
        }
    }
}
