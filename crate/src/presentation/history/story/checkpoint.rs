//! Restores a story to an earlier event, and discards its oldest rows.
//!
//! Rows are only appended, so a checkpoint does not copy them. It stores how many there were, and restoring truncates
//! the later story to those counts and undoes what later events have filled in. A checkpoint does copy the story's
//! *outline*: the parts that do not grow with each event, such as its lanes.

use super::{FrameRow, RowCounts, Story, StoryBuilder};

/// Completed calls and frames are kept for this many events, because later replies and notes may refer to them.
const RECENT_EVENTS: u64 = 256;

/// The state of a builder at one event, without the rows of its story.
#[derive(Clone)]
pub(crate) struct StoryCheckpoint {
    /// Its story has only what [`Story::outline`] keeps.
    builder: StoryBuilder,
    counts: RowCounts,
    /// The frames that later events may complete, by id.
    open_frames: Vec<(usize, FrameRow)>,
}

impl StoryBuilder {
    /// Drops completed calls, frames and batches, so that the builder's size does not depend on the run's length.
    pub(in crate::presentation::history) fn prune(&mut self) {
        let first_recent = self.story.events.end.saturating_sub(RECENT_EVENTS);
        self.frames.prune(first_recent);
        self.rows.prune(&self.frames);
        self.records.prune(&self.story, &self.frames, first_recent);
        self.labeler
            .retain_calls(|lane, call| self.records.has_call(lane, call));
        self.invariants.merge(first_recent);
    }

    pub(crate) fn checkpoint(&mut self) -> StoryCheckpoint {
        // The story is moved out while the builder is cloned, so that its rows are not copied.
        let story = std::mem::take(&mut self.story);
        let builder = StoryBuilder { story: story.outline(), ..self.clone() };

        let open = self
            .frames
            .all()
            .iter()
            .filter_map(|frame| story.frame_written(frame.write));
        let open_frames = open.filter_map(|id| Some((id, *story.frame(id)?))).collect();

        let checkpoint = StoryCheckpoint { builder, counts: story.counts(), open_frames };
        self.story = story;
        checkpoint
    }

    /// Takes the builder back to `checkpoint`, which must be of this story, and not before its first event.
    pub(in crate::presentation::history) fn restore(&mut self, checkpoint: &StoryCheckpoint) {
        // The result has the outline of the checkpoint's story, and the rows of the later story.
        let later_story = std::mem::replace(self, checkpoint.builder.clone()).story;
        let outline = std::mem::take(&mut self.story);
        let Story { lanes, lanes_added, partitions, outages, start, end, events, .. } = outline;
        // The events that were discarded since the checkpoint stay discarded.
        let events = later_story.events.start.max(events.start)..events.end;
        self.story = Story { lanes, lanes_added, partitions, outages, start, end, events, ..later_story };

        // Now undo what the events after the checkpoint have done to those rows.
        self.story.truncate(checkpoint.counts);
        self.story.reopen_records(self.frames.count());
        for (id, row) in &checkpoint.open_frames {
            if let Some(frame) = self.story.frame_mut(*id) {
                *frame = *row;
            }
        }
    }
}

impl Story {
    /// The parts that do not grow with each event.
    fn outline(&self) -> Story {
        Story {
            lanes: self.lanes.clone(),
            lanes_added: self.lanes_added.clone(),
            partitions: self.partitions.clone(),
            outages: self.outages.clone(),
            start: self.start,
            end: self.end,
            events: self.events.clone(),
            ..Story::default()
        }
    }

    /// Removes the rows of the events after the story's last one. `counts` are the numbers of rows at that event.
    fn truncate(&mut self, counts: RowCounts) {
        let ordinal = self.events.end;
        self.frames.truncate(counts.frames - self.discarded.frames);
        self.marks.truncate(counts.marks - self.discarded.marks);
        self.records.truncate(counts.records - self.discarded.records);

        self.writes.retain(|(_, frame)| *frame < counts.frames);
        self.decisions.retain(|decision| decision.event < ordinal);
        self.stops.retain(|stop| stop.event < ordinal);
        self.violations.retain(|violation| violation.event.ordinal < ordinal);
        self.violation_times.truncate(self.violations.len());

        self.lines.retain(|_, lines| {
            lines.retain(|change| change.event < ordinal);
            !lines.is_empty()
        });
        self.calls.retain(|_, calls| {
            calls.retain(|(called, _)| *called < ordinal);
            for (_, returned) in calls.iter_mut() {
                returned.take_if(|returned| *returned >= ordinal);
            }
            !calls.is_empty()
        });
    }

    /// Removes from the records what happened after the story's last event, by which `frames` frames had been sent.
    fn reopen_records(&mut self, frames: usize) {
        let ordinal = self.events.end;
        for record in &mut self.records {
            record.ok.take_if(|(event, _)| *event >= ordinal);
            record.failed.take_if(|(event, _)| *event >= ordinal);
            record.lost.take_if(|event| *event >= ordinal);
            record.carried_by.retain(|frame| *frame < frames);
            if record.carried_by.is_empty() {
                record.partition = None;
            }
            record.landings.retain(|landing| landing.event < ordinal);
            for landing in &mut record.landings {
                landing.gone.take_if(|event| *event >= ordinal);
            }
        }
    }

    /// Discards the rows that the story had at a checkpoint, except for lanes, partitions, outages and violations.
    pub(in crate::presentation::history) fn discard_before(&mut self, checkpoint: &StoryCheckpoint) {
        let counts = checkpoint.counts;
        let ordinal = checkpoint.builder.story.events.end;
        self.frames.drain(..counts.frames - self.discarded.frames);
        self.marks.drain(..counts.marks - self.discarded.marks);
        self.records.drain(..counts.records - self.discarded.records);

        self.writes.retain(|(_, frame)| *frame >= counts.frames);
        self.decisions.retain(|decision| decision.event >= ordinal);
        self.stops.retain(|stop| stop.event >= ordinal);
        for lines in self.lines.values_mut() {
            lines.retain(|change| change.event >= ordinal);
        }
        // The last call before the checkpoint is kept, because the client may still be blocked in it.
        for calls in self.calls.values_mut() {
            let earlier = calls.partition_point(|(called, _)| *called < ordinal);
            calls.drain(..earlier.saturating_sub(1));
        }

        self.discarded = counts;
        self.events.start = ordinal;
    }
}
