//! Keyframes and checkpoints, which make a seek or an action independent of the run's length, and the memory limits of
//! a live run.
//!
//! A *keyframe* is a clone of the simulation. A *checkpoint* is a copy of what the run has derived from its events: the
//! [`History`] and the rows of the sequence diagram. There are two policies:
//!
//! - A *scripted* run ends with its programs, and keeps all its events. It has many keyframes, and fewer checkpoints.
//! - A *live* run has no end, and is computed up to a time that the caller sets, its *horizon*. It has a keyframe at
//!   each checkpoint, and keeps only a *window* of its newest events. A live run that serves real clients is *hosted*.
//!
//! Sizes are estimated from the events and the disks, so that every build discards and stops at the same event.

use super::Run;
use crate::basics::message::{Message, message};
use crate::presentation::history::accumulated::History;
use crate::presentation::history::diagram::{DiagramBuilder, DiagramCheckpoint};
use crate::simulator::sim::Event;

/// The fewest events between two keyframes of a scripted run. They replay in well under a millisecond.
const KEYFRAME_EVERY: u64 = 256;

/// The usual number of events between two checkpoints of a live run, which has a keyframe at each and no others. It is
/// also the fewest between two checkpoints of a scripted run.
const CHECKPOINT_EVERY: u64 = 8 * KEYFRAME_EVERY;

/// A live run's checkpoint is also due after this many bytes of events. Large records thus cause an earlier checkpoint,
/// at which the limits are checked.
const CHECKPOINT_BYTES_MAX: usize = 12 << 20;

/// A hosted run that is far from its horizon has fewer checkpoints. It adds the next one only when the events since the
/// last are this many times as large as the sends that a checkpoint copies.
const FAR_DISTANCE_FACTOR: usize = 8;
/// The most bytes of events that [`FAR_DISTANCE_FACTOR`] can require between two checkpoints.
const FAR_CHECKPOINT_BYTES_MAX: usize = WINDOW_BYTES_MAX / 3;

/// What a live run keeps for rewinding.
const WINDOW_BYTES_MAX: usize = 96 << 20;

/// The most bytes of the window that are set aside for the logs and the journal of a run with real clients.
const HOSTED_BYTES_MAX: u64 = 72 << 20;

/// A live run stops when the files on all its disks are larger.
const DISK_BYTES_MAX: u64 = 96 << 20;

/// A live run stops when its disks have more files. A replica has about five.
const FILES_MAX: usize = 20_000;

/// A live run stops when more sends are waiting for their callback.
const PENDING_SENDS_MAX: usize = 50_000;

/// The estimated memory of a server's state in a keyframe, for each file on its disk.
const KEYFRAME_BYTES_PER_FILE: usize = 1_000;

/// A keyframe keeps its own copy of the last chunk of each log that grows, and of the indexes.
const KEYFRAME_BYTES_PER_REPLICA: usize = 16_000;

/// The estimated memory of one send, which is copied with a keyframe's producer and a checkpoint's history and diagram.
const CHECKPOINT_BYTES_PER_SEND: usize = 300;

/// The programs' lists grow with the run, and each keyframe copies them. That copy may be this many times as large as
/// the events since the previous keyframe, so the memory and time of all keyframes are linear in the run's length.
const PROGRAM_BYTES_PER_EVENT_BYTE: usize = 2;

/// The distance between two checkpoints of a scripted run is at least the number of its events divided by this.
const SCRIPTED_DISTANCE_DIVISOR: u64 = 8;

/// How many of its newest checkpoints a live run keeps, even if they exceed the window.
const LIVE_CHECKPOINTS_MIN: usize = 2;

/// The history and the diagram of the events before some ordinal.
#[derive(Clone)]
pub(super) struct Checkpoint {
    history: History,
    /// The diagram, which only the first checkpoint and the checkpoints of a live run have.
    diagram: Option<DiagramCheckpoint>,
    /// The estimated memory of this checkpoint, and of the events and keyframes since the previous one.
    bytes: usize,
}

impl Checkpoint {
    /// The checkpoint before the warm-up.
    pub(crate) fn first(history: &History, builder: &mut DiagramBuilder) -> Checkpoint {
        Checkpoint { history: history.clone(), diagram: Some(builder.checkpoint()), bytes: 0 }
    }

    fn ordinal(&self) -> u64 {
        self.history.event_count
    }
}

impl Run {
    /// Adds a keyframe or a checkpoint if one is due. Call this after each event that is added to the diagram.
    pub(super) fn update_checkpoints(&mut self) {
        let ordinal = self.history.event_count;
        let event_bytes = self.event(ordinal - 1).map_or(0, Event::estimated_bytes);
        self.bytes_since_keyframe += event_bytes;

        if self.is_live() {
            self.update_live_checkpoints(ordinal);
        } else {
            self.scripted_bytes += event_bytes;
            self.update_scripted_checkpoints(ordinal);
        }
    }

    fn update_scripted_checkpoints(&mut self, ordinal: u64) {
        if self.is_keyframe_due(KEYFRAME_EVERY) && self.event_log.add_keyframe(ordinal) {
            let lab = self.event_log.latest_lab();
            let (files, _) = lab.disk_usage();
            self.bytes_since_keyframe = 0;
            self.scripted_bytes += files * KEYFRAME_BYTES_PER_FILE + lab.programs().clone_bytes();
        }
        if self.is_diagram_current() {
            self.event_log.enforce_memory_limit(self.scripted_bytes);
        }

        // Checkpoints grow with the run, so their distance does too.
        let last_checkpoint = self.checkpoint_at(ordinal).ordinal();
        if ordinal - last_checkpoint >= CHECKPOINT_EVERY.max(ordinal / SCRIPTED_DISTANCE_DIVISOR) {
            self.checkpoints
                .push(Checkpoint { history: self.history.clone(), diagram: None, bytes: 0 });
        }
    }

    fn update_live_checkpoints(&mut self, ordinal: u64) {
        let is_due = self.is_keyframe_due(CHECKPOINT_EVERY) || self.bytes_since_keyframe > CHECKPOINT_BYTES_MAX;
        if !is_due || self.is_checkpoint_too_costly() || !self.is_diagram_current() {
            return;
        }

        if self.event_log.add_keyframe(ordinal) {
            self.add_live_checkpoint();
            self.shrink_window();
        }
    }

    /// Whether a checkpoint would copy too much for the events since the last one. That concerns only real clients,
    /// which can have thousands of sends in flight, each of which a checkpoint copies.
    fn is_checkpoint_too_costly(&self) -> bool {
        if !self.latest_lab().serves_real_clients() {
            return false;
        }
        let copied_bytes = self.history.sends.retained().len() * CHECKPOINT_BYTES_PER_SEND;
        let event_bytes_min = if self.is_far_from_horizon() {
            (copied_bytes * FAR_DISTANCE_FACTOR).min(FAR_CHECKPOINT_BYTES_MAX)
        } else {
            copied_bytes.min(CHECKPOINT_BYTES_MAX)
        };
        self.bytes_since_keyframe < event_bytes_min
    }

    /// Whether the time left to the horizon is longer than the time since the last checkpoint.
    fn is_far_from_horizon(&self) -> bool {
        let ordinal = self.history.event_count;
        let Some(horizon) = self.horizon else { return false };
        let Some(at_checkpoint) = self.event(self.checkpoint_at(ordinal).ordinal()) else { return false };
        let Some(latest) = self.event(ordinal - 1) else { return false };
        let since_checkpoint = latest.at.since(at_checkpoint.at);
        latest.at + since_checkpoint < self.instant(horizon.us)
    }

    /// Whether the number of events so far is a multiple of `every`, and the events since the last keyframe are large
    /// enough to justify another copy of the programs (see [`PROGRAM_BYTES_PER_EVENT_BYTE`]).
    fn is_keyframe_due(&self, every: u64) -> bool {
        self.history.event_count.is_multiple_of(every)
            && self.bytes_since_keyframe * PROGRAM_BYTES_PER_EVENT_BYTE >= self.latest_lab().programs().clone_bytes()
    }

    fn add_live_checkpoint(&mut self) {
        let lab = self.event_log.latest_lab();
        self.history.summarize(lab);
        self.builder.prune();

        let (files, disk_bytes) = lab.disk_usage();
        let replicas: usize = self
            .history
            .partitions
            .values()
            .map(|partition| partition.replicas.len())
            .sum();
        let bytes = std::mem::take(&mut self.bytes_since_keyframe)
            + lab.programs().clone_bytes()
            + files * KEYFRAME_BYTES_PER_FILE
            + replicas * KEYFRAME_BYTES_PER_REPLICA
            + self.history.sends.retained().len() * CHECKPOINT_BYTES_PER_SEND;

        self.checkpoints.push(Checkpoint {
            history: self.history.clone(),
            diagram: Some(self.builder.checkpoint()),
            bytes,
        });

        // The host of real clients stops capturing at limits of its own.
        self.limit = if lab.serves_real_clients() {
            None
        } else {
            exceeded_limit(files, disk_bytes, self.history.sends.pending())
        };
    }

    /// Discards the oldest checkpoints and their events until the rest fit into the window.
    fn shrink_window(&mut self) {
        let kept_count = self.checkpoints_in_window().max(LIVE_CHECKPOINTS_MIN);
        let first_kept = self.checkpoints.len().saturating_sub(kept_count);
        if first_kept == 0 {
            return;
        }
        let Some(Checkpoint { diagram: Some(diagram), history, .. }) = self.checkpoints.get(first_kept) else { return };

        self.builder.diagram.discard_before(diagram);
        // The events since the last discarded checkpoint stay, as the causes of later ones.
        self.event_log
            .discard_before(history.event_count, self.checkpoints[first_kept - 1].ordinal());
        self.checkpoints.drain(..first_kept);
        self.history_at_position.take();
        self.names.take();
    }

    /// How many of the newest checkpoints fit into [`WINDOW_BYTES_MAX`].
    fn checkpoints_in_window(&self) -> usize {
        let lab = self.latest_lab();
        let mut bytes = 0;
        if lab.serves_real_clients() {
            // Twice the logs are set aside, to allow for the journal and for the deleted segments that keyframes keep.
            let (_, disk_bytes) = lab.disk_usage();
            bytes = (2 * disk_bytes).min(HOSTED_BYTES_MAX) as usize;
        }

        for (count, checkpoint) in self.checkpoints.iter().rev().enumerate() {
            bytes += checkpoint.bytes;
            if bytes > WINDOW_BYTES_MAX {
                return count;
            }
        }
        self.checkpoints.len()
    }

    /// Takes the diagram and the history back to the last checkpoint that has both, at or before the reader's position.
    pub(super) fn restore_checkpoint(&mut self) {
        let ordinal = self.events_at_position();
        let is_usable = |checkpoint: &Checkpoint| checkpoint.ordinal() <= ordinal && checkpoint.diagram.is_some();
        let index = self.checkpoints.iter().rposition(is_usable).unwrap_or(0);
        self.checkpoints.truncate(index + 1);
        if let Checkpoint { history, diagram: Some(diagram), .. } = &self.checkpoints[index] {
            self.builder.restore(diagram);
            self.history = history.clone();
        }

        self.bytes_since_keyframe = 0;
        self.scripted_bytes = 0;
        self.history_at_position.take();
        self.names.take();
    }

    /// The history at the oldest checkpoint. That is before the warm-up, unless a live run has discarded events.
    pub(crate) fn oldest_history(&self) -> &History {
        &self.checkpoints[0].history
    }

    /// The last checkpoint at or before `ordinal`.
    fn checkpoint_at(&self, ordinal: u64) -> &Checkpoint {
        let after = self
            .checkpoints
            .partition_point(|checkpoint| checkpoint.ordinal() <= ordinal);
        &self.checkpoints[after.saturating_sub(1)]
    }

    /// The history at the position that the reader looks at. It is computed from the nearest checkpoint, and cached.
    pub(super) fn position_history(&self) -> &History {
        if self.events_at_position() == self.history.event_count {
            return &self.history;
        }
        self.history_at_position
            .get_or_init(|| self.extend_to_position(self.checkpoint_at(self.events_at_position()).history.clone()))
    }

    /// Updates the cached history after a seek. The history of the previous position is extended if it lies between
    /// the nearest checkpoint and the new position. Otherwise it is dropped, and is computed again on demand.
    pub(super) fn move_history(&mut self) {
        let since_checkpoint = self.checkpoint_at(self.events_at_position()).ordinal()..=self.events_at_position();
        if let Some(history) = self.history_at_position.take()
            && since_checkpoint.contains(&history.event_count)
            && self.events_at_position() != self.history.event_count
        {
            self.history_at_position = self.extend_to_position(history).into();
        }
    }

    fn extend_to_position(&self, mut history: History) -> History {
        for event in (history.event_count..self.events_at_position()).filter_map(|ordinal| self.event(ordinal)) {
            history.add(event, self.latest_lab(), &self.event_log);
        }
        history
    }
}

fn exceeded_limit(files: usize, disk_bytes: u64, pending_sends: usize) -> Option<Message> {
    if disk_bytes > DISK_BYTES_MAX {
        Some(message!("run-logs-too-large", megabytes = DISK_BYTES_MAX >> 20))
    } else if files > FILES_MAX {
        Some(message!("run-too-many-files", limit = FILES_MAX))
    } else if pending_sends > PENDING_SENDS_MAX {
        Some(message!("run-too-many-sends", limit = PENDING_SENDS_MAX))
    } else {
        None
    }
}
