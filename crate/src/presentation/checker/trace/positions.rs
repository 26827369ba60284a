//! Adds to a program's trace the jumps of its consumers' positions, so that a failure report can tell why a record was
//! skipped or read again.
//!
//! A consumer emits the same note, `PositionSet`, whatever has moved it. [`take_source`] tells the cases apart.

use super::ProgramTrace;
use super::operations::operations_in_last_event;
use crate::kafka::client::StartCause;
use crate::lab::simulation::Lab;
use crate::presentation::checker::incidents::Incident;
use crate::presentation::checker::process::Process;
use crate::presentation::history::state::client_of;
use crate::protocol::node::{Input, Note, TopicPartition};
use crate::simulator::runner::Operation;
use crate::simulator::sim::{Event, EventKind};

/// What has set a consumer's position.
enum PositionSource {
    /// A poll has moved past the records that it returns.
    PollAdvance,
    /// The program has called `seek` on this source line.
    Seek { line: u32 },
    /// A poll has moved back to records that it has fetched but cannot return, such as one that fails to deserialize.
    PollRewind,
    /// A broker's response has brought the committed offset, or the offset for `auto.offset.reset`.
    Response,
}

impl ProgramTrace {
    /// Records the positions that a consumer of `process` has set in this event.
    pub(super) fn record_positions(&mut self, process: &mut Process, event: &Event, lab: &Lab) {
        for note in event.notes() {
            let Note::PositionSet { partition, offset } = note else { continue };
            let seek_line = match take_source(process, event, lab) {
                PositionSource::Seek { line } => Some(line),
                PositionSource::Response => None,
                // `client_calls.rs` records these moves with their poll.
                PositionSource::PollAdvance | PositionSource::PollRewind => continue,
            };

            // After a jump back, the process polls the records from there on again.
            process.rewind(partition, *offset);
            let incident = Incident::Positioned {
                partition: partition.clone(),
                offset: *offset,
                is_seek: seek_line.is_some(),
                cause: start_cause(event, lab, partition),
            };
            self.incidents.add(process.instance, seek_line, incident);
        }
    }
}

/// Finds what has set a position in this event. A seek accounts for only one position, so it is taken from `process`.
fn take_source(process: &mut Process, event: &Event, lab: &Lab) -> PositionSource {
    let mut operations = operations_in_last_event(lab, process.instance);
    if operations.any(|(operation, _)| matches!(operation, Operation::Polled(_))) {
        return PositionSource::PollAdvance;
    }
    if let Some(line) = process.seek_line.take() {
        return PositionSource::Seek { line };
    }

    match event.what {
        // A command is a call from the program. Apart from a seek, only a poll's rewind sets a position in one.
        EventKind::Handled { input: Input::Command { .. }, .. } => PositionSource::PollRewind,
        _ => PositionSource::Response,
    }
}

/// The consumer's own account of its position in a partition, such as a committed offset or a reset.
fn start_cause(event: &Event, lab: &Lab, partition: &TopicPartition) -> Option<StartCause> {
    let consumer = lab.consumer_state(client_of(lab, event.process()?)?)?;
    let start = consumer.starts.iter().find(|start| start.partition == *partition)?;
    Some(start.cause)
}
