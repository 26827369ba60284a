//! Restores a diagram to an earlier event, and discards its oldest rows.
//!
//! Rows are only appended, so a checkpoint does not copy them. It stores how many there were, and restoring truncates
//! the later diagram to those counts and undoes what later events have filled in. A checkpoint does copy the diagram's
//! *outline*: the parts that do not grow with each event, such as its lanes.
//!
//! A *row* is an entry in one of the diagram's lists, such as a frame or a record. An *ordinal* is an event's number.

use super::{Diagram, DiagramBuilder, FrameRow, RowCounts};

/// Completed calls and frames are kept for this many events, because later replies and notes may refer to them.
const RECENT_EVENTS: u64 = 256;

/// The state of a builder at one event, without the rows of its diagram.
#[derive(Clone)]
pub(crate) struct DiagramCheckpoint {
    /// The builder, whose diagram has only what [`Diagram::outline`] keeps.
    builder: DiagramBuilder,
    counts: RowCounts,
    /// The frame rows that later events may still change, as they were at the checkpoint, by id.
    open_frames: Vec<(usize, FrameRow)>,
}

impl DiagramBuilder {
    /// Drops completed calls, frames and batches, so that the builder's size does not depend on the run's length.
    pub(in crate::presentation::history) fn prune(&mut self) {
        let first_recent = self.diagram.events.end.saturating_sub(RECENT_EVENTS);
        self.sim_frames.prune(first_recent);
        self.frame_rows.prune(&self.sim_frames);
        self.records.prune(&self.diagram, &self.sim_frames, first_recent);
        self.labeler
            .retain_calls(|lane, call| self.records.has_call(lane, call));
        self.invariants.merge(first_recent);
    }

    pub(crate) fn checkpoint(&mut self) -> DiagramCheckpoint {
        // The diagram is moved out while the builder is cloned, so that its rows are not copied.
        let diagram = std::mem::take(&mut self.diagram);
        let builder = DiagramBuilder { diagram: diagram.outline(), ..self.clone() };

        let open = self
            .sim_frames
            .all()
            .iter()
            .filter_map(|frame| diagram.frame_id_by_cause(frame.write));
        let open_frames = open.filter_map(|id| Some((id, *diagram.frame(id)?))).collect();

        let checkpoint = DiagramCheckpoint { builder, counts: diagram.counts(), open_frames };
        self.diagram = diagram;
        checkpoint
    }

    /// Takes the builder back to `checkpoint`, which must be of this diagram, and not before its first event.
    pub(in crate::presentation::history) fn restore(&mut self, checkpoint: &DiagramCheckpoint) {
        // The result has the outline of the checkpoint's diagram, and the rows of the later diagram.
        let later_diagram = std::mem::replace(self, checkpoint.builder.clone()).diagram;
        let outline = std::mem::take(&mut self.diagram);
        let Diagram { lanes, partitions, outages, start, end, events, .. } = outline;
        // The events that were discarded since the checkpoint stay discarded.
        let events = later_diagram.events.start.max(events.start)..events.end;
        self.diagram = Diagram { lanes, partitions, outages, start, end, events, ..later_diagram };

        // Now undo what the events after the checkpoint have done to those rows.
        self.diagram.truncate(checkpoint.counts);
        self.diagram.reopen_records(self.sim_frames.count());
        for (id, row) in &checkpoint.open_frames {
            if let Some(frame) = self.diagram.frame_mut(*id) {
                *frame = *row;
            }
        }
    }
}

impl Diagram {
    /// The parts that do not grow with each event.
    fn outline(&self) -> Diagram {
        Diagram {
            lanes: self.lanes.clone(),

            partitions: self.partitions.clone(),
            outages: self.outages.clone(),
            start: self.start,
            end: self.end,
            events: self.events.clone(),
            ..Diagram::default()
        }
    }

    /// Removes the rows of the events after the diagram's last one. `counts` are the numbers of rows at that event.
    fn truncate(&mut self, counts: RowCounts) {
        let ordinal = self.events.end;
        self.frames.truncate(counts.frames - self.discarded.frames);
        self.marks.truncate(counts.marks - self.discarded.marks);
        self.records.truncate(counts.records - self.discarded.records);

        self.writes.retain(|(_, frame)| *frame < counts.frames);
        self.decisions.retain(|decision| decision.event < ordinal);
        self.debugger_stops.retain(|stop| stop.event < ordinal);
        self.violations.retain(|row| row.violation.event.ordinal < ordinal);

        self.lines.retain(|_, lines| {
            lines.retain(|change| change.event < ordinal);
            !lines.is_empty()
        });
        self.calls.retain(|_, calls| {
            calls.retain(|call| call.began_in < ordinal);
            for call in calls.iter_mut() {
                call.returned_in.take_if(|returned| *returned >= ordinal);
            }
            !calls.is_empty()
        });
    }

    /// Removes from the records what happened after the diagram's last event. `frames` is how many frames the simulator
    /// had sent by that event.
    fn reopen_records(&mut self, frames: usize) {
        let ordinal = self.events.end;
        for record in &mut self.records {
            record.ok.take_if(|ok| ok.event >= ordinal);
            record.failed.take_if(|failed| failed.event >= ordinal);
            record.frame_lost_in.take_if(|event| *event >= ordinal);
            record.carried_by.retain(|frame| *frame < frames);
            if record.carried_by.is_empty() {
                record.partition = None;
            }
            record.appends.retain(|append| append.event < ordinal);
            for append in &mut record.appends {
                append.dropped_in.take_if(|event| *event >= ordinal);
            }
        }
    }

    /// Discards the rows that the diagram had at a checkpoint, except for lanes, partitions, outages and violations.
    pub(in crate::presentation::history) fn discard_before(&mut self, checkpoint: &DiagramCheckpoint) {
        let counts = checkpoint.counts;
        let ordinal = checkpoint.builder.diagram.events.end;
        self.frames.drain(..counts.frames - self.discarded.frames);
        self.marks.drain(..counts.marks - self.discarded.marks);
        self.records.drain(..counts.records - self.discarded.records);

        self.writes.retain(|(_, frame)| *frame >= counts.frames);
        self.decisions.retain(|decision| decision.event >= ordinal);
        self.debugger_stops.retain(|stop| stop.event >= ordinal);
        for lines in self.lines.values_mut() {
            lines.retain(|change| change.event >= ordinal);
        }
        // The last call before the checkpoint is kept, because the client may still be blocked in it.
        for calls in self.calls.values_mut() {
            let earlier = calls.partition_point(|call| call.began_in < ordinal);
            calls.drain(..earlier.saturating_sub(1));
        }

        self.discarded = counts;
        self.events.start = ordinal;
    }
}
