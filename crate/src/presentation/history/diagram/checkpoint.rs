//! Rewinds the sequence diagram to a checkpoint, or discards the rows that are older than a checkpoint.
//!
//! The diagram's long lists (frames, records and so on) are only appended to, so a checkpoint stores their lengths and
//! not their rows. Rewinding truncates the lists, and clears what later events have filled in, such as a record's
//! acknowledgement. The rest of the builder is cloned, so a long run prunes the builder first to keep the clone small.

use std::ops::Range;

use super::{Diagram, DiagramBuilder, FrameRow, Lane, Outage, RowCounts, ShownPartition};

/// Completed calls and frames are kept for this many events, because later events may refer to them.
const RECENT_EVENTS: u64 = 256;

/// The state of a builder after one event, without the long lists of its diagram.
#[derive(Clone)]
pub(crate) struct DiagramCheckpoint {
    /// The builder, with an empty diagram.
    builder: DiagramBuilder,
    outline: DiagramOutline,
    counts: RowCounts,
    /// Copies of the frames that later events may still change, each with its row number.
    unfinished_frames: Vec<(usize, FrameRow)>,
}

/// The fields of a [`Diagram`] that do not grow with each event, so that a checkpoint can afford to copy them.
#[derive(Clone)]
struct DiagramOutline {
    lanes: Vec<Lane>,
    partitions: Vec<ShownPartition>,
    outages: Vec<Outage>,
    start_us: i64,
    end_us: i64,
    events: Range<u64>,
}

impl DiagramBuilder {
    pub(crate) fn checkpoint(&mut self) -> DiagramCheckpoint {
        // The diagram is moved out while the builder is cloned, so that its rows are not copied.
        let diagram = std::mem::take(&mut self.diagram);
        let builder = self.clone();
        self.diagram = diagram;

        DiagramCheckpoint {
            builder,
            outline: self.diagram.outline(),
            counts: self.diagram.counts(),
            unfinished_frames: self.unfinished_frames(),
        }
    }

    /// The frames that the builder still tracks, each with its row number. No other frame can change.
    fn unfinished_frames(&self) -> Vec<(usize, FrameRow)> {
        let tracked = self.sim_frames.all().iter();
        let rows = tracked.filter_map(|frame| self.diagram.row_sent_by(frame.write));
        rows.filter_map(|row| Some((row, *self.diagram.frame(row)?)))
            .collect()
    }

    /// Makes the next checkpoint small. A checkpoint clones the builder with all its trackers, which would grow with
    /// the run, so each of them drops the calls, frames or batches that are long complete.
    pub(in crate::presentation::history) fn prune(&mut self) {
        let first_recent = self.diagram.events.end.saturating_sub(RECENT_EVENTS);
        self.sim_frames.prune(first_recent);
        self.segment_tracker.prune(&self.sim_frames);
        self.call_tracker.prune(&self.diagram, first_recent);
        self.batch_tracker.prune(&self.diagram, &self.sim_frames);
        self.marked_replies
            .retain(|(lane, call), _| self.call_tracker.contains(*lane, *call));
        // The invariant checker is cloned too. Its model of each log shrinks to one entry per leader epoch.
        self.invariants.merge(first_recent);
    }

    /// Rewinds the builder to one of its own checkpoints, which must not precede the diagram's oldest event.
    pub(in crate::presentation::history) fn restore(&mut self, checkpoint: &DiagramCheckpoint) {
        let mut diagram = std::mem::take(&mut self.diagram);
        diagram.set_outline(checkpoint.outline.clone());
        diagram.truncate_rows(checkpoint);
        diagram.rewind_records(checkpoint);
        for (row, saved_frame) in &checkpoint.unfinished_frames {
            if let Some(frame) = diagram.frame_mut(*row) {
                *frame = *saved_frame;
            }
        }

        *self = checkpoint.builder.clone();
        self.diagram = diagram;
    }
}

impl Diagram {
    fn outline(&self) -> DiagramOutline {
        DiagramOutline {
            lanes: self.lanes.clone(),
            partitions: self.partitions.clone(),
            outages: self.outages.clone(),
            start_us: self.start_us,
            end_us: self.end_us,
            events: self.events.clone(),
        }
    }

    fn set_outline(&mut self, outline: DiagramOutline) {
        self.lanes = outline.lanes;
        self.partitions = outline.partitions;
        self.outages = outline.outages;
        self.start_us = outline.start_us;
        self.end_us = outline.end_us;
        // The events that were discarded since the checkpoint stay discarded.
        self.events = self.events.start.max(outline.events.start)..outline.events.end;
    }

    /// Removes the rows that were added after a checkpoint.
    fn truncate_rows(&mut self, checkpoint: &DiagramCheckpoint) {
        let counts = checkpoint.counts;
        let event_count = checkpoint.outline.events.end;
        self.frames.truncate(counts.frames - self.discarded.frames);
        self.marks.truncate(counts.marks - self.discarded.marks);
        self.records.truncate(counts.records - self.discarded.records);

        self.frames_by_write.retain(|frame| frame.id < counts.frames);
        self.decisions.retain(|decision| decision.event < event_count);
        self.debugger_stops.retain(|stop| stop.event < event_count);
        self.violations
            .retain(|row| row.violation.event.ordinal < event_count);

        self.lines.retain(|_, lines| {
            lines.retain(|change| change.event < event_count);
            !lines.is_empty()
        });
        self.calls.retain(|_, calls| {
            calls.retain(|call| call.began_in < event_count);
            for call in calls.iter_mut() {
                call.returned_in.take_if(|returned| *returned >= event_count);
            }
            !calls.is_empty()
        });
    }

    /// Removes from the remaining records what happened to them after a checkpoint.
    fn rewind_records(&mut self, checkpoint: &DiagramCheckpoint) {
        let event_count = checkpoint.outline.events.end;
        let sim_frame_count = checkpoint.builder.sim_frames.count();
        for record in &mut self.records {
            record.ok.take_if(|ok| ok.event >= event_count);
            record.failed.take_if(|failed| failed.event >= event_count);
            record.frame_lost_in.take_if(|event| *event >= event_count);
            record.carried_by.retain(|sim_index| *sim_index < sim_frame_count);
            if record.carried_by.is_empty() {
                record.partition = None;
            }
            record.appends.retain(|append| append.event < event_count);
            for append in &mut record.appends {
                append.dropped_in.take_if(|event| *event >= event_count);
            }
        }
    }

    /// Discards the rows that the diagram had at a checkpoint, except for lanes, partitions, outages and violations.
    pub(in crate::presentation::history) fn discard_before(&mut self, checkpoint: &DiagramCheckpoint) {
        let counts = checkpoint.counts;
        let event_count = checkpoint.outline.events.end;
        self.frames.drain(..counts.frames - self.discarded.frames);
        self.marks.drain(..counts.marks - self.discarded.marks);
        self.records.drain(..counts.records - self.discarded.records);

        self.frames_by_write.retain(|frame| frame.id >= counts.frames);
        self.decisions.retain(|decision| decision.event >= event_count);
        self.debugger_stops.retain(|stop| stop.event >= event_count);
        for lines in self.lines.values_mut() {
            lines.retain(|change| change.event >= event_count);
        }
        // The last call before the checkpoint is kept, because the client may still be blocked in it.
        for calls in self.calls.values_mut() {
            let earlier = calls.partition_point(|call| call.began_in < event_count);
            calls.drain(..earlier.saturating_sub(1));
        }

        self.discarded = counts;
        self.events.start = event_count;
    }
}
