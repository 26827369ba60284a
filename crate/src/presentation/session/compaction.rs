//! Finds a replica's last compaction, and reads its files before and after it, so that the Files tab can compare them.
//!
//! The files are read by rewinding the run to both points. Afterwards the run returns to its *position*, the point that
//! the reader is viewing. An *ordinal* names a point by the number of events before it.

use super::SessionError;
use crate::kafka::log::parse_log_directory_name;
use crate::presentation::history::run::Run;
use crate::presentation::view::files::{Directory, replica};
use crate::protocol::node::{Note, TopicPartition};

/// A node's partition directory before and after its last compaction up to the position. It is `None` if there was no
/// compaction, or if the run cannot be rewound that far.
pub(super) fn before_and_after(
    run: &mut Run,
    node: i32,
    directory_name: &str,
) -> Result<Option<[Directory; 2]>, SessionError> {
    let Some(ordinals) = last_compaction(run, node, directory_name) else { return Ok(None) };

    let position_ordinal = run.events_at_position();
    let position_us = run.position_us();
    let mut states = Vec::new();
    for ordinal in ordinals {
        // The seek does not reach `ordinal` if the run has discarded that part of its history.
        run.seek_ordinal(ordinal)?;
        if run.events_at_position() == ordinal {
            states.extend(replica::read(run.lab(), node, directory_name));
        }
    }

    // Return to the position, whose time may be between two events.
    run.seek_ordinal(position_ordinal)?;
    if run.position_us() != position_us {
        run.seek_unclamped(position_us)?;
    }
    Ok(states.try_into().ok())
}

/// The ordinals of the positions before and after a replica's last compaction. If the compaction is still running, the
/// second is the run's position.
fn last_compaction(run: &Run, node: i32, directory_name: &str) -> Option<[u64; 2]> {
    let (topic, partition) = parse_log_directory_name(directory_name)?;
    let wanted = TopicPartition { topic: topic.to_owned(), partition };
    let process = *run.lab().servers().get(&node)?;

    // Search backwards, so the end of the compaction is found before its start.
    let mut end = run.events_at_position();
    for ordinal in (0..run.events_at_position()).rev() {
        // The search fails when it reaches events that the run has discarded.
        let event = run.event(ordinal)?;
        if event.process() != Some(process) {
            continue;
        }

        let mut has_started = false;
        for note in event.notes() {
            match note {
                Note::LogCleaned { partition, .. } if *partition == wanted => end = ordinal + 1,
                Note::CleaningStarted { partition, .. } if *partition == wanted => has_started = true,
                _ => {}
            }
        }

        if has_started {
            return Some([ordinal, end]);
        }
    }
    None
}
